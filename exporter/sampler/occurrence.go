package sampler

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

const (
	// harmLasts is how long harm is current after a step with harm. A scrape or a rule of every minute then sees it.
	harmLasts = time.Minute + 2*time.Second
	// In the last fadingTime of that, the harm no longer counts as severe, so that a short spike can't fill another minute.
	// A single stall does not fade, because a rule of every minute could then miss it.
	fadingTime = 20 * time.Second
	// Harm that has paused for minPause lasts for pausingHarmLasts instead. The harm of a job that runs every minute would
	// otherwise end just before each run.
	minPause         = 35 * time.Second
	pausingHarmLasts = 90 * time.Second
)

// occurrence says whether harm is current, although its size covers a longer window. Times are on Clock.Elapsed.
type occurrence struct {
	last      time.Duration // 0 if the harm never occurred
	began     time.Duration // the first step since the harm was last not current
	resumedAt time.Duration // after the latest short pause
}

// note records that a step with harm has just ended.
func (o *occurrence) note(now time.Duration) {
	if !o.isCurrent(now) {
		o.began = now
	}
	if pause := now - o.last; o.last > 0 && pause >= minPause && pause <= pausingHarmLasts+delay.Step {
		o.resumedAt = now
	}
	o.last = now
}

func (o *occurrence) lasts() time.Duration {
	if o.resumedAt > 0 && o.last-o.resumedAt < delay.Window {
		return pausingHarmLasts
	}
	return harmLasts
}

func (o *occurrence) isCurrent(now time.Duration) bool { return o.last > 0 && now-o.last <= o.lasts() }

// HarmTime says how recent a current harm is.
type HarmTime struct {
	Age      time.Duration
	IsFading bool // see fadingTime
}

func (o *occurrence) timeAt(now time.Duration) HarmTime {
	age := now - o.last
	hasFilledMinute := now-o.began > harmLasts

	return HarmTime{Age: age, IsFading: hasFilledMinute && age > o.lasts()-fadingTime}
}

func (o *occurrence) hasEnded(now time.Duration) bool { return o.last > 0 && !o.isCurrent(now) }
