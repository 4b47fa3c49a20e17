package source

import (
	"context"

	"github.com/kernel-gossip/kernel-gossip/internal/annotation"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// AddSensitivity reads the annotation for latency-sensitive containers. It matters only to an answer from the findings.
func (c *Cluster) AddSensitivity(ctx context.Context, w *Workload) {
	if w.Survey == nil && w.CgroupPath == "" {
		w.Sensitivity = annotation.ReadSetting(ctx, c.API, owner.NewRef(w.Namespace, w.Kind, w.Name))
	}
}
