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
		const notInstalled = false
		return p.listMeasured(ctx, order, selector, notInstalled)
	}

	all, err := p.Known(ctx)
	switch {
	case errors.Is(err, source.ErrNotInstalled):
		const notInstalled = true
		return p.listMeasured(ctx, order, selector, notInstalled)
	case err != nil:
		return err
	case selector != "":
		return errors.New("--selector selects the pods to measure, and does not apply to findings; add --from kubelets or --from prometheus")
	case len(all) == 0:
		if err := p.CheckNamespace(ctx); err != nil {
			return err
		}
	}

	switch order {
	case "throttling":
		slices.SortStableFunc(all, func(a, b *source.Workload) int {
			return descending(a.ThrottlePercentage, b.ThrottlePercentage)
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
	})
}

// descending puts the larger value first, and an unknown value last.
func descending(a, b *float64) int { return cmp.Compare(ptr.Deref(b, -1), ptr.Deref(a, -1)) }

// listMeasured measures the pods that match the selector, and prints their workloads in the given order.
func (p Plugin) listMeasured(ctx context.Context, order, selector string, notInstalled bool) error {
	if order == "cost" {
		return errors.New("--sort cost needs kernel-gossip's findings, because cAdvisor's counters do not show which CPU request is enough")
	}

	parsed, err := labels.Parse(selector)
	if err != nil {
		return fmt.Errorf("--selector: %w", err)
	}

	result, err := p.Survey(ctx, parsed)
	if err != nil {
		return err
	}
	if order == "throttling" {
		slices.SortStableFunc(result.Rows, func(a, b *survey.Row) int { return descending(a.Share, b.Share) })
	} else if !p.Printer.Structured() { // Scripts may rely on the order in JSON.
		survey.MoveBatchLast(result.Rows)
	}

	return p.Printer.Survey(output.Survey{Result: result, Cluster: p.Cluster, NotInstalled: notInstalled})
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
			t, err, printable.Command("kubectl", "gossip", "show", t.String()))
	}
	if err != nil {
		return err
	}

	found := t.Find(ctx, p.API, all)
	p.AdviseOnTemplates(ctx, found)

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
		return fmt.Errorf("there is no patch for %s. %s", found[0].Ref(), whyNoPatch(found[0]))
	}

	_, err = io.WriteString(p.Printer.Out, printable.Text(found[0].Patch))
	return err
}

func whyNoPatch(w *source.Workload) string {
	switch r := w.Advice(); {
	case w.SetTo == "":
		return w.Headline() + " For details, run: " + output.Command("show", w)
	case w.Finding == summary.PodsThrottled:
		return w.LimitHeadline() + " That limit has been checked only for running pods, not for a pod template. For details, run: " + output.Command("show", w)
	default:
		return w.LimitHeadline() + " The pod template cannot be patched. " + r.Reason
	}
}
