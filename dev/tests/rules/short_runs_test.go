package rules_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Only the startup is throttled. A second replica is deleted before its startup has ended.
func TestAReplacedYoungPodFiresNoAlert(t *testing.T) {
	starting := busy(0.5, 2.2, 0.4)
	starting.startup = 2.2
	started := busy(0.5, 2.2, 0)
	started.startup = 2.2
	started.running = 0.4

	s := &story{end: 40 * minute}
	s.run("web-0", 0, forever, until(5*minute, starting, started))
	s.run("web-1", 10*minute, 14*minute, always(starting))
	require.False(t, s.play(t).wasTooLow())
}

// The rules are evaluated every three minutes, so a CronJob with the same interval may run at every
// evaluation, or at none.
func TestCronJobWithTheIntervalOfTheRules(t *testing.T) {
	for _, offset := range []time.Duration{20 * time.Second, 160 * time.Second} {
		t.Run(offset.String(), func(t *testing.T) {
			s := &story{kind: "CronJob", end: 30 * time.Minute}
			running := state{limit: 0.1, backlog: true, periods: 10, throttledPeriods: 10, throttledSeconds: 0.9, used: 0.1}
			ended := state{limit: 0.1, recommended: 1.1}
			for start := offset; start < s.end; start += 3 * time.Minute {
				s.run(fmt.Sprint("web-", start.Seconds()), start, start+55*time.Second, until(40*time.Second, running, ended))
			}
			l := s.play(t)
			require.True(t, l[30].isTooLow)
			l.holds(t, 10, 30, "LimitTooLow info 1100m")
		})
	}
}
