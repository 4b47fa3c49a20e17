//go:build ignore

// SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause
/* Records the victim of the OOM killer, with its memory usage and memory limit. Also records the
 * process whose allocation failed. Kills are counted by memory.events. This probe adds the details
 * that the file lacks, and keeps them after the cgroup is removed.
 *
 * Why oom_kill_process: its argument identifies the victim and the cgroup that ran out of memory.
 * If the kernel rejects fentry, the probe uses the tracepoint mark_victim, which identifies only
 * the victim. Before about Linux 6.9, that tracepoint provides only the PID, which is not
 * enough. */
#include "headers/group.h"
#include "headers/run.h"

#define COMM 16
#define ANCESTORS 8
#define SAME_SHORTAGE 1000000000 /* ns between two kills */

enum { SCOPE_UNKNOWN, SCOPE_CGROUP, SCOPE_NODE };

struct kills {
	u64 count;
	/* The remaining fields describe the latest kill. */
	u64 at; /* CLOCK_MONOTONIC, ns */
	u64 rss_pages;
	u64 limit_pages; /* 0 if there is no limit or the limit is unknown */
	u64 own_limit_pages; /* of the victim's own cgroup */
	u64 own_usage_pages;
	u32 victim;
	u32 trigger;
	u32 scope;
	u32 unused;
	char victim_comm[COMM];
	char trigger_comm[COMM];
};

const struct kills no_kills = {};

struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 4096);
	__type(key, u64);
	__type(value, struct kills);
} ooms SEC(".maps");

ADDED_TO(ooms);

/* Reads one of a process's RSS counters. The argument i must be a constant, because CO-RE needs a
 * constant index to relocate an array element. Since Linux 6.2, the counters are per-CPU
 * counters. */
#define PAGES(mm, i) ({ \
	struct mm_struct___old *old = (void *)(mm); \
	s64 n = 0; \
	if (core_field_exists(old->rss_stat.count)) \
		core_read(&n, &old->rss_stat.count[i]); \
	else \
		core_read(&n, &(mm)->rss_stat[i].count); \
	n > 0 ? (u64)n : 0; \
})

/* Returns the sum of a task's file, anonymous and shared pages. Like the kernel's OOM log line, the
 * sum omits the small counts that each CPU has not flushed yet. */
static __always_inline u64 rss(struct task_struct *task)
{
	struct mm_struct *mm = 0;

	core_read(&mm, &task->mm);
	return mm ? PAGES(mm, 0) + PAGES(mm, 1) + PAGES(mm, 3) : 0;
}

/* The value by which the kernel represents "no limit" (PAGE_COUNTER_MAX). It depends on the page
 * size, so user space sets it before loading. */
const volatile u64 no_limit = 0;

static __always_inline u64 limit_of(struct mem_cgroup *memcg)
{
	unsigned long max = 0;

	core_read(&max, &memcg->memory.max);
	return max >= no_limit ? 0 : max;
}

static __always_inline struct cgroup_subsys_state *memory_css(struct task_struct *task)
{
	struct cgroup_subsys_state *css = 0;
	struct css_set *set = 0;
	u32 memory = core_enum_value(cgroup_subsys_id, memory_cgrp_id);

	core_read(&set, &task->cgroups);
	bpf_probe_read_kernel(&css, sizeof(css), (void *)set + core_field_offset(set->subsys) + memory * sizeof(css));
	return css;
}

static __always_inline struct mem_cgroup *memcg_of(struct cgroup_subsys_state *css)
{
	return (void *)css - core_field_offset(((struct mem_cgroup *)0)->css);
}

/* Returns the smallest memory limit of the task's cgroup and its ancestors, or 0 if there is none. */
static __always_inline u64 smallest_limit(struct task_struct *task)
{
	struct cgroup_subsys_state *css = memory_css(task);
	u64 smallest = 0;

	for (u32 i = 0; i < ANCESTORS && css; i++) {
		u64 limit = limit_of(memcg_of(css));

		if (limit && (!smallest || limit < smallest))
			smallest = limit;
		core_read(&css, &css->parent);
	}
	return smallest;
}

/* Infers what ran out of memory, while the victim still holds its pages. If a cgroup is full, the
 * function stores that cgroup's limit. The node is to blame only if no cgroup was ever full, because
 * other processes may have freed memory since the allocation failed. */
static __always_inline u32 infer_scope(struct task_struct *victim, u64 *reached_limit)
{
	struct cgroup_subsys_state *css = memory_css(victim);
	u32 scope = SCOPE_NODE;

	for (u32 i = 0; i < ANCESTORS && css; i++) {
		struct mem_cgroup *memcg = memcg_of(css);
		u64 limit = limit_of(memcg);
		u64 full = limit - limit / 32;
		u64 usage = 0, peak = 0;

		core_read(&usage, &memcg->memory.usage.counter);
		core_read(&peak, &memcg->memory.watermark);
		if (limit && usage >= full) {
			*reached_limit = limit;
			return SCOPE_CGROUP;
		}
		if (limit && peak >= full)
			scope = SCOPE_UNKNOWN;
		core_read(&css, &css->parent);
	}
	return css ? SCOPE_UNKNOWN : scope;
}

static __always_inline int count(struct task_struct *victim, u32 scope, u64 limit)
{
	struct mem_cgroup *own = memcg_of(memory_css(victim));
	struct kills *k;
	u64 id = task_group_id(victim);
	u64 now = bpf_ktime_get_ns();
	u32 pid = 0;

	if (id <= ROOT)
		return 0;
	k = entry(ooms, id, &no_kills);
	core_read(&pid, &victim->tgid);
	/* Count each victim only once. The kernel also marks the victim's other threads if they
	 * allocate memory before they exit. */
	if (!k || k->victim == pid)
		return 0;
	/* These writes cannot race, because the kernel holds oom_lock. With memory.oom.group, the first
	 * victims free their memory before the last are marked, so the earlier scope stays. */
	if (scope != SCOPE_UNKNOWN || now - k->at > SAME_SHORTAGE) {
		k->scope = scope;
		k->limit_pages = limit;
		k->own_limit_pages = limit_of(own);
		core_read(&k->own_usage_pages, &own->memory.usage.counter);
	}
	k->at = now;
	k->rss_pages = rss(victim);
	k->victim = pid;
	core_read(&k->victim_comm, &victim->comm);
	k->trigger = bpf_get_current_pid_tgid();
	bpf_get_current_comm(k->trigger_comm, sizeof(k->trigger_comm));
	add(&k->count, 1);
	return 0;
}

PROGRAM("fentry/oom_kill_process", kill_process)
{
	struct oom_control *oc = (void *)ctx[0];
	struct task_struct *victim = 0;
	struct mem_cgroup *memcg = 0;

	core_read(&victim, &oc->chosen);
	core_read(&memcg, &oc->memcg);
	if (memcg)
		return count(victim, SCOPE_CGROUP, limit_of(memcg));
	return count(victim, SCOPE_NODE, smallest_limit(victim));
}

static __always_inline int count_marked(struct task_struct *victim)
{
	u64 limit = smallest_limit(victim);
	u32 scope = infer_scope(victim, &limit);

	return count(victim, scope, limit);
}

PROGRAM("tp_btf/mark_victim", mark_victim)
{
	return count_marked((void *)ctx[0]);
}

PROGRAM("raw_tp/mark_victim", mark_victim_raw)
{
	return count_marked((void *)ctx[0]);
}
