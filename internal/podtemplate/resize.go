package podtemplate

import (
	"cmp"
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/version"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// Resizable is a container of a running pod, as the target of an in-place resize.
type Resizable struct {
	*change.Planner
	Pod *corev1.Pod
	// Obstacle says why the pod can't be resized, or is empty.
	Obstacle string

	dryRun DryRun
}

// ReadPod returns a container of a running pod with its constraints.
func (r *Reader) ReadPod(ctx context.Context, pod *corev1.Pod, container string) Resizable {
	cluster, err := r.readNamespacePolicies(ctx, pod.Namespace)
	target := change.Target{Spec: &pod.Spec, Container: container, Pods: admission.Pods{Replicas: 1, InPlace: true}, Cluster: cluster}
	p := Resizable{Planner: change.NewPlanner(target), Pod: pod, Obstacle: resizeObstacle(pod, container, r.serverVersion(ctx))}

	switch {
	case r.DryRuns != nil: // The dry run of a resize also checks the quota.
		p.dryRun = func(changes ...change.Change) Outcome { return r.rehearseResize(ctx, pod, changes[0]) }
	case err != nil && p.Obstacle == "":
		p.Obstacle = change.Unchecked(err)
	}

	return p
}

// ResizePermission is what the command for a resize needs. The ClusterRoles edit and admin lack it.
const ResizePermission = "get and patch pods/resize"

// rehearseResize makes the requests of kubectl patch --subresource resize, which reads the subresource first.
func (r *Reader) rehearseResize(ctx context.Context, pod *corev1.Pod, c change.Change) Outcome {
	denied := Outcome{Lacks: ResizePermission, Unchecked: NotChecked("you may not resize pods")}
	resize := r.DryRuns.SubResource("resize")
	switch {
	case isDenied(resize.Get(ctx, pod.DeepCopy(), &corev1.Pod{})):
		return denied
	case r.SkipsDryRuns:
		return skipped()
	}

	resized := pod.DeepCopy()
	resized.Spec = *c.Apply(&pod.Spec)
	err := resize.Patch(ctx, resized, client.RawPatch(types.StrategicMergePatchType, c.ResizePatch()), client.DryRunAll)
	switch {
	case isDenied(err):
		return denied
	case err != nil:
		return outcomeOf(err, ResizePermission)
	}
	return checkLimits(&resized.Spec, []change.Change{c})
}

// Resize is a checked command that resizes a pod. Without a command, the warnings say why there is none.
type Resize struct {
	Command, Effect string
	Warnings        []string
	// Referral is the only warning if it is set. See [Outcome.Referral].
	Referral string
	// Denied reports that the user may not run the command.
	Denied bool
}

// Check returns the resize for a plan of p.Planner.
func (p Resizable) Check(plan change.Plan) Resize {
	obstacle := cmp.Or(p.Obstacle, plan.Obstacle)
	if obstacle == "" && plan.PodLevel() {
		obstacle = strings.Join(plan.Notes, " ") + " Make the whole change in the pod template."
	}
	if obstacle != "" {
		return Resize{Warnings: []string{obstacle}}
	}

	outcome := p.dryRun.Check(p.Planner, plan.Change, owner.NewRef(p.Pod.Namespace, "Pod", p.Pod.Name))
	if why := cmp.Or(outcome.Rejection, outcome.Referral); why != "" {
		return Resize{Warnings: []string{why}, Referral: outcome.Referral}
	}

	how, warning := describeRestart(p.Pod, p.Container, plan.Resource)
	return Resize{
		Command:  plan.ResizeCommand(p.Pod.Namespace, p.Pod.Name),
		Effect:   plan.Summary + " " + how + " Other pods and the pod template stay unchanged.",
		Warnings: []string{warning, outcome.PermissionWarning(), outcome.Unchecked},
		Denied:   outcome.Lacks != "",
	}
}

// describeRestart says whether a resize restarts a container, and returns a warning if it
// does. A pod-level limit concerns the containers that have no limit of their own.
func describeRestart(pod *corev1.Pod, container string, name corev1.ResourceName) (how, warning string) {
	for c := range admission.Running(&pod.Spec) {
		switch {
		case !RestartsOnResize(c, name):
		case c.Name == container:
			return "The container restarts.", "Warning: the container's resizePolicy makes the resize restart it."
		case container == "" && admission.Amount(c.Resources.Limits, name) == 0:
			return "Container " + c.Name + " restarts.", "Warning: the resizePolicy of container " + c.Name + " makes the resize restart it."
		}
	}

	if container == "" {
		return "The pod is resized without a restart.", ""
	}

	return "The container is resized without a restart.", ""
}

// resizeObstacle returns why a container can't be resized in place, or "" if it can. The empty name
// stands for the pod-level resources. server is nil if the version of Kubernetes is unknown.
func resizeObstacle(pod *corev1.Pod, container string, server *version.Version) string {
	isRunning := slices.ContainsFunc(slices.Collect(admission.Running(&pod.Spec)), func(c *corev1.Container) bool { return c.Name == container })
	podLevel := pod.Spec.Resources != nil && len(pod.Spec.Resources.Limits)+len(pod.Spec.Resources.Requests) > 0
	firstRunningIndex := slices.IndexFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.State.Running != nil })

	// A kubelet reports the resources in the status only if it can resize them.
	lacksContainerResources := firstRunningIndex >= 0 && pod.Status.ContainerStatuses[firstRunningIndex].Resources == nil
	lacksPodResources := firstRunningIndex >= 0 && podLevel && pod.Status.Resources == nil

	switch {
	case server != nil && server.LessThan(version.MajorMinor(1, 33)):
		return "Kubernetes before 1.33 can't resize a running pod, so change the pod template."
	case !isRunning && container != "":
		return "Only regular containers and sidecars can be resized in place, so change the pod template."
	case admission.QOS(&pod.Spec) == corev1.PodQOSBestEffort:
		return "A pod without any requests can't be resized, so change the pod template."
	case owner.StaticHash(pod) != "":
		return "A static pod can't be resized, so change its manifest on the node."
	case podLevel && server != nil && server.LessThan(version.MajorMinor(1, 36)):
		return "The pod has pod-level resources, which prevent a resize before Kubernetes 1.36, so change the pod template."
	case lacksContainerResources || lacksPodResources:
		return "The kubelet on the pod's node can't resize this pod, so change the pod template."
	}
	return ""
}

// RestartsOnResize reports whether the resize of a resource restarts the container.
func RestartsOnResize(c *corev1.Container, name corev1.ResourceName) bool {
	return slices.Contains(c.ResizePolicy, corev1.ContainerResizePolicy{
		ResourceName:  name,
		RestartPolicy: corev1.RestartContainer,
	})
}
