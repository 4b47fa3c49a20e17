package store

import (
	"testing"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/kernel-gossip/kernel-gossip/event"
)

func TestAnAlertWithoutARecordHasItsWorkload(t *testing.T) {
	parent := metav1.OwnerReference{APIVersion: "apps/v1", Kind: "StatefulSet", Name: "web", Controller: new(true)}
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web-0", OwnerReferences: []metav1.OwnerReference{parent}}}
	b := inCluster(t, interceptor.Funcs{}, pod)

	s := event.Signal{Head: throttled(noon()).Head, Source: event.SourceAlertmanager, Alert: &event.Alert{Name: "Slow"}}
	s.Type = event.TypeAlert

	assert.Equal(t, "statefulset/web", b.send(s).Spec.Workload)
}
