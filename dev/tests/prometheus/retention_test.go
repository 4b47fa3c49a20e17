package prometheus_test

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	past "github.com/kernel-gossip/kernel-gossip/dev/testbed/history"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	polled "github.com/kernel-gossip/kernel-gossip/operator/prometheus"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

const (
	day      = 24 * time.Hour
	mebibyte = 1 << 20
)

// eightDays returns the history of four workloads, which all request far more than they use:
//
//	peaked  has 2200m and needs 450m, but needed 2000m five days ago
//	steady  has 2200m and always needed 450m
//	recent  is like steady, but has had a limit for only two days
//	tight   has 500m and needs 900m
func eightDays(now time.Time) *past.History {
	h := past.New(now)
	for name, c := range map[string]struct {
		limit, needed, peak, throttled float64
		limited                        time.Duration
	}{
		"peaked": {2.2, 0.45, 2, 0, 8 * day}, "steady": {2.2, 0.45, 0.45, 0, 8 * day}, "recent": {2.2, 0.45, 0.45, 0, 2 * day}, "tight": {0.5, 0.9, 0.9, 4, 8 * day},
	} {
		owner := fmt.Sprintf(`namespace="shop",container="app",workload=%q,workload_kind="Deployment"`, name)
		pod := fmt.Sprintf(`instance="n1",namespace="shop",container="app",pod="%s-0"`, name)
		h.Gauge("kernel_gossip_container_info", fmt.Sprintf(`instance="n1",pod="%s-0",%s`, name, owner), 1)
		for gauge, v := range map[string]float64{"cpu_limit_cores": c.limit, "cpu_request_cores": 0.4, "cpu_recommended_limit_cores": c.needed, "memory_limit_bytes": 2048 * mebibyte} {
			h.Gauge("kernel_gossip_"+gauge, pod, v)
		}
		verdict := fmt.Sprintf(`instance="n1",pod="%s-0",%s`, name, owner)
		h.Gauge("kernel_gossip_cpu_recommended_limit_by_phase_cores", verdict+`,phase="running",budget="0.01"`, c.needed)
		if c.throttled > 0 {
			h.Gauge("kernel_gossip_cpu_limit_too_low_cores", verdict, c.limit)
		}
		for counter, rate := range map[string]float64{"cpu_periods_total": 10, "cpu_throttled_periods_total": c.throttled, "cpu_throttled_seconds_total": c.throttled / 20, "cpu_usage_seconds_total": 0.1} {
			h.Counter("kernel_gossip_"+counter, pod, rate)
		}
		hourly := func(record string, length time.Duration, v float64) {
			h.Add("workload:kernel_gossip_"+record, owner, length, time.Hour, func(time.Duration) float64 { return v })
		}
		for record, v := range map[string]float64{"cpu_usage_cores:max1h": 0.1, "cpu_wait:max_ratio1h": 0.01, "memory_working_set_bytes:max1h": 485 * mebibyte, "memory_limit_hits:max4m": 0} {
			hourly(record, 8*day, v)
		}
		hourly("cpu_limit_known_periods:increase1h", c.limited, 36000)
		h.Add("workload:kernel_gossip_cpu_recommended_limit_by_phase_cores:max4m", owner+`,phase="running"`, c.limited, time.Hour, func(ago time.Duration) float64 {
			if ago == 5*day {
				return c.peak
			}
			return c.needed
		})
	}
	return h
}

// memoryStore keeps findings about workloads that request 1Gi of memory.
type memoryStore map[string]*v1alpha1.WorkloadWhisper

func (s memoryStore) poll(t *testing.T, poller *polled.Poller, now time.Time) {
	poller.Poll(t.Context(), func(c finding.Container) {
		id := c.ID()
		id.Kind = poller.Week(c).Kind
		s[id.Name], _ = workload.Next(id, verdict.Input{Polled: true, Week: poller.Week(c), Now: now}, workload.Template{MemoryRequestBytes: new(1024.0 * mebibyte)})
	})
}

