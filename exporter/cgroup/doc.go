// Package cgroup finds the cgroups of a machine that hold a container, a pod, a service or other
// processes, and reads their kernel counters.
//
// # Hierarchies
//
// The package uses the hierarchy that has the cpu controller. That hierarchy is either cgroup v2 or
// the cpu hierarchy of v1. Hybrid machines, which also mount v2 without controllers, use v1. On v1,
// the cpuacct and cpuset hierarchies are read at the same path. Mounts are found in mountinfo or
// below a given directory.
//
// # Groups
//
// [Identify] uses only a cgroup's path. The cgroup of each container is a [Group], and so are the
// cgroups of pods, the cgroups of systemd units, and cgroups with other names. Pods are Groups
// because a pod-level quota can throttle too. Containers and pods are always listed. Any other
// cgroup is listed from the time it first has a process or a quota until it is removed. The root
// is listed only if it has a quota, as it can in a container's cgroup namespace.
//
// A cgroup nested in a container or unit is not a Group, because the usage of the enclosing Group
// already includes the nested cgroup. [Tree.Owner] maps the ID of a nested cgroup, as seen in
// kernel events, to its Group. Throttling by a quota that was set inside a container is not
// included, because nr_throttled counts only a cgroup's own quota. There is one exception. crun
// sets a quota on a nested cgroup named "container", and throttling by that quota is included.
//
// # Updates
//
// inotify reports created and removed directories. Until a cgroup becomes a Group, inotify also
// reports writes to the cgroup's files. A full walk every minute finds anything that was missed.
// After a queue overflow, the walk starts at once. If the watch limit leaves directories unwatched,
// the walk runs every 5 seconds. A removed Group remains listed as a tombstone (Gone is set) for a
// grace period. During that period, the IDs of its cgroups can still be looked up.
//
// An [ID] is a kernfs node ID, which is the inode number of the directory. The BPF programs use it
// as the key in their maps. A newly created directory is a new Group, even if it reuses a known
// path or ID.
//
// # Cost
//
// [Reader] keeps the control files open and reads each with one pread. In the steady state it does
// not allocate. If a value can't be read, the Reader never returns zero in its place. It returns an
// error that includes the file and the field.
package cgroup
