/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Finds a cgroup's slot in an array, with a per-CPU cache. */
#pragma once

#include "group.h"
#include "index.h"

/* A short program spends most of its time on cache and TLB misses. The hash map of indexes spans
 * several pages, so each CPU caches recently found indexes in a single page. The cache key is the
 * serial number in the cgroup's cgroup_subsys_state. That number is never reused, and reading it
 * takes only two pointer dereferences. */
#ifndef NEAR_BITS
#define NEAR_BITS 8 /* 256 entries, about the number of containers on a large node */
#endif
#ifndef COUNTS_ROOT
#define COUNTS_ROOT 0 /* whether the root cgroup gets an index, too */
#endif
#define NOT_COUNTED (~0U - 1)
#define GOLDEN 0x9e3779b1U /* the multiplier for Fibonacci hashing, which spreads keys evenly */
#define NEAR_PLACE(serial) ((serial) * ((u64)GOLDEN << 32) >> (64 - NEAR_BITS))

struct near {
	u32 tag; /* combines the serial number with cpu.forgotten as of the lookup */
	u32 index;
};

#ifndef REST_OF_A_CPU
#define REST_OF_A_CPU
#endif

/* The field cpu.forgotten counts the indexes that user space has freed. When that count changes,
 * the cache becomes invalid. */
#define MORE_OF_A_CPU struct near near[1 << NEAR_BITS]; REST_OF_A_CPU
#define A_CPU_IS_ALIGNED __attribute__((aligned(4096)))

#include "run.h"

/* The number of cgroups that can have an index. It is set before loading. */
const volatile u32 cgroups = 0;

static RARELY u32 find_group(u64 id, u32 forgotten)
{
	u32 index;

	if (id <= ROOT && !COUNTS_ROOT)
		return NOT_COUNTED;
	index = find_index(id, forgotten);
	if (index == NO_INDEX)
		count_lost();
	return index;
}

/* Returns the index of a cgroup. The arguments are this CPU's state, the cgroup's serial number,
 * and an expression for the cgroup's ID. The expression is evaluated only on a cache miss. An
 * autogroup has no serial number, so its index is NOT_COUNTED. */
#define INDEX(cpu_state, serial_nr, id)                                                         \
	({                                                                                      \
		struct cpu *state = cpu_state;                                                  \
		u64 serial = serial_nr;                                                         \
		u32 index = NOT_COUNTED;                                                        \
                                                                                                \
		if (serial && state) {                                                          \
			struct near *near = &state->near[NEAR_PLACE(serial)];                   \
			u32 before = *(volatile u32 *)&state->forgotten;                        \
			u32 tag = serial + before * GOLDEN;                                     \
                                                                                                \
			if (near->tag == tag) {                                                 \
				index = near->index;                                            \
			} else {                                                                \
				index = find_group(id, before);                                 \
				if (index != NO_INDEX)                                          \
					*near = (struct near){tag, index};                      \
			}                                                                       \
		}                                                                               \
		index;                                                                          \
	})

/* Returns this CPU's element for an index. The array must have one element for each pair of CPU and
 * index. Each CPU's elements are contiguous, so they need no padding to keep CPUs off each other's
 * cache lines. A per-CPU array is not used, because its lookup would touch another page. The result
 * is NULL for a cgroup that is not counted. */
static __always_inline void *part(void *array, u32 index)
{
	u32 key = bpf_get_smp_processor_id() * cgroups + index;

	return index < NOT_COUNTED ? bpf_map_lookup_elem(array, &key) : 0;
}
