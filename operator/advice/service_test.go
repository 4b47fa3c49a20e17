package advice

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

func TestLimitForDocker(t *testing.T) {
	docker := "/docker/0123456789ab" + strings.Repeat("c", 52)
	one, two := new(uint64(1)), new(uint64(2))

	for name, c := range map[string]struct {
		path               string
		cpus               *uint64
		limit              float64
		recommended        *float64
		value, says, flags string
	}{
		"below the CPUs":           {docker, two, 0.5, new(1.1), "1100m", "cpus: 1.10", "--cpus=1.10"},
		"above the CPUs":           {docker, two, 0.5, new(2.1), "2000m", "cpus: 2.00", "--cpus=2.00"},
		"an estimate":              {docker, one, 0.5, nil, "1000m", "cpus: 1.00", "--cpus=1.00"},
		"the whole machine":        {docker, two, 2, new(2.0), "", owner.WholeMachine, ""},
		"unknown CPUs":             {docker, nil, 0.5, new(2.1), "1000m", "unknown", "--cpus=1.00"},
		"unknown CPUs, high limit": {docker, nil, 1, new(2.1), "", "unknown", ""},
		"a service":                {"/system.slice/web.service", two, 0.5, new(2.1), "2100m", "", "CPUQuota=210%"},
	} {
		t.Run(name, func(t *testing.T) {
			s := cpu(event.CPU{ThrottlePercentage: 70, CPULimit: &c.limit, RecommendedCPULimit: c.recommended, NodeCPUs: c.cpus})
			s.CgroupPath = c.path
			a := adviceOn(s)

			var r Recommendation
			if found := find(a, IncreaseCPULimits); found != nil {
				r = *found
			}
			assert.Equal(t, c.value, r.SuggestedValue)
			assert.Contains(t, r.Command, c.flags)
			assert.Equal(t, c.flags == "", r.Command == "")
			assert.Contains(t, fmt.Sprint(a.Insights, r.Reason), c.says)
		})
	}
}

// signalsWithEveryAdvice returns signals that together get each text for a service.
func signalsWithEveryAdvice() []event.Signal {
	all := []event.Signal{
		cpu(event.CPU{ThrottlePercentage: 70, CPULimit: new(0.5), ThrottledIdlePercent: new(0.0)}),
		cpu(event.CPU{ThrottlePercentage: 1, CPULimit: new(0.5), RunqueueWaitPercent: new(70.0)}),
		cpu(event.CPU{
			ThrottlePercentage: 70, CPULimit: new(0.5), ActualCPUUsage: new(0.1),
			Prediction: &event.Prediction{Outcome: event.OutcomePredicted, PeakCores: new(1.0)},
		}),
	}

	type values = map[string]float64
	add := func(kind string, v values) { all = append(all, event.Signal{Head: event.Head{Type: kind}, Values: v}) }

	for _, groups := range []event.WaitGroups{{}, {OwnPercent: 90}, {SystemPercent: 90}} {
		add(event.TypeCPUStarvation, values{"runqueue_wait_percent": 70})
		all[len(all)-1].Contention = event.Contention{
			CPUWaitGroups: &groups,
			CPUTakenBy:    []event.Neighbour{{Name: event.NodeThreads, WaitPercent: groups.SystemPercent}},
		}
	}
	add(event.TypeCPUStarvation, values{"runqueue_wait_percent": 70, "wait_is_harmless": 1})

	for _, scope := range []string{"at_own_memory_limit", "at_parent_memory_limit", "node_short_of_memory", "unknown"} {
		add(event.TypeMemoryPressure, values{"oom_kills": 1, "working_set_bytes": 1e8, "memory_limit_bytes": 1e9, scope: 1})
	}

	add(event.TypeNetworkIssue, values{"retransmit_percent": 30, "accept_overflow_percent": 30, "refused_percent": 30})
	for _, reason := range []string{"socket_rcvbuff", "netfilter_drop", "qdisc_drop"} {
		add(event.TypeNetworkIssue, values{"drop_percent": 30, "drops_" + reason: 100})
	}

	for name := range securityKinds() {
		add(event.TypeSecurityEvent, values{name: 1})
	}

	return all
}

func TestServicesGetNoAdviceAboutKubernetes(t *testing.T) {
	const kubernetes = `(?i)\b(pods?|nodes?|kubectl|kubelet|kubernetes|replicas|securityContext|NetworkPolicies|CPU request)\b|node_`

	for _, s := range signalsWithEveryAdvice() {
		s.CgroupPath = "/system.slice/web.service"
		a := adviceOn(s)

		assert.NotEmpty(t, actions(t, a), a.Insights)
		assert.NotContains(t, actions(t, a), ReviewResourceRequests)
		assert.NotRegexp(t, kubernetes, fmt.Sprint(a.Insights, a.Recommendations))
	}

	start := Birth(&event.Birth{
		DurationNs: 1e9, SharedSyscalls: new(uint64(9)), SharedBy: new(uint64(2)),
		Containers: []event.BirthContainer{{Name: "box", ContainerID: "box", CreatedMs: new(0.0), EntrypointMs: new(1000.0)}},
	}, false)
	assert.Len(t, start.Insights, 3)
	assert.NotRegexp(t, kubernetes, fmt.Sprint(start.Insights))
}
