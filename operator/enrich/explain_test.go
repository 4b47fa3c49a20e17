package enrich

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/cli"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/apitest"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

func noon() time.Time { return time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC) }

type sink struct {
	last event.Signal
	err  error
}

func (s *sink) Accept(_ context.Context, e event.Signal) error {
	s.last = e
	return s.err
}

// steps returns one copy of the given step per minute, for the given number of recent minutes.
func steps(minutes int, step event.RecordedStep) []event.RecordedStep {
	var all []event.RecordedStep
	for i := range minutes {
		s := step
		s.Start, s.Seconds = noon().Add(time.Duration(i-minutes)*time.Minute), 60
		all = append(all, s)
	}
	return all
}

func calm() event.RecordedStep {
	return event.RecordedStep{
		Periods: new(uint64(600)), ThrottledPeriods: new(uint64(0)), ThrottledSeconds: new(0.0), CPUSeconds: new(12.0),
		RunqueueWaitSeconds: new(0.1), MemoryStallSeconds: new(0.0), OOMKills: new(uint64(0)),
		SegmentsSent: new(uint64(1000)), TCPRetransmits: new(uint64(0)),
	}
}

// The finding for an alert has one of three contents. It shows the kernel's measurements, states
// that the kernel caused no delay, or explains why no measurements are available.
func TestAnswers(t *testing.T) {
	throttled, killed := calm(), calm()
	throttled.ThrottledPeriods, throttled.ThrottledSeconds = new(uint64(540)), new(30.0)
	killed.OOMKills = new(uint64(1))
	idle, starved := calm(), calm()
	idle.CPUSeconds, idle.RunqueueWaitSeconds = new(0.3), new(2.7)
	starved.RunqueueWaitSeconds = new(18.0)
	all := []event.Span{{Start: noon().Add(-event.RecordKept), End: noon()}}
	half := []event.Span{{Start: noon().Add(-time.Hour), End: noon().Add(-20 * time.Minute)}, {Start: noon().Add(-5 * time.Minute), End: noon()}}
	for name, c := range map[string]struct {
		record   event.Record
		first    string
		more     string
		severity advice.Severity
	}{
		"throttled": {event.Record{Covered: all, Containers: []event.ContainerRecord{{ContainerName: "app", CPULimit: new(0.5), Steps: steps(30, throttled)}}},
			"CPUThrottlingHigh is firing. In the last 30 minutes, the pod was throttled: its CPU limit throttled it for 500 ms of each second", "CPU throttling detected: 90.0% throttled", advice.Critical},
		"the worst of two": {event.Record{Covered: all, Containers: []event.ContainerRecord{
			{ContainerName: "log", CPULimit: new(0.5), Steps: steps(30, calm())}, {ContainerName: "app", CPULimit: new(0.5), Steps: steps(30, throttled)}}},
			"CPUThrottlingHigh is firing. In the last 30 minutes, the pod was throttled: its CPU limit throttled it for 500 ms of each second. The throttling was measured in container app", "CPU throttling detected: 90.0% throttled", advice.Critical},
		"killed, and started again": {event.Record{Covered: all, Containers: []event.ContainerRecord{
			{ContainerName: "app", Steps: steps(1, killed)}, {ContainerName: "app", Steps: steps(1, killed)}}},
			"CPUThrottlingHigh is firing. In the last 30 minutes (recorded for 2 minutes), the pod was short of memory: the OOM killer killed 2 of its processes", "The kernel killed 2 processes because memory ran out", advice.Critical},
		"well": {event.Record{Covered: all, Containers: []event.ContainerRecord{{ContainerName: "app", CPULimit: new(0.5), Steps: steps(30, calm())}}},
			"CPUThrottlingHigh is firing. In the last 30 minutes, the kernel did not delay the pod: 0.0% of periods throttled, 3.0 s waiting for a CPU, 0.0% of the time stalled on memory, 0 OOM kills, 0 TCP retransmits. Not measured: waiting for a disk", "", advice.Info},
		"hardly runs, and waits as long as it runs": {event.Record{Covered: all, Containers: []event.ContainerRecord{{ContainerName: "app", CPULimit: new(0.5), Steps: steps(30, idle)}}},
			"CPUThrottlingHigh is firing. In the last 30 minutes, the kernel may have delayed the pod: it waited for a CPU 90% of the time that it was runnable (81.0 s in total)", "", advice.Info},
		"starved": {event.Record{Covered: all, Containers: []event.ContainerRecord{{ContainerName: "app", CPULimit: new(0.5), Steps: steps(30, starved)}}},
			"CPUThrottlingHigh is firing. In the last 30 minutes, the pod was starved of CPU: it waited for a CPU for 300 ms of each second", "CPU starvation: threads waited for a CPU 60.0% of the time that they were runnable", advice.Warning},
		"no delay in the known measurements": {event.Record{Covered: half, Containers: []event.ContainerRecord{{ContainerName: "app", Steps: steps(5, event.RecordedStep{OOMKills: new(uint64(0))})}}},
			"CPUThrottlingHigh is firing. In the last 30 minutes (recorded for 5 minutes), no delay was found, but the measurements are incomplete: no CPU limit, 0 OOM kills. Not measured: waiting for a CPU, waiting for memory, waiting for a disk, the network", "", advice.Info},
		"known for less than a minute": {event.Record{Covered: []event.Span{{Start: noon().Add(-20 * time.Second), End: noon()}}, Containers: []event.ContainerRecord{{ContainerName: "app", CPULimit: new(0.5), Steps: steps(1, throttled)}}},
			"CPUThrottlingHigh is firing. In the last 30 minutes (recorded for 20 seconds), the pod was throttled: its CPU limit throttled it for 500 ms of each second", "", advice.Critical},
		"not observed": {event.Record{Containers: []event.ContainerRecord{{ContainerName: "app"}}},
			"CPUThrottlingHigh is firing. It is unknown whether the kernel delayed the pod, because the exporter has no record of the pod at that time", "", advice.Info},
		"not known to the exporter": {event.Record{Covered: all},
			"CPUThrottlingHigh is firing. It is unknown whether the kernel delayed the pod, because the exporter has no record of the pod at that time", "", advice.Info},
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				assert.Equal(t, event.PathRecord, r.URL.Path)
				assert.Equal(t, "shop cart-0 2026-03-01T11:30:00Z 2026-03-01T12:00:00Z", r.FormValue("namespace")+" "+r.FormValue("pod")+" "+r.FormValue("start")+" "+r.FormValue("end"))
				assert.NoError(t, json.NewEncoder(w).Encode(c.record))
			}))
			t.Cleanup(server.Close)
			got := accept(t, HTTP{URL: server.URL})
			require.NoError(t, got.Validate(noon()))
			a := advice.For(advice.Of(got))
			assert.Equal(t, c.first, a.Insights[0])
			assert.Equal(t, c.severity, a.Severity)
			assert.Equal(t, strings.Contains(c.first, "its CPU limit throttled it"), got.Alert.Cause == event.TypeCPUThrottle, got.Alert.Cause)
			if c.more != "" {
				assert.Contains(t, a.Insights, c.more)
				assert.NotEmpty(t, a.Recommendations)
			}
		})
	}
}

