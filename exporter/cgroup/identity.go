package cgroup

import (
	"slices"
	"strings"
)

// Identify derives what a cgroup contains from its path alone. The path is relative to the root of
// the hierarchy and has a leading slash. The second result is the path of the owner, which is the
// cgroup that has the returned identity. If the cgroup is nested in a container, pod or unit, the
// owner is that ancestor. Otherwise the cgroup is its own owner. The root and the cgroup of a
// runtime's monitor process (conmon) have no identity, so their owner is empty.
//
// If a path contains several known names, a Kubernetes pod takes precedence, because a kind node is
// itself a container. Next comes the outermost container, and then the innermost systemd unit. Any
// other cgroup is KindOther and is its own owner.
func Identify(path string) (id Identity, owner string) {
	if !strings.HasPrefix(path, "/") || strings.Trim(path, "/") == "" {
		return Identity{}, ""
	}

	var (
		end       int // path[:end] is the path of the current directory
		qos       QoS // set once the path has passed the cgroupfs driver's kubepods directory
		inMonitor bool
	)

	for name := range strings.SplitSeq(path[1:], "/") {
		end += len("/") + len(name)
		containerID, isContainer := parseContainerName(name)
		if id.Kind == KindPod { // a direct child of a pod is a container, or else is counted as part of the pod
			if isContainer && !isMonitor(name) {
				id.Kind = KindContainer
				id.ContainerID = containerID
				owner = path[:end]
			}
			return id, owner
		}

		slice, _, _ := strings.Cut(name, ":") // see parseContainerName
		pod, isPod := parsePodSlice(slice)
		if !isPod {
			pod, isPod = parsePodDirectory(name, qos)
		}

		switch {
		case isPod && isContainer: // one name holds both: <pod slice>:<runtime>:<container ID>
			pod.Kind = KindContainer
			pod.ContainerID = containerID
			return pod, path[:end]
		case isPod:
			id = pod
			owner = path[:end]
		case name == "kubepods":
			qos = QoSGuaranteed // Guaranteed pods have no directory for their QoS class
		case qos != "" && (name == string(QoSBurstable) || name == string(QoSBestEffort)):
			qos = QoS(name)
		case id.Kind == KindContainer || inMonitor: // the outermost container or monitor takes precedence
		case isMonitor(name):
			id = Identity{}
			owner = ""
			inMonitor = true
		case isContainer:
			id = Identity{Kind: KindContainer, ContainerID: containerID}
			owner = path[:end]
		case isUnit(name):
			id = Identity{Kind: KindService}
			owner = path[:end]
		}
	}

	if id.Kind == "" && !inMonitor {
		return Identity{Kind: KindOther}, path
	}

	return id, owner
}

// parsePodSlice parses a pod's slice as named by the kubelet's systemd driver:
// [prefix-]kubepods[-burstable|-besteffort]-pod<uid with underscores>.slice.
func parsePodSlice(name string) (pod Identity, ok bool) {
	base, ok := strings.CutSuffix(name, ".slice")
	i := strings.LastIndex(base, "-pod")
	if !ok || i < 0 {
		return Identity{}, false
	}

	parent := base[:i]
	uid := base[i+len("-pod"):]
	qos := QoSGuaranteed
	for _, class := range []QoS{QoSBurstable, QoSBestEffort} {
		if above, ok := strings.CutSuffix(parent, "-"+string(class)); ok {
			parent = above
			qos = class
		}
	}

	inKubepods := parent == "kubepods" || strings.HasSuffix(parent, "-kubepods")
	if !inKubepods || !isUID(uid) {
		return Identity{}, false
	}

	return Identity{Kind: KindPod, PodUID: strings.ReplaceAll(uid, "_", "-"), QoS: qos}, true
}

// parsePodDirectory parses pod<uid>, the name used by the kubelet's cgroupfs driver. If the path has no
// kubepods directory (qos is empty), as when only a subtree is mounted, the UID must be a UUID or a config
// hash.
func parsePodDirectory(name string, qos QoS) (pod Identity, ok bool) {
	uid, ok := strings.CutPrefix(name, "pod")
	if !ok || !isUID(uid) {
		return Identity{}, false
	}

	inKubepods := qos != ""
	if !inKubepods && !isUsualUID(uid) {
		return Identity{}, false
	}

	return Identity{Kind: KindPod, PodUID: uid, QoS: qos}, true
}

// parseContainerName parses <64hex>, <runtime>-<64hex> and <runtime>-<64hex>.scope. It also parses
// <slice>:<runtime>:<64hex>, which a cgroupfs runtime creates if it is given a systemd-style name.
func parseContainerName(name string) (id string, ok bool) {
	id = strings.TrimSuffix(name, ".scope")
	if i := strings.LastIndexAny(id, "-:"); i > 0 {
		id = id[i+1:]
	}
	return id, isContainerID(id)
}

// isMonitor reports whether the cgroup holds a container's monitor process (conmon).
func isMonitor(name string) bool {
	return strings.HasPrefix(name, "crio-conmon-") || strings.HasPrefix(name, "libpod-conmon-")
}

// isUnit reports whether name is a systemd unit that can hold processes. A systemd slice can't hold
// processes.
func isUnit(name string) bool {
	i := strings.LastIndexByte(name, '.')
	return i > 0 && slices.Contains([]string{"service", "scope", "socket", "mount", "swap"}, name[i+1:])
}

func isContainerID(s string) bool { return len(s) == 64 && isHex(s) }

// isUsualUID reports whether s is a UUID or the config hash of a static pod.
func isUsualUID(s string) bool {
	digits := strings.ReplaceAll(s, "-", "")
	return len(digits) == 32 && isHex(digits)
}

// isUID reports whether s can be a pod's UID. Unlike isUsualUID, it also accepts the custom UIDs
// that a static pod's manifest can set.
func isUID(s string) bool {
	return s != "" && !strings.ContainsFunc(s, func(r rune) bool {
		isDigit := r >= '0' && r <= '9'
		isLetter := (r >= 'a' && r <= 'z') || (r >= 'A' && r <= 'Z')
		return !isDigit && !isLetter && r != '-' && r != '_'
	})
}

func isHex(s string) bool { return strings.Trim(s, "0123456789abcdef") == "" }
