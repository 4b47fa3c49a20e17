package fix

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Write applies the edits to the checkout. It writes all new contents to temporary files before it
// renames any of those files. An error or an interruption before that point changes nothing.
//
// As in Git, the temporary file has a fixed name and serves as a lock. So no other run can replace
// a file between the comparison of its content and the rename.
func (p *Plan) Write(ctx context.Context) error {
	var locked []*replacement
	defer func() {
		for _, r := range locked {
			if r.lock != "" {
				_ = os.Remove(r.lock) // The next run reports a lock that remains.
			}
		}
	}()

	for _, e := range p.Edits {
		r := &replacement{Edit: e}
		locked = append(locked, r)
		if err := r.prepare(); err != nil {
			return fmt.Errorf("writing %s: %w; no file was changed", e.File.Name, err)
		}
	}

	if err := ctx.Err(); err != nil {
		return err
	}

	for i, r := range locked {
		if err := r.commit(); err != nil {
			return fmt.Errorf("writing %s: %w; %d of %d files were changed", r.File.Name, err, i, len(p.Edits))
		}
	}
	return nil
}

// replacement is an edit that is being written.
type replacement struct {
	Edit
	// lock is the path of the temporary file while this run owns it.
	lock string
	// inPlace reports that the temporary file can't be given to the owner of the original.
	inPlace bool
}

// prepare writes the new content to a temporary file next to the original, with the same owner and
// permissions.
func (r *replacement) prepare() error {
	path := r.File.Path
	lock := filepath.Join(filepath.Dir(path), "."+filepath.Base(path)+".kubectl-gossip.lock")
	out, err := os.OpenFile(lock, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("another run is writing the file; try again, or remove %s if that run was killed", lock)
	}
	if err != nil {
		return err
	}
	defer out.Close()
	r.lock = lock

	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	const ownerMayWrite = 0o200
	if info.Mode().Perm()&ownerMayWrite == 0 {
		return errors.New("the file is read-only")
	}

	present, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if string(present) != r.File.Text {
		return errors.New("the file was modified after it was read")
	}

	_, err = out.WriteString(r.Text)
	r.inPlace = copyOwnership(out, path, info) != nil
	return errors.Join(err, out.Chmod(info.Mode().Perm()), out.Sync(), out.Close())
}

// commit renames the temporary file to the original. If that could change the file's owner, commit
// overwrites the original instead.
func (r *replacement) commit() error {
	if r.inPlace {
		return os.WriteFile(r.File.Path, []byte(r.Text), 0)
	}
	err := os.Rename(r.lock, r.File.Path)
	if err == nil {
		r.lock = "" // Another run may take the lock from now on.
	}
	return err
}
