package apitest

import (
	"cmp"
	"context"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
)

// Server keeps objects in memory, without the cost of tracking managed fields. It ignores field selectors, and is
// safe for concurrent use.
type Server struct {
	client.Client

	mu      sync.RWMutex
	objects map[objectKey]client.Object
}

type objectKey struct{ kind, namespace, name string }

// NewServer returns an empty server.
func NewServer() *Server { return &Server{objects: map[objectKey]client.Object{}} }

// Put stores an object.
func (s *Server) Put(o client.Object) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.objects[keyOf(o)] = o
}

// Remove deletes an object.
func (s *Server) Remove(o client.Object) {
	s.mu.Lock()
	defer s.mu.Unlock()

	delete(s.objects, keyOf(o))
}

// find returns nil if there is no such object.
func (s *Server) find(key objectKey) client.Object {
	s.mu.RLock()
	defer s.mu.RUnlock()

	return s.objects[key]
}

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

// Stored returns the objects of a type in a namespace, or in all namespaces ("").
func Stored[T client.Object](s *Server, namespace string) (all []T) {
	s.mu.RLock()
	defer s.mu.RUnlock()

	for key, o := range s.objects {
		if typed, ok := o.(T); ok && (namespace == "" || key.namespace == namespace) {
			all = append(all, typed)
		}
	}
	slices.SortFunc(all, func(a, b T) int { return cmp.Compare(a.GetName(), b.GetName()) })
	return all
}

func (s *Server) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	stored := s.find(objectKey{kindOf(into), key.Namespace, key.Name})
	if stored == nil {
		return apierrors.NewNotFound(schema.GroupResource{Resource: kindOf(into)}, key.Name)
	}
	return convert(stored, into)
}

func (s *Server) List(_ context.Context, into client.ObjectList, options ...client.ListOption) error {
	kind := strings.TrimSuffix(kindOf(into), "List")
	wanted := new(client.ListOptions).ApplyOptions(options)

	var items []runtime.Object
	for _, o := range Stored[client.Object](s, wanted.Namespace) {
		hasLabels := wanted.LabelSelector == nil || wanted.LabelSelector.Matches(labels.Set(o.GetLabels()))
		if kindOf(o) == kind && hasLabels {
			items = append(items, o.DeepCopyObject())
		}
	}
	return meta.SetList(into, items)
}

// Apply replaces a finding's spec and metadata, or its status.
func (s *Server) Apply(_ context.Context, applied runtime.ApplyConfiguration, _ ...client.ApplyOption) error {
	request := applied.(runtime.Unstructured)
	next := &unstructured.Unstructured{Object: request.UnstructuredContent()}
	old := &unstructured.Unstructured{}
	if stored := s.find(keyOf(next)); stored != nil {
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
	if err := convert(next, typed); err != nil {
		return err
	}

	s.Put(typed)
	return nil
}

func (s *Server) Status() client.SubResourceWriter { return statusWriter{api: s} }

type statusWriter struct {
	client.SubResourceWriter
	api *Server
}

func (w statusWriter) Apply(ctx context.Context, applied runtime.ApplyConfiguration, _ ...client.SubResourceApplyOption) error {
	return w.api.Apply(ctx, applied)
}
