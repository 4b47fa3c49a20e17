// Package cgrouppath handles the cgroup paths that the kernel's tracepoints report.
package cgrouppath

import "path"

// MaxBytes is the length at which the tracepoints truncate a path.
const MaxBytes = 1023

// Intact returns the part of a path that is known to be complete. A truncated path loses its last
// element, which may hold only the beginning of a pod's UID.
func Intact(reported string) (intact string, truncated bool) {
	if len(reported) < MaxBytes {
		return reported, false
	}
	return path.Dir(reported), true
}
