package cgroup

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// notifier reports changes in watched directories. The kernel removes a watch together with its directory.
type notifier struct {
	fd   int // kept because file.Fd() would make the descriptor blocking
	file *os.File
	buf  [64 << 10]byte
}

func newNotifier() (*notifier, error) {
	fd, err := unix.InotifyInit1(unix.IN_CLOEXEC | unix.IN_NONBLOCK)
	if err != nil {
		return nil, fmt.Errorf("inotify_init1 (see fs.inotify.max_user_instances): %w", err)
	}
	return &notifier{fd: fd, file: os.NewFile(uintptr(fd), "inotify")}, nil
}

// addWatch watches dir. If modify is set, writes to the files in dir are reported too. A second call
// updates the watch.
func (n *notifier) addWatch(dir string, modify bool) (int, error) {
	mask := created | deleted | unix.IN_ONLYDIR | unix.IN_DONT_FOLLOW | unix.IN_EXCL_UNLINK
	if modify {
		mask |= modified

		// If a process starts inside a cgroup (CLONE_INTO_CGROUP), only cgroup.events changes. The kernel
		// reports that change only while the file's inode is cached. Cgroup v1 lacks the file.
		_, _ = os.Lstat(dir + "/cgroup.events")
	}
	return unix.InotifyAddWatch(n.fd, dir, uint32(mask))
}

func (n *notifier) removeWatch(wd int) {
	// The error is ignored. EINVAL means that the watch was removed together with its directory.
	_, _ = unix.InotifyRmWatch(n.fd, uint32(wd))
}

// readEvents blocks until there are events or the file is closed.
func (n *notifier) readEvents() ([]event, error) {
	size, err := n.file.Read(n.buf[:])
	if err != nil {
		return nil, err
	}

	var events []event
	for b := n.buf[:size]; len(b) >= unix.SizeofInotifyEvent; {
		// struct inotify_event has the 32-bit fields wd, mask, cookie and len, followed by the name.
		wd := int(int32(binary.NativeEndian.Uint32(b)))
		mask := change(binary.NativeEndian.Uint32(b[4:]))
		nameLength := int(binary.NativeEndian.Uint32(b[12:]))
		end := unix.SizeofInotifyEvent + nameLength
		if end > len(b) {
			return events, fmt.Errorf("inotify: an event has %d bytes, but only %d remain in the buffer", end, len(b))
		}

		name, _, _ := bytes.Cut(b[unix.SizeofInotifyEvent:end], []byte{0})
		b = b[end:]

		isFile := mask&unix.IN_ISDIR == 0
		if isFile && mask&(created|deleted) != 0 {
			continue // a controller was enabled or disabled
		}

		events = append(events, event{wd, string(name), mask})
	}

	return events, nil
}
