// Package podtemplate reads the cluster objects that determine whether and where a container's
// resources can be changed. These objects are the workload, its pods and their nodes, its manager,
// autoscalers, LimitRanges and ResourceQuotas.
package podtemplate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/rollout"
)

// Workload holds the information from the cluster about one container of a workload.
type Workload struct {
	// Reference is nil if the workload's object was not read.
	Reference *metav1.OwnerReference
	// Target is nil if the template is unknown or does not have the container.
	Target *change.Target
	// Lacks reports that the template does not have the container. For the empty container name, it
	// reports that the template has no pod-level CPU limit.
	Lacks   bool
	Rollout rollout.Rollout
	Drift   Drift
	Running Running
	// Limited has the names of all containers with a CPU limit, and "" for a pod-level limit.
	Limited []string
	// Deleted reports that the workload does not exist. The error is then ErrGone.
	Deleted bool
	// Custom reports that the workload is a custom resource whose template is unknown.
	Custom bool

	// Manager is the tool or controller that manages the whole object. For a chain of controllers,
	// it is the outermost known owner.
	Manager owner.Manager
	// MayHaveOwner reports that Manager may itself be generated from another object.
	MayHaveOwner bool
	// OwnersManager is set only if Manager is a controller. It is the tool, such as Helm, that
	// manages the controller's object.
	OwnersManager owner.Manager
	ManagedFields []metav1.ManagedFieldsEntry
	// HasManifest reports that the object was written by kubectl apply.
	HasManifest bool

	Horizontal []HorizontalAutoscaler
	Vertical   []VerticalAutoscaler

	// OOMKilled reports that a pod's status shows an OOM kill of the container.
	OOMKilled bool
	// Unknown describes what could not be read. If it is not nil, no change is known to be safe.
	Unknown error
}

// ErrGone reports that a workload does not exist.
var ErrGone = errors.New("the workload does not exist")

// Reader reads workloads. It is safe for concurrent use.
type Reader struct {
	client client.Reader
	logger *slog.Logger
	lists  *cache.LRUExpireCache
}

// NewReader returns a reader. c must read from the API server, because caches omit managed fields.
func NewReader(c client.Reader, logger *slog.Logger) *Reader {
	return &Reader{client: c, logger: logger, lists: cache.NewLRUExpireCache(maxLists)}
}

// apiVersion returns the API version of a kind, or "" if kernel-gossip's Helm chart grants no
// permission to read that kind.
func apiVersion(kind string) string {
	switch kind {
	case "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet":
		return "apps/v1"
	case "Job", "CronJob":
		return "batch/v1"
	case "Rollout":
		return "argoproj.io/v1alpha1"
	}
	return ""
}

