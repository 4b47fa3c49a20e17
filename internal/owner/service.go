package owner

import (
	"fmt"
	"math"
	"net"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// This file describes the cgroups outside of pods, such as systemd units and containers. The rules and
// the operator both use it, so that an alert and its finding give the same command.

// ServiceKind is the label workload_kind of a cgroup outside of pods. Its label workload is the cgroup's path, and its label
// namespace is the machine or the node.
const ServiceKind = "Cgroup"

const (
	slicesPattern = `(?:[A-Za-z0-9:_.@\\-]+[.]slice/)*`
	// anySlices also covers a rootless container, which is below its user's manager.
	anySlices   = slicesPattern + `(?:user@[0-9]+[.]service/` + slicesPattern + `)?`
	containerID = `([0-9a-f]{12})[0-9a-f]{52}(?:[.]scope)?$`

	// DockerPattern matches the path of a Docker container with either cgroup driver, and captures its short ID.
	DockerPattern = `^/(?:docker/|` + anySlices + `docker-)` + containerID

	// PodmanPattern does the same for Podman. A quadlet's container is the payload of a service.
	PodmanPattern = `^/(?:libpod_parent/libpod-|` + anySlices + `(?:libpod-|[^/]+[.]service/libpod-payload-))` + containerID

	// UnitPattern matches the path of a systemd unit whose name needs no shell quoting, and captures that name. All
	// parents must be slices. Otherwise, the unit belongs to a container or a user, and the machine may have a different
	// unit with the same name.
	UnitPattern = `^/` + slicesPattern + `([A-Za-z0-9:_.@][A-Za-z0-9:_.@-]*[.](?:service|slice|scope))$`
)

// A container that is recreated from a file loses the limit that a command has set.
const (
	// ComposeHint is a format for the limit in cores.
	ComposeHint = "If Compose manages the container, also set cpus: %.2f in the Compose file."
	// PodmanHint is a format for the limit in cores and the container's ID. The exporter does not know Podman's version.
	// Before 5.1, a restart reverts podman update. Before 5.4, that command deletes the container's other limits.
	PodmanHint = "Recreate the container with --cpus=%.2[1]f, or set that limit in its Compose file or quadlet. " +
		"Only with Podman 5.4 or newer, you can instead run `podman update --cpus=%.2[1]f %[2]s`."
)

// WholeMachine replaces the recommended limit of a Docker container that can't get a higher limit.
const WholeMachine = "The limit already covers all CPUs of the machine, and Docker accepts no higher limit"

var (
	dockerPath = regexp.MustCompile(DockerPattern)
	podmanPath = regexp.MustCompile(PodmanPattern)
	unitPath   = regexp.MustCompile(UnitPattern)
)

// IsSystemService reports whether a cgroup is a service of systemd, which is expected to keep running. Sessions, a user's
// manager and containers may be batch work.
func IsSystemService(cgroup string) bool {
	return strings.HasSuffix(cgroup, ".service") && !strings.Contains(cgroup, "/user@")
}

// HighestLimit returns the highest limit in cores that a cgroup is sure to accept, or +Inf. Docker rejects a limit
// above the machine's CPUs. Pass 0 if their number is unknown.
func HighestLimit(cgroup string, machineCPUs int) float64 {
	if !dockerPath.MatchString(cgroup) {
		return math.Inf(1)
	}
	return float64(max(machineCPUs, 1))
}

// LimitCommand returns the command that sets a cgroup's CPU limit on its machine, or "" if none is known.
func LimitCommand(cgroup string, millicores int64) string {
	cpus := fmt.Sprintf("--cpus=%.2f", float64(toPercent(millicores))/100)

	// With the driver systemd, a container is a unit too, but its engine would not learn of a change by systemctl.
	// crun also limits a child of that unit.
	if match := dockerPath.FindStringSubmatch(cgroup); match != nil {
		return printable.Command("docker", "update", cpus, match[1])
	}
	if podmanPath.MatchString(cgroup) { // No command is safe with every version. See PodmanHint.
		return ""
	}
	if match := unitPath.FindStringSubmatch(cgroup); match != nil {
		return printable.Command("systemctl", "set-property", match[1], fmt.Sprintf("CPUQuota=%d%%", toPercent(millicores)))
	}

	return ""
}

// LimitHint says how to set a limit that lasts. It returns "" if [LimitCommand] is enough.
func LimitHint(cgroup string, millicores int64) string {
	cores := float64(toPercent(millicores)) / 100
	if dockerPath.MatchString(cgroup) {
		return fmt.Sprintf(ComposeHint, cores)
	}
	if match := podmanPath.FindStringSubmatch(cgroup); match != nil {
		return fmt.Sprintf(PodmanHint, cores, match[1])
	}

	return ""
}

// toPercent rounds up. 100% is one CPU.
func toPercent(millicores int64) int64 { return (millicores + 9) / 10 }

// IsLoopback reports whether a host is the local machine. Findings about its cgroups name no machine.
func IsLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// IsNodeName reports whether a machine's name is valid as the node of a finding.
func IsNodeName(name string) bool { return len(validation.IsDNS1123Subdomain(name)) == 0 }
