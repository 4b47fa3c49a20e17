package store

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

// Directory stores signals as YAML files that kubectl apply -f accepts:
//
//	DIR/<namespace>/kernelwhispers/<name>.yaml
//	DIR/<namespace>/podbirthcertificates/<name>.yaml
//	DIR/<namespace>/workloadwhispers/<name>.yaml
//
// Each write goes to a temporary file, which is synced and renamed. The parent directory is synced
// afterward. After a crash, a file therefore has either its old or its new content. Neither object
// names nor symbolic links can reach anything outside DIR. Only one process at a time can open DIR.
type Directory struct {
	storage
	root *os.Root
	lock *os.File

	reading sync.Mutex                        // guards read
	read    map[string]map[string]decodedFile // cache of decoded files, by kind and file name
}

// OpenDirectory creates DIR if necessary, locks it, and removes temporary files left by a crash.
// Writes are aborted when ctx ends. Close releases DIR.
func OpenDirectory(ctx context.Context, dir string, opts Options) (*Directory, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("creating the store's directory: %w", err)
	}

	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, fmt.Errorf("opening the store's directory: %w", err)
	}

	d := &Directory{root: root, read: map[string]map[string]decodedFile{}}
	d.storage = newStorage(d, opts)
	d.exclusive = &sync.Mutex{}

	d.lock, err = root.Open(".")
	if err != nil {
		return nil, errors.Join(fmt.Errorf("opening the store's directory: %w", err), root.Close())
	}
	if err := d.lockAndClean(dir); err != nil {
		return nil, errors.Join(err, d.Close())
	}

	const writers = 1
	d.queue = newQueue(ctx, writers, d.write)
	return d, nil
}

// Close releases the directory.
func (d *Directory) Close() error { return errors.Join(d.lock.Close(), d.root.Close()) }

func (*Directory) lookUpPod(_ context.Context, s event.Signal) (finding.Pod, error) {
	return finding.Pod{UID: s.PodUID}, nil
}

// knownAbsent implements backend. It always returns false, so that the caller reads the files.
func (*Directory) knownAbsent(context.Context, string, []string) bool { return false }

func (d *Directory) get(_ context.Context, kind, namespace, name string) (client.Object, error) {
	return d.loadObject(kind, fileOf(kind, namespace, name))
}

// put sets the metadata that an API server would set, and saves the object.
func (d *Directory) put(_ context.Context, old, next client.Object) error {
	now := d.opts.Now().UTC()
	next.GetObjectKind().SetGroupVersionKind(v1alpha1.GroupVersion().WithKind(kindOf(next)))
	if next.GetCreationTimestamp().Time.IsZero() {
		next.SetCreationTimestamp(metav1.NewTime(now))
	}
	if old == nil || !finding.SameSpec(old, next) {
		next.SetGeneration(next.GetGeneration() + 1)
	}
	finding.SetGeneration(next, now)
	return d.saveObject(next)
}

// isOperators reads the file, because a list has only the names.
func (d *Directory) isOperators(kind string, m *metav1.ObjectMeta) (bool, error) {
	o, err := d.loadObject(kind, fileOf(kind, m.Namespace, m.Name))
	return o != nil && finding.IsOperators(o), err
}

func (d *Directory) remove(_ context.Context, kind string, m *metav1.ObjectMeta) error {
	return d.delete(fileOf(kind, m.Namespace, m.Name))
}

// list returns up to limit objects, or all if limit is 0. The result more counts the omitted objects.
func (d *Directory) list(_ context.Context, kind, namespace string, limit int) (all []entry, more int, err error) {
	err = d.forEachFile(kind, namespace, func(file string) error {
		if limit > 0 && len(all) == limit {
			more++
			return nil
		}
		info, err := d.root.Stat(file)
		if err == nil {
			metadata := metav1.ObjectMeta{Namespace: namespaceOf(file), Name: nameOf(file)}
			all = append(all, entry{ObjectMeta: metadata, since: info.ModTime()})
		}
		return ignoreMissing(err)
	})

	return all, more, err
}

// Reconcile does for a directory what the controller does in a cluster. It deletes expired objects,
// ends reports that were not repeated, and recommends the same limit for all replicas. If an object
// can't be read or written, Reconcile continues with the other objects.
func (d *Directory) Reconcile(ctx context.Context, keep finding.Retention) error {
	now := d.opts.Now().UTC()
	all, err := d.Findings(ctx)
	errs := []error{err}
	for _, w := range all.Workloads {
		_, err := d.ReconcileWorkload(ctx, finding.ContainerIn(w))
		errs = append(errs, err)
	}
	for _, kind := range []string{v1alpha1.KernelWhisperKind, v1alpha1.PodBirthCertificateKind, v1alpha1.WorkloadWhisperKind} {
		err := d.forEachFile(kind, "", func(file string) error { return d.reconcileFile(ctx, kind, file, all, keep, now) })
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// reconcileFile makes at most one change to a file. It deletes an expired object, or updates a
// KernelWhisper's status.
func (d *Directory) reconcileFile(ctx context.Context, kind, file string, all Findings, keep finding.Retention, now time.Time) error {
	defer d.lockBackend()()

	o, err := d.loadObject(kind, file)
	if o == nil || err != nil {
		return err
	}

	if at := keep.ExpiresAt(o); !at.IsZero() && !now.Before(at) {
		return d.deleteExpired(file, kind)
	}

	w, isWhisper := o.(*v1alpha1.KernelWhisper)
	if !isWhisper {
		return nil
	}

	// Both calls change w's status in memory, and report whether they did.
	ended := keep.EndSilent(w, now)
	shared := slices.ContainsFunc(all.Workloads, func(of *v1alpha1.WorkloadWhisper) bool {
		return finding.ContainerIn(of) == finding.ContainerIn(w) && finding.ShareLimit(w, of)
	})
	if !ended && !shared {
		return nil
	}
	if err := d.saveObject(w); err != nil {
		return err
	}

	if shared || w.Status.Phase == v1alpha1.Resolved {
		d.opts.Recorder.Changed(ctx, w)
	}

	return nil
}

func (d *Directory) deleteExpired(file, kind string) error {
	if err := d.delete(file); err != nil {
		return err
	}
	d.opts.Metrics.Expired(kind)
	d.opts.Logger.Info("Deleted expired object", "file", file)
	return nil
}

// fileOf returns the path of an object, relative to DIR.
func fileOf(kind, namespace, name string) string {
	return path.Join(namespace, folderOf(kind), name+extension)
}

func folderOf(kind string) string { return strings.ToLower(kind) + "s" }

func namespaceOf(file string) string { return path.Dir(path.Dir(file)) }

func nameOf(file string) string { return strings.TrimSuffix(path.Base(file), extension) }
