package workload

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

// maxName is the maximum length of an object's name. It is below Kubernetes' 253 bytes, to leave
// room for a file extension.
const maxName = 240

// ObjectName returns <kind>.<workload>.<container>. Kinds and container names have no dots, so the
// result is unique. For a pod-level limit, it returns pod-level.<kind>.<workload>, which is unique
// because kinds have no dashes.
func (r Report) ObjectName() string {
	name := strings.ToLower(r.Kind) + "." + r.Name + "." + r.Container
	if r.Container == "" {
		name = "pod-level." + strings.ToLower(r.Kind) + "." + r.Name
	}
	if len(name) <= maxName {
		return name
	}

	sum := sha256.Sum256([]byte(name))
	suffix := "-" + hex.EncodeToString(sum[:5])
	return strings.TrimRight(name[:maxName-len(suffix)], "-.") + suffix
}
