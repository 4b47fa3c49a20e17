//go:build ignore

// SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause
/* How long a container took to answer, and for how much of that its CPU limit stopped it.
 *
 * On a connection that the container accepted, a request begins when data arrives that the server
 * has not read yet, and ends with the first data sent afterwards. If more arrives after a read and
 * before an answer, the request begins anew: the sender's own slowness is not counted, nor the
 * pause after data that needs no answer.
 *
 * Stopped: each container remembers when its limit last held a thread back (stops). What of that
 * lies within the request counts, unless one thread is known to do all of the work: the reader, or
 * one that the reader woke to do it. Then its own waits count, so that a limit is not blamed while
 * it slept.
 *
 * Behind: the request was read late because the thread was still busy with earlier work, and the
 * limit had delayed that. The sign of earlier work is an answer between the arrival and the read.
 *
 * User space says which containers are followed, and attaches the programs only while there are any.
 * Once one has read from an accepted connection, user space adds it to the filter of headers/servers.h.
 *
 * Why these hooks: all are tracepoints, so that a kernel without fentry has them. With cgroup v1 a
 * socket does not know its container, so that is the one of the thread that reads. */

/* The places at which a CPU has looked for a followed container. User space clears them now and then. */
#define MORE_OF_A_CPU u32 seen[256];
#define A_CPU_IS_ALIGNED __attribute__((aligned(2048)))

#include "headers/group.h"
#include "headers/histogram.h"
#include "headers/servers.h"
#include "headers/tls.h"
#include "headers/wait.h"

#pragma clang attribute push(__attribute__((preserve_access_index)), apply_to = record)

struct tcp_skb_cb___seq {
	u32 seq;
	u32 end_seq;
	u8 tcp_flags;
};

struct tcp_sock {
	u32 rcv_nxt;
	u32 copied_seq;
	u64 bytes_sent;
	u64 bytes_retrans;
};

struct cfs_rq___limit {
	s32 runtime_enabled;
};

struct sock___accepted {
	u32 sk_max_ack_backlog;
};

#pragma clang attribute pop

#define TCP_CLOSE 7 /* include/net/tcp_states.h */
#define FIN 1

#define STOPS 64    /* about as many periods: 6.4 s */
#define RECENT 8
#define SHORT 50000 /* ns: waits below are only summed up */
#define LATE 1000000 /* ns: waking a thread or accepting a connection takes less */
#define STREAK 50000000
#define TOGETHER 2000000 /* ns */
#define ASIDE 32 /* requests */

/* The followed cgroups. When user space removes one, it deletes its threads and connections. */
struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 4096);
	__type(key, u64);
	__type(value, u8);
} followed SEC(".maps");

/* Where a followed container was seen to read from accepted connections. */
struct server {
	u64 group;
	u8 group_bit, place_bit; /* in struct servers */
	u8 unused[6];
};

struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 1024);
	__type(key, struct place);
	__type(value, struct server);
} places SEC(".maps");

ADDED_TO(places);

struct conn {
	u64 start; /* 0: no request is open */
	u64 read;
	u64 sent;  /* bytes, until it was read */
	u64 group;
	u64 stopped, waited, behind; /* until it was read */
	u64 own_stopped, own_waited; /* the reader's totals then */
	u32 reader;
	u32 reads, woken;
	u16 aside;  /* requests that are left out yet */
	u8 flights; /* messages that were looked at for a TLS handshake */
	u8 tls;
};

const struct conn no_conn = {};

struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 16384);
	__type(key, u64);
	__type(value, struct conn);
} conns SEC(".maps");

ADDED_TO(conns);

struct span {
	u64 start, end;
};

/* Four for each power of two, 2^-10 s to 2^5 s. Go: RequestBuckets */
#define FIRST (MIN_EXP - 10)
#define QUARTERS 61

struct answers {
	u64 n, duration, stopped, waited;
};

struct requests {
	u64 answered; /* when the last one was */
	struct answers answers[QUARTERS]; /* by duration */
	u64 stopped; /* answers that a limit delayed */
	u64 aside; /* requests that are left out */
	struct span stops[STOPS];
	u32 next; /* of stops, the last one is before it */
	u32 unused;
};

const struct requests no_requests = {};

/* Of the followed cgroups that serve. */
struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 4096);
	__type(key, u64);
	__type(value, struct requests);
} requests SEC(".maps");

