package store

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

// living returns the mirror pod of a static pod, which has both a UID and a config hash.
func living() *corev1.Pod {
	return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web-0", UID: "living", Annotations: map[string]string{owner.ConfigHash: "hash"}}}
}

func TestSpecAndStatusAreWritten(t *testing.T) {
	b := inCluster(t, interceptor.Funcs{})
	require.NoError(t, b.cluster.Ready(t.Context()))
	w := b.send(throttled(noon()), throttled(noon()))
	assert.Equal(t, map[string]string{finding.LabelSignal: "cpu_throttle", finding.LabelManagedBy: finding.ManagedBy}, w.Labels)
	assert.EqualValues(t, 1, b.writes("spec"), "the same spec is not written again")
	assert.EqualValues(t, 2, b.writes("status"))
}

func TestOwnersAndPodsWithTheSameName(t *testing.T) {
	send := func(pod, uid string) *v1alpha1.KernelWhisper {
		s := about(pod)
		s.PodUID = uid
		return inCluster(t, interceptor.Funcs{}, living()).send(s)
	}
	for _, uid := range []string{"living", "hash", ""} {
		w := send("web-0", uid)
		assert.Equal(t, "living", w.Spec.PodUID, uid)
		assert.Equal(t, []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: "web-0", UID: "living"}}, w.OwnerReferences, uid)
	}
	assert.Nil(t, send("web-0", "dead"), "a deleted pod with the name of an existing pod")
	assert.Nil(t, send("deleted", "dead"))
	w := send("unknown", "")
	assert.Empty(t, w.Spec.PodUID)
	assert.Empty(t, w.OwnerReferences)
}

// If an alert's rule looks back five minutes, the alert keeps firing for five minutes after its pod
// was deleted.
func TestAlertOutlivesItsPod(t *testing.T) {
	b := inCluster(t, interceptor.Funcs{}, living())
	b.opts.HostNamespace = "hosts"
	assert.NotNil(t, b.send(from(event.SourceAlertmanager, about("web-0"))))
	require.ErrorIs(t, b.Accept(t.Context(), from(event.SourceAlertmanager, about("deleted"))), event.ErrIgnored)
	assert.Len(t, b.names(v1alpha1.KernelWhisperKind), 1)
	assert.NotNil(t, b.send(from(event.SourceAlertmanager, in("hosts", about("docker-service")))), "a cgroup of the host has no pod")
}

// No report is lost or counted twice, whichever write conflicts with another replica.
func TestConflictsAreRetried(t *testing.T) {
	conflict := apierrors.NewConflict(schema.GroupResource{Resource: "kernelwhispers"}, "web-0-kw", errors.New("changed"))
	missing := apierrors.NewNotFound(schema.GroupResource{Group: v1alpha1.Group, Resource: "kernelwhispers"}, "web-0-kw")
	for name, fault := range map[string]error{"it changed": conflict, "it was deleted": missing} {
		t.Run(name, func(t *testing.T) {
			left := 3
			b := inCluster(t, interceptor.Funcs{
				SubResourceApply: func(ctx context.Context, c client.Client, sub string, obj runtime.ApplyConfiguration, opts ...client.SubResourceApplyOption) error {
					if left--; left >= 0 {
						return fault
					}
					return c.SubResource(sub).Apply(ctx, obj, opts...)
				},
			})
			b.send(throttled(noon()))
			assert.EqualValues(t, 1, b.whisper("web-0-kw").Status.Occurrences)
			assert.EqualValues(t, 3, testutil.ToFloat64(b.opts.Metrics.conflict))
		})
	}
}

