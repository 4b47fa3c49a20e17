package app

import (
	"bufio"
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
	"github.com/kernel-gossip/kernel-gossip/exporter/page"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/identity"
	"github.com/kernel-gossip/kernel-gossip/internal/identity/identitytest"
)

// serve serves the exporter's real handlers, with a sample in memory and the given bounds. It
// returns their address and a channel that receives a value when a handler ends.
func serve(t *testing.T, b bounds, registry *prometheus.Registry) (string, <-chan struct{}) {
	t.Helper()
	// Errors caused by a client must not be logged as the exporter's.
	log := slog.New(slog.NewTextHandler(failing{t}, &slog.HandlerOptions{Level: slog.LevelWarn}))
	s := sampler.New(sampler.Config{Log: log})
	snap := &sampler.Snapshot{At: time.Now(), Containers: []sampler.Container{{Namespace: "shop", Pod: "cart-1", Container: "app"}}}
	landing, err := page.New(t.Context(), page.Config{Snapshot: func() *sampler.Snapshot { return snap }, MetricsPath: "/metrics", Log: log})
	require.NoError(t, err)
	o := &options{metricsPath: "/metrics", log: log, pprof: true}
	real, err := o.handler(&parts{sampler: s}, registry, noContainers, landing)
	require.NoError(t, err)
	ended := make(chan struct{}, 1000)
	server := newServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer func() { ended <- struct{}{} }()
		real.ServeHTTP(w, r)
	}), b, log)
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

// get requests a URL, with pairs of header names and values.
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

// failing fails the test on any output.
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

// cutOff checks that the exporter closes the connection although the client does not, and returns
// the answer until then.
func cutOff(t *testing.T, conn net.Conn) string {
	t.Helper()
	answer, err := io.ReadAll(conn) // a reset also ends the connection
	assert.NotErrorIs(t, err, os.ErrDeadlineExceeded, "the connection is held for ever")
	return string(answer)
}

func TestSlowClientsAreCutOff(t *testing.T) {
	quick := defaultBounds()
	quick.header, quick.request, quick.answer = 200*time.Millisecond, 300*time.Millisecond, 300*time.Millisecond
	big := prometheus.NewRegistry()
	// More than the kernel's socket buffers can hold.
	vec := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "big", Help: "Big."}, []string{"l"})
	for i := range 200 {
		vec.WithLabelValues(fmt.Sprint(i, strings.Repeat("x", 100_000))).Set(1)
	}
	big.MustRegister(vec)
	address, ended := serve(t, quick, big)

	t.Run("headers that never end", func(t *testing.T) {
		cutOff(t, dial(t, address, "GET /metrics HTTP/1.1\r\nHost: x\r\nX-A"))
	})
	t.Run("headers without bound", func(t *testing.T) {
		conn := dial(t, address, "GET /metrics HTTP/1.1\r\nHost: x\r\n")
		for range 100 {
			if _, err := fmt.Fprintf(conn, "X-A: %s\r\n", strings.Repeat("a", 1000)); err != nil {
				break // already refused
			}
		}
		if answer := cutOff(t, conn); answer != "" { // a reset may arrive first
			assert.Contains(t, answer, "431")
		}
	})
	t.Run("a body that trickles", func(t *testing.T) {
		conn := dial(t, address, "POST /-/healthy HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\n{")
		cutOff(t, conn)
		<-ended
	})
	t.Run("a body without end", func(t *testing.T) {
		conn := dial(t, address, "POST /-/healthy HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n")
		sent := 0
		chunk := fmt.Sprintf("%x\r\n%s\r\n", 1<<16, strings.Repeat("a", 1<<16))
		for ; sent < 1<<30; sent += len(chunk) {
			if _, err := io.WriteString(conn, chunk); err != nil {
				break
			}
		}
		assert.Less(t, sent, 64<<20, "it is not read to its end")
		<-ended
	})
	t.Run("an answer that is not read", func(t *testing.T) {
		dial(t, address, "GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n")
		select {
		case <-ended:
		case <-time.After(30 * time.Second):
			require.Fail(t, "the scrape holds its handler for ever")
		}
	})
}

