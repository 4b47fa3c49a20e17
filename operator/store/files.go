package store

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"golang.org/x/sys/unix"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
)

const (
	extension = ".yaml"
	// temporaryPrefix marks temporary files. It cannot clash with an object's name, because
	// Kubernetes names start with a letter or a digit.
	temporaryPrefix = ".tmp-"

	// maxFileBytes bounds the memory for reading a file that another program has written.
	maxFileBytes = 4 << 20
)

// lockAndClean locks the directory and removes temporary files left by a crash.
func (d *Directory) lockAndClean(dir string) error {
	if err := unix.Flock(int(d.lock.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return fmt.Errorf("locking %s: %w: is another operator using the directory?", dir, err)
	}

	return fs.WalkDir(d.root.FS(), ".", func(file string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fmt.Errorf("looking for unfinished files: %w", err)
		case e.IsDir() && strings.Count(file, "/") > 1: // The store writes no deeper than <namespace>/<kind>.
			return fs.SkipDir
		case e.Type().IsRegular() && strings.HasPrefix(e.Name(), temporaryPrefix):
			if err := d.root.Remove(file); err != nil && !errors.Is(err, unix.EROFS) {
				return fmt.Errorf("removing an unfinished file: %w", err)
			}
		}
		return nil
	})
}

// Ready checks that the directory is writable, by writing and removing a file.
func (d *Directory) Ready(context.Context) error {
	name := temporaryPrefix + rand.Text()
	if err := d.root.WriteFile(name, []byte("ready\n"), 0o600); err != nil {
		return errors.Join(fmt.Errorf("writing to the store's directory: %w", err), ignoreMissing(d.root.Remove(name)))
	}
	if err := d.root.Remove(name); err != nil {
		return fmt.Errorf("removing from the store's directory: %w", err)
	}
	return nil
}

// loadObject reads an object, or returns nil if there is no file. If the file is too large or invalid,
// loadObject renames it to *.bad and also returns nil. The file would otherwise block the reports about
// its container forever.
func (d *Directory) loadObject(kind, file string) (client.Object, error) {
	info, err := d.root.Stat(file)
	var content []byte
	if err == nil && info.Size() <= maxFileBytes { // A larger file stays unread, and parseFile rejects it by its size.
		content, err = d.root.ReadFile(file)
	}
	if err != nil {
		return nil, ignoreMissing(fmt.Errorf("reading %s: %w", file, err))
	}

	o, err := parseFile(kind, info.Size(), content)
	if err == nil {
		o.SetNamespace(namespaceOf(file))
		o.SetName(nameOf(file))
		return o, nil
	}

	d.opts.Logger.Warn("Renamed an invalid file in the store; correct the file and restore its name",
		"file", file, "to", file+".bad", "err", err.Error()) // as text, so that logonce hides no file
	if err := d.root.Rename(file, file+".bad"); err != nil {
		return nil, fmt.Errorf("moving %s aside: %w", file, err)
	}

	return nil, nil
}

// parseFile decodes an object of the given kind. It rejects unknown fields, because the next write would lose them.
func parseFile(kind string, size int64, content []byte) (client.Object, error) {
	if size > maxFileBytes {
		return nil, fmt.Errorf("is larger than %d bytes", maxFileBytes)
	}

	o := newObject(kind)
	if err := yaml.UnmarshalStrict(content, o); err != nil {
		return nil, err
	}
	if found := o.GetObjectKind().GroupVersionKind(); found != v1alpha1.GroupVersion().WithKind(kind) {
		return nil, fmt.Errorf("apiVersion and kind: want %s and %s, got %q and %q", v1alpha1.GroupVersion(), kind, found.GroupVersion(), found.Kind)
	}

	return o, nil
}

// saveObject writes the object to its file.
func (d *Directory) saveObject(o client.Object) error {
	file := fileOf(kindOf(o), o.GetNamespace(), o.GetName())
	content, err := yaml.Marshal(o)
	if err != nil {
		return fmt.Errorf("encoding %s: %w", file, err)
	}
	if err := d.writeFile(file, content); err != nil {
		return err
	}
	d.opts.Metrics.writes.WithLabelValues("file").Inc()
	return nil
}

// writeFile replaces a file atomically and syncs it.
func (d *Directory) writeFile(file string, content []byte) error {
	folder := path.Dir(file)
	if err := d.makeFolder(folder); err != nil {
		return err
	}

	temporary := path.Join(folder, temporaryPrefix+rand.Text())
	err := d.root.WriteFile(temporary, content, 0o644)
	if err == nil {
		err = d.sync(temporary)
	}
	if err == nil {
		err = d.root.Rename(temporary, file)
	}
	if err == nil {
		err = d.sync(folder)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("writing %s: %w", file, err), ignoreMissing(d.root.Remove(temporary)))
	}

	return nil
}

// makeFolder creates <namespace>/<kind> and syncs its parents.
func (d *Directory) makeFolder(folder string) error {
	if _, err := d.root.Stat(folder); err == nil {
		return nil
	}
	if err := d.root.MkdirAll(folder, 0o755); err != nil {
		return fmt.Errorf("creating %s: %w", folder, err)
	}
	return errors.Join(d.sync(path.Dir(folder)), d.sync("."))
}

func (d *Directory) delete(file string) error {
	if err := ignoreMissing(d.root.Remove(file)); err != nil {
		return fmt.Errorf("deleting %s: %w", file, err)
	}
	return d.sync(path.Dir(file))
}

// sync writes the cached content of a file or folder to the disk.
func (d *Directory) sync(name string) error {
	f, err := d.root.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// forEachFile visits the files of a kind, in one namespace or in all (""). It continues after errors.
func (d *Directory) forEachFile(kind, namespace string, visit func(file string) error) error {
	namespaces, err := fs.ReadDir(d.root.FS(), ".")
	if err != nil {
		return fmt.Errorf("reading the store's directory: %w", err)
	}

	var errs []error
	for _, n := range namespaces {
		isSelected := namespace == "" || namespace == n.Name()
		if !n.IsDir() || !isSelected {
			continue
		}

		folder := path.Join(n.Name(), folderOf(kind))
		files, err := fs.ReadDir(d.root.FS(), folder)
		if ignoreMissing(err) != nil {
			errs = append(errs, fmt.Errorf("reading %s: %w", folder, err))
		}
		for _, f := range files {
			if strings.HasSuffix(f.Name(), extension) && !strings.HasPrefix(f.Name(), ".") && f.Type().IsRegular() {
				errs = append(errs, visit(path.Join(folder, f.Name())))
			}
		}
	}

	return errors.Join(errs...)
}

func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
