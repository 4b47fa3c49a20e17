package event

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

// MaxHostPod is the maximum length in bytes of a name that HostPod returns. It leaves room for the
// prefixes and suffixes of object names.
const MaxHostPod = 100

// HostPod returns the pod_name for events about a cgroup outside of pods, such as a systemd
// service. The name consists of the node and the path, reduced to the characters that Kubernetes
// allows. If the name had to be changed or shortened, a hash is appended. All senders must use this
// function, so that each cgroup has only one KernelWhisper. The node name may be empty if there is
// only one node.
func HostPod(node, cgroupPath string) string {
	subject := strings.Trim(cgroupPath, "/")
	if node != "" {
		subject = node + "/" + subject
	}

	words := strings.FieldsFunc(strings.ToLower(subject), func(r rune) bool { return !isLowercase(r) && !isDigit(r) })
	name := strings.Join(words, "-")
	if name == subject && name != "" && len(name) <= MaxHostPod {
		return name
	}

	sum := sha256.Sum256([]byte(subject))
	hash := hex.EncodeToString(sum[:4])

	// The end of a path is more specific than its beginning.
	excess := max(0, len(name)+len("-")+len(hash)-MaxHostPod)
	name = strings.TrimLeft(name[excess:], "-")
	return cmp.Or(name, "cgroup") + "-" + hash
}
