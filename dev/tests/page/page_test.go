// Package page tests the pages of both programs in a real browser: Debian's
// chromium, headless, through the DevTools protocol.
package page

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	chromium "github.com/kernel-gossip/kernel-gossip/dev/testbed/browser"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/record"
	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/verdict"
	"github.com/kernel-gossip/kernel-gossip/exporter/view"
	"github.com/kernel-gossip/kernel-gossip/internal/cli"
)

// hostile is a cgroup path with markup, quotes and control characters.
const hostile = "/<img src=x onerror=\"document.title='owned'\">\n\ndata: <script>document.title='owned'</script>&'`${1}javascript:void(0)"

// patience is long enough for a busy machine.
const patience = 90 * time.Second

// browser is a headless Chromium with one open page. It collects the page's errors.
type browser struct {
	t        *testing.T
	ctx      context.Context
	mu       sync.Mutex
	problems []string

	expectsOutage bool
}

func newBrowser(t *testing.T) *browser {
	t.Helper()
	ctx, stop := context.WithTimeout(context.Background(), 4*patience)
	t.Cleanup(stop)
	ctx, stopBrowser, err := chromium.Start(ctx)
	require.NoError(t, err)
	t.Cleanup(stopBrowser)
	b := &browser{t: t, ctx: ctx}
	t.Cleanup(func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		assert.Empty(t, b.problems, "the browser reported errors")
	})
	require.NoError(t, chromedp.Listen(ctx, func(event any) {
		b.mu.Lock()
		defer b.mu.Unlock()
		switch e := event.(type) {
		case *runtime.EventConsoleAPICalled:
			b.problems = append(b.problems, fmt.Sprintf("console.%s: %v", e.Type, e.Args))
		case *runtime.EventExceptionThrown:
			b.problems = append(b.problems, fmt.Sprintf("%+v", e.ExceptionDetails))
		case *log.EventEntryAdded: // for example, a policy violation or a missing file
			if !b.expectsOutage || e.Entry.Source != log.EntrySourceNetwork {
				b.problems = append(b.problems, e.Entry.Text+" "+e.Entry.URL)
			}
		case *page.EventJavascriptDialogOpening:
			b.problems = append(b.problems, "a dialog: "+e.Message)
		}
	}))
	_, err = chromedp.Call(ctx, runtime.Enable, cdp.Empty{})
	require.NoError(t, err)
	_, err = chromedp.Call(ctx, log.Enable, cdp.Empty{})
	require.NoError(t, err)
	_, err = chromedp.Call(ctx, page.Enable, page.EnableParams{})
	require.NoError(t, err)
	return b
}

func (b *browser) open(url string) {
	b.t.Helper()
	require.NoError(b.t, chromedp.Do(b.ctx, chromedp.Navigate(url)))
	b.await(`location.href !== "about:blank" && document.readyState === "complete" && (!document.querySelector("script") || ` + live + `)`)
}

func (b *browser) resize(width, height int64) {
	b.t.Helper()
	require.NoError(b.t, chromedp.Do(b.ctx, chromedp.EmulateViewport(width, height)))
}

// text returns the visible text of the page.
func (b *browser) text() string {
	b.t.Helper()
	return eval[string](b, `document.body.innerText`)
}

func (b *browser) click(selector string) {
	b.t.Helper()
	require.NoError(b.t, chromedp.Do(b.ctx, chromedp.Click(chromedp.CSS(selector))))
}

// eval returns the value of a JavaScript expression.
func eval[T any](b *browser, expression string) T {
	b.t.Helper()
	out, err := chromedp.Run(b.ctx, chromedp.Evaluate[T](expression))
	require.NoError(b.t, err, expression)
	return out
}

// await waits until a JavaScript expression is true. It ignores errors, because evaluation can fail
// during navigation.
func (b *browser) await(condition string) {
	b.t.Helper()
	isMet := assert.Eventually(b.t, func() bool {
		met, err := chromedp.Run(b.ctx, chromedp.Evaluate[bool](condition))
		return err == nil && met
	}, patience, 50*time.Millisecond, condition)
	if !isMet {
		b.t.Fatal("The page shows:\n" + b.text())
	}
}

