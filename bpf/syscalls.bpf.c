//go:build ignore

// SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause
/* Counts system calls by cgroup and by system call name.
 *
 * Why sys_enter: it is a single hook for all calls on every architecture, and it runs before the
 * call can block or kill the caller. But it slows down every call. If only some calls are counted,
 * the fentry or kprobe program runs on their entry functions instead (calls.go). If the kernel has
 * neither, two tracepoints still show the calls that have created a process or executed a file.
 *
 * Why also a kprobe: since about Linux 7.0, programs on this tracepoint can be preempted. While a
 * program is preempted, the kernel skips it for all other threads on that CPU. With busy threads,
 * the program then misses half of the calls. A kprobe's program runs with preemption disabled. On
 * x86 the kprobe is on the function that calls the tracepoint. That function runs only while the
 * tracepoint is enabled, so an empty program keeps the tracepoint enabled. */
#define RARELY __always_inline

#define SLOTS 64
#define NUMBERS 512

/* slot_of maps each system call number to a counter slot. An entry may also carry the flag WATCHED.
 * The last entry is for all other numbers. User space fills the table from the requested names
 * before loading. Each CPU's page has a copy, because touching another page would cost more than
 * the rest of the program. */
#define REST_OF_A_CPU u8 slot_of[NUMBERS + 1];

#include "headers/near.h"
#include "headers/relay.h"
#include "headers/syscall.h"

/* The number of slots in each value of the map named syscalls. It is set before loading. */
const volatile u32 slots = SLOTS;

/* User space accumulates these 32-bit counters before they overflow. */
struct counts {
	u32 n[SLOTS];
};

struct {
	__uint(type, BPF_MAP_TYPE_ARRAY);
	__uint(max_entries, 4096);
	__type(key, u32);
	__type(value, struct counts);
} syscalls SEC(".maps");

/* Counts a system call, and returns whether the security probe needs to see it. */
static __always_inline bool count(struct cpu *cpu, u64 number)
{
	typeof(COMPAT(((struct task_struct *)0)->thread_info)) compat = 0;
	struct counts *counts;
	u32 index, known, slot;

	if (core_enum_exists(bpf_func_id, BPF_FUNC_get_current_task_btf)) {
		struct task_struct *task = bpf_get_current_task_btf();
		struct task_group *tg = task->sched_task_group;

		index = INDEX(cpu, tg->css.serial_nr, group_id(tg));
		compat = COMPAT(task->thread_info);
	} else { /* Linux 5.10 lacks that helper, so copy the fields instead */
		struct task_struct *task = (void *)bpf_get_current_task();
		struct task_group *tg = 0;
		u64 nr = 0;

		core_read(&tg, &task->sched_task_group);
		core_read(&nr, &tg->css.serial_nr);
		index = INDEX(cpu, nr, task_group_id(task));
		core_read(&compat, &COMPAT(task->thread_info));
	}
	if (number >= NUMBERS || compat & IS_COMPAT)
		number = NUMBERS;
	known = cpu->slot_of[number];
	slot = known & ~WATCHED;
	counts = part(&syscalls, index);
	/* NULL for the root cgroup, or if there are too many cgroups. */
	if (counts && slot < slots) /* no atomic is needed, because only this program on this CPU writes here */
		counts->n[slot]++;
	return known & WATCHED;
}

/* Defines a program that counts the call and then forwards it to the other probes. The call is
 * forwarded even while this probe is paused. */
#define ENTERED(section, name, number)                                                          \
	NUMBERED(name)                                                                          \
                                                                                                \
	SEC(section)                                                                            \
	int name(u64 *ctx)                                                                      \
	{                                                                                       \
		u64 watched = 1;                                                                \
                                                                                                \
		MEASURED(name, watched = count(cpu, number));                                   \
		asm volatile("" : "+r"(watched)); /* keeps the compiler from duplicating the rest */ \
		bpf_tail_call(ctx, &relayed, BIRTH);                                            \
		if (watched)                                                                    \
			bpf_tail_call(ctx, &relayed, SECURITY);                                 \
		return 0;                                                                       \
	}

ENTERED("tp_btf/sys_enter", sys_enter, ctx[1])

/* This is the same program for kernels that reject tp_btf programs. */
ENTERED("raw_tp/sys_enter", sys_enter_raw, ctx[1])

/* This is the same program for kernels that preempt tracepoint programs. The probed function's
 * first argument points to the registers. The program reads the system call number from there,
 * because only some kernels pass the number separately. */
ENTERED("kprobe/" ENTER, sys_enter_kprobe, (u32)number_of((void *)ctx[FIRST_ARGUMENT]))

/* User space loads a copy of this program for each entry function. */
PROGRAM("fentry/entry", sys_enter_fentry)
{
	return count(cpu, (u32)number_of(entered_with(ctx)));
}

/* The parent is still inside the call that has created the task. */
PROGRAM("raw_tp/task_newtask", task_newtask_raw)
{
	return count(cpu, (u32)number_of(user_registers()));
}

/* Counts execveat as execve, because x86 has already replaced the call's number in the registers. */
PROGRAM("raw_tp/sched_process_exec", sched_process_exec_raw)
{
	return count(cpu, EXECVE);
}

/* Keeps the tracepoint enabled for the kprobe. It is also the baseline of the benchmarks, because it
 * shows the cost of the hook itself. */
SEC("tp_btf/sys_enter")
int sys_enter_empty(u64 *ctx)
{
	return 0;
}
