// Package sensitive defines the annotation with which an owner says that somebody waits for a workload. Package
// impact decides what that annotation turns into harm.
package sensitive

import (
	"fmt"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// Annotation is "true" or "false", on a workload or on its namespace.
const Annotation = "kernel-gossip.dev/latency-sensitive"

// Parse reads the annotation's value.
func Parse(text string) (bool, error) {
	switch strings.ToLower(strings.TrimSpace(text)) {
	case "true":
		return true, nil
	case "false":
		return false, nil
	}
	return false, fmt.Errorf(`%.40q is neither "true" nor "false"`, text)
}

// HasOwnAnnotation reports whether the operator reads the annotation on a workload. Bare pods and custom kinds have
// only their namespace's annotation. Batch work is never latency-sensitive.
func HasOwnAnnotation(workload owner.Ref) bool { return workload.IsService() && workload.IsRecurring() }

// Command returns the command that makes a workload latency-sensitive.
func Command(workload owner.Ref) string {
	if !HasOwnAnnotation(workload) {
		return printable.Command("kubectl", "annotate", "namespace", workload.Namespace, Annotation+"=true")
	}
	return printable.Command("kubectl", "annotate", workload.Kind, workload.Name, "-n", workload.Namespace, Annotation+"=true")
}
