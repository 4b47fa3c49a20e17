package store

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
)

// Findings holds the KernelWhispers and WorkloadWhispers of a store. The objects are shared and
// must not be changed.
type Findings struct {
	Whispers  []*v1alpha1.KernelWhisper
	Workloads []*v1alpha1.WorkloadWhisper
}

// ErrNotRead means that the operator has not read the objects yet.
var ErrNotRead = errors.New("the operator has not read the findings yet")

// Findings returns all KernelWhispers and WorkloadWhispers.
func (s *storage) Findings(ctx context.Context) (Findings, error) { return s.findingsIn(ctx, "") }

func (s *storage) findingsIn(ctx context.Context, namespace string) (f Findings, err error) {
	for _, kind := range []string{v1alpha1.KernelWhisperKind, v1alpha1.WorkloadWhisperKind} {
		whispers, err := s.backend.listWhispers(ctx, kind, namespace)
		if err != nil {
			return Findings{}, err
		}
		for _, o := range whispers {
			switch o := o.(type) {
			case *v1alpha1.KernelWhisper:
				f.Whispers = append(f.Whispers, o)
			case *v1alpha1.WorkloadWhisper:
				f.Workloads = append(f.Workloads, o)
			}
		}
	}

	return f, nil
}

// listWhispers lists findings from the cache, so the caller must not change them. It returns ErrNotRead
// until the cache is ready.
func (k *Kubernetes) listWhispers(ctx context.Context, kind, namespace string, hints ...client.ListOption) ([]runtime.Object, error) {
	cache := k.cache.Load()
	if cache == nil {
		return nil, ErrNotRead
	}

	var list client.ObjectList = &v1alpha1.KernelWhisperList{}
	if kind == v1alpha1.WorkloadWhisperKind {
		list = &v1alpha1.WorkloadWhisperList{}
	}

	err := (*cache).List(ctx, list, append(hints, client.InNamespace(namespace), client.UnsafeDisableDeepCopy)...)
	if err != nil {
		return nil, fmt.Errorf("listing each %s: %w", kind, err)
	}

	return meta.ExtractList(list)
}

// decodedFile is a cached object, with the modification time and the size of its file.
type decodedFile struct {
	modified time.Time
	size     int64
	object   client.Object
}

// listWhispers implements backend. It decodes only the files that changed since the last call.
func (d *Directory) listWhispers(_ context.Context, kind, namespace string, _ ...client.ListOption) (all []runtime.Object, err error) {
	d.reading.Lock()
	defer d.reading.Unlock()

	files := d.read[kind]
	if namespace == "" || files == nil {
		files = map[string]decodedFile{} // A new map drops the entries of deleted files.
	}

	err = d.forEachFile(kind, namespace, func(name string) error {
		read, err := d.readCached(kind, name)
		if read.object != nil {
			files[name] = read
			all = append(all, read.object)
		}
		return err
	})

	d.read[kind] = files
	return all, err
}

// readCached returns a file's object. The object is nil if the file is gone or invalid. Reconcile
// reports invalid files.
func (d *Directory) readCached(kind, name string) (decodedFile, error) {
	info, err := d.root.Stat(name)
	if err != nil {
		return decodedFile{}, ignoreMissing(err)
	}

	known := d.read[kind][name]
	if known.object != nil && known.modified.Equal(info.ModTime()) && known.size == info.Size() {
		return known, nil
	}
	if info.Size() > maxFileBytes {
		return decodedFile{}, nil
	}

	content, err := d.root.ReadFile(name)
	if err != nil {
		return decodedFile{}, ignoreMissing(err)
	}

	o := newObject(kind)
	if yaml.Unmarshal(content, o) == nil {
		o.SetNamespace(namespaceOf(name))
		o.SetName(nameOf(name))
		return decodedFile{info.ModTime(), info.Size(), o}, nil
	}

	return decodedFile{}, nil
}
