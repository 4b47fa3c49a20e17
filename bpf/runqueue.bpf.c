//go:build ignore

// SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause
/* Measures how long threads were runnable but not running, and how much of that time was caused by
 * throttling.
 *
 * Why sched_switch: at this point the next thread's sched_info is not yet updated. So run_delay
 * plus (rq->clock - last_queued) is what /proc/PID/schedstat will show a moment later. The wait is
 * the growth of that value since the thread last got a CPU. It includes time spent waiting on other
 * CPUs before a migration. No clock is read, and the sums agree with the kernel's to the
 * nanosecond. The exception is sleep that the kernel counts as waiting since Linux 6.12, which the
 * probe leaves out (see was_queued_asleep).
 *
 * Throttling: each cfs_rq has a clock that runs while the cfs_rq is throttled, by its cgroup's
 * limit or by an ancestor's limit. The growth of that clock during a wait is the throttled part of
 * the wait. Since Linux 6.6, this is exact for waits that stay on one CPU. Before 6.6, the clock
 * omits time stolen by interrupts and the hypervisor. From 6.0 to 6.5, the clock also scales with
 * the CPU's speed. If a thread migrates, only throttling on the first CPU is counted. That
 * throttling is counted until the wait ends, even after the migration. Since 6.18, a throttled
 * thread keeps running until it returns to user space, and that time does not count as waiting.
 *
 * The same hooks measure how long a cgroup was throttled while the CPU was idle
 * (headers/needless.h). They also record which cgroups ran while a thread waited
 * (headers/turns.h). */
#include "headers/histogram.h"
#include "headers/needless.h"
#include "headers/servers.h"
#include "headers/turns.h"
#include "headers/wait.h"

/* A cgroup's waits on one CPU. A large node has 100,000 of these, so a bucket holds only the lowest
 * byte of its count. */
struct waits {
	u64 sum;
	u64 throttled;
	u8 buckets[BUCKETS];
};

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 4096);
	__type(key, u32);
	__type(value, struct waits);
} waits SEC(".maps");

/* The rest of a cgroup's counts. All CPUs share them, but write only once in 256 waits. */
struct carries {
	u64 buckets[BUCKETS];
};

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 4096);
	__type(key, u32);
	__type(value, struct carries);
} carries SEC(".maps");

/* The function is global, so that the verifier checks it once, not for each bucket. */
__noinline int carry(u32 index, u64 bucket)
{
	struct carries *c = bpf_map_lookup_elem(&carries, &index);

	if (c && bucket < BUCKETS)
		add(&c->buckets[bucket], 256);
	return 0;
}

static __always_inline void count_wait(struct waits *w, u32 index, u64 wait)
{
	u64 bucket = bucket_of(wait);

	if (!++w->buckets[bucket])
		carry(index, bucket);
}

/* The state of a thread. */
struct thread {
	u32 pid;   /* owner of the slot; 0 if it is free */
	u32 takers;
	u32 seen;  /* the global epoch when the thread last got a CPU */
	u32 unused;
	u64 run_delay; /* the thread's run_delay when its current wait began */
	u64 charged;   /* the run_delay up to which the wait is already attributed to other cgroups */
	struct began began;
};

/* A slot of the array below fills one cache line. The other maps do not align their values, so
 * padding would only waste memory there. */
struct padded_thread {
	struct thread thread;
	u64 padding[2];
};

/* User space increments this after a pause, which invalidates the state of all threads. */
volatile u32 epoch = 1;

/* Slots indexed by the low bits of the thread ID. A lookup takes one memory access, while task
 * storage takes four dependent accesses. If a thread's slot is taken, the thread uses the task
 * storage or hash map below. */
#define THREADS 8192

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, THREADS);
	__uint(map_flags, BPF_F_MMAPABLE); /* user space clears it after a pause */
	__type(key, u32);
	__type(value, struct padded_thread);
} places SEC(".maps");

/* Task storage is freed with the thread. The probe uses task storage only on Linux 6.4 and later,
 * because those kernels reserve memory for it. Older kernels call the page allocator, which can
 * hang the machine while the run queue is locked. */
struct {
	__uint(type, BPF_MAP_TYPE_TASK_STORAGE);
	__uint(map_flags, BPF_F_NO_PREALLOC);
	__type(key, s32);
	__type(value, struct thread);
} threads SEC(".maps");

/* Without task storage, this hash map holds the state by thread ID. An entry is deleted when its
 * thread is freed. User space sets the map's size. */
struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 32768);
	__type(key, s32);
	__type(value, struct thread);
} threads_by_pid SEC(".maps");

ADDED_TO(threads_by_pid);