// Read returns the information about one container of a workload. The empty container name stands
// for the pod-level resources. The last argument is the observed number of pods, or 0 if that
// number is unknown. The result keeps ctx and reads nodes on demand, so use the result before ctx ends.
func (r *Reader) Read(ctx context.Context, id change.Workload, container string, replicas int64) (Workload, error) {
	if apiVersion(id.Kind) == "" {
		return r.readCustom(ctx, id, container, replicas), nil
	}
	w := Workload{Rollout: rollout.Rollout{Kind: id.Kind, Replicas: max(1, replicas)}}
	u, err := r.get(ctx, id)
	switch {
	case apierrors.IsNotFound(err) && r.isCustom(ctx, id):
		return r.readCustom(ctx, id, container, replicas), nil
	case apierrors.IsNotFound(err):
		w.Deleted = true
		return w, ErrGone
	case meta.IsNoMatchError(err), apierrors.IsForbidden(err):
		w.Unknown = r.failed(ctx, id.Kind+" "+id.Name, id.Namespace, err)
		return w, nil
	case err != nil:
		return w, fmt.Errorf("reading %s %s/%s: %w", id.Kind, id.Namespace, id.Name, err)
	}
	w.Reference = &metav1.OwnerReference{APIVersion: apiVersion(id.Kind), Kind: id.Kind, Name: id.Name, UID: u.GetUID()}
	w.Rollout, w.ManagedFields = rollout.Of(u, replicas), u.GetManagedFields()
	r.findManager(ctx, u, &w)
	_, w.HasManifest = u.GetAnnotations()[corev1.LastAppliedConfigAnnotation]
	w.Horizontal, w.Vertical, w.Unknown = r.autoscalers(ctx, id, owners{owner.ManagerOf(u), u.GetOwnerReferences()}, container)

	var template corev1.PodTemplateSpec
	if !decode(u, &template, change.TemplatePath(id.Kind)...) {
		if name, _, _ := unstructured.NestedString(u.Object, "spec", "workloadRef", "name"); name != "" && w.Manager.Tool == "" {
			kind, _, _ := unstructured.NestedString(u.Object, "spec", "workloadRef", "kind")
			w.Manager = owner.Manager{Tool: owner.Controller, Kind: kind, Name: name} // a Rollout can take its template from another object
		}
		w.Unknown = cmp.Or(w.Unknown, errors.New("the workload has no readable pod template"))
		w.Running, _ = r.findRunning(ctx, id, container)
		return w, nil
	}

	pods, complete, podsErr := r.podsOf(ctx, id, selectorOf(u, template))
	w.Running = runningOf(id.Kind, pods, complete, container)
	w.Limited = summarizePod(&corev1.Pod{Spec: template.Spec}).limited()
	if len(pods) > 0 { // A pod also has the limits that are set on admission.
		w.Limited = summarizePod(&pods[0]).limited()
	}

	written := admission.ResourcesOf(&template.Spec, container)
	if w.Lacks = written == nil || container == "" && written.Limits.Cpu().IsZero(); w.Lacks {
		return w, nil
	}
	if len(pods) > 0 && hasCustomOwner(&pods[0]) { // the built-in object is a leftover of a migration
		return r.readCustom(ctx, id, container, replicas), nil
	}
	cluster, clusterErr := r.namespace(ctx, id.Namespace)
	w.Unknown = cmp.Or(w.Unknown, clusterErr, podsErr)
	w.Target = &change.Target{Spec: &template.Spec, Container: container, Pods: w.Rollout.Pods(), Cluster: cluster}
	w.Target.Cluster.Nodes = sync.OnceValues(func() ([]admission.Node, error) { return r.nodesOf(ctx, id.Kind, &template.Spec, pods) })
	if len(pods) > 0 {
		addAdmitted(w.Target, &pods[0].Spec)
	}
	w.Drift = w.drift(pods)
	w.OOMKilled = slices.ContainsFunc(pods, func(p corev1.Pod) bool { return oomKilled(&p, container) })
	return w, nil
}

// readCustom returns what the pods reveal about a workload whose object can't be read. Their labels
// may show which operator generated the workload.
func (r *Reader) readCustom(ctx context.Context, id change.Workload, container string, replicas int64) Workload {
	running, pod := r.findRunning(ctx, id, container)
	w := Workload{Rollout: rollout.Rollout{Kind: id.Kind, Replicas: max(1, replicas)}, Custom: true, Running: running, Limited: pod.limited(), Manager: pod.generator}

	// An error is ignored, because a custom workload gets no command anyway.
	w.Horizontal, w.Vertical, _ = r.autoscalers(ctx, id, owners{manager: w.Manager}, container)
	return w
}

// ReadPod returns a container of a running pod as the target of an in-place resize. The error says what could
// not be read.
func (r *Reader) ReadPod(ctx context.Context, pod *corev1.Pod, container string) (change.Target, error) {
	cluster, err := r.namespace(ctx, pod.Namespace)
	cluster.Nodes = sync.OnceValues(func() ([]admission.Node, error) { return r.nodesOf(ctx, "Pod", &pod.Spec, []corev1.Pod{*pod}) })
	return change.Target{Spec: &pod.Spec, Container: container, Pods: admission.Pods{Replicas: 1, InPlace: true}, Cluster: cluster}, err
}

func (r *Reader) get(ctx context.Context, id change.Workload) (*unstructured.Unstructured, error) {
	u := &unstructured.Unstructured{}
	u.SetAPIVersion(apiVersion(id.Kind))
	u.SetKind(id.Kind)
	return u, r.client.Get(ctx, client.ObjectKey{Namespace: id.Namespace, Name: id.Name}, u)
}

// decode reads a field of an object, and reports whether the field exists.
func decode[T any](u *unstructured.Unstructured, into *T, path ...string) bool {
	fields, _, _ := unstructured.NestedMap(u.Object, path...)
	return fields != nil && runtime.DefaultUnstructuredConverter.FromUnstructured(fields, into) == nil
}

