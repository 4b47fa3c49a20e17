package source

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

// manyNodes is the number of nodes above which the plugin prints a notice before it starts
// measuring.
const manyNodes = 200

// Survey uses cAdvisor's counters to measure the pods that match a selector.
func (c *Cluster) Survey(ctx context.Context, selector labels.Selector) (Result, error) {
	stop := c.showProgress(func(time.Duration) string { return "Listing pods" })
	containers, err := survey.ListContainers(ctx, c.API, c.Namespace, selector)
	stop()
	if err == nil && len(containers) == 0 {
		err = c.CheckNamespace(ctx)
	}
	if err != nil {
		return Result{}, err
	}

	const quick = false
	listIdle := func() []*survey.Container { return c.idleCronJobs(ctx, selector, containers) }
	result, err := c.measureWith(ctx, containers, quick, listIdle)

	isIdleWithoutData := func(r *survey.Row) bool { return r.Replicas[0].Pod == "" && r.Verdict == survey.Unknown }
	result.Rows = slices.DeleteFunc(result.Rows, isIdleWithoutData)
	return result, err
}

// idleCronJobs returns the containers of the CronJobs that are between two runs.
func (c *Cluster) idleCronJobs(ctx context.Context, selector labels.Selector, running []*survey.Container) []*survey.Container {
	idle, err := survey.IdleCronJobs(ctx, c.API, c.Namespace, selector, running)
	if err != nil && ctx.Err() == nil {
		fmt.Fprintln(c.Stderr, "warning: Idle CronJobs are left out:", printable.Line(err.Error()))
	}
	return idle
}

// measure reads the counters from the kubelets, or from Prometheus if no kubelet can be read. The result
// contains the rows even if there is an error. If quick is set, a kubelet whose containers were never throttled
// may be read only once.
func (c *Cluster) measure(ctx context.Context, containers []*survey.Container, quick bool) (Result, error) {
	return c.measureWith(ctx, containers, quick, func() []*survey.Container { return nil })
}

// measureWith fills in the containers' counters from the kubelets or from Prometheus, and returns the rows even
// if there is an error. With Prometheus, it also measures the containers that listIdle returns, about which the
// kubelets know nothing. quick sets survey.Kubelets.SkipIfNeverThrottled.
func (c *Cluster) measureWith(ctx context.Context, containers []*survey.Container, quick bool, listIdle func() []*survey.Container) (result Result, err error) {
	defer func() {
		survey.AddNodes(ctx, c.Get, containers)
		result.Rows = survey.Rows(containers)
	}()

	if c.From != FromPrometheus {
		result, err = c.measureKubelets(ctx, containers, quick)
		if err == nil || ctx.Err() != nil {
			return result, err
		}
		if c.From == FromKubelets {
			return result, fmt.Errorf("%w; use --from prometheus instead", err)
		}
		if notFound := c.findPrometheus(ctx); notFound != nil {
			return result, fmt.Errorf("%w.\nTried Prometheus instead, but %w", err, notFound)
		}
	}

	containers = slices.Concat(containers, listIdle())
	if !slices.ContainsFunc(containers, func(x *survey.Container) bool { return x.Limit > 0 }) {
		return Result{}, nil
	}

	result = Result{Source: FromPrometheus}
	if err := c.findPrometheus(ctx); err != nil {
		return result, err
	}
	result.Store = c.Prometheus.String()
	result.hoursWithData, err = c.measurePrometheus(ctx, containers)
	return result, err
}

func (c *Cluster) measureKubelets(ctx context.Context, containers []*survey.Container, quick bool) (Result, error) {
	nodes := len(survey.Nodes(containers))
	if nodes > manyNodes {
		fmt.Fprintf(c.Stderr, "Reading the kubelets of %d nodes twice, %d at a time, through the API server. Each response can be several megabytes long, "+
			"so this may take minutes.\nTo read fewer nodes, press Ctrl-C and add --namespace or --selector, or use --from prometheus.\n", nodes, survey.Concurrency)
	}

	kubelets := &survey.Kubelets{Get: c.Get, Window: c.Window, Timeout: c.Timeout, SkipIfNeverThrottled: quick}
	stop := c.showProgress(func(elapsed time.Duration) string {
		status := fmt.Sprintf("Measuring on %s: %d of %d readings done", printable.Count(nodes, "node"), kubelets.Requests(), 2*nodes)
		if left := (c.Window - elapsed).Round(time.Second); left > 0 {
			status += fmt.Sprintf(", %s left", left)
		}
		return status
	})
	defer stop()

	failed, err := kubelets.Measure(ctx, containers)
	result := Result{Nodes: nodes - len(failed), failed: failed}
	if result.Nodes > 0 {
		result.Source = FromKubelets
	}
	return result, err
}
