/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Records when full receive buffers dropped datagrams, so that user space can compare those times with
 * the throttled intervals.
 *
 * The time of the last drop alone would mislead. An overflow always ends while its reader runs, whether
 * the reader was throttled or blocked before. So each slice of time has its own count. */
#pragma once

#include "group.h"

#define SLICE_BITS 23 /* 8.4 ms; must equal sliceBits in overflows.go */
#define SLICES 128    /* a little more than one sample */

/* A slice with this many drops is only read, so that the CPUs do not contend for it in a flood. */
#define FULL_SLICE 1000

/* A slice holds CLOCK_MONOTONIC at its first drop, but the lowest bits count its drops. */
#define DROPS_MASK 0xffffULL /* must equal dropsMask in overflows.go */

struct overflow_ring {
	u64 slices[SLICES];
};

const struct overflow_ring no_overflows = {};

/* User space deletes the entry of a cgroup that has stopped dropping. */
struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 128);
	__type(key, u64);
	__type(value, struct overflow_ring);
} overflows SEC(".maps");

ADDED_TO(overflows);

/* If two CPUs begin a slice together, one drop can be missing. */
static __always_inline void note_overflow(u64 id)
{
	struct overflow_ring *ring = entry(overflows, id, &no_overflows);
	u64 now = bpf_ktime_get_ns();
	u64 *slice;

	if (!ring)
		return;

	slice = &ring->slices[(now >> SLICE_BITS) % SLICES];
	if (*slice >> SLICE_BITS != now >> SLICE_BITS)
		*slice = (now & ~DROPS_MASK) + 1;
	else if ((*slice & DROPS_MASK) < FULL_SLICE)
		add(slice, 1);
}
