package apiserver

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// AddExporterPod creates the pod by which the plugin recognizes that a node is measured. No kubelet runs the pod.
func AddExporterPod(ctx context.Context, api client.Client, node string) error {
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: metav1.NamespaceSystem,
			Name:      "exporter-" + node,
			Labels:    map[string]string{"app.kubernetes.io/name": "kernel-gossip-exporter"},
		},
		Spec: corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Name: "exporter", Image: "exporter"}}},
	}
	if err := api.Create(ctx, pod); err != nil {
		return fmt.Errorf("creating the exporter's pod: %w", err)
	}

	pod.Status.Phase = corev1.PodRunning
	return api.Status().Update(ctx, pod)
}
