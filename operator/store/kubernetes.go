package store

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/cache"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

// The field managers besides finding.ManagerIntake, as shown by kubectl get --show-managed-fields.
const (
	ManagerStatus   = "kernel-gossip-status"
	ManagerAnalysis = "kernel-gossip-analysis"
)

const (
	// kubernetesWriters is the maximum number of concurrent writes per replica.
	kubernetesWriters = 32
	// maxNodes is the number of pods whose node is cached.
	maxNodes = 20_000
)

// Kubernetes stores signals in the API server by server-side apply. Replicas of the operator write
// concurrently. Each update therefore includes the resourceVersion that it is based on, and is
// repeated after a conflict.
//
// The object limits are checked against the objects in the API server, so concurrent writes (at
// most 32 per replica) may exceed the limits.
type Kubernetes struct {
	storage
	client    client.Client
	cache     atomic.Pointer[client.Reader] // the manager's cache of findings, which may be stale
	nodes     *cache.LRUExpireCache         // maps a pod's UID to its node
	podTeams  *cache.LRUExpireCache         // maps a pod's UID to its team
	templates *podtemplate.Reader
}

// NewKubernetes returns a store. c must read from the API server, not from a cache, and its scheme
// must include core/v1 and v1alpha1. Writes are aborted when ctx ends.
func NewKubernetes(ctx context.Context, c client.Client, opts Options) *Kubernetes {
	k := &Kubernetes{client: c, nodes: cache.NewLRUExpireCache(maxNodes), podTeams: cache.NewLRUExpireCache(maxNodes)}
	k.storage = newStorage(k, opts)
	k.templates = podtemplate.NewReader(c, k.opts.Logger)
	k.templates.TeamLabel = opts.TeamLabel
	k.templates.UseClock(cacheClock(k.opts.Now))
	k.queue = newQueue(ctx, kubernetesWriters, k.write)
	return k
}

// UseCache makes the store look up findings in a cache until the returned function is called.
func (k *Kubernetes) UseCache(whispers client.Reader) (done func()) {
	k.cache.Store(&whispers)
	return func() { k.cache.Store(nil) }
}

// AwaitCache waits until UseCache has been called. It returns an error only if ctx ends first.
func (k *Kubernetes) AwaitCache(ctx context.Context) error {
	const immediately = true
	return wait.PollUntilContextCancel(ctx, 50*time.Millisecond, immediately, func(context.Context) (bool, error) {
		return k.cache.Load() != nil, nil
	})
}

// Ready lists one object of each kind. That succeeds only if the API server is reachable, the CRDs
// are installed, and the operator may read the objects.
func (k *Kubernetes) Ready(ctx context.Context) error {
	for _, kind := range []string{v1alpha1.KernelWhisperKind, v1alpha1.PodBirthCertificateKind, v1alpha1.WorkloadWhisperKind} {
		if _, _, err := k.list(ctx, kind, "", 1); err != nil {
			return classifyError(err)
		}
	}
	return nil
}

// lookUpPod looks up the pod of a signal. If the pod is not found, the result has the UID from the
// signal.
func (k *Kubernetes) lookUpPod(ctx context.Context, s event.Signal) (finding.Pod, error) {
	key := client.ObjectKey{Namespace: s.Namespace, Name: s.PodName}
	// Read only the metadata, unless the advice needs the pod's resources, or the finding needs its workload.
	var o client.Object = &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}}
	if finding.NeedsSpec(s) || recommendsResources(s) || s.Type == event.TypeAlert {
		o = &corev1.Pod{}
	}

	err := k.client.Get(ctx, key, o)
	fullPod, _ := o.(*corev1.Pod)
	switch {
	case apierrors.IsNotFound(err):
		return finding.Pod{UID: s.PodUID, Sought: true}, nil
	case err != nil:
		return finding.Pod{}, fmt.Errorf("reading pod %s/%s: %w", s.Namespace, s.PodName, err)
	}

	found := finding.Pod{
		UID:    string(o.GetUID()),
		Sought: true,
		Exists: true,
		Hash:   o.GetAnnotations()[owner.ConfigHash],
		Team:   o.GetLabels()[k.opts.TeamLabel],
		Spec:   fullPod,
	}
	k.rememberTeam(found)

	if s.OnlyNode != "" { // The sender may report only on one node, which the caller checks.
		found.Node, err = k.nodeOf(ctx, found, key)
	}

	return found, err
}

