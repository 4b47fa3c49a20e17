// Package workload turns the verdict about a workload, such as a Deployment, into its finding and its recommendations.
// The package does no I/O, and equal inputs result in equal objects.
package workload

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// ID identifies a container of a workload.
type ID struct {
	// Container is empty for the pod-level limit.
	Namespace, Kind, Name, Container string
}

// Ref returns the workload that the container belongs to.
func (id ID) Ref() owner.Ref { return owner.NewRef(id.Namespace, id.Kind, id.Name) }

// Validate checks the names. An error identifies the label with the invalid value.
func (id ID) Validate() error {
	labels := []struct {
		label, value string
		check        func(string) []string
	}{
		{"namespace", id.Namespace, validation.IsDNS1123Label},
		{"workload", id.Name, validation.IsDNS1123Subdomain},
		{"container", id.Container, checkContainerName},
		{"workload_kind", strings.ToLower(id.Kind), checkKind},
	}

	for _, l := range labels {
		if problems := l.check(l.value); len(problems) > 0 {
			return fmt.Errorf("labels.%s: %.40q is not valid: %s", l.label, l.value, problems[0])
		}
	}

	return nil
}

// checkContainerName returns the problems of a name. An empty name stands for the pod-level limit.
func checkContainerName(name string) []string {
	if name == "" {
		return nil
	}
	return validation.IsDNS1123Label(name)
}

// checkKind returns the problems of a workload's kind, which must be in lower case.
func checkKind(kind string) []string {
	alphanumeric := strings.Trim(kind, "abcdefghijklmnopqrstuvwxyz0123456789") == ""
	if kind == "" || len(kind) > validation.DNS1123LabelMaxLength || !alphanumeric {
		return []string{"want a kind, e.g. Deployment"}
	}
	return nil
}

// The highest valid values.
const (
	MaxCores = 8192
	MaxBytes = 1 << 50
)

// Round rounds a value to four decimal places, which is the precision of stored objects.
func Round(f float64) float64 { return math.Round(f*1e4) / 1e4 }

// maxName is the maximum length of an object's name. It is below Kubernetes' 253 bytes, to leave
// room for a file extension.
const maxName = 240

// ObjectName returns <kind>.<workload>.<container>. Kinds and container names have no dots, so the
// result is unique. For a pod-level limit, it returns pod-level.<kind>.<workload>, which is unique
// because kinds have no dashes.
func (id ID) ObjectName() string {
	name := strings.ToLower(id.Kind) + "." + id.Name + "." + id.Container
	if id.Container == "" {
		name = "pod-level." + strings.ToLower(id.Kind) + "." + id.Name
	}
	if len(name) <= maxName {
		return name
	}

	sum := sha256.Sum256([]byte(name))
	suffix := "-" + hex.EncodeToString(sum[:5])
	return strings.TrimRight(name[:maxName-len(suffix)], "-.") + suffix
}
