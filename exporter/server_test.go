package exporter

import (
	"compress/gzip"
	"fmt"
	"io"
	"iter"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	dto "github.com/prometheus/client_model/go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/exporter/doctor"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/view"
)

// realServer returns the exporter's server, which serves one fixed sample. It also returns a
// channel that receives a value whenever a handler returns.
func realServer(t *testing.T, registry *prometheus.Registry) (*http.Server, <-chan struct{}) {
	t.Helper()
	// An error that a client caused must not be logged as an error of the exporter.
	log := slog.New(slog.NewTextHandler(failing{t}, &slog.HandlerOptions{Level: slog.LevelWarn}))
	s := sampler.New(sampler.Config{Log: log})
	snap := &sampler.Snapshot{At: time.Now(), Containers: []sampler.Container{{Namespace: "shop", Pod: "cart-1", Container: "app"}}}
	landing, err := view.NewPage(t.Context(), view.PageConfig{Snapshot: func() *sampler.Snapshot { return snap }, MetricsPath: "/metrics", Log: log})
	require.NoError(t, err)
	o := &options{metricsPath: "/metrics", log: log, pprof: true}
	real, err := o.newHandler(&parts{sampler: s}, guard{}, content{registry: registry, containers: noContainers, pages: landing, records: http.NotFoundHandler()})
	require.NoError(t, err)
	ended := make(chan struct{}, 1000)
	return newServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer func() { ended <- struct{}{} }()
		real.ServeHTTP(w, r)
	}), defaultServerLimits(), log), ended
}

// serve runs realServer on loopback, and returns its address.
func serve(t *testing.T, registry *prometheus.Registry) (string, <-chan struct{}) {
	t.Helper()
	server, ended := realServer(t, registry)
	running := httptest.NewUnstartedServer(nil)
	running.Config = server
	running.Start()
	t.Cleanup(running.Close)
	return running.Listener.Addr().String(), ended
}

type response struct {
	status int
	header http.Header
	body   string
}

// get requests a URL. The remaining arguments are pairs of a header name and a value.
func get(t *testing.T, url string, header ...string) response {
	t.Helper()
	req, err := http.NewRequest(http.MethodGet, url, http.NoBody)
	require.NoError(t, err)
	for pair := range slices.Chunk(header, 2) {
		req.Header.Set(pair[0], pair[1])
	}
	resp, err := http.DefaultClient.Do(req)
	require.NoError(t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	require.NoError(t, err)
	return response{resp.StatusCode, resp.Header, string(body)}
}

// failing is a writer that fails the test if anything is written to it.
type failing struct{ t *testing.T }

func (f failing) Write(p []byte) (int, error) {
	f.t.Errorf("logged: %s", p)
	return len(p), nil
}

func dial(t *testing.T, address, send string) net.Conn {
	t.Helper()
	conn, err := net.Dial("tcp", address)
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() }) // a test may have closed it
	_, err = io.WriteString(conn, send)
	require.NoError(t, err)
	require.NoError(t, conn.SetReadDeadline(time.Now().Add(30*time.Second)))
	return conn
}

// cutOff checks that the exporter closes the connection while the client keeps it open. It returns
// the response received until then.
func cutOff(t *testing.T, conn net.Conn) string {
	t.Helper()
	answer, err := io.ReadAll(conn) // a reset also ends the connection
	assert.NotErrorIs(t, err, os.ErrDeadlineExceeded, "the server never closed the connection")
	return string(answer)
}

func TestScrapesAreBounded(t *testing.T) {
	registry := prometheus.NewRegistry()
	entered, release := make(chan struct{}), make(chan struct{})
	registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "slow", Help: "Slow."}, func() float64 {
		entered <- struct{}{}
		<-release
		return 1
	}))
	address, _ := serve(t, registry)
	var waiting []net.Conn
	for range maxScrapes {
		waiting = append(waiting, dial(t, address, "GET /metrics HTTP/1.0\r\n\r\n"))
		<-entered
	}
	assert.Equal(t, http.StatusServiceUnavailable, get(t, "http://"+address+"/metrics").status)
	close(release)
	for _, conn := range waiting {
		assert.Contains(t, cutOff(t, conn), "200 OK")
	}
}

