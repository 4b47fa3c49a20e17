package page

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/operator/view"
)

// server serves a page, and can fail in the ways of a real program.
type server struct {
	*httptest.Server
	frozen                    sync.RWMutex // While it is locked, nothing is written, as after SIGSTOP.
	isStopped, rejectsStreams atomic.Bool
}

func newServer(t *testing.T, page http.Handler, endStreams func()) *server {
	s := &server{}
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case s.isStopped.Load():
			panic(http.ErrAbortHandler)
		case s.rejectsStreams.Load() && strings.Contains(r.Header.Get("Accept"), "event-stream"):
			w.WriteHeader(http.StatusServiceUnavailable)
		default:
			page.ServeHTTP(freezingWriter{w, &s.frozen}, r)
		}
	}))
	t.Cleanup(func() {
		endStreams()
		s.Close()
	})

	return s
}

type freezingWriter struct {
	http.ResponseWriter
	frozen *sync.RWMutex
}

func (w freezingWriter) Write(data []byte) (int, error) {
	w.frozen.RLock()
	defer w.frozen.RUnlock()

	return w.ResponseWriter.Write(data)
}

func (w freezingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (s *server) freeze() (resume func()) {
	s.frozen.Lock()
	return sync.OnceFunc(s.frozen.Unlock)
}

func (s *server) stop() (resume func()) {
	s.isStopped.Store(true)
	s.CloseClientConnections()
	return func() { s.isStopped.Store(false) }
}

func (b *browser) allowOutages() {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.expectsOutage = true
}

const stateText = `document.getElementById("state").textContent`

func TestOldDataIsMarkedUntilThePageRecovers(t *testing.T) {
	exporter := newNode(t)
	operator := serveFindings(t, findings(30))
	b := newBrowser(t)
	b.allowOutages()

	for _, c := range []struct {
		url  string
		fail func() (resume func())
	}{
		{exporter.URL + "/", exporter.stop},
		{operator.URL + view.FindingsPath, operator.freeze},
	} {
		b.open(c.url)
		eval[bool](b, `window.kept = true`)

		resume := c.fail()
		t.Cleanup(resume)
		b.await(`/^No connection. This data is from \d\d:\d\d:\d\d UTC\.$/.test(` + stateText + `)`)
		assert.Equal(t, "fixed", eval[string](b, `getComputedStyle(document.getElementById("state")).position`), "the mark is visible at any scroll position")

		resume()
		b.await(live + ` && window.kept`)
	}

	// The page checks once per second.
	assert.LessOrEqual(t, eval[int](b, `maxSilence`)+1000, 15_000)
}

func TestUnchangedDataIsNotOld(t *testing.T) {
	b := newBrowser(t)
	b.open(serveFindings(t, findings(3)).URL + view.FindingsPath)

	eval[bool](b, `stream.addEventListener("unchanged", () => window.confirmed = heardAt), window.opened = heardAt, true`)
	b.await(`window.confirmed > window.opened && ` + live)
}

func TestAStalledSamplerIsMarked(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	b.open(s.URL + "/")

	const mark = `document.querySelector("main").innerText.includes("stopped sampling. This data is from 03:04:02 UTC")`
	b.await(mark)
	s.tick()
	b.await(`!` + mark)
}

func TestAPageWithoutAStreamPolls(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	b.allowOutages()
	s.rejectsStreams.Store(true)
	b.open(s.URL + "/")

	eval[bool](b, `window.kept = true`)
	s.tick()
	b.await(`document.querySelector("time").textContent === "03:04:03 UTC" && window.kept`)
}

func TestADelayNeedsMoreTimeAfterARestart(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	age := 5 * time.Second
	s.edit = func(snap *sampler.Snapshot) {
		snap.Since = snap.At.Add(-age)
		snap.Containers[0].Throttling.Throttled = 90
	}
	s.tick()
	b.open(s.URL + "/")

	const impact = `document.querySelector("td[data-label=Impact]").textContent`
	assert.Equal(t, "needs more time", eval[string](b, impact))

	age = time.Hour
	s.tick()
	b.await(impact + ` === "none measured"`)
}

func TestTheBannerCoversNothingOnAPhone(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	b.allowOutages()
	b.resize(390, 600)
	b.open(s.URL + "/")

	const contentTop = `document.querySelector("main").offsetTop`
	before := eval[int](b, contentTop)
	t.Cleanup(s.stop())
	b.await(stateText + `.startsWith("No connection")`)

	isAboveBanner := func(selector string) bool {
		return eval[bool](b, `document.querySelector("`+selector+`").getBoundingClientRect().bottom <= document.getElementById("state").getBoundingClientRect().top`)
	}
	assert.True(t, isAboveBanner("h1"))
	assert.Equal(t, before, eval[int](b, contentTop), "the banner moves the content")

	eval[bool](b, `scrollTo(0, 1e6), true`)
	assert.True(t, isAboveBanner("footer"))
}
