package stores_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/rules"
)

// minutes is the length of an incident.
const minutes = 100

// incident describes what happens to a workload with three replicas, in a cluster of its own.
type incident struct {
	throttled, delayed, starved, staleFindings bool
	losesDatagrams                             bool
	restarts, oomKills                         []int  // minutes
	rollout                                    bool   // new pods replace the pods halfway through
	cronJob                                    bool   // each pod runs for two of three minutes
	podLevel                                   bool   // the container inherits the limit
	sidecar                                    bool   // a second container has the same problems
	team                                       string // the pods' label
}

func (in incident) series(cluster string) string {
	var out strings.Builder
	add := func(name, labels, values string) {
		fmt.Fprintf(&out, "  kernel_gossip_%s{cluster=%q,%s} %s\n", name, cluster, labels, values)
	}
	add("exporter_build_info", `instance="node-0"`, fmt.Sprintf("1x%d", minutes))
	if in.staleFindings {
		add("operator_prometheus_last_answer_timestamp_seconds", `instance="operator"`, fmt.Sprintf("0x%d", minutes))
	}
	type life struct{ from, until int }
	lives, kind := []life{{0, minutes}, {0, minutes}, {0, minutes}}, "Deployment"
	switch {
	case in.rollout:
		lives = []life{{0, 49}, {0, 49}, {0, 49}, {50, minutes}, {50, minutes}, {50, minutes}}
	case in.cronJob:
		lives, kind = nil, "CronJob"
		for from := 0; from+2 < minutes; from += 3 {
			lives = append(lives, life{from, from + 2})
		}
	}
	for i, l := range lives {
		values := func(first, step float64) string {
			return strings.Repeat("_ ", l.from) + fmt.Sprintf("%g+%gx%d", first, step, l.until-l.from)
		}
		pod := fmt.Sprintf(`instance="node-0",namespace="shop",pod="web-%d"`, i)
		owner := fmt.Sprintf(`,workload="web",workload_kind=%q,team=%q`, kind, in.team)
		app := pod + `,container="app"`
		rows, limited := []string{app}, []string{app}
		switch {
		case in.podLevel:
			rows, limited = []string{pod, app}, []string{pod}
			add("cpu_limit_inherited", app, values(1, 0))
			add("cpu_effective_periods_total", pod, values(0, 600))
		case in.sidecar:
			rows = append(rows, pod+`,container="proxy"`)
			limited = rows
		}
		share, recommended, waiting := 0.0, 0.45, 0.0
		if in.throttled {
			share, recommended = 0.35, 1.1
		}
		if in.starved {
			waiting = 30
		}
		for _, row := range limited {
			verdict := row + owner
			add("cpu_recommended_limit_cores", row, values(recommended, 0))
			add("cpu_recommended_limit_by_phase_cores", verdict+`,phase="running",budget="0.01"`, values(recommended, 0))
			if in.throttled {
				add("container_settings_info", verdict+`,budget="0.01"`, values(1, 0))
				add("cpu_limit_to_raise_cores", verdict, values(recommended, 0))
				add("cpu_limit_too_low_cores", verdict, values(0.5, 0))
			}
			if in.delayed {
				add("harm", verdict+`,kind="delay"`, values(1.7, 0))
				add("requests_harmful_delay_seconds", verdict+`,evidence="work_delayed"`, values(0.05, 0))
			}
			if in.losesDatagrams {
				add("harm", verdict+`,kind="datagrams"`, values(15, 0))
				add("cpu_throttle_dropped_datagrams_per_second", verdict, values(150, 0))
			}
		}
		for _, row := range rows {
			add("container_info", row+fmt.Sprintf(`,workload="web",workload_kind=%q,pod_team=%q`, kind, in.team), values(1, 0))
			add("cpu_limit_cores", row, values(0.5, 0))
			add("cpu_reported_cores", row, values(0.2, 0))
			add("cpu_usage_seconds_total", row, values(0, 12))
			add("cpu_periods_total", row, values(0, 600))
			add("cpu_throttled_periods_total", row, values(0, 0)) // Only the pod's quota runs out.
			add("cpu_effective_throttled_periods_total", row, values(0, 600*share))
			add("cpu_throttled_seconds_total", row, values(0, 40*share))
			add("cpu_runqueue_wait_seconds_sum", row, values(0, waiting))
			add("cpu_wait_by_seconds_total", row, values(0, waiting))
		}
		if in.starved {
			add("harm", app+owner+`,kind="cpu_wait"`, values(1.4, 0))
			add("harm_ratio", app+owner+`,kind="cpu_wait"`, values(0.7, 0))
		}
		if i == 0 && in.restarts != nil {
			add("harm", app+owner+`,kind="restart"`, eventsAt(in.restarts))
		}
		if i == 0 && in.oomKills != nil {
			add("harm", app+owner+`,kind="oom_kill"`, eventsAt(in.oomKills))
		}
	}
	return out.String()
}