// throttledStart is a pod that was throttled only in its first minute, 15 minutes ago.
type throttledStart struct{ fleet }

func (throttledStart) Record(_ context.Context, q *Query) (event.Record, error) {
	all := steps(15, calm())
	all[0].ThrottledPeriods, all[0].ThrottledSeconds = new(uint64(600)), new(50.0)
	return event.Record{Covered: []event.Span{{Start: q.Start, End: q.End}}, Containers: []event.ContainerRecord{{ContainerName: "app", CPULimit: new(0.5), Steps: all}}}, nil
}

func TestAnAlertIsExplainedSinceItBegan(t *testing.T) {
	for want, c := range map[string]struct {
		age          time.Duration
		fromOwnRules bool
	}{
		"In the last 5 minutes, the kernel did not delay":  {age: 3 * time.Minute},
		"In the last 2 minutes, the kernel did not delay":  {age: -5 * time.Minute},
		"In the last 15 minutes, the pod was throttled":    {age: 13 * time.Minute},
		"(recorded for 15 minutes), the pod was throttled": {age: 3 * time.Minute, fromOwnRules: true},
	} {
		alert := alertAbout("cart-0", event.Alert{Name: "Slow"})
		alert.Timestamp = noon().Add(-c.age)
		alert.FromOwnRules = c.fromOwnRules

		explained := NewExplainer(&sink{}, throttledStart{}, noon, slog.New(slog.DiscardHandler)).explainPodAlert(t.Context(), alert)
		assert.Contains(t, advice.For(advice.Of(explained)).Insights[0], want)
	}
}

