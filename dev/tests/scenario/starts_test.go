package scenario

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/procfs"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/cluster"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

const (
	// In each part of a round, startsAtOnce pods start together, and startsAlone pods start one at
	// a time.
	startsAtOnce = 20
	startsAlone  = 2
	// startsApart is the pause between the last pod start and the deletion of the pods. The
	// deletion causes the PodBirthCertificates to be written. The same pause follows the deletion,
	// because the kubelet, the garbage collector and the API server are still busy with the deleted
	// pods.
	startsApart = 4 * time.Second
)

// way is a pattern of pod starts. Each part of a round starts n batches of pods, and the field size
// is the number of pods in a batch.
type way struct {
	name    string
	size, n int
	rounds  []round
}

// round has three parts: without the exporter, with it, and again without it. The speed of a shared
// machine changes within minutes, so the middle part is compared with the mean of the first and
// last parts.
type round [3]started

// started holds how long each pod took to start, and the CPU time for starting and deleting a pod.
type started struct {
	took []time.Duration
	spent
}

func (r round) compare(of func(started) time.Duration) (with, without time.Duration) {
	return of(r[1]), (of(r[0]) + of(r[2])) / 2
}

// measureStarts measures how much the exporter adds to the duration and the CPU time of pod starts.
// It alternately runs the node with and without the exporter. It asserts nothing, because the
// result depends on the machine.
func measureStarts(t *testing.T, e *env) {
	rounds := *starts
	ways := []way{
		{"alone", 1, startsAlone, make([]round, rounds)},
		{fmt.Sprintf("%d at once", startsAtOnce), startsAtOnce, 1, make([]round, rounds)},
	}
	for n := range rounds {
		for turn, with := range [...]bool{false, true, false} {
			e.watched(t, with)
			if with { // Warm up, because an exporter that has just started is slower.
				e.startPods(t, fmt.Sprintf("warm-%d", n), startsAtOnce, 1)
			}
			for i, w := range ways {
				w.rounds[n][turn] = e.startPods(t, fmt.Sprintf("start-%d-%d-%d", n, turn, i), w.size, w.n)
			}
		}
		for _, w := range ways {
			with, without := w.rounds[n].compare(started.middle)
			cpuWith, cpuWithout := w.rounds[n].compare(started.all)
			t.Logf("round %d of %d: %s %s with the exporter, %s without; CPU time %s and %s", n+1, rounds, w.name, ms(with), ms(without), ms(cpuWith), ms(cpuWithout))
		}
	}
	for _, w := range ways {
		w.report(t)
	}
	if load, err := os.ReadFile("/proc/loadavg"); err == nil {
		note(t, "the machine's load average at the end is %s", strings.Join(strings.Fields(string(load))[:3], " "))
	}
	e.watched(t, true)
}

// startPods starts n batches of pods, each of the given size, and returns the cost of the starts.
func (e *env) startPods(t *testing.T, name string, size, n int) started {
	var s started
	before := e.spent(t)
	for i := range n {
		took := e.started(t, fmt.Sprintf("%s-%d", name, i), size)
		s.took = append(s.took, took...)
	}
	s.spent = e.spent(t).since(before, len(s.took))
	return s
}

func (s started) middle() time.Duration { return quantile(s.took, 0.5) }

func (s started) all() time.Duration { return s.spent[node] }

func (w way) report(t *testing.T) {
	var with, without []time.Duration
	var longer, moreCPU []float64  // the increase in percent, for each round
	more := map[string][]float64{} // extra milliseconds of CPU time per pod, by process and round
	var whole []float64            // total milliseconds of CPU time per pod without the exporter
	for _, r := range w.rounds {
		with, without = append(with, r[1].took...), slices.Concat(without, r[0].took, r[2].took)
		longer = append(longer, percent(r.compare(started.middle)))
		cpuWith, cpuWithout := r.compare(started.all)
		moreCPU, whole = append(moreCPU, percent(cpuWith, cpuWithout)), append(whole, 1000*cpuWithout.Seconds())
		for who := range r[1].spent {
			cpuWith, cpuWithout := r.compare(func(s started) time.Duration { return s.spent[who] })
			more[who] = append(more[who], 1000*(cpuWith-cpuWithout).Seconds())
		}
	}
	note(t, "%s: %d starts with the exporter have a median of %s, and %d starts without it have a median of %s; the increase per round, in percent, is %s",
		w.name, len(with), ms(quantile(with, 0.5)), len(without), ms(quantile(without, 0.5)), estimate(longer))
	note(t, "%s: without the exporter, the node and the control plane spend %s ms of CPU time per pod; the increase per round, in percent, is %s", w.name, estimate(whole), estimate(moreCPU))
	var parts []string
	for who, d := range more {
		parts = append(parts, who+" "+estimate(d))
	}
	slices.Sort(parts)
	note(t, "%s: extra milliseconds of CPU time per pod, by process: %s", w.name, strings.Join(parts, ", "))
}

func percent(with, without time.Duration) float64 { return 100 * (float64(with)/float64(without) - 1) }