// eventsAt returns the values of a series that exists in the given minutes.
func eventsAt(times []int) string {
	values := slices.Repeat([]string{"_"}, minutes)
	for _, minute := range times {
		values[minute] = "1"
	}
	return strings.Join(values, " ")
}

// Each incident gives exactly one alert about its workload, and the operator still gets its findings.
func TestOneAlertForEachIncident(t *testing.T) {
	t.Parallel()
	const low, harmful = "KernelGossipCPULimitLow info", "KernelGossipCPULimitHarmful warning"
	cases := map[string]struct {
		incident
		alert string
	}{
		"healthy":    {},
		"throttled":  {incident{throttled: true}, low},
		"delayed":    {incident{throttled: true, delayed: true}, harmful},
		"team":       {incident{throttled: true, delayed: true, rollout: true, team: "payments"}, harmful + " payments"},
		"datagrams":  {incident{throttled: true, losesDatagrams: true}, harmful},
		"rollout":    {incident{throttled: true, delayed: true, restarts: []int{20}, rollout: true}, harmful},
		"starved":    {incident{starved: true}, "KernelGossipWaitingForCPU warning"},
		"oom":        {incident{oomKills: []int{14, 34, 54}}, "KernelGossipShortOfMemory warning"},
		"stale":      {incident{staleFindings: true}, "KernelGossipFindingsStale warning"},
		"crash-loop": {incident{throttled: true, restarts: []int{1, 2, 4, 8, 14, 20, 30, 40, 50, 60, 70, 80, 90}}, harmful},
		"cronjob":    {incident{throttled: true, cronJob: true}, low},
		"pod-level":  {incident{throttled: true, podLevel: true}, low},
		"pod-harmed": {incident{throttled: true, podLevel: true, delayed: true}, harmful},
		"sidecar":    {incident{throttled: true, sidecar: true}, low},
	}
	want := map[string][]string{}
	for cluster, c := range cases {
		if c.alert != "" {
			want[cluster] = []string{c.alert}
		}
	}
	load := "load 1m\n"
	for cluster, c := range cases {
		load += c.series(cluster)
	}
	files, err := filepath.Glob(filepath.Join(root, "rules", rules.Pattern))
	require.NoError(t, err)
	vm, server := inVictoriaMetrics(t, parse(t, load), time.Minute, read(t, files...))
	for name, s := range map[string]store{"vmalert": vm, "Prometheus": inPrometheus(t, parse(t, load), time.Minute, files)} {
		got := map[string][]string{}
		for _, a := range s.query(t, `count_over_time(ALERTS{alertstate="firing",alertname!="KernelGossipMetricsLie"}[1d])`) {
			cluster := string(a.Metric["cluster"])
			got[cluster] = append(got[cluster], strings.TrimSpace(fmt.Sprintln(a.Metric["alertname"], a.Metric["severity"], a.Metric["team"])))
		}
		assert.Equal(t, want, got, name)

		found, problem := s.poll(t, s.client(t), "throttled", "")
		assert.Nil(t, problem, name)
		assert.Equal(t, map[string]finding{"web": {v1alpha1.LimitTooLow, "1100m", 3}}, found, name)
	}

	// The sentence about the usage needs recent scrapes, which a slow replay outlasts.
	checkLiveAlerter(t, server, files, `^Throttling delayed the slowest requests of the pod by 50ms or more\. `+
		`(Metrics show 40% of the limit in use, but the kernel throttled 35% of the periods\. )?`+
		`Set a CPU limit of about 1100m for the pod\. For details, run: kubectl gossip show deployment/web -n shop$`)
}

// The recording has no staleness markers, and its harm begins in minute 10.
func TestWorseHarmNotifiesSooner(t *testing.T) {
	t.Parallel()
	load := "load 1m\n  kernel_gossip_exporter_build_info 1x40\n"
	for name, values := range map[string]string{"severe": "40x9", "spike": "40x1", "lasting": "1.5x19", "brief": "1.5x9"} {
		load += fmt.Sprintf(`  kernel_gossip_harm{namespace="shop",pod=%[1]q,workload=%[1]q,workload_kind="Deployment",kind="delay"} _x10 %s`+"\n", name, values)
	}
	recording := parse(t, load)
	vm, _ := inVictoriaMetrics(t, recording, time.Minute, read(t, ruleFiles(t)...))

	for name, s := range map[string]store{"vmalert": vm, "Prometheus": inPrometheus(t, recording, time.Minute, ruleFiles(t))} {
		waited := map[string]float64{}
		for _, a := range s.query(t, `min_over_time(timestamp(ALERTS{alertname="KernelGossipCPULimitHarmful"})[1h:1m])`) {
			waited[string(a.Metric["workload"])] = time.Unix(int64(a.Value), 0).Sub(s.start).Minutes() - 10
		}
		assert.InDeltaMapValues(t, map[string]float64{"severe": 3, "lasting": 14}, waited, 1, name)
	}
}
