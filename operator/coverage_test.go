package operator

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/kernel-gossip/kernel-gossip/internal/installation"
)

func TestOnlyLastingChangesAreWritten(t *testing.T) {
	type faults = installation.Faults
	healthy := faults{}
	blind := faults{"a": installation.ProbesFailed}
	largest := faults{}
	for i := range 5000 {
		largest[installation.ExporterID(fmt.Sprintf("%08x", i))] = installation.Undelivered
	}

	for name, c := range map[string]struct {
		stored faults
		checks []faults // nil stands for a check that fails
		want   faults
		writes int
	}{
		"healthy":                   {healthy, []faults{healthy, healthy, healthy}, healthy, 0},
		"brief faults":              {healthy, []faults{blind, healthy, blind}, healthy, 0},
		"lasting fault":             {healthy, []faults{blind, blind, blind, blind}, blind, 1},
		"repaired":                  {healthy, []faults{blind, blind, healthy}, healthy, 2},
		"new leader":                {blind, []faults{blind, blind}, blind, 0},
		"repaired without a leader": {blind, []faults{healthy}, healthy, 1},
		"pods can't be listed":      {blind, []faults{nil}, blind, 0},
		"5,000 nodes":               {healthy, []faults{largest, largest}, largest, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{
				Namespace: "own", Name: installation.LeaseName, ResourceVersion: "1", Annotations: c.stored.Annotate(map[string]string{"other": "kept"}),
			}}
			api := fake.NewClientBuilder().WithObjects(lease).Build()

			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			find := func(context.Context) (faults, int, error) {
				next := c.checks[0]
				c.checks = c.checks[1:]
				if len(c.checks) == 0 {
					time.AfterFunc(time.Second, stop)
				}
				if next == nil {
					return nil, 0, assert.AnError
				}
				return next, len(next), nil
			}
			require.NoError(t, coveragePublisher{API: api, Namespace: "own", FindFaults: find, Log: slog.New(slog.DiscardHandler)}.Start(ctx))

			require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(lease), lease))
			assert.Equal(t, c.want, installation.FaultsOf(lease.Annotations), name)
			assert.Equal(t, fmt.Sprint(1+c.writes), lease.ResourceVersion, name)
			assert.Equal(t, "kept", lease.Annotations["other"], name)
			assert.Less(t, lease.Size(), 46_000, name)
		})
	}
}
