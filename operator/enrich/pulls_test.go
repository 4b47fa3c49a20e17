package enrich

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"github.com/kernel-gossip/kernel-gossip/event"
)

type startSink struct {
	last     event.Signal
	accepted int
	err      error
}

func (s *startSink) Accept(_ context.Context, signal event.Signal) error {
	if s.err == nil {
		s.last, s.accepted = signal, s.accepted+1
	}
	return s.err
}

func kubeEvent(name, message, path string, at time.Time) *corev1.Event {
	return &corev1.Event{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name}, Reason: reason, Message: message, LastTimestamp: metav1.NewTime(at),
		InvolvedObject: corev1.ObjectReference{Kind: "Pod", UID: "u-1", FieldPath: path},
	}
}

// following returns a Pulls that has read the Events from an API server.
func following(t *testing.T, next *startSink, events ...*corev1.Event) *Pulls {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		assert.Equal(t, "reason=Pulled,involvedObject.kind=Pod", r.FormValue("fieldSelector"))
		w.Header().Set("Content-Type", "application/json")
		send := func(change string, e corev1.Event) {
			e.APIVersion, e.Kind, e.ResourceVersion = "v1", "Event", "1"
			assert.NoError(t, json.NewEncoder(w).Encode(map[string]any{"type": change, "object": e}))
		}
		for _, e := range events {
			send("ADDED", *e)
		}
		send("BOOKMARK", corev1.Event{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{metav1.InitialEventsAnnotationKey: "true"}}})
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	}))
	t.Cleanup(server.Close)
	s := NewPulls(next, corev1client.NewForConfigOrDie(&rest.Config{Host: server.URL}).RESTClient(), slog.New(slog.DiscardHandler))
	go s.run(t.Context())
	require.Eventually(t, func() bool { return len(s.events.List()) == len(events) }, time.Minute, 20*time.Millisecond)
	return s
}

func TestPullsAreStages(t *testing.T) {
	began := time.Date(2026, 11, 1, 12, 0, 0, 250e6, time.UTC)
	second := began.Truncate(time.Second)
	next := &startSink{}
	s := following(t, next,
		kubeEvent("a", `Successfully pulled image "shop/cart:1" in 2.1s (2.1s including waiting). Image size: 12345678 bytes.`, "spec.containers{app}", second.Add(3*time.Second)),
		kubeEvent("b", `Container image "shop/log:2" already present on machine`, "spec.containers{log}", second),
		kubeEvent("c", `Successfully pulled image "shop/migrate:1" in 300ms (1.3s including waiting). Image size: 4200 bytes.`, "spec.initContainers{migrate}", second.Add(time.Second)),
		kubeEvent("d", `Successfully pulled image "old" in 40ms`, "", second.Add(time.Second)),
		kubeEvent("f", `Successfully pulled image "shop/cart:1" in 90ms (90ms including waiting)`, "spec.containers{app}", second.Add(15*time.Second)), // a restart
		kubeEvent("e", `Successfully pulled image "odd" in ages`, "", second),
	)
	creation := &event.Birth{DurationNs: 5e9, Timeline: []event.Step{{Actor: "kubelet", Action: "made the pod's cgroup"}}}
	signal := event.Signal{Head: event.Head{Type: event.TypePodCreation, Namespace: "shop", PodName: "cart", PodUID: "u-1", Timestamp: began.Add(5 * time.Second)}, Birth: creation}
	require.NoError(t, s.Accept(t.Context(), signal))
	assert.Len(t, creation.Timeline, 1, "the original signal is unchanged")
	assert.ElementsMatch(t, []event.Step{
		creation.Timeline[0],
		{TimestampMs: 650, PrecisionMs: new(1000.0), DurationMs: new(2100.0), Actor: "kubelet", Action: "pulled the image", Details: "shop/cart:1, 12.3 MB", Container: "app"},
		{TimestampMs: -550, PrecisionMs: new(1000.0), DurationMs: new(1300.0), Actor: "kubelet", Action: "pulled the image", Details: "shop/migrate:1, 4.2 kB, after waiting for 1s", Container: "migrate"},
		{TimestampMs: 710, PrecisionMs: new(1000.0), DurationMs: new(40.0), Actor: "kubelet", Action: "pulled the image", Details: "old"},
	}, next.last.Birth.Timeline)

	signal.PodUID = "u-2"
	require.NoError(t, s.Accept(t.Context(), signal))
	assert.Len(t, next.last.Birth.Timeline, 1)
	whisper := event.Signal{Head: event.Head{Type: event.TypeCPUThrottle, PodUID: "u-1"}}
	require.NoError(t, s.Accept(t.Context(), whisper))
	assert.Equal(t, whisper, next.last)

	full := *creation
	full.Timeline = make([]event.Step, event.MaxTimeline)
	signal.PodUID, signal.Birth = "u-1", &full
	require.NoError(t, s.Accept(t.Context(), signal))
	assert.Len(t, next.last.Birth.Timeline, event.MaxTimeline)
}

