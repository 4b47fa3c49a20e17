package collector

import (
	"cmp"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

func newInfo(m *families) update {
	info := m.perContainer(infoGauge, "container_info",
		"Always 1. Maps a container's names to its pod UID, container ID, cgroup path, QoS class and workload.", "uid", "container_id", "cgroup", "qos", "workload", "workload_kind")
	return func(out *Exposition) {
		for _, c := range out.Containers {
			// A directory's name can have any bytes; a label's value must be UTF-8.
			path := strings.ToValidUTF8(c.Group.Path, "\uFFFD")
			workload := cmp.Or(c.Workload, &pods.Workload{})
			out.addFor(c, info, 1, c.PodUID, c.Group.ContainerID, path, string(c.Group.QoS), workload.Name, workload.Kind)
		}
	}
}
