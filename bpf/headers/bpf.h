/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* This header declares the part of the BPF ABI that these programs use: section and map macros,
 * CO-RE queries, and helper numbers (include/uapi/linux/bpf.h). This file is not generated, so
 * clang is enough to build the objects.
 *
 * Programs on unthrottle_cfs_rq and on the sched_* tracepoints (except fork, exec, exit and free)
 * run with the run queue locked and interrupts off. They must not allocate, free, print, loop over
 * CPUs, or take a lock that all CPUs share. Otherwise the CPU would stall, and soon the whole
 * machine. If the kernel needed the same lock, the machine would deadlock. So use preallocated
 * maps, insert into hash maps through insert.h, and call few helpers. Do not use a ring buffer or
 * an LRU hash. Do not use a per-CPU hash either, because the kernel clears each new entry once per
 * CPU. locked_test.go lists what is allowed. Other programs should follow these rules too. */
#pragma once

typedef unsigned char u8;
typedef unsigned short u16;
typedef unsigned int u32;
typedef unsigned long long u64;
typedef signed int s32;
typedef signed long long s64;
typedef _Bool bool;

#define SEC(name) __attribute__((section(name), used))
#define __always_inline inline __attribute__((always_inline))
#define __noinline __attribute__((noinline))
#define __hidden __attribute__((visibility("hidden")))

/* Map attributes are encoded in BTF. A number becomes the length of an array, and a type becomes a
 * pointer to that type. */
#define __uint(name, val) int(*name)[val]
#define __type(name, val) typeof(val) *name
#define __array(name, val) typeof(val) *name[]

enum {
	BPF_MAP_TYPE_HASH = 1,
	BPF_MAP_TYPE_ARRAY = 2,
	BPF_MAP_TYPE_PROG_ARRAY = 3,
	BPF_MAP_TYPE_PERCPU_HASH = 5,
	BPF_MAP_TYPE_PERCPU_ARRAY = 6,
	BPF_MAP_TYPE_LRU_HASH = 9,
	BPF_MAP_TYPE_ARRAY_OF_MAPS = 12,
	BPF_MAP_TYPE_STACK = 23,
	BPF_MAP_TYPE_RINGBUF = 27,
	BPF_MAP_TYPE_TASK_STORAGE = 29,
};
enum { BPF_NOEXIST = 1, BPF_EXIST = 2 };
enum { BPF_F_NO_PREALLOC = 1, BPF_F_MMAPABLE = 1024 };
enum { BPF_LOCAL_STORAGE_GET_F_CREATE = 1 };
enum { ENOENT = 2, E2BIG = 7 };

struct pt_regs;
struct task_struct;

static void *(*const bpf_map_lookup_elem)(void *map, const void *key) = (void *)1;
static long (*const bpf_map_update_elem)(void *map, const void *key, const void *value, u64 flags) = (void *)2;
static long (*const bpf_map_delete_elem)(void *map, const void *key) = (void *)3;
static u64 (*const bpf_ktime_get_ns)(void) = (void *)5;
static u32 (*const bpf_get_smp_processor_id)(void) = (void *)8;
static u64 (*const bpf_get_current_pid_tgid)(void) = (void *)14;
static long (*const bpf_get_current_comm)(void *buf, u32 size) = (void *)16;
static u64 (*const bpf_get_current_task)(void) = (void *)35;
static long (*const bpf_probe_read_user)(void *dst, u32 size, const void *src) = (void *)112;
static long (*const bpf_probe_read_kernel)(void *dst, u32 size, const void *src) = (void *)113;
static long (*const bpf_probe_read_user_str)(void *dst, u32 size, const void *src) = (void *)114;
static long (*const bpf_probe_read_kernel_str)(void *dst, u32 size, const void *src) = (void *)115;
static long (*const bpf_map_push_elem)(void *map, const void *value, u64 flags) = (void *)87;
static long (*const bpf_map_pop_elem)(void *map, void *value) = (void *)88;
static u64 (*const bpf_jiffies64)(void) = (void *)118;
static void *(*const bpf_ringbuf_reserve)(void *ring, u64 size, u64 flags) = (void *)131;
static void (*const bpf_ringbuf_submit)(void *data, u64 flags) = (void *)132;
static void (*const bpf_ringbuf_discard)(void *data, u64 flags) = (void *)133;
static u64 (*const bpf_ringbuf_query)(void *ring, u64 flags) = (void *)134;
static void *(*const bpf_skc_to_tcp_sock)(void *sk) = (void *)137;
static void *(*const bpf_task_storage_get)(void *map, struct task_struct *task, void *value, u64 flags) = (void *)156;
static struct task_struct *(*const bpf_get_current_task_btf)(void) = (void *)158;
static struct pt_regs *(*const bpf_task_pt_regs)(struct task_struct *task) = (void *)175;

/* Helpers that only some kernels have. They are detected by name in the kernel's BTF. */
enum bpf_func_id {
	BPF_FUNC_get_current_task_btf = 158,
	BPF_FUNC_task_pt_regs = 175,
};

#define core_field_exists(field) __builtin_preserve_field_info(field, 2)
#define core_field_offset(field) __builtin_preserve_field_info(field, 0)
#define core_type_size(type) __builtin_preserve_type_info(*(typeof(type) *)0, 1)
#define core_enum_value(type, value) __builtin_preserve_enum_value(*(typeof(enum type) *)value, 1)
#define core_enum_exists(type, value) __builtin_preserve_enum_value(*(typeof(enum type) *)value, 0)
#define core_read(dst, src) bpf_probe_read_kernel(dst, sizeof(*(dst)), __builtin_preserve_access_index(src))

/* Reads a field of a kernel structure. With a BTF-typed pointer, that is one load. Any other pointer
 * needs a helper, which takes about 50 instructions. The first argument must be a constant. */
enum { COPIED, TYPED };
#define FIELD(typed, field) ((typed) ? (field) : ({ typeof(field) copy; core_read(&copy, &(field)); copy; }))

/* Turns a BTF-typed pointer into a number, for a hash or a global function. The instruction changes
 * nothing on a little-endian machine. With CAP_PERFMON, the verifier treats its result as a scalar. */
static __always_inline u64 address_of(void *pointer)
{
	u64 address = (u64)pointer;

	asm volatile("%0 = le64 %0" : "+r"(address));
	return address;
}

#define add(counter, n) __sync_fetch_and_add(counter, n)

/* A tail call does not return if the target program exists. On arm64 before Linux 6.0, a program that
 * makes tail calls cannot also call BPF functions. */
static void (*const bpf_tail_call)(void *ctx, void *programs, u32 index) = (void *)12;