func alertAbout(pod string, alert event.Alert) event.Signal {
	return event.Signal{
		Head:   event.Head{Type: event.TypeAlert, Namespace: "shop", PodName: pod, Timestamp: noon().Add(-time.Hour)},
		Source: event.SourceAlertmanager, Alert: &alert,
	}
}

// accept sends an alert, waits for its evidence, and returns the alert with the evidence.
func accept(t *testing.T, h HTTP) event.Signal {
	t.Helper()
	exporters, err := h.Open()
	require.NoError(t, err)
	next := &sink{}
	s := NewExplainer(next, withoutDeadline{exporters}, noon, slog.New(slog.DiscardHandler))
	require.NoError(t, s.Accept(t.Context(), alertAbout("cart-0", event.Alert{Name: "CPUThrottlingHigh"})))
	s.Wait()
	return next.last
}

func TestWarningsAboutUnexplainedAlerts(t *testing.T) {
	onNode := func(name string) *corev1.Pod {
		return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name}, Spec: corev1.PodSpec{NodeName: "n1"}}
	}
	exporters, err := HTTP{Cluster: apitest.NewCoreClient(t, onNode("cart-0"), onNode("cart-1")), Namespace: "own"}.Open()
	require.NoError(t, err)

	var log strings.Builder
	s := NewExplainer(&sink{}, exporters, noon, cli.LogOncePerCause(slog.New(slog.NewTextHandler(&log, nil))))
	poll := func(name string, isWorkload bool) {
		require.ErrorIs(t, s.Accept(t.Context(), alertAbout(name, event.Alert{Name: "CPUThrottlingHigh", Polled: true, Workload: isWorkload})), event.ErrIgnored)
	}

	poll("deleted-0", false)
	poll("deleted", true)
	assert.Empty(t, log.String())

	poll("cart-0", false)
	poll("cart-1", false)
	assert.Regexp(t, `^.*level=WARN.*no exporter runs on node n1.*\n$`, log.String())
}

func TestTheExporterOfThePodsNode(t *testing.T) {
	broken := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	t.Cleanup(broken.Close)
	address := broken.Listener.Addr().(*net.TCPAddr)
	exporter := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "own", Name: "exporter-x", Labels: map[string]string{"app.kubernetes.io/name": "kernel-gossip-exporter"}},
		Spec:       corev1.PodSpec{NodeName: "n1", Containers: []corev1.Container{{Ports: []corev1.ContainerPort{{Name: "metrics", ContainerPort: int32(address.Port)}}}}},
		Status:     corev1.PodStatus{Phase: corev1.PodRunning, PodIP: address.IP.String()},
	}
	for _, c := range []struct{ pod, node, want string }{
		{"other", "n1", "the pod is deleted"},
		{"cart-0", "", "the pod is not scheduled"},
		{"cart-0", "n2", "no exporter runs on node n2"},
		{"cart-0", "n1", "the exporter at " + broken.URL + " did not respond"},
	} {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: c.pod}, Spec: corev1.PodSpec{NodeName: c.node}}
		got := accept(t, HTTP{Cluster: apitest.NewCoreClient(t, exporter, pod), Namespace: "own"})
		assert.Contains(t, advice.For(advice.Of(got)).Insights[0], "because "+c.want)
	}
}

// fleet maps pods to their percentage of throttled periods.
type fleet map[string]uint64

func (f fleet) Pods(context.Context, string, string, time.Time) ([]Pod, error) {
	var all []Pod
	for _, name := range slices.Sorted(maps.Keys(f)) {
		all = append(all, Pod{Name: name})
	}
	return all, nil
}

func (f fleet) Record(_ context.Context, q *Query) (event.Record, error) {
	throttled, ok := f[q.Pod.Name]
	if !ok {
		return event.Record{}, errors.New("the pod is deleted")
	}
	step := calm()
	step.Periods, step.ThrottledPeriods, step.ThrottledSeconds = new(uint64(100)), &throttled, new(0.6*float64(throttled))
	return event.Record{Covered: []event.Span{{Start: q.Start, End: q.End}}, Containers: []event.ContainerRecord{{ContainerName: "app", Steps: steps(30, step)}}}, nil
}

