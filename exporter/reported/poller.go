package reported

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/util/wait"
)

// maxMissedPolls is a number of poll intervals. If a source does not respond for that long, its values
// are dropped.
const maxMissedPolls = 4

// poller periodically fetches the usage of all containers, and counts the polls by result. It logs
// a failure when the failure first occurs, when its reason changes, and every five minutes while it
// persists.
type poller struct {
	fetch    func(context.Context) (map[target]Usage, error)
	log      *slog.Logger
	outcomes *prometheus.CounterVec
	invalid  prometheus.Counter
	timeout  time.Duration // timeout of each request
	interval time.Duration

	mu          sync.RWMutex
	lastSuccess time.Time // time of the last successful poll
	usages      map[target]Usage
	failing     bool // the last poll failed
}

var _ prometheus.Collector = (*poller)(nil)

// pollError is the error of a failed poll. Its reason is one of pollResults.
type pollError struct {
	reason string
	err    error
}

func (e pollError) Error() string { return e.err.Error() }
func (e pollError) Unwrap() error { return e.err }

const (
	resultSuccess = "success"
	// resultUnverified is normal on kubeadm and kind, whose kubelets sign their own certificates.
	resultUnverified = "unverified"
)

// resultOf returns the poll counter's label "result" for an error. An error without a reason counts as
// "request".
func resultOf(err error) string {
	if err == nil {
		return resultSuccess
	}
	failed, _ := errors.AsType[pollError](err)
	return cmp.Or(failed.reason, "request")
}

// pollResults returns the values of the poll counter's label "result": success, and each kind of failure.
func pollResults() []string {
	return []string{resultSuccess, resultUnverified, "resolve", "request", "denied", "status", "too_large", "parse"}
}

func newPoller(source string, interval time.Duration, log *slog.Logger) *poller {
	p := &poller{
		log:      log.With("component", "reported", "reported_by", source),
		interval: interval,
		timeout:  pollTimeout,
		outcomes: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name:        "kernel_gossip_exporter_reported_polls_total",
			Help:        "Polls of the source of reported CPU usage, by result: success, or the kind of failure.",
			ConstLabels: prometheus.Labels{"source": source},
		}, []string{"result"}),
		invalid: prometheus.NewCounter(prometheus.CounterOpts{
			Name:        "kernel_gossip_exporter_reported_invalid_points_total",
			Help:        "Data points from the source that were rejected because of an impossible value, time or label.",
			ConstLabels: prometheus.Labels{"source": source},
		}),
	}

	for _, r := range pollResults() {
		p.outcomes.WithLabelValues(r) // creates the series with the value 0
	}

	return p
}

// Usage returns the latest value for key's namespace, pod and container. It ignores the pod's UID,
// which the sources don't report.
func (p *poller) Usage(key Key) (Usage, bool) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	if time.Since(p.lastSuccess) > maxMissedPolls*p.interval {
		return Usage{}, false
	}
	u, ok := p.usages[target{key.Namespace, key.Pod, key.Container}]
	return u, ok
}

// Failing reports whether the last poll failed.
func (p *poller) Failing() bool {
	p.mu.RLock()
	defer p.mu.RUnlock()
	return p.failing
}

func (p *poller) poll(ctx context.Context) error {
	usages, err := p.fetch(ctx)

	p.mu.Lock()
	defer p.mu.Unlock()

	p.failing = err != nil
	if err != nil {
		return err
	}

	p.usages = usages
	p.lastSuccess = time.Now()
	return nil
}

// Describe implements prometheus.Collector.
func (p *poller) Describe(ch chan<- *prometheus.Desc) {
	p.outcomes.Describe(ch)
	p.invalid.Describe(ch)
}

// Collect implements prometheus.Collector.
func (p *poller) Collect(ch chan<- prometheus.Metric) {
	p.outcomes.Collect(ch)
	p.invalid.Collect(ch)
}

// Run polls immediately and then at each interval until ctx ends.
func (p *poller) Run(ctx context.Context) error {
	var (
		lastFailure string
		loggedAt    time.Time
	)

	poll := func(ctx context.Context) {
		err := p.poll(ctx)
		if ctx.Err() != nil {
			return
		}

		reason := resultOf(err)
		p.outcomes.WithLabelValues(reason).Inc()
		switch {
		case err == nil && lastFailure != "":
			p.log.Info("The reported CPU usage can be read again")
			lastFailure = ""
		case reason == resultUnverified:
			if lastFailure != reason {
				p.log.Info("The kubelet's certificate can't be verified; the reported CPU usage is emulated", "err", err)
			}
			lastFailure = reason
		case err != nil && (lastFailure != reason || time.Since(loggedAt) >= errorLogInterval):
			p.log.Error("Failed to read the reported CPU usage; it is emulated unless another source has it",
				"reason", reason, "err", err)
			lastFailure = reason
			loggedAt = time.Now()
		}
	}

	// Shorten each interval by up to 10% at random, so that the nodes of a cluster don't poll at the
	// same time.
	const (
		jitter  = 1. / 9 // 90% of the interval plus a ninth of that is the full interval
		sliding = false  // the interval includes the time that the poll takes
	)
	wait.JitterUntilWithContext(ctx, poll, p.interval*9/10, jitter, sliding)
	return nil
}

// parseResponse parses a response of at most maxBody bytes. The given parser returns the number of
// invalid data points.
func (p *poller) parseResponse(what string, r io.ReadCloser, parse func(io.Reader) (invalid int, err error)) error {
	defer r.Close()

	body, err := io.ReadAll(http.MaxBytesReader(nil, r, maxBody))
	var tooLarge *http.MaxBytesError
	switch {
	case errors.As(err, &tooLarge):
		return pollError{"too_large", fmt.Errorf("%s is larger than %d bytes", what, maxBody)}
	case err != nil:
		return pollError{"request", fmt.Errorf("reading %s: %w", what, err)}
	}

	invalid, err := parse(bytes.NewReader(body))
	p.invalid.Add(float64(invalid))
	if err != nil {
		return pollError{"parse", fmt.Errorf("parsing %s: %w", what, err)}
	}

	return nil
}
