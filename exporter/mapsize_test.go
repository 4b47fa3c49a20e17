package exporter

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestMapsHaveRoomForAFullNode(t *testing.T) {
	assert.Equal(t, 1024, groupsForNode(0, 30), "outside Kubernetes")
	assert.Equal(t, 1024, groupsForNode(110, 30), "the kubelet's default")
	assert.Equal(t, 3076, groupsForNode(737, 30), "a large node that is still empty")
	assert.Equal(t, 3125, groupsForNode(0, 2500), "a crowded host")
}

// flakyNodes returns its errors in turn, and then a node with room for 250 pods.
type flakyNodes struct{ errs []error }

func (n *flakyNodes) Get(context.Context, string, metav1.GetOptions) (*corev1.Node, error) {
	if len(n.errs) > 0 {
		err := n.errs[0]
		n.errs = n.errs[1:]
		return nil, err
	}
	return &corev1.Node{Status: corev1.NodeStatus{Capacity: corev1.ResourceList{corev1.ResourcePods: resource.MustParse("250")}}}, nil
}

func TestPodCapacity(t *testing.T) {
	refused := errors.New("connection refused")
	for name, c := range map[string]struct {
		errs []error
		want int
	}{
		"reachable":   {nil, 250},
		"late route":  {[]error{refused, refused}, 250},
		"unreachable": {[]error{refused, refused, refused, refused, refused, refused}, 0},
		"forbidden":   {[]error{apierrors.NewForbidden(corev1.Resource("nodes"), "node-1", refused)}, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			var log strings.Builder
			o := &options{node: "node-1", log: slog.New(slog.NewTextHandler(&log, nil))}
			assert.Equal(t, c.want, o.readPodCapacity(t.Context(), &flakyNodes{c.errs}), name)
			assert.Equal(t, c.want == 0, strings.Contains(log.String(), "--bpf.max-cgroups"), name)
		})
	}
}