ADDED_TO(requests);

/* Waits for a CPU close to each other, stops excluded. */
struct streak {
	u64 start, end, waited;
};

struct thread {
	u64 group;
	u64 run_delay; /* at its last arrival */
	struct began began;
	u64 stopped, waited;             /* totals */
	u32 reads;                       /* requests that it read */
	u32 woken;                       /* by threads of its own container, how often */
	u32 waker;                       /* the last of them, and what was then */
	u32 next;                        /* of recent, in use */
	u64 woken_at;
	u64 before_stopped, before_waited; /* the waker's totals less its own */
	u64 lag, lag_at;
	struct streak recent[RECENT];
};

const struct thread no_thread = {};

/* Of the followed cgroups, by thread ID. */
struct {
	__uint(type, BPF_MAP_TYPE_HASH);
	__uint(max_entries, 8192);
	__type(key, u32);
	__type(value, struct thread);
} threads SEC(".maps");

ADDED_TO(threads);

static __always_inline u32 bucket_of_request(u64 ns)
{
	u32 bucket = bucket_of(ns), quarter;
	u64 lower;

	if (bucket <= FIRST)
		return 0;
	lower = upper_bound(bucket - 1) >> 10; /* 2^(1/4) is 1218/1024 */
	quarter = ns <= lower * 1218 ? 1 : ns <= lower * 1448 ? 2 : ns <= lower * 1722 ? 3 : 4;
	bucket = 4 * (bucket - 1 - FIRST) + quarter;
	return bucket < QUARTERS ? bucket : QUARTERS - 1;
}

/* For how long the container was stopped between two times. Stops are nearly in order. Global, so
 * that the verifier looks at it once. */
__noinline u64 stopped_between(u64 id, u64 from, u64 to)
{
	struct requests *r = bpf_map_lookup_elem(&requests, &id);
	u64 sum = 0, until = to;
	u32 next;

	if (!r)
		return 0;
	next = r->next;
	for (u32 i = 1; i <= STOPS && until > from; i++) {
		struct span *s = &r->stops[(next - i) % STOPS];
		u64 start = s->start > from ? s->start : from;

		if (s->end <= from)
			break;
		if (until <= start)
			continue;
		if (s->end < until)
			until = s->end;
		sum += until - start;
		until = start;
	}
	return sum;
}

static __always_inline void note_stop(u64 id, u64 start, u64 end)
{
	struct requests *r = bpf_map_lookup_elem(&requests, &id);
	struct span *last;

	if (!r)
		return;
	last = &r->stops[(r->next - 1) % STOPS];
	if (start <= last->end && end >= last->start) { /* another thread's */
		if (start < last->start)
			last->start = start;
		if (end > last->end)
			last->end = end;
		return;
	}
	last = &r->stops[r->next++ % STOPS]; /* two CPUs at once: one stop is lost, and they are nearly the same */
	last->start = start;
	last->end = end;
}

static __always_inline u64 waited_since(struct thread *t, u64 from)
{
	u64 sum = 0;

	if (t->recent[t->next % RECENT].end <= from) /* the last one */
		return 0;
	for (u32 i = 0; i < RECENT; i++) {
		struct streak *s = &t->recent[i];

		if (s->end <= from)
			continue;
		if (s->start >= from)
			sum += s->waited;
		else /* a part of it, in µs: a product of ns overflows */
			sum += s->waited * ((s->end - from) >> 10) / (((s->end - s->start) >> 10) + 1);
	}
	return sum;
}

static __always_inline void note_wait(struct thread *t, u64 start, u64 end, u64 waited)
{
	struct streak *s = &t->recent[t->next % RECENT];

	if (start > s->end + STREAK / 8 || end > s->start + STREAK) {
		s = &t->recent[++t->next % RECENT];
		s->start = start;
		s->waited = 0;
	}
	s->end = end;
	s->waited += waited;
}

/* Begins to track a thread, if its cgroup is followed. */
static __always_inline struct thread *track(u32 pid, u64 id, u64 run_delay)
{
	struct thread *t = 0;

	if (!bpf_map_lookup_elem(&followed, &id))
		return 0;
	if (insert(threads, &pid, &no_thread, BPF_NOEXIST) != -E2BIG)
		t = bpf_map_lookup_elem(&threads, &pid);
	if (!t) {
		count_lost();
		return 0;
	}
	t->group = id;
	t->run_delay = run_delay;
	t->began.queue = t->lag = t->lag_at = 0;
	return t;
}

