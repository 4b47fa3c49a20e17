package cgroup

import "path"

// MaxTracedPathBytes is the length at which the tracepoints truncate a path.
const MaxTracedPathBytes = 1023

// IntactPath returns the part of a path that is known to be complete. A truncated path loses its last
// element, which may hold only the beginning of a pod's UID.
func IntactPath(reported string) (intact string, truncated bool) {
	if len(reported) < MaxTracedPathBytes {
		return reported, false
	}
	return path.Dir(reported), true
}
