package store

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
)

func TestFindingsHideThePodsOfOtherNamespaces(t *testing.T) {
	waiting := func(neighbor string) event.Signal {
		s := event.Signal{Head: throttled(noon()).Head, Source: event.SourceEBPF, Values: map[string]float64{"runqueue_wait_percent": 80}}
		s.Type = event.TypeCPUStarvation
		s.Contention.CPUTakenBy = []event.Neighbour{{Name: neighbor, WaitPercent: 60}}
		s.Contention.CPUWaitGroups = &event.WaitGroups{PodsPercent: 90}
		return s
	}
	killed := func(sender string) event.Signal {
		s := event.Signal{Head: throttled(noon()).Head, Source: event.SourceEBPF, Values: map[string]float64{"exit_code": 137, "signal": 9}}
		s.Type = event.TypeContainerRestart
		s.Process = &event.Process{Event: "kill", Comm: "sh", Detail: sender}
		return s
	}

	for kind, report := range map[string]func(string) event.Signal{"waiting": waiting, "killed": killed} {
		for name, want := range map[string]string{
			"bank/vault-0/app":    "a pod in another namespace",
			"shop2/vault-0":       "a pod in another namespace",
			"shop/reports-0/app":  "shop/reports-0/app",
			"/system.slice/agent": "/system.slice/agent",
		} {
			t.Run(kind+" "+name, func(t *testing.T) {
				b := inDirectory(t)
				stored, err := json.Marshal(b.send(report(name)))
				require.NoError(t, err)
				events := b.takeEvents()
				require.Len(t, events, 1)

				for _, text := range []string{string(stored), events[0]} {
					assert.Contains(t, text, want)
					assert.NotContains(t, text, "vault")
				}
			})
		}
	}
}

func TestUnverifiedLimitsAreMarked(t *testing.T) {
	for _, unverified := range []bool{true, false} {
		b := inDirectory(t)
		pod := throttled(noon())
		pod.Unverified = unverified
		memory := event.Signal{Head: pod.Head, Source: pod.Source, Sender: pod.Sender, Values: map[string]float64{"oom_kills": 1, "memory_limit_bytes": 1 << 28, "working_set_bytes": 1 << 28}}
		memory.Type = event.TypeMemoryPressure

		columns := []string{b.send(pod).Status.Columns.SetTo, b.send(memory).Status.Columns.SetTo}
		events := b.takeEvents()
		require.Len(t, events, 2)

		for _, text := range append(columns, events...) {
			require.NotEmpty(t, text)
			if unverified {
				assert.Regexp(t, `^\w+ \(not verified\)$|^\w+ \w+ Not verified: `, text)
			} else {
				assert.NotContains(t, text, "verified")
			}
		}
	}
}
