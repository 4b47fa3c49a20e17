package finding

import (
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// resumesAfterPause reports whether a finding keeps its evidence, although the exporter reports throttling again. The first
// report after a pause covers mostly that pause, so periodic work would lower its severity in every cycle. The exporter
// reports again within a minute.
func resumesAfterPause(w *v1alpha1.KernelWhisper, s event.Signal, f advice.Finding) bool {
	reopens := w.Status.Phase == v1alpha1.Resolved && s.Type == event.TypeCPUThrottle
	bothFromExporter := w.Spec.Source == v1alpha1.SourceEBPF && s.Source == event.SourceEBPF && !s.Unverified
	if !reopens || !bothFromExporter || w.Spec.DetectedAt == nil {
		return false
	}

	isRecent := s.Timestamp.Sub(w.Spec.DetectedAt.Time) < delay.Window
	hasSameLimit := ptr.Equal(w.Spec.Evidence.CPULimitCores, f.Evidence.CPULimitCores)
	wasHarmed := harm.IsHarm(harm.ThrottlingOfPod(w.Spec).Impact) // Only new evidence can show that harm continues.
	wouldFall := w.Spec.Severity == harm.Warning && advice.For(f).Severity == harm.Info

	return isRecent && hasSameLimit && !wasHarmed && wouldFall
}
