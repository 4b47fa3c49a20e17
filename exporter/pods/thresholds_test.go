package pods

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/client-go/rest"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// annotatedObjects is an API server. Its objects have only the annotation max-delay.
type annotatedObjects struct {
	mu     sync.Mutex
	values map[owner.Ref]string
	err    error
	reads  int
}

func (a *annotatedObjects) Annotations(_ context.Context, of owner.Ref) (map[string]string, error) {
	a.mu.Lock()
	defer a.mu.Unlock()

	a.reads++
	return map[string]string{delay.Annotation: a.values[of]}, a.err
}

func (a *annotatedObjects) change(edit func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	edit()
}

func startThresholds(t *testing.T, api AnnotationReader) *Thresholds {
	thresholds := NewThresholds(api, slog.New(slog.DiscardHandler))
	go func() { assert.NoError(t, thresholds.Run(t.Context())) }()
	return thresholds
}

// askFor asks once per second, as the sampler does, and returns the last answer in seconds.
func askFor(t *testing.T, thresholds *Thresholds, workload owner.Ref, span time.Duration) float64 {
	for range span / time.Second {
		thresholds.Of(workload)
		time.Sleep(time.Second)
		synctest.Wait()
	}

	found, isKnown := thresholds.Of(workload)
	require.True(t, isKnown)
	return found.MaxSeconds
}

func TestPrecedenceOfThresholds(t *testing.T) {
	for name, c := range map[string]struct {
		kind, own, inherited string
		want                 float64
	}{
		"no annotation":                {"Deployment", "", "", 0},
		"the namespace":                {"Deployment", "", "1s", 1},
		"the workload overrides":       {"StatefulSet", "20ms", "1s", 0.02},
		"a mistake on the workload":    {"Deployment", "200", "1s", 1},
		"a mistake on the namespace":   {"Deployment", "", "5ms", 0},
		"a Job has only its namespace": {"Job", "20ms", "1s", 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			web := owner.NewRef("shop", c.kind, "web")
			thresholds := startThresholds(t, &annotatedObjects{values: map[owner.Ref]string{web: c.own, {Namespace: "shop"}: c.inherited}})

			assert.InDelta(t, c.want, askFor(t, thresholds, web, 2*time.Second), 0, name)
		})
	}
}

func TestThresholdsFollowTheAPIServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		web := owner.NewRef("shop", "Deployment", "web")
		api := &annotatedObjects{values: map[owner.Ref]string{web: "1s"}}
		thresholds := startThresholds(t, api)
		synctest.Wait()

		_, isKnown := thresholds.Of(web)
		assert.False(t, isKnown, "the default must not apply before the first read")
		assert.InDelta(t, 1, askFor(t, thresholds, web, time.Minute), 0)

		api.change(func() {
			assert.Equal(t, 2, api.reads, "the workload and its namespace")
			api.values[web] = "20ms"
		})
		assert.InDelta(t, 0.02, askFor(t, thresholds, web, rereadAfter), 0)

		api.change(func() {
			api.values[web] = ""
			api.err = errors.New("connection refused")
		})
		assert.InDelta(t, 0.02, askFor(t, thresholds, web, 2*rereadAfter), 0, "the last value outlasts an outage")

		time.Sleep(2 * rereadAfter)
		assert.Empty(t, thresholds.listDue())
		assert.Empty(t, thresholds.objects, "a workload that is no longer throttled costs nothing")
	})
}

func TestAnnotationsAreReadAsMetadata(t *testing.T) {
	for want, ref := range map[string]owner.Ref{
		"/api/v1/namespaces/shop":                                 {Namespace: "shop"},
		"/apis/apps/v1/namespaces/shop/statefulsets/db":           owner.NewRef("shop", "StatefulSet", "db"),
		"/apis/argoproj.io/v1alpha1/namespaces/shop/rollouts/web": owner.NewRef("shop", "Rollout", "web"),
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			assert.Equal(t, want, r.URL.Path)
			assert.Contains(t, r.Header.Get("Accept"), "as=PartialObjectMetadata")
			_, _ = io.WriteString(w, `{"metadata": {"annotations": {"a": "b"}}}`)
		}))
		t.Cleanup(server.Close)

		client, err := NewAPIClient(&rest.Config{Host: server.URL})
		require.NoError(t, err)
		got, err := client.Annotations(t.Context(), ref)
		require.NoError(t, err)
		assert.Equal(t, map[string]string{"a": "b"}, got)
	}
}
