package prometheus

import (
	"context"
	"log/slog"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

const longInterval = 10 * time.Minute

func TestFindingsWithALongInterval(t *testing.T) {
	if testing.Short() {
		t.Skip("repeats the polls with another interval")
	}

	b := newBed(t)
	b.poller.Interval = longInterval

	b.pass(11, nil)
	require.Equal(t, "LimitTooLow Active", b.phase)
	b.pass(180, nil)
	assert.Equal(t, 1, b.changes, "the finding stays active between polls")

	b.limit = 1
	b.pass(10, nil)
	assert.Equal(t, "LimitTooLow Resolved", b.phase)
	require.Len(t, b.finding().Status.Changes, 1)
	assert.Equal(t, 2, b.changes)
}

func TestAlertsAreRepeatedBetweenPolls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := nettest.ServePipe(t, &http.Server{Handler: &mock{limit: 1, enough: 1, rules: "{}"}})
		client, err := NewClientWithOptions("http://store.test", ClientOptions{Transport: server.Client().Transport})
		require.NoError(t, err)

		polls := 0
		lastReport := time.Now()
		poller := New(Options{
			Client: client, Interval: longInterval, Registerer: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler), Now: time.Now,
			Workloads: func(context.Context) ([]*v1alpha1.WorkloadWhisper, error) {
				polls++
				return nil, nil
			},
			Alerts: func(_ context.Context, firing []Alert) error {
				assert.Len(t, firing, 1)
				assert.LessOrEqual(t, time.Since(lastReport), time.Minute)
				lastReport = time.Now()
				return nil
			},
		})

		ctx, cancel := context.WithTimeout(t.Context(), 25*time.Minute)
		defer cancel()
		poller.Run(ctx, func(finding.Container) {})
		assert.Equal(t, 3, polls)
	})
}
