package finding

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
)

// A new recommended limit counts as news. A new share of throttled periods does not, because the
// share changes all the time.
func TestNewsReportsActionableChanges(t *testing.T) {
	w := func(setTo string, severity v1alpha1.Severity, insight string) *v1alpha1.KernelWhisper {
		w := &v1alpha1.KernelWhisper{}
		w.Spec.SignalType, w.Spec.Severity, w.Spec.Insights = v1alpha1.SignalType(event.TypeCPUThrottle), severity, []string{insight}
		w.Status.Phase, w.Status.Columns.SetTo = v1alpha1.Active, setTo
		return w
	}
	before := w("1000m", "critical", "a")
	assert.True(t, News(nil, before))
	assert.False(t, News(before, w("1000m", "warning", "b")))
	assert.False(t, News(before, w("", "warning", "b")), "not known for a minute")
	assert.True(t, News(before, w("2000m", "critical", "a")))
	over := w("1000m", "critical", "a")
	over.Status.Phase = v1alpha1.Resolved
	assert.True(t, News(before, over))
}

func TestNewsIgnoresChangedNumbers(t *testing.T) {
	w := func(insights ...string) *v1alpha1.KernelWhisper {
		return &v1alpha1.KernelWhisper{Spec: v1alpha1.KernelWhisperSpec{Insights: insights}}
	}
	dropping := func(rx, tx float64) *v1alpha1.KernelWhisper {
		k := w("Network issue")
		k.Spec.SignalType = "network_issue"
		k.Spec.Evidence.Values = map[string]float64{"rx_drops": rx, "tx_drops": tx}
		return k
	}
	assert.False(t, News(dropping(41, 0), dropping(42.5, 0)))
	assert.True(t, News(dropping(41, 0), dropping(0, 41)))
	assert.True(t, News(w("a 1"), w("a 1", "b")))
	other := w("a 1")
	other.Spec.Severity = "critical"
	assert.True(t, News(w("a 1"), other))
}

func TestAnInsightDescribesTheLastChange(t *testing.T) {
	at := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	var w *v1alpha1.KernelWhisper
	report := func(cores, checkedFrom, checkedTo float64, resolved bool) string {
		at = at.Add(time.Minute)
		check := &event.LimitCheck{Timestamp: at, FromCPULimit: checkedFrom, CPULimit: checkedTo}
		s := event.Signal{
			Head:   event.Head{Type: event.TypeCPUThrottle, Timestamp: at, Resolved: resolved},
			Source: event.SourceEBPF,
			CPU:    &event.CPU{ThrottlePercentage: 60, CPULimit: &cores, Prediction: &event.Prediction{Check: check}},
		}

		w = MergeWhisper(w, "web", Pod{}, []event.Signal{s}, at)
		return strings.Join(w.Spec.Insights, "; ")
	}

	assert.Contains(t, report(0.03, 0.1, 0.03, false), "from 100m to 30m")
	assert.NotContains(t, report(0.4, 0.1, 0.03, false), "The limit went", "the new limit is not measured yet")

	report(0.03, 0.1, 0.03, false)
	afterFix := report(0.4, 0.03, 0.4, true)
	assert.Contains(t, afterFix, "from 30m to 400m")
	assert.NotContains(t, afterFix, "from 100m")
}
