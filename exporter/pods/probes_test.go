package pods

import (
	"testing"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

func TestProbesPerSecond(t *testing.T) {
	type container = corev1.Container
	everySecond := func(h corev1.ProbeHandler) *corev1.Probe { return &corev1.Probe{PeriodSeconds: 1, ProbeHandler: h} }
	http := func(port string) *corev1.Probe {
		return everySecond(corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Port: intstr.Parse(port)}})
	}
	tcp := everySecond(corev1.ProbeHandler{TCPSocket: &corev1.TCPSocketAction{Port: intstr.FromInt32(80)}})
	grpc := everySecond(corev1.ProbeHandler{GRPC: &corev1.GRPCAction{Port: 80}})
	exec := everySecond(corev1.ProbeHandler{Exec: &corev1.ExecAction{}})
	ports := []corev1.ContainerPort{{Name: "http", ContainerPort: 80}}

	for name, c := range map[string]struct {
		receiver, other  container
		isSidecar        bool // of the receiver
		direct, indirect float64
	}{
		"no probe":               {},
		"both probes":            {receiver: container{LivenessProbe: http("80"), ReadinessProbe: exec}, direct: 2},
		"the default period":     {receiver: container{LivenessProbe: &corev1.Probe{ProbeHandler: grpc.ProbeHandler}}, direct: 0.1},
		"TCP and startup probes": {receiver: container{LivenessProbe: tcp, StartupProbe: http("80")}},

		"a sidecar's own port":        {other: container{Ports: ports, ReadinessProbe: http("80")}, indirect: 1},
		"a sidecar's undeclared port": {other: container{ReadinessProbe: http("80")}, indirect: 1},
		"the application's gRPC port": {isSidecar: true, other: container{Ports: ports, ReadinessProbe: grpc}, indirect: 1},
		"the application's command":   {isSidecar: true, other: container{ReadinessProbe: exec}, indirect: 1},
		"two ports with the same name": {
			receiver: container{Ports: []corev1.ContainerPort{{Name: "http", ContainerPort: 81}}},
			other:    container{Ports: ports, ReadinessProbe: http("http")}, indirect: 1,
		},

		"a backend is probed at a declared port": {receiver: container{Ports: ports}, other: container{ReadinessProbe: http("80")}, direct: 1},
		"both containers probe one port":         {receiver: container{LivenessProbe: tcp}, other: container{ReadinessProbe: http("80")}, direct: 1},
		"a mesh rewrites the probe":              {isSidecar: true, other: container{Ports: ports, ReadinessProbe: http("15020")}, direct: 1},
		"a mesh redirects the port":              {receiver: container{Name: "linkerd-proxy"}, other: container{Ports: ports, ReadinessProbe: http("80")}, direct: 1},
	} {
		c.other.Name = "other"
		spec := corev1.PodSpec{Containers: []container{c.receiver}, InitContainers: []container{c.other}}
		if c.isSidecar {
			spec = corev1.PodSpec{Containers: []container{c.other, c.receiver}}
		}

		all, indirect := probesPerSecond(&corev1.Pod{Spec: spec}, c.receiver)
		assert.InDelta(t, c.direct, all-indirect, 1e-9, name)
		assert.InDelta(t, c.indirect, indirect, 1e-9, name)
	}
}
