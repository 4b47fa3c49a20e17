package advice

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
)

func TestSecurity(t *testing.T) {
	for name, tc := range map[string]struct {
		values   map[string]float64
		severity Severity
		insight  string
		actions  []string
	}{
		"a module": {map[string]float64{"module_load": 2}, Critical, "The container loaded a kernel module, or tried to (module_load, 2 times)",
			[]string{InvestigateProcess, RunUnprivileged, DropCapabilities, AllowExpectedSecurityEvent}},
		"a namespace": {map[string]float64{"unshare": 1, "setns": 0}, Info, "The container created namespaces, or tried to (unshare, 1 time)",
			[]string{InvestigateProcess, ApplySeccompProfile, AllowExpectedSecurityEvent}},
		"tracing": {map[string]float64{"ptrace": 1}, Warning, "The container traced a process, or tried to (ptrace, 1 time)",
			[]string{InvestigateProcess, DropCapabilities, AllowExpectedSecurityEvent}},
		"the worst event sets the severity, and advice is not repeated": {map[string]float64{"mount": 1, "setns": 3, "core_pattern_write": 1}, Critical, "The container opened core_pattern for writing, or tried to (core_pattern_write, 1 time)",
			[]string{InvestigateProcess, RunUnprivileged, DropCapabilities, ApplySeccompProfile, AllowExpectedSecurityEvent}},
		"a dropped program": {map[string]float64{"exec_outside_image": 1}, Warning, "The container executed a file that is not in its image, or tried to (exec_outside_image, 1 time)",
			[]string{InvestigateProcess, ReadOnlyRootFilesystem, AllowExpectedSecurityEvent}},
		"sudo": {map[string]float64{"privilege_gain": 1}, Warning, "The container gained privileges, or tried to (privilege_gain, 1 time)",
			[]string{InvestigateProcess, DisallowPrivilegeGain, AllowExpectedSecurityEvent}},
		"an unknown event is reported by name": {map[string]float64{"shell_exec": 1}, Warning, "Security event: shell exec 1", nil},
	} {
		t.Run(name, func(t *testing.T) {
			a := adviceOnValues(event.TypeSecurityEvent, tc.values)
			assert.Equal(t, tc.severity, a.Severity)
			assert.Equal(t, tc.insight, a.Insights[0])
			assert.Equal(t, tc.actions, actions(t, a))
		})
	}
}

func TestSecurityReportsTheProcess(t *testing.T) {
	pid, uid := uint64(123), uint64(0)
	a := adviceOn(event.Signal{Head: event.Head{Type: event.TypeSecurityEvent}, Values: map[string]float64{"mount": 1, "period_seconds": 12}, Process: &event.Process{
		Event: "mount", Binary: "/usr/bin/mount", Comm: "mount", PID: &pid, UID: &uid, Ancestry: []string{"sh", "init"}, Detail: "none on /mnt",
	}})
	assert.Equal(t, []string{
		"Suspicious activity was detected during a window of 12 s", "The container mounted a filesystem, or tried to (mount, 1 time)",
		"The last mount event was caused by /usr/bin/mount (mount, pid 123, uid 0), child of sh, child of init: none on /mnt",
	}, a.Insights)
	assert.Equal(t, "mount", a.Recommendations[0].SuggestedValue)

	a = adviceOn(event.Signal{Head: event.Head{Type: event.TypeSecurityEvent}, Values: map[string]float64{"mount": 1}, Process: &event.Process{
		Event: "mount", Comm: strings.Repeat("ü", 40), Detail: strings.Repeat("x", 2000),
	}})
	for _, i := range a.Insights {
		assert.LessOrEqual(t, len(i), 1024)
	}
	assert.Contains(t, a.Insights[1], "The last mount event was caused by a process (ü")
	assert.LessOrEqual(t, len(a.Recommendations[0].SuggestedValue), 64)
}

func TestEveryKindIsBounded(t *testing.T) {
	all := map[string]float64{"period_seconds": 60}
	for event := range securityKinds() {
		all[event] = 1
	}
	a := adviceOn(event.Signal{Head: event.Head{Type: event.TypeSecurityEvent}, Values: all, Process: &event.Process{Event: "mount"}})
	assert.LessOrEqual(t, len(a.Insights), 16)
	assert.LessOrEqual(t, len(a.Recommendations), 16)
	assert.Equal(t, Critical, securityKinds()["module_load"].severity)
	assert.Equal(t, Warning, securityKinds()["setns"].severity)
}
