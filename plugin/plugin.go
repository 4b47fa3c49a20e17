// Package plugin is the command kubectl gossip: its flags and its subcommands. Each command reads with package source,
// and writes with package output.
package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/plugin/output"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// Plugin runs the commands against one cluster.
type Plugin struct {
	*source.Cluster
	Printer output.Printer
}

// Show prints the answer about one workload.
func (p Plugin) Show(ctx context.Context, t source.Target) error {
	fillGaps := p.Printer.Structured() // Scripts rely on the fields from cAdvisor's counters.
	w, err := p.Describe(ctx, t, fillGaps)
	if err != nil {
		return err
	}

	if !p.Printer.Structured() {
		p.AddSensitivity(ctx, w)
	}
	return p.Printer.Show(w)
}

// Patch prints the patch of a finding. An estimate never becomes a patch, because nothing has checked that
// the change is safe to apply.
func (p Plugin) Patch(ctx context.Context, t source.Target) error {
	all, err := source.Findings(ctx, p.API, p.Namespace)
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
	aboutLimit := slices.DeleteFunc(slices.Clone(found), func(w *source.Workload) bool { return w.Finding == "" && !w.OffersFinalLimit() })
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
