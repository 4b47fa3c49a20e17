//go:build !linux && !darwin

package fix

import (
	"errors"
	"io/fs"
	"os"
)

// copyOwnership always fails, so that the file keeps its owner by being written in place.
func copyOwnership(*os.File, string, fs.FileInfo) error { return errors.ErrUnsupported }
