/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Holds the state of the traced containers, and discovers which of them are servers. */
#pragma once

#include "../servers.h"
#include "totals.h"

struct kernfs_node___name {
	const char *name;
} __attribute__((preserve_access_index));

#define INTERVALS 64    /* throttled intervals kept per container; about 6.4 s at one per period */
#define PERIOD 100000000ULL /* ns: the default CFS period */

/* The traced cgroups. The value is the time at which user space added the cgroup to the filter of
 * servers.h, or 0. When user space removes a cgroup, it also deletes the cgroup's threads and
 * connections. */
struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 4096);
	__type(key, u64);
	__type(value, u64);
} followed SEC(".maps");

/* The container behind a listener. An entry is created when a traced container first responds on one
 * of the listener's connections. */
struct server {
	u64 group;
	u8 group_bit, place_bit; /* the bits to set in the bitmaps of struct servers */
	u8 unused[6];
};

struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 1024);
	__type(key, struct place);
	__type(value, struct server);
} places SEC(".maps");

ADDED_TO(places);

struct span {
	u64 start, end;
};

/* A series of waits in close succession, and their total duration. */
struct streak {
	u64 start, end, waited;
};

/* The last two series of throttled intervals. */
struct series {
	struct streak latest, previous;
};

/* The sockets of two requests. The probe checks one request until the server has read it, and then
 * continues with the latest request. See check_for_queue. */
struct watch {
	u64 socket, latest;
	u64 checked; /* the time of the last check */
};

struct requests {
	struct totals tcp;
	u64 pod;                /* see running_pod */
	struct series episodes; /* with gaps of under a period */
	struct series surges;   /* with gaps of under SURGE_GAP */
	u64 calm_arrival;       /* roughly when a request last arrived without recent throttling */
	u64 calm_hold;          /* when a long wait last ended that throttling can't explain */
	u64 backlog;            /* the longest throttled time of the recent requests */
	/* New connections wait in the accept queue, where requests on reused connections overtake them. */
	struct watch on_new, on_reused;
	struct span unread; /* the longest recent time in which a request stayed unread */
	struct span intervals[INTERVALS];
	u32 next; /* the next slot to write in the ring of intervals */
	u32 unused;
};

const struct requests no_requests = {};

/* The state of each traced cgroup that has acted as a server. */
struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 4096);
	__type(key, u64);
	__type(value, struct requests);
} requests SEC(".maps");

ADDED_TO(requests);

static __always_inline u64 lesser(u64 a, u64 b) { return a < b ? a : b; }
static __always_inline u64 greater(u64 a, u64 b) { return a > b ? a : b; }

static __always_inline u64 running_group(void) { return task_group_id((void *)bpf_get_current_task()); }

/* Returns the address of the task group above the running thread's container. With systemd, crun runs a
 * container in a child cgroup named "container". The function is global, so that the verifier checks it
 * only once. */
__noinline u64 running_pod(void)
{
	const u64 containe = 0x656e6961746e6f63; /* the first eight letters, in little-endian order */
	struct task_struct *task = (void *)bpf_get_current_task();
	struct task_group *tg = FIELD(COPIED, task->sched_task_group);
	struct cgroup *cgroup = FIELD(COPIED, tg->css.cgroup);
	struct kernfs_node___name *directory = (void *)FIELD(COPIED, cgroup->kn);
	u64 name[2] = {};

	bpf_probe_read_kernel_str(name, sizeof(name), FIELD(COPIED, directory->name));
	if (name[0] == containe && name[1] == 'r')
		tg = FIELD(COPIED, tg->parent);
	return (u64)FIELD(COPIED, tg->parent);
}

/* Returns where the running thread is, as seen from a server. */
static __always_inline enum origin running_origin(u64 server)
{
	struct requests *r;

	if (running_group() == server)
		return SAME_CONTAINER;
	r = bpf_map_lookup_elem(&requests, &server);
	return r && r->pod == running_pod() ? SAME_POD : OUTSIDE;
}

/* If the running thread's container is traced, records that container as the server behind the
 * listener. */
static __always_inline void discover(struct place place)
{
	struct task_struct *task = (void *)bpf_get_current_task();
	struct server server = {.place_bit = hash_of(place) >> 24};
	struct task_group *tg = 0;
	struct requests *r;
	u64 serial = 0;

	core_read(&tg, &task->sched_task_group);
	server.group = copied_group_id(tg);
	r = bpf_map_lookup_elem(&followed, &server.group) ? entry(requests, server.group, &no_requests) : 0;
	if (!r)
		return;

	r->pod = running_pod();
	core_read(&serial, &tg->css.serial_nr);
	server.group_bit = serial;
	if (insert(places, &place, &server, 0) == -E2BIG)
		count_lost();
}