// Nothing is lowered unless the Prometheus that evaluates the rules has kept a week. A limit is
// raised in any case.
func TestLoweringNeedsAWeek(t *testing.T) {
	t.Parallel()
	shipped, err := os.ReadFile("../../../rules/kernel-gossip-workload.rules.yml")
	require.NoError(t, err)
	rules := filepath.Join(t.TempDir(), "rules.yml")
	// The history has the hourly records already, and the other records should appear at once.
	hurried := strings.ReplaceAll(strings.ReplaceAll(string(shipped), "interval: 3m", "interval: 2s"), "interval: 1h", "interval: 100y")
	require.NoError(t, os.WriteFile(rules, []byte(hurried), 0o600))
	raiseOnly := map[string][]string{"tight": {"--limits=cpu=900m"}}
	for name, c := range map[string]struct {
		retention   string
		remoteWrite bool
		want        map[string][]string // the flags of the commands, by workload
		problem     string
	}{
		"24 hours":                   {retention: "24h", want: raiseOnly, problem: "has a retention of 1d"},
		"24 hours with remote write": {retention: "24h", remoteWrite: true, want: raiseOnly, problem: "evaluated with a retention of about"},
		"8 days": {retention: "8d", want: map[string][]string{
			"steady": {"--limits=cpu=450m", "--requests=cpu=100m", "--requests=memory=497Mi"},
			"tight":  {"--limits=cpu=900m", "--requests=cpu=100m", "--requests=memory=497Mi"},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h, config, url := eightDays(time.Now()), fmt.Sprintf("rule_files: [%q]\n", rules), ""
			if c.remoteWrite {
				url = h.Serve(t, "{}", "--web.enable-remote-write-receiver")
				config += fmt.Sprintf("remote_write: [{url: %s/api/v1/write, queue_config: {batch_send_deadline: 200ms}}]\n", url)
			}
			if evaluating := h.Serve(t, config, "--storage.tsdb.retention.time="+c.retention); url == "" {
				url = evaluating
			}
			client, err := polled.NewClient(url, "")
			require.NoError(t, err)
			require.Eventually(t, func() bool {
				found, err := client.Query(t.Context(), "workload:kernel_gossip_cpu_limit_enough_cores:max7d offset 3s", time.Now())
				return err == nil && len(found) == 4
			}, time.Minute, 200*time.Millisecond, "the rules are evaluated")

			now, findings := time.Now(), memoryStore{}
			poller := polled.New(polled.Options{
				Client: client, Registerer: prometheus.NewRegistry(), Logger: slog.New(slog.NewTextHandler(t.Output(), nil)), Now: func() time.Time { return now },
				Workloads: func(context.Context) ([]*v1alpha1.WorkloadWhisper, error) { return nil, nil },
				Alerts:    func(context.Context, []polled.Alert) error { return nil },
			})
			findings.poll(t, poller, now)
			got := map[string][]string{}
			for name, w := range findings {
				got[name] = nil
				for _, r := range w.Status.Recommendations {
					got[name] = append(got[name], regexp.MustCompile(`--(limits|requests)=.*`).FindString(r.Command))
				}
			}
			require.Equal(t, c.want, got)
			assert.Nil(t, poller.Check(t.Context()))
			problem, tight := poller.CheckRetention(t.Context()), findings["tight"].Spec
			if c.problem == "" {
				assert.Nil(t, problem)
				assert.InDelta(t, 168, *tight.Evidence.ObservedHours, 1)
				assert.Contains(t, findings["steady"].Status.Recommendations[0].Reason, "CPU count falls from 3 to 1")
				return
			}
			require.NotNil(t, problem)
			assert.Contains(t, problem.What, c.problem)
			assert.LessOrEqual(t, *tight.Evidence.ObservedHours, 24.0+2*18, "the retention and the blocks at its ends")
			assert.Contains(t, strings.Join(tight.Insights, "\n"), "retention of 8 days")
		})
	}
}
