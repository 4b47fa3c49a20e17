package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/internal/survey"
)

// The values of --from.
const (
	fromAuto       = "auto"
	fromKubelets   = "kubelets"
	fromPrometheus = "prometheus"
)

// manyNodes is the number of nodes above which the plugin prints a notice before it starts
// measuring.
const manyNodes = 200

// surveyOptions holds the flags for measuring with cAdvisor's counters.
type surveyOptions struct {
	from, selector string
	window         time.Duration
	timeout        time.Duration // the value of --request-timeout, or 0
	// notInstalled reports that the plugin looked for findings, and the cluster lacks the CRDs.
	notInstalled bool
}

func (s *surveyOptions) addFlags(f *pflag.FlagSet) {
	f.Var(choice(&s.from, fromAuto, fromKubelets, fromPrometheus), "from",
		"Source of the data: kubelets, prometheus (cAdvisor's series at --prometheus-url), or auto, which tries kernel-gossip's findings first and then the other two sources.")
	f.DurationVar(&s.window, "window", survey.DefaultWindow, "How long to measure on the kubelets. They refresh their counters every 10 to 20 seconds.")
}

func (o *options) checkSurveyFlags() error {
	switch {
	case o.survey.window <= 0:
		return errors.New("--window must be positive")
	case o.survey.from == fromPrometheus && o.prometheus.url == "":
		return errors.New("--from prometheus needs --prometheus-url")
	}
	return nil
}

// surveyResult is the outcome of measuring some containers.
type surveyResult struct {
	rows   []*survey.Row
	source string // fromKubelets or fromPrometheus; empty if there was nothing to measure
	nodes  int    // how many kubelets responded
	failed []survey.NodeError
}

// listSurvey uses cAdvisor's counters to list the throttled workloads.
func (o *options) listSurvey(ctx context.Context, api client.Reader, out io.Writer) error {
	if o.sort == "cost" {
		return errors.New("--sort cost needs kernel-gossip's findings, because cAdvisor's counters do not show which CPU request is enough")
	}
	selector, err := labels.Parse(o.survey.selector)
	if err != nil {
		return fmt.Errorf("--selector: %w", err)
	}
	stop := o.showProgress(func(time.Duration) string { return "Listing pods" })
	containers, err := survey.ListContainers(ctx, api, o.namespace, selector)
	stop()
	if err == nil && o.survey.from == fromPrometheus {
		containers = append(containers, o.idleCronJobs(ctx, api, selector, containers)...)
	}
	if err == nil && len(containers) == 0 {
		err = o.checkNamespace(ctx, api)
	}
	if err != nil {
		return err
	}
	result, err := o.measure(ctx, containers, false)
	if err != nil {
		return err
	}
	result.rows = slices.DeleteFunc(result.rows, func(r *survey.Row) bool { return r.Replicas[0].Pod == "" && r.Verdict == survey.Unknown })
	if o.sort == "throttling" {
		slices.SortStableFunc(result.rows, func(a, b *survey.Row) int { return cmp.Compare(value(b.Share), value(a.Share)) })
	}
	return o.writeSurvey(out, result)
}

// idleCronJobs returns the containers of the CronJobs that are between two runs.
func (o *options) idleCronJobs(ctx context.Context, api client.Reader, selector labels.Selector, running []*survey.Container) []*survey.Container {
	idle, err := survey.IdleCronJobs(ctx, api, o.namespace, selector, running)
	if err != nil && ctx.Err() == nil {
		fmt.Fprintln(o.stderr, "warning: CronJobs without a running pod are left out:", printable.Line(err.Error()))
	}
	return idle
}

// measure reads the counters from the kubelets, or from Prometheus if no kubelet can be read. The
// result contains the rows even if there is an error.
func (o *options) measure(ctx context.Context, containers []*survey.Container, quick bool) (result surveyResult, err error) {
	defer func() {
		survey.AddNodes(ctx, o.get, containers)
		result.rows = survey.Rows(containers)
	}()
	if o.survey.from != fromPrometheus || !slices.ContainsFunc(containers, func(c *survey.Container) bool { return c.Limit > 0 }) {
		nodes := len(survey.Nodes(containers))
		result.failed, err = o.measureKubelets(ctx, containers, nodes, quick)
		if result.nodes = nodes - len(result.failed); result.nodes > 0 {
			result.source = fromKubelets
		}
		if err == nil || ctx.Err() != nil || o.survey.from == fromKubelets || o.prometheus.url == "" {
			return result, err
		}
	}
	return surveyResult{source: fromPrometheus}, o.measurePrometheus(ctx, containers)
}

func (o *options) measurePrometheus(ctx context.Context, containers []*survey.Container) error {
	api, err := o.connectPrometheus()
	if err != nil {
		return err
	}
	defer o.showProgress(func(time.Duration) string { return "Querying Prometheus" })()
	now := time.Now()
	cluster, err := api.CAdvisorMatchers(ctx, survey.PeriodsMetric, o.prometheus.cluster, now)
	if err != nil {
		return o.prometheusError(err)
	}
	return (&survey.Prometheus{Client: api, Cluster: cluster, Namespace: o.namespace}).Measure(ctx, containers, now)
}