// nodeOf returns the node that a pod runs on. The result is cached, because a pod never changes its
// node.
func (k *Kubernetes) nodeOf(ctx context.Context, p finding.Pod, key client.ObjectKey) (string, error) {
	if nodeName, ok := k.nodes.Get(p.UID); ok {
		return nodeName.(string), nil
	}

	fullPod := p.Spec
	if fullPod == nil {
		fullPod = &corev1.Pod{}
		if err := k.client.Get(ctx, key, fullPod); client.IgnoreNotFound(err) != nil {
			return "", fmt.Errorf("reading the node of pod %s: %w", key, err)
		}
	}

	if fullPod.Spec.NodeName != "" {
		k.nodes.Add(string(fullPod.UID), fullPod.Spec.NodeName, time.Hour)
	}

	return fullPod.Spec.NodeName, nil
}

func (k *Kubernetes) get(ctx context.Context, kind, namespace, name string) (client.Object, error) {
	o := newObject(kind)
	err := k.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, o)
	switch {
	case apierrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("reading %s %s/%s: %w", kind, namespace, name, err)
	}
	return o, nil
}

// knownAbsent reports whether the cache shows that no KernelWhisper has any of the names.
func (k *Kubernetes) knownAbsent(ctx context.Context, namespace string, names []string) bool {
	cache := k.cache.Load()
	if cache == nil {
		return false
	}

	for _, name := range names {
		err := (*cache).Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, &v1alpha1.KernelWhisper{})
		if !apierrors.IsNotFound(err) {
			return false
		}
	}

	return true
}

// put writes the spec if it changed, then the status. The argument old is nil for a new object.
func (k *Kubernetes) put(ctx context.Context, old, next client.Object) error {
	if old == nil || !finding.SameSpec(old, next) {
		written := newObject(kindOf(next))
		if err := k.applySpec(ctx, next, written, old == nil || finding.IsOperators(old)); err != nil {
			if old == nil && apierrors.IsInvalid(err) && strings.Contains(err.Error(), "immutable") {
				err = errStaleObject // another container took the name
			}
			return err
		}
		if st := finding.StatusOf(written); old == nil && st != nil && st.Phase != "" {
			return errStaleObject // Another writer created the object in the meantime.
		}

		next.SetUID(written.GetUID())
		next.SetResourceVersion(written.GetResourceVersion())
		next.SetGeneration(written.GetGeneration())
	}

	if finding.StatusOf(next) == nil { // Only findings have a status to write.
		return nil
	}
	finding.SetGeneration(next, k.opts.Now())
	return k.ApplyStatus(ctx, next)
}

// list returns up to limit objects, or all if limit is 0. The result more counts the omitted objects.
func (k *Kubernetes) list(ctx context.Context, kind, namespace string, limit int) (all []entry, more int, err error) {
	list := &metav1.PartialObjectMetadataList{TypeMeta: typeOf(kind + "List")}
	if err := k.client.List(ctx, list, client.InNamespace(namespace), client.Limit(limit)); err != nil {
		return nil, 0, fmt.Errorf("listing %s: %w", kind, err)
	}
	for i := range list.Items {
		all = append(all, entry{ObjectMeta: list.Items[i].ObjectMeta, since: list.Items[i].CreationTimestamp.Time})
	}
	return all, int(ptr.Deref(list.RemainingItemCount, 0)), nil
}

