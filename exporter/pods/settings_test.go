package pods

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/client-go/rest"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/setting"
)

// annotatedObjects is an API server. Its objects have only the annotation max-delay.
type annotatedObjects struct {
	mu     sync.Mutex
	values map[owner.Ref]string
	err    error
	only   owner.Ref // If only is set, err applies to no other object.
	reads  int
}

func (a *annotatedObjects) Metadata(_ context.Context, of owner.Ref) (metav1.ObjectMeta, error) {
	a.mu.Lock()
	defer a.mu.Unlock()

	a.reads++
	if a.err != nil && (a.only == owner.Ref{} || a.only == of) {
		return metav1.ObjectMeta{}, a.err
	}
	return metav1.ObjectMeta{Annotations: map[string]string{delay.Annotation: a.values[of]}}, nil
}

func (a *annotatedObjects) change(edit func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	edit()
}

func startCache(t *testing.T, api MetadataReader) *SettingsCache {
	cache := NewSettingsCache(api, "owner", slog.New(slog.DiscardHandler))
	go func() { assert.NoError(t, cache.Run(t.Context())) }()
	return cache
}

// askFor asks once per second, as the sampler does, and returns the last answer in seconds.
func askFor(t *testing.T, cache *SettingsCache, workload owner.Ref, span time.Duration) float64 {
	for range span / time.Second {
		cache.Of(workload)
		time.Sleep(time.Second)
		synctest.Wait()
	}

	found, isKnown := cache.Of(workload)
	require.True(t, isKnown)
	return found.Threshold.MaxSeconds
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
			cache := startCache(t, &annotatedObjects{values: map[owner.Ref]string{web: c.own, {Namespace: "shop"}: c.inherited}})

			assert.InDelta(t, c.want, askFor(t, cache, web, 2*time.Second), 0, name)
		})
	}
}

func TestThresholdsFollowTheAPIServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		web := owner.NewRef("shop", "Deployment", "web")
		api := &annotatedObjects{values: map[owner.Ref]string{web: "1s"}}
		cache := startCache(t, api)
		synctest.Wait()

		_, isKnown := cache.Of(web)
		assert.False(t, isKnown, "the default must not apply before the first read")
		assert.InDelta(t, 1, askFor(t, cache, web, time.Minute), 0)

		api.change(func() {
			assert.Equal(t, 2, api.reads, "the workload and its namespace")
			api.values[web] = "20ms"
		})
		assert.InDelta(t, 0.02, askFor(t, cache, web, rereadAfter), 0)

		api.change(func() {
			api.values[web] = ""
			api.err = errors.New("connection refused")
		})
		assert.InDelta(t, 0.02, askFor(t, cache, web, 2*rereadAfter), 0, "the last value outlasts an outage")

		time.Sleep(2 * rereadAfter)
		assert.Empty(t, cache.listDue(), "a workload that is no longer throttled costs no request")
		assert.InDelta(t, 0.02, askFor(t, cache, web, time.Minute), 0, "the next incident begins during the outage")
		assert.False(t, cache.IsForbidden())

		api.change(func() {
			api.err = apierrors.NewForbidden(schema.GroupResource{Resource: "deployments"}, "web", errors.New("no role"))
		})
		askFor(t, cache, web, 2*maxPause)
		assert.True(t, cache.IsForbidden())

		time.Sleep(forgetAfter + time.Minute)
		assert.Empty(t, cache.listDue())
		assert.Empty(t, cache.objects)
	})
}

func TestReadsBackOffWhileTheAPIServerFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		api := &annotatedObjects{values: map[owner.Ref]string{}, err: apierrors.NewTooManyRequests("overloaded", 1)}
		for i := range 110 {
			api.values[owner.NewRef(fmt.Sprint("team-", i%20), "Deployment", fmt.Sprint("web-", i))] = "1s"
		}
		cache := startCache(t, api)
		askForAll := func(span time.Duration) (known, read int) {
			for range span / time.Second {
				time.Sleep(time.Second)
				synctest.Wait()

				known, read = 0, 0
				for workload := range api.values {
					s, isKnown := cache.Of(workload)
					if isKnown {
						known++
					}
					if s.Threshold.MaxSeconds == 1 {
						read++
					}
				}
			}
			return known, read
		}

		known, _ := askForAll(30 * time.Second)
		assert.Equal(t, 110, known, "the defaults apply during the outage")

		askForAll(10 * time.Minute)
		api.change(func() {
			assert.LessOrEqual(t, api.reads, 13, "a healthy API server would have got 780 requests")
			api.err = nil
		})

		_, read := askForAll(2 * maxPause)
		assert.Equal(t, 110, read)
	})
}

func TestOneFailingObjectDoesNotBlockOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		broken, web := owner.NewRef("shop", "Rollout", "broken"), owner.NewRef("shop", "Deployment", "web")
		api := &annotatedObjects{values: map[owner.Ref]string{web: "1s"}, err: errors.New("the conversion webhook failed"), only: broken}
		cache := startCache(t, api)

		askFor(t, cache, broken, 30*time.Minute)
		assert.InDelta(t, 1, askFor(t, cache, web, 15*time.Second), 0)
	})
}

func TestARejectedReadIsNotRepeated(t *testing.T) {
	var requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.Header().Set("Retry-After", "0")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	t.Cleanup(server.Close)
	client, err := NewAPIClient(&rest.Config{Host: server.URL})
	require.NoError(t, err)

	_, err = client.Metadata(t.Context(), owner.Ref{Namespace: "shop"})
	assert.True(t, apierrors.IsTooManyRequests(err), err)
	assert.EqualValues(t, 1, requests.Load())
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
		got, err := client.Metadata(t.Context(), ref)
		require.NoError(t, err)
		assert.Equal(t, map[string]string{"a": "b"}, got.Annotations)
	}
}

type objectsWithMetadata map[owner.Ref]metav1.ObjectMeta

func (o objectsWithMetadata) Metadata(_ context.Context, of owner.Ref) (metav1.ObjectMeta, error) {
	return o[of], nil
}

func TestPrecedenceOfTeamsBudgetsAndSensitivity(t *testing.T) {
	stated := func(team, budget, sensitive string) metav1.ObjectMeta {
		return metav1.ObjectMeta{
			Labels:      map[string]string{"owner": team},
			Annotations: map[string]string{setting.BudgetName: budget, setting.SensitivityName: sensitive},
		}
	}
	type result struct {
		team, budget string
		isSensitive  bool
	}

	for name, c := range map[string]struct {
		kind string
		own  metav1.ObjectMeta
		want result
	}{
		"only the namespace":           {"Deployment", metav1.ObjectMeta{}, result{"shop", "0.05", true}},
		"the workload overrides":       {"Deployment", stated("search", "0.1%", "false"), result{"search", "0.001", false}},
		"another container is listed":  {"Deployment", stated("", "", "proxy"), result{"shop", "0.05", false}},
		"mistakes are ignored":         {"Deployment", stated("", "much", "yes"), result{"shop", "0.05", true}},
		"nobody waits for a CronJob":   {"CronJob", stated("backup", "off", "true"), result{"backup", "off", false}},
		"a bare pod has its namespace": {"Pod", stated("search", "off", "false"), result{"shop", "0.05", true}},
	} {
		synctest.Test(t, func(t *testing.T) {
			web := owner.NewRef("shop", c.kind, "web")
			cache := startCache(t, objectsWithMetadata{web: c.own, {Namespace: "shop"}: stated("shop", "5%", "true")})
			askFor(t, cache, web, 2*time.Second)

			s, _ := cache.Of(web)
			assert.Equal(t, c.want, result{s.Team, s.Budget, s.IsSensitive("app", setting.OnlyContainers([]string{"app", "proxy"}))}, name)
		})
	}
}