static __always_inline struct task_group *current_group(void)
{
	struct task_struct *task = (void *)bpf_get_current_task();
	struct task_group *tg = 0;

	core_read(&tg, &task->sched_task_group);
	return tg;
}

/* Notes that the running thread's container serves at a socket's place, if it is followed. */
static __always_inline int discover(struct cpu *cpu, struct sock *sk)
{
	struct place place = place_of(sk);
	struct server server = {};
	struct task_group *tg;
	u32 *seen, tag = hash_of(place);
	u64 serial = 0;

	server.place_bit = tag >> 24;
	seen = &cpu->seen[server.place_bit];
	if (*seen == tag)
		return 0;
	*seen = tag;
	tg = current_group();
	server.group = copied_group_id(tg);
	if (!bpf_map_lookup_elem(&followed, &server.group) || !entry(requests, server.group, &no_requests))
		return 0;
	core_read(&serial, &tg->css.serial_nr);
	server.group_bit = serial;
	if (insert(places, &place, &server, 0) == -E2BIG)
		count_lost();
	return 0;
}

/* Begins to track the running thread, which has not been switched in since its container is followed. */
static __always_inline struct thread *new_reader(void)
{
	struct task_struct *task = (void *)bpf_get_current_task();
	u64 run_delay = 0;

	core_read(&run_delay, &task->sched_info.run_delay);
	return track(bpf_get_current_pid_tgid(), copied_group_id(current_group()), run_delay);
}

/* A child keeps the length of its listener's queue; a socket that connected has none. */
static __always_inline bool is_accepted(struct sock *sk)
{
	return ((struct sock___accepted *)sk)->sk_max_ack_backlog;
}

/* New data that was sent, in bytes. */
static __always_inline u64 sent_on(struct sock *sk)
{
	struct tcp_sock *tp = (void *)sk;
	u64 sent = 0, again = 0;

	core_read(&sent, &tp->bytes_sent);
	core_read(&again, &tp->bytes_retrans);
	return sent - again;
}

static __always_inline u32 data_in(struct sk_buff *skb)
{
	struct tcp_skb_cb___seq *cb = (void *)&skb->cb;
	u32 seq = 0, end = 0;
	u8 flags = 0;

	core_read(&seq, &cb->seq);
	core_read(&end, &cb->end_seq);
	if (end - seq == 1)
		core_read(&flags, &cb->tcp_flags);
	return end - seq - (flags & FIN);
}

static __always_inline bool has_unread(struct sock *sk)
{
	struct tcp_sock *tp = (void *)sk;
	u32 next = 0, read = 0;

	core_read(&next, &tp->rcv_nxt);
	core_read(&read, &tp->copied_seq);
	return next != read;
}

static __always_inline int arrives(struct sock *sk, struct sk_buff *skb)
{
	u64 key = (u64)sk, now;
	struct server *server;
	struct place place;
	struct conn *c;
	u32 bytes;

	if (!is_accepted(sk))
		return 0;
	bytes = data_in(skb);
	if (!bytes)
		return 0;
	c = bpf_map_lookup_elem(&conns, &key);
	if (c && c->tls && bytes <= ALERT_BYTES)
		return 0;
	if (c && c->start && !c->read && has_unread(sk)) /* more of the same request */
		return 0;
	if (!c) {
		place = place_of(sk);
		server = bpf_map_lookup_elem(&places, &place);
		if (!server)
			return 0;
		if (insert(conns, &key, &no_conn, BPF_NOEXIST) != -E2BIG)
			c = bpf_map_lookup_elem(&conns, &key);
		if (!c) {
			count_lost();
			return 0;
		}
		c->group = server->group;
	}
	now = bpf_ktime_get_ns();
	/* Data between a read and the answer: the rest of a request follows at once. Otherwise there
	 * are several requests at a time, whose answers can't be told apart. */
	if (c->start && c->read && now - c->read > TOGETHER)
		c->aside = ASIDE;
	if (c->aside && --c->aside) {
		struct requests *r = bpf_map_lookup_elem(&requests, &c->group);

		if (r)
			add(&r->aside, 1);
	}
	c->read = 0;
	c->start = now;
	return 0;
}

