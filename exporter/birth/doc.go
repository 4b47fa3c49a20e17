// Package birth uses kernel events to build a birth certificate for the start of a pod, or of a
// container outside Kubernetes. Only the Follower does I/O. The rest takes events and counters as input, and
// takes the time from the events.
//
// Each event is attributed to the owner of the process that caused it. A process belongs to a
// container if a runtime's arguments contain the container's ID (runc create … ID, or a shim's -id
// ID). It belongs to a pod if a CNI plugin's environment contains the pod's UID (K8S_POD_UID in
// CNI_ARGS). Any other process has the same owner as its parent. A container belongs to the pod in
// whose cgroup it is placed. In practice, the arguments, the environment and the cgroup agree. If
// one of these three sources is missing, the remaining two are enough.
//
// The certificate counts every system call of these processes until the last entrypoint is
// executed. Short-lived processes (runc, CNI plugins) are counted until they exit. Long-lived
// processes (a shim, conmon, runc run) are counted until that entrypoint. The count of setup calls
// excludes housekeeping for threads, signals, memory and waiting, because in Go programs the number
// of those calls varies with the machine's load.
//
// A system call of a daemon (containerd, kubelet) can be attributed to a pod only if a path in the
// call identifies the pod. All other daemon calls are counted together for the pods that start at
// the same time. The certificate shows that sum and the number of pods, and never divides the sum
// among them.
//
// Two cases are uncertain. If a container uses the host's PID namespace, a hook that the runtime
// runs inside the container looks like the entrypoint. If a container shares another container's
// PID namespace, it is recognized only because its parent process is outside that namespace.
package birth
