package birth

import "time"

// Counting slows down every system call on the node by a few tenths of a microsecond. The budget limits how many
// calls are slowed down while no runtime process works on a pod start. It never ends the counting
// while such a process makes progress.
const (
	// freeCalls is the number of calls per second that do not count against the budget.
	freeCalls = 50_000
	// lingerBudget applies after the last pod start has ended.
	lingerBudget = 25_000
	// freeLingerCalls replaces freeCalls in that time, because no certificate needs the counts yet.
	freeLingerCalls = 10_000
	// waitBudget applies while a pod start waits, for example for an image or an init container. It
	// is larger, because the certificate is incomplete if counting stops.
	waitBudget = 4_000_000
)

// paused is the reason that an incomplete certificate shows if the budget ran out.
const paused = "system calls, mounts and namespaces were not counted for part of the start, because it waited for a long time on a busy machine"

// budget holds the node's system calls since the last progress of any pod start.
type budget struct {
	progress time.Duration // the time of that progress
	spent    float64       // the calls in excess of the free calls
	at       time.Duration // when the calls were last read
	calls    uint64
}

// Spend must be called before each Tick. The second argument is the total number of system calls
// that the node has made while counting was on. If Spend is never called, the budget is unlimited.
func (a *Assembler) Spend(now time.Duration, calls uint64) {
	b := &a.budget
	if !a.counting {
		return
	}
	if progress := a.progress(); progress > b.progress {
		b.progress, b.spent = progress, 0
	}

	free := float64(freeCalls)
	if len(a.births) == 0 {
		free = freeLingerCalls
	}
	b.spent = max(0, b.spent+float64(calls-b.calls)-free*(now-max(b.at, a.countedFrom)).Seconds())
	b.at, b.calls = now, calls
}

// progress returns the time of the last sign of a starting pod.
func (a *Assembler) progress() time.Duration {
	last := a.stirred
	for _, b := range a.births {
		last = max(last, b.last)
	}
	return last
}

func (a *Assembler) overBudget() bool {
	allowed := float64(lingerBudget)
	if len(a.births) > 0 {
		allowed = waitBudget
	}
	return a.budget.spent > allowed && a.progress() <= a.budget.progress
}

// pause keeps the counts of the unfinished pod starts, because the kernel's counters begin at zero
// when counting resumes.
func (a *Assembler) pause() {
	for _, i := range a.images {
		i.earlier = len(i.counts)
	}
	for _, b := range a.births {
		b.paused = true
		b.shared += a.daemons - min(b.daemons, a.daemons)
		b.daemons = 0
	}
	a.daemons = 0
}
