/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Samples which threads use a cgroup's quota.
 *
 * The cgroup's CPU time is divided into steps of half a quota, and each step has one mark at a
 * pseudorandom position. The thread whose run crosses a mark is recorded. So every nanosecond is
 * equally likely to be sampled, however short the thread's life. A cgroup gives about two samples
 * per period at most, however often its threads switch, and none until it is first throttled. */
#pragma once

#include "near.h"

#pragma clang attribute push(__attribute__((preserve_access_index)), apply_to = record)

struct signal_struct___tty {
	struct tty_struct *tty;
};

#pragma clang attribute pop

#define UNLIMITED (~0ULL) /* RUNTIME_INF */
#define MIN_STEP 4000000 /* ns */
#define UNLIMITED_STEP 100000000 /* after this much CPU time, check whether a limit was set */
#define SAMPLES 512 /* one second of the shortest steps, for both containers and pods */
#define MAX_ANCESTORS 8
#define GOLDEN_64 0x9e3779b97f4a7c15ULL

/* ThreadSample in demand_samples.go describes the fields. */
struct sample {
	u64 at;
	u64 limited;
	u64 group;
	u64 quota;
	u64 ns;
	u64 entered;
	u32 nr_periods;
	u32 nr_throttled;
	u32 tid;
	bool terminal;
	u8 thread[16];
	u8 process[16];
};

struct sample_ring {
	u64 written;
	struct sample samples[SAMPLES];
};

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 1); /* user space sets the number of CPUs */
	__uint(map_flags, BPF_F_MMAPABLE);
	__type(key, u32);
	__type(value, struct sample_ring);
} sample_rings SEC(".maps");

/* Returns the position of the mark in step n. */
static __always_inline u64 find_mark(u64 n, u64 step, u64 seed)
{
	u64 hash = (n + (seed << 32)) * GOLDEN_64;

	hash = (hash ^ (hash >> 32)) * GOLDEN_64;
	return n * step + (hash >> 16) % step;
}

/* Returns the number of marks up to a position. */
static __always_inline u64 count_marks(u64 position, u64 step, u64 seed)
{
	u64 n = position / step;

	return n + (position >= find_mark(n, step, seed));
}

/* Whether a process, whose parent is in another cgroup, may have been started from outside of its
 * container. That excludes the container's PID 1, and orphans that the pod's pause process adopted. */
static __always_inline bool is_from_outside(struct task_struct *process, struct task_struct *parent)
{
	struct pid *pid = FIELD(COPIED, process->thread_pid), *parent_pid = FIELD(COPIED, parent->thread_pid);
	struct upid *own;
	u32 level;

	if (!pid || !parent_pid) /* the process has exited */
		return 0;
	level = FIELD(COPIED, pid->level);
	if (level && level == FIELD(COPIED, parent_pid->level))
		return 0;
	own = (void *)pid + core_field_offset(pid->numbers) + level * core_type_size(struct upid);
	return FIELD(COPIED, own->nr) != 1;
}

/* Returns the start time of a process's oldest ancestor in the cgroup, or 0 unless that ancestor
 * came from outside. */
static __always_inline u64 find_entry_time(struct task_struct *process, struct task_group *tg)
{
#pragma clang loop unroll(disable)
	for (int i = 0; i < MAX_ANCESTORS; i++) {
		struct task_struct *parent = FIELD(COPIED, process->real_parent);

		if (FIELD(COPIED, parent->sched_task_group) != tg)
			return is_from_outside(process, parent) ? FIELD(COPIED, process->start_time) : 0;
		process = FIELD(COPIED, parent->group_leader);
	}
	return 0;
}

static __always_inline void record_thread(struct task_struct *task, struct task_group *limited, u64 ns)
{
	u32 cpu = bpf_get_smp_processor_id();
	struct sample_ring *ring = bpf_map_lookup_elem(&sample_rings, &cpu);
	struct task_struct *process = FIELD(COPIED, task->group_leader);
	struct signal_struct___tty *signal = (void *)FIELD(COPIED, task->signal);
	struct sample *sample;

	if (!ring)
		return;
	sample = &ring->samples[ring->written % SAMPLES];
	sample->at = bpf_ktime_get_ns();
	sample->limited = copied_group_id(limited);
	sample->group = copied_group_id(FIELD(COPIED, task->sched_task_group));
	sample->quota = FIELD(COPIED, limited->cfs_bandwidth.quota);
	sample->ns = ns;
	sample->nr_periods = FIELD(COPIED, limited->cfs_bandwidth.nr_periods);
	sample->nr_throttled = FIELD(COPIED, limited->cfs_bandwidth.nr_throttled);
	sample->tid = FIELD(COPIED, task->pid);
	sample->terminal = FIELD(COPIED, signal->tty) != 0;
	core_read(&sample->thread, &task->comm);
	core_read(&sample->process, &process->comm);
	sample->entered = find_entry_time(process, FIELD(COPIED, task->sched_task_group));
	ring->written++;
}

/* Records a thread if its run crossed a mark, and returns the position of the next mark. The last
 * two arguments are the cgroup's total CPU time before and after the run.
 *
 * The function is global, so that the verifier checks it once, not for each path through the caller's
 * loop. It copies its fields, because some verifiers search all of the kernel's types by name whenever
 * they pass the load of a typed pointer from a task. */
__noinline u64 sample_run(u64 thread, u64 group, u64 from, u64 to)
{
	struct task_struct *task = (void *)thread;
	struct task_group *limited = (void *)group;
	u64 quota = FIELD(COPIED, limited->cfs_bandwidth.quota), seed = FIELD(COPIED, limited->css.serial_nr);
	u64 step = quota / 2 < MIN_STEP ? MIN_STEP : quota / 2;
	u64 marks, crossed;

	if (quota == UNLIMITED)
		return to + UNLIMITED_STEP;
	if (!FIELD(COPIED, limited->cfs_bandwidth.nr_throttled))
		return to + step;

	marks = count_marks(to, step, seed);
	crossed = marks - count_marks(from, step, seed);
	if (crossed)
		record_thread(task, limited, crossed * step);
	return find_mark(marks, step, seed);
}
