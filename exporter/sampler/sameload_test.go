package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
)

func TestReportedCores(t *testing.T) {
	usedATenthOfACore := &Throttling{Window: time.Minute, Used: 6 * time.Second}

	for name, c := range map[string]struct {
		latest        float64
		earlier, want *float64
	}{
		"a steady load":              {latest: 0.09, earlier: new(0.11), want: new(0.09)},
		"a pause":                    {latest: 0.001, earlier: new(0.2), want: new(0.2)},
		"a load that has just begun": {latest: 0},
		"a load that has just grown": {latest: 0.01, earlier: new(0.01)},
	} {
		container := Container{Throttling: usedATenthOfACore, Reported: []reported.Usage{{Cores: c.latest}}}
		assert.Equal(t, c.want, ReportedCores(&container, c.earlier), name)
	}

	assert.Nil(t, ReportedCores(&Container{Throttling: usedATenthOfACore}, new(0.1)), "the source has failed")
}
