/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Holds the state of TCP connections, and reads their sockets. */
#pragma once

#include "containers.h"

#pragma clang attribute push(__attribute__((preserve_access_index)), apply_to = record)

struct tcp_sock {
	u32 copied_seq;
	u32 rcv_nxt;
	u64 bytes_sent;
	u64 bytes_retrans;
	u64 bytes_received;
	u32 data_segs_in;
};

#pragma clang attribute pop

#define TOGETHER 2000000 /* ns */

/* The values of conn.next, which tracks whether the next response may belong to a TLS handshake. */
enum { ANY, HANDSHAKE_ENDS, HANDSHAKE_IS_READ, ANSWER };

/* The values of conn.doubt, which says what is still uncertain about the latest request. */
enum {
	NO_DOUBT,
	/* Data arrived long after the server had read the open request. That data is either a late body
	 * or a second request. */
	LATE_DATA,
	/* The server has responded after late data. A second response would indicate a second request. */
	MAYBE_OVERLAPPED,
	/* The server has sent its first data after a TLS handshake. If the server sends again after a
	 * pause, the request lasts until then. If the client continues first, or if the connection
	 * closes or stays idle, the first data was the response. */
	MAYBE_TICKET,
};

struct conn {
	u64 start; /* when the current request arrived, or 0 if there is none */
	u64 sent;  /* the bytes that had been sent before the request was read */
	u64 group;
	u64 handshake; /* the throttled time of the TLS handshake, until the first response */
	struct span latest; /* the latest measured request */
	union {
		struct stream stream; /* after a response */
		u32 first;            /* while a request is open: the sequence number of its first byte */
	};
	u8 skip; /* requests that remain to be skipped */
	u8 suspicion; /* see suspect_multiplexing */
	u8 doubt;
	u8 next;
	u8 tls;
	u8 origin; /* an enum origin */
	u8 timed_out; /* one side closed the connection long after the current request arrived */
	u8 ping_ack; /* see expected_ping_ack */
};

const struct conn no_conn = {};

struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 16384);
	__type(key, u64);
	__type(value, struct conn);
} conns SEC(".maps");

ADDED_TO(conns);

/* Returns the number of bytes sent on a socket, excluding retransmissions. */
static __always_inline u64 sent_on(struct sock *sk)
{
	struct tcp_sock *tp = (void *)sk;
	u64 sent = 0, again = 0;

	core_read(&sent, &tp->bytes_sent);
	core_read(&again, &tp->bytes_retrans);
	return sent - again;
}

/* The sequence number of the first byte that the server has not read. */
static __always_inline u32 unread_from(struct sock *sk)
{
	u32 read = 0;

	core_read(&read, &((struct tcp_sock *)sk)->copied_seq);
	return read;
}

/* Whether the socket has already received all data before a sequence number. */
static __always_inline bool has_received(struct sock *sk, u32 end)
{
	u32 next = 0;

	core_read(&next, &((struct tcp_sock *)sk)->rcv_nxt);
	return (s32)(end - next) <= 0;
}

static __always_inline struct conn *new_conn(struct sock *sk)
{
	struct place place = place_of(sk);
	struct server *server = bpf_map_lookup_elem(&places, &place);
	struct conn *c = 0;
	u64 key = (u64)sk;

	if (!server)
		return 0;
	if (insert(conns, &key, &no_conn, BPF_NOEXIST) != -E2BIG)
		c = bpf_map_lookup_elem(&conns, &key);
	if (c)
		c->group = server->group;
	else
		count_lost();
	return c;
}
