package output

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

func TestWhyEndsWithWhatToDo(t *testing.T) {
	raise := v1alpha1.Recommendation{Action: advice.IncreaseCPULimits, SuggestedValue: "2100m", Reason: "for the limit"}
	request := v1alpha1.Recommendation{Action: advice.ReviewResourceRequests, Reason: "for the node"}
	spread := v1alpha1.Recommendation{Action: advice.SpreadLoad, Reason: "a detail"}
	current := &source.Workload{Summary: summary.Summary{
		Problems:        []summary.Problem{{Type: summary.Throttling, ByLimit: true, Description: "Throttled"}},
		Recommendations: []v1alpha1.Recommendation{raise},
		SetTo:           "2100m",
	}}

	const asAbove = "2100m, as described above."
	limit := why.Cause{Name: advice.ByLimit}
	node := why.Cause{Name: advice.ByNeighbour}
	for name, c := range map[string]struct {
		causes          []why.Cause
		recommendations []v1alpha1.Recommendation
		current         *source.Workload
		want            []string
	}{
		"the limit":                {[]why.Cause{limit}, []v1alpha1.Recommendation{raise, request}, nil, []string{"for the limit"}},
		"the limit with a finding": {[]why.Cause{limit}, []v1alpha1.Recommendation{raise, request}, current, []string{asAbove}},
		"both":                     {[]why.Cause{limit, node}, []v1alpha1.Recommendation{raise, request, spread}, nil, []string{"for the limit", "for the node"}},
		"both with a finding":      {[]why.Cause{node, limit}, []v1alpha1.Recommendation{request, raise, spread}, current, []string{"for the node", "2100m, as described below."}},
	} {
		facts := Printer{}.toDoFacts(Why{Answer: why.Answer{Causes: c.causes, Recommendations: c.recommendations}, Current: c.current})

		require.Len(t, facts, len(c.want), name)
		for i, want := range c.want {
			assert.Contains(t, facts[i].lines[0], want, name)
		}
	}
}
