package finding

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

func TestPeriodicWorkKeepsItsSeverity(t *testing.T) {
	report := func(after time.Duration, limitCores, usedCores float64) event.Signal {
		s := event.Signal{
			Head:   event.Head{Type: event.TypeCPUThrottle, Namespace: "shop", PodName: "rotate-0", ContainerName: "app"},
			Source: event.SourceEBPF,
			CPU:    &event.CPU{ThrottlePercentage: 70, CPULimit: &limitCores, ActualCPUUsage: &usedCores},
		}
		s.Timestamp = reportedAt.Add(after)
		return s
	}
	delayed := func(s event.Signal) event.Signal {
		s.CPU.Requests = &event.Requests{PerSecond: 2, SlowestSeconds: new(0.6), SlowestThrottledSeconds: new(0.5)}
		return s
	}

	const busy, idle = 0.02, 0.002
	paused := report(time.Minute, 0.05, 0)
	paused.Resolved = true

	for name, c := range map[string]struct {
		first event.Signal
		later []event.Signal
		want  v1alpha1.Severity
	}{
		"the next cycle begins":   {report(0, 0.05, busy), []event.Signal{report(2*time.Minute, 0.05, idle)}, harm.Warning},
		"it stays nearly idle":    {report(0, 0.05, busy), []event.Signal{report(2*time.Minute, 0.05, idle), report(3*time.Minute, 0.05, idle)}, harm.Info},
		"after a long pause":      {report(0, 0.05, busy), []event.Signal{report(10*time.Minute, 0.05, idle)}, harm.Info},
		"at a new limit":          {report(0, 0.05, busy), []event.Signal{report(2*time.Minute, 0.1, idle)}, harm.Info},
		"the harm does not recur": {delayed(report(0, 0.05, busy)), []event.Signal{report(2*time.Minute, 0.05, idle)}, harm.Info},
		"harm begins":             {report(0, 0.05, idle), []event.Signal{delayed(report(2*time.Minute, 0.05, idle))}, harm.Warning},
	} {
		signals := append([]event.Signal{c.first, paused}, c.later...)
		w := MergeWhisper(nil, "rotate-0", Pod{}, signals, signals[len(signals)-1].Timestamp)

		assert.Equal(t, v1alpha1.Active, w.Status.Phase, name)
		assert.Equal(t, c.want, w.Spec.Severity, name)
	}
}
