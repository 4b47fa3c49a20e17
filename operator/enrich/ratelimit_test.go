package enrich

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/record"
	clock "k8s.io/utils/clock/testing"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// fakeKubelet passes Events through client-go's correlator with the default settings, as
// cmd/kubelet/app/server.go does. It keeps the Events that would reach the API server.
type fakeKubelet struct {
	corev1client.EventInterface
	clock      *clock.FakeClock
	correlator *record.EventCorrelator
	stored     map[string]corev1.Event
	n          int
}

func newKubelet(key record.EventSpamKeyFunc) *fakeKubelet {
	k := &fakeKubelet{clock: clock.NewFakeClock(time.Date(2026, 11, 1, 12, 0, 0, 0, time.UTC)), stored: map[string]corev1.Event{}}
	k.correlator = record.NewEventCorrelatorWithOptions(record.CorrelatorOptions{Clock: k.clock, SpamKeyFunc: key})
	return k
}

func (k *fakeKubelet) Events(string) corev1client.EventInterface { return k }

func (k *fakeKubelet) List(context.Context, metav1.ListOptions) (*corev1.EventList, error) {
	list := &corev1.EventList{}
	for _, e := range k.stored {
		if k.clock.Since(e.LastTimestamp.Time) < time.Hour { // One hour is the default of --event-ttl.
			list.Items = append(list.Items, e)
		}
	}
	return list, nil
}

func (k *fakeKubelet) say(kind, reason, message string) {
	k.n++
	now := metav1.NewTime(k.clock.Now())
	r, err := k.correlator.EventCorrelate(&corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Name: fmt.Sprint("web.", k.n), Namespace: "shop"},
		InvolvedObject: corev1.ObjectReference{Kind: "Pod", Namespace: "shop", Name: "web", UID: "u", FieldPath: "spec.containers{app}"},
		Source:         corev1.EventSource{Component: "kubelet", Host: "n1"},
		Type:           kind, Reason: reason, Message: message, Count: 1, FirstTimestamp: now, LastTimestamp: now,
	})
	if err == nil && !r.Skip {
		k.stored[r.Event.Name] = *r.Event
		k.correlator.UpdateState(r.Event)
	}
}

// TestRateLimitedEvents restarts one container again and again, always for the same reason: CPU
// throttling. The container is throttled 87% of the time. Its liveness probe runs every 10 s and
// times out three times.
func TestRateLimitedEvents(t *testing.T) {
	const timedOut = ` probe failed: Get "http://10.0.0.7:8080/": context deadline exceeded (Client.Timeout exceeded while awaiting headers)`
	before132 := func(e *corev1.Event) string { return string(e.InvolvedObject.UID) } // Before Kubernetes 1.32, the rate limiter's key did not include the Type.
	for _, c := range []struct {
		name      string
		key       record.EventSpamKeyFunc
		readiness bool
		healthy   int // number of successful probes after each start
		flapping  int // number of readiness failures before the first restart, one every 30 s
	}{
		{name: "1.32 and newer, crash loop, liveness probe alone"},
		{name: "1.32 and newer, crash loop, with a readiness probe", readiness: true},
		{name: "1.32 and newer, healthy for 4.5 min after each start, with a readiness probe", readiness: true, healthy: 27},
		{name: "1.32 and newer, readiness flapped for 15 min before", readiness: true, healthy: 27, flapping: 30},
		{name: "1.27 to 1.31, crash loop, liveness probe alone", key: before132},
		{name: "1.27 to 1.31, crash loop, with a readiness probe", key: before132, readiness: true},
		{name: "1.27 to 1.31, readiness flapped for 15 min before", key: before132, readiness: true, healthy: 27, flapping: 30},
	} {
		k := newKubelet(c.key)
		next := &restartSink{}
		s := NewRestarts(next, k, k.clock.Now, prometheus.NewRegistry(), slog.New(slog.DiscardHandler))
		backOff := time.Duration(0)
		for restart := 1; restart <= 20; restart++ {
			k.say("Normal", "Pulled", `Container image "web" already present on machine`)
			k.say("Normal", "Created", "Container created")
			k.say("Normal", "Started", "Container started")
			started := k.clock.Now()
			for ; c.flapping > 0; c.flapping-- {
				k.clock.Step(30 * time.Second)
				k.say("Warning", "Unhealthy", "Readiness"+timedOut)
			}
			k.clock.Step(time.Duration(c.healthy) * 10 * time.Second)
			for range 3 {
				k.clock.Step(5 * time.Second)
				if c.readiness {
					k.say("Warning", "Unhealthy", "Readiness"+timedOut)
				}
				k.clock.Step(5 * time.Second)
				k.say("Warning", "Unhealthy", "Liveness"+timedOut)
			}
			k.say("Normal", "Killing", "Container app failed liveness probe, will be restarted")
			k.clock.Step(2 * time.Second)
			signal := event.Signal{Process: &event.Process{Event: "kill", Comm: "runc"}, Values: map[string]float64{
				"lived_seconds": k.clock.Since(started).Seconds(), "ended_seconds": 0, "restarts": float64(restart), "exit_code": 143, "signal": 15,
				"stopped_percent": 87, "probe_failures": 3, "probe_timeout_seconds": 1, "cpu_limit": 0.1, "recommended_cpu_limit": 0.9,
			}}
			signal.Type, signal.Namespace, signal.PodName, signal.PodUID, signal.ContainerName = event.TypeContainerRestart, "shop", "web", "u", "app"
			signal.Timestamp = k.clock.Now()
			require.NoError(t, s.Accept(t.Context(), signal))
			require.Contains(t, advice.For(advice.Of(next.last)).Recommendations[0].SuggestedValue, "900m", "%s: restart %d", c.name, restart)
			// Wait for the kubelet's back-off. The test omits the BackOff Events, which would use
			// up even more of the rate limit.
			k.clock.Step(backOff)
			backOff = min(max(10*time.Second, 2*backOff), 5*time.Minute)
		}
	}
}