// startOf returns the report of a start whose containers are the sandbox, app and log.
func startOf(began time.Time) event.Signal {
	return event.Signal{
		Head:  event.Head{Type: event.TypePodCreation, PodUID: "u-1", Timestamp: began.Add(5 * time.Second)},
		Birth: &event.Birth{DurationNs: 5e9, Containers: []event.BirthContainer{{Name: "sandbox"}, {Name: "app"}, {Name: "log"}}},
	}
}

func TestEventsThatArriveAfterTheReport(t *testing.T) {
	began, next := time.Date(2026, 11, 1, 12, 0, 0, 0, time.UTC), &startSink{}
	s := NewPulls(next, nil, slog.New(slog.DiscardHandler))
	require.NoError(t, s.Accept(t.Context(), startOf(began)))
	s.recheck(t.Context())
	assert.Equal(t, 1, next.accepted, "the report is stored at once, and is not repeated without a new pull")

	require.NoError(t, s.events.Add(kubeEvent("a", `Successfully pulled image "shop/cart:1" in 575ms`, "spec.containers{app}", began.Add(3*time.Second))))
	next.err = errors.New("the API server is unreachable")
	s.recheck(t.Context())
	next.err = nil
	s.recheck(t.Context())
	s.recheck(t.Context())
	assert.Equal(t, 2, next.accepted, "the pull is stored once")
	require.Len(t, next.last.Birth.Timeline, 1)
	assert.Equal(t, "app", next.last.Birth.Timeline[0].Container)

	require.NoError(t, s.events.Add(kubeEvent("b", `Container image "shop/log:2" already present on machine`, "spec.containers{log}", began)))
	s.recheck(t.Context())
	assert.Equal(t, 2, next.accepted, "an image that was present adds no stage")
	assert.Empty(t, s.pending, "each container has its Event")
}

func TestWaitingForEventsIsBounded(t *testing.T) {
	var log strings.Builder
	next := &startSink{}
	s := NewPulls(next, nil, slog.New(slog.NewTextHandler(&log, nil)))
	for range 2 * maxPendingStarts {
		require.NoError(t, s.Accept(t.Context(), startOf(time.Unix(0, 0))))
	}
	assert.Equal(t, 2*maxPendingStarts, next.accepted)
	assert.Equal(t, maxPendingStarts, strings.Count(log.String(), "may lack its image pulls"))
	for range maxChecks {
		assert.Len(t, s.pending, maxPendingStarts)
		s.recheck(t.Context())
	}
	assert.Empty(t, s.pending)
}

func FuzzStepOf(f *testing.F) {
	f.Add(`Successfully pulled image "shop/cart:1" in 2.1s (2.1s including waiting). Image size: 12345678 bytes.`, "spec.containers{app}")
	f.Add(`Successfully pulled image "x" in 1h99999999h`, "ontainers{")
	f.Fuzz(func(t *testing.T, message, path string) {
		step, ok := stepOf(kubeEvent("a", message, path, time.Unix(1, 0)), time.Unix(0, 0))
		if ok && (*step.DurationMs < 0 || len(step.Details) > event.MaxDetailsBytes) {
			t.Fatalf("%q is %+v", message, step)
		}
	})
}
