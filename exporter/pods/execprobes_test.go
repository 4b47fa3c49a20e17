package pods

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
)

func TestOnlyRunningExecProbesAreListed(t *testing.T) {
	exec := corev1.ProbeHandler{Exec: &corev1.ExecAction{}}
	c := &corev1.Container{
		StartupProbe:   &corev1.Probe{ProbeHandler: exec, PeriodSeconds: 2},
		LivenessProbe:  &corev1.Probe{ProbeHandler: exec},
		ReadinessProbe: &corev1.Probe{ProbeHandler: corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{}}},
	}

	assert.Equal(t, []ExecProbe{{"startup", 2 * time.Second}}, listExecProbes(c, false))
	assert.Equal(t, []ExecProbe{{"liveness", 10 * time.Second}}, listExecProbes(c, true))
}
