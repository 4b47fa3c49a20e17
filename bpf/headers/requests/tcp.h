/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Finds the requests on TCP connections.
 *
 * The probe watches the connections that the container accepted. A request begins when new data
 * arrives, and ends when the server next sends data. If more data arrives after the server has read
 * but before it has responded, the request begins again. The duration therefore includes neither
 * the time of a slow sender nor the pause after data that needs no response.
 *
 * A hook on reads would slow down all TCP sockets of the machine, so the probe infers reads from the
 * socket's counters. On cgroup v1, a socket has no pointer to its container's cgroup. So if a
 * container's thread responds on a port, the probe attributes the port's sockets to that container. */
#pragma once

#include "../tcp.h"
#include "measure.h"
#include "multiplexed.h"
#include "streamed.h"
#include "tls.h"

#pragma clang attribute push(__attribute__((preserve_access_index)), apply_to = record)

struct tcp_skb_cb___seq {
	u32 seq;
	u32 end_seq;
	u8 tcp_flags;
};

struct sk_buff___input {
	s32 skb_iif;
};

#pragma clang attribute pop

#define FIN 1
#define LOOPBACK_IFINDEX 1

/* Returns the length of a segment's data, and stores its sequence number in *seq. */
static __always_inline u32 data_in(struct sk_buff *skb, u32 *seq)
{
	struct tcp_skb_cb___seq *cb = (void *)&skb->cb;
	u32 end = 0;
	u8 flags = 0;

	core_read(seq, &cb->seq);
	core_read(&end, &cb->end_seq);
	if (end - *seq == 1)
		core_read(&flags, &cb->tcp_flags);
	return end - *seq - (flags & FIN);
}

/* Returns where a segment's sender runs. The loopback device delivers a segment in the sender's context,
 * unless the receiver holds the socket's lock. Even then, the sender shares the pod's network. */
static __always_inline enum origin origin_of(u64 server, struct sock *sk, struct sk_buff *skb)
{
	if (FIELD(COPIED, ((struct sk_buff___input *)skb)->skb_iif) != LOOPBACK_IFINDEX)
		return OUTSIDE;
	return is_held(sk) ? SAME_POD : running_origin(server);
}

static __always_inline u64 tcp_unread_since(u64 socket)
{
	struct conn *c = bpf_map_lookup_elem(&conns, &socket);

	return c && !c->skip && unread_from((void *)socket) == c->first ? c->start : 0;
}

static __always_inline bool is_tls_alert(struct conn *c, u64 bytes) { return c->tls && bytes <= ALERT_BYTES; }

static __always_inline void note_new_request(struct conn *c)
{
	if (c->doubt == MAYBE_TICKET)
		confirm_response(c);
	c->doubt = NO_DOUBT;
	if (c->suspicion)
		c->suspicion--;
}

static __always_inline int arrives(struct sock *sk, struct sk_buff *skb)
{
	u64 key = (u64)sk, now;
	u32 bytes, seq = 0;
	struct requests *r;
	struct conn *c;

	if (!is_accepted(sk))
		return 0;
	bytes = data_in(skb, &seq);
	if (!bytes || has_received(sk, seq + bytes)) /* no data, or a retransmission */
		return 0;
	c = bpf_map_lookup_elem(&conns, &key);
	if (!c) {
		c = new_conn(sk);
		if (!c)
			return 0;
		c->origin = origin_of(c->group, sk, skb);
	}
	if (is_tls_alert(c, bytes))
		return 0;
	if (c->start && unread_from(sk) != seq) /* more of the same request */
		return 0;
	now = bpf_ktime_get_ns();
	/* If a request is still open, this data arrived between a read and the response. Data that
	 * arrives within TOGETHER is the rest of the request. */
	if (c->next == HANDSHAKE_ENDS)
		c->next = HANDSHAKE_IS_READ;
	else if (c->next == HANDSHAKE_IS_READ)
		c->next = ANY;
	else if (!c->start)
		note_new_request(c);
	else if (now - c->start > TOGETHER)
		note_late_data(c);
	if (bytes == c->ping_ack)
		c->skip = SKIP;
	c->ping_ack = 0;
	r = bpf_map_lookup_elem(&requests, &c->group);
	if (c->skip && --c->skip && r)
		count_untimed(&r->tcp, &r->tcp.multiplexed, c->origin);
	c->first = seq;
	c->sent = sent_on(sk);
	c->start = now;
	c->stream.parts = 0;
	if (r && !c->skip)
		watch_request(r, c->group, key, c->sent, now);
	return 0;
}

/* With TCP_DEFER_ACCEPT, the segment that establishes a connection carries the first request.
 * tcp_probe does not fire for that segment. */
static __always_inline void established(struct sock *sk)
{
	struct tcp_sock *tp = (void *)sk;
	u64 received = 0;
	u32 segments = 0;
	struct requests *r;
	struct conn *c;

	if (sk->sk_protocol != IPPROTO_TCP)
		return;
	core_read(&segments, &tp->data_segs_in);
	core_read(&received, &tp->bytes_received);
	c = segments && !received ? new_conn(sk) : 0; /* with TCP Fast Open, the data arrived earlier */
	if (!c)
		return;
	c->first = unread_from(sk);
	c->start = bpf_ktime_get_ns();
	r = bpf_map_lookup_elem(&requests, &c->group);
	if (running_origin(c->group) == SAME_POD) /* the device is unknown, so an interrupted thread counts too */
		c->origin = SAME_POD;
	if (r)
		watch_request(r, c->group, (u64)sk, 0, c->start);
}

