package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// patch prints the patch of a finding. An estimate never becomes a patch, because nothing has checked that
// the change is safe to apply.
func (o *options) patch(ctx context.Context, api client.Reader, t target, out io.Writer) error {
	all, err := o.selected(ctx, api)
	if errors.Is(err, errNotInstalled) {
		return fmt.Errorf("there is no patch for %.80s because %w. For an estimated limit, run: %s", t, err, printable.Command("kubectl", "gossip", "show", t.String()))
	}
	if err != nil {
		return err
	}
	found := t.among(all)
	if slices.ContainsFunc(found, func(w *Workload) bool { return w.PodLimit != nil && w.Finding != "" }) {
		found = slices.DeleteFunc(found, func(w *Workload) bool { return w.Finding == "" }) // The containers may have had their own limits earlier.
	}
	switch {
	case len(found) > 1:
		return t.ambiguous(found)
	case len(found) == 0:
		if err := o.elsewhere(ctx, api, t); err != nil {
			return err
		}
		return fmt.Errorf("there is no patch for %.80s because it has no finding%s", t, o.where())
	case found[0].Patch == "":
		return fmt.Errorf("there is no patch for %s: %s", found[0].title(), found[0].whyNoPatch())
	}
	_, err = io.WriteString(out, printable.Text(found[0].Patch))
	return err
}

func (w *Workload) whyNoPatch() string {
	switch r := w.advice(); {
	case r == nil:
		return "no limit is recommended"
	case w.Finding == throttledPods:
		return "only its pods have findings so far. The limit for the whole workload follows within ten minutes. For the advice on its pods, run: " + w.command("show")
	default:
		return "its pod template cannot be patched. " + r.Reason
	}
}
