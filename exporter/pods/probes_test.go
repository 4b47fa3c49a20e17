package pods

import (
	"testing"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
)

func TestProbesPerSecond(t *testing.T) {
	http := func(period int32) *corev1.Probe {
		return &corev1.Probe{PeriodSeconds: period, ProbeHandler: corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{}}}
	}
	tcp := &corev1.Probe{PeriodSeconds: 1, ProbeHandler: corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{}}}
	p := &corev1.Pod{Spec: corev1.PodSpec{
		InitContainers: []corev1.Container{{Name: "sidecar", ReadinessProbe: http(2)}},
		Containers: []corev1.Container{
			{Name: "both", LivenessProbe: http(0), ReadinessProbe: http(1)},
			{Name: "tcp", LivenessProbe: tcp, StartupProbe: http(1)},
			{Name: "none"},
		},
	}}
	assert.InDelta(t, 0.5+0.1+1, probesPerSecond(p), 1e-9)
}
