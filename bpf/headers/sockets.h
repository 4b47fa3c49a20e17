/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Walks the kernel's hash tables of TCP connections and listeners. All network namespaces share these
 * tables, unless net.ipv4.tcp_child_ehash_entries is set. The kernel's socket iterator and sock_diag
 * show only the reader's namespace.
 *
 * The walk takes no lock and only copies memory. A socket may be freed at any time, so the caller
 * must check each result. */
#pragma once

#include "kernel.h"

#pragma clang attribute push(__attribute__((preserve_access_index)), apply_to = record)

/* include/linux/list_nulls.h. A list ends with an odd number, which holds the number of its bucket. */
struct hlist_nulls_node {
	struct hlist_nulls_node *next;
};

struct hlist_nulls_head {
	struct hlist_nulls_node *first;
};

/* include/net/inet_hashtables.h */
struct inet_ehash_bucket {
	struct hlist_nulls_head chain;
};

struct inet_listen_hashbucket {
	struct hlist_nulls_head nulls_head;
};

#define LISTENING_BUCKETS 32

struct inet_hashinfo {
	struct inet_ehash_bucket *ehash;
	u32 ehash_mask, lhash2_mask;
	struct inet_listen_hashbucket *lhash2;
	struct inet_listen_hashbucket listening_hash[LISTENING_BUCKETS]; /* before Linux 5.19 */
	bool pernet; /* since Linux 6.1 */
};

/* include/net/netns/ipv4.h. In Linux 5.18 to 6.0, a namespace has no such path to the tables. */
struct inet_timewait_death_row {
	struct inet_hashinfo *hashinfo;
};

struct netns_ipv4 {
	struct inet_timewait_death_row tcp_death_row;
};

struct net___tcp {
	struct netns_ipv4 ipv4;
};

struct nsproxy___tcp {
	struct net___tcp *net_ns;
};

struct sock_common___node {
	struct hlist_nulls_node skc_nulls_node;
};

#pragma clang attribute pop

/* connections.go relies on these values. */
enum { CONNECTION_TABLE, LISTENER_TABLE, FOUND_ALL, NO_TABLES };

/* The position of the walk. User space sets it to zero to begin a walk. */
struct search {
	u64 node; /* the next node, or 0 at the start of a bucket */
	u32 bucket;
	u32 state;
} search = {};

struct table {
	u64 first; /* the address of the first bucket's list head */
	u32 stride, mask;
};

static __always_inline bool find_table(struct table *t)
{
	struct task_struct *task = (void *)bpf_get_current_task();
	struct inet_listen_hashbucket *listening = 0;
	struct inet_hashinfo *tables = 0;
	struct net___tcp *net = 0;
	struct nsproxy *proxy = 0;

	if (!core_field_exists(net->ipv4.tcp_death_row.hashinfo))
		return 0;
	core_read(&proxy, &task->nsproxy);
	core_read(&net, &((struct nsproxy___tcp *)proxy)->net_ns);
	core_read(&tables, &net->ipv4.tcp_death_row.hashinfo);
	if (search.state == CONNECTION_TABLE) {
		t->stride = core_type_size(struct inet_ehash_bucket);
		return !core_read(&t->first, &tables->ehash) && !core_read(&t->mask, &tables->ehash_mask);
	}
	if (core_field_exists(tables->listening_hash)) {
		listening = (void *)tables + core_field_offset(tables->listening_hash);
		t->mask = LISTENING_BUCKETS - 1;
	} else {
		core_read(&listening, &tables->lhash2);
		core_read(&t->mask, &tables->lhash2_mask);
	}
	t->first = (u64)listening + core_field_offset(listening->nulls_head);
	t->stride = core_type_size(struct inet_listen_hashbucket);
	return listening;
}

/* Whether the walk misses the connections in a socket's network namespace. */
static __always_inline bool has_private_table(struct sock *sk)
{
	struct inet_hashinfo *tables = 0;
	struct net___tcp *net = 0;

	if (!core_field_exists(tables->pernet) || !core_field_exists(net->ipv4.tcp_death_row.hashinfo))
		return 0;
	core_read(&net, &sk->__sk_common.skc_net.net);
	core_read(&tables, &net->ipv4.tcp_death_row.hashinfo);
	return FIELD(COPIED, tables->pernet);
}

/* The table of the walk's current state. */
struct table table = {};

/* Takes one step of the walk. Returns a socket, or NULL if the step found none. */
static __always_inline struct sock *next_socket(void)
{
	struct sock_common___node *common = 0;
	u64 node = search.node;

	if (search.state >= FOUND_ALL)
		return 0;
	if (!node && ((!search.bucket && !find_table(&table)) ||
		      bpf_probe_read_kernel(&node, sizeof(node), (void *)table.first + (u64)search.bucket * table.stride))) {
		search.state = NO_TABLES;
		return 0;
	}
	if (!(node & 1)) {
		bpf_probe_read_kernel(&search.node, sizeof(node), (void *)node);
		return (void *)node - core_field_offset(common->skc_nulls_node);
	}
	search.node = 0;
	/* If the list ended in another bucket, a socket has moved, and this bucket is walked again. */
	if ((node >> 1 & table.mask) == search.bucket && ++search.bucket > table.mask) {
		search.bucket = 0;
		search.state++;
	}
	return 0;
}