// An alert about a workload is attached to the most affected pod. That pod stays selected while the
// alert fires and the pod exists.
func TestWorkloadAlertSelectsTheWorstPod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		next, pods := &sink{}, fleet{"cart-a": 3, "cart-b": 90, "cart-c": 40}
		s := NewExplainer(next, pods, noon, slog.New(slog.DiscardHandler))
		send := func(resolved bool) event.Signal {
			next.last = event.Signal{}
			require.NoError(t, s.Accept(t.Context(), event.Signal{
				Head:  event.Head{Type: event.TypeAlert, Namespace: "shop", PodName: "cart", Timestamp: noon().Add(-time.Hour), Resolved: resolved},
				Alert: &event.Alert{Name: "ReplicasMismatch", Workload: true},
			}))
			return next.last
		}
		first := send(false)
		assert.Equal(t, "cart-b", first.PodName)
		assert.InDelta(t, 90, first.CPU.ThrottlePercentage, 0)
		pods["cart-b"], pods["cart-c"] = 0, 80
		assert.Equal(t, "cart-b", send(false).PodName, "no other pod is selected while the selected pod exists")
		delete(pods, "cart-b")
		assert.Equal(t, "cart-c", send(false).PodName)
		over := send(true)
		assert.Equal(t, "cart-c", over.PodName)
		assert.True(t, over.Resolved)
		assert.Equal(t, "cart", send(true).PodName, "only a finding with the workload's name can be resolved")
		clear(pods)
		assert.ErrorIs(t, s.Accept(t.Context(), alertAbout("cart", event.Alert{Name: "ReplicasMismatch", Workload: true})), event.ErrIgnored)
	})
}

// If no replica is delayed at first, the alert moves to the first replica that is delayed later.
func TestAWorkloadsAlertMovesToTheFirstDelayedPod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for polled, want := range map[bool][]string{
			true:  {"cart-b", "cart-b"},
			false: {"cart-a", "cart-a", "cart-a resolved", "cart-b", "cart-b"},
		} {
			passed, pods := make(passing, 10), fleet{"cart-a": 0}
			s := NewExplainer(passed, pods, noon, slog.New(slog.DiscardHandler))
			for _, throttled := range []uint64{0, 0, 90, 90} {
				pods["cart-b"] = throttled
				err := s.Accept(t.Context(), alertAbout("cart", event.Alert{Name: "Slow", Workload: true, Polled: polled}))
				assert.Equal(t, polled && throttled == 0, errors.Is(err, event.ErrIgnored))
			}
			close(passed)
			var got []string
			for e := range passed {
				got = append(got, e.PodName+map[bool]string{true: " resolved"}[e.Resolved])
			}
			assert.Equal(t, want, got)
		}
	})
}

// Pods finds every pod of a workload that ran during the time range, for each kind of workload.
func TestPodsOfAWorkload(t *testing.T) {
	cluster := apitest.NewCoreClient(t)
	add := func(name, kind, owner string, labels map[string]string, ended time.Duration) {
		p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, Labels: labels, CreationTimestamp: metav1.NewTime(noon().Add(-time.Hour)),
			OwnerReferences: []metav1.OwnerReference{{Kind: kind, Name: owner, Controller: new(true)}}}, Spec: corev1.PodSpec{NodeName: "n1"}}
		if ended > 0 {
			p.Status.Phase = corev1.PodSucceeded
			p.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{FinishedAt: metav1.NewTime(noon().Add(-ended))}}}}
		}
		_, err := cluster.Pods("shop").Create(t.Context(), p, metav1.CreateOptions{})
		require.NoError(t, err)
	}
	minute := fmt.Sprint(noon().Add(-time.Hour).Unix() / 60)
	for i := range 40 {
		add(fmt.Sprintf("web-7d4b9c5f6-%d", i), "ReplicaSet", "web-7d4b9c5f6", map[string]string{"pod-template-hash": "7d4b9c5f6"}, 0)
	}
	add("cart-5c689d88bb-z7n2k", "ReplicaSet", "cart-5c689d88bb", map[string]string{"rollouts-pod-template-hash": "5c689d88bb"}, 0)
	add("db-0", "StatefulSet", "db", nil, 0)
	add("backup-x2x4q", "Job", "backup-"+minute, nil, time.Minute)
	add("backup-b2b4b", "Job", "backup-"+minute, nil, 50*time.Minute)
	h, err := HTTP{Cluster: cluster, Namespace: "own"}.Open()
	require.NoError(t, err)
	for workload, want := range map[string]int{"web": 40, "web-7d4b9c5f6": 40, "cart": 1, "db": 1, "backup": 1, "backup-" + minute: 1, "none": 0} {
		pods, err := h.Pods(t.Context(), "shop", workload, noon().Add(-30*time.Minute))
		require.NoError(t, err)
		assert.Len(t, pods, want, workload)
	}
}

