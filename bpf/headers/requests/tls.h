/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Tells TLS handshakes and session tickets from requests and responses.
 *
 * A handshake is not a request, but its throttled time is added to the connection's first request.
 * A session ticket is encrypted, and looks like that request's response (see MAYBE_TICKET). */
#pragma once

#include "../written.h"
#include "conns.h"
#include "intervals.h"

/* TLS record types and handshake message types, from RFC 8446, sections 5.1, 4 and D.4. */
#define CHANGE_CIPHER_SPEC 20
#define HANDSHAKE 22
#define HELLO 2
#define MAJOR_VERSION 3
#define ALERT_BYTES 31 /* the maximum size of the alert that closes a connection, with an AEAD cipher */
#define FINISHED_BYTES 80 /* the maximum size of the last flight of a TLS 1.3 client without a certificate */

/* After a ServerHello, the next data from the client is also part of the handshake. */
enum { OTHER, SERVER_HELLO, REST_OF_HANDSHAKE };

static __noinline int written_record(void)
{
	void *buffer = written_buffer();
	struct {
		u8 type, major, minor, length[2], message;
	} record = {};

	if (!buffer)
		return OTHER;
	bpf_probe_read_user(&record, sizeof(record), buffer);
	if (record.major != MAJOR_VERSION || (record.type != HANDSHAKE && record.type != CHANGE_CIPHER_SPEC))
		return OTHER;
	return record.type == HANDSHAKE && record.message == HELLO ? SERVER_HELLO : REST_OF_HANDSHAKE;
}

/* Whether the data that is being sent belongs to a TLS handshake. If the server has read more bytes
 * than the end of the handshake has, it has also read the first request. */
static __always_inline bool shakes_hands(struct conn *c, struct sock *sk, u32 read)
{
	bool was_read = c->next == HANDSHAKE_IS_READ && read <= FINISHED_BYTES;
	int record;

	if (c->next == ANSWER)
		return 0;
	record = is_held(sk) ? written_record() : OTHER;
	c->next = record == SERVER_HELLO ? HANDSHAKE_ENDS : ANSWER;
	c->tls |= record != OTHER;
	return was_read || record != OTHER;
}

/* Ends a step of a TLS handshake. If the first request is already waiting to be read, that request
 * continues the step. */
static __always_inline void end_handshake_step(struct conn *c, struct sock *sk, u64 start)
{
	c->first = unread_from(sk);
	if (c->next == ANSWER && has_received(sk, c->first + ALERT_BYTES + 1))
		c->start = start;
	else
		c->handshake += sum_throttled(c->group, start, bpf_ktime_get_ns());
}

struct pending_request {
	struct measurement measurement;
	u64 group, bucket;
};

/* The requests whose response may have been a session ticket, by the time of that response. No program
 * runs for an idle connection, so user space takes the old entries (see requests_pending.go). Only the
 * side that succeeds in deleting an entry may count it. */
struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 2048);
	__type(key, u64);
	__type(value, struct pending_request);
} pending SEC(".maps");

ADDED_TO(pending);

/* Postpones the counting of a connection's latest request. Returns false if there is no room. */
static __always_inline bool postpone_request(struct conn *c, struct measurement *m)
{
	struct pending_request request = {*m, c->group, bucket_of_request(m->duration)};

	return !insert(pending, &c->latest.end, &request, BPF_NOEXIST);
}

/* Counts a request whose response has turned out not to be a session ticket. The function is global, so
 * that the verifier checks it only once. */
__noinline int count_pending(u64 id, u64 answered)
{
	struct pending_request *request = bpf_map_lookup_elem(&pending, &answered);
	struct requests *r = bpf_map_lookup_elem(&requests, &id);
	struct measurement m;

	if (!request || !r)
		return 0;

	m = request->measurement;
	if (!(s32)bpf_map_delete_elem(&pending, &answered))
		count_request(&r->tcp, &m);
	return 0;
}

static __always_inline void confirm_response(struct conn *c)
{
	count_pending(c->group, c->latest.end);
	c->handshake = 0;
}

/* Discards the measurement that a session ticket ended, and returns when the request arrived. */
static __always_inline u64 reopen_request(struct conn *c)
{
	bpf_map_delete_elem(&pending, &c->latest.end);
	return c->latest.start;
}
