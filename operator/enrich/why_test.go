package enrich

import (
	"context"
	"encoding/json"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/apitest"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
)

// throttledNow starts a fake exporter with the record of a throttled container. The record ends at
// the current time. The returned channel receives each query.
func throttledNow(t *testing.T, now func() time.Time) (*HTTP, chan string) {
	t.Helper()
	queries := make(chan string, 16)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		queries <- r.URL.RawQuery
		c := event.ContainerRecord{Namespace: "shop", PodName: "web-0", ContainerName: "app", Workload: "deployment/web", CPULimit: new(0.5)}
		for i := range 600 {
			s := calm()
			s.Start, s.Seconds, s.Periods, s.ThrottledPeriods, s.ThrottledSeconds = now().Add(time.Duration(i-600)*time.Second), 1, new(uint64(10)), new(uint64(5)), new(0.3)
			s.RunqueueWaitSeconds, s.WaitedFor = new(0.2), []event.RecordedNeighbour{{Name: "bank/vault-0/app", Seconds: 0.2}}
			c.Steps = append(c.Steps, s)
		}
		assert.NoError(t, json.NewEncoder(w).Encode(event.Record{Node: "n1", Covered: []event.Span{{Start: now().Add(-10 * time.Minute), End: now()}}, Containers: []event.ContainerRecord{c}}))
	}))
	t.Cleanup(server.Close)
	exporters, err := HTTP{URL: server.URL}.Open()
	require.NoError(t, err)
	return exporters, queries
}

func TestWhy(t *testing.T) {
	exporters, queries := throttledNow(t, noon)
	h := Why{Exporters: exporters, Now: noon, Visible: func(http.ResponseWriter, *http.Request) func(context.Context, string) (bool, error) {
		return func(_ context.Context, namespace string) (bool, error) { return namespace == "shop", nil }
	}}
	ask := func(path string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, why.Path+path, http.NoBody))
		return w
	}
	const span = "start=2026-03-01T11:58:00Z&end=2026-03-01T11:58:20Z"
	w := ask("shop/deployment/web?" + span)
	require.Equal(t, http.StatusOK, w.Code, w.Body)
	var a why.Answer
	require.NoError(t, json.Unmarshal(w.Body.Bytes(), &a))
	assert.Equal(t, "web-0 was throttled: its CPU limit throttled it for 300 ms of each second.", a.Summary)
	assert.NotContains(t, w.Body.String(), "vault")
	assert.Equal(t, "end=2026-03-01T11%3A58%3A20Z&namespace=shop&start=2026-03-01T11%3A58%3A00Z&step=20&workload=deployment%2Fweb", <-queries)
	assert.Equal(t, "container=app&end=2026-03-01T11%3A58%3A20Z&namespace=shop&pod=web-0&start=2026-03-01T11%3A56%3A00Z&step=1", <-queries)

	w = ask("n1?" + span)
	assert.Contains(t, w.Body.String(), "Node n1 was ")
	for path, field := range map[string]string{
		"shop/web?" + span: "", "shop/pod/?" + span: "", "shop/pod/web-0": "", "shop/pod/web-0?start=2026-03-01T12:00:00Z&end=2026-03-01T11:00:00Z": "end",
		"shop/pod/web-0?start=2027-03-01T12:00:00Z&end=2027-03-01T12:01:00Z": "end", "shop/pod/web-0?start=noon&end=2026-03-01T11:00:00Z": "start",
	} {
		w := ask(path)
		var p event.Problem
		require.NoError(t, json.Unmarshal(w.Body.Bytes(), &p), path)
		assert.Equal(t, http.StatusBadRequest, w.Code, path)
		if field != "" {
			assert.Equal(t, field, p.Field, path)
		}
	}
}

