package scenario

import (
	"fmt"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

// groupTree is where the reader pod mounts the node's cgroups.
const groupTree = "/node-cgroups"

// reader returns a pod that reads the node's cgroup files. Reading from a separate pod adds no CPU
// time to the pod under test.
func reader() *corev1.Pod {
	c := load("app", "500m", "-calm", "-rest=1h")
	c.VolumeMounts = []corev1.VolumeMount{{Name: "groups", MountPath: groupTree, ReadOnly: true}}
	p := pod("reader", c)
	p.Spec.Volumes = []corev1.Volume{{Name: "groups", VolumeSource: corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/sys/fs/cgroup"}}}}
	return p
}

// ownCounters maps the exporter's counters to the keys of cpu.stat, with the factor between their
// units. See cpu_cfs_stat_show in kernel/sched/core.c and cgroup_base_stat_cputime_show in
// kernel/cgroup/rstat.c.
var ownCounters = []struct {
	family, key string
	unit        float64
}{
	{"kernel_gossip_cpu_periods_total", "nr_periods", 1},
	{"kernel_gossip_cpu_throttled_periods_total", "nr_throttled", 1},
	{"kernel_gossip_cpu_throttled_seconds_total", "throttled_usec", 1e6},
	{"kernel_gossip_cpu_usage_seconds_total", "usage_usec", 1e6},
}

// cpuStat reads cpu.stat of a pod's only container through the reader pod.
func (e *env) cpuStat(t T, p *corev1.Pod) map[string]float64 {
	require.Len(t, p.Status.ContainerStatuses, 1)
	_, id, _ := strings.Cut(p.Status.ContainerStatuses[0].ContainerID, "://")
	file := path.Join(groupTree, "kubepods", "burstable", "pod"+string(p.UID), id, "cpu.stat")
	return must(parseCgroup(e.exec(t, "reader", "-print", file)))(t)
}

// testOwnFile compares the exporter's counters with the cpu.stat file of the container's cgroup. It
// does the same for the throttled intervals that BPF measures with fentry. The values must be
// exactly equal, because the file is read while the container sleeps. The node needs cgroup v2, a
// kernel with fentry, and a kubelet that uses the cgroupfs driver from the root of the tree.
func testOwnFile(t *testing.T, e *env) {
	r, p := reader(), pod("exact", load("app", "100m", "-rest=20s"))
	e.start(t, r, p)
	e.until(t, 2*time.Minute, "the container's own cpu.stat", func(t T) {
		e.get(t, p.Name, p)
		require.GreaterOrEqual(t, e.cpuStat(t, p)["nr_throttled"], 60.0)
	})
	e.order(t, p.Name, "calm")
	stat, s := e.resting(t, p)
	key := appOf(p)
	var equal []string
	for _, c := range ownCounters {
		// Between its reads of the file, the exporter gets values in nanoseconds from a probe. They
		// may differ from the file by less than one unit of its last digit.
		require.InDelta(t, stat[c.key], s.need(t, c.family, key)*c.unit, 0.9999, c.key)
		equal = append(equal, fmt.Sprintf("%s %.0f", c.key, stat[c.key]))
	}
	note(t, "while the container sleeps, the counters equal its cpu.stat: %s", strings.Join(equal, ", "))

	require.Equal(t, 1.0, program.Value(s.Find("kernel_gossip_exporter_probe_attached", "probe", "throttle")), "the throttle probe is not attached, although this kernel supports fentry")
	// For each sample, the exporter reads the probes first and cpu.stat second. An interval that
	// ends between the two reads appears in the next sample.
	var sum float64
	var count uint64
	file := stat["throttled_usec"] / 1e6
	e.until(t, 10*time.Second, "all throttles of "+p.Name+" by fentry", func(t T) {
		m := e.scrape(t).metric("kernel_gossip_cpu_throttle_duration_seconds", key)
		require.NotNil(t, m, "the exporter has no cpu_throttle_duration_seconds for the pod")
		sum, count = m.Histogram.GetSampleSum(), m.Histogram.GetSampleCount()
		require.InEpsilon(t, file, sum, 0.001)
	})
	note(t, "the throttle probe is attached with fentry; cpu_throttle_duration_seconds has %d throttled intervals that total %.6f s, and throttled_usec is %.6f s", count, sum, file)
}

// resting returns a pod's cpu.stat and a scrape that was sampled while the file had those values.
// It reads the file before and after the sample, and retries until both reads are equal.
func (e *env) resting(t T, p *corev1.Pod) (stat map[string]float64, s *scrape) {
	e.until(t, 3*time.Minute, "pod "+p.Name+" at rest", func(t T) {
		stat = e.cpuStat(t, p)
		s = e.scrape(t)
		// The next sample may have begun before the file was read. The one after it may take its
		// values from a probe, which misses the periods that follow the container's last work.
		for range 3 {
			last := s.at
			e.until(t, 30*time.Second, "the exporter's next sample", func(t T) {
				s = e.scrape(t)
				require.True(t, s.at.After(last), "the last sample is from %s", s.at.Format(time.TimeOnly))
				s.need(t, ownCounters[0].family, appOf(p))
			})
		}
		again := e.cpuStat(t, p)
		for _, c := range ownCounters {
			require.Equal(t, stat[c.key], again[c.key], c.key)
		}
	})
	return stat, s
}

func FuzzParseCPUStat(f *testing.F) {
	f.Add("usage_usec 1201\nnr_periods 40\nnr_throttled 31\nthrottled_usec 90210\n")
	f.Fuzz(func(t *testing.T, text string) {
		if stat, err := parseCgroup(text); err == nil {
			assert.GreaterOrEqual(t, stat["throttled_usec"], 0.0)
		}
	})
}
