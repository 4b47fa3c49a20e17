package plugin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/prometheus/common/version"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/plugin/output"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

// options holds the flags and arguments of all commands.
type options struct {
	kubeconfig   string
	kubectl      clientcmd.ConfigOverrides
	kubectlFlags *pflag.FlagSet
	cluster      source.Cluster
	all          bool
	output, sort string
	selector     string
	workload     []string
	container    string
	why          Question
	// prometheusService is the value of --prometheus-service, as the user typed it.
	prometheusService string
}

// rootCommand returns the root of the command tree. Without a subcommand, it lists workloads.
func (o *options) rootCommand() *cobra.Command {
	root := o.listCommand()
	root.Use = "kubectl-gossip"
	root.Annotations = map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl gossip"}
	root.Long = `Lists workloads that are throttled by their CPU limits, and recommends new limits.

If kernel-gossip is running, the plugin shows its findings. Otherwise it measures for 40 seconds with the
kubelets' counters, and estimates a limit. If you may not read the kubelets, the plugin finds Prometheus in the
cluster and reads the counters there. It never writes to the cluster.

Reference: https://github.com/kernel-gossip/kernel-gossip/blob/main/docs/kubectl-gossip.md`
	root.Example = `  # List the throttled workloads of all namespaces, worst first
  kubectl gossip -A

  # Do the same with cAdvisor's series of the last day
  kubectl gossip -A --from prometheus

  # Show whether the CPU limit of a workload is enough
  kubectl gossip show deployment/web -n shop

  # Explain why a workload was slow at 14:03
  kubectl gossip why deployment/web -n shop --at 14:03`

	root.Args = nil // makes cobra suggest a correction for a misspelled subcommand
	root.Version = version.Print("kubectl-gossip")
	root.SetVersionTemplate("{{.Version}}\n")
	root.SilenceErrors = true
	root.SilenceUsage = true
	root.SetFlagErrorFunc(usageError)
	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), ".FlagUsages ", ".FlagUsagesWrapped 120 "))

	o.addKubectlFlags(root)
	f := root.PersistentFlags()
	f.BoolVarP(&o.all, "all-namespaces", "A", false, "Look in all namespaces.")
	f.StringVar(&o.cluster.Prometheus.URL, "prometheus-url", "", "URL of Prometheus or a compatible server, such as http://localhost:9090. Used by --from prometheus, and if the kubelets can't be read.")
	f.Func("prometheus-service", "Service of Prometheus, as `NAMESPACE/NAME:PORT[/PATH]`, to query through the API server instead of --prometheus-url.", o.setPrometheusService)
	f.StringVar(&o.cluster.Prometheus.HTTPConfig, "prometheus-http-config", "", "File with a token, a CA and headers for --prometheus-url, in the format of Prometheus's http_config.")
	f.StringVar(&o.cluster.Prometheus.Cluster, "prometheus-cluster", "", "Value of the cluster label. Required if Prometheus has the series of several clusters.")
	f.StringVar(&o.cluster.Prometheus.ClusterLabel, "prometheus-cluster-label", "", `Name of the label that identifies a cluster. Defaults to any label with "cluster" in its name.`)
	f.BoolVar(&o.cluster.NoDryRun, "no-dry-run", false, "Do not check a recommended change with a server-side dry run, and mark it as unchecked. The plugin still changes nothing in the cluster.")
	f.VarP(choice(&o.output, "table", "wide", "json", "yaml", "markdown"), "output", "o", "Output format: table, wide, json, yaml or markdown.")

	root.AddCommand(o.listCommand(), o.showCommand(), o.patchCommand(), o.fixCommand(), o.whyCommand(), versionCommand(), manCommand())
	o.completeFlags(root)
	return root
}

func (o *options) setPrometheusService(text string) error {
	service, err := source.ParseService(text)
	o.cluster.Prometheus.Service = &service
	o.prometheusService = text
	return err
}

func (o *options) listCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "list",
		Short: "List throttled workloads, worst first (the default command)",
		Example: `  # List the workloads of all namespaces
  kubectl gossip list -A

  # List the workloads with the largest unused CPU requests
  kubectl gossip list -A --sort cost`,
		Args: cobra.NoArgs,
		RunE: o.runner("list"),
	}

	c.Flags().Var(choice(&o.sort, "harm", "throttling", "cost"), "sort",
		"Sort order: harm (the worst impact first), throttling, or cost (unused CPU requests).")
	o.addSourceFlags(c.Flags())
	c.Flags().StringVarP(&o.selector, "selector", "l", "", "Label selector. It selects findings by their team, such as team=payments. In a measurement, it selects pods by any label.")
	return c
}

func (o *options) showCommand() *cobra.Command {
	c := o.aboutWorkload(&cobra.Command{
		Use:   "show TYPE/NAME",
		Short: "Show a workload's main problem, and what to do about it",
		Example: `  # Show a Deployment
  kubectl gossip show deployment/web -n shop

  # Add the measurements, the predictions and the other recommendations
  kubectl gossip show deployment/web -n shop -o wide

  # Show one container, formatted for an issue or a pull request
  kubectl gossip show sts/db -c postgres -o markdown`,
		RunE: o.runner("show"),
	})

	o.addOperatorFlags(c.Flags())
	o.addSourceFlags(c.Flags())
	return c
}

