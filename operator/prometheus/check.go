package prometheus

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/input"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// limitRecord is the name of a recorded series. If the recording rules are loaded, the series
// exists for every workload that has a CPU limit.
const limitRecord = "workload:kernel_gossip_cpu_limit_cores:min"

// Problem describes why the operator cannot read workload metrics, and how to fix that.
type Problem struct{ What, Remedy string }

// problemError is an error whose fix is known.
type problemError struct {
	error
	fix string
}

func (e *problemError) Unwrap() error { return e.error }

// tooLarge matches the errors that Prometheus, Thanos, Mimir and VictoriaMetrics return if a query
// exceeds their limits.
var tooLarge = regexp.MustCompile(`(?i)too many|exceed(s|ed) .*(limit|max)|limit .*exceeded|err-mimir-max|-search\.max|timed out|deadline exceeded|not enough memory`)

// raiseMemoryLimit is the fix for a response that exceeds the operator's own limit.
const raiseMemoryLimit = "double the operator's memory limit (operator.resources, or GOMEMLIMIT), which determines the limit for responses"

// problemOf pairs an error with its most likely fix. It returns nil if err is nil.
func problemOf(err error) *Problem {
	known, ok := errors.AsType[*problemError](err)
	switch {
	case err == nil:
		return nil
	case ok:
		return &Problem{err.Error(), known.fix}
	case errors.Is(err, input.ErrTooLarge):
		return &Problem{err.Error(), raiseMemoryLimit}
	case tooLarge.MatchString(err.Error()):
		return &Problem{err.Error(), "check that the server is reachable, and raise its limits on samples, series, time range or duration; the operator's queries cover up to a week"}
	}
	return &Problem{err.Error(), "correct operator.prometheus.url, or the token, CA and headers in operator.prometheus.httpConfig"}
}

// Check returns nil if the server responds and has both the exporters' series and the recorded
// series. The series may come from any cluster. c is nil if no address is set. Poller.Check also
// runs the operator's real queries.
func (c *Client) Check(ctx context.Context) *Problem {
	if c == nil {
		return &Problem{"the operator does not know where Prometheus is", "set operator.prometheus.url in the chart, or --prometheus.url, to the Prometheus that scrapes the exporters"}
	}
	return problemOf(c.checkData(ctx, cluster{}, time.Now()))
}

// checkData fails if the cluster's exporter series or recorded series are missing. Without them,
// the operator's queries succeed but return nothing.
func (c *Client) checkData(ctx context.Context, of cluster, at time.Time) error {
	selector := "{" + of.matchers() + "}"
	limits := "kernel_gossip_cpu_limit_cores" + selector + " and on (namespace, pod, container) kernel_gossip_container_info{" + of.matchers() + `,workload_kind!~"|Pod|StaticPod|` + owner.ServiceKind + `"}`
	loadRules := "load the rules; the chart's notes, which helm upgrade prints, list the labels by which Prometheus selects them"
	for name := range of.selector {
		if name != defaultClusterLabel {
			loadRules = fmt.Sprintf("load the rules, and set %s to %s so that they keep that label", setClusterLabel, name)
		}
	}

	noExporters := &problemError{
		errors.New("it has no series of the exporters"),
		"let it scrape them with honor_labels (monitoring.enabled=true), or set operator.prometheus.url to the server that does",
	}

	noRecords := &problemError{
		errors.New("it has no records of kernel-gossip's rules, which begin three minutes after they are loaded"),
		loadRules,
	}

	requirements := []struct {
		expr    string
		missing *problemError
	}{
		{"count(kernel_gossip_container_info" + selector + ")", noExporters},
		// A cluster without CPU limits has no recorded series, which is not an error.
		{"count(" + limitRecord + selector + ") or absent(" + limits + ")", noRecords},
	}

	for _, required := range requirements {
		found, err := c.Query(ctx, required.expr, at)
		if err != nil {
			return err
		}
		if len(found) == 0 {
			return required.missing
		}
	}

	return nil
}

// outcome is the result of a poll.
type outcome struct {
	problem *Problem
	at      time.Time
}

// concludePoll returns the outcome of a poll that ended with err. If the queries succeeded, it checks
// that Prometheus has the cluster's series.
func (p *Poller) concludePoll(ctx context.Context, of cluster, err error, at time.Time) *outcome {
	if err == nil {
		err = p.Client.checkData(ctx, of, at)
	}
	return &outcome{problemOf(err), at}
}

// Check returns the problem of the last poll, or nil if that poll succeeded. A replica that is not
// the leader has no recent poll. On such a replica, Check runs the queries of a poll without
// storing findings.
func (p *Poller) Check(ctx context.Context) *Problem {
	p.checking.Lock()
	defer p.checking.Unlock()

	now := p.Now()
	if last := p.outcome.Load(); last != nil && now.Sub(last.at) < 2*interval {
		return last.problem
	}

	found, err := p.Client.locateCluster(ctx, p.identity(), now)
	if err == nil {
		hasProblem := func(_ container, m *measurements) bool { return m.showsProblem() }
		_, err = p.Client.readMeasurements(ctx, selectSeries(found, ""), now, hasProblem, func(query, error) {})
	}

	if err == nil {
		_, err = p.Client.Alerts(ctx, now)
	}

	result := p.concludePoll(ctx, found, err, now)
	if ctx.Err() == nil {
		p.outcome.Store(result)
	}

	return result.problem
}
