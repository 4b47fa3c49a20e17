package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/timeparse"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// question holds the flags of the why subcommand.
type question struct {
	at       string
	length   time.Duration
	operator struct{ url, httpConfig, namespace string }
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
		RunE: func(c *cobra.Command, _ []string) error {
			api, err := o.connect()
			if err != nil {
				return err
			}
			return o.explain(c.Context(), api, time.Now(), c.OutOrStdout())
		},
	}
	f := c.Flags()
	f.StringVarP(&o.container, "container", "c", "", "Container name. Defaults to the container that was delayed most.")
	f.StringVar(&o.why.at, "at", "", "When the slowdown began: 14:03 in local time, or a timestamp pasted from an alert or a log. Defaults to five minutes ago.")
	f.Var((*durationFlag)(&o.why.length), "for", "How long the slowdown lasted. Defaults to one minute with --at.")
	f.StringVar(&o.why.operator.url, "operator-url", "", "URL of the operator. By default, the plugin connects with kubectl port-forward.")
	f.StringVar(&o.why.operator.httpConfig, "operator-http-config", "", "File with a token, a CA and headers for --operator-url, in the format of Prometheus's http_config.")
	f.StringVar(&o.why.operator.namespace, "operator-namespace", "kernel-gossip", "Namespace of the operator.")
	return c
}

// span returns the time range that the flags --at and --for select.
func (q *question) span(now time.Time) (why.Span, error) {
	if q.length < 0 {
		return why.Span{}, errors.New("--for must be positive")
	}
	if q.at == "" {
		return why.Span{Start: now.Add(-cmp.Or(q.length, 5*time.Minute)), End: now}, nil
	}
	start, end, err := timeparse.Range(q.at, now)
	switch {
	case errors.Is(err, timeparse.ErrFormat):
		return why.Span{}, fmt.Errorf("--at %.80q is %w: want 14:03, 2026-03-01 14:03 or 2026-03-01T14:03:00Z", q.at, err)
	case err != nil:
		return why.Span{}, fmt.Errorf("--at %.80q: %w", q.at, err)
	case end.IsZero() || q.length > 0:
		end = start.Add(cmp.Or(q.length, time.Minute))
	}
	return why.Span{Start: start, End: end}, nil
}

// explain runs the why subcommand. If the operator has no record of the time range, explain uses
// the records that are stored in findings.
func (o *options) explain(ctx context.Context, api client.Reader, now time.Time, out io.Writer) error {
	kind, name, ok := strings.Cut(strings.Join(o.workload, "/"), "/")
	if !ok || name == "" || strings.Contains(name, "/") {
		return fmt.Errorf("%.80q: expected a kind and a name, such as deployment/web", strings.Join(o.workload, " "))
	}
	span, err := o.why.span(now)
	if err != nil {
		return err
	}
	q := why.Question{Span: span, Namespace: o.namespace, Kind: strings.ToLower(kind), Name: name, Container: o.container}
	for _, known := range []string{"deployment", "statefulset", "daemonset", "cronjob", "job", "rollout", "pod", "node"} {
		if isKind(known, kind) {
			q.Kind = known
		}
	}
	a, err := o.ask(ctx, q)
	if q.Kind != "node" && (err != nil || a.KnownSeconds == 0) {
		kept, keptErr := fromFindings(ctx, api, q)
		switch {
		case keptErr == nil && kept != nil:
			a, err = *kept, nil
		case err != nil:
			return fmt.Errorf("%w. No finding has a recording of that time either", err)
		}
	}
	if err != nil {
		return err
	}
	o.advise(ctx, api, &a)
	if o.structured() {
		return o.writeData(out, a)
	}
	return writeAnswer(out, &a, q, now.Location(), o.output == "markdown")
}

// advise replaces the CPU limit that the answer recommends. It uses the workload's recommendation
// instead, which is based on a week of data from all replicas.
func (o *options) advise(ctx context.Context, api client.Reader, a *why.Answer) {
	i := slices.IndexFunc(a.Recommendations, v1alpha1.Recommendation.SetsCPULimit)
	if i < 0 {
		return
	}
	all, err := read(ctx, api, a.Namespace)
	if err != nil {
		return // keep the limit that was recommended for the single pod
	}
	container := a.Container
	if a.PodLimit != nil {
		container = ""
	}
	for _, w := range all {
		ofPod := w.PodLimit != nil && w.Kind == "Pod" && w.Name == a.Pod // The pod's finding has the only value for a pod-level limit.
		if a.Workload != w.name() && !ofPod || w.Container != container {
			continue
		}
		if r := w.advice(); r != nil && r.Action != advice.DecreaseCPULimits && w.SetTo != "" {
			a.Recommendations[i] = *r
		} else if n := len(w.Changes); n > 0 && w.Changes[n-1].ObservedAt.After(a.Start) && raises(w.Changes[n-1]) {
			// The pod ran with the old limit, and a rollout has since replaced it. Remove the
			// advice, because advice based on the old limit could lower the current limit.
			a.Recommendations = slices.Delete(a.Recommendations, i, i+1)
			a.Summary += " Since then, " + workload.Summary(w.Changes[n-1]) + "."
			return
		}
	}
}

// raises reports whether a change raises or removes a limit.
func raises(c v1alpha1.WorkloadChange) bool { return c.LimitCores == 0 || c.LimitCores > c.FromCores }

// fromFindings answers the question from the records that are stored in the pods' findings. It
// returns nil if no finding has such a record.
func fromFindings(ctx context.Context, api client.Reader, q why.Question) (*why.Answer, error) {
	list := &v1alpha1.KernelWhisperList{}
	if err := api.List(ctx, list, client.InNamespace(q.Namespace)); err != nil {
		return nil, fmt.Errorf("listing KernelWhispers: %w", err)
	}
	var best *why.Answer
	for i := range list.Items {
		w := &list.Items[i]
		asked := q.Kind == "pod" && w.Spec.PodName == q.Name || strings.EqualFold(w.Spec.Workload, q.Kind+"/"+q.Name)
		if w.Spec.Recording == nil || !asked {
			continue
		}
		r := why.Kept(w)
		pod := []event.Record{r}
		if q.Container != "" && q.Container != limit.WholePod {
			r.Containers = slices.DeleteFunc(slices.Clone(r.Containers), func(c event.ContainerRecord) bool { return c.ContainerName != q.Container })
		}
		a := why.Explain(r, pod, q.Span, func(namespace string) bool { return namespace == q.Namespace })
		if a.KnownSeconds > 0 && (best == nil || a.Lost()*a.RunningSeconds > best.Lost()*best.RunningSeconds) {
			best = &a
		}
	}
	return best, nil
}