// Births lists the newest 5,000 PodBirthCertificates. It uses the cache if that is ready, so that a
// view of the page costs the API server nothing.
func (k *Kubernetes) Births(ctx context.Context) ([]BirthEntry, error) {
	cache := k.cache.Load()
	if cache == nil {
		return k.storage.Births(ctx)
	}

	list := &metav1.PartialObjectMetadataList{TypeMeta: typeOf(v1alpha1.PodBirthCertificateKind + "List")}
	if err := (*cache).List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("listing birth certificates: %w", err)
	}

	all := make([]BirthEntry, len(list.Items))
	for i := range list.Items {
		m := &list.Items[i]
		all[i] = BirthEntry{Namespace: m.Namespace, Pod: strings.TrimSuffix(m.Name, finding.BirthTail), Created: m.CreationTimestamp.Time}
	}
	slices.SortFunc(all, func(a, b BirthEntry) int { return b.Created.Compare(a.Created) })

	return all[:min(len(all), maxListed)], nil
}

func (*Kubernetes) isOperators(_ string, m *metav1.ObjectMeta) (bool, error) {
	return finding.IsOperators(m), nil
}

// remove deletes an object if it still has the UID in m, and the resourceVersion if m has one.
func (k *Kubernetes) remove(ctx context.Context, kind string, m *metav1.ObjectMeta) error {
	o := &metav1.PartialObjectMetadata{
		TypeMeta:   typeOf(kind),
		ObjectMeta: metav1.ObjectMeta{Namespace: m.Namespace, Name: m.Name},
	}
	preconditions := client.Preconditions{UID: &m.UID}
	if m.ResourceVersion != "" {
		preconditions.ResourceVersion = &m.ResourceVersion
	}
	if err := k.client.Delete(ctx, o, preconditions); err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("deleting %s %s/%s: %w", kind, m.Namespace, m.Name, err)
	}
	return nil
}

// applySpec writes the spec. For the operator's own objects, it adds the labels and the owner reference. If obj has a resourceVersion,
// the write fails with a conflict if the stored object has changed since that version. The API server's
// response is decoded into the argument written.
func (k *Kubernetes) applySpec(ctx context.Context, obj, written client.Object, isOperators bool) error {
	u, err := newApplyConfiguration(obj, map[string]any{"spec": finding.Part(obj, "Spec")})
	if err != nil {
		return err
	}

	manager := ManagerAnalysis
	if isOperators {
		manager = finding.ManagerIntake
		u.SetLabels(managedLabels(obj))
		u.SetOwnerReferences(managedOwners(obj))
	}

	err = k.client.Apply(ctx, client.ApplyConfigurationFromUnstructured(u), client.FieldOwner(manager), client.ForceOwnership)
	if err != nil {
		return fmt.Errorf("applying %s %s/%s: %w", u.GetKind(), u.GetNamespace(), u.GetName(), err)
	}

	k.opts.Metrics.writes.WithLabelValues("spec").Inc()
	return decode(u, written)
}

// managedLabels returns the labels that the operator sets on an object.
func managedLabels(obj client.Object) map[string]string {
	labels := map[string]string{finding.LabelManagedBy: finding.ManagedBy}
	if _, aboutWorkload := obj.(*v1alpha1.WorkloadWhisper); !aboutWorkload {
		labels[finding.LabelSignal] = obj.GetLabels()[finding.LabelSignal]
	}
	for _, key := range []string{finding.LabelUnverified, owner.TeamLabel} {
		if value, ok := obj.GetLabels()[key]; ok {
			labels[key] = value
		}
	}
	if ref := finding.ContainerIn(obj).Workload; ref.Name != "" && ref.IndexValue() != "" {
		labels[owner.IndexLabel] = ref.IndexValue()
	}

	return labels
}

