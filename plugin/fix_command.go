package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
)

// fixOptions holds the flags and arguments of kubectl gossip fix.
type fixOptions struct {
	*options
	Fix
	limitText, requestText string
	keepRequest            bool
	capabilities           render.Capabilities
}

// recommendedRequest is the value of a bare --request.
const recommendedRequest = "recommended"

func (o *options) fixCommand() *cobra.Command {
	f := &fixOptions{options: o, Fix: Fix{Stderr: o.cluster.Stderr}}
	return f.command()
}

func (f *fixOptions) command() *cobra.Command {
	c := &cobra.Command{
		Use:   "fix [TYPE/NAME] (PATH | -- helm template ...)",
		Short: "Put the recommended CPU limit into Helm values, a Kustomize overlay or a manifest",
		Long: `Finds the place in your checkout that sets a container's CPU limit or request, and prints the change
as a diff. The change is verified by rendering a temporary copy. Without a workload, all findings about
the rendered workloads are handled. Nothing is committed, pushed or applied to the cluster.

Reference: https://github.com/kernel-gossip/kernel-gossip/blob/main/docs/fix.md`,
		Example: `  # Show the change to a Kustomize overlay or to plain manifests
  kubectl gossip fix deploy/web ./overlays/prod

  # Write the change to the values of a Helm release
  kubectl gossip fix deploy/web -n shop --write -- helm template web ./chart -f values-prod.yaml

  # Choose the limit yourself, in a Flux HelmRelease or an Argo CD Application
  kubectl gossip fix deploy/web --limit 750m ./web.yaml

  # Set the recommended CPU request of a container that waits for a CPU
  kubectl gossip fix deploy/web --request ./overlays/prod

  # Change one cluster through its Flux Kustomization
  kubectl gossip fix deploy/web ./clusters/prod/apps.yaml

  # Handle all findings, and describe the change for a pull request
  kubectl gossip fix ./overlays/prod --write -o markdown`,
		Args: func(c *cobra.Command, args []string) error {
			if err := cmp.Or(rejectEmptyCPU(c.Flags()), f.parseArgs(args, c.ArgsLenAtDash())); err != nil {
				return usageError(c, err)
			}
			return nil
		},
		RunE: f.connectAndRun,
	}
	f.addFlags(c)

	return c
}

func (f *fixOptions) connectAndRun(c *cobra.Command, _ []string) error {
	api, err := f.connectForFix()
	if err != nil {
		return err
	}
	ctx, stop := surviveHangup(c.Context())
	defer stop()

	f.Source.Capabilities = func() render.Capabilities {
		if api != nil {
			f.readCapabilities() // adds to f.capabilities
		}
		return f.capabilities
	}

	err = f.run(ctx, api, c.OutOrStdout())
	if err != nil && ctx.Err() != nil {
		return errors.New("interrupted")
	}
	return err
}

func (f *fixOptions) addFlags(c *cobra.Command) {
	flags := c.Flags()
	flags.StringVarP(&f.Container, "container", "c", "", "Container name. Required with your own value if the workload has several containers.")
	flags.StringVar(&f.limitText, "limit", "", "CPU limit to use instead of the recommended limit, such as 750m or 2. Needs neither the operator nor a cluster.")
	flags.StringVar(&f.requestText, "request", "", "Change the CPU request instead of the limit. A value such as 400m needs neither the operator nor a cluster.")
	flags.Lookup("request").NoOptDefVal = recommendedRequest
	flags.BoolVar(&f.keepRequest, "keep-request", true, "Raise only the limit, so that the new pods need no more room. A Guaranteed pod becomes Burstable.")
	flags.BoolVar(&f.NoKeepRequest, "no-keep-request", false, "Also raise a request that equals or follows the limit, so that a Guaranteed pod stays Guaranteed. The nodes are not checked for room.")
	c.MarkFlagsMutuallyExclusive("keep-request", "no-keep-request")
	flags.BoolVar(&f.Write, "write", false, "Apply the change to the files.")
	flags.BoolVar(&f.Shared, "shared", false, "Change the value where it is set, even in a base or a values file that other environments use.")
	flags.StringVar(&f.Source.File, "file", "", "The only file that may change, such as one of several values files.")
	flags.BoolVar(&f.AllowDrift, "allow-drift", false, "Edit the files even if the rendered resources differ from those in the cluster.")
	flags.StringSliceVar(&f.capabilities.APIVersions, "api-versions", nil, "API versions for a release's chart, in addition to those of the cluster, such as monitoring.coreos.com/v1.")
	flags.StringVar(&f.capabilities.KubeVersion, "kube-version", "", "Kubernetes version for a release's chart. The default is the version of the cluster.")
	flags.StringVar(&f.Source.Chart, "chart", "", "Chart to render instead of the chart of the HelmRelease or Application: a directory, an archive or a Helm reference.")
	flags.StringVar(&f.Source.Release, "release", "", "Name of the HelmRelease, Application or Flux Kustomization, if several may have the workload.")
	flags.VarP(choice(&f.Format, "diff", "markdown"), "output", "o", "Output format: diff, or markdown for the description of a pull request.")
}

func (f *fixOptions) run(ctx context.Context, api client.Client, out io.Writer) error {
	f.Namespace = f.cluster.Namespace
	f.OnlyNamespace = f.kubectl.Context.Namespace
	f.AllNamespaces = f.all
	f.NoDryRun = f.cluster.NoDryRun
	f.Selection = f.selection()
	return f.Run(ctx, api, out)
}