// node serves the exporter's page with samples that the test creates.
type node struct {
	*server
	page    *view.Page
	snap    atomic.Pointer[sampler.Snapshot]
	records *record.Recorder
	n       int
	// edit changes each sample before it is published. It may be nil.
	edit func(*sampler.Snapshot)
	// If judge is nil, each sample is judged alone.
	judge *verdict.Judge
}

func newNode(t *testing.T) *node {
	t.Helper()
	s := &node{records: record.New("node-1")}
	ctx, stop := context.WithCancel(context.Background())
	var err error
	s.page, err = view.NewPage(ctx, view.PageConfig{
		Snapshot: s.snap.Load, Record: s.records.Record, MetricsPath: "/metrics", CgroupMount: "/sys/fs/cgroup", Node: "node-1", Log: slog.New(slog.DiscardHandler),
		Version: cli.DescribeVersion(),
	})
	require.NoError(t, err)
	s.server = newServer(t, s.page, stop)
	s.tick()
	s.tick()
	return s
}

// tick publishes the sample for the next second. After n ticks, n out of 100 periods are throttled.
func (s *node) tick() {
	s.n++
	at := time.Date(2026, 1, 2, 3, 4, 0, 0, time.UTC).Add(time.Duration(s.n) * time.Second)
	container := func(id cgroup.ID, pod, name string, reportedCores, wanted float64) sampler.Container {
		return sampler.Container{
			Namespace: "shop", Pod: pod, Container: name, Group: cgroup.Group{ID: id, Path: "/" + name}, CPUs: 2,
			CPU: &cgroup.CPUStat{At: at, HasUsage: true, HasBandwidth: true, Usage: time.Duration(s.n) * 400 * time.Millisecond,
				Periods: uint64(10 * s.n), Throttled: uint64(5 * s.n)},
			Limit:      &cgroup.CPULimit{Quota: 50 * time.Millisecond, Period: 100 * time.Millisecond},
			Throttling: &sampler.Throttling{Window: time.Minute, Periods: 100, Throttled: uint64(s.n)},
			Reported:   []reported.Usage{{Source: reported.SourceKubelet, Cores: reportedCores, At: at, Window: 15 * time.Second}},
			Gap:        &sampler.GapParts{Used: new(reportedCores), Demand: new(wanted)},
		}
	}
	off := container(3, "", hostile, 0.1, 0.2)
	off.Namespace = ""
	snap := &sampler.Snapshot{
		At: at, Window: time.Minute,
		Containers: []sampler.Container{container(1, "cart-1", "app", 0.2, 1.2), container(2, "web-1", "app", 0.4, 0.6), off},
		Probes:     []bpf.Status{{Probe: bpf.ProbeThrottle, Reason: "no BTF", Lost: "the durations"}},
	}
	if s.edit != nil {
		s.edit(snap)
	}
	cmp.Or(s.judge, new(verdict.Judge)).Decide(snap)
	s.snap.Store(snap)
	s.records.Observe(snap)
	s.page.Observe(snap)
}

// live is a JavaScript expression that is true once the page shows an update from the stream.
const live = `document.getElementById("state")?.className === "live"`

const names = `[...document.querySelectorAll(".list tbody th")].map(e => e.textContent)`

func TestPage(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	b.open(s.URL + "/")

	// Rows with the same impact and throttling are sorted by the gap between demand and reported usage.
	rows := eval[[]string](b, names)
	require.Len(t, rows, 3)
	assert.Contains(t, rows[0], "cart-1")
	assert.Equal(t, 3, eval[int](b, `document.querySelectorAll(".list svg path.used").length`))
	assert.Positive(t, eval[float64](b, `document.querySelector(".list svg path.used").getBBox().height + document.querySelector(".list svg").getBoundingClientRect().height`))
	assert.Contains(t, eval[string](b, `document.querySelector(".unmeasured").textContent`), "the durations: no BTF")

	// A hostile name is shown in full as plain text, and no script in the name runs.
	assert.Equal(t, hostile, eval[string](b, `document.querySelectorAll(".list tbody th b")[2].textContent`))
	assert.Zero(t, eval[int](b, `document.querySelectorAll("img").length + document.querySelectorAll("main script").length`))
	assert.Equal(t, "kernel-gossip · node-1", eval[string](b, `document.title`))

	// The page updates without reloading, and keeps the focus.
	eval[bool](b, `document.querySelectorAll(".list tbody a")[1].focus(), window.kept = true`)
	s.tick()
	b.await(`document.querySelector("tbody .hot, tbody td[data-label='Throttled']").textContent === "3.0%"`)
	assert.True(t, eval[bool](b, `window.kept`))
	assert.Contains(t, eval[string](b, `document.activeElement.textContent`), "web-1")

	// The table sorts in both directions, and keeps its order after an update.
	b.click(`thead a[href*="sort=used"]`)
	b.await(`document.querySelector("th[aria-sort=descending] a")?.textContent === "Usage" && ` + live)
	assert.Contains(t, eval[[]string](b, names)[0], "web-1")
	b.click(`thead a[href*="sort=used"]`)
	b.await(`document.querySelector("th[aria-sort=ascending]") !== null && ` + live)
	s.tick()
	b.await(`document.querySelector("td[data-label='Throttled']").textContent === "4.0%"`)
	assert.Equal(t, hostile, eval[[]string](b, names)[0])

	// Each row links to its evidence, even if its name is hostile.
	for _, row := range []int{1, 3} {
		b.click(fmt.Sprintf(`.list tbody tr:nth-child(%d) th a`, row))
		b.await(`document.querySelector("pre") !== null && ` + live)
		assert.Contains(t, eval[string](b, `document.querySelector("main").textContent`), "of 100 periods")
		b.open(s.URL + "/")
	}
}

