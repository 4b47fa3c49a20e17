// Package plugin implements the commands of kubectl gossip. Each command reads with package source,
// and writes with package output.
package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/output"
	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/source"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/internal/summary"
	"github.com/kernel-gossip/kernel-gossip/internal/survey"
)

// Plugin runs the commands against one cluster.
type Plugin struct {
	*source.Cluster
	Printer output.Printer
}

// List prints the workloads that have a problem, in the given order. If there are no findings to
// read, it measures the pods that match the selector.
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
	case selector != "":
		return errors.New("--selector selects the pods to measure, and does not apply to findings; add --from kubelets or --from prometheus")
	case len(all) == 0:
		if err := p.CheckNamespace(ctx); err != nil {
			return err
		}
	}

	return p.listFindings(ctx, order, all, coverage)
}

// listWithoutOperator measures, because nothing updates the findings any more. It prints the findings that are
// left only if nothing can be measured.
func (p Plugin) listWithoutOperator(ctx context.Context, order, selector string, left []*source.Workload, coverage source.Coverage) error {
	result, err := p.measure(ctx, order, selector)
	hasMeasured := err == nil && result.Source != ""

	switch {
	case !hasMeasured && len(left) > 0 && selector == "" && ctx.Err() == nil:
		return p.listFindings(ctx, order, left, coverage)
	case err != nil:
		return fmt.Errorf("kernel-gossip is not running, and measuring without it failed: %w", err)
	}

	return p.Printer.Survey(output.Survey{Result: result, Cluster: p.Cluster, Absence: source.NotRunning})
}

func (p Plugin) listFindings(ctx context.Context, order string, all []*source.Workload, coverage source.Coverage) error {
	source.NewLiveReader(p.API).DropOutdated(ctx, coverage.SelectDoubtful(all)...)

	gaps := coverage.String()
	if gaps != "" && p.Printer.Structured() { // The array has no place for the line.
		fmt.Fprintln(p.Stderr, "warning:", printable.Line(gaps))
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
		Complete:  p.Prometheus.IsKnown(),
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

// Show prints the answer about one workload.
func (p Plugin) Show(ctx context.Context, t source.Target) error {
	fillGaps := p.Printer.Structured() // Scripts rely on the fields from cAdvisor's counters.
	w, err := p.Describe(ctx, t, fillGaps)
	if err != nil {
		return err
	}
	return p.Printer.Show(w)
}

// Patch prints the patch of a finding. An estimate never becomes a patch, because nothing has checked that
// the change is safe to apply.
func (p Plugin) Patch(ctx context.Context, t source.Target) error {
	all, err := p.Known(ctx)
	if errors.Is(err, source.ErrNotInstalled) {
		return fmt.Errorf("there is no patch for %.80s because %w. For an estimated limit, run: %s",
			t, err, p.showCommand(t))
	}
	if err != nil {
		return err
	}

	found := t.Find(ctx, p.API, all)
	p.UpdateAdvice(ctx, found)

	// Only a finding about the CPU limit has a patch. Other matches only serve to explain why there is none.
	aboutLimit := slices.DeleteFunc(slices.Clone(found), func(w *source.Workload) bool { return w.Finding == "" })
	if len(aboutLimit) > 0 {
		found = aboutLimit
	}

	switch {
	case len(found) == 0:
		return cmp.Or(p.Elsewhere(ctx, t), fmt.Errorf("there is no patch for %.80s because it has no finding%s", t, p.Where()))
	case len(found) > 1 && found[0].Finding != "":
		return t.Ambiguous(found)
	case found[0].Patch == "":
		return fmt.Errorf("there is no patch for %s. %s", found[0].Ref(), p.whyNoPatch(found[0]))
	}

	_, err = io.WriteString(p.Printer.Out, printable.Text(found[0].Patch))
	return err
}

// showCommand returns the command that shows a target that has no finding.
func (p Plugin) showCommand(t source.Target) string {
	words := []string{"kubectl", "gossip", "show", t.String(), "-A"}
	if p.Namespace != "" {
		words = []string{"kubectl", "gossip", "show", t.String(), "-n", p.Namespace}
	}
	if t.Container != "" {
		words = append(words, "-c", t.Container)
	}

	return p.Printer.Selection.AddTo(printable.Command(words...))
}

func (p Plugin) whyNoPatch(w *source.Workload) string {
	switch r := w.Advice(); {
	case w.SetTo == "":
		return w.Headline() + " For details, run: " + p.Printer.Selection.Command("show", w)
	case w.Finding == summary.PodsThrottled:
		return w.LimitHeadline() + " That limit has been checked only for running pods, not for a pod template. For details, run: " + p.Printer.Selection.Command("show", w)
	default:
		return w.LimitHeadline() + " The pod template cannot be patched. " + r.Reason
	}
}
