package page

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
)

func TestQuotaUseIsShownAsText(t *testing.T) {
	w := whisper("shop", "cache", 60, 90)
	w.Spec.Evidence.CPULimitCores = new(0.1)
	w.Spec.Evidence.QuotaUse = &v1alpha1.QuotaUse{Samples: 200, ProbePercent: 95, Groups: []v1alpha1.QuotaGroup{{Kind: event.QuotaExecProbe, Name: "<script>", Percent: 95}}}

	_, page := get(t, Config{}, "", store.Findings{Whispers: []*v1alpha1.KernelWhisper{w}})
	assert.Contains(t, page, "95% &lt;script&gt; (exec probe)")
	assert.Contains(t, page, "Use a cheaper command")
}
