// Package service describes the cgroups outside of pods, such as systemd units and Docker containers. The rules and
// the operator both use it, so that an alert and its finding give the same command.
package service

import (
	"fmt"
	"net"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// Kind is the label workload_kind of a cgroup on a machine without Kubernetes. The scrape job in docs/install.md sets
// it. That job also sets the label workload to the cgroup's path, and the label namespace to the machine.
const Kind = "Cgroup"

const (
	slices = `(?:[A-Za-z0-9:_.@\\-]+[.]slice/)*`

	// DockerPattern matches the path of a Docker container with either cgroup driver, and captures its short ID. With
	// rootless Docker, the container is below its user's manager.
	DockerPattern = `^/(?:docker/|` + slices + `(?:user@[0-9]+[.]service/` + slices + `)?docker-)([0-9a-f]{12})[0-9a-f]{52}(?:[.]scope)?$`

	// UnitPattern matches the path of a systemd unit whose name needs no shell quoting, and captures that name. All
	// parents must be slices. Otherwise, the unit belongs to a container or a user, and the machine may have a different
	// unit with the same name.
	UnitPattern = `^/` + slices + `([A-Za-z0-9:_.@][A-Za-z0-9:_.@-]*[.](?:service|slice|scope))$`
)

// ComposeHint is a format for the limit in cores. A container that Compose recreates loses the change of docker update.
const ComposeHint = "If Compose manages the container, also set cpus: %.2f in the Compose file."

// dockerID returns the short ID of a Docker container, or "" for any other cgroup.
func dockerID(cgroup string) string { return capture(DockerPattern, cgroup) }

func capture(pattern, cgroup string) string {
	if match := regexp.MustCompile(pattern).FindStringSubmatch(cgroup); match != nil {
		return match[1]
	}
	return ""
}

// LimitCommand returns the command that sets a cgroup's CPU limit on its machine, or "" if none is known.
func LimitCommand(cgroup string, millicores int64) string {
	// With the driver systemd, a container is a unit too, but Docker would not learn of a change by systemctl.
	if id := dockerID(cgroup); id != "" {
		return printable.Command("docker", "update", fmt.Sprintf("--cpus=%.2f", float64(toPercent(millicores))/100), id)
	}
	if unit := capture(UnitPattern, cgroup); unit != "" {
		return printable.Command("systemctl", "set-property", unit, fmt.Sprintf("CPUQuota=%d%%", toPercent(millicores)))
	}

	return ""
}

// LimitHint says how to keep the limit that [LimitCommand] sets. It returns "" if the command is enough.
func LimitHint(cgroup string, millicores int64) string {
	if dockerID(cgroup) == "" {
		return ""
	}
	return fmt.Sprintf(ComposeHint, float64(toPercent(millicores))/100)
}

// toPercent rounds up. 100% is one CPU.
func toPercent(millicores int64) int64 { return (millicores + 9) / 10 }

// IsBelow reports whether a cgroup is nested in the given parent, at any depth.
func IsBelow(cgroup, parent string) bool {
	return parent != "" && strings.HasPrefix(cgroup, parent+"/")
}

// IsLoopback reports whether a host is the local machine. Findings about its cgroups name no machine.
func IsLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// IsNodeName reports whether a machine's name is valid as the node of a finding.
func IsNodeName(name string) bool { return len(validation.IsDNS1123Subdomain(name)) == 0 }
