package source

import (
	"testing"

	"github.com/stretchr/testify/assert"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kernel-gossip/kernel-gossip/internal/installation"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

func TestWhatIsAGap(t *testing.T) {
	limited := corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("200m")}}
	windows := map[string]string{corev1.LabelOSStable: "windows"}
	markedUnready := []corev1.PodCondition{{Type: corev1.ContainersReady, Status: corev1.ConditionTrue}, {Type: corev1.PodReady, Status: corev1.ConditionFalse}}
	waiting := func(reason string) []corev1.ContainerStatus {
		return []corev1.ContainerStatus{{Name: "app", State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}}}
	}

	for name, c := range map[string]struct {
		change func(*corev1.Pod, *corev1.Node)
		isGap  bool
	}{
		"limit":              {func(*corev1.Pod, *corev1.Node) {}, true},
		"no limit":           {func(p *corev1.Pod, _ *corev1.Node) { p.Spec.Containers[0].Resources.Limits = nil }, false},
		"pending":            {func(p *corev1.Pod, _ *corev1.Node) { p.Status.Phase = corev1.PodPending }, false},
		"completed":          {func(p *corev1.Pod, _ *corev1.Node) { p.Status.Phase = corev1.PodSucceeded }, false},
		"no image":           {func(p *corev1.Pod, _ *corev1.Node) { p.Status.ContainerStatuses = waiting("ImagePullBackOff") }, false},
		"crash loop":         {func(p *corev1.Pod, _ *corev1.Node) { p.Status.ContainerStatuses = waiting("CrashLoopBackOff") }, true},
		"Windows node":       {func(_ *corev1.Pod, n *corev1.Node) { n.Labels = windows }, false},
		"Windows selector":   {func(p *corev1.Pod, _ *corev1.Node) { p.Spec.NodeSelector = windows }, false},
		"Windows pod":        {func(p *corev1.Pod, _ *corev1.Node) { p.Spec.OS = &corev1.PodOS{Name: corev1.Windows} }, false},
		"pod of a lost node": {func(p *corev1.Pod, _ *corev1.Node) { p.Status.Conditions = markedUnready }, false},
		"stopped node": {func(_ *corev1.Pod, n *corev1.Node) {
			n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown}}
		}, false},
		"readiness gate": {func(p *corev1.Pod, _ *corev1.Node) {
			p.Status.Conditions = markedUnready
			p.Spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: "load-balancer"}}
		}, true},
		"pod-level limit": {func(p *corev1.Pod, _ *corev1.Node) {
			p.Spec.Containers[0].Resources.Limits = nil
			p.Spec.Resources = &limited
		}, true},
	} {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "bare"}}
		pod := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"},
			Spec:       corev1.PodSpec{NodeName: node.Name, Containers: []corev1.Container{{Name: "app", Resources: limited}}},
			Status:     corev1.PodStatus{Phase: corev1.PodRunning},
		}
		c.change(pod, node)
		api := fake.NewClientBuilder().WithObjects(pod, node).Build()
		p := parts{exporters: map[string]*corev1.Pod{"covered": {}}}
		shown := []*Workload{{Summary: summary.Summary{Namespace: "shop", Kind: "Pod", Name: "web"}}}

		for command, v := range map[string]Coverage{
			"-A":   (&Cluster{API: api}).coverageOfList(t.Context(), p, findings{}, nil),
			"-n":   (&Cluster{API: api, Namespace: "shop"}).coverageOfList(t.Context(), p, findings{}, nil),
			"show": (&Cluster{API: api}).coverageOfWorkload(t.Context(), p, shown),
		} {
			assert.Equal(t, c.isGap, v.String() != "", "%s: %s: %s", name, command, v)
		}
	}
}

func TestAnUnscrapedExporterIsReportedButIsNoGap(t *testing.T) {
	p := parts{exporters: map[string]*corev1.Pod{"n1": {ObjectMeta: metav1.ObjectMeta{UID: "a"}}, "n2": {ObjectMeta: metav1.ObjectMeta{UID: "b"}}}}
	assert.Empty(t, Coverage{parts: p}.String())

	p.faults = installation.Faults{"b": installation.Unscraped, "replaced": installation.Unscraped}
	assert.Equal(t, "Nothing scrapes the exporter on 1 node (n2), so no alert fires for the pods there. The exporter's `doctor` shows the fix.", Coverage{parts: p}.String())
	assert.Empty(t, p.faultOn("n2"))
}

func TestFindOperatorNamespace(t *testing.T) {
	own := metav1.ObjectMeta{Namespace: "monitoring", Name: installation.LeaseName, Labels: map[string]string{nameLabel: operatorName}}
	for _, o := range []client.Object{&coordinationv1.Lease{ObjectMeta: own}, &corev1.Pod{ObjectMeta: own}} {
		c := &Cluster{API: fake.NewClientBuilder().WithObjects(o).Build()}
		assert.Equal(t, "monitoring", c.findOperatorNamespace(t.Context()))
	}

	err := Operator{Namespace: defaultNamespace}.explainForwardError(`Error from server (NotFound): namespaces "kernel-gossip" not found`)
	assert.ErrorContains(t, err, "set --operator-namespace")
}