// If the exporter reports a new container, the store reads only the pod, because the cache shows
// that the container has no KernelWhisper.
func TestCacheAvoidsReads(t *testing.T) {
	sidecar := &v1alpha1.KernelWhisper{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web-0-kw"},
		Spec:       v1alpha1.KernelWhisperSpec{SignalType: "cpu_throttle", PodName: "web-0", ContainerName: "sidecar"},
	}
	for name, c := range map[string]struct {
		there  []client.Object
		source event.Source
		reads  int
		name   string
	}{
		"new":                        {[]client.Object{living()}, event.SourceEBPF, 1, "web-0-kw"},
		"its first name is taken":    {[]client.Object{living(), sidecar}, event.SourceEBPF, 4, "web-0-app-kw"},
		"reported by another source": {[]client.Object{living()}, event.SourcePixie, 4, "web-0-kw"},
	} {
		t.Run(name, func(t *testing.T) {
			reads := 0
			b := inCluster(t, interceptor.Funcs{
				Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
					reads++
					return c.Get(ctx, key, obj, opts...)
				},
			}, c.there...)
			defer b.cluster.UseCache(inCluster(t, interceptor.Funcs{}, c.there...).cluster.client)()
			require.NoError(t, b.Accept(t.Context(), from(c.source, throttled(noon()))))
			assert.Equal(t, c.reads, reads)
			w := b.whisper(c.name)
			assert.Equal(t, "living", w.Spec.PodUID)
			assert.Len(t, w.OwnerReferences, 1)
		})
	}
}

func TestStaleCache(t *testing.T) {
	taken := false
	b := inCluster(t, interceptor.Funcs{
		Apply: func(ctx context.Context, c client.WithWatch, obj runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			if taken {
				taken = false
				return invalidField("containerName", "is immutable")
			}
			return c.Apply(ctx, obj, opts...)
		},
	})
	defer b.cluster.UseCache(inCluster(t, interceptor.Funcs{}).cluster.client)()

	w := b.send(throttled(noon()), throttled(noon().Add(time.Second)))
	assert.EqualValues(t, 2, w.Status.Occurrences)
	assert.Len(t, b.takeEvents(), 1, "the change is reported once")

	w.Spec.ContainerName = "sidecar"
	require.NoError(t, b.cluster.client.Update(t.Context(), w))
	taken = true
	b.send(throttled(noon()))
	assert.Equal(t, "sidecar", b.whisper("web-0-kw").Spec.ContainerName)
	assert.Equal(t, "app", b.whisper("web-0-app-kw").Spec.ContainerName)
}

// The API server's response determines whether the sender should retry, and which instructions
// are logged.
func TestFaults(t *testing.T) {
	whispers := schema.GroupResource{Group: v1alpha1.Group, Resource: "kernelwhispers"}
	for name, c := range map[string]struct {
		fault   error
		invalid bool // whether the signal can never be stored
		field   string
		says    string
	}{
		"no CRDs":                      {fault: &meta.NoKindMatchError{GroupKind: schema.GroupKind{Kind: "KernelWhisper"}}, says: "kubectl apply --server-side -f deploy/crds/"},
		"no CRDs, by the server":       {fault: apierrors.NewNotFound(whispers, ""), says: "kubectl apply --server-side -f deploy/crds/"},
		"no such namespace":            {fault: apierrors.NewNotFound(schema.GroupResource{Resource: "namespaces"}, "shop"), invalid: true, field: "namespace", says: "namespace shop does not exist"},
		"a terminating namespace":      {fault: terminating(), invalid: true, field: "namespace", says: "is being deleted"},
		"rejected by the CRD":          {fault: invalidField("nodeName", "too long"), invalid: true, field: "spec.nodeName", says: "the API server rejected the object"},
		"too large":                    {fault: apierrors.NewRequestEntityTooLargeError("etcd: request is too large"), invalid: true, says: "too large for the API server"},
		"no permission":                {fault: apierrors.NewForbidden(whispers, "web-0-kw", errors.New("no")), says: "deploy/manifests/operator-rbac.yaml"},
		"an unreachable server":        {fault: errors.New("dial tcp: connection refused"), says: "connection refused"},
		"a server that is busy":        {fault: apierrors.NewTooManyRequests("later", 1), says: "later"},
		"a server that times out":      {fault: apierrors.NewTimeoutError("slow", 1), says: "slow"},
		"a response without a message": {fault: &apierrors.StatusError{ErrStatus: metav1.Status{Reason: metav1.StatusReasonInternalError, Code: http.StatusInternalServerError}}, says: ""},
	} {
		t.Run(name, func(t *testing.T) {
			b := inCluster(t, interceptor.Funcs{
				Apply: func(context.Context, client.WithWatch, runtime.ApplyConfiguration, ...client.ApplyOption) error {
					return c.fault
				},
			})
			err := b.Accept(t.Context(), throttled(noon()))
			require.Error(t, err)
			assert.ErrorContains(t, err, c.says)
			assert.NotErrorIs(t, err, event.ErrCapacity)
			invalid, is := errors.AsType[*event.InvalidError](err)
			require.Equal(t, c.invalid, is, "%v", err)
			if is {
				assert.Equal(t, c.field, invalid.Field)
			}
		})
	}
}

