package scenario

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

// cpuTrace is the kernel's account of a container, which does not depend on the exporter.
type cpuTrace struct {
	throttled.Stat
	millicores []float64 // used in each 100 ms
}

// traceCPU measures the limited container of each fixed workload until a minute of the trial.
func (r trial) traceCPU(t T, all appliedFixes, until int) {
	type meter struct {
		usageDir, statFile string
		first              throttled.Stat
		used               time.Duration
		millicores         []float64
	}

	meters := map[*appliedFix]*meter{}
	for _, f := range all {
		p, exists := f.group.onlyPodOf(t, f.app)
		if !exists {
			continue
		}

		i := slices.IndexFunc(p.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.Name == f.app.limitedContainer() })
		c := p.Status.ContainerStatuses[i]
		if !assert.True(t, c.Ready, "container %s of %s is not ready", c.Name, p.Name) {
			continue
		}

		m := &meter{usageDir: cgroupDir(p, c, "cpuacct"), statFile: filepath.Join(cgroupDir(p, c, "cpu"), "cpu.stat")}
		m.first = must(throttled.ReadStat(m.statFile))(t)
		m.used = must(throttled.CPUTime(m.usageDir))(t)
		meters[f] = m
	}

	for next := time.Now().Add(throttled.Period); next.Before(r.timeOf(until)); next = next.Add(throttled.Period) {
		time.Sleep(time.Until(next))
		for f, m := range meters {
			used, err := throttled.CPUTime(m.usageDir)
			if !assert.NoError(t, err, "%s has ended", f.app.Name) {
				delete(meters, f)
				continue
			}
			m.millicores = append(m.millicores, 1000*float64(used-m.used)/float64(throttled.Period))
			m.used = used
		}
	}

	for f, m := range meters {
		last := must(throttled.ReadStat(m.statFile))(t)
		f.trace = &cpuTrace{throttled.Stat{Periods: last.Periods - m.first.Periods, Throttled: last.Throttled - m.first.Throttled}, m.millicores}
		r.save(t, "cpu-"+f.app.Name+".txt", fmt.Sprintf("first %+v\nlast %+v\nmillicores %.1f\n", m.first, last, m.millicores))
	}
}

func (c *cpuTrace) throttledPercent() float64 { return 100 * float64(c.Throttled) / float64(c.Periods) }

// neededCores returns the lowest limit at which the traced work is throttled in at most 1% of the periods that the kernel counted.
func (c *cpuTrace) neededCores() float64 {
	const step = 10.0

	millicores := step
	for 100*c.throttledAt(millicores) > c.Periods {
		millicores += step
	}
	return millicores / 1000
}

func (c *cpuTrace) throttledAt(millicores float64) (periods uint64) {
	backlog := 0.0
	for _, work := range c.millicores {
		backlog = max(0, backlog+work-millicores)
		if backlog > 0 {
			periods++
		}
	}
	return periods
}

func TestNeedCountsTheBacklog(t *testing.T) {
	work := slices.Concat([]float64{900}, make([]float64, 199))
	for periods, want := range map[uint64]float64{50: 0.9, 100: 0.45, 200: 0.3} {
		c := cpuTrace{Stat: throttled.Stat{Periods: periods}, millicores: work}
		assert.Equal(t, want, c.neededCores(), "%d periods", periods)
	}
}
