/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Counts the responses that were throttled after their first part.
 *
 * A request is measured until its response begins, because no hook shows where a response ends. If a server
 * compresses or renders while it sends, that measurement is too low. A later part can also be a heartbeat or a
 * notification, so user space only marks the measured delay as a lower bound, and never raises it. */
#pragma once

#include "held.h"

static __always_inline void begin_stream(struct stream *s, u64 now, u64 throttled)
{
	*s = (struct stream){.sent_at = now, .throttled = throttled, .counted = throttled, .parts = 1};
}

/* Many servers write the headers, the body and its end separately. A write is a likely moment for the kernel to
 * throttle a thread, so one throttled interval between those writes is no sign of a stream. */
static __always_inline bool is_split_response(struct stream *s)
{
	return s->parts <= 3 && s->throttled - s->counted <= PERIOD;
}

/* The function is global, because Linux 5.10 would otherwise verify the loop below for each pair of buckets. */
__noinline u64 bucket_of_delay(u64 ns) { return bucket_of_request(ns); }

/* Counts a response for each bucket limit that its throttled time has passed. The function is global, so that the
 * verifier checks it only once. */
__noinline int count_streamed(u64 id, u64 is_tcp, u64 before, u64 after)
{
	struct requests *r = bpf_map_lookup_elem(&requests, &id);
	struct totals *totals = is_tcp && r ? &r->tcp : bpf_map_lookup_elem(&non_tcp, &id);
	u64 first = bucket_of_delay(before), last = bucket_of_delay(after);

	for (u32 i = 0; totals && i < QUARTERS; i++) {
		u64 bucket = first + i;

		asm volatile("" : "+r"(bucket)); /* keeps the next check, which the verifier needs */
		if (bucket >= QUARTERS || bucket >= last)
			break;
		add(&totals->streamed[bucket], 1);
	}
	return 0;
}

/* Handles data that follows a measured response. The response has ended if the limit does not explain a long pause. */
static __always_inline int continue_stream(struct stream *s, u64 id, bool is_tcp)
{
	struct requests *r = bpf_map_lookup_elem(&requests, &id);
	u64 now = bpf_ktime_get_ns(), pause = now - s->sent_at, throttled;

	if (!r)
		return 0;
	throttled = lesser(throttled_between(r, id, s->sent_at, now), pause);
	if (pause > HOLD && throttled < pause / 4) {
		s->sent_at = 0;
		return 0;
	}

	s->sent_at = now;
	s->throttled += throttled;
	s->parts++;
	if (s->throttled > s->counted && !is_split_response(s)) {
		count_streamed(id, is_tcp, s->counted, s->throttled);
		s->counted = s->throttled;
	}
	return 0;
}
