package collector

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/internal/tools/released"
)

func TestReleasedMetricsOfAllCollectors(t *testing.T) {
	current := released.Names{}
	for _, m := range Describe() {
		current.Add(m.Name, m.Labels...)
	}

	assert.NoError(t, released.Check("../..", "metrics-all-collectors", current))
}

func TestReleasedMetricsOfProfiles(t *testing.T) {
	snap := fixture()
	for i := range snap.Containers {
		snap.Containers[i].RequestsHarmed = true // Otherwise, the lean profile omits the requests.
	}
	inFixture := gather(t, set(snap, everything))

	for _, name := range []string{"full", "production", "lean"} {
		current := released.Names{}
		for metric, family := range gather(t, set(snap, selection("--profile="+name))) {
			current.Add(metric)
			for _, series := range family.GetMetric() {
				for _, label := range series.GetLabel() {
					current.Add(metric, label.GetName())
				}
			}
		}

		// The fixture lacks the metrics about rare conditions.
		for _, m := range Describe() {
			isOff := slices.ContainsFunc(registrations(), func(r registration) bool { return r.name == m.Collector && r.offByDefault })
			if inFixture[m.Name] == nil && !isOff && !slices.Contains(m.OmittedBy, name) {
				current.Add(m.Name, m.Labels...)
			}
		}

		assert.NoError(t, released.Check("../..", "metrics-"+name, current))
	}
}
