/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Records when a container was throttled. */
#pragma once

#include "containers.h"

#define SURGE_GAP (3 * PERIOD) /* on a busy node, a container can miss its quota in a period or two */

/* Estimates the throttled time in the range [from, to] that the ring has lost by overwriting old
 * intervals. The estimate uses the throttled share of the latest episode, or of the latest surge if
 * the range began before that episode. */
static __always_inline u64 overwritten(struct requests *r, u64 from, u64 to)
{
	struct streak *e = r->episodes.latest.start > from + 2 * PERIOD ? &r->surges.latest : &r->episodes.latest;

	from = greater(from, e->start);
	to = lesser(to, r->intervals[r->next % INTERVALS].start);
	return from < to ? ((to - from) >> 10) * (e->waited / (((e->end - e->start) >> 10) + 1)) : 0;
}

/* Returns the container's throttled time in the range [from, to]. The ring's intervals are almost
 * sorted by time. The function is global, so that the verifier checks it only once. */
__noinline u64 sum_throttled(u64 id, u64 from, u64 to)
{
	struct requests *r = bpf_map_lookup_elem(&requests, &id);
	u64 sum, until = to;
	u32 next;

	if (!r)
		return 0;
	sum = overwritten(r, from, to);
	next = r->next;
	for (u32 i = 1; i <= INTERVALS && until > from; i++) {
		struct span *s = &r->intervals[(next - i) % INTERVALS];
		u64 start = greater(s->start, from);

		if (s->end <= from)
			break;
		if (until <= start)
			continue;
		if (s->end < until)
			until = s->end;
		sum += until - start;
		until = start;
	}
	return sum;
}

static __always_inline u64 throttled_between(struct requests *r, u64 id, u64 from, u64 to)
{
	return r->intervals[(r->next - 1) % INTERVALS].end > from ? sum_throttled(id, from, to) : 0;
}

/* A thread reports its interval only when it runs again, so intervals can arrive out of order. A late
 * interval can move the start of a series back, and even close the gap after the previous series. */
static __always_inline void backdate_series(struct streak *e, struct streak *previous, u64 gap, u64 start, u64 end)
{
	start = greater(start, previous->end);
	end = lesser(end, e->start);
	if (start >= end || end + gap < e->start)
		return;

	e->start = start;
	e->waited += end - start;
	if (start <= previous->end + gap) {
		e->start = previous->start;
		e->waited += previous->waited;
	}
}

static __always_inline void extend_series(struct series *series, u64 gap, u64 start, u64 end)
{
	struct streak *e = &series->latest;

	if (start > e->end + gap) {
		series->previous = *e;
		*e = (struct streak){start, start, 0};
	} else if (start < e->start) {
		backdate_series(e, &series->previous, gap, start, end);
	}

	start = greater(start, e->end);
	if (end > start) {
		e->end = end;
		e->waited += end - start;
	}
}

static __always_inline void note_throttled(u64 id, u64 start, u64 end)
{
	struct requests *r = bpf_map_lookup_elem(&requests, &id);
	struct span *last;

	if (!r)
		return;

	extend_series(&r->episodes, PERIOD, start, end);
	extend_series(&r->surges, SURGE_GAP, start, end);

	last = &r->intervals[(r->next - 1) % INTERVALS];
	if (start <= last->end && end >= last->start) { /* overlaps the interval of another thread */
		if (start < last->start)
			last->start = start;
		if (end > last->end)
			last->end = end;
		return;
	}
	last = &r->intervals[r->next++ % INTERVALS]; /* if two CPUs race, one of two nearly equal intervals is lost */
	last->start = start;
	last->end = end;
}
