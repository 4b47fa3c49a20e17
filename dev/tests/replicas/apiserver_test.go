package replicas_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// apiServer keeps objects in memory, without the cost of tracking managed fields. It ignores selectors,
// because each workload has its own namespace.
type apiServer struct {
	client.Client
	objects map[objectKey]client.Object
}

type objectKey struct{ kind, namespace, name string }

func newAPIServer() *apiServer { return &apiServer{objects: map[objectKey]client.Object{}} }

func kindOf(o runtime.Object) string {
	return cmp.Or(o.GetObjectKind().GroupVersionKind().Kind, reflect.TypeOf(o).Elem().Name())
}

func keyOf(o client.Object) objectKey { return objectKey{kindOf(o), o.GetNamespace(), o.GetName()} }

func convert(from, to any) error {
	text, err := json.Marshal(from)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, to)
}

// listStored returns the objects of a type in a namespace, or in all namespaces ("").
func listStored[T client.Object](a *apiServer, namespace string) (all []T) {
	for key, o := range a.objects {
		if typed, ok := o.(T); ok && (namespace == "" || key.namespace == namespace) {
			all = append(all, typed)
		}
	}
	slices.SortFunc(all, func(a, b T) int { return cmp.Compare(a.GetName(), b.GetName()) })
	return all
}

func (a *apiServer) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	stored := a.objects[objectKey{kindOf(into), key.Namespace, key.Name}]
	if stored == nil {
		return apierrors.NewNotFound(schema.GroupResource{Resource: kindOf(into)}, key.Name)
	}
	return convert(stored, into)
}

func (a *apiServer) List(_ context.Context, into client.ObjectList, options ...client.ListOption) error {
	kind := strings.TrimSuffix(kindOf(into), "List")

	var items []runtime.Object
	for _, o := range listStored[client.Object](a, new(client.ListOptions).ApplyOptions(options).Namespace) {
		if kindOf(o) == kind {
			items = append(items, o.DeepCopyObject())
		}
	}
	return meta.SetList(into, items)
}

// Apply replaces a finding's spec and metadata, or its status.
func (a *apiServer) Apply(_ context.Context, applied runtime.ApplyConfiguration, _ ...client.ApplyOption) error {
	request := applied.(runtime.Unstructured)
	next := &unstructured.Unstructured{Object: request.UnstructuredContent()}
	old := &unstructured.Unstructured{}
	if stored := a.objects[keyOf(next)]; stored != nil {
		if err := convert(stored, old); err != nil {
			return err
		}
	}

	if next.Object["spec"] != nil {
		next.Object["status"] = old.Object["status"]
		next.SetGeneration(old.GetGeneration() + 1)
	} else {
		next.Object["spec"] = old.Object["spec"]
		next.Object["metadata"] = old.Object["metadata"]
	}

	var typed client.Object = &v1alpha1.KernelWhisper{}
	if next.GetKind() == v1alpha1.WorkloadWhisperKind {
		typed = &v1alpha1.WorkloadWhisper{}
	}
	a.objects[keyOf(next)] = typed

	return convert(next, typed)
}

func (a *apiServer) Status() client.SubResourceWriter { return statusWriter{api: a} }

type statusWriter struct {
	client.SubResourceWriter
	api *apiServer
}

func (w statusWriter) Apply(ctx context.Context, applied runtime.ApplyConfiguration, _ ...client.SubResourceApplyOption) error {
	return w.api.Apply(ctx, applied)
}

// deploy stores a workload and its pods. Like the garbage collector, it deletes the findings of other pods.
func (a *apiServer) deploy(s *service) {
	labels := map[string]string{"app": s.name, "pod-template-hash": "abc"}
	deployment := &appsv1.Deployment{
		TypeMeta:   metav1.TypeMeta{APIVersion: "apps/v1", Kind: "Deployment"},
		ObjectMeta: metav1.ObjectMeta{Namespace: s.name, Name: s.name, UID: types.UID(s.name)},
		Spec: appsv1.DeploymentSpec{
			Replicas: new(int32(len(s.pods))),
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: newPodSpec(s.templateLimit)},
		},
	}
	a.objects[keyOf(deployment)] = deployment

	maps.DeleteFunc(a.objects, func(key objectKey, _ client.Object) bool { return key.kind == "Pod" && key.namespace == s.name })
	for _, p := range s.pods {
		object := &corev1.Pod{Spec: newPodSpec(p.limit), Status: corev1.PodStatus{Phase: corev1.PodRunning}}
		object.Spec.NodeName = p.name
		object.ObjectMeta = metav1.ObjectMeta{
			Namespace: s.name, Name: p.name, UID: types.UID(p.name), Labels: labels, CreationTimestamp: metav1.NewTime(p.created),
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: s.name + "-abc", Controller: new(true)}},
		}
		if p.resized {
			object.ManagedFields = []metav1.ManagedFieldsEntry{{Subresource: "resize"}}
		}
		a.objects[keyOf(object)] = object
	}

	for _, w := range listStored[*v1alpha1.KernelWhisper](a, s.name) {
		if a.objects[objectKey{"Pod", s.name, w.Spec.PodName}] == nil {
			delete(a.objects, keyOf(w))
		}
	}
}

func newPodSpec(limit float64) corev1.PodSpec {
	return corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Resources: corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m")},
		Limits:   corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(fmt.Sprint(limit))},
	}}}}
}
