package plugin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
	"github.com/kernel-gossip/kernel-gossip/plugin/output"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// Fix holds the flags and arguments of kubectl gossip fix.
type Fix struct {
	Source                render.Spec
	Kind, Name, Container string
	// Namespace applies to objects without a namespace. OnlyNamespace is the value of --namespace.
	Namespace, OnlyNamespace string
	AllNamespaces            bool
	Limit                    *resource.Quantity // nil without --limit
	// ForRequest is true with --request. Request is nil unless that flag has a value.
	ForRequest    bool
	Request       *resource.Quantity
	Format        string
	Write, Shared bool
	AllowDrift    bool
	NoKeepRequest bool
	NoDryRun      bool
	Selection     output.Selection
	Stderr        io.Writer
}

// ByHand reports whether the user chose the value, so that no findings are needed.
func (f *Fix) ByHand() bool { return f.Limit != nil || f.Request != nil }

// Run plans the edits, and prints or writes them. Without a cluster, api is nil and the user must
// choose the value.
func (f *Fix) Run(ctx context.Context, api client.Client, out io.Writer) error {
	if _, err := os.Stat(f.Source.Path); f.Source.Path != "" && err != nil {
		return fmt.Errorf("the last argument must be a directory or a manifest, or a command must follow --: %w", err)
	}

	templates := podtemplate.NewReader(api, slog.New(slog.DiscardHandler)) // The plan itself reports any objects that could not be read.
	templates.DryRuns = api
	templates.SkipsDryRuns = f.NoDryRun
	if api != nil {
		f.followTemplate(ctx, templates)
	}

	f.configureSource()
	stop := f.showRendering()
	src, err := render.Open(ctx, f.Source)
	if err != nil {
		stop()
		return err
	}
	defer src.Close()

	checkout, err := fix.Render(ctx, src)
	stop()
	for _, warning := range src.Warnings {
		f.Warn(warning)
	}
	if err != nil {
		return err
	}

	selection := &fixSelection{
		Fix:       f,
		checkout:  checkout,
		api:       api,
		templates: templates,
		live:      source.NewLiveReader(api),
		evidence:  map[manifest.ID][]string{},
	}

	if err := selection.chooseTargets(ctx); err != nil {
		return err
	}

	stop = f.showRendering()
	plan, err := checkout.Plan(ctx, selection.targets, fix.Options{
		Shared:         f.Shared,
		RequestFollows: f.NoKeepRequest,
		Recommended:    selection.recommended,
		Live:           selection.liveWorkloads(ctx),
	})

	stop()
	if err != nil {
		return err
	}

	plan.Results = append(plan.Results, selection.refused...)
	if f.Write {
		if err := plan.Write(ctx); err != nil {
			return err
		}
	}
	return f.printPlan(out, plan, selection.evidence)
}

// configureSource tells the source which workload and namespace the user has selected.
func (f *Fix) configureSource() {
	f.Source.Workload = f.Name
	f.Source.IsKind = func(kind string) bool { return source.IsKind(kind, f.Kind) }
	f.Source.Namespace = f.Namespace
	if !f.AllNamespaces {
		f.Source.OnlyNamespace = f.OnlyNamespace
	}
	f.Source.Progress = &render.Progress{}
}

// printPlan writes the diff, or its description in Markdown. The summary goes to stderr, so that the user can
// redirect the diff to a file. printPlan fails if a change was refused and the plan has no edit.
func (f *Fix) printPlan(out io.Writer, plan *fix.Plan, evidence map[manifest.ID][]string) error {
	var text string
	summary := plan.Summary()
	if f.Format == "markdown" {
		text = plan.Markdown(evidence)
	} else {
		text = plan.Diff()
		if plan.DiffIsFromRoot() && !f.Write {
			summary += "The names in the diff are relative to the root of the repository.\n"
		}
	}

	if _, err := io.WriteString(out, text); err != nil {
		return err
	}

	var files []string
	for _, e := range plan.Edits {
		files = append(files, printable.Line(e.File.Name))
	}

	switch {
	case len(files) > 0 && f.Write:
		summary += "Verified by rendering. Wrote " + strings.Join(files, ", ") + ".\n"
	case len(files) > 0:
		summary += "Verified by rendering. To apply the change, add --write.\n"
	}

	fmt.Fprint(f.Stderr, summary)
	if len(files) == 0 && plan.Count(fix.Refused) > 0 {
		return errors.New("no file was changed")
	}
	return nil
}

// Warn prints a warning.
func (f *Fix) Warn(sentence string) {
	fmt.Fprintln(f.Stderr, "Warning:", printable.Line(sentence))
}

// showRendering regularly prints which program is running, until the returned function is called.
// The lines stay on the screen, because they may show why a renderer hangs. A log gets a line only
// while a single run is slow.
func (f *Fix) showRendering() (stop func()) {
	interval := 15 * time.Second
	slow := 15 * time.Second
	if file, ok := f.Stderr.(*os.File); ok && term.IsTerminal(int(file.Fd())) {
		interval = 5 * time.Second
		slow = 0
	}

	done := make(chan struct{})
	var logging sync.WaitGroup
	logging.Go(func() {
		ticks := time.Tick(interval)
		for {
			select {
			case <-done:
				return
			case <-ticks:
				if status, elapsed := f.Source.Progress.Status(); elapsed > slow {
					fmt.Fprintln(f.Stderr, printable.Line(status))
				}
			}
		}
	})

	return func() {
		close(done)
		logging.Wait()
	}
}
