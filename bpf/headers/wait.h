/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Computes when a thread's wait for a CPU began, and how much of the wait was caused by throttling.
 * runqueue.bpf.c describes the method. */
#pragma once

#include "throttled.h"

/* The state of the thread's run queue at the beginning of a wait. */
struct began {
	u64 clock; /* the throttled clock */
	u64 queue; /* the address of the run queue, or 0 if it had never been throttled */
};

/* Whether a thread is still runnable after it is switched out. That is the case if it was preempted
 * or throttled, and its wait then begins now. */
static __always_inline bool goes_on_waiting(struct task_struct *task)
{
	struct task_struct___old *old = (void *)task;
	u64 state;

	if (core_field_exists(task->__state))
		state = task->__state;
	else
		state = old->state;
	return !state && task->pid;
}

/* Whether a thread is asleep although it is still on a run queue (delayed dequeue). */
static __always_inline bool sleeps_on_queue(struct task_struct *task)
{
	return core_field_exists(task->se.sched_delayed) && task->se.sched_delayed;
}

/* Whether a waking thread was migrated while it slept on a run queue. The kernel has then set
 * last_queued too early, and will add the rest of the sleep to run_delay. */
static __always_inline bool was_queued_asleep(struct task_struct *task)
{
	u64 queued;

	if (!core_field_exists(task->se.sched_delayed))
		return 0;
	queued = task->sched_info.last_queued;
	return queued && queued < task->se.cfs_rq->rq->clock;
}

/* Returns the run_delay that a queued thread would have if it got a CPU now. */
static __always_inline u64 run_delay_until_now(struct task_struct *task)
{
	return task->sched_info.run_delay + (task->se.cfs_rq->rq->clock - task->sched_info.last_queued);
}

/* Returns the throttled clock of the run queue on which a wait began. The function is global to keep
 * the hot path short (see needless.h). */
__noinline u64 clock_elsewhere(u64 queue)
{
	bool throttled;

	return copied_throttled_clock((void *)queue, &throttled);
}

/* Returns the part of a wait that throttling caused. The wait ends on the run queue cfs_rq. The
 * last two arguments are the duration of the whole wait, and the time since the thread was queued on
 * this CPU. */
static __always_inline u64 throttled_part(struct cfs_rq *cfs_rq, struct began *began, u64 wait, u64 here)
{
	u64 queue = began->queue, before = queue ? began->clock : 0, total;

	if (!queue && wait > here) /* the thread migrated from a run queue that was never throttled */
		return 0;
	total = queue && queue != (u64)cfs_rq ? clock_elsewhere(queue) : throttled_clock(cfs_rq);
	total = total > before ? total - before : 0;
	return total < wait ? total : wait;
}
