package program

import (
	"errors"
	"fmt"
	"runtime"

	"golang.org/x/sys/unix"
)

// KeepCapabilities drops all capabilities except the given ones. This affects the calling thread
// and the next program that the thread executes, and neither can gain capabilities afterward. A
// container runtime does the same for root in a container.
func KeepCapabilities(keep ...uintptr) error {
	runtime.LockOSThread()
	var set uint64
	for _, c := range keep {
		set |= 1 << c
	}
	for c := uintptr(0); c <= unix.CAP_LAST_CAP; c++ {
		if set&(1<<c) == 0 {
			// EINVAL means that this kernel lacks the capability.
			if err := unix.Prctl(unix.PR_CAPBSET_DROP, c, 0, 0, 0); err != nil && !errors.Is(err, unix.EINVAL) {
				return fmt.Errorf("dropping capability %d: %w", c, err)
			}
		}
	}
	header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	data := [2]unix.CapUserData{}
	for i := range data {
		half := uint32(set >> (32 * i))
		data[i] = unix.CapUserData{Effective: half, Permitted: half, Inheritable: half}
	}
	if err := unix.Capset(&header, &data[0]); err != nil {
		return fmt.Errorf("keeping the capabilities: %w", err)
	}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("giving up new privileges: %w", err)
	}
	return nil
}
