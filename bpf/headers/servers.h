/* SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause */
/* Selects the events that the requests probe needs, and lets other probes forward those events.
 *
 * A second program on a hook adds a call and cache misses to every event on the machine. The
 * programs of other probes are attached anyway, so they check a filter in their per-CPU state. If
 * the filter matches, they jump to the requests probe by a tail call. If those probes are not
 * attached, the kernel calls the requests probe directly. The Go side is in requests.go. */
#pragma once

#include "kernel.h"
#include "run.h"

/* Identifies a listener on which a container accepts connections. */
struct place {
	u32 net; /* the inode number of the network namespace */
	u32 port;
};

/* The kernel marks pointers to a namespace as __rcu. If the kernel was built with Clang, its BTF keeps
 * that mark, and the verifier requires the check for NULL. */
static __always_inline u32 inode_of(struct net *net) { return net ? net->ns.inum : 0; }

static __always_inline struct place place_of(struct sock *sk)
{
	return (struct place){inode_of(sk->__sk_common.skc_net.net), sk->__sk_common.skc_num};
}

static __always_inline u32 hash_of(struct place place)
{
	return (place.net + (place.port << 16)) * 0x9e3779b1U;
}

static __always_inline bool has(u8 *bits, u8 bit)
{
	return bits[bit / 8] >> bit % 8 & 1;
}

/* These filters can have false positives. */
static __always_inline bool is_served(struct cpu *cpu, struct sock *sk)
{
	return sk && has(cpu->servers.places, hash_of(place_of(sk)) >> 24);
}

static __always_inline bool is_serving(struct cpu *cpu, struct task_struct *task)
{
	return task->pid && has(cpu->servers.groups, task->sched_task_group->css.serial_nr);
}

/* Whether a socket was accepted from a listener. An accepted socket inherits the listener's backlog
 * size, whereas an outgoing connection has a backlog size of 0. */
static __always_inline bool is_accepted(struct sock *sk) { return sk->sk_max_ack_backlog; }

/* Whether a thread holds the socket's lock. If so, the packet is being sent by that thread, not by an
 * interrupt. */
static __always_inline bool is_held(struct sock *sk) { return sk->sk_lock.owned; }

/* Whether the running thread is sending data on an accepted connection, and this CPU has not seen
 * the connection's listener before. The first argument is the CPU's cache of 256 listeners, which
 * user space clears periodically. */
static __always_inline bool is_first_answer(u32 *seen, struct sk_buff *skb)
{
	struct sock *sk = skb->sk;
	struct place place;
	u32 tag;

	if (!sk || !skb->data_len || !is_accepted(sk))
		return 0;
	place = place_of(sk);
	tag = hash_of(place);
	seen += tag >> 24;
	/* If the device and the socket are in different network namespaces, the packet is being
	 * forwarded. */
	if (*seen == tag || !is_held(sk) || inode_of(skb->dev->nd_net.net) != place.net)
		return 0;
	*seen = tag;
	return 1;
}

/* Whether events are forwarded to the requests probe. Forwarding is off on kernels that reject tail
 * calls in programs that also call BPF functions. */
const volatile u8 passes = 0;

/* Defines a program, as PROGRAM does. If the last argument is true, the program also forwards the
 * event to the requests probe. It does so even while its own probe is paused.
 *
 * The tail call's index is always 0, but the verifier must not see that it is constant. For a
 * constant index, the kernel patches the code. If the program also calls BPF functions, early
 * releases of Linux 5.10 then use freed memory (CVE-2021-47303). */
#define PASSING(section, name, body, wanted)                                                    \
	struct {                                                                                \
		__uint(type, BPF_MAP_TYPE_PROG_ARRAY);                                          \
		__uint(max_entries, 1);                                                         \
		__type(key, u32);                                                               \
		__type(value, u32);                                                             \
	} after_##name SEC(".maps");                                                            \
	NUMBERED(name)                                                                          \
                                                                                                \
	SEC(section)                                                                            \
	int name(u64 *ctx)                                                                      \
	{                                                                                       \
		struct cpu *cpu = MEASURED(name, body);                                         \
                                                                                                \
		if (passes && cpu && (wanted))                                                  \
			bpf_tail_call(ctx, &after_##name, cpu->paused >> 31);                   \
		return 0;                                                                       \
	}
