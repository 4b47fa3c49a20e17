/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Recognizes connections that carry several requests at a time. */
#pragma once

#include "../written.h"
#include "conns.h"

#define SKIP 32 /* requests that are skipped once a connection is known to be multiplexed */

/* Each sign of multiplexing has another explanation: a late body, or a streamed response. So the signs
 * add their weights to a connection's suspicion, and each request subtracts 1. The signs of a single
 * request never exceed the maximum. Late data alone must affect about one request in eight. */
enum { LATE_DATA_WEIGHT = 8, SECOND_RESPONSE_WEIGHT = 24, MAX_SUSPICION = 32 };

static __always_inline void suspect_multiplexing(struct conn *c, u8 weight)
{
	c->suspicion += weight;
	if (c->suspicion > MAX_SUSPICION) {
		c->suspicion = MAX_SUSPICION;
		c->skip = SKIP;
	}
}

static __always_inline void note_late_data(struct conn *c)
{
	if (c->skip)
		c->skip = SKIP;
	if (c->doubt != LATE_DATA) /* a slow upload is one sign, however many parts it has */
		suspect_multiplexing(c, LATE_DATA_WEIGHT);
	c->doubt = LATE_DATA;
}

/* Whether a request and its response have the sizes of an HTTP/2 PING and its acknowledgment. The
 * PING may come with a WINDOW_UPDATE. gRPC clients send a PING after most calls. The sizes reveal
 * HTTP/2 even with TLS, and even if the calls do not overlap. */
static __always_inline bool is_http2_ping(u32 read, u64 written)
{
	enum { PING = 17, WINDOW_UPDATE = 13, TLS13_RECORD = 22, TLS12_RECORD = 29 };

	return (written == PING || written == PING + TLS13_RECORD || written == PING + TLS12_RECORD) &&
	       (read == written || read == written + WINDOW_UPDATE);
}

/* Whether the running thread is writing an unencrypted HTTP/2 response (RFC 9113, sections 4.1 and 6.2). */
static __noinline int writes_http2_headers(void)
{
	enum { HEADERS = 1, END_STREAM = 1, END_HEADERS = 4 };
	void *buffer = written_buffer();
	struct {
		u8 length[3], type, flags;
	} frame = {};

	if (!buffer)
		return 0;
	bpf_probe_read_user(&frame, sizeof(frame), buffer);
	return !frame.length[0] && frame.type == HEADERS && (frame.flags & ~END_STREAM) == END_HEADERS;
}
