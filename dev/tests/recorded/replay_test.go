package recorded_test

import (
	"cmp"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/promtest"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/recorded"
)

// scrapeSeconds is the chart's interval for the exporter.
const scrapeSeconds = 15

func replay(t *testing.T, tape *recorded.Tape) (answers []answer) {
	synctest.Test(t, func(t *testing.T) {
		p, _ := play(t, tape)
		warnings := readWarnings(p)

		for _, w := range tape.Workloads {
			a := answer{Workload: w, tape: tape, fired: warnings.Of(w.Namespace, w.Name)}
			a.limitCores, a.limitSince = readLimit(p, w)
			answers = append(answers, a)
		}
	})
	return answers
}

// A watcher is a Prometheus and an operator that watch a tape.
type watcher struct {
	*recorded.Replay
	prometheus *promtest.Prometheus
	// wasScraped reports whether Prometheus has scraped the last sample.
	wasScraped bool

	tape       *recorded.Tape
	collectors prometheus.Gatherer
	second     time.Time
}

func watch(t *testing.T, tape *recorded.Tape) *watcher {
	w := &watcher{Replay: recorded.StartReplay(t, tape), tape: tape, second: tape.Began.Truncate(time.Second)}
	w.collectors = promtest.NewCollectors(t, func() *sampler.Snapshot { return w.Snapshot }, time.Now)
	w.prometheus = promtest.New(t)
	w.prometheus.Schedule = cmp.Or(tape.Live, &recorded.Live{}).RuleSchedule
	return w
}

// next plays the next sample. It returns false at the end of the tape.
func (w *watcher) next() bool {
	if !w.Next() {
		return false
	}

	w.scrapeAndEvaluate()
	return true
}

// scrapeAndEvaluate lets Prometheus catch up with the clock, and returns the alerts that it has sent.
func (w *watcher) scrapeAndEvaluate() (sent []promtest.Alert) {
	w.wasScraped = false
	for ; !w.second.After(time.Now()); w.second = w.second.Add(time.Second) {
		if w.second.Unix()%scrapeSeconds == 0 {
			w.prometheus.Scrape(w.tape.Node, w.collectors, w.second)
			w.prometheus.Scrape("operator", w.Operator, w.second)
			w.wasScraped = true
		}
		sent = append(sent, w.prometheus.EvaluateRules(w.second)...)
	}
	return sent
}

// value returns the highest result of a query, or 0.
func (w *watcher) value(query string) (highest float64) {
	for _, s := range w.prometheus.Query(query, time.Now()) {
		highest = max(highest, s.F)
	}
	return highest
}

// play returns a Prometheus and an operator that have watched the whole tape.
func play(t *testing.T, tape *recorded.Tape) (*promtest.Prometheus, *recorded.Replay) {
	w := watch(t, tape)
	for w.next() {
	}
	return w.prometheus, w.Replay
}

func readWarnings(p *promtest.Prometheus) (all recorded.Warnings) {
	for _, s := range p.Query(recorded.WarningsQuery, time.Now()) {
		all = append(all, recorded.Warning{
			Namespace: s.Metric.Get("namespace"), Workload: s.Metric.Get("workload"), Alert: s.Metric.Get("alertname"),
			At: time.Unix(int64(s.F), 0),
		})
	}
	return all
}

// readLimit returns the higher limit that the alerts show, or 0, and when they first had any higher limit.
func readLimit(p *promtest.Prometheus, w recorded.Workload) (cores float64, since time.Time) {
	advice := fmt.Sprintf(`workload:kernel_gossip_cpu_limit_to_raise_cores:max{namespace=%q, workload=%q}`, w.Namespace, w.Name)

	for _, s := range p.Query("max("+advice+")", time.Now()) {
		cores = s.F
	}
	for _, s := range p.Query("min(min_over_time(timestamp("+advice+")[1h:30s]))", time.Now()) {
		since = time.Unix(int64(s.F), 0)
	}
	return cores, since
}