static __always_inline struct thread *elsewhere(struct task_struct *task, struct thread *place, bool storage)
{
	struct thread none = {}, *thread;
	s32 pid = task->pid;

	if (!place->pid) {
		add(&place->takers, 1);
		if (*(volatile u32 *)&place->takers == 1) { /* if two threads race, at most one gets the slot */
			place->pid = pid;
			return place;
		}
		add(&place->takers, -1);
	}
	if (storage)
		return bpf_task_storage_get(&threads, task, 0, BPF_LOCAL_STORAGE_GET_F_CREATE);
	thread = bpf_map_lookup_elem(&threads_by_pid, &pid);
	if (thread)
		return thread;
	if (insert(threads_by_pid, &pid, &none, BPF_NOEXIST) == -E2BIG)
		return 0;
	return bpf_map_lookup_elem(&threads_by_pid, &pid);
}

/* These two functions are not inlined, because nearly all threads have a slot and never call them. */
static __noinline struct thread *stored(struct task_struct *task, struct thread *place)
{
	return elsewhere(task, place, 1);
}

static __noinline struct thread *hashed(struct task_struct *task, struct thread *place)
{
	return elsewhere(task, place, 0);
}

static __always_inline struct thread *thread_of(struct task_struct *task, bool storage)
{
	u32 pid = task->pid, key = pid % THREADS;
	struct thread *place = bpf_map_lookup_elem(&places, &key);

	if (!place || place->pid == pid)
		return place;
	return storage ? stored(task, place) : hashed(task, place);
}

static __always_inline void wait_begins(struct task_struct *task, bool storage)
{
	struct cfs_rq *cfs_rq = task->se.cfs_rq;
	u64 clock = throttled_clock(cfs_rq);
	struct thread *thread;

	if (!clock)
		return;
	thread = thread_of(task, storage);
	if (!thread)
		return;
	thread->began = (struct began){clock, (u64)cfs_rq};
}

/* Attributes a thread's wait on this CPU to the cgroups that ran meanwhile. The throttled part of
 * the wait is excluded. */
static __always_inline void blame(struct thread *thread, u32 index, u32 cpu, u64 before, u64 wait, u64 here, u64 throttled, u64 now)
{
	if (thread->charged > before) { /* a part of the wait was attributed when the thread migrated */
		u64 charged = thread->charged - before;

		wait = wait > charged ? wait - charged : 0;
		throttled = throttled < wait ? throttled : wait;
	}
	wait -= throttled;
	if (wait > here) /* ignore the part spent on another CPU before a migration */
		wait = here;
	if (wait > LONG_WAIT)
		charge_turns(index, cpu, now - wait, now);
}

static __always_inline int arrives(struct task_struct *task, bool storage, struct cpu *cpu, u32 nr, u64 now)
{
	u64 total, wait, queued, throttled, before, here = 0;
	struct task_group *tg;
	struct thread *thread;
	struct waits *w;
	bool first;
	u32 index;

	if (!task->pid) {
		turn_begins(cpu, NOBODY, now);
		return 0;
	}
	tg = task->sched_task_group;
	index = INDEX(cpu, tg->css.serial_nr, group_id(tg));
	w = part(&waits, index);
	if (!w) /* the thread is in the root cgroup, or there are too many cgroups */
		goto out;
	thread = thread_of(task, storage);
	if (!thread) {
		count_lost();
		goto out;
	}
	queued = task->sched_info.last_queued;
	if (queued > now) /* the run queue's clock is behind the time of queueing */
		goto out;
	if (queued)
		here = now - queued;
	total = task->sched_info.run_delay + here;
	before = thread->run_delay;
	first = thread->seen != epoch;
	if (first) /* earlier waits on other CPUs are unknown, unless the thread is new */
		before = task->sched_info.pcount ? task->sched_info.run_delay : 0;
	wait = total - before;
	thread->run_delay = total;
	thread->seen = epoch;
	/* Skip waits that began before the probe was attached, and threads that never left the run queue. */
	if ((!first || queued >= cpu->since) && (queued || wait)) {
		throttled = throttled_part(task->se.cfs_rq, &thread->began, wait, here);
		count_wait(w, index, wait);
		w->sum += wait;
		w->throttled += throttled;
		if (wait - throttled > LONG_WAIT)
			blame(thread, index, nr, before, wait, here, throttled, now);
	}
	thread->began.queue = 0;
out:
	turn_begins(cpu, index, now);
	return 0;
}

/* Handles a waiting thread that migrates to another CPU. The wait so far is attributed to the
 * cgroups that ran on the old CPU, because that CPU is unknown later. The kernel has just added the
 * wait to run_delay. */
static __always_inline int moves(struct cpu *cpu, struct task_struct *task, bool storage)
{
	struct cfs_rq *cfs_rq = task->se.cfs_rq;
	struct task_group *tg = task->sched_task_group;
	struct thread *thread;
	u64 before, wait, now;
	u32 index;

	if (!task->on_rq || sleeps_on_queue(task))
		return 0;
	index = INDEX(cpu, tg->css.serial_nr, group_id(tg));
	if (index >= NOT_COUNTED)
		return 0;
	thread = thread_of(task, storage);
	if (!thread || thread->seen != epoch || thread->began.queue) /* arrives() handles partly throttled waits */
		return 0;
	before = thread->charged > thread->run_delay ? thread->charged : thread->run_delay;
	wait = task->sched_info.run_delay - before;
	if ((s64)wait <= LONG_WAIT)
		return 0;
	thread->charged = task->sched_info.run_delay;
	now = cfs_rq->rq->clock;
	charge_turns(index, cfs_rq->rq->cpu, now - wait, now);
	return 0;
}