/* How much earlier a thread would have read a request without a limit, apart from the request's own stops:
 * it was late by lag at an earlier arrival, and by what it was stopped since. That is at most the
 * time that it worked on others in between. */
static __always_inline u64 behind(struct thread *t, struct conn *c, u64 now)
{
	u64 worked = now - c->start - c->stopped - c->waited, lag = t->lag;
	struct requests *r;

	if ((s64)worked < LATE || !t->lag_at)
		return 0;
	r = bpf_map_lookup_elem(&requests, &c->group);
	if (!r || r->answered < c->start)
		return 0;
	if (c->start > t->lag_at)
		lag += stopped_between(c->group, t->lag_at, c->start);
	return lag < worked ? lag : worked;
}

static __always_inline int reads(struct cpu *cpu, struct sock *sk)
{
	u64 key = (u64)sk, now;
	struct thread *t;
	struct conn *c;
	u32 pid;

	if (!is_accepted(sk))
		return 0;
	discover(cpu, sk);
	c = is_served(cpu, sk) ? bpf_map_lookup_elem(&conns, &key) : 0;
	if (!c || !c->start || c->read)
		return 0;
	pid = bpf_get_current_pid_tgid();
	t = bpf_map_lookup_elem(&threads, &pid) ?: new_reader();
	if (!t)
		return 0;
	if (c->flights < FLIGHTS) {
		c->flights++;
		if (reads_handshake()) {
			c->tls = 1;
			c->start = 0;
			return 0;
		}
		c->flights = FLIGHTS;
	}
	now = bpf_ktime_get_ns();
	c->sent = sent_on(sk);
	c->group = t->group;
	c->stopped = now - c->start < SHORT ? 0 : stopped_between(c->group, c->start, now);
	c->waited = waited_since(t, c->start);
	c->behind = t->lag = behind(t, c, now);
	t->lag_at = c->start;
	c->own_stopped = t->stopped;
	c->own_waited = t->waited;
	c->reader = pid;
	c->reads = ++t->reads;
	c->woken = t->woken;
	c->read = now;
	return 0;
}

static __always_inline void count_answer(struct requests *r, u64 duration, u64 stopped, u64 waited)
{
	u32 bucket = bucket_of_request(duration);
	struct answers *a;

	if (bucket >= QUARTERS)
		return;
	a = &r->answers[bucket];
	add(&a->n, 1);
	add(&a->duration, duration);
	if (stopped) {
		add(&a->stopped, stopped);
		add(&r->stopped, 1);
	}
	if (waited)
		add(&a->waited, waited);
}

static __always_inline int sends(struct sock *sk)
{
	u64 key, sent, now, duration, stopped, waited;
	struct requests *r;
	struct thread *t;
	struct conn *c;
	u32 pid;

	key = (u64)sk;
	c = bpf_map_lookup_elem(&conns, &key);
	if (!c || !c->start || !c->read)
		return 0;
	sent = sent_on(sk);
	if (sent == c->sent) /* no data, or none that is new */
		return 0;
	now = bpf_ktime_get_ns();
	duration = now - c->start;
	c->start = 0;
	if (c->aside)
		return 0;
	r = bpf_map_lookup_elem(&requests, &c->group);
	if (!r)
		return 0;
	r->answered = now;
	pid = bpf_get_current_pid_tgid();
	t = bpf_map_lookup_elem(&threads, &pid);
	waited = c->waited;
	if (t && pid == c->reader && t->reads == c->reads && t->woken == c->woken) {
		stopped = c->stopped + t->stopped - c->own_stopped;
		waited += t->waited - c->own_waited;
	} else if (t && t->waker == c->reader && t->woken_at >= c->read) { /* handed over, and not back */
		stopped = c->stopped + t->stopped + t->before_stopped - c->own_stopped;
		waited += t->waited + t->before_waited - c->own_waited;
	} else {
		stopped = stopped_between(c->group, now - duration, now);
		if (t)
			waited += pid == c->reader ? t->waited - c->own_waited : waited_since(t, c->read);
	}
	stopped += c->behind;
	if (stopped > duration)
		stopped = duration;
	if (waited > duration - stopped)
		waited = duration - stopped;
	count_answer(r, duration, stopped, waited);
	return 0;
}

