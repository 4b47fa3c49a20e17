package recorded_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/internal/tools/recorded"
)

type failures int

func (f *failures) Errorf(string, ...any) { *f++ }

func TestWhatAnUpdateCannotHide(t *testing.T) {
	const tapeLength = 22 * time.Minute
	began := time.Date(2026, 3, 2, 8, 0, 0, 0, time.UTC)

	for name, c := range map[string]struct {
		isHealthy bool
		// A minute of 0 means no warning.
		replayMinute, liveMinute time.Duration
		limitCores, needCores    float64
		want                     failures
	}{
		"a quiet healthy workload":          {isHealthy: true},
		"a warning for a healthy workload":  {isHealthy: true, replayMinute: 17, liveMinute: 17, want: 1},
		"a limit at the need":               {limitCores: 0.43, needCores: 0.43},
		"a limit below the need":            {limitCores: 0.42, needCores: 0.43, want: 1},
		"two minutes before the cluster":    {replayMinute: 16, liveMinute: 18},
		"three minutes after the cluster":   {replayMinute: 19, liveMinute: 16, want: 1},
		"only in the replay":                {replayMinute: 17, want: 1},
		"only in the cluster":               {liveMinute: 17, want: 1},
		"only in the cluster, near the end": {liveMinute: 21},
	} {
		warnIn := func(minute time.Duration) recorded.Warnings {
			if minute == 0 {
				return nil
			}
			return recorded.Warnings{{Namespace: "shop", Workload: "web", Alert: recorded.HarmfulAlert, At: began.Add(minute * time.Minute)}}
		}

		a := answer{
			Workload: recorded.Workload{Namespace: "shop", Name: "web", NeedCores: c.needCores},
			tape: &recorded.Tape{
				Began: began, Clock: recorded.Table[recorded.Clock]{{Value: recorded.Clock{At: tapeLength}}},
				Live: &recorded.Live{Warnings: warnIn(c.liveMinute)},
			},
			fired:      warnIn(c.replayMinute).Of("shop", "web"),
			limitCores: c.limitCores,
		}
		if !c.isHealthy {
			a.HarmedBy = recorded.ByLimit
		}

		var got failures
		a.check(&got, true)
		assert.Equal(t, c.want, got, name)
	}
}
