package exporter

import (
	"cmp"
	"context"
	"iter"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"

	"github.com/kernel-gossip/kernel-gossip/exporter/collector"
	"github.com/kernel-gossip/kernel-gossip/exporter/doctor"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/installation"
)

// newLastScrape returns the gauge for the time of the last scrape. The gauge has no series until
// the first scrape.
func newLastScrape() *prometheus.GaugeVec {
	return prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: doctor.LastScrape, Help: "Time of the previous scrape, in seconds since the epoch. Requests from doctor do not count.",
	}, nil)
}

// scrapeClock has the time of the last scrape, or the time at which the exporter began to serve.
type scrapeClock struct{ last atomic.Pointer[time.Time] }

func (c *scrapeClock) isOverdue() bool {
	last := c.last.Load()
	return last != nil && time.Since(*last) >= installation.MaxScrapeAge
}

// observe wraps a handler. After each scrape, it sets the clock and the given gauge to the current time.
// It also tells doctor for how long the exporter has been serving.
func (c *scrapeClock) observe(last *prometheus.GaugeVec, next http.Handler) http.Handler {
	began := time.Now()
	c.last.Store(&began)

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(installation.UptimeHeader, time.Since(began).Round(time.Second).String())
		next.ServeHTTP(w, r)
		if r.UserAgent() != doctor.UserAgent {
			last.WithLabelValues().SetToCurrentTime()
			c.last.Store(new(time.Now()))
		}
	})
}

// scrapeHandler serves the exporter's own metrics and the containers' metrics. Each client receives the
// final counters of a terminated container only once.
type scrapeHandler struct {
	snapshot   func() *sampler.Snapshot
	ownMetrics http.Handler     // also negotiates the response format
	containers containerMetrics // these metrics bypass the registry; see collector.Exposition
	inFlight   chan struct{}
	errorLog   scrapeErrors
}

// containerMetrics returns the containers' metrics for one client. last is the time of the
// sample that this client received in its previous scrape. target is the address that the client requested.
type containerMetrics func(last time.Time, target string) iter.Seq[*dto.MetricFamily]

// defaultPort is where the exporter listens unless a flag says otherwise.
const defaultPort = "9955"

// labelServices returns the metrics of a set. Outside of Kubernetes, the rules need the machine's name as the namespace.
func (o *options) labelServices(set *collector.Set, inKubernetes bool) containerMetrics {
	if inKubernetes {
		set.Node = o.node
	}

	return func(last time.Time, target string) iter.Seq[*dto.MetricFamily] {
		if inKubernetes {
			return set.Since(last, "")
		}
		return set.Since(last, cmp.Or(o.node, machineOfTarget(target)))
	}
}

// machineOfTarget returns a name for the machine at a scrape target. Cloned machines can share a host name, but the targets of one
// Prometheus differ. An unusual port stays in the name, because tunnels to several machines differ only in their ports.
func machineOfTarget(target string) string {
	return strings.TrimSuffix(target, ":"+defaultPort)
}

// ServeHTTP serves the exporter's own metrics, followed by the containers' metrics. It remembers each client's
// last scrape, so that the final counters of an ended container are not sent again and again.
func (s *scrapeHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	select {
	case s.inFlight <- struct{}{}:
		defer func() { <-s.inFlight }()
	default:
		http.Error(w, "too many simultaneous scrapes", http.StatusServiceUnavailable)
		return
	}

	var sampledAt time.Time // the response is at least this recent
	if snap := s.snapshot(); snap != nil {
		sampledAt = snap.At
	}

	c, _ := r.Context().Value(clientKey{}).(*client)
	if c == nil {
		c = &client{}
	}

	// The first handler negotiates the format and sets Content-Type. The containers' metrics are appended to
	// its response in the same format.
	s.ownMetrics.ServeHTTP(w, r)
	encoder := expfmt.NewEncoder(w, expfmt.Format(w.Header().Get("Content-Type")))
	for family := range s.containers(c.lastSampleTime(r), r.Host) {
		if err := encoder.Encode(family); err != nil {
			s.errorLog.Println("sending", family.GetName()+":", err)
			return
		}
	}

	c.recordScrape(r, sampledAt)
}

// client is the scrape state of one connection. Each Prometheus server keeps its own connection
// open between scrapes. On a new connection, the client receives all series again.
type client struct {
	mu           sync.Mutex
	forwardedFor string    // X-Forwarded-For, because a proxy may use one connection for several clients
	sampledAt    time.Time // time of the sample that the client last received
}

type clientKey struct{}

// withClient is the server's ConnContext. It gives each connection its own record of the last scrape.
func withClient(ctx context.Context, _ net.Conn) context.Context {
	return context.WithValue(ctx, clientKey{}, &client{})
}

// lastSampleTime returns the time of the sample that the client last received. If the request comes
// from a different client on the same connection, it returns the zero time.
func (c *client) lastSampleTime(r *http.Request) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.forwardedFor != r.Header.Get("X-Forwarded-For") {
		return time.Time{}
	}
	return c.sampledAt
}

// recordScrape remembers which sample the client received. X-Forwarded-For tells apart clients that share a
// proxy's connection.
func (c *client) recordScrape(r *http.Request, sampledAt time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.forwardedFor = r.Header.Get("X-Forwarded-For")
	c.sampledAt = sampledAt
}
