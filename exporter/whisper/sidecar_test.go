package whisper

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// The probe of the container cart fails from second 570 to second 600.
func TestRestartWithAThrottledSidecar(t *testing.T) {
	type other struct {
		name     string
		from, to int // the seconds in which the container is throttled for 90% of the time
		ownPod   bool
	}
	probed := pods.Restart{ExitCode: 143, Liveness: &pods.Liveness{Timeout: time.Second, Period: 10 * time.Second, Failures: 3}}
	for name, c := range map[string]struct {
		others []other
		want   string
		before float64
	}{
		"while the probe failed": {others: []other{{name: "proxy", from: 568, to: 610}}, want: "proxy"},
		"always":                 {others: []other{{name: "logs", to: 610}}, want: "logs", before: 90},
		"the rise decides":       {others: []other{{name: "logs", to: 610}, {name: "proxy", from: 568, to: 610}}, want: "proxy"},
		"in one of three probes": {others: []other{{name: "proxy", from: 592, to: 610}}},
		"only earlier":           {others: []other{{name: "proxy", to: 560}}},
		"in another pod":         {others: []other{{name: "proxy", from: 568, to: 610, ownPod: true}}},
	} {
		t.Run(name, func(t *testing.T) {
			application := restarting(0, probed, always(0))
			_, events := observe(Config{Window: time.Minute}, 610, func(second int) []sampler.Container {
				all := application(second)
				for i, o := range c.others {
					throttledSeconds := max(0, min(second, o.to)-o.from)
					sidecar := all[0]
					sidecar.Container = o.name
					sidecar.Group.ID = cgroup.ID(10 + i)
					sidecar.Group.ContainerID = o.name
					sidecar.Restart = nil
					sidecar.CPU = &cgroup.CPUStat{
						HasUsage: true, HasBandwidth: true, Periods: uint64(10 * second), Throttled: uint64(10 * throttledSeconds),
						ThrottledTime: time.Duration(throttledSeconds) * 900 * time.Millisecond, Usage: time.Duration(throttledSeconds) * 100 * time.Millisecond,
					}
					if o.ownPod {
						sidecar.Pod = "other"
					}
					all = append(all, sidecar)
				}
				return all
			})

			require.Len(t, events, 1)
			got := events[0].(event.ContainerRestart)
			assert.Equal(t, new(0.0), got.StoppedPercent)
			require.Equal(t, c.want, got.ThrottledSidecar)
			assert.InDelta(t, c.before, ptr.Deref(got.SidecarThrottledBeforePercent, 0), 1)
			if c.want != "" {
				assert.InDelta(t, 90, *got.SidecarThrottledPercent, 1)
			}
		})
	}
}