/* Handles data that is sent while a request is open. Returns when the request arrived, or 0 if the data
 * is not a response. */
static __always_inline u64 end_request(struct conn *c, struct sock *sk, u64 written)
{
	bool follows_handshake = c->tls && c->next != ANSWER;
	u32 read = unread_from(sk) - c->first;
	u64 start = c->start;

	if ((s32)read <= 0)
		return 0;
	if (is_http2_ping(read, written))
		c->skip = SKIP;
	c->start = 0;
	if (shakes_hands(c, sk, read)) {
		c->doubt = NO_DOUBT;
		end_handshake_step(c, sk, start);
		return 0;
	}

	if (is_held(sk))
		note_written_frame(c, written);
	if (follows_handshake)
		c->doubt = MAYBE_TICKET;
	else if (c->doubt == LATE_DATA)
		c->doubt = MAYBE_OVERLAPPED;
	return start;
}

/* Handles data that follows a doubtful response. If the request must be measured again, returns when
 * the request arrived. Otherwise returns 0. */
static __always_inline u64 resolve_doubt(struct conn *c, u64 written)
{
	bool follows_pause = bpf_ktime_get_ns() > c->latest.end + TOGETHER;
	u8 doubt = c->doubt;

	if (is_tls_alert(c, written) || !follows_pause)
		return 0;

	c->doubt = NO_DOUBT;
	if (doubt == MAYBE_TICKET)
		return reopen_request(c);
	suspect_multiplexing(c, SECOND_RESPONSE_WEIGHT);
	return 0;
}

static __always_inline void add_connection_facts(struct conn *c, struct measurement *m)
{
	m->duration += c->handshake;
	m->throttled += c->handshake;
	m->origin = c->origin;
}

/* Counts an answered request as measured or as held. The function is global, so that the verifier checks
 * it only once. */
__noinline int count_tcp_response(u64 socket, u64 start)
{
	struct conn *c = bpf_map_lookup_elem(&conns, &socket);
	struct requests *r = c ? bpf_map_lookup_elem(&requests, &c->group) : 0;
	u64 now = bpf_ktime_get_ns();
	struct measurement m = {};

	if (!r)
		return 0;
	if (!measure(r, c->group, start, now, &m)) {
		count_untimed(&r->tcp, &r->tcp.held, c->origin);
		c->doubt = NO_DOUBT;
		return 0;
	}

	add_connection_facts(c, &m);
	c->latest = (struct span){start, now};
	begin_stream(&c->stream, now, m.throttled);
	if (c->doubt != MAYBE_TICKET || !postpone_request(c, &m))
		count_request(&r->tcp, &m);
	return 0;
}

/* A request is counted as skipped when it arrives, unless only its response reveals the multiplexing. */
static __always_inline void skip_response(struct conn *c, bool is_counted)
{
	struct requests *r = is_counted ? 0 : bpf_map_lookup_elem(&requests, &c->group);

	if (r)
		count_untimed(&r->tcp, &r->tcp.multiplexed, c->origin);
	c->doubt = NO_DOUBT;
}

static __always_inline int sends(struct sock *sk)
{
	u64 key = (u64)sk, sent, written, start;
	bool awaits_response, was_skipped;
	struct conn *c;

	c = bpf_map_lookup_elem(&conns, &key);
	if (!c)
		return 0;
	awaits_response = c->start || c->doubt != NO_DOUBT;
	if (!awaits_response && !c->stream.parts)
		return 0;
	sent = sent_on(sk);
	written = sent - c->sent;
	if (!written) /* no data, or a retransmission */
		return 0;
	c->sent = sent;
	if (!awaits_response)
		return !is_tls_alert(c, written) && continue_stream(&c->stream, c->group, 1);

	c->ping_ack = expected_ping_ack(written);

	was_skipped = c->skip;
	start = c->start ? end_request(c, sk, written) : resolve_doubt(c, written);
	if (!start)
		return 0;

	if (c->skip)
		skip_response(c, was_skipped);
	else
		count_tcp_response(address_of(sk), start);

	c->timed_out = 0;
	if (c->doubt != MAYBE_TICKET)
		c->handshake = 0;
	return 0;
}

/* A client that closes right after its last data, such as a command to quit, has not timed out. */
static __always_inline void begins_to_close(struct sock *sk)
{
	u64 key = (u64)sk;
	struct conn *c = bpf_map_lookup_elem(&conns, &key);
	bool sent_only_handshake;

	if (!c || !c->start || c->skip)
		return;

	sent_only_handshake = c->next == HANDSHAKE_IS_READ && !has_received(sk, c->first + FINISHED_BYTES + ALERT_BYTES);
	c->timed_out = !sent_only_handshake && bpf_ktime_get_ns() > c->start + HOLD;
}

/* If no request is open, the server has continued a handshake after its client had left. */
static __always_inline void count_timeout(struct conn *c)
{
	struct requests *r = bpf_map_lookup_elem(&requests, &c->group);
	struct measurement m = {};

	if (!r || (c->start && !measure_unanswered(c->group, c->start, bpf_ktime_get_ns(), &m)))
		return;

	add_connection_facts(c, &m);
	if (m.throttled)
		count_request(&r->tcp, &m);
}

static __always_inline void forget_conn(struct sock *sk)
{
	u64 key = (u64)sk;
	struct conn *c = bpf_map_lookup_elem(&conns, &key); /* look up first, because deleting takes a lock */

	if (!c)
		return;
	if (c->doubt == MAYBE_TICKET)
		confirm_response(c);
	if (c->timed_out)
		count_timeout(c);
	bpf_map_delete_elem(&conns, &key);
}
