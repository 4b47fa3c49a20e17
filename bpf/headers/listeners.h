/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Tracks listening sockets, and finds the overflows of their accept queues.
 *
 * An overflow has no tracepoint, and ListenOverflows covers a whole network namespace. Each overflow
 * also raises the listener's sk_drops, but so do healthy handshakes, such as deferred accepts and
 * health checks that end with a reset. Two steps separate them:
 *
 * 1. The growth of sk_drops counts only if the queue was seen full. A poll would miss a short burst,
 *    but each new connection is a copy of its listener, and so records the queue's length.
 * 2. tcp_v4_rcv and tcp_v6_rcv add each segment that they discard to sk_drops, and pass it to
 *    kfree_skb. Those segments are subtracted, which leaves the listener's part of ListenDrops. */
#pragma once

#include "owner.h"

#pragma clang attribute push(__attribute__((preserve_access_index)), apply_to = record)

struct in6_addr {
	u8 bytes[16];
};

struct sock_common___addresses { /* in network byte order */
	u32 skc_daddr, skc_rcv_saddr;
	u16 skc_dport;
	struct in6_addr skc_v6_daddr, skc_v6_rcv_saddr;
};

struct sock___queue {
	u32 sk_ack_backlog;
};

struct inet_sock {
	u16 inet_sport;
};

struct sk_buff___data {
	u8 *data;
};

struct tcp_skb_cb___sequence {
	u32 seq;
};

#pragma clang attribute pop

/* User space increments this number after it has polled all listeners. The first value keeps 0 from
 * being recent. */
volatile u32 poll_number = 2;

struct listener {
	u64 id;
	u64 port;       /* the key in the map of ports */
	u32 drops;      /* sk_drops at the last poll */
	u32 discarded;  /* the discarded segments */
	u32 subtracted; /* the value of discarded at the last poll */
	u32 full_at;    /* the last poll that found the queue full */
};

struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 4096);
	__type(key, u64);
	__type(value, struct listener);
} listeners SEC(".maps");

ADDED_TO(listeners);

/* A connection or a packet reveals only its listener's port, which several listeners can share. */
struct port {
	u32 filled_at;    /* poll_number when a connection last filled a queue */
	u32 on_localhost; /* whether a listener is reachable on 127.0.0.1 or ::1 */
	/* Before Linux 6.11, kfree_skb does not tell which listener discarded a segment. */
	u32 discarded, subtracted;
	u32 offered, offered_at; /* the value of discarded at the last poll, and that poll's number */
};

const struct port no_port = {};

struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 2048);
	__type(key, u64);
	__type(value, struct port);
} ports SEC(".maps");

ADDED_TO(ports);

static __always_inline struct port *find_port(u64 net, u16 number)
{
	u64 key = port_key(net, number);

	return bpf_map_lookup_elem(&ports, &key);
}

#define LOCALHOST_V4 0x0100007f /* in network byte order, as read on a little-endian machine */
#define LOCALHOST_V6 (1ULL << 56)
#define NO_ADDRESS_V4 0x0600007f /* LOOPBACK4_IPV6, the placeholder in a socket with an IPv6 address */

enum { LOCAL, REMOTE };

/* Whether one of a socket's addresses is 127.0.0.1, ::1 or the wildcard. */
static __always_inline bool includes_localhost(struct sock *sk, int end)
{
	struct sock_common___addresses *common = (void *)sk;
	u32 v4 = end == LOCAL ? FIELD(COPIED, common->skc_rcv_saddr) : FIELD(COPIED, common->skc_daddr);
	u64 v6[2] = {};

	if (v4 && v4 != NO_ADDRESS_V4)
		return v4 == LOCALHOST_V4;
	if (!core_field_exists(common->skc_v6_daddr))
		return !v4;

	if (end == LOCAL)
		core_read(&v6, &common->skc_v6_rcv_saddr);
	else
		core_read(&v6, &common->skc_v6_daddr);
	return !v6[0] && (!v6[1] || v6[1] == LOCALHOST_V6);
}

/* Each poll repeats this step, because the kernel may choose the port after the tracepoint, and because
 * a listener that closes removes its port. */
static __always_inline struct port *register_port(struct sock *sk, struct listener *l)
{
	struct port *p = bpf_map_lookup_elem(&ports, &l->port);
	u16 number;

	if (!p) {
		number = FIELD(COPIED, sk->__sk_common.skc_num);
		if (!number)
			return 0;
		l->port = port_key(namespace_of_socket(sk, COPIED), number);
		p = entry(ports, l->port, &no_port);
	}
	if (p && !p->on_localhost && includes_localhost(sk, LOCAL))
		p->on_localhost = 1;
	return p;
}

/* Whether a refused connection went to one address of localhost, while the server listens on the
 * other address. Clients try both. */