func terminating() error {
	err := apierrors.NewForbidden(schema.GroupResource{Resource: "kernelwhispers"}, "web-0-kw", errors.New("unable to create new content"))
	err.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: corev1.NamespaceTerminatingCause}}
	return err
}

func TestReadErrors(t *testing.T) {
	away := errors.New("dial tcp: connection refused")
	for kind, says := range map[string]string{"Pod": "reading pod shop/web-0", "KernelWhisper": "reading KernelWhisper shop/web-0-kw", "": "counting existing objects"} {
		b := inCluster(t, interceptor.Funcs{
			Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
				if kindOf(obj) == kind {
					return away
				}
				return c.Get(ctx, key, obj, opts...)
			},
			List: func(context.Context, client.WithWatch, client.ObjectList, ...client.ListOption) error { return away },
		})
		b.opts.Limits.Total = 1
		err := b.Accept(t.Context(), throttled(noon()))
		require.ErrorIs(t, err, away)
		assert.ErrorContains(t, err, says)
		assert.EqualValues(t, 1, b.signals("failed"))
		assert.ErrorIs(t, b.cluster.Ready(t.Context()), away)
	}
}

// An alert does not include the pod's resources, so the store reads them to build the commands.
func TestThePodsResourcesAreRead(t *testing.T) {
	pod := living()
	pod.Annotations = nil // a static pod gets no command
	limited := corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("500m")}}
	pod.Spec.Containers = []corev1.Container{{Name: "app", Resources: limited}}
	pod.Spec.InitContainers = []corev1.Container{{Name: "proxy", RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}}
	pod.Status.QOSClass = corev1.PodQOSBurstable
	b := inCluster(t, interceptor.Funcs{}, pod)
	s := from(event.SourceAlertmanager, throttled(noon()))
	w := b.send(s)
	assert.Equal(t, "Burstable", w.Spec.Evidence.QOSClass)
	assert.Equal(t, new(0.5), w.Spec.Evidence.CPURequestCores)
	assert.Contains(t, w.Status.Recommendations[0].Command, `"containers"`)
	s.ContainerName = "proxy"
	w = b.send(s)
	assert.True(t, w.Spec.Evidence.Sidecar)
	assert.Contains(t, w.Status.Recommendations[0].Command, `"initContainers"`)
}

// invalidField returns the error with which the CRD's validation rules reject a field of the spec.
func invalidField(name, problem string) error {
	return apierrors.NewInvalid(schema.GroupKind{Kind: v1alpha1.KernelWhisperKind}, "web-0-kw", field.ErrorList{field.Invalid(field.NewPath("spec", name), nil, problem)})
}

func TestFindingsOfACluster(t *testing.T) {
	workload := &v1alpha1.WorkloadWhisper{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "deployment.web.app"}}
	b := inCluster(t, interceptor.Funcs{}, workload)
	_, err := b.Findings(t.Context())
	require.ErrorIs(t, err, ErrNotRead)
	shortly, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	require.ErrorIs(t, b.cluster.AwaitCache(shortly), context.DeadlineExceeded)

	b.send(about("a"))
	defer b.cluster.UseCache(b.cluster.client)()
	require.NoError(t, b.cluster.AwaitCache(t.Context()))
	f, err := b.Findings(t.Context())
	require.NoError(t, err)
	require.Len(t, f.Whispers, 1)
	assert.Equal(t, "a-kw", f.Whispers[0].Name)
	assert.Len(t, f.Workloads, 1)
}
