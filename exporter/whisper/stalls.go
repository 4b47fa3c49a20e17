package whisper

import (
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

const (
	// minStallTime is the severe harm after which the alert fires too.
	minStallTime = 4 * time.Minute
	// maxStallPause is the longest pause within a series. A measured wait covers five minutes, and its harm lasts for the first.
	maxStallPause = 4 * time.Minute
)

// stallSeries follows a server's severe waits for a CPU. The alert adds up such waits, even if each is too brief for starvationDelay.
type stallSeries struct {
	count     int
	total     time.Duration
	lastSeen  time.Time
	isStalled bool
}

// follow takes each verdict, which may be nil. It reports whether stalls keep returning.
func (s *stallSeries) follow(now time.Time, v *event.Verdict) bool {
	if now.Sub(s.lastSeen) > maxStallPause {
		*s = stallSeries{}
	}

	wasStalled := s.isStalled
	s.isStalled = v != nil && slices.ContainsFunc(v.Harms, isSevereWait)
	if s.isStalled {
		if wasStalled {
			s.total += now.Sub(s.lastSeen)
		} else {
			s.count++
		}
		s.lastSeen = now
	}

	return s.count > 1 && s.total >= minStallTime
}

func isSevereWait(h event.Harm) bool {
	return h.Kind == event.HarmCPUWait && h.Multiple >= delay.SevereMultiple
}
