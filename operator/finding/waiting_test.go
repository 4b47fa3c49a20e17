package finding

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

func TestHarmlessWaitingIsNoWarningAndNoHarm(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for harmless, want := range map[float64]advice.Severity{1: advice.Info, 0: advice.Critical} {
		s := event.Signal{Values: map[string]float64{"runqueue_wait_percent": 84, "wait_is_harmless": harmless}}
		s.Type = event.TypeCPUStarvation
		s.Source = event.SourceEBPF
		s.Timestamp = now

		w := MergeWhisper(nil, "build", Pod{}, []event.Signal{s}, now)
		assert.Equal(t, want, w.Spec.Severity)
		assert.Equal(t, harmless == 0, harm.IsHarm(w.Status.Impact))
	}
}