// findManager sets the manager fields of w by following the object's owner references, as far as
// the owners can be read.
func (r *Reader) findManager(ctx context.Context, u *unstructured.Unstructured, w *Workload) {
	const maxDepth = 4 // owner references can form a cycle
	for range maxDepth {
		m, ref := owner.ManagerOf(u), metav1.GetControllerOfNoCopy(u)
		if source, found := flaggerSource(u); found {
			ref = &metav1.OwnerReference{APIVersion: u.GetAPIVersion(), Kind: u.GetKind(), Name: source}
			m = owner.Manager{Tool: owner.Controller, Kind: ref.Kind, Name: ref.Name}
		}
		if w.Manager.Tool == owner.Controller && m.Tool != owner.Controller {
			w.OwnersManager = m
			return
		}
		w.Manager = m
		if ref == nil || m.Kind != ref.Kind || m.Name != ref.Name {
			return
		}
		if ref.APIVersion != apiVersion(ref.Kind) || ref.APIVersion == "" {
			break
		}
		var err error
		if u, err = r.get(ctx, change.Workload{Kind: ref.Kind, Namespace: u.GetNamespace(), Name: ref.Name}); err != nil {
			break
		}
	}
	w.MayHaveOwner = true
}

func selectorOf(u *unstructured.Unstructured, template corev1.PodTemplateSpec) labels.Selector {
	var written metav1.LabelSelector
	if decode(u, &written, "spec", "selector") {
		if selector, err := metav1.LabelSelectorAsSelector(&written); err == nil {
			return selector
		}
	}
	return labels.SelectorFromSet(template.Labels) // a CronJob has no selector
}

// maxPods limits the memory that is needed to read one workload. For a larger workload, only this
// many pods are examined.
const maxPods = 500

// podsOf returns the pods of a workload, the newest first, and whether the list is complete.
func (r *Reader) podsOf(ctx context.Context, id change.Workload, selector labels.Selector) (_ []corev1.Pod, complete bool, _ error) {
	var list corev1.PodList
	if err := r.client.List(ctx, &list, client.InNamespace(id.Namespace), client.MatchingLabelsSelector{Selector: selector}, client.Limit(maxPods)); err != nil {
		return nil, false, r.failed(ctx, "pods", id.Namespace, err)
	}
	pods := slices.DeleteFunc(list.Items, func(p corev1.Pod) bool {
		if metav1.GetControllerOfNoCopy(&p) == nil {
			return selector.Empty() // the workload adopts an ownerless pod that matches its selector
		}
		of := owner.Of(&p)
		// If a ReplicaSet is involved, trust the selector. Without the label pod-template-hash, the
		// name of a ReplicaSet does not reveal its Deployment.
		return of != owner.Workload{Name: id.Name, Kind: id.Kind} && (selector.Empty() || of.Kind != "ReplicaSet" && id.Kind != "ReplicaSet")
	})
	slices.SortStableFunc(pods, func(a, b corev1.Pod) int { return b.CreationTimestamp.Compare(a.CreationTimestamp.Time) })
	return pods, list.Continue == "", nil
}

// addAdmitted finds the additions that admission controllers made to a pod, such as injected
// sidecars, and copies them to the template. The controllers will make the same additions to the
// next pod.
func addAdmitted(t *change.Target, pod *corev1.PodSpec) {
	injected := func(all []corev1.Container) (added []corev1.Container) {
		for _, c := range all {
			if admission.Container(t.Spec, c.Name) == nil {
				added, t.Injected = append(added, c), append(t.Injected, c.Name)
			}
		}
		return added
	}
	t.Spec.Containers = append(t.Spec.Containers, injected(pod.Containers)...)
	t.Spec.InitContainers = append(injected(pod.InitContainers), t.Spec.InitContainers...)
	t.Spec.Overhead, t.Spec.PriorityClassName = pod.Overhead, cmp.Or(t.Spec.PriorityClassName, pod.PriorityClassName)
	if r := admission.ResourcesOf(pod, t.Container); r != nil {
		t.Observed = *r
	}
}

func oomKilled(p *corev1.Pod, container string) bool {
	return slices.ContainsFunc(slices.Concat(p.Status.ContainerStatuses, p.Status.InitContainerStatuses), func(s corev1.ContainerStatus) bool {
		return (container == "" || s.Name == container) && slices.ContainsFunc([]*corev1.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated},
			func(t *corev1.ContainerStateTerminated) bool { return t != nil && t.Reason == "OOMKilled" })
	})
}
