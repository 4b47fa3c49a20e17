package advice

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
)

func TestAnUnknownLimitIsNotRaised(t *testing.T) {
	s := event.Signal{
		Head: event.Head{Type: event.TypeCPUThrottle, CgroupPath: "/system.slice/web.service"},
		CPU:  &event.CPU{ThrottlePercentage: 40, RecommendedCPULimit: new(0.2)},
	}
	assert.Equal(t, []Recommendation{{
		Action: IncreaseCPULimits, Confidence: Low, Reason: "The current limit is not known. If it is below 200m, raise it to 200m.",
	}}, For(Of(s)).Recommendations)

	s.CPU.CPULimit = new(0.25)
	assert.Empty(t, For(Of(s)).Recommendations)

	s.CPU.CPULimit = new(0.1)
	raise := For(Of(s)).Recommendations
	require.Len(t, raise, 1)
	assert.Equal(t, "systemctl set-property web.service CPUQuota=20%", raise[0].Command)
}

func TestAnAlertAboutAServiceMentionsNoPod(t *testing.T) {
	for name, want := range map[string]Severity{"KernelGossipShortOfMemory": Warning, "KernelGossipHostTampering": Warning, "HighLatency": Info} {
		a := For(Of(event.Signal{Head: event.Head{Type: event.TypeAlert, CgroupPath: "/system.slice/web.service"}, Alert: &event.Alert{Name: name}}))
		assert.Equal(t, want, a.Severity, name)
		require.Len(t, a.Insights, 1)
		assert.Contains(t, a.Insights[0], name+" is firing for /system.slice/web.service")
		assert.NotContains(t, a.Insights[0], "pod")
	}
}
