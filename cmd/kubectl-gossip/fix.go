package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/fix"
	"github.com/kernel-gossip/kernel-gossip/internal/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/internal/fix/source"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// fixOptions holds the flags and arguments of kubectl gossip fix.
type fixOptions struct {
	*options
	source        source.Spec
	kind, name    string
	limitText     string
	limit         *resource.Quantity // nil without --limit
	format        string
	write, shared bool
	allowDrift    bool
}

func (o *options) fixCommand() *cobra.Command { return (&fixOptions{options: o}).command() }

func (f *fixOptions) command() *cobra.Command {
	c := &cobra.Command{
		Use:   "fix [TYPE/NAME] (PATH | -- helm template ...)",
		Short: "Put the recommended CPU limit into Helm values, a Kustomize overlay or a manifest",
		Long: `Finds the place in your checkout that sets a container's CPU limit, and prints the change as a diff.
The change is verified by rendering a temporary copy. Without a workload, all findings about the rendered
workloads are handled. Nothing is committed, pushed or applied to the cluster.

Reference: https://github.com/kernel-gossip/kernel-gossip/blob/main/docs/fix.md`,
		Example: `  # Show the change to a Kustomize overlay or to plain manifests
  kubectl gossip fix deploy/web ./overlays/prod

  # Write the change to the values of a Helm release
  kubectl gossip fix deploy/web -n shop --write -- helm template web ./chart -f values-prod.yaml

  # Choose the limit yourself, in a Flux HelmRelease or an Argo CD Application
  kubectl gossip fix deploy/web --limit 750m ./web.yaml --chart ./chart

  # Render a Flux overlay with its base, and then the chart of its HelmRelease
  kubectl gossip fix deploy/web ./apps/prod --chart ./chart

  # Handle all findings, and describe the change for a pull request
  kubectl gossip fix ./overlays/prod --write -o markdown`,
		Args: func(c *cobra.Command, args []string) error {
			if err := f.parseArgs(args, c.ArgsLenAtDash()); err != nil {
				return usageError(c, err)
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error {
			api, err := f.connectForFix()
			if err != nil {
				return err
			}
			ctx, stop := surviveHangup(c.Context())
			defer stop()
			if api != nil && f.source.Chart != "" {
				f.readCapabilities()
			}
			if err = f.run(ctx, api, c.OutOrStdout()); err != nil && ctx.Err() != nil {
				return errors.New("interrupted")
			}
			return err
		},
	}
	flags := c.Flags()
	flags.StringVarP(&f.container, "container", "c", "", "Container name. Required with --limit if the workload has several containers.")
	flags.StringVar(&f.limitText, "limit", "", "CPU limit to use instead of the recommended limit, such as 750m or 2. Needs neither the operator nor a cluster.")
	flags.BoolVar(&f.write, "write", false, "Apply the change to the files.")
	flags.BoolVar(&f.shared, "shared", false, "Change the value where it is set, even in a base or a values file that other environments use.")
	flags.StringVar(&f.source.File, "file", "", "The only file that may change, such as one of several values files.")
	flags.BoolVar(&f.allowDrift, "allow-drift", false, "Edit the files even if the rendered resources differ from those in the cluster.")
	flags.StringSliceVar(&f.source.APIVersions, "api-versions", nil, "API versions for --chart, in addition to those of the cluster, such as monitoring.coreos.com/v1.")
	flags.StringVar(&f.source.KubeVersion, "kube-version", "", "Kubernetes version for --chart. The default is the version of the cluster.")
	flags.StringVar(&f.source.Chart, "chart", "", "Chart of the Flux HelmRelease or Argo CD Application at PATH: a directory, an archive or a Helm reference.")
	flags.StringVar(&f.source.Release, "release", "", "Name of the HelmRelease or Application, if PATH has several.")
	flags.VarP(choice(&f.format, "diff", "markdown"), "output", "o", "Output format: diff, or markdown for the description of a pull request.")
	return c
}

// parseArgs reads [TYPE/NAME] PATH or [TYPE/NAME] -- COMMAND. The argument dash is the index of
// COMMAND in args, or -1 if there is no command.
func (f *fixOptions) parseArgs(args []string, dash int) error {
	const needsSource = "fix needs a directory, a manifest, or a command such as: -- helm template web ./chart -f values.yaml"
	switch {
	case dash >= 0 && dash < len(args):
		args, f.source.Command = args[:dash], args[dash:]
	case dash >= 0 || len(args) == 0:
		return errors.New(needsSource)
	default:
		args, f.source.Path = args[:len(args)-1], args[len(args)-1]
	}
	if len(args) > 0 {
		parts := strings.Split(strings.Join(args, "/"), "/")
		if len(parts) != 2 || slices.Contains(parts, "") || strings.HasPrefix(parts[0], ".") {
			return fmt.Errorf("%.80q is not a workload, such as deployment/web; fix takes one path or one command", strings.Join(args, " "))
		}
		f.kind, f.name = parts[0], parts[1]
	}
	if f.limitText != "" {
		f.limit = manifest.Quantity(f.limitText)
		// The upper bound catches a forgotten "m" suffix, or a memory quantity given by mistake.
		if f.limit == nil || f.limit.Cmp(resource.MustParse("1m")) < 0 || f.limit.Cmp(resource.MustParse("256")) > 0 {
			return fmt.Errorf("--limit %.80q is not a CPU limit between 1m and 256 cores, such as 750m or 2", f.limitText)
		}
		f.limit = resource.NewMilliQuantity(f.limit.MilliValue(), resource.DecimalSI)
	}
	switch {
	case f.limit != nil && f.name == "":
		return errors.New("--limit needs a workload and a source, such as: deployment/web ./overlays/prod")
	case f.source.Chart == "" && (f.source.Release != "" || f.source.APIVersions != nil || f.source.KubeVersion != ""):
		return errors.New("--release, --api-versions and --kube-version need --chart")
	}
	return nil
}

// run plans the edits, and prints or writes them. Without a cluster, api is nil and the user must
// pass --limit.
func (f *fixOptions) run(ctx context.Context, api client.Reader, out io.Writer) error {
	if _, err := os.Stat(f.source.Path); f.source.Path != "" && err != nil {
		return fmt.Errorf("the last argument must be a directory or a manifest, or a command must follow --: %w", err)
	}
	f.source.Namespace, f.source.Progress = f.namespace, &source.Progress{}
	stop := f.showRendering()
	src, err := source.Open(ctx, f.source)
	if err != nil {
		stop()
		return err
	}
	defer src.Close()
	checkout, err := fix.Render(ctx, src)
	stop()
	for _, warning := range src.Warnings {
		f.warn(warning)
	}
	if err != nil {
		return err
	}
	selection := &fixSelection{fixOptions: f, checkout: checkout, api: api, evidence: map[manifest.ID][]string{}}
	if err := selection.choose(ctx); err != nil {
		return err
	}
	stop = f.showRendering()
	plan, err := checkout.Plan(ctx, selection.targets, fix.Options{Shared: f.shared, Recommended: selection.recommended, Live: selection.liveWorkloads(ctx)})
	stop()
	if err != nil {
		return err
	}
	plan.Results = append(plan.Results, selection.refused...)
	if f.write {
		if err := plan.Write(ctx); err != nil {
			return err
		}
	}
	return f.print(out, plan, selection.evidence)
}

// print writes the diff, or its description in Markdown. Nothing else is written to the same
// writer, so that the user can redirect the output to a file.
func (f *fixOptions) print(out io.Writer, plan *fix.Plan, evidence map[manifest.ID][]string) error {
	var text string
	summary := plan.Summary()
	if f.format == "markdown" {
		text = plan.Markdown(evidence)
	} else if text = plan.Diff(); plan.DiffIsFromRoot() && !f.write {
		summary += "The names in the diff are relative to the root of the repository.\n"
	}
	if _, err := io.WriteString(out, text); err != nil {
		return err
	}
	var files []string
	for _, e := range plan.Edits {
		files = append(files, printable.Line(e.File.Name))
	}
	switch {
	case len(files) > 0 && f.write:
		summary += "Verified by rendering. Wrote " + strings.Join(files, ", ") + ".\n"
	case len(files) > 0:
		summary += "Verified by rendering. To apply the change, add --write.\n"
	}
	fmt.Fprint(f.stderr, summary)
	if len(files) == 0 && plan.Count(fix.Refused) > 0 {
		return errors.New("no file was changed")
	}
	return nil
}

func (f *fixOptions) warn(sentence string) {
	fmt.Fprintln(f.stderr, "Warning:", printable.Line(sentence))
}