PROGRAM("tp_btf/tcp_probe", tcp_probe)
{
	return is_served(cpu, (void *)ctx[0]) && arrives((void *)ctx[0], (void *)ctx[1]);
}

PROGRAM("tp_btf/tcp_rcv_space_adjust", tcp_rcv_space_adjust)
{
	return reads(cpu, (void *)ctx[0]);
}

PROGRAM("tp_btf/net_dev_queue", net_dev_queue)
{
	struct sock *sk = ((struct sk_buff *)ctx[0])->sk;

	return is_served(cpu, sk) && sends(sk);
}

PROGRAM("tp_btf/inet_sock_set_state", inet_sock_set_state)
{
	u64 key = ctx[0];

	if (ctx[2] == TCP_CLOSE && bpf_map_lookup_elem(&conns, &key)) /* deleting takes a lock */
		bpf_map_delete_elem(&conns, &key);
	return 0;
}

/* When threads were stopped and waited: as runqueue.bpf.c has it, by thread. */
static __always_inline int wakes(struct task_struct *task)
{
	struct cfs_rq *cfs_rq = task->se.cfs_rq;
	struct thread *t, *waker;
	u32 pid = task->pid, by;
	u64 clock;

	clock = throttled_clock(cfs_rq);
	/* Who wakes whom matters from the first stop on any CPU on. */
	if (!clock && !((struct cfs_rq___limit *)cfs_rq)->runtime_enabled)
		return 0;
	t = bpf_map_lookup_elem(&threads, &pid);
	if (!t)
		return 0;
	if (clock)
		t->began = (struct began){clock, (u64)cfs_rq};
	by = bpf_get_current_pid_tgid();
	waker = bpf_map_lookup_elem(&threads, &by);
	if (!waker || waker->group != t->group)
		return 0;
	t->woken++;
	t->waker = by;
	t->woken_at = bpf_ktime_get_ns();
	t->before_stopped = waker->stopped - t->stopped;
	t->before_waited = waker->waited - t->waited;
	return 0;
}

static __always_inline void leaves(struct task_struct *task)
{
	struct cfs_rq *cfs_rq = task->se.cfs_rq;
	u64 clock;
	struct thread *t;
	u32 pid = task->pid;

	if (!goes_on_waiting(task))
		return;
	clock = throttled_clock(cfs_rq);
	t = clock ? bpf_map_lookup_elem(&threads, &pid) : 0;
	if (t)
		t->began = (struct began){clock, (u64)cfs_rq};
}

static __always_inline int runs(struct task_struct *task)
{
	u64 id, now, total, wait, here = 0, throttled, queued, time;
	struct cfs_rq *cfs_rq = task->se.cfs_rq;
	u32 pid = task->pid;
	struct thread *t;

	now = cfs_rq->rq->clock;
	queued = task->sched_info.last_queued;
	if (queued > now) /* the clock was behind */
		return 0;
	if (queued)
		here = now - queued;
	total = task->sched_info.run_delay + here;
	id = group_id(task->sched_task_group);
	t = bpf_map_lookup_elem(&threads, &pid);
	if (!t || t->group != id) { /* its first wait began before */
		track(pid, id, total);
		return 0;
	}
	wait = total - t->run_delay;
	t->run_delay = total;
	throttled = throttled_part(cfs_rq, &t->began, wait, here);
	t->began.queue = 0;
	t->stopped += throttled;
	t->waited += wait - throttled;
	if (wait < SHORT)
		return 0;
	time = bpf_ktime_get_ns();
	note_wait(t, time - wait, time, wait - throttled);
	if (throttled)
		note_stop(id, time - wait, time - wait + throttled);
	return 0;
}

PROGRAM("tp_btf/sched_wakeup", sched_wakeup)
{
	return is_serving(cpu, (void *)ctx[0]) && wakes((void *)ctx[0]);
}

PROGRAM("tp_btf/sched_switch", sched_switch)
{
	if (is_serving(cpu, (void *)ctx[1]))
		leaves((void *)ctx[1]);
	return is_serving(cpu, (void *)ctx[2]) && runs((void *)ctx[2]);
}

PROGRAM("tp_btf/sched_process_free", sched_process_free)
{
	struct task_struct *task = (void *)ctx[0];
	u32 pid = task->pid;

	bpf_map_delete_elem(&threads, &pid);
	return 0;
}