// estimate returns the mean with its standard error, the median and the quartiles.
func estimate(all []float64) string {
	if len(all) == 1 { // A single value has no standard error.
		return fmt.Sprintf("%.1f", all[0])
	}
	n, sum, squares := float64(len(all)), 0.0, 0.0
	for _, x := range all {
		sum += x
	}
	for _, x := range all {
		squares += (x - sum/n) * (x - sum/n)
	}
	return fmt.Sprintf("%.1f ± %.1f (%.1f, %.1f to %.1f)", sum/n, math.Sqrt(squares/(n-1)/n), quantile(all, 0.5), quantile(all, 0.25), quantile(all, 0.75))
}

// quantile returns the q-quantile. If the quantile falls between two values, the result is their
// mean.
func quantile[T time.Duration | float64](all []T, q float64) T {
	sorted := slices.Sorted(slices.Values(all))
	at := q * float64(len(sorted)-1)
	low, high := sorted[int(math.Floor(at))], sorted[int(math.Ceil(at))]
	return (low + high) / 2
}

// These constants and the names of processes are the keys of the type spent.
const (
	node     = "node"
	exporter = "the exporter"
	operator = "the operator"
)

// spent maps each consumer of CPU time to the time that it used.
type spent map[string]time.Duration

func (s spent) since(before spent, pods int) spent {
	out := spent{}
	for who, d := range s {
		out[who] = (d - before[who]) / time.Duration(pods)
	}
	return out
}

// spent reads the CPU time of the cluster's cgroup (including the control plane), of
// kernel-gossip's pods, and of each process outside of pods.
func (e *env) spent(t T) spent {
	dir := cluster.Group()
	groups := map[string]string{node: dir}
	for who, at := range map[string][2]string{exporter: {Nodes, "kernel-gossip-exporter"}, operator: {System, "kernel-gossip-operator"}} {
		for _, p := range e.pods(t, at[0], at[1]) {
			found := must(filepath.Glob(filepath.Join(dir, "kubepods", "*", "pod"+string(p.UID))))(t)
			require.Len(t, found, 1, "%s has no cgroup below %s", who, dir)
			groups[who] = found[0]
		}
	}
	s := spent{}
	for who, group := range groups {
		s[who] = must(throttled.CPUTime(group))(t)
	}
	for pid := range strings.FieldsSeq(string(must(os.ReadFile(filepath.Join(dir, cluster.ControlGroup, "cgroup.procs")))(t))) {
		p, err := procfs.NewProc(must(strconv.Atoi(pid))(t))
		if err != nil { // The process has exited.
			continue
		}
		if stat, err := p.Stat(); err == nil {
			s[stat.Comm] += time.Duration(stat.CPUTime() * float64(time.Second))
		}
	}
	return s
}

func ms(d time.Duration) string { return d.Round(time.Millisecond).String() }

// started starts n pods at once and then deletes them. For each pod, it returns the time from the
// API request to the program's first output. The time of that output comes from the runtime's log.
func (e *env) started(t *testing.T, name string, n int) []time.Duration {
	pods := make([]*corev1.Pod, n)
	asked := make([]time.Time, n)
	for i := range pods {
		// The pod keeps running, because cleaning up a finished pod would disturb the other starts.
		p := e.place(pod(fmt.Sprintf("%s-%d", name, i), load("app", "500m", "-calm", "-rest=1m")))
		asked[i] = time.Now()
		require.NoError(t, e.API.Create(ctx, p), "creating pod "+p.Name)
		pods[i] = p
	}
	took := make([]time.Duration, n)
	for i, p := range pods {
		e.until(t, 3*time.Minute, "the first line of "+p.Name, func(t T) {
			raw := must(e.Set.CoreV1().Pods(p.Namespace).GetLogs(p.Name, &corev1.PodLogOptions{Container: "app", Timestamps: true}).DoRaw(ctx))(t)
			stamp, _, ok := strings.Cut(string(raw), " ")
			require.True(t, ok, "the pod has printed nothing yet")
			took[i] = must(time.Parse(time.RFC3339Nano, stamp))(t).Sub(asked[i])
		})
	}
	time.Sleep(startsApart)
	for _, p := range pods {
		e.remove(t, p)
	}
	for _, p := range pods {
		e.end(t, p)
	}
	// Otherwise the kubelet would remove the sandboxes within a minute, and take CPU time from
	// later starts.
	require.NoError(t, e.Sweep(ctx))
	time.Sleep(startsApart)
	return took
}

// watched starts or stops the node's exporter. To stop it, watched gives the DaemonSet a node
// selector that matches no node.
func (e *env) watched(t T, on bool) {
	selector := `{"kernel-gossip.dev/nowhere":null}`
	if !on {
		selector = `{"kernel-gossip.dev/nowhere":"true"}`
	}
	e.kubectl(t, "-n", Nodes, "patch", "daemonset", "kernel-gossip-exporter", "--type=merge", "-p", `{"spec":{"template":{"spec":{"nodeSelector":`+selector+`}}}}`)
	if on {
		e.kubectl(t, "-n", Nodes, "rollout", "status", "daemonset/kernel-gossip-exporter", "--timeout=4m")
		e.sampling(t)
		return
	}
	e.until(t, time.Minute, "the exporter gone", func(t T) {
		require.Empty(t, e.exporters(t))
	})
}
