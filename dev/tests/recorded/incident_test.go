package recorded_test

import (
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/internal/tools/recorded"
)

// The recorded outage lasts from minute 3 to minute 13, which is from 14:10 to 14:20 UTC.
func TestAnIncidentBeginsEndsAndIsRemembered(t *testing.T) {
	t.Parallel()
	tape := readTape(t, "incident")
	tape.KeepOnly("outage")
	end := tape.End()
	idleFor(tape, time.Hour)

	synctest.Test(t, func(t *testing.T) {
		w := watch(t, tape)
		changes := map[string][]change{}
		var texts map[string]string

		for minute := 1; w.next(); {
			if time.Since(tape.Began) < time.Duration(minute)*time.Minute {
				continue
			}

			texts = w.readViews(t, "incident", "outage")
			states := map[string]state{
				"the metric": currentIf(w.value("kernel_gossip_harm") > 0),
				"the alert":  currentIf(w.value(`ALERTS{alertname="`+recorded.HarmfulAlert+`", alertstate="firing"}`) > 0),
				"the limit":  currentIf(w.value("workload:kernel_gossip_cpu_limit_to_raise_cores:max") > 0),
			}
			for view, text := range texts {
				states[view] = stateIn(text)
			}
			for view, s := range states {
				changes[view] = addChange(changes[view], change{minute, s})
			}
			minute++
		}

		assert.Greater(t, time.Since(end), 59*time.Minute)
		assert.Equal(t, []change{{4, current}, {15, silent}}, changes["the metric"])
		assert.Equal(t, []change{{4, current}, {74, silent}}, changes["the limit"])
		assert.Equal(t, []change{{8, current}, {26, silent}}, changes["the alert"])

		assert.Len(t, texts, 6)
		for view, text := range texts {
			assert.Equal(t, []change{{4, current}, {15, past}}, changes[view], view)
			assert.Regexp(t, `\+1\.0s \(past\)|by 1\.0 s on Jan 8 at 14:(1\d|20) UTC`, text, "%s, an hour later", view)
		}
	})
}

// state is what a view says about harm.
type state string

const (
	silent  state = "silent"
	current state = "current"
	past    state = "past"
)

// change is the first full minute at which a view has a new state.
type change struct {
	minute int
	to     state
}

func addChange(changes []change, next change) []change {
	last := silent
	if len(changes) > 0 {
		last = changes[len(changes)-1].to
	}
	if next.to == last {
		return changes
	}
	return append(changes, next)
}

func currentIf(isSet bool) state {
	if isSet {
		return current
	}
	return silent
}

func stateIn(text string) state {
	switch {
	case regexp.MustCompile(`latency \+[^<\n]*\(past\)|limit delayed the slowest`).MatchString(text):
		return past
	case regexp.MustCompile(`latency \+|limit delays the slowest`).MatchString(text):
		return current
	}
	return silent
}

// idleFor extends a tape by a time in which its containers do nothing.
func idleFor(tape *recorded.Tape, span time.Duration) {
	last := tape.Clock[len(tape.Clock)-1]
	samples := int(span / time.Second)

	for i := range tape.Groups {
		if tape.Groups[i].Last == last.Sample {
			tape.Groups[i].Last += samples
		}
	}
	for range samples {
		last.Sample++
		last.Value.At += time.Second
		tape.Clock = append(tape.Clock, last)
	}
}
