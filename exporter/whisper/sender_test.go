package whisper

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
)

// reply is a response of the operator. With status 0 the connection is refused.
type reply struct {
	status           int
	retryAfter, body string
}

// operator is an http.RoundTripper that records requests and the accepted events.
type operator struct {
	first []reply // responses to the first requests
	// The function "refuses" decides about all later requests. If it returns true for a request's
	// events, the response is the field "refusal". Otherwise the request is accepted.
	refuses func([]event.CPUThrottle) bool
	refusal reply

	mu       sync.Mutex
	requests []time.Time
	taken    []event.CPUThrottle
}

func everything([]event.CPUThrottle) bool { return true }

func withPod(name string) func([]event.CPUThrottle) bool {
	return func(events []event.CPUThrottle) bool {
		return slices.ContainsFunc(events, func(e event.CPUThrottle) bool { return e.PodName == name })
	}
}

func (o *operator) RoundTrip(r *http.Request) (*http.Response, error) {
	var events []event.CPUThrottle
	if err := json.NewDecoder(r.Body).Decode(&events); err != nil {
		return nil, err
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.requests = append(o.requests, time.Now())
	answer := reply{status: http.StatusOK}
	switch {
	case len(o.first) > 0:
		answer, o.first = o.first[0], o.first[1:]
	case o.refuses != nil && o.refuses(events):
		answer = o.refusal
	default:
		o.taken = append(o.taken, events...)
	}
	if answer.status == 0 {
		return nil, errors.New("connection refused")
	}
	return &http.Response{StatusCode: answer.status, Header: http.Header{"Retry-After": {answer.retryAfter}}, Body: io.NopCloser(strings.NewReader(answer.body))}, nil
}

// pods lists the accepted events as pod=percentage.
func (o *operator) pods() (out []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, e := range o.taken {
		out = append(out, fmt.Sprintf("%s=%g", e.PodName, e.ThrottlePercentage))
	}
	return out
}

// running is a Sender that runs until its end method is called.
type running struct {
	*Sender
	end    func()
	output bytes.Buffer // the Sender's log
}

// start runs a Sender. If o is not nil, the Sender uses o instead of the network, which allows a
// fake clock. Otherwise it connects to cfg.URL.
func start(t *testing.T, cfg SenderConfig, o http.RoundTripper) *running {
	t.Helper()
	s := &running{}
	cfg.Log = slog.New(slog.NewTextHandler(&s.output, nil))
	s.Sender = newSender(t, cfg)
	if o != nil {
		s.client.Transport = o
	}
	ctx, cancel := context.WithCancel(t.Context())
	var done sync.WaitGroup
	done.Go(func() { assert.NoError(t, s.Run(ctx)) })
	s.end = func() {
		cancel()
		done.Wait()
	}
	t.Cleanup(s.end)
	return s
}

func newSender(t *testing.T, cfg SenderConfig) *Sender {
	t.Helper()
	cfg.URL = cmp.Or(cfg.URL, "http://operator.test")
	s, err := NewSender(cfg)
	require.NoError(t, err)
	return s
}

// send enqueues events, and then advances the fake clock by the given duration.
func (s *running) send(wait time.Duration, events ...event.Event) {
	s.Enqueue(events...)
	time.Sleep(wait)
	synctest.Wait()
}

type results struct{ delivered, superseded, dropped int }

func (s *running) results() results {
	return results{count(s.events, resultDelivered), count(s.events, resultSuperseded), count(s.events, resultDropped)}
}

func count(counters *prometheus.CounterVec, label string) int {
	return int(testutil.ToFloat64(counters.WithLabelValues(label)))
}

// ofPods returns one event for each of n pods.
func ofPods(n int) (events []event.Event) {
	for i := range n {
		events = append(events, throttledEvent(fmt.Sprint("pod-", i), 90))
	}
	return events
}

func TestSenderBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &operator{}
		s := start(t, SenderConfig{Batch: 40}, o)
		s.send(0, ofPods(100)...)
		assert.Len(t, o.pods(), 100)
		assert.Len(t, o.requests, 3)
		s.send(0, ofPods(1)...)
		assert.Equal(t, results{delivered: 101}, s.results())
	})
}

func TestSenderBacksOffAndLosesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &operator{}
		for _, status := range []int{0, 500, 502, 503, 401, 507, 404, 408, 425, 302, 504} {
			o.first = append(o.first, reply{status: status})
		}
		s := start(t, SenderConfig{}, o)
		s.send(3*time.Minute, throttledEvent("a", 90), throttledEvent("b", 80))
		assert.ElementsMatch(t, []string{"a=90", "b=80"}, o.pods())
		// Each wait is between half the backoff and the full backoff. The backoff doubles after
		// each failure.
		for i, backoff := range []time.Duration{250, 500, 1000, 2000, 4000, 8000, 15000, 15000, 15000, 15000, 15000} {
			backoff *= time.Millisecond
			assert.WithinRange(t, o.requests[i+1], o.requests[i].Add(backoff/2), o.requests[i].Add(backoff), "wait %d", i)
		}
		assert.Regexp(t, `^.*level=WARN.*connection refused.*\n.*level=INFO.*accepts events again.*\n$`, s.output.String())
		assert.Equal(t, 11, count(s.requests, requestRetry))
	})
}

func TestSenderHonorsRetryAfter(t *testing.T) {
	for header, tc := range map[string]struct {
		status      int
		least, most time.Duration
	}{
		"42":                            {503, 42 * time.Second, 42 * time.Second},
		"Sat, 01 Jan 2000 00:01:30 GMT": {429, 90 * time.Second, 90 * time.Second}, // the fake clock starts on that day
		"2000000000":                    {503, maxRetryAfter, maxRetryAfter},
		"Fri, 02 Jan 1998 15:04:05 GMT": {503, time.Millisecond, 250 * time.Millisecond},
		"soon":                          {503, time.Millisecond, 250 * time.Millisecond},
		"-5":                            {503, time.Millisecond, 250 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			o := &operator{first: []reply{{status: tc.status, retryAfter: header}}}
			start(t, SenderConfig{}, o).send(2*maxRetryAfter, throttledEvent("a", 90))
			require.Len(t, o.requests, 2, header)
			assert.WithinRange(t, o.requests[1], o.requests[0].Add(tc.least), o.requests[0].Add(tc.most), header)
		})
	}
}

func TestSenderDropsOnlyTheRejectedEvent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &operator{refuses: withPod("bad"), refusal: reply{status: 400, body: `{"status":"error","message":"pod_name: is not a name","field":"pod_name"}`}}
		s := start(t, SenderConfig{}, o)
		s.send(0, throttledEvent("a", 1), throttledEvent("bad", 2), throttledEvent("c", 3))
		assert.Equal(t, []string{"a=1", "c=3"}, o.pods())
		assert.Len(t, o.requests, 4)
		assert.Equal(t, results{delivered: 2, dropped: 1}, s.results())
		assert.Equal(t, 1, count(s.dropped, dropRejected))
		assert.Regexp(t, "field=pod_name .* pod=bad", s.output.String())
	})
}

// The operator's object limit, or a missing permission in one namespace, affects a single event.
// The other events must not wait for that event.
func TestSenderDefersEvents(t *testing.T) {
	for _, status := range []int{http.StatusTooManyRequests, http.StatusForbidden} {
		synctest.Test(t, func(t *testing.T) {
			o := &operator{first: []reply{{status: status}, {status: status}}} // reject the batch, and then the first event when it is sent alone
			s := start(t, SenderConfig{}, o)
			s.send(0, throttledEvent("capped", 1), throttledEvent("b", 2))
			assert.Equal(t, []string{"b=2"}, o.pods(), "status %d", status)
			s.send(0, throttledEvent("c", 3))
			assert.Equal(t, []string{"b=2", "c=3"}, o.pods(), "later events are sent immediately")
			s.send(postponeDelay - 1)
			assert.Len(t, o.pods(), 2, "the event is not retried early")
			s.send(1)
			assert.Equal(t, []string{"b=2", "c=3", "capped=1"}, o.pods())
		})
	}
}

// While the operator stays at its object limit, the Sender logs one line every five minutes, rather
// than one line per rejection.
func TestSenderRateLimitsObjectLimitLogs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := start(t, SenderConfig{Batch: 10}, &operator{refuses: everything, refusal: reply{status: 429, body: `{"message":"the cap is reached"}`}})
		s.send(12*time.Minute, ofPods(25)...)
		// The first line is logged after 10 rejections, of the 25 in the first minute. Further
		// lines follow every 5 minutes.
		assert.Equal(t, []string{"rejections=10", "rejections=125", "rejections=125"}, regexp.MustCompile(`rejections=\d+`).FindAllString(s.output.String(), -1))
		assert.Equal(t, 3, strings.Count(s.output.String(), `response="the cap is reached" namespace=shop pod=pod-`))
	})
}