// The bounds apply to normal requests; a live view and a profile may last longer.
func TestDoorsLeaveTheLongOnes(t *testing.T) {
	quick := defaultBounds()
	quick.request, quick.answer = 100*time.Millisecond, 100*time.Millisecond
	address, _ := serve(t, quick, prometheus.NewRegistry())
	conn := dial(t, address, "GET / HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\n\r\n")
	_, err := bufio.NewReader(conn).ReadString('\n')
	require.NoError(t, err)
	require.NoError(t, conn.SetReadDeadline(time.Now().Add(time.Second)))
	_, err = io.ReadAll(conn)
	require.ErrorIs(t, err, os.ErrDeadlineExceeded, "the view ended")

	began := time.Now()
	get(t, "http://"+address+"/debug/pprof/trace?seconds=0.5")
	assert.Greater(t, time.Since(began), 300*time.Millisecond)
}

func TestScrapesAreBounded(t *testing.T) {
	registry := prometheus.NewRegistry()
	entered, release := make(chan struct{}), make(chan struct{})
	registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "slow", Help: "Slow."}, func() float64 {
		entered <- struct{}{}
		<-release
		return 1
	}))
	address, _ := serve(t, defaultBounds(), registry)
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

// Prometheus requests gzip, curl by default does not; both get the same content.
func TestScrapesAreCompressedForWhoAsks(t *testing.T) {
	registry := prometheus.NewRegistry()
	for i := range 100 {
		registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: fmt.Sprintf("metric_%d", i), Help: "One of many."}, func() float64 { return 1 }))
	}
	address, _ := serve(t, defaultBounds(), registry)
	scrape := func(encoding string) response { // as doctor, whose scrapes change no metric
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
	address, ended := serve(t, defaultBounds(), prometheus.NewRegistry())
	scrape := func(agent string) string {
		resp := get(t, "http://"+address+"/metrics", "User-Agent", agent)
		<-ended
		return resp.body
	}
	scrape(doctor.UserAgent)
	assert.NotContains(t, scrape("Prometheus/3.8.0"), doctor.LastScrape)
	assert.Contains(t, scrape(doctor.UserAgent), "\n"+doctor.LastScrape+" 1")
}

func TestWhoMayReadPages(t *testing.T) {
	const viewer = "system:serviceaccount:shop:viewer"
	_, reviewer := identitytest.New(t, map[string][]string{viewer: {"get pods shop"}})
	o := &options{metricsPath: "/metrics"}
	handler := o.readable(identity.Readers{Reviewer: reviewer, Logger: slog.New(slog.DiscardHandler)}, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	for path, want := range map[string]struct{ viewer, nobody int }{
		"/?namespace=shop":                {200, 401},
		"/container?namespace=shop":       {200, 401},
		"/":                               {403, 401},
		"/?namespace=":                    {403, 401},
		"/?namespace=bank":                {403, 401},
		"/?namespace=bank&namespace=shop": {403, 401},
		"/debug/pprof/?namespace=shop":    {403, 401},
		"/page.css":                       {200, 200},
		"/metrics":                        {200, 200},
		"/-/ready":                        {200, 200},
	} {
		r := httptest.NewRequest(http.MethodGet, path, http.NoBody)
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, r)
		assert.Equal(t, want.nobody, w.Code, path)
		r.Header.Set("Authorization", "Bearer "+identitytest.Token(viewer, identity.Audience))
		w = httptest.NewRecorder()
		handler.ServeHTTP(w, r)
		assert.Equal(t, want.viewer, w.Code, path)
	}
}

// Each Prometheus server scrapes over a connection of its own. A proxy may share one.
func TestClientsAreToldApart(t *testing.T) {
	var asked []time.Time
	at := time.Now()
	handler := &scrapes{
		snapshot: func() *sampler.Snapshot { return &sampler.Snapshot{At: at} }, own: promhttp.HandlerFor(prometheus.NewRegistry(), promhttp.HandlerOpts{}),
		containers: func(last time.Time) iter.Seq[*dto.MetricFamily] {
			asked = append(asked, last)
			return noContainers(last)
		},
		running: make(chan struct{}, 1),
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

func noContainers(time.Time) iter.Seq[*dto.MetricFamily] {
	return func(func(*dto.MetricFamily) bool) {}
}
