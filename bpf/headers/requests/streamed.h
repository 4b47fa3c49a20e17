/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Counts the responses that were throttled after their first part.
 *
 * A request is measured until its response begins, because no hook shows where a response ends. If a server
 * compresses or renders while it sends, that measurement is too low. A later part can also be a heartbeat or a
 * notification, so user space only marks the measured delay as a lower bound, and never raises it. */
#pragma once

#include "held.h"

#define TICK_SHIFT 20
#define MAX_TICKS 0xffff /* over a minute, which is beyond the last bucket */

/* Many servers write the headers, the body and its end separately. A write is a likely moment for the kernel to
 * throttle a thread, so one throttled interval between those writes is no sign of a stream. */
#define SPLIT_PARTS 3

static __always_inline void begin_stream(struct stream *s, u64 now, u64 throttled)
{
	*s = (struct stream){.sent_at = now >> TICK_SHIFT, .throttled = lesser(throttled >> TICK_SHIFT, MAX_TICKS), .parts = 1};
}

/* The function is global, because Linux 5.10 would otherwise verify the loop below for each pair of buckets. */
__noinline u64 bucket_of_delay(u64 ns)
{
	const u64 omitted = QUARTERS - STREAMED_QUARTERS;

	return greater(bucket_of_request(ns), omitted) - omitted;
}

/* Counts a response for each bucket limit that its throttled time has passed. The function is global, so that the
 * verifier checks it only once. */
__noinline int count_streamed(u64 id, u64 is_tcp, u64 before, u64 after)
{
	struct requests *r = bpf_map_lookup_elem(&requests, &id);
	struct totals *totals = is_tcp && r ? &r->tcp : bpf_map_lookup_elem(&non_tcp, &id);
	u64 first = bucket_of_delay(before), last = bucket_of_delay(after);

	for (u32 i = 0; totals && i < STREAMED_QUARTERS; i++) {
		u64 bucket = first + i;

		asm volatile("" : "+r"(bucket)); /* keeps the next check, which the verifier needs */
		if (bucket >= STREAMED_QUARTERS || bucket >= last)
			break;
		add(&totals->streamed[bucket], 1);
	}
	return 0;
}

/* Handles data that follows a measured response. The response has ended if the limit does not explain a long pause. */
static __always_inline int continue_stream(struct stream *s, u64 id, bool is_tcp)
{
	struct requests *r = bpf_map_lookup_elem(&requests, &id);
	u64 now = bpf_ktime_get_ns(), pause, throttled, ticks, before;
	u32 sent_at = now >> TICK_SHIFT;

	if (!r)
		return 0;
	pause = (u64)(sent_at - s->sent_at) << TICK_SHIFT;
	throttled = lesser(throttled_between(r, id, now - pause, now), pause);
	if (pause > HOLD && throttled < pause / 4) {
		s->parts = 0;
		return 0;
	}

	s->sent_at = sent_at;
	s->parts = lesser(s->parts + 1, SPLIT_PARTS + 1);
	ticks = s->uncounted + (throttled >> TICK_SHIFT);
	if (!ticks || (s->parts <= SPLIT_PARTS && ticks <= PERIOD >> TICK_SHIFT)) {
		s->uncounted = ticks;
		return 0;
	}

	before = s->throttled;
	s->throttled = lesser(before + ticks, MAX_TICKS);
	s->uncounted = 0;
	count_streamed(id, is_tcp, before << TICK_SHIFT, (before + ticks) << TICK_SHIFT);
	return 0;
}