func (o *options) patchCommand() *cobra.Command {
	c := o.aboutWorkload(&cobra.Command{
		Use:   "patch TYPE/NAME",
		Short: "Print the recommended change as a strategic merge patch",
		Example: `  # Save the patch, then apply it
  kubectl gossip patch deployment/web -n shop > cpu-limit.yaml
  kubectl patch deployment/web -n shop --patch-file cpu-limit.yaml`,
		RunE: o.runner("patch"),
	})

	c.SetHelpFunc(func(c *cobra.Command, args []string) {
		for _, name := range []string{"all-namespaces", "output"} { // the patch subcommand accepts these flags but ignores them
			c.Root().PersistentFlags().Lookup(name).Hidden = true
		}
		c.Root().HelpFunc()(c, args)
	})
	return c
}

func (o *options) whyCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "why TYPE/NAME",
		Short: "Explain why a workload, pod or node was slow",
		Example: `  # Explain the last five minutes
  kubectl gossip why deployment/web -n shop

  # Explain the 20 seconds that began at 14:03
  kubectl gossip why node/worker-1 --at 14:03 --for 20s`,
		Args:              o.workloadArgs,
		ValidArgsFunction: o.completeWorkloads("deployment", "statefulset", "daemonset", "cronjob", "job", "pod", "node"),
		RunE:              o.runner("why"),
	}

	f := c.Flags()
	f.StringVarP(&o.container, "container", "c", "", "Container name. Defaults to the container that was delayed most.")
	f.StringVar(&o.why.At, "at", "", "When the slowdown began: 14:03 in local time, or a timestamp pasted from an alert or a log. Defaults to five minutes ago.")
	f.Var((*durationFlag)(&o.why.Length), "for", "How long the slowdown lasted. Defaults to one minute with --at.")
	o.addOperatorFlags(f)
	return c
}

func (o *options) addOperatorFlags(f *pflag.FlagSet) {
	f.StringVar(&o.cluster.Operator.URL, "operator-url", "", "URL of the operator. By default, the plugin connects with kubectl port-forward.")
	f.StringVar(&o.cluster.Operator.HTTPConfig, "operator-http-config", "", "File with a token, a CA and headers for --operator-url, in the format of Prometheus's http_config.")
	f.StringVar(&o.cluster.Operator.Namespace, "operator-namespace", "", "Namespace of the operator. By default, the plugin searches for it, and otherwise uses kernel-gossip.")
}

func (o *options) addSourceFlags(f *pflag.FlagSet) {
	f.Var(choice(&o.cluster.From, source.FromAuto, source.FromKubelets, source.FromPrometheus), "from",
		"Source of the data: kubelets, prometheus (cAdvisor's series of the last day), or auto, which tries kernel-gossip's findings first and then the other two sources.")
	f.DurationVar(&o.cluster.Window, "window", survey.DefaultWindow, "How long to measure on the kubelets. They refresh their counters every 10 to 20 seconds.")
}

func versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:               "version",
		Short:             "Print the version of the plugin",
		Args:              cobra.NoArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(c *cobra.Command, _ []string) error {
			_, err := fmt.Fprintln(c.OutOrStdout(), c.Root().Version)
			return err
		},
	}
}

// aboutWorkload adds the workload argument and the --container flag to a command.
func (o *options) aboutWorkload(c *cobra.Command) *cobra.Command {
	c.Args = o.workloadArgs
	c.ValidArgsFunction = o.completeWorkloads("deployment", "statefulset", "daemonset", "cronjob", "job", "pod")
	c.Flags().StringVarP(&o.container, "container", "c", "", "Container name.")
	return c
}

// workloadArgs requires a workload, and stores the arguments in o.workload. source.ParseTarget checks their
// format later.
func (o *options) workloadArgs(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return usageError(c, fmt.Errorf("%s needs a workload, such as deployment/web", c.Name()))
	}
	o.workload = args
	return nil
}

// runner returns the function that connects to the cluster and runs a subcommand.
func (o *options) runner(command string) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, _ []string) error {
		api, err := o.connect()
		if err != nil {
			return err
		}
		return o.run(c.Context(), command, api, c.OutOrStdout())
	}
}

// run executes the subcommands list, show, patch and why.
func (o *options) run(ctx context.Context, command string, api client.Client, out io.Writer) error {
	store := o.cluster.Prometheus
	connectsDirectly := store.URL != "" || store.HTTPConfig != ""
	switch {
	case o.cluster.Window <= 0:
		return errors.New("--window must be positive")
	case store.Service != nil && connectsDirectly:
		return errors.New("--prometheus-service connects through the API server, so it can't be combined with --prometheus-url or --prometheus-http-config")
	case o.all && command != "why": // the operator looks for a workload in one namespace only
		o.cluster.Namespace = ""
	}

	o.cluster.API = api
	o.cluster.Operator.KubectlArgs = o.kubectlArgs()
	p := Plugin{Cluster: &o.cluster, Printer: output.NewPrinter(out, o.output)}
	p.Printer.Selection = o.selection()
	if command == "list" {
		return p.List(ctx, o.sort, o.selector)
	}

	t, err := source.ParseTarget(o.workload, o.container)
	switch {
	case err != nil:
		return err
	case command == "patch":
		return p.Patch(ctx, t)
	case command == "why":
		return p.Why(ctx, t, o.why, time.Now())
	}

	return p.Show(ctx, t)
}

func usageError(c *cobra.Command, err error) error {
	return fmt.Errorf("%w\nSee '%s --help' for usage", err, c.CommandPath())
}
