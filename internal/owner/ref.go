package owner

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

// Ref refers to a workload in a cluster. Kind is in lower case, as in kubectl's arguments, so that
// two references to one workload are equal. The zero value refers to nothing.
type Ref struct{ Namespace, Kind, Name string }

// NewRef returns a reference. The kind may be in any case.
func NewRef(namespace, kind, name string) Ref { return Ref{namespace, strings.ToLower(kind), name} }

// ParseRef is the inverse of [Ref.String]. It returns false unless the text has a kind and a name.
func ParseRef(namespace, text string) (Ref, bool) {
	kind, name, _ := strings.Cut(text, "/")
	if kind == "" || name == "" {
		return Ref{}, false
	}
	return NewRef(namespace, kind, name), true
}

// In returns the reference to the workload in a namespace.
func (w Workload) In(namespace string) Ref { return NewRef(namespace, w.Kind, w.Name) }

// String returns the kind and the name, such as deployment/checkout.
func (r Ref) String() string { return r.Kind + "/" + r.Name }

// IsPod reports whether the reference is to a pod that has no template.
func (r Ref) IsPod() bool { return r.Kind == "pod" || r.Kind == "staticpod" }

// IndexLabel is a label of findings. A client that needs the findings of one workload lists those with
// the workload's [Ref.IndexValue], and those without the label.
const IndexLabel = "kernel-gossip.dev/workload-hash"

// IndexValue returns the value of [IndexLabel], or "" if the workload's findings may also concern a
// workload with another name. A pod's owner may be unknown, and a Rollout can run another template.
func (r Ref) IndexValue() string {
	if r.IsPod() || r.Kind == "rollout" {
		return ""
	}
	sum := sha256.Sum256([]byte(r.Name))
	return hex.EncodeToString(sum[:5])
}
