package summary

import (
	"testing"

	"github.com/stretchr/testify/assert"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
)

func TestResultComparesTheSameMeasure(t *testing.T) {
	const (
		inServer = "In the server, the slowest 1% of requests went from 60 ms to 10 ms. That excludes any wait in a client's connection pool."
		queue    = "The queue time, including any background work, "
	)
	measured := func(slowest, queued *float64) v1alpha1.Performance {
		return v1alpha1.Performance{SlowestRequestsSeconds: slowest, QueueSeconds: queued}
	}

	for name, c := range map[string]struct {
		before, after v1alpha1.Performance
		want          []string
	}{
		"a pool": {
			measured(new(0.06), new(2.4)), measured(new(0.01), new(0.0)),
			[]string{queue + "went from about 2 s to 0 ms.", inServer},
		},
		"a pool only afterward": {
			measured(new(0.06), nil), measured(new(0.01), new(0.4)),
			[]string{inServer, queue + "averaged about 400 ms after the change."},
		},
		"traced only afterward": {
			measured(nil, new(1.1)), measured(new(0.04), new(0.0)),
			[]string{queue + "went from about 1 s to 0 ms."},
		},
		"saturated before": {
			measured(nil, new(60.0)), measured(nil, new(0.2)),
			[]string{"The container was saturated before the change. " + queue + "averaged about 200 ms after the change."},
		},
		"still saturated": {
			measured(nil, new(60.0)), v1alpha1.Performance{Saturated: true},
			[]string{"The container was saturated at the new limit, so a backlog may have grown."},
		},
	} {
		s := Summary{Changes: []v1alpha1.WorkloadChange{{LimitCores: 1, Comparison: v1alpha1.Comparison{Before: c.before, After: c.after}}}}
		assert.Equal(t, c.want, s.Result(), name)
	}
}

func TestAnUnmeasuredPodKeepsTheEarlierValues(t *testing.T) {
	change := v1alpha1.WorkloadChange{LimitCores: 1.1, UnmeasuredReplicas: 1}
	change.Before = v1alpha1.Performance{SlowestRequestsSeconds: new(0.91), Restarts: new(int64(4))}
	change.After = v1alpha1.Performance{SlowestRequestsSeconds: new(0.01), Restarts: new(int64(0))}
	s := Summary{Changes: []v1alpha1.WorkloadChange{change}, resolved: true}

	assert.Equal(t, []string{
		"The container had 4 restarts before the change, and 0 in the pods that were measured afterward.",
		"The slowest 1% of requests averaged 910 ms before the change, and 10 ms in the pods that were measured afterward.",
		"The result lacks 1 pod without a measurement at this limit.",
	}, s.Result())
}

func TestResultBeginsWithTheReportedHarm(t *testing.T) {
	type values = v1alpha1.Performance
	longPoll := values{SlowestRequestsSeconds: new(0.691), DelaySeconds: new(0.0)}

	for want, c := range map[string]v1alpha1.Comparison{
		"The latency that the CPU limit adds went from 450 ms to 0 ms.": {
			Before: values{SlowestRequestsSeconds: new(0.671), DelaySeconds: new(0.45)}, After: longPoll,
		},
		"The queue time, including any background work, went from about 1 s to 0 ms.": {
			Before: values{SlowestRequestsSeconds: new(0.671), DelaySeconds: new(0.004), QueueSeconds: new(1.2)}, After: longPoll,
		},
		"The queue time, including any background work, went from about 6 s to 0 ms.": {
			Before: values{DelaySeconds: new(0.074), QueueSeconds: new(6.0)}, After: longPoll,
		},
		"The queue time, including any background work, went from about 300 ms to 0 ms.": {
			Before: values{DelaySeconds: new(0.045), DelayIsLowerBound: true, QueueSeconds: new(0.3)}, After: longPoll,
		},
		"The loss of datagrams was 150 per second before the change, and is unknown at the new limit.": {
			Before: values{DroppedDatagramsPerSecond: 150, QueueSeconds: new(0.3)}, After: values{CPUUsageCores: new(0.01)},
		},
		"The latency that the CPU limit adds stayed at 450 ms.": {
			Before: values{SlowestRequestsSeconds: new(0.9), DelaySeconds: new(0.45)},
			After:  values{SlowestRequestsSeconds: new(0.5), DelaySeconds: new(0.45)},
		},
		"The latency that the CPU limit adds was at least 80 ms before the change.": {
			Before: values{DelaySeconds: new(0.08), DelayIsLowerBound: true}, After: values{CPUUsageCores: new(0.1)},
		},
		"The delay of rare requests went from 1.1 s to 12 ms.": {
			Before: values{RareRequestDelaySeconds: new(1.1)}, After: values{RareRequestDelaySeconds: new(0.012)},
		},
	} {
		s := Summary{Changes: []v1alpha1.WorkloadChange{{LimitCores: 1, MeasuredPercentage: new(0.5), Comparison: c}}}
		assert.Equal(t, want, s.Result()[0])
	}
}

func TestResultHasTheMeasuredLoss(t *testing.T) {
	const check = " Check whether bursts exceed the receive buffer (SO_RCVBUF, net.core.rmem_max), and whether the reader waits for a backend."

	for name, c := range map[string]struct {
		throttledPercent, blamed float64
		lost                     *float64
		want                     string
	}{
		"the loss ends":          {0.1, 0, new(0.0), "went from 178 per second to 0 per second."},
		"a stray drop":           {0.1, 0, new(0.2), "went from 178 per second to less than 1 per second."},
		"the loss halves":        {0, 0, new(90.0), "went from 178 per second to 90 per second. The CPU limit is no longer the reason." + check},
		"the verdict may follow": {40, 0, new(90.0), "went from 178 per second to 90 per second. So far, throttling does not explain that loss." + check},
		"the limit is too low":   {40, 95, new(90.0), "went from 178 per second to 95 per second."},
		"nothing was measured":   {0, 0, nil, "was 178 per second before the change, and is unknown at the new limit."},
	} {
		change := v1alpha1.WorkloadChange{LimitCores: 1.1, MeasuredPercentage: &c.throttledPercent}
		change.Before.DroppedDatagramsPerSecond = 178
		change.After = v1alpha1.Performance{CPUUsageCores: new(0.1), DroppedDatagramsPerSecond: c.blamed, LostDatagramsPerSecond: c.lost}

		s := Summary{Changes: []v1alpha1.WorkloadChange{change}}
		assert.Equal(t, "The loss of datagrams "+c.want, s.Result()[0], name)
	}
}