static __always_inline bool has_localhost_fallback(struct sock *sk)
{
	struct sock_common___addresses *common = (void *)sk;
	u16 number = __builtin_bswap16(FIELD(COPIED, common->skc_dport));
	struct port *p = find_port(namespace_of_socket(sk, COPIED), number);

	return p && p->on_localhost && includes_localhost(sk, REMOTE);
}

static __always_inline u32 queue_length(struct sock *sk, bool typed)
{
	return FIELD(typed, ((struct sock___queue *)sk)->sk_ack_backlog);
}

/* Records whether an incoming connection filled its accept queue. The last quarter of the queue is
 * enough, because handshakes that complete at once on several CPUs all copy the same length. */
static __always_inline void note_queue_length(struct sock *sk, bool typed)
{
	u32 backlog = FIELD(typed, sk->sk_max_ack_backlog);
	struct port *p;

	if (queue_length(sk, typed) < backlog - backlog / 4)
		return;

	/* Unlike skc_num, inet_sport stays valid after the socket is closed. */
	p = find_port(namespace_of_socket(sk, typed), __builtin_bswap16(FIELD(COPIED, ((struct inet_sock *)sk)->inet_sport)));
	if (p && p->filled_at != poll_number)
		p->filled_at = poll_number;
}

static __always_inline u64 segments_in(struct sk_buff *skb)
{
	u8 *head = 0;
	u32 end = 0;
	u16 n = 0;

	core_read(&head, &skb->head);
	core_read(&end, &skb->end);
	core_read(&n, &((struct skb_shared_info *)(head + end))->gso_segs);
	return n ? n : 1;
}

/* The next two functions record a dropped packet if a listener discarded it during a handshake, and
 * return whether that is the case. TCP clears skb->dev before it passes on any other segment, such
 * as a SYN cookie. */
static __always_inline bool note_discard_by(struct sock *receiver, struct sk_buff *skb)
{
	u64 key = address_of(receiver);
	struct listener *l;

	if (!key || state_of((void *)key) != TCP_LISTEN || !FIELD(COPIED, skb->dev))
		return 0;

	l = bpf_map_lookup_elem(&listeners, &key);
	if (l)
		add(&l->discarded, segments_in(skb));
	return 1;
}

struct tcp_header {
	u16 source, destination;
	u32 sequence, acknowledged;
	u8 length, flags;
};

#define FIN 1

/* This version is for kernels that do not report the receiver. A socket in TIME_WAIT discards segments
 * in the same way as a listener, but most of those segments have a FIN. */
static __always_inline bool note_discard_at_port(struct sk_buff *skb)
{
	struct net_device *dev = FIELD(COPIED, skb->dev);
	struct tcp_skb_cb___sequence *cb = (void *)&skb->cb;
	struct tcp_header header = {};
	struct port *p;
	bool parsed_by_tcp;

	if (!dev)
		return 0;
	bpf_probe_read_kernel(&header, sizeof(header), FIELD(COPIED, ((struct sk_buff___data *)skb)->data));
	parsed_by_tcp = header.sequence && __builtin_bswap32(header.sequence) == FIELD(COPIED, cb->seq);
	if (!parsed_by_tcp || header.flags & FIN)
		return 0;

	p = find_port(namespace_of(&dev->nd_net), __builtin_bswap16(header.destination));
	if (!p)
		return 0;
	add(&p->discarded, segments_in(skb));
	return 1;
}

/* Returns how many of a listener's drops are explained by the segments that were discarded at its port.
 * Segments that no listener takes in one poll expire, so that they cannot hide later overflows. */
static __always_inline u32 take_discards(struct port *p, u32 drops)
{
	u32 taken;

	if (p->offered_at != poll_number)
		p->subtracted = p->offered;
	p->offered_at = poll_number;
	p->offered = p->discarded;

	taken = p->offered - p->subtracted;
	if (taken > drops)
		taken = drops;
	p->subtracted += taken;
	return taken;
}

static __always_inline bool is_recent(u32 poll) { return poll_number - poll <= 1; }

static __always_inline void note_if_full(struct sock *sk, struct listener *l)
{
	if (queue_length(sk, COPIED) > FIELD(COPIED, sk->sk_max_ack_backlog)) /* sk_acceptq_is_full */
		l->full_at = poll_number;
}

/* Returns a listener's overflows since its last poll. */
static __always_inline u32 poll_overflows(struct sock *sk, struct listener *l)
{
	struct port *p = register_port(sk, l);
	u32 drops = FIELD(COPIED, sk->sk_drops.counter);
	u32 discarded = l->discarded;
	s32 rejected = (drops - l->drops) - (discarded - l->subtracted);
	bool was_full;

	l->drops = drops;
	l->subtracted = discarded;
	if (rejected < 0)
		rejected = 0;
	if (p)
		rejected -= take_discards(p, rejected);

	note_if_full(sk, l);
	was_full = is_recent(l->full_at) || (p && is_recent(p->filled_at));
	return was_full ? rejected : 0;
}