// An unresponsive exporter must not block the sender, because the sender may have more alerts
// queued.
func TestAlertIsStoredBeforeItsEvidence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		answer, passed := make(chan struct{}), make(passing, 2)
		s := NewExplainer(passed, slow{fleet{"cart-0": 0}, make(chan struct{}, 1), answer}, noon, slog.New(slog.DiscardHandler))
		started := time.Now()
		require.NoError(t, s.Accept(t.Context(), alertAbout("cart-0", event.Alert{Name: "Slow"})))
		assert.Equal(t, maxSenderWait, time.Since(started))
		first := <-passed
		assert.True(t, first.Alert.Unanswered)
		assert.Equal(t, "Slow is firing. It is unknown whether the kernel delayed the pod, because the exporter has not responded yet", advice.For(advice.Of(first)).Insights[0])
		close(answer)
		second := <-passed
		assert.False(t, second.Alert.Unanswered)
		assert.Contains(t, advice.For(advice.Of(second)).Insights[0], "the kernel did not delay the pod")
	})
}

// The webhook must not respond before the alert is stored, because Alertmanager does not repeat an
// accepted notification for hours.
func TestAWebhookWaitsUntilItsWorkloadsAlertIsStored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		answer, passed := make(chan struct{}), make(passing, 1)
		s := NewExplainer(passed, slow{fleet{"cart-a": 90}, make(chan struct{}, 1), answer}, noon, slog.New(slog.DiscardHandler))
		time.AfterFunc(2*maxSenderWait, func() { close(answer) })
		require.NoError(t, s.Accept(t.Context(), alertAbout("cart", event.Alert{Name: "Slow", Workload: true})))
		require.Len(t, passed, 1)
		assert.Equal(t, "cart-a", (<-passed).PodName)
	})
}

// Evidence that arrives after an alert's end does not make its finding Active again.
func TestEvidenceAfterTheEnd(t *testing.T) {
	for workload, want := range map[bool][]bool{
		false: {false, true},
		true:  {true}, // no pod was selected yet
	} {
		t.Run(fmt.Sprint("workload ", workload), func(t *testing.T) {
			asked, answer := make(chan struct{}, 1), make(chan struct{})
			passed := make(passing, 4)
			s := NewExplainer(passed, slow{fleet{"cart-a": 90}, asked, answer}, noon, slog.New(slog.DiscardHandler))
			send := func(resolved bool) {
				require.NoError(t, s.Accept(t.Context(), event.Signal{
					Head:   event.Head{Type: event.TypeAlert, Namespace: "shop", PodName: "cart-a", Timestamp: noon().Add(-time.Hour), Resolved: resolved},
					Source: event.SourceAlertmanager, Alert: &event.Alert{Name: "Slow", Workload: workload}, EndsAt: noon().Add(time.Minute),
				}))
			}
			send(false)
			<-asked
			send(true)
			close(answer)
			s.Wait()
			close(passed)
			var resolved []bool
			for e := range passed {
				resolved = append(resolved, e.Resolved)
			}
			assert.Equal(t, want, resolved)
		})
	}
}

// slow is an Exporters whose responses block until the test releases them.
type slow struct {
	Exporters
	asked, answer chan struct{}
}

func (s slow) Record(ctx context.Context, q *Query) (event.Record, error) {
	s.asked <- struct{}{}
	<-s.answer
	return s.Exporters.Record(ctx, q)
}

// An alert that the operator polls from Prometheus becomes a finding only when the kernel delays
// the pod.
func TestPolledAlertNeedsADelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		passed, pods := make(passing, 3), fleet{}
		s := NewExplainer(passed, pods, noon, slog.New(slog.DiscardHandler))
		for want, throttled := range []uint64{0, 50, 0} { // After the first delay, the alert is always passed on.
			pods["cart-0"] = throttled
			err := s.Accept(t.Context(), alertAbout("cart-0", event.Alert{Name: "Slow", Polled: true}))
			assert.Equal(t, want == 0, errors.Is(err, event.ErrIgnored))
			assert.Len(t, passed, want)
		}
	})
}

// withoutDeadline ignores the caller's timeout, because a request over a real socket can take too
// long on a busy machine.
type withoutDeadline struct{ Exporters }

func (w withoutDeadline) Record(ctx context.Context, q *Query) (event.Record, error) {
	return w.Exporters.Record(context.WithoutCancel(ctx), q)
}

type passing chan event.Signal

func (p passing) Accept(_ context.Context, e event.Signal) error {
	p <- e
	return nil
}
