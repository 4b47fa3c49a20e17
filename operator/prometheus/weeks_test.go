package prometheus

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestTheWeeksHighestNeedAtTheBudgetIsChosen(t *testing.T) {
	needs := []need{{cores: 0.5, budget: 5}, {cores: 0.8, budget: 1}, {cores: 0.4, budget: 5, step: true}}

	for budget, want := range map[float64]float64{5: 0.5, 1: 0.8, 0.1: 0.8} {
		m := &measurements{needs: slices.Clone(needs)}
		m.BudgetPercentage = &budget
		m.chooseNeededLimit()
		assert.Equal(t, &want, m.NeededCPULimitCores, budget)
	}
}

func TestWhenTheDetailsAreReadAgain(t *testing.T) {
	for name, c := range map[string]struct {
		knownFor, age time.Duration
		change        func(*measurements)
		want          bool
	}{
		"nothing has changed": {usageStep, quickRefresh, func(*measurements) {}, false},
		"an hour has passed":  {usageStep, refresh, func(*measurements) {}, true},
		"a new problem":       {0, quickRefresh, func(*measurements) {}, true},
		"another limit":       {usageStep, 0, func(m *measurements) { m.CPULimitCores = new(0.4) }, true},
		"another need":        {usageStep, 0, func(m *measurements) { m.NeededCPULimitCores = new(2.0) }, true},
		"scaled just now":     {usageStep, 0, func(m *measurements) { m.Replicas = new(int64(3)) }, false},
		"scaled earlier":      {usageStep, quickRefresh, func(m *measurements) { m.Replicas = new(int64(3)) }, true},
	} {
		readAt := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
		m := &measurements{}
		m.CPULimitCores = new(0.2)
		m.NeededCPULimitCores = new(1.0)
		known := knownWeek{m.week("Deployment", readAt), readAt.Add(-c.knownFor)}

		c.change(m)
		assert.Equal(t, c.want, known.isOutdated(m, readAt.Add(c.age)), name)
	}
}
