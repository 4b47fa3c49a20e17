package operator

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/exporter/whisper"
)

const (
	namespace = "kernel-gossip"
	// talk is the request that is sent by hand in the conference talk's demo.
	talk = `{"type":"cpu_throttle","pod_name":"live-demo","namespace":"kernel-gossip","container_name":"app","throttle_percentage":78.5,"actual_cpu_usage":1.5,"reported_cpu_usage":0.6,"period_seconds":60,"timestamp":"2025-08-25T11:00:00Z"}`
)

func TestOperatorOnARealAPIServer(t *testing.T) {
	t.Parallel()
	const room = "--whisper.max-per-namespace=2000"
	b := setUp(t)

	t.Run("the talk's request is stored before the response", func(t *testing.T) {
		o := b.start(t)
		o.post(t, "/webhook/pixie", talk)
		w := b.whisper(t, namespace, "live-demo-kw")
		assert.EqualValues(t, 1, w.Status.Occurrences)
		assert.Equal(t, "Active", string(w.Status.Phase))
		assert.Contains(t, w.Spec.Insights, "CPU throttling detected: 78.5% throttled")
		assert.NotEmpty(t, w.Status.Recommendations)
	})

	t.Run("the same request a thousand times, to two replicas, is one object", func(t *testing.T) {
		body := strings.ReplaceAll(talk, "live-demo", "thousand")
		replicas := []*process{b.start(t), b.start(t)}
		var wg sync.WaitGroup
		for worker := range 20 {
			wg.Go(func() {
				for range 50 {
					replicas[worker%2].post(t, "/webhook/pixie", body)
				}
			})
		}
		wg.Wait()
		assert.EqualValues(t, 1000, b.whisper(t, namespace, "thousand-kw").Status.Occurrences)
	})

	t.Run("every container gets its finding although the operator is killed during a thousand events", func(t *testing.T) {
		address := freeAddress(t)
		o := b.startWith(t, b.server.Kubeconfig(), address, room)
		sender, err := whisper.NewSender(whisper.SenderConfig{URL: o.url, Batch: 25})
		require.NoError(t, err)
		run, end := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- sender.Run(run) }()
		const events = 1000
		ns := b.namespace(t, "killed")
		for i := range events {
			sender.Enqueue(throttledPod(ns, fmt.Sprintf("pod-%04d", i/2), fmt.Sprint("c", i%2), ""))
		}
		require.Eventually(t, func() bool { return len(b.whispers(t, ns)) > 250 }, time.Minute, 20*time.Millisecond)
		o.kill()
		at := len(b.whispers(t, ns))
		require.Less(t, at, events, "the kill came too late to prove anything")
		b.startWith(t, b.server.Kubeconfig(), address, room)
		require.Eventually(t, func() bool { return len(b.whispers(t, ns)) >= events }, 90*time.Second, time.Second)
		end()
		require.NoError(t, <-ended)
		t.Logf("%d of %d findings were stored when the operator was killed", at, events)
		stored, containers := b.whispers(t, ns), map[string]bool{}
		for _, w := range stored {
			assert.Equal(t, v1alpha1.Active, w.Status.Phase, w.Name)
			containers[w.Spec.PodName+"/"+w.Spec.ContainerName] = true
		}
		assert.Len(t, containers, events, "containers that have a finding")
		assert.Len(t, stored, events, "no container has two findings")
	})

	t.Run("an unreachable API server causes status 503, but no lost finding", func(t *testing.T) {
		o, e := b.start(t), throttledPod(namespace, "away", "app", "")
		require.NoError(t, b.server.StopAPI())
		code, answer := o.offer(t, e)
		assert.Equal(t, http.StatusServiceUnavailable, code, answer)
		require.NoError(t, b.server.StartAPI(t.Context()))
		require.Eventually(t, func() bool {
			code, _ := o.offer(t, e)
			return code == http.StatusOK
		}, 30*time.Second, 200*time.Millisecond)
		assert.True(t, active(b.whisper(t, namespace, "away-kw")))
	})

	t.Run("the CRD rejects an invalid object and reports the field", func(t *testing.T) {
		bad := &v1alpha1.KernelWhisper{
			ObjectMeta: metav1.ObjectMeta{Name: "bad", Namespace: namespace},
			Spec:       v1alpha1.KernelWhisperSpec{SignalType: "gossip", PodName: "p"},
		}
		err := b.api.Create(t.Context(), bad)
		require.ErrorContains(t, err, "spec.signalType")
	})
}
