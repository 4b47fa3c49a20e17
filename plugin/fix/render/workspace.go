package render

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// workspace is a temporary directory that holds copies of files. Each copy is stored under the
// original's absolute path, so that relative references between the files keep working. The
// workspace's symbolic links point to copies too, so nothing that is written in the workspace
// reaches the checkout.
type workspace struct {
	root    string
	copied  map[string]bool
	applied Changes
	size    int64 // of all copies
}

// maxCopySize limits the disk space of a workspace. Helm rejects charts above 100 MiB.
const maxCopySize = 256 << 20

// reserve adds a file's size to the total of all copies, and fails if the total exceeds the limit.
func (w *workspace) reserve(name string, size int64) error {
	w.size += size
	if w.size > maxCopySize {
		return fmt.Errorf("with %s, the files to copy are larger than %d MiB; list unused files of a chart in .helmignore", name, maxCopySize>>20)
	}
	return nil
}

func newWorkspace() (*workspace, error) {
	root, err := os.MkdirTemp("", "kubectl-gossip-fix-")
	if err == nil {
		root, err = realPath(root)
	}
	if err != nil {
		return nil, fmt.Errorf("creating a temporary directory: %w", err)
	}
	return &workspace{root: root, copied: map[string]bool{}, applied: Changes{}}, nil
}

// path returns the location of the copy of a file.
func (w *workspace) path(original string) string {
	if isInside(original, w.root) { // An unpacked chart has no original.
		return original
	}
	volume := filepath.VolumeName(original)
	return filepath.Join(w.root, "copy", strings.TrimSuffix(volume, ":"), original[len(volume):])
}

// withOriginalPaths replaces the paths of copies in a message with the paths of the original files.
func (w *workspace) withOriginalPaths(message string) string {
	return strings.ReplaceAll(message, filepath.Join(w.root, "copy"), "")
}

// copyLinks resolves the symbolic links in a path, and recreates those links in the workspace. It
// returns the resolved path.
func (w *workspace) copyLinks(path string) (string, error) {
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return "", fmt.Errorf("resolving %s: %w", displayName(path), err)
	}
	if target == path {
		return target, nil
	}

	// Handle the links among the parent directories first. Then only the last element can be a link.
	dir, err := w.copyLinks(filepath.Dir(path))
	if err != nil {
		return "", err
	}

	path = filepath.Join(dir, filepath.Base(path))
	isLink := path != target
	if !isLink || w.copied[path] {
		return target, nil
	}

	w.copied[path] = true
	if err := os.MkdirAll(w.path(dir), 0o700); err != nil {
		return "", err
	}
	return target, os.Symlink(w.path(target), w.path(path))
}

// add copies a file or a directory, and returns the real paths of the files that it copied. The
// filter for the entries of directories may be nil. A path that was copied before is skipped.
func (w *workspace) add(ctx context.Context, path string, skip func(string, fs.DirEntry) bool) ([]string, error) {
	path, err := w.copyLinks(path)
	if err != nil || w.copied[path] || path == w.root {
		return nil, err
	}
	w.copied[path] = true

	info, err := os.Stat(path)
	switch {
	case err != nil || ctx.Err() != nil:
		return nil, errors.Join(err, ctx.Err())
	case info.Mode().IsRegular():
		return w.copyFile(path, info)
	case info.IsDir():
		return w.copyDirectory(ctx, path, skip)
	}
	return nil, nil
}

// copyFile copies a regular file, and returns its path as the only item of a list.
func (w *workspace) copyFile(path string, info fs.FileInfo) ([]string, error) {
	if err := w.reserve(displayName(path), info.Size()); err != nil {
		return nil, err
	}

	in, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer in.Close()

	return []string{path}, createFile(w.path(path), in, info.Mode().Perm())
}

// copyDirectory copies the entries of a directory, and returns the real paths of the copied files.
// The filter may be nil.
func (w *workspace) copyDirectory(ctx context.Context, dir string, skip func(string, fs.DirEntry) bool) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}

	var all []string
	for _, entry := range entries {
		if entry.Name() == ".git" {
			continue
		}
		path := filepath.Join(dir, entry.Name())
		if skip != nil && skip(path, entry) {
			continue
		}

		files, err := w.add(ctx, path, skip)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // A dangling link is not an error.
			return nil, err
		}
		all = append(all, files...)
	}
	return all, nil
}

// createFile writes a file and creates its directories. A new file gets the mode 0600 plus extraMode.
func createFile(path string, content io.Reader, extraMode fs.FileMode) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	out, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, extraMode|0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, content)
	return errors.Join(err, out.Close())
}

// write creates a file that has no original, and returns its path.
func (w *workspace) write(name, text string) (string, error) {
	path := filepath.Join(w.root, name)
	return path, createFile(path, strings.NewReader(text), 0)
}

// apply writes changes to the copy, and reverts the changes of the previous call.
func (w *workspace) apply(changes Changes) error {
	// For a file that only an earlier call changed, changes.Text returns the original text.
	for _, files := range []Changes{w.applied, changes} {
		for f := range files {
			if text := changes.Text(f); text != w.applied.Text(f) {
				if err := createFile(w.path(f.Path), strings.NewReader(text), 0); err != nil {
					return err
				}
				w.applied[f] = text
			}
		}
	}
	return nil
}

// unpack extracts a packaged chart, and returns its directory and its files.
func (w *workspace) unpack(archive string) (dir string, files []string, err error) {
	in, err := os.Open(archive)
	if err != nil {
		return "", nil, err
	}
	defer in.Close()

	unzipped, err := gzip.NewReader(in)
	if err != nil {
		return "", nil, err
	}

	dir, err = os.MkdirTemp(w.root, "chart")
	if err != nil {
		return "", nil, err
	}

	entries := tar.NewReader(unzipped)
	for {
		header, err := entries.Next()
		if errors.Is(err, io.EOF) {
			return dir, files, nil
		} else if err != nil {
			return "", nil, err
		}

		// Skip .helmignore. Helm disregards that file in a packaged chart, but would obey it in the
		// unpacked directory.
		_, name, _ := strings.Cut(header.Name, "/")
		if header.Typeflag != tar.TypeReg || !filepath.IsLocal(name) || name == ".helmignore" {
			continue
		}
		if err := w.reserve(name, header.Size); err != nil {
			return "", nil, err
		}

		path := filepath.Join(dir, name)
		files = append(files, path)
		if err := createFile(path, entries, 0); err != nil {
			return "", nil, err
		}
	}
}
