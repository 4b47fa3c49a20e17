package source

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

// The status of a crash loop has no running container, so it does not show whether the kubelet can resize the pod.
func TestOldClusterCannotResizeACrashLoop(t *testing.T) {
	limits := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m")}
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Resources: corev1.ResourceRequirements{Limits: limits}}}},
		Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{
			{Name: "app", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}},
		}},
	}

	for gitVersion, obstacle := range map[string]string{
		"v1.32.9-eks-113cf36": "Kubernetes before 1.33 can't resize a running pod, so change the pod template.",
		"v1.33.0":             "",
	} {
		c := Cluster{API: fake.NewClientBuilder().WithObjects(pod).Build(), Get: func(_ context.Context, path string) (io.ReadCloser, error) {
			assert.Equal(t, "/version", path)
			return io.NopCloser(strings.NewReader(fmt.Sprintf(`{"gitVersion": %q}`, gitVersion))), nil
		}}

		resizable, err := c.LiveReader().readResizable(t.Context(), nil, "shop", "web", "app")
		require.NoError(t, err)
		assert.Equal(t, obstacle, resizable.Obstacle, gitVersion)
	}
}