func TestSenderNewestWins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &operator{first: []reply{{status: 503}}}
		s := start(t, SenderConfig{}, o)
		s.send(0, throttledEvent("a", 60)) // rejected and queued
		resolved := throttledEvent("a", 0)
		resolved.Resolved = true
		s.send(time.Second, throttledEvent("a", 80), resolved)
		assert.Equal(t, []event.CPUThrottle{resolved}, o.taken)
		assert.Equal(t, results{delivered: 1, superseded: 2}, s.results())
	})
}

// If the operator cannot store a batch within the request timeout, the Sender shrinks the batch
// until the operator succeeds.
func TestSenderShrinksOversizedBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &operator{refuses: func(events []event.CPUThrottle) bool { return len(events) > 10 }, refusal: reply{status: 503}}
		start(t, SenderConfig{}, o).send(5*time.Minute, ofPods(100)...)
		assert.Len(t, o.pods(), 100)
	})
}

// The connection breaks in the middle of a batch, before the operator responds. All of the thousand
// events must still arrive.
func TestKillOfTheOperatorLosesNothing(t *testing.T) {
	var stored sync.Map
	var received atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var events []event.CPUThrottle
		assert.NoError(t, json.NewDecoder(r.Body).Decode(&events))
		for _, e := range events {
			if n := received.Add(1); n == 250 || n == 251 { // abort twice, so that the retry fails too
				panic(http.ErrAbortHandler)
			}
			stored.Store(e.PodName, true)
		}
	}))
	defer server.Close()
	s := start(t, SenderConfig{URL: server.URL}, nil)
	s.Enqueue(ofPods(1000)...)
	require.Eventually(t, func() bool { return s.results() == results{delivered: 1000} }, time.Minute, 10*time.Millisecond)
	assert.Len(t, maps.Collect(stored.Range), 1000)
}

func TestDeadOperatorNeverSlowsTheExporter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := start(t, SenderConfig{Capacity: 100, Flush: 50 * time.Millisecond}, &operator{refuses: everything})
		const rounds, containers = 100, 200
		events, began := ofPods(containers), time.Now()
		for range rounds {
			s.Enqueue(events...)
			assert.LessOrEqual(t, s.queue.len(), 100)
		}
		assert.Zero(t, time.Since(began), "the fake clock advances only if Enqueue blocks")
		s.end()
		assert.Zero(t, s.queue.len())
		got := s.results()
		assert.Equal(t, rounds*containers, got.superseded+got.dropped, "each event is accounted for: %+v", got)
		assert.Zero(t, got.delivered)
		assert.Equal(t, got.dropped, count(s.dropped, dropQueueFull)+count(s.dropped, dropShutdown))
		assert.Positive(t, count(s.dropped, dropShutdown))
	})
}

func TestShutdownDeliversWhatIsLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &operator{first: make([]reply, 8)}
		s := start(t, SenderConfig{}, o)
		s.send(10*time.Second, throttledEvent("a", 90)) // long enough for the backoff to grow to several seconds
		s.end()
		assert.Equal(t, []string{"a=90"}, o.pods())
	})
}

func TestShutdownGivesUpInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := start(t, SenderConfig{Flush: 3 * time.Second}, &operator{refuses: everything})
		s.send(0, throttledEvent("a", 90))
		began := time.Now()
		s.end()
		assert.LessOrEqual(t, time.Since(began), 3*time.Second)
		assert.Equal(t, 1, count(s.dropped, dropShutdown))
	})
}

func TestShutdownDoesNotWaitForAResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hang := make(chan struct{})
		defer close(hang)
		server := nettest.ServePipe(t, &http.Server{Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-hang })})
		s := start(t, SenderConfig{Flush: time.Second}, server.Client().Transport)
		s.send(time.Second, throttledEvent("a", 90))
		require.Zero(t, s.queue.len(), "the event is in flight")
		began := time.Now()
		s.end()
		assert.LessOrEqual(t, time.Since(began), time.Second)
		assert.Equal(t, results{dropped: 1}, s.results())
	})
}