// exporterOfDB returns the pod and the server of a fake exporter that recorded db-0 for a minute.
// The argument throttled is the number of throttled periods out of 600.
func exporterOfDB(t *testing.T, node string, from time.Time, throttled uint64) (*corev1.Pod, *httptest.Server) {
	server := nettest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		s := calm()
		s.Start, s.Seconds, s.ThrottledPeriods, s.ThrottledSeconds = from, 60, &throttled, new(float64(throttled)/20)
		assert.NoError(t, json.NewEncoder(w).Encode(event.Record{
			Node: node, Covered: []event.Span{{Start: noon().Add(-event.RecordKept), End: noon()}},
			Containers: []event.ContainerRecord{{Namespace: "shop", PodName: "db-0", ContainerName: "pg", Workload: "statefulset/db", CPULimit: new(0.5), Steps: []event.RecordedStep{s}}},
		}))
	}))
	t.Cleanup(server.Close)
	address := server.Listener.Addr().(*net.TCPAddr)
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "own", Name: "exporter-" + node, Labels: map[string]string{"app.kubernetes.io/name": "kernel-gossip-exporter"}},
		Spec:       corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Ports: []corev1.ContainerPort{{Name: "metrics", ContainerPort: int32(address.Port)}}}}},
		Status:     corev1.PodStatus{Phase: corev1.PodRunning, PodIP: address.IP.String()},
	}, server
}

func TestWhyAfterAPodMovedToAnotherNode(t *testing.T) {
	slowAt := noon().Add(-10 * time.Minute)
	movedAt := slowAt.Add(time.Minute)
	for _, nodes := range [][2]string{{"n1", "n2"}, {"n2", "n1"}} {
		old, oldServer := exporterOfDB(t, nodes[0], slowAt, 540)
		present, _ := exporterOfDB(t, nodes[1], movedAt, 0)
		db := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "db-0", CreationTimestamp: metav1.NewTime(movedAt)}, Spec: corev1.PodSpec{NodeName: nodes[1]}}
		exporters, err := HTTP{Cluster: apitest.NewCoreClient(t, db, old, present), Namespace: "own"}.Open()
		require.NoError(t, err)
		ask := func(kind, name string) why.Answer {
			q := why.Question{Span: why.Span{Start: slowAt, End: movedAt.Add(time.Minute)}, Namespace: "shop", Kind: kind, Name: name}
			return Why{Exporters: exporters, Now: noon}.answerQuestion(t.Context(), q, func(string) bool { return true })
		}
		for _, a := range []why.Answer{ask("pod", "db-0"), ask("statefulset", "db")} {
			assert.Equal(t, "db-0 was throttled: its CPU limit throttled it for 450 ms of each second.", a.Summary)
			assert.Equal(t, nodes[0], a.Node)
			assert.Equal(t, []why.Change{{At: movedAt, Text: "a pod with the same name ran on node " + nodes[1]}}, a.Changes)
		}
		oldServer.Close()
		assert.Contains(t, ask("pod", "db-0").Summary, "The cause is unknown")
	}
}

// A finding keeps the record of the minutes around its alert. The minutes before the alert are
// stored immediately. The minutes after the alert arrive with a later report.
func TestMinutesAroundAnAlert(t *testing.T) {
	now := noon()
	exporters, queries := throttledNow(t, func() time.Time { return now })
	next := &sink{}
	s := NewExplainer(next, withoutDeadline{exporters}, func() time.Time { return now }, slog.New(slog.DiscardHandler))
	fires := func() *event.Record {
		require.ErrorIs(t, s.Accept(t.Context(), event.Signal{
			Head:   event.Head{Type: event.TypeCPUThrottle, Namespace: "shop", PodName: "web-0", Timestamp: noon().Add(-time.Minute)},
			Source: event.SourceAlertmanager, CPU: &event.CPU{ThrottlePercentage: 30},
		}), next.err)
		return next.last.Recorded
	}
	require.NotNil(t, fires())
	assert.Equal(t, event.Span{Start: noon().Add(-6 * time.Minute), End: noon()}, next.last.RecordedSpan)
	assert.Equal(t, "end=2026-03-01T12%3A00%3A00Z&namespace=shop&pod=web-0&start=2026-03-01T11%3A54%3A00Z&step=1", <-queries)
	now = noon().Add(5 * time.Minute)
	next.err = event.ErrCapacity
	require.NotNil(t, fires())
	next.err = nil
	require.NotNil(t, fires(), "the last record was not stored")
	assert.Equal(t, noon().Add(4*time.Minute), next.last.RecordedSpan.End)
	now = now.Add(time.Minute)
	assert.Nil(t, fires(), "they are complete")
}