static __noinline void note_limit(struct task_struct *task)
{
	struct sched_entity *above;
	struct cfs_rq *cfs_rq;

	core_read(&cfs_rq, &task->se.cfs_rq); /* copy the pointers, because global functions take only scalars */
	core_read(&above, &task->se.parent);
	note_throttled((u64)cfs_rq, (u64)above, task->se.cfs_rq->rq->cpu);
}

static __always_inline void look_for_limit(struct task_struct *task)
{
	if (task->se.cfs_rq->throttle_count)
		note_limit(task);
}

static __always_inline void exclude_sleep(struct task_struct *task, bool storage)
{
	struct thread *thread = thread_of(task, storage);

	if (!thread)
		return;
	thread->run_delay = run_delay_until_now(task);
	thread->seen = epoch;
}

/* These two functions are not inlined, because few wake-ups need them. */
static __noinline void exclude_sleep_stored(struct task_struct *task) { exclude_sleep(task, 1); }
static __noinline void exclude_sleep_hashed(struct task_struct *task) { exclude_sleep(task, 0); }

/* A thread may wake up in a throttled cgroup. On Linux 6.17 and earlier, such a wake-up leaves an
 * idle CPU idle. */
static __always_inline int wakes(struct task_struct *task, bool storage)
{
	if (was_queued_asleep(task))
		storage ? exclude_sleep_stored(task) : exclude_sleep_hashed(task);
	wait_begins(task, storage);
	look_for_limit(task);
	return 0;
}

static __always_inline int switched(struct cpu *cpu, struct task_struct *prev, struct task_struct *next, bool storage)
{
	u32 nr = bpf_get_smp_processor_id();
	struct rq *rq = next->se.cfs_rq->rq;
	u64 now = rq->clock;

	if (!cpu->since)
		cpu->since = now;
	look_for_limit(prev);
	if (!next->pid || !prev->pid)
		idles(cpu, nr, now, !next->pid, prev->se.cfs_rq->throttle_count);
	if (goes_on_waiting(prev))
		wait_begins(prev, storage);
	return arrives(next, storage, cpu, nr, now);
}

PASSING("tp_btf/sched_switch", sched_switch, switched(cpu, (void *)ctx[1], (void *)ctx[2], 1),
	is_serving(cpu, (void *)ctx[1]) || is_serving(cpu, (void *)ctx[2]))
PASSING("tp_btf/sched_wakeup", sched_wakeup, wakes((void *)ctx[0], 1), is_serving(cpu, (void *)ctx[0]))

PROGRAM("tp_btf/sched_wakeup_new", sched_wakeup_new)
{
	return wakes((void *)ctx[0], 1);
}

PROGRAM("tp_btf/sched_migrate_task", sched_migrate_task)
{
	return moves(cpu, (void *)ctx[0], 1);
}

PROGRAM("tp_btf/sched_migrate_task", sched_migrate_task_by_pid)
{
	return moves(cpu, (void *)ctx[0], 0);
}

PASSING("tp_btf/sched_switch", sched_switch_by_pid, switched(cpu, (void *)ctx[1], (void *)ctx[2], 0),
	is_serving(cpu, (void *)ctx[1]) || is_serving(cpu, (void *)ctx[2]))
PASSING("tp_btf/sched_wakeup", sched_wakeup_by_pid, wakes((void *)ctx[0], 0), is_serving(cpu, (void *)ctx[0]))

PROGRAM("tp_btf/sched_wakeup_new", sched_wakeup_new_by_pid)
{
	return wakes((void *)ctx[0], 0);
}

static __always_inline void leaves(struct task_struct *task)
{
	u32 pid = task->pid, key = pid % THREADS;
	struct thread *place = bpf_map_lookup_elem(&places, &key);

	if (!place || place->pid != pid)
		return;
	place->seen = 0;
	place->began.queue = 0;
	place->charged = 0;
	place->pid = 0;
	add(&place->takers, -1);
}

/* This hook is used instead of sched_process_exit, because an exiting thread is still scheduled a few
 * times after that tracepoint. */
PROGRAM("tp_btf/sched_process_free", sched_process_free)
{
	leaves((void *)ctx[0]);
	return 0;
}

PROGRAM("tp_btf/sched_process_free", sched_process_free_by_pid)
{
	struct task_struct *task = (void *)ctx[0];
	s32 pid = task->pid;

	leaves(task);
	bpf_map_delete_elem(&threads_by_pid, &pid);
	return 0;
}