// managedOwners returns the owner references that the operator sets: the workload for a
// WorkloadWhisper, and the pod for other objects.
func managedOwners(obj client.Object) []metav1.OwnerReference {
	ownerKind := "Pod"
	if w, ok := obj.(*v1alpha1.WorkloadWhisper); ok {
		ownerKind = owner.CanonicalKind(w.Spec.WorkloadKind)
	}

	owners := slices.Clone(obj.GetOwnerReferences())
	return slices.DeleteFunc(owners, func(r metav1.OwnerReference) bool { return r.Kind != ownerKind })
}

// ApplyStatus writes an object's status, unless the object changed after it was read. It updates o
// from the API server's response. A deleted object counts as a conflict.
func (k *Kubernetes) ApplyStatus(ctx context.Context, o client.Object) error {
	kind := kindOf(o)
	u, err := newApplyConfiguration(o, map[string]any{"status": finding.Part(o, "Status")})
	if err != nil {
		return err
	}

	err = k.client.Status().Apply(ctx, client.ApplyConfigurationFromUnstructured(u), client.FieldOwner(ManagerStatus), client.ForceOwnership)
	switch {
	case apierrors.IsNotFound(err):
		return fmt.Errorf("applying the status of %s %s/%s: %w: the object was deleted", kind, o.GetNamespace(), o.GetName(), errStaleObject)
	case err != nil:
		return fmt.Errorf("applying the status of %s %s/%s: %w", kind, o.GetNamespace(), o.GetName(), err)
	}

	k.opts.Metrics.writes.WithLabelValues("status").Inc()
	return decode(u, o)
}

// ApplyAnalysis adds insights and a severity to a spec that a user wrote, without changing the
// fields that the user set. It updates w from the API server's response.
func (k *Kubernetes) ApplyAnalysis(ctx context.Context, w *v1alpha1.KernelWhisper) error {
	a := finding.Advise(w)

	// A field that the user set causes a conflict, so try both fields first, and then each field alone.
	attempts := []map[string]any{
		{"insights": a.Insights, "severity": a.Severity},
		{"insights": a.Insights},
		{"severity": a.Severity},
	}
	for _, spec := range attempts {
		if len(a.Insights) == 0 {
			delete(spec, "insights")
		}
		u, err := newApplyConfiguration(w, map[string]any{"spec": spec})
		if err != nil {
			return err
		}
		u.SetResourceVersion("") // only conflicts between field managers matter
		u.SetUID(w.UID)          // The UID prevents recreating a deleted object.

		err = k.client.Apply(ctx, client.ApplyConfigurationFromUnstructured(u), client.FieldOwner(ManagerAnalysis))
		if err == nil {
			k.opts.Metrics.writes.WithLabelValues("spec").Inc()
			return decode(u, w)
		}
		if !apierrors.IsConflict(err) {
			return fmt.Errorf("applying the analysis of KernelWhisper %s/%s: %w", w.Namespace, w.Name, err)
		}
	}

	return nil // The user set both fields.
}

// newApplyConfiguration returns an apply configuration with only the given parts.
func newApplyConfiguration(obj client.Object, parts map[string]any) (*unstructured.Unstructured, error) {
	content, err := json.Marshal(parts)
	if err != nil {
		return nil, fmt.Errorf("encoding %s/%s: %w", obj.GetNamespace(), obj.GetName(), err)
	}

	u := &unstructured.Unstructured{}
	if err := json.Unmarshal(content, &u.Object); err != nil {
		return nil, fmt.Errorf("encoding %s/%s: %w", obj.GetNamespace(), obj.GetName(), err)
	}

	u.SetGroupVersionKind(v1alpha1.GroupVersion().WithKind(kindOf(obj)))
	u.SetName(obj.GetName())
	u.SetNamespace(obj.GetNamespace())
	u.SetResourceVersion(obj.GetResourceVersion())
	return u, nil
}

func decode(u *unstructured.Unstructured, into any) error {
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(u.Object, into); err != nil {
		return fmt.Errorf("decoding the API server's %s %s/%s: %w", u.GetKind(), u.GetNamespace(), u.GetName(), err)
	}
	return nil
}
