package rules_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

const (
	lumpyScrapeSeconds = 30
	lumpyTurnSeconds   = 6
)

// lumpyServer has clients that arrive at random, and two health checks in every tenth second.
type lumpyServer struct {
	name                 string
	perSecond, slowShare float64
	isGRPC               bool
	gapSeconds           int

	scrapes  []event.RecordedRequests
	isServer bool
}

// serve returns the requests that the exporter traces until the next scrape. A slow request is throttled for 750 ms.
func (l *lumpyServer) serve(random *rand.Rand, from int) event.RecordedRequests {
	var seconds, fast, slow uint64
	for second := from; second < from+lumpyScrapeSeconds; second++ {
		if second%(lumpyTurnSeconds+l.gapSeconds) >= lumpyTurnSeconds {
			continue
		}

		seconds++
		if second%10 == 0 {
			fast += 2
		}
		for at := random.ExpFloat64(); at < l.perSecond; at += random.ExpFloat64() {
			if random.Float64() < l.slowShare {
				slow++
			} else {
				fast++
			}
		}
	}

	served := event.RecordedRequests{TracedSeconds: float64(seconds), Measured: make([]event.RequestGroup, 2)}
	if l.isGRPC {
		served.Skipped = delay.SegmentsPerHealthCheck * (fast + slow)
		return served
	}
	served.Measured[0] = event.RequestGroup{Count: fast, Seconds: 0.01 * float64(fast)}
	served.Measured[1] = event.RequestGroup{Count: slow, Seconds: 0.8 * float64(slow), ThrottledSeconds: 0.75 * float64(slow)}
	return served
}

func (l *lumpyServer) decide() {
	var tally delay.Tally
	for i := max(0, len(l.scrapes)-int(delay.Window.Seconds())/lumpyScrapeSeconds); i < len(l.scrapes); i++ {
		tally.Add(&l.scrapes[i])
	}
	l.isServer = tally.ServerRequests(delay.Container{HealthChecksPerSecond: 0.2, ThrottledShare: 0.1, WasHarmed: l.isServer}) != nil
}

func (l *lumpyServer) expose(s *simulation, served event.RecordedRequests) {
	r := replica{pod: l.name}
	s.set("container_info", 1, r.labels("workload", l.name, "workload_kind", "Deployment")...)
	s.set("cpu_throttle_delay_lower_bound_seconds", 0.08, r.labels()...)
	if l.isServer {
		s.set("requests_harmful_delay_seconds", 0.08, r.labels("workload", l.name, "workload_kind", "Deployment", "evidence", "work_delayed")...)
	}
	s.set("requests_health_checks_per_second", 0.2, r.labels()...)
	s.increase("requests_gap_seconds_total", lumpyScrapeSeconds-served.TracedSeconds, r.labels()...)
	s.increase("requests_skipped_total", float64(served.Skipped), r.labels()...)
	s.set("requests_is_server", map[bool]float64{true: 1}[l.isServer], r.labels()...)
	if l.isGRPC {
		return
	}

	fast, slow := served.Measured[0], served.Measured[1]
	for than, faster := range map[string]event.RequestGroup{"0": fast, "0.5": {}} {
		s.increase("requests_slower_total", float64(faster.Count+slow.Count), r.labels("than", than)...)
		s.increase("requests_slower_seconds_total", faster.Seconds+slow.Seconds, r.labels("than", than, "spent", "all")...)
		s.increase("requests_slower_seconds_total", slow.ThrottledSeconds, r.labels("than", than, "spent", "throttled")...)
	}
}

// playLumpy returns the minute in which each workload first had a warning, and checks that no warning ends.
func playLumpy(t *testing.T, files []string, servers []*lumpyServer) map[string]int {
	t.Helper()
	s := newSimulation(t, files, true)
	random := rand.New(rand.NewPCG(1, 1))

	firedAt := map[string]int{}
	for second := 0; second < 30*60; second += lumpyScrapeSeconds {
		for _, l := range servers {
			served := l.serve(random, second)
			l.scrapes = append(l.scrapes, served)
			l.decide()
			l.expose(s, served)
		}
		s.advance(time.Duration(second+lumpyScrapeSeconds) * time.Second)

		firing := map[string]bool{}
		for _, alert := range s.listFiring() {
			firing[alert.Labels.Get("workload")] = true
		}
		for name := range firedAt {
			assert.True(t, firing[name], "the warning about %s has ended after %d seconds", name, second)
		}
		for name := range firing {
			if firedAt[name] == 0 {
				firedAt[name] = (second + lumpyScrapeSeconds) / 60
			}
		}
	}

	return firedAt
}

// The gaps of 30 and 47 seconds leave 17% and 11% of the time. The exporter avoids gaps that keep the turns in
// step with the health checks.
func TestSamplingChangesNoWarning(t *testing.T) {
	const dir = "../../../rules/"
	cases := []struct {
		server lumpyServer
		// The warning may be this many minutes later than the busy server's.
		later int
	}{
		{lumpyServer{name: "small", perSecond: 3, slowShare: 0.1}, 2},
		{lumpyServer{name: "grpc", perSecond: 1, isGRPC: true}, 2},
		{lumpyServer{name: "api", perSecond: 0.7, slowShare: 1}, 4},
		{server: lumpyServer{name: "checks"}},
		{server: lumpyServer{name: "grpc-checks", isGRPC: true}},
	}

	servers := []*lumpyServer{{name: "busy", perSecond: 6000, slowShare: 0.1, gapSeconds: 47}}
	latest := map[string]int{}
	for _, c := range cases {
		for _, gap := range []int{0, 30, 47} {
			l := c.server
			l.name = fmt.Sprint(l.name, "-", gap)
			l.gapSeconds = gap
			servers = append(servers, &l)
			latest[l.name] = c.later
		}
	}

	firedAt := playLumpy(t, []string{dir + "kernel-gossip-requests.rules.yml", dir + "kernel-gossip-alerts.rules.yml"}, servers)
	for _, l := range servers {
		assert.Equal(t, l.perSecond > 0, firedAt[l.name] > 0, l.name)
		assert.LessOrEqual(t, firedAt[l.name], firedAt["busy"]+latest[l.name], l.name)
	}
}
