package workload

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

func TestALongStartGetsTheRunningLimitAsAnAlternative(t *testing.T) {
	const set = "kubectl set resources deployment/web -n shop -c app --limits=cpu=700m"

	for name, c := range map[string]struct {
		cluster  inCluster
		change   func(*problem)
		commands []string
	}{
		"a large JVM":         {commands: []string{set}},
		"a Guaranteed pod":    {cluster: inCluster{isGuaranteed: true}, commands: []string{set}},
		"a workload from Git": {cluster: inCluster{manager: argoCD}, commands: []string{""}},
		"the autoscaler would need another target": {cluster: inCluster{isGuaranteed: true, maxRatio: 1, targetPercent: 80}},
		"the start needs little more":              {change: func(r *problem) { r.Evidence.RunningCPULimitCores = new(0.9) }},
		"the current limit is enough to run":       {change: func(r *problem) { r.Evidence.RunningCPULimitCores = new(0.4) }},
		"the start caused a restart":               {change: func(r *problem) { r.Evidence.Restarts = new(int64(1)) }},
		"batch work":                               {change: func(r *problem) { r.Kind = "CronJob" }},
	} {
		report := low(t)
		report.Evidence.StartupCPULimitCores = new(1.2)
		report.Evidence.RunningCPULimitCores = new(0.7)
		if c.change != nil {
			c.change(&report)
		}

		w := c.cluster.advise(report)

		var commands []string
		for _, r := range w.Status.Recommendations {
			if r.Action == limit.RunningLimitAction {
				commands = append(commands, r.Command)
				assert.Contains(t, r.Reason, "the start will be slower", name)
			}
		}
		assert.Equal(t, c.commands, commands, name)
		assert.Equal(t, "1200m", w.Status.Columns.SetTo, name)
	}
}
