package rules_test

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestThePluginOmitsAStartThatHasNewerEvidence(t *testing.T) {
	const end = 45 * minute
	cases := map[string]struct {
		harmedFrom       time.Duration // for four minutes
		rolledOutAt      time.Duration
		staysThrottled   bool
		wantsPastSeconds bool
	}{
		"start":           {staysThrottled: true},
		"rollout":         {harmedFrom: 20 * minute, rolledOutAt: 20 * minute, staysThrottled: true},
		"start-then-idle": {wantsPastSeconds: true},
		"later-peak":      {harmedFrom: 20 * minute, staysThrottled: true, wantsPastSeconds: true},
	}

	files, err := filepath.Glob("../../../rules/*.rules.yml")
	require.NoError(t, err)
	const stalenessMarkers = true
	s := newSimulation(t, files, stalenessMarkers)
	client := serve(t, s.engine)

	for at := time.Duration(0); at <= end; at += minute {
		for name, c := range cases {
			r := replica{kind: "Deployment", workload: name, pod: name + "-new", serves: true}
			if at < c.rolledOutAt {
				r.pod = name + "-old"
			}
			if at >= c.harmedFrom && at <= c.harmedFrom+4*minute {
				r.harms = []modeledHarm{requestsDelayed}
			}

			s.scrape(r, minute)
			if c.staysThrottled {
				s.set("cpu_throttle_delay_lower_bound_seconds", 0.02, r.labels()...)
			}
		}
		s.advance(at)
	}

	all, err := client.Workloads(t.Context(), "", "shop", time.Unix(0, 0).Add(end))
	require.NoError(t, err)
	require.Len(t, all, len(cases))
	for _, w := range all {
		assert.Equal(t, cases[w.Name].wantsPastSeconds, w.Evidence.PastImpact != nil, w.Name)
	}
}