func (o *options) measureKubelets(ctx context.Context, containers []*survey.Container, nodes int, quick bool) ([]survey.NodeError, error) {
	if nodes > manyNodes {
		fmt.Fprintf(o.stderr, "Reading the kubelets of %d nodes twice, %d at a time, through the API server. Each response can be several megabytes long, "+
			"so this may take minutes.\nTo read fewer nodes, press Ctrl-C and add --namespace or --selector, or use --from prometheus.\n", nodes, survey.Concurrency)
	}
	kubelets := &survey.Kubelets{Get: o.get, Window: o.survey.window, Timeout: o.survey.timeout, SkipIfNeverThrottled: quick}
	defer o.showProgress(func(elapsed time.Duration) string {
		status := fmt.Sprintf("Measuring on %s: %d of %d readings done", count(nodes, "node"), kubelets.Requests(), 2*nodes)
		if left := (o.survey.window - elapsed).Round(time.Second); left > 0 {
			status += fmt.Sprintf(", %s left", left)
		}
		return status
	})()
	return kubelets.Measure(ctx, containers)
}

// Survey holds the JSON fields of a workload that was measured with cAdvisor's counters.
type Survey struct {
	// Source is kubelets or prometheus. It is empty if there was nothing to measure.
	Source  string `json:"source,omitempty"`
	Verdict string `json:"verdict"`

	UsageCores                   *float64 `json:"cpuUsageCores,omitempty"` // the average of the replicas
	ThrottlePercentageSinceStart *float64 `json:"throttlePercentageSinceStart,omitempty"`
	// RestartCount is set if the container is in a crash loop, or restarted during the measurement.
	RestartCount *int `json:"restartCount,omitempty"`
	// ThrottlingIsLowerBound reports that only the pod's cgroup has counters.
	ThrottlingIsLowerBound bool `json:"throttlingIsLowerBound,omitempty"`
	ShortHistory           bool `json:"shortHistory,omitempty"`

	// EstimatedLimitCores is a limit to try. An estimate is not a recommendation, so it never
	// appears in SetTo.
	EstimatedLimitCores *float64 `json:"estimatedCPULimitCores,omitempty"`
	// EstimateIsStep reports that the estimate was capped, so it may be too low.
	EstimateIsStep          bool `json:"estimateIsStep,omitempty"`
	EstimateIncludesStartup bool `json:"estimateIncludesStartup,omitempty"`
	EstimateIsSinceStart    bool `json:"estimateIsSinceStart,omitempty"`
	// EstimateObstacles lists what stands in the way of setting the estimate.
	EstimateObstacles []string `json:"estimateObstacles,omitempty"`
	// LimitLowerBoundCores is a limit that is known to be too low. It is set if the container is
	// throttled but the counters are not sufficient for an estimate.
	LimitLowerBoundCores *float64 `json:"cpuLimitLowerBoundCores,omitempty"`

	Pods  []SurveyedPod `json:"pods,omitempty"`
	Notes []string      `json:"notes,omitempty"`

	row *survey.Row
}

// SurveyedPod holds the counters of one replica, or the reason why they are missing.
type SurveyedPod struct {
	Name        string         `json:"name"`
	Node        string         `json:"node,omitempty"`
	Counters    *survey.Counts `json:"counters,omitempty"`
	NotMeasured survey.Problem `json:"notMeasured,omitempty"`
}

// workloads converts survey rows to Workloads, which every output format can print.
func (s surveyResult) workloads(rows []*survey.Row) []*Workload {
	percentage := func(share *float64) *float64 {
		if share == nil {
			return nil
		}
		return new(100 * *share)
	}
	ifSet := func(cores float64) *float64 {
		if cores == 0 {
			return nil
		}
		return &cores
	}
	all := make([]*Workload, 0, len(rows))
	for _, r := range rows {
		w := &Workload{
			Namespace: r.Namespace, Kind: r.Workload.Kind, Name: r.Workload.Name, Container: r.Container,
			ThrottlePercentage: percentage(r.Share), LimitCores: ifSet(r.Limit), RequestCores: ifSet(r.Request),
			Survey: &Survey{Source: s.source, Verdict: r.Verdict.String(), UsageCores: r.Usage, ThrottlePercentageSinceStart: percentage(r.LifetimeShare), row: r},
		}
		w.ThrottlingIsLowerBound, w.ShortHistory = r.PodOnly, r.ShortHistory
		if r.Restarting {
			w.RestartCount = &r.Restarts
		}
		if r.Estimate != nil {
			w.EstimatedLimitCores, w.EstimateIsStep, w.EstimateIncludesStartup = &r.Estimate.Cores, r.Estimate.Step, r.DuringStartup
			w.EstimateIsSinceStart, w.EstimateObstacles = r.SinceStart, obstacles(r.Caveats)
		} else if r.Verdict.Listed() && r.Verdict != survey.ThrottledEarlier {
			w.LimitLowerBoundCores = &r.Limit
		}
		w.Replicas = new(0.0)
		for _, c := range r.Replicas {
			switch {
			case c.Pod != "":
				*w.Replicas++
				w.Pods = append(w.Pods, SurveyedPod{Name: c.Pod, Node: c.Node, Counters: c.Recent, NotMeasured: c.Problem})
			case c.Recent != nil: // a container of a pod template has only the counts of an earlier pod
				w.Pods = append(w.Pods, SurveyedPod{Name: c.Recent.EarlierPod, Counters: c.Recent})
			}
		}
		all = append(all, w)
	}
	return all
}

// obstacles returns the names that appear in the JSON output.
func obstacles(c survey.Caveats) (names []string) {
	for name, applies := range map[string]bool{"RequestEqualsLimit": c.RequestEqualsLimit, "AbovePodLimit": c.AbovePodLimit, "AboveNode": c.AboveNode} {
		if applies {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
