package dashboards_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/labeled"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
)

func TestAnAddedLabelChangesNoPanel(t *testing.T) {
	incident, err := play.Read("../../../dashboards/testdata/incident/*.promql")
	require.NoError(t, err)

	for name, recording := range map[string]play.Recording{"all probes": recorded(t), "the incident": incident} {
		files := ruleFiles(t)
		plain := openWith(t, recording, files)
		withLabel := openWith(t, recording, labeled.CopyRules(t, files))

		for _, d := range all(t) {
			want := numbers(scene(t, plain, d, nil))
			got := numbers(scene(t, withLabel, d, nil))
			assert.InDeltaMapValues(t, want, got, 1e-6, "%s with %s", d.UID, name)
		}
	}
}

func TestJoinsWithRecordsNameTheirLabels(t *testing.T) {
	for _, d := range all(t) {
		for _, p := range d.content() {
			for _, q := range p.Targets {
				joins, err := labeled.FindFragileJoins(d.parse(t, q.Expr).String())
				require.NoError(t, err)
				assert.Empty(t, joins, "%s %s", d.UID, p)
			}
		}
	}
}