// parseArgs reads [TYPE/NAME] PATH or [TYPE/NAME] -- COMMAND. The argument dash is the index of
// COMMAND in args, or -1 if there is no command.
func (f *fixOptions) parseArgs(args []string, dash int) error {
	const needsSource = "fix needs a directory, a manifest, or a command such as: -- helm template web ./chart -f values.yaml"
	args, dash = f.takeRequest(args, dash)

	hasDash := dash >= 0
	switch {
	case hasDash && dash < len(args):
		f.Source.Command = args[dash:]
		args = args[:dash]
	case hasDash || len(args) == 0:
		return errors.New(needsSource)
	default:
		f.Source.Path = args[len(args)-1]
		args = args[:len(args)-1]
	}

	if len(args) > 0 {
		// Accept both "deployment/web" and "deployment web", but not a path such as "./chart".
		parts := strings.Split(strings.Join(args, "/"), "/")
		if len(parts) != 2 || slices.Contains(parts, "") || strings.HasPrefix(parts[0], ".") {
			return fmt.Errorf("%.80q is not a workload, such as deployment/web; fix takes one path or one command", strings.Join(args, " "))
		}
		f.Kind = parts[0]
		f.Name = parts[1]
	}

	return f.parseCPUFlags()
}

// parseCPUFlags reads --limit and --request, and checks that they fit the other arguments.
func (f *fixOptions) parseCPUFlags() (err error) {
	f.Limit, err = parseCPU("limit", f.limitText)
	if err != nil {
		return err
	}

	f.NoKeepRequest = f.NoKeepRequest || !f.keepRequest
	f.ForRequest = f.requestText != ""
	if f.requestText != recommendedRequest {
		f.Request, err = parseCPU("request", f.requestText)
		if err != nil {
			return err
		}
	}

	switch {
	case f.Limit != nil && f.ForRequest:
		return errors.New("--limit and --request can only be used one at a time")
	case f.NoKeepRequest && f.ForRequest:
		return errors.New("--no-keep-request and --request can only be used one at a time")
	case f.Limit != nil && f.Name == "":
		return errors.New("--limit needs a workload and a source, such as: deployment/web ./overlays/prod")
	case f.Request != nil && f.Name == "":
		return errors.New("--request with a value needs a workload and a source, such as: deployment/web ./overlays/prod")
	}

	return nil
}

// optionalClusterTimeout limits the API requests of "fix --limit", because that command must also
// work if the cluster is unreachable.
const optionalClusterTimeout = 5 * time.Second

// connectForFix returns a client. A value that the user chose needs no cluster, so a failure to connect then
// yields a nil client and no error. The failure causes a warning, unless no cluster is configured at all.
func (f *fixOptions) connectForFix() (client.Client, error) {
	if f.ByHand() && !f.kubectlFlags.Changed(clientcmd.FlagTimeout) {
		f.kubectl.Timeout = optionalClusterTimeout.String()
	}

	api, err := f.connect()
	switch {
	case err == nil:
		return api, nil
	case f.ForRequest && !f.ByHand():
		return nil, fmt.Errorf("%w\nTo choose the request yourself without a cluster, give --request a value", err)
	case !f.ByHand():
		return nil, fmt.Errorf("%w\nTo choose the limit yourself without a cluster, add --limit", err)
	}

	if _, configErr := f.clientConfig().ClientConfig(); !clientcmd.IsEmptyConfig(configErr) {
		f.Warn(fmt.Sprintf("The change is not checked against the cluster: %v.", err))
	}
	f.cluster.Namespace = f.kubectl.Context.Namespace
	return nil, nil
}

// readCapabilities adds what Helm would learn from the cluster to the flags. If the cluster is
// unreachable, a later request reports that.
func (f *fixOptions) readCapabilities() {
	config, err := f.clientConfig().ClientConfig()
	if err != nil {
		return
	}

	api, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return
	}

	version, err := api.ServerVersion()
	if err != nil {
		return
	}
	f.capabilities.KubeVersion = cmp.Or(f.capabilities.KubeVersion, version.GitVersion)

	_, lists, _ := api.ServerGroupsAndResources() // The list is useful even if an aggregated API is down.
	var versions, kinds []string
	for _, list := range lists {
		versions = append(versions, list.GroupVersion)
		for _, r := range list.APIResources {
			kinds = append(kinds, list.GroupVersion+"/"+r.Kind)
		}
	}

	slices.Sort(kinds)
	all := slices.Concat(versions, slices.Compact(kinds))
	f.capabilities.APIVersions = append(f.capabilities.APIVersions, fitCommandLine(all)...)
}

// fitCommandLine returns as many of the first API versions as Helm's command line has room for.
func fitCommandLine(apiVersions []string) []string {
	bytesLeft := 512 << 10
	if runtime.GOOS == "windows" {
		bytesLeft = 24 << 10
	}

	for i, name := range apiVersions {
		bytesLeft -= len("--api-versions= ") + len(name)
		if bytesLeft <= 0 {
			return apiVersions[:i]
		}
	}
	return apiVersions
}

// surviveHangup turns the remaining signals that would end the process into errors. The command
// then removes its temporary copy, which may hold secrets.
func surviveHangup(ctx context.Context) (context.Context, func()) {
	signals := []os.Signal{syscall.SIGQUIT, syscall.SIGABRT}
	if !signal.Ignored(syscall.SIGHUP) { // under nohup, SIGHUP must stay ignored
		signals = append(signals, syscall.SIGHUP)
	}

	ctx, stop := signal.NotifyContext(ctx, signals...)
	// The channel is never read. Subscribing makes a write to a closed stdout fail instead of ending the
	// process.
	closedPipe := make(chan os.Signal, 1)
	signal.Notify(closedPipe, syscall.SIGPIPE)
	return ctx, func() {
		signal.Stop(closedPipe)
		stop()
	}
}
