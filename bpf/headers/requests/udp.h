/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Counts the responses of UDP servers. No tracepoint sees a UDP request arrive, so the requests are
 * skipped like those on a multiplexed connection. */
#pragma once

#include "containers.h"

#pragma clang attribute push(__attribute__((preserve_access_index)), apply_to = record)

struct sock___read {
	struct sock_common___flags {
		unsigned long skc_flags;
	} __sk_common;
	s64 sk_stamp;
};

struct sk_buff___ports {
	u16 transport_header;
};

#pragma clang attribute pop

enum sock_flags { SOCK_RCVTSTAMP = 1, SOCK_RXQ_OVFL }; /* placeholders for the kernel's values */

#define IPPROTO_UDP 17
#define FIRST_UNPRIVILEGED_PORT 1024
#define FIRST_EPHEMERAL_PORT 32768 /* the default of net.ipv4.ip_local_port_range */
#define POLLS 3                    /* per second; must equal delay.MaxPollsPerSecond */

/* sk_stamp is negative until the first datagram is read. It stays negative with SO_TIMESTAMP or
 * SO_RXQ_OVFL, but only a reader sets these options. */
static __always_inline bool is_read(struct sock___read *sk)
{
	u64 options = 1ULL << core_enum_value(sock_flags, SOCK_RCVTSTAMP) | 1ULL << core_enum_value(sock_flags, SOCK_RXQ_OVFL);

	return sk->sk_stamp >= 0 || sk->__sk_common.skc_flags & options;
}

static __always_inline u16 destination_port(struct sk_buff *skb)
{
	u8 *header = FIELD(COPIED, skb->head) + ((struct sk_buff___ports *)skb)->transport_header;
	u16 port = 0;

	bpf_probe_read_kernel(&port, sizeof(port), header + 2);
	return __builtin_bswap16(port);
}

/* Whether a packet of an unconnected socket is a response. A server reads from its socket, and its
 * clients' ports are in a higher range than its own. Resolvers and gossiping peers send to fixed ports. */
static __always_inline bool is_udp_response(struct sock *sk, struct sk_buff *skb)
{
	struct place own = place_of(sk);

	if (sk->sk_protocol != IPPROTO_UDP || own.port >= FIRST_EPHEMERAL_PORT || !is_read((void *)sk))
		return 0;
	if (inode_of(skb->dev->nd_net.net) != own.net) /* the packet is being forwarded */
		return 0;

	return destination_port(skb) >= (own.port < FIRST_UNPRIVILEGED_PORT ? FIRST_UNPRIVILEGED_PORT : FIRST_EPHEMERAL_PORT);
}

/* The first responses of each second may belong to polls, such as the checks of a load balancer. */
static __always_inline int count_udp_response(void)
{
	u64 group = running_group();
	struct totals *totals = bpf_map_lookup_elem(&followed, &group) ? entry(non_tcp, group, &no_totals) : 0;
	u32 second;

	if (!totals)
		return 0;

	second = bpf_ktime_get_ns() / 1000000000;
	if (totals->udp_second != second) {
		totals->udp_second = second;
		totals->udp_polls = 0;
	}

	if (totals->udp_polls < POLLS)
		totals->udp_polls++;
	else
		add(&totals->multiplexed, 1);
	return 0;
}
