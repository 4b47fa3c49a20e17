package loads

import (
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

// TestPodQuota compares the exporter's count of throttled periods with the pauses that a thread sees
// on its own clock. Kernels before 6.6 have no cpu.stat.local, so the exporter relies on BPF there.
func TestPodQuota(t *testing.T) {
	if start(t).ready(t) == nil {
		t.Skip("there is nothing to compare")
	}
	top := newGroup(t, "kubepods")
	write(t, top+"/cgroup.subtree_control", "+cpu")
	const steady = "1ms 50ms"
	for i, c := range []struct {
		name  string
		quota string
		loads []string // the arguments of bursts, for each container; the first container is compared
	}{
		{"a lone container", "50000", []string{"70ms 310ms"}},
		{"a pod-level limit", "15000", []string{"120ms 2s", steady}},
		{"a pod-level limit with two busy containers", "20000", []string{"1h 1h", "1h 1h"}},
	} {
		pod := fmt.Sprintf("kubepods/pod11111111-2222-4333-8444-55555555555%d", i)
		write(t, newGroup(t, pod)+"/cpu.max", c.quota)
		write(t, groups+"/"+pod+"/cgroup.subtree_control", "+cpu")
		var containers []string
		for j := range c.loads {
			containers = append(containers, fmt.Sprintf("%s/%062d%d%d", pod, 0, i, j))
			write(t, newGroup(t, containers[j])+"/cpu.max", c.quota)
		}
		var paused strings.Builder
		var cmds []*exec.Cmd
		for j, load := range c.loads {
			cmd := exec.Command("/proc/self/exe", strings.Fields(load)...)
			cmd.Env, cmd.SysProcAttr = append(os.Environ(), role+"=bursts", "GOMAXPROCS=1"), into(t, groups+"/"+containers[j])
			if j == 0 {
				cmd.Stdout = &paused
			}
			require.NoError(t, cmd.Start())
			cmds = append(cmds, cmd)
		}
		for _, cmd := range cmds {
			require.NoError(t, cmd.Wait())
		}
		time.Sleep(3 * time.Second)

		stat, err := throttled.ReadStat(groups + "/" + containers[0] + "/cpu.stat")
		require.NoError(t, err)
		pauses, err := strconv.ParseFloat(strings.TrimSpace(paused.String()), 64)
		require.NoError(t, err)
		counted := readMetric(t, "cpu_effective_throttled_periods_total", containers[0])
		percent := func(periods float64) float64 { return min(100, 100*periods/float64(stat.Periods)) }
		report("with %s, the thread paused in %.0f%% of periods, the exporter counted %.0f%% and nr_throttled %.0f%%",
			c.name, percent(pauses), percent(counted), percent(float64(stat.Throttled)))
		assert.InDelta(t, percent(pauses), percent(counted), 10, c.name)
	}
}

// bursts works for the first duration at the interval of the second, for 40 seconds. It returns the
// number of periods in which the thread paused for longer than another thread can keep the CPU.
func bursts(args []string) (paused int) {
	const length, pause = 40 * time.Second, 15 * time.Millisecond
	work, _ := time.ParseDuration(args[0])
	every, _ := time.ParseDuration(args[1])
	for began, due := time.Now(), time.Duration(0); due < length; due += every {
		time.Sleep(due - time.Since(began))
		for worked, last := time.Duration(0), time.Now(); worked < work && time.Since(began) < length; {
			step := time.Since(last)
			if last = last.Add(step); step < pause {
				worked += step
			} else {
				paused += max(1, int(step.Round(throttled.Period)/throttled.Period))
			}
		}
	}
	return paused
}
