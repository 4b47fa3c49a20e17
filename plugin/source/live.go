package source

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/version"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// live holds the resources that a container has now. The zero value means that they are unknown.
type live struct {
	// written is what a command would overwrite: the resources in the pod template with their defaults, or those
	// of a bare pod. It is nil if it is unknown.
	written *corev1.ResourceRequirements
	// overridden reports that a webhook or an autoscaler replaces the written CPU limit in the pods.
	overridden bool
	// running has the CPU limit of each running pod in cores, or 0 for a pod without a limit.
	running []float64
	// limitRange names the LimitRange whose default is the CPU limit.
	limitRange string
	deleted    bool
	// stuck reports that the written CPU limit has reached no running pod.
	stuck bool
	// workload is the zero value for a bare pod.
	workload podtemplate.Workload
}

func (l live) isUnknown() bool { return l.written == nil && len(l.running) == 0 && !l.deleted }

// LiveReader reads the current resources of containers. It is safe for concurrent use.
type LiveReader struct {
	api       client.Client
	templates *podtemplate.Reader
}

// NewLiveReader returns a reader that caches the objects that workloads share.
func NewLiveReader(api client.Client) LiveReader {
	templates := podtemplate.NewReader(api, slog.New(slog.DiscardHandler))
	templates.DryRuns = api
	return LiveReader{api, templates}
}

// LiveReader returns a reader that follows c.NoDryRun.
func (c *Cluster) LiveReader() LiveReader {
	r := NewLiveReader(c.API)
	r.templates.SkipsDryRuns = c.NoDryRun
	if c.Get != nil {
		r.templates.ReadVersion = c.readVersion
	}
	return r
}

func (c *Cluster) readVersion(ctx context.Context) (string, error) {
	body, err := c.Get(ctx, "/version")
	if err != nil {
		return "", err
	}
	defer body.Close()

	var info version.Info
	err = json.NewDecoder(body).Decode(&info)
	return info.GitVersion, err
}

// read returns a container's resources. The empty container name stands for the pod-level resources.
func (r LiveReader) read(ctx context.Context, ref owner.Ref, container string, replicas int64) live {
	id := change.Workload{Kind: owner.CanonicalKind(ref.Kind), Namespace: ref.Namespace, Name: ref.Name}
	if IsKind("Pod", ref.Kind) {
		return r.readPod(ctx, id, container)
	}

	w, err := r.templates.Read(ctx, id, container, replicas)
	l := live{deleted: errors.Is(err, podtemplate.ErrGone), workload: w}
	if err != nil {
		l.workload.Unknown = err
	}
	for _, p := range w.Replicas.Pods {
		if !p.Ended {
			l.running = append(l.running, p.LimitCores)
		}
	}
	if w.Target == nil {
		return l
	}

	l.written = admission.ResourcesOf(w.Target.Cluster.Default(w.Target.Spec), container)
	l.limitRange = findDefaultingRange(w.Target)
	if mayLackDefault := w.Unknown != nil && l.writtenCores() == 0; mayLackDefault {
		l.written = nil
	}

	started := slices.DeleteFunc(slices.Clone(w.Replicas.Pods), func(p podtemplate.Pod) bool { return p.Pending || p.Ended })
	hasWrittenLimit := func(p podtemplate.Pod) bool { return event.SameLimit(p.LimitCores, l.writtenCores()) }
	rollsOut := id.Kind == "Deployment" || id.Kind == "StatefulSet" || id.Kind == "DaemonSet"
	l.stuck = rollsOut && w.Replicas.Complete && len(w.Replicas.Pods) > 0 && !slices.ContainsFunc(started, hasWrittenLimit)

	byWebhook := slices.ContainsFunc(w.Drift.Overridden, func(d admission.Difference) bool { return d.Resource == corev1.ResourceCPU && d.Limit })
	byAutoscaler := slices.ContainsFunc(w.Vertical, func(v podtemplate.VerticalAutoscaler) bool { return v.Resource == corev1.ResourceCPU && v.Limits })
	l.overridden = byWebhook || byAutoscaler

	return l
}

func (r LiveReader) readPod(ctx context.Context, id change.Workload, container string) live {
	var pod corev1.Pod
	if err := r.api.Get(ctx, client.ObjectKey{Namespace: id.Namespace, Name: id.Name}, &pod); err != nil {
		return live{deleted: apierrors.IsNotFound(err)}
	}

	return live{written: admission.ResourcesOf(&pod.Spec, container), running: []float64{podtemplate.CPULimitOf(&pod, container)}}
}

// findDefaultingRange returns the LimitRange that gives a container its CPU limit, or "".
func findDefaultingRange(t *change.Target) string {
	if c := admission.Container(t.Spec, t.Container); c == nil || !c.Resources.Limits.Cpu().IsZero() {
		return ""
	}

	for _, r := range t.Cluster.LimitRanges {
		if r.Type == corev1.LimitTypeContainer && !r.Default.Cpu().IsZero() {
			return r.By
		}
	}
	return ""
}

// writtenCores returns the written CPU limit, or 0 if there is none or it is unknown.
func (l live) writtenCores() float64 {
	if l.written == nil {
		return 0
	}
	return coresOf(*l.written.Limits.Cpu())
}

func coresOf(q resource.Quantity) float64 { return float64(q.MilliValue()) / 1000 }

// runningCores returns the lowest CPU limit of the running pods, or 0 if no pod has a limit.
func (l live) runningCores() float64 {
	limited := slices.DeleteFunc(slices.Clone(l.running), func(cores float64) bool { return cores == 0 })
	if len(limited) == 0 {
		return 0
	}
	return slices.Min(limited)
}

// isLoweredBy reports whether a recommendation would lower a limit or a request that it is meant to raise.
func (l live) isLoweredBy(r v1alpha1.Recommendation) bool {
	value, err := resource.ParseQuantity(r.SuggestedValue)
	if err != nil {
		return false
	}

	switch r.Action {
	case advice.IncreaseCPULimits, advice.RaiseAndRemeasure:
		current := l.runningCores()
		if !l.overridden || r.Command != "" {
			current = max(current, l.writtenCores())
		}
		isUnlimited := current == 0 && len(l.running) > 0
		return isUnlimited || current > coresOf(value)
	case advice.RaiseCPURequest:
		return l.written != nil && l.written.Requests.Cpu().Cmp(value) > 0
	case advice.IncreaseMemoryLimits, workload.SetMemoryLimits:
		return l.written != nil && l.written.Limits.Memory().Cmp(value) > 0
	}
	return false
}
