package survey

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// emptyStore is a fake Prometheus that records the queries, and has no series.
type emptyStore chan string

func (s emptyStore) Query(_ context.Context, expr string, _ time.Time) (model.Vector, error) {
	s <- expr
	return nil, nil
}

func TestEveryQuerySelectsTheCluster(t *testing.T) {
	store := make(emptyStore, 1000)
	p := Prometheus{Client: store, Cluster: `site="prod"`}
	require.NoError(t, p.Measure(t.Context(), ContainersOf(web().Pod()), time.Now()))
	close(store)
	require.NotEmpty(t, store)
	for expr := range store {
		assert.Contains(t, expr, p.Cluster)
	}
}

// throttledStore is like emptyStore, but reports throttled pods for every hour.
type throttledStore struct {
	queries chan string
	shares  model.Vector
}

func (s throttledStore) Query(_ context.Context, expr string, _ time.Time) (model.Vector, error) {
	s.queries <- expr
	if strings.HasPrefix(expr, "max by (namespace, pod) ") {
		return s.shares, nil
	}
	return nil, nil
}

func TestQueriesAreFewAndShort(t *testing.T) {
	for _, pods := range []int{1, 9, 25, 3000, 30000} {
		store := throttledStore{queries: make(chan string, 100000)}
		var containers []*Container
		for i := range pods {
			load := web()
			load.Deployment = fmt.Sprintf("%x-service", i)
			containers = append(containers, ContainersOf(load.Pod())...)
			if i%10 < 3 {
				store.shares = append(store.shares, &model.Sample{Metric: model.Metric{"namespace": model.LabelValue(load.Namespace), "pod": model.LabelValue(load.Name())}, Value: 0.5})
			}
		}

		p := Prometheus{Client: store, Cluster: `cluster="production-europe"`, Namespace: "payment-services"}
		require.NoError(t, p.Measure(t.Context(), containers, time.Now()))
		close(store.queries)

		assert.Len(t, store.queries, 5+3*HistoryHours, "%d pods", pods)
		assert.Equal(t, HistoryHours, p.HoursRead())
		for expr := range store.queries {
			require.Less(t, len(url.QueryEscape(expr)), 7900, "%d pods", pods)
		}
	}
}

func TestMatchPrefixesLosesNoName(t *testing.T) {
	assert.Equal(t, `(db\.1|web-).*`, matchPrefixes([]string{"web-", "db.1", "web-"}))

	random := rand.New(rand.NewPCG(1, 1))
	var names []string
	for range 200 {
		names = append(names, strings.Repeat(fmt.Sprintf("%x.", random.IntN(5000)), 1+random.IntN(50)))
		pattern := regexp.MustCompile("^" + matchPrefixes(names) + "$")
		for _, name := range names {
			require.Regexp(t, pattern, name)
		}
	}
}

// Behind a load balancer, one replica can report the throttled pods of an hour, and another replica lack their counters.
func TestAnHourWithoutCountersHasNoData(t *testing.T) {
	share := &model.Sample{Metric: model.Metric{"namespace": model.LabelValue(web().Namespace), "pod": model.LabelValue(web().Name())}, Value: 0.5}
	p := Prometheus{Client: throttledStore{queries: make(chan string, 1000), shares: model.Vector{share}}}

	require.NoError(t, p.Measure(t.Context(), ContainersOf(web().Pod()), time.Now()))
	assert.Zero(t, p.HoursWithData())
}
