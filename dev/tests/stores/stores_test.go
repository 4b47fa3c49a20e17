// Package stores_test compares Prometheus and VictoriaMetrics on the same data, with the shipped rules and dashboards
// and the operator's queries.
package stores_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/victoria"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/operatortest"
	polled "github.com/kernel-gossip/kernel-gossip/operator/prometheus"
	findings "github.com/kernel-gossip/kernel-gossip/operator/store"
	"github.com/kernel-gossip/kernel-gossip/rules"
)

const root = "../../.."

var programs = sync.OnceValues(func() (string, error) { return victoria.Programs(context.Background()) })

// store is a server that has a recording and the results of the rules.
type store struct {
	url        string
	start, end time.Time
}

func ruleFiles(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(root, "rules", rules.Pattern))
	require.NoError(t, err)
	require.NotEmpty(t, files)
	return files
}

func read(t *testing.T, files ...string) (texts [][]byte) {
	t.Helper()
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		texts = append(texts, text)
	}
	return texts
}

// inVictoriaMetrics stores a recording so that it ends at about the current time. It then makes
// vmalert evaluate rule files over the recording.
func inVictoriaMetrics(t *testing.T, r play.Recording, interval time.Duration, files [][]byte) (store, *victoria.Server) {
	t.Helper()
	if _, err := exec.LookPath("apt-get"); err != nil && os.Getenv("VICTORIAMETRICS_BIN") == "" {
		t.Skip("needs apt-get or VICTORIAMETRICS_BIN")
	}
	dir, err := programs()
	require.NoError(t, err)
	server, err := victoria.Start(t.Context(), dir, t.TempDir())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, server.Close()) })
	end := time.Now().Add(-time.Minute).Truncate(time.Second) // VictoriaMetrics hides the last 30 seconds from queries.
	s := store{server.URL, end.Add(-r.End().Sub(r.Start())), end}
	require.NoError(t, server.Write(t.Context(), r, s.start))
	require.NoError(t, server.Replay(t.Context(), files, interval, s.start.Add(r.History), s.end))
	return s, server
}

// inPrometheus serves a recording through Prometheus's query engine and rule manager.
func inPrometheus(t *testing.T, r play.Recording, interval time.Duration, files []string) store {
	t.Helper()
	player, err := play.OpenAtIntervals(t.Context(), r, files, interval)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, player.Close()) })
	mux := http.NewServeMux()
	mux.HandleFunc("/api/v1/query", func(w http.ResponseWriter, r *http.Request) {
		seconds, _ := strconv.ParseFloat(r.FormValue("time"), 64)
		found, err := player.InstantAt(r.Context(), r.FormValue("query"), time.Unix(int64(seconds), 0))
		if err == nil {
			var result []byte
			if result, err = json.Marshal(found); err == nil {
				fmt.Fprintf(w, `{"status":"success","data":{"resultType":"vector","result":%s}}`, result)
				return
			}
		}
		http.Error(w, err.Error(), http.StatusInternalServerError)
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return store{server.URL, r.Start(), r.End()}
}

func (s store) client(t *testing.T) *polled.Client {
	t.Helper()
	client, err := polled.NewClient(s.url, "")
	require.NoError(t, err)
	return client
}

func (s store) query(t *testing.T, expr string) model.Vector {
	t.Helper()
	found, err := s.client(t).Query(t.Context(), expr, s.end)
	require.NoError(t, err, expr)
	return found
}

// alerts returns the labels of every alert that fired at any time.
func (s store) alerts(t *testing.T) (all []string) {
	t.Helper()
	for _, a := range s.query(t, `group without (alertstate, alertgroup) (count_over_time(ALERTS{alertstate="firing"}[7d]))`) {
		all = append(all, a.Metric.String())
	}
	return all
}

// finding is what a user sees of a WorkloadWhisper.
type finding struct {
	Kind        v1alpha1.Finding
	Recommended string
	Replicas    int64
}

// poll runs the operator's poller over the last few minutes. It returns the findings,
// keyed by workload name. It also returns the problem that `doctor`
// would report.
func (s store) poll(t *testing.T, client *polled.Client, cluster, podUID string) (map[string]finding, *polled.Problem) {
	t.Helper()
	now := s.end.Add(-4 * time.Minute)
	clock := func() time.Time { return now }
	dir, err := findings.OpenDirectory(t.Context(), t.TempDir(), findings.Options{Now: clock})
	require.NoError(t, err)
	defer dir.Close()
	workloads := func(ctx context.Context) ([]*v1alpha1.WorkloadWhisper, error) {
		f, err := dir.Findings(ctx)
		return f.Workloads, err
	}
	poller := polled.New(polled.Options{
		Client: client, Cluster: cluster, PodUID: podUID, Workloads: workloads, Now: clock,
		Alerts: func(context.Context, []polled.Alert) error { return nil }, Registerer: prometheus.NewRegistry(),
		Logger: slog.New(slog.NewTextHandler(t.Output(), nil)),
	})
	for ; now.Before(s.end); now = now.Add(time.Minute) {
		operatortest.Poll(t, poller, dir)
	}
	all, err := workloads(t.Context())
	require.NoError(t, err)
	found := map[string]finding{}
	for _, w := range all {
		found[w.Spec.WorkloadName] = finding{w.Spec.Finding, w.Status.Columns.SetTo, *w.Spec.Evidence.Replicas}
	}
	return found, poller.Check(t.Context())
}
