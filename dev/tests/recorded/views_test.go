package recorded_test

import (
	"context"
	"fmt"
	"html"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	exporterview "github.com/kernel-gossip/kernel-gossip/exporter/view"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/recorded"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
	operatorview "github.com/kernel-gossip/kernel-gossip/operator/view"
	"github.com/kernel-gossip/kernel-gossip/plugin"
	"github.com/kernel-gossip/kernel-gossip/plugin/output"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// The operator learns of a verdict from an event, so the views are compared at the moment of an event.
func TestAllViewsShowOneVerdict(t *testing.T) {
	t.Parallel()
	tape := readTape(t, "tuned")
	tape.KeepOnly("puma")

	synctest.Test(t, func(t *testing.T) {
		w := watch(t, tape)
		var sent *event.Verdict
		for sent == nil || !sent.Has(event.HarmDelay) || sent.NeededCores == 0 {
			require.True(t, w.next(), "no event about harm was sent")
			sent = nil
			if len(w.Events) > 0 {
				sent = w.container("puma").Verdict
			}
		}

		if !w.wasScraped {
			w.prometheus.Scrape(tape.Node, w.collectors, time.Now())
		}

		impact := harm.OfVerdict(sent, w.Snapshot.At)
		assert.InDelta(t, sent.OfLimit.DelaySeconds, w.value(`kernel_gossip_requests_harmful_delay_seconds{workload="puma"}`), 0.001)
		assert.InDelta(t, sent.NeededCores, w.value(`kernel_gossip_cpu_limit_to_raise_cores{workload="puma"}`), 0.001)

		for name, text := range w.readViews(t, "harmed", "puma") {
			wanted := harm.Cell(impact)
			if name == "show" {
				wanted = harm.FormatSeconds(sent.OfLimit.DelaySeconds)
			}
			assert.Contains(t, text, wanted, name)
			assert.Contains(t, text, limit.Format(sent.NeededCores), name)
		}
	})
}

// The recorded gRPC server has a lower bound of under 100 ms, and a queue time that is several times as long.
func TestAllViewsAndTheAlertShowOneDelay(t *testing.T) {
	t.Parallel()
	tape := readTape(t, "unseen")
	tape.KeepOnly("grpc")

	synctest.Test(t, func(t *testing.T) {
		w := watch(t, tape)
		for len(w.Events) == 0 || !w.container("grpc").Verdict.Has(event.HarmDelay) || w.container("grpc").Verdict.OfLimit.QueueSeconds == 0 {
			require.True(t, w.next(), "no event had a queue time")
		}

		impact := harm.OfVerdict(w.container("grpc").Verdict, w.Snapshot.At)
		one := harm.DelayOf(impact)
		require.Equal(t, harm.Estimated, one.Basis)
		require.Greater(t, one.Seconds, 0.2)

		texts := w.readViews(t, "slow", "grpc")
		require.Len(t, texts, 6)
		assert.Contains(t, texts["the wide list"], harm.Parts(impact))
		assert.Contains(t, texts["show"], "The share of delayed requests is unknown, because requests overlap")
		for name, text := range texts {
			wanted := "latency " + one.Cell()
			if name == "show" {
				wanted = "requests by " + one.String()
			}
			assert.Contains(t, text, wanted, name)
			assert.NotContains(t, strings.ReplaceAll(text, harm.Parts(impact), ""), "ms or more", name)
		}

		description := w.holdVerdictUntilAlert(t)
		assert.Contains(t, description, fmt.Sprintf("by about %.0fms.", 1000*one.Seconds))
		assert.InDelta(t, one.Seconds, w.value("workload:kernel_gossip_harmful_delay_seconds:max5m"), 1e-9, "the README's query and the dashboards")
		assert.InDelta(t, one.Seconds/delay.HarmfulSeconds, w.value("kernel_gossip_harm"), 0.01)
	})
}

// holdVerdictUntilAlert repeats the last sample, and returns the description of the first warning.
func (w *watcher) holdVerdictUntilAlert(t *testing.T) string {
	for range 10 * 60 {
		time.Sleep(time.Second)
		repeated := *w.Snapshot
		repeated.At = time.Now()
		w.Snapshot = &repeated

		for _, a := range w.scrapeAndEvaluate() {
			if a.Labels.Get("alertname") == recorded.HarmfulAlert {
				return a.Annotations.Get("description")
			}
		}
	}

	require.Fail(t, "no warning fired")
	return ""
}

func readTape(t *testing.T, name string) *recorded.Tape {
	tape, err := recorded.Read(filepath.Join(dir, "testdata", name+recorded.Suffix))
	require.NoError(t, err)
	return tape
}

func (w *watcher) container(workload string) sampler.Container {
	all := w.Snapshot.Containers
	return all[slices.IndexFunc(all, func(c sampler.Container) bool {
		return c.Container == "app" && c.Workload != nil && c.Workload.Name == workload
	})]
}

// readViews returns the text of each view by its name.
func (w *watcher) readViews(t *testing.T, namespace, deployment string) map[string]string {
	w.List() // reconciles
	p := w.connectPlugin(t, namespace)
	printed := func(run func(plugin.Plugin) error) string {
		var out strings.Builder
		p.Printer = output.Printer{Out: &out}
		require.NoError(t, run(p))
		return out.String()
	}

	texts := map[string]string{"top": w.readTop(t), "the exporter's page": w.readExporterPage(t), "the operator's page": w.readOperatorPage(t)}
	if found := w.Operator.Findings(); len(found.Whispers)+len(found.Workloads) > 0 { // Otherwise, the plugin would measure on the kubelets.
		texts["the list"] = printed(func(p plugin.Plugin) error { return p.List(t.Context(), "", "") })
		texts["the wide list"] = printed(func(p plugin.Plugin) error {
			p.Printer.Format = output.Wide
			return p.List(t.Context(), "", "")
		})
		texts["show"] = printed(func(p plugin.Plugin) error {
			return p.Show(t.Context(), source.Target{Kind: "deployment", Name: deployment})
		})
	}
	return texts
}

func (w *watcher) connectPlugin(t *testing.T, namespace string) plugin.Plugin {
	scheme := runtime.NewScheme()
	require.NoError(t, v1alpha1.AddToScheme(scheme))
	require.NoError(t, clientgoscheme.AddToScheme(scheme))

	api := fake.NewClientBuilder().WithScheme(scheme)
	found := w.Operator.Findings()
	for _, whisper := range found.Whispers {
		api.WithObjects(whisper.DeepCopy())
	}
	for _, workload := range found.Workloads {
		api.WithObjects(workload.DeepCopy())
	}
	for _, d := range w.tape.Owners.Deployments {
		api.WithObjects(&d)
	}

	return plugin.Plugin{Cluster: &source.Cluster{API: api.Build(), Namespace: namespace, From: source.FromAuto, Stderr: io.Discard}}
}

func (w *watcher) readTop(t *testing.T) string {
	app := kingpin.New("exporter", "")
	top := exporterview.TopFlags(app.Command("top", ""))
	_, err := app.Parse([]string{"top", "--once"})
	require.NoError(t, err)

	var out strings.Builder
	require.NoError(t, top.Show(t.Context(), &out, func() (*exporterview.Ranking, error) { return exporterview.Rank(w.Snapshot), nil }))
	return out.String()
}

func (w *watcher) readExporterPage(t *testing.T) string {
	page, err := exporterview.NewPage(t.Context(), exporterview.PageConfig{
		Snapshot: func() *sampler.Snapshot { return w.Snapshot }, Log: slog.New(slog.DiscardHandler),
	})
	require.NoError(t, err)
	page.Observe(w.Snapshot)
	return get(t, page, "/")
}

func (w *watcher) readOperatorPage(t *testing.T) string {
	page, err := operatorview.NewPage(t.Context(), operatorview.PageConfig{
		Cluster: true, Log: slog.New(slog.DiscardHandler),
		Findings: func(context.Context) (store.Findings, error) { return w.Operator.Findings(), nil },
		Visible: func(http.ResponseWriter, *http.Request) operatorview.Visible {
			return func(context.Context, string) (bool, error) { return true, nil }
		},
	})
	require.NoError(t, err)
	return get(t, page, operatorview.FindingsPath)
}

func get(t *testing.T, page http.Handler, path string) string {
	response := httptest.NewRecorder()
	page.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, http.NoBody))
	require.Equal(t, http.StatusOK, response.Code)
	return html.UnescapeString(response.Body.String())
}
