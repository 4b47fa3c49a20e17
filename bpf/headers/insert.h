/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* How an entry is added to a hash.
 *
 * To find that a preallocated hash has no room, the kernel looks at the part of each CPU that the
 * machine may have, and before 6.0 takes a lock for each: up to a millisecond, possibly with the
 * run queue locked. So once a hash is full, nothing is added to it for a while. */
#pragma once

#include "bpf.h"

#define PAUSE 1000000000 /* ns */

/* Declared for each hash that programs add to: until when it is left alone, or ROOM. It is 0 before
 * the first entry, so that user space need not look through an empty hash. Go: maps.go */
#define ROOM 1
#define ADDED_TO(map) volatile u64 map##_full

/* 0, or a negative error. With BPF_NOEXIST or without flags. */
#define insert(map, key, value, flags) insert_into(&map, &map##_full, key, value, flags)

static __always_inline s32 insert_into(void *map, volatile u64 *full, const void *key, const void *value, u64 flags)
{
	s32 failed; /* an int: before 6.4 the upper half of the result is undefined */

	if (!*full)
		*full = ROOM;
	if (*full > ROOM && bpf_ktime_get_ns() < *full && (flags == BPF_NOEXIST || !bpf_map_lookup_elem(map, key)))
		return -E2BIG;
	failed = bpf_map_update_elem(map, key, value, flags);
	if (failed == -E2BIG)
		*full = bpf_ktime_get_ns() + PAUSE;
	return failed;
}
