// Package latency measures the time from the start of throttling until the KernelWhisper appears in
// a real API server. The exporter, the operator and the API server all run on this machine. Run it
// with make latency.
package latency

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/apiserver"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program/programtest"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

const (
	parallel = 4 // the number of concurrent runs
	quota    = 20 * time.Millisecond
	// By default, the exporter reports a container that is throttled in over half of at least 20
	// periods.
	threshold  = 0.5
	minPeriods = 20
)

var (
	containers = flag.Int("containers", 250, "other cgroups that the exporter reads meanwhile")
	quiet      = flag.Duration("quiet", 0, "measure containers that were idle for this long, instead of new containers")
)

func BenchmarkWhisper(b *testing.B) {
	// Handle signals, so that the cleanup removes the cgroups.
	ctx, stop := signal.NotifyContext(b.Context(), os.Interrupt, syscall.SIGTERM)
	b.Cleanup(stop)
	server, err := apiserver.Start(ctx, apiserver.Options{CRDs: []string{"../../../deploy/crds"}})
	require.NoError(b, err)
	b.Cleanup(func() { assert.NoError(b, server.Stop()) })
	_, err = server.Kubectl(ctx, nil, "create", "namespace", "kernel-gossip")
	require.NoError(b, err)
	api, err := server.Client()
	require.NoError(b, err)
	operator := programtest.Start(b, programtest.Build(b, "cmd/kernel-gossip-operator"), "--kubeconfig="+server.Kubeconfig(), "--whisper.max-per-namespace=0")
	exporter := programtest.Start(b, programtest.Build(b, "cmd/kernel-gossip-exporter"), "--kubernetes=off", "--whisper.url="+operator.URL)
	var idle []*throttled.Group
	for i := range *containers {
		idle = append(idle, programtest.Container(b, i, quota))
	}
	select {
	case <-ctx.Done():
	case <-time.After(*quiet):
	}

	var fromStart, fromCrossing []time.Duration
	for b.Loop() {
		var runs [parallel]run
		var running errgroup.Group
		for i := range runs {
			g := programtest.Container(b, *containers+len(fromStart)+i, quota)
			if *quiet > 0 {
				require.NotEmpty(b, idle, "raise -containers")
				g, idle = idle[0], idle[1:]
			}
			running.Go(func() error {
				defer g.Close()
				if err := runs[i].measure(ctx, api, g); err != nil || *quiet == 0 {
					return err
				}
				return checkPeriods(ctx, exporter.URL, g)
			})
		}
		require.NoError(b, running.Wait())
		for _, r := range runs {
			fromStart = append(fromStart, r.arrived.Sub(r.began))
			fromCrossing = append(fromCrossing, r.arrived.Sub(r.crossed))
		}
	}
	require.Positive(b, slices.Min(fromCrossing), "reported before the kernel's counters crossed the threshold")
	for from, all := range map[string][]time.Duration{"start": fromStart, "crossing": fromCrossing} {
		slices.Sort(all)
		for _, percent := range []int{50, 99} { // by nearest rank
			b.ReportMetric(all[(len(all)*percent-1)/100].Seconds(), fmt.Sprintf("%s-p%d-sec", from, percent))
		}
	}
}

// run holds the times at which the load began, the kernel's counters crossed the threshold, and the
// KernelWhisper arrived.
type run struct{ began, crossed, arrived time.Time }

func (r *run) measure(ctx context.Context, api client.WithWatch, g *throttled.Group) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	// Watch from any resource version. With an old etcd, a watch that starts at the newest resource
	// version fails if nothing was written recently.
	whispers, err := api.Watch(ctx, &v1alpha1.KernelWhisperList{}, &client.ListOptions{Raw: &metav1.ListOptions{ResourceVersion: "0"}})
	if err != nil {
		return fmt.Errorf("watching KernelWhispers: %w", err)
	}
	defer whispers.Stop()
	var waiting errgroup.Group
	waiting.Go(func() error {
		for event := range whispers.ResultChan() {
			if status, failed := event.Object.(*metav1.Status); failed {
				return fmt.Errorf("watching for the KernelWhisper about %s: %s", g.Path(), status.Message)
			}
			if w, ok := event.Object.(*v1alpha1.KernelWhisper); ok && "/"+w.Spec.PodName == g.Path() {
				r.arrived = time.Now()
				return nil
			}
		}
		return fmt.Errorf("no KernelWhisper about %s arrived", g.Path())
	})
	waiting.Go(func() error {
		time.Sleep(rand.N(time.Second)) // Start at a random point between two samples of the exporter.
		if err := g.Work(); err != nil {
			return err
		}
		r.began = time.Now()
		return wait.PollUntilContextCancel(ctx, 2*time.Millisecond, false, func(context.Context) (bool, error) {
			stat, err := g.Stat()
			r.crossed = time.Now()
			return stat.Periods >= minPeriods && float64(stat.Throttled) >= threshold*float64(stat.Periods), err
		})
	})
	return waiting.Wait()
}

// checkPeriods ends the throttling, and checks that the exporter's counter and histogram both
// include every throttled period.
func checkPeriods(ctx context.Context, exporter string, g *throttled.Group) error {
	if err := g.Limit(2 * throttled.Period); err != nil {
		return err
	}
	time.Sleep(3 * time.Second)
	stat, err := g.Stat()
	if err != nil {
		return err
	}
	metrics, err := program.Scrape(ctx, exporter+"/metrics")
	if err != nil {
		return err
	}
	counter := uint64(metrics.Find("kernel_gossip_cpu_throttled_periods_total", "container", g.Path()).GetCounter().GetValue())
	histogram := metrics.Find("kernel_gossip_cpu_denied_period_seconds", "container", g.Path()).GetHistogram().GetSampleCount()
	if counter != stat.Throttled || histogram != stat.Throttled {
		return fmt.Errorf("%s was throttled in %d periods: the counter has %d, the histogram %d", g.Path(), stat.Throttled, counter, histogram)
	}
	return nil
}