func TestPhoneAndDarkMode(t *testing.T) {
	s := newNode(t)
	b := newBrowser(t)
	b.assertReadable(s.URL + "/") // with a hostile name

	s.edit = harmAService
	s.tick()
	b.assertReadable(s.URL+"/", s.URL+"/container?container=/system.slice/web.service")
}

// assertReadable checks pages in light and dark mode, with all <details> elements open. Nothing may
// be wider than the screen, even on a phone, and all text must have enough contrast.
func (b *browser) assertReadable(urls ...string) {
	t := b.t
	papers := map[string]bool{}
	for _, scheme := range []string{"light", "dark"} {
		_, err := chromedp.Call(b.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}},
		})
		require.NoError(t, err)
		for _, width := range []int64{320, 390, 800, 1280} {
			for _, url := range urls {
				b.resize(width, 800)
				b.open(url)
				eval[bool](b, `document.querySelectorAll("details").forEach(d => d.open = true), true`)
				wide := eval[int64](b, `document.documentElement.scrollWidth`)
				assert.LessOrEqual(t, wide, width, "%s scrolls sideways at %d px (%s)", url, width, scheme)
				contrast := eval[float64](b, contrastScript)
				assert.GreaterOrEqual(t, contrast, 4.5, "the lowest text contrast on %s (%s) must meet WCAG 2.2 level AA", url, scheme)
			}
		}
		papers[eval[string](b, `getComputedStyle(document.body).backgroundColor`)] = true
	}
	assert.Len(t, papers, 2, "dark mode has a background of its own")
}

// contrastScript computes the lowest contrast ratio between any text and the page's background,
// with the formula of WCAG 2.2.
const contrastScript = `(() => {
  const luminance = (color) => {
    const [r, g, b] = color.match(/[\d.]+/g).map(Number).map(v => v / 255).map(v => v <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4);
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
  };
  const paper = luminance(getComputedStyle(document.body).backgroundColor);
  return Math.min(...[...document.querySelectorAll("body *")].filter(e => e.textContent.trim() && !e.closest("svg")).map(e => {
    const ink = luminance(getComputedStyle(e).color);
    return (Math.max(ink, paper) + 0.05) / (Math.min(ink, paper) + 0.05);
  }));
})()`

// Without JavaScript, the page is complete and reloads itself periodically.
func TestWithoutScript(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	_, err := chromedp.Call(b.ctx, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
	require.NoError(t, err)
	require.NoError(t, chromedp.Do(b.ctx, chromedp.Navigate(s.URL+"/")))
	html, err := chromedp.Run(b.ctx, chromedp.OuterHTML(chromedp.CSS("html")))
	require.NoError(t, err)
	assert.Contains(t, html, "cart-1")
	assert.Contains(t, html, "Not measured here")
	// The browser reloads within seconds, and shows the next sample.
	s.tick()
	assert.Eventually(t, func() bool {
		text, err := chromedp.Run(b.ctx, chromedp.TextContent(chromedp.CSS("time")))
		return err == nil && text == "03:04:03 UTC"
	}, patience, 200*time.Millisecond)
}
