/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Access to the registers with which a thread entered the kernel. */
#pragma once

#include "kernel.h"

/* A 32-bit caller uses a different table of system call numbers.
 *
 * ENTER and LEAVE are the names of kernel functions. Kprobes on these functions see the same calls
 * as the tracepoints sys_enter and sys_exit. The functions run after ptrace and seccomp, and their
 * first argument is a struct pt_regs. */
#if defined(__TARGET_ARCH_x86)
#define COMPAT(thread_info) ((thread_info).status)
#define IS_COMPAT 0x2 /* TS_COMPAT */
#define NUMBER(regs) ((regs)->orig_ax)
#define FIRST_ARGUMENT 14 /* the position of rdi in struct pt_regs, in words */
#define RESULT(left) ((left)->ax)
#define FUTEX 202
#define EXECVE 59
#define ENTER "trace_syscall_enter"
#define LEAVE "trace_syscall_exit"
#elif defined(__TARGET_ARCH_arm64)
#define COMPAT(thread_info) ((thread_info).flags)
#define IS_COMPAT (1UL << 22) /* TIF_32BIT */
#define NUMBER(regs) ((regs)->syscallno)
#define FIRST_ARGUMENT 0 /* x0 */
#define RESULT(left) ((left)->regs[0])
#define FUTEX 98
#define EXECVE 221
#define ENTER "invoke_syscall"
#define LEAVE "syscall_trace_exit"
#else
#error "say how this architecture marks a 32-bit call"
#endif

/* Returns the system call number. It copies the register, so regs need not be a BTF-typed pointer. */
static __always_inline u64 number_of(struct pt_regs *regs)
{
	typeof(NUMBER(regs)) number = -1;

	core_read(&number, &NUMBER(regs));
	return number;
}

#define THREAD_SIZE 16384 /* the size of a kernel stack, except in debug builds and with 64 KiB pages */

static __always_inline struct pt_regs *registers_of(struct task_struct *task)
{
	void *stack = 0;

	if (core_enum_exists(bpf_func_id, BPF_FUNC_task_pt_regs)) /* since Linux 5.15 */
		return bpf_task_pt_regs(task);
	core_read(&stack, &task->stack);
	return stack + THREAD_SIZE - core_type_size(struct pt_regs);
}

/* The registers of the running thread. */
static __always_inline struct pt_regs *user_registers(void)
{
	if (core_enum_exists(bpf_func_id, BPF_FUNC_task_pt_regs))
		return registers_of(bpf_get_current_task_btf());
	return registers_of((void *)bpf_get_current_task());
}

/* Whether the running thread is in a system call. The result is false if the thread was interrupted in
 * user space. */
static __always_inline bool in_system_call(void) { return (s64)number_of(user_registers()) >= 0; }

/* Returns the argument of the entry function on which an fentry program runs. It copies the argument,
 * because the verifier rejects a direct read if the function's BTF only declares struct pt_regs. */
static __always_inline struct pt_regs *entered_with(u64 *ctx)
{
	struct pt_regs *regs = 0;

	bpf_probe_read_kernel(&regs, sizeof(regs), ctx);
	return regs;
}
