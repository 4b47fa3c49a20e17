package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/plugin/output"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

// List prints the workloads that have a problem, in the given order. The selector selects the teams of
// findings. If there are no findings to read, it selects the pods to measure.
func (p Plugin) List(ctx context.Context, order, selector string) error {
	if p.From != source.FromAuto {
		return p.listMeasured(ctx, order, selector, "")
	}

	all, coverage, err := p.Cluster.List(ctx)
	switch {
	case errors.Is(err, source.ErrNotInstalled):
		return p.listMeasured(ctx, order, selector, source.NotInstalled)
	case err != nil:
		return err
	case coverage.IsGone():
		return p.listWithoutOperator(ctx, order, selector, all, coverage)
	case len(all) == 0:
		if err := p.CheckNamespace(ctx); err != nil {
			return err
		}
	}

	selected, err := selectTeams(all, selector)
	if err != nil {
		return err
	}
	return p.listFindings(ctx, order, selector, selected, coverage)
}

// selectTeams keeps the workloads whose team matches a selector. It rejects other keys, because findings lack them, and
// an empty list would look like good news.
func selectTeams(all []*source.Workload, selector string) ([]*source.Workload, error) {
	parsed, err := labels.Parse(selector)
	if err != nil {
		return nil, fmt.Errorf("--selector: %w", err)
	}

	requirements, _ := parsed.Requirements()
	for _, r := range requirements {
		if r.Key() != owner.TeamLabel {
			return nil, fmt.Errorf("--selector: findings have only the label %s; to measure the pods with the label %s, add --from kubelets or --from prometheus", owner.TeamLabel, r.Key())
		}
	}

	return slices.DeleteFunc(all, func(w *source.Workload) bool { return !parsed.Matches(w.TeamLabel()) }), nil
}

// listWithoutOperator measures, because nothing updates the findings any more. It prints the findings that are
// left only if nothing can be measured.
func (p Plugin) listWithoutOperator(ctx context.Context, order, selector string, left []*source.Workload, coverage source.Coverage) error {
	result, err := p.measure(ctx, order, selector)
	hasMeasured := err == nil && result.Source != ""

	switch {
	case !hasMeasured && len(left) > 0 && selector == "" && ctx.Err() == nil:
		return p.listFindings(ctx, order, selector, left, coverage)
	case err != nil:
		return fmt.Errorf("kernel-gossip is not running, and measuring without it failed: %w", err)
	}

	return p.Printer.Survey(output.Survey{Result: result, Cluster: p.Cluster, Absence: source.NotRunning})
}

func (p Plugin) listFindings(ctx context.Context, order, selector string, all []*source.Workload, coverage source.Coverage) error {
	source.NewLiveReader(p.API).DropOutdated(ctx, coverage.SelectDoubtful(all)...)

	gaps := coverage.String()
	if gaps != "" && p.Printer.Structured() { // The array has no place for the line.
		fmt.Fprintln(p.Stderr, "warning:", printable.Line(p.Printer.Selection.AddToText(gaps)))
	}

	switch order {
	case "throttling":
		slices.SortStableFunc(all, func(a, b *source.Workload) int {
			return descending(a.ShownThrottling(), b.ShownThrottling())
		})
	case "cost":
		slices.SortStableFunc(all, func(a, b *source.Workload) int {
			return descending(a.NeedlessCores, b.NeedlessCores)
		})
	}

	return p.Printer.List(output.List{
		Workloads: all,
		Where:     p.Where(),
		Selector:  selector,
		Cost:      order == "cost",
		Coverage:  gaps,
	})
}

// descending puts the larger value first, and an unknown value last.
func descending(a, b *float64) int { return cmp.Compare(ptr.Deref(b, -1), ptr.Deref(a, -1)) }

// listMeasured measures the pods that match the selector, and prints their workloads in the given order. absence
// says why there are no findings, and is empty if the user asked for a measurement.
func (p Plugin) listMeasured(ctx context.Context, order, selector, absence string) error {
	result, err := p.measure(ctx, order, selector)
	if err != nil {
		return err
	}
	return p.Printer.Survey(output.Survey{Result: result, Cluster: p.Cluster, Absence: absence})
}

// measure measures the pods that match the selector, and sorts the rows.
func (p Plugin) measure(ctx context.Context, order, selector string) (source.Result, error) {
	if order == "cost" {
		return source.Result{}, errors.New("--sort cost needs kernel-gossip's findings, because cAdvisor's counters do not show which CPU request is enough")
	}

	parsed, err := labels.Parse(selector)
	if err != nil {
		return source.Result{}, fmt.Errorf("--selector: %w", err)
	}

	result, err := p.Survey(ctx, parsed)
	if err != nil {
		return source.Result{}, err
	}
	if order == "throttling" {
		slices.SortStableFunc(result.Rows, func(a, b *survey.Row) int { return descending(a.Share, b.Share) })
	} else if !p.Printer.Structured() { // Scripts may rely on the order in JSON.
		survey.MoveBatchLast(result.Rows)
	}

	return result, nil
}
