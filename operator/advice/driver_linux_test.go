package advice

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/whisper"
)

// A driver's module stays critical until the user adds the rule from the finding or the runbook. That rule
// allows nothing else.
func TestDriverGetsItsRuleForTheAllowFile(t *testing.T) {
	type events = [bpf.SecurityEvents]bool
	findRule := regexp.MustCompile(`\{namespaces: .*\}`).FindString
	runbook, err := os.ReadFile("../../rules/runbooks/KernelGossipHostTampering.md")
	require.NoError(t, err)
	defaults, err := whisper.ParseAllowlist(nil)
	require.NoError(t, err)

	for _, namespace := range []string{"openebs", "null"} {
		assert.Equal(t, events{}, defaults.Events(namespace, nil))
		a := adviceOnSecurityEvent(event.Head{Namespace: namespace}, "module_load")
		assert.Equal(t, Critical, a.Severity)

		rule := findRule(a.Recommendations[0].Reason)
		assert.Equal(t, strings.ReplaceAll(findRule(string(runbook)), "NAMESPACE", namespace), rule)

		list, err := whisper.ParseAllowlist([]byte("rules:\n  - " + rule))
		require.NoError(t, err)
		assert.Equal(t, events{bpf.SecurityModuleLoad: true}, list.Events(namespace, nil))
		assert.Equal(t, events{}, list.Events("shop", nil))
	}

	for name, a := range map[string]Advice{
		"another kind of tampering": adviceOnSecurityEvent(event.Head{Namespace: "openebs"}, "core_pattern_write"),
		"outside of a pod":          adviceOnSecurityEvent(event.Head{Namespace: "kernel-gossip", CgroupPath: "/box"}, "module_load"),
	} {
		assert.Empty(t, findRule(a.Recommendations[0].Reason), name)
	}
}

func adviceOnSecurityEvent(head event.Head, name string) Advice {
	head.Type = event.TypeSecurityEvent
	return For(Of(event.Signal{Head: head, Values: map[string]float64{name: 1}}))
}

func TestThrottlingDoesNotExplainTampering(t *testing.T) {
	var f Finding
	f.AlertName = tamperingAlert
	f.Evidence.ThrottlePercentage = new(90.0)

	assert.Equal(t, event.TypeSecurityEvent, Explaining(f))
}
