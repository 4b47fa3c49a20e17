//go:build linux || darwin

package fix

import (
	"io/fs"
	"os"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// copyOwnership gives a new file the owner, the group and the extended attributes of the original.
func copyOwnership(to *os.File, original string, info fs.FileInfo) error {
	created, err := to.Stat()
	if err != nil {
		return err
	}

	want := info.Sys().(*syscall.Stat_t)
	got := created.Sys().(*syscall.Stat_t)
	if want.Uid != got.Uid || want.Gid != got.Gid {
		if err := to.Chown(int(want.Uid), int(want.Gid)); err != nil {
			return err
		}
	}

	buffer := make([]byte, 64<<10)           // the limit of Linux for the names and for one value
	n, _ := unix.Listxattr(original, buffer) // Not every file system has attributes.
	for name := range strings.SplitSeq(string(buffer[:max(0, n)]), "\x00") {
		if n, err := unix.Getxattr(original, name, buffer); err == nil {
			_ = unix.Setxattr(to.Name(), name, buffer[:n], 0) // Only the system may set some attributes.
		}
	}
	return nil
}
