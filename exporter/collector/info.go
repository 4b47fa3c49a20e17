package collector

import (
	"strings"
)

func newInfo(m *families) update {
	info := m.perContainer(infoGauge, "container_info",
		"Always 1. Maps a container's names to its pod UID, container ID, cgroup path, QoS class and workload. pod_team is the pod's label team; see --team-label.",
		"uid", "container_id", "cgroup", "qos", "workload", "workload_kind", "pod_team")
	return func(out *Exposition) {
		for _, c := range out.Containers {
			// A directory's name can have any bytes; a label's value must be UTF-8.
			path := strings.ToValidUTF8(c.Group.Path, "\uFFFD")
			out.addFor(c, info, 1, c.PodUID, c.Group.ContainerID, path, string(c.Group.QoS), c.workload.Name, c.workload.Kind, c.Team)
		}
	}
}