// Prometheus requests gzip, and curl by default does not. Both get the same content.
func TestScrapesAreCompressedOnRequest(t *testing.T) {
	registry := prometheus.NewRegistry()
	for i := range 100 {
		registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: fmt.Sprintf("metric_%d", i), Help: "One of many."}, func() float64 { return 1 }))
	}
	address, _ := serve(t, registry)
	scrape := func(encoding string) response { // doctor's user agent leaves the last-scrape metric unchanged
		return get(t, "http://"+address+"/metrics", "Accept-Encoding", encoding, "User-Agent", doctor.UserAgent)
	}
	plain, small := scrape("identity"), scrape("gzip")
	assert.Empty(t, plain.header.Get("Content-Encoding"))
	assert.Contains(t, plain.body, "metric_99 1\n")
	assert.Equal(t, "gzip", small.header.Get("Content-Encoding"))
	assert.Less(t, len(small.body), len(plain.body)/2)
	z, err := gzip.NewReader(strings.NewReader(small.body))
	require.NoError(t, err)
	unpacked, err := io.ReadAll(z)
	require.NoError(t, err)
	assert.Equal(t, plain.body, string(unpacked))
}

func TestLastScrape(t *testing.T) {
	address, ended := serve(t, prometheus.NewRegistry())
	scrape := func(agent string) string {
		resp := get(t, "http://"+address+"/metrics", "User-Agent", agent)
		<-ended
		return resp.body
	}
	scrape(doctor.UserAgent)
	assert.NotContains(t, scrape("Prometheus/3.8.0"), doctor.LastScrape)
	assert.Contains(t, scrape(doctor.UserAgent), "\n"+doctor.LastScrape+" 1")
}

// Each Prometheus server scrapes over its own connection, but a proxy may use one connection for
// several servers.
func TestScrapeStateIsPerClient(t *testing.T) {
	var asked []time.Time
	at := time.Now()
	handler := &scrapeHandler{
		snapshot: func() *sampler.Snapshot { return &sampler.Snapshot{At: at} }, ownMetrics: promhttp.HandlerFor(prometheus.NewRegistry(), promhttp.HandlerOpts{}),
		containers: func(last time.Time, _ string) iter.Seq[*dto.MetricFamily] {
			asked = append(asked, last)
			return noContainers(last, "")
		},
		inFlight: make(chan struct{}, 1),
	}
	server := httptest.NewUnstartedServer(handler)
	server.Config.ConnContext = withClient
	server.Start()
	defer server.Close()
	scrape := func(c *http.Client, from string) time.Time {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL, http.NoBody)
		require.NoError(t, err)
		req.Header.Set("X-Forwarded-For", from)
		resp, err := c.Do(req)
		require.NoError(t, err)
		_, _ = io.Copy(io.Discard, resp.Body)
		require.NoError(t, resp.Body.Close())
		return asked[len(asked)-1]
	}
	one, other := &http.Client{Transport: &http.Transport{}}, &http.Client{Transport: &http.Transport{}}
	assert.Zero(t, scrape(one, ""))
	assert.Zero(t, scrape(other, ""))
	assert.Equal(t, at, scrape(one, ""))
	assert.Equal(t, at, scrape(other, ""))
	assert.Zero(t, scrape(one, "10.0.0.1"))
	assert.Zero(t, scrape(one, "10.0.0.2"))
	assert.Equal(t, at, scrape(one, "10.0.0.2"))
}

func noContainers(time.Time, string) iter.Seq[*dto.MetricFamily] {
	return func(func(*dto.MetricFamily) bool) {}
}