func TestSenderTLSAndToken(t *testing.T) {
	requests := make(chan string, 1)
	server := httptest.NewTLSServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		requests <- r.URL.Path + " " + r.Header.Get("Content-Type") + " " + r.Header.Get("Authorization")
	}))
	defer server.Close()
	ca, file := filepath.Join(t.TempDir(), "ca.crt"), filepath.Join(t.TempDir(), "token")
	require.NoError(t, os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600))

	s := newSender(t, SenderConfig{URL: server.URL, TokenFile: file, CAFile: ca})
	for _, token := range []string{"first", "rotated"} {
		require.NoError(t, os.WriteFile(file, []byte(token+"\n"), 0o600))
		require.Nil(t, s.post(t.Context(), Report{}.Body))
		assert.Equal(t, "/webhook/ebpf application/json Bearer "+token, <-requests)
	}

	failure := newSender(t, SenderConfig{URL: server.URL, TokenFile: file}).post(t.Context(), Report{}.Body)
	require.NotNil(t, failure, "without the CA")
	assert.True(t, failure.retryRequest)
	assert.Contains(t, failure.Error(), "certificate")
}

func TestSenderFollowsNoRedirect(t *testing.T) {
	elsewhere := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("followed, with authorization %q", r.Header.Get("Authorization"))
	}))
	defer elsewhere.Close()
	server := httptest.NewServer(http.RedirectHandler(elsewhere.URL, http.StatusTemporaryRedirect))
	defer server.Close()
	s := newSender(t, SenderConfig{URL: server.URL})
	failure := s.post(t.Context(), Report{}.Body)
	require.NotNil(t, failure)
	assert.True(t, failure.retryRequest)
	assert.Equal(t, http.StatusTemporaryRedirect, failure.status)
}

func TestNewSenderRejectsInvalidConfig(t *testing.T) {
	for _, tc := range []struct {
		cfg  SenderConfig
		want string
	}{
		{SenderConfig{}, "http://host:port"},
		{SenderConfig{URL: "operator:8080"}, "http://host:port"},
		{SenderConfig{URL: "http://user:hidden@/"}, "http://host:port"},
		{SenderConfig{URL: "http://h", CAFile: "sender.go"}, "CA"},
	} {
		_, err := NewSender(tc.cfg)
		require.ErrorContains(t, err, tc.want)
		assert.NotContains(t, err.Error(), "hidden")
	}
	s := newSender(t, SenderConfig{URL: "http://h:1/own/path"})
	assert.Equal(t, "http://h:1/own/path", s.url)
}

func TestSenderMetrics(t *testing.T) {
	s := newSender(t, SenderConfig{})
	s.Enqueue(throttledEvent("a", 1), throttledEvent("a", 2), throttledEvent("b", 3))
	require.NoError(t, testutil.CollectAndCompare(s, strings.NewReader(`
# HELP kernel_gossip_whisper_events_total Events for the operator, by result: delivered, superseded by a newer event for the same container, or dropped.
# TYPE kernel_gossip_whisper_events_total counter
kernel_gossip_whisper_events_total{result="delivered"} 0
kernel_gossip_whisper_events_total{result="dropped"} 0
kernel_gossip_whisper_events_total{result="superseded"} 1
# HELP kernel_gossip_whisper_queue_length Containers with an event waiting for delivery.
# TYPE kernel_gossip_whisper_queue_length gauge
kernel_gossip_whisper_queue_length 2
# HELP kernel_gossip_whisper_queue_capacity Maximum number of containers in the queue.
# TYPE kernel_gossip_whisper_queue_capacity gauge
kernel_gossip_whisper_queue_capacity 4096
`), "kernel_gossip_whisper_events_total", "kernel_gossip_whisper_queue_length", "kernel_gossip_whisper_queue_capacity"))
	problems, err := testutil.CollectAndLint(s)
	require.NoError(t, err)
	assert.Empty(t, problems)
}

func FuzzRetryAfter(f *testing.F) {
	for _, v := range []string{"", "5", "-1", "99999999999999999999", "Fri, 31 Dec 9999 23:59:59 GMT", "Mon, 02 Jan 2006 15:04:05 GMT"} {
		f.Add(v)
	}
	f.Fuzz(func(t *testing.T, v string) {
		if d := parseRetryAfter(v, time.Unix(1795132800, 0)); d < 0 {
			t.Fatalf("%q gives %s", v, d)
		}
		if n, err := strconv.Atoi(v); err == nil && n > 0 && n < 1000 && v[0] != '+' {
			if d := parseRetryAfter(v, time.Now()); d != time.Duration(n)*time.Second {
				t.Fatalf("%q gives %s", v, d)
			}
		}
	})
}
