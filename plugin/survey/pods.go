package survey

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

const (
	// pageSize is the number of pods per list request. It limits the memory that full pod objects
	// take.
	pageSize = 500
	// crashLoopTime is how long a container must run before the kubelet resets its back-off.
	crashLoopTime = 10 * time.Minute
)

// ListContainers returns the containers of all pods that have not terminated. An empty namespace
// selects all namespaces.
func ListContainers(ctx context.Context, api client.Reader, namespace string, selector labels.Selector) ([]*Container, error) {
	var all []*Container
	for next := ""; ; {
		page := &corev1.PodList{}
		err := api.List(ctx, page, &client.ListOptions{
			Namespace:     namespace,
			LabelSelector: selector,
			Limit:         pageSize,
			Continue:      next,
		})

		switch {
		case apierrors.IsForbidden(err) && namespace == "":
			return nil, &PermissionError{"list pods", "look in all namespaces", "select your namespace with --namespace"}
		case apierrors.IsForbidden(err):
			return nil, &PermissionError{"list pods", "read the CPU limits in namespace " + namespace, "select another namespace with --namespace"}
		case err != nil:
			return nil, fmt.Errorf("listing pods: %w", err)
		}

		for i := range page.Items {
			p := &page.Items[i]
			hasTerminated := p.Status.Phase == corev1.PodSucceeded || p.Status.Phase == corev1.PodFailed
			if p.DeletionTimestamp == nil && !hasTerminated {
				all = append(all, ContainersOf(p)...)
			}
		}

		next = page.Continue
		if next == "" {
			return all, nil
		}
	}
}

// IdleCronJobs returns the containers of the CronJobs that have no pod among the given containers.
func IdleCronJobs(ctx context.Context, api client.Reader, namespace string, selector labels.Selector, running []*Container) ([]*Container, error) {
	var list batchv1.CronJobList
	switch err := api.List(ctx, &list, client.InNamespace(namespace)); {
	case apierrors.IsForbidden(err):
		return nil, &PermissionError{Permission: "list cronjobs", Purpose: "find them"}
	case err != nil:
		return nil, fmt.Errorf("listing CronJobs: %w", err)
	}

	var all []*Container
	for i := range list.Items {
		job := &list.Items[i]
		workload := owner.Workload{Name: job.Name, Kind: "CronJob"}
		template := &job.Spec.JobTemplate.Spec.Template
		runs := slices.ContainsFunc(running, func(c *Container) bool { return c.Workload == workload && c.Namespace == job.Namespace })
		if runs || !selector.Matches(labels.Set(template.Labels)) {
			continue
		}

		spec := admission.Cluster{}.Default(&template.Spec) // a missing request defaults to the limit
		spec.NodeName = ""
		run := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: job.Namespace},
			Spec:       *spec,
			Status:     corev1.PodStatus{QOSClass: admission.QOS(spec)},
		}

		for _, c := range keepLimited(ContainersOf(run)) {
			c.Workload = workload
			all = append(all, c)
		}
	}

	return all, nil
}

// ContainersOf returns a pod's containers and sidecars. If the pod has a pod-level CPU limit, a
// single entry named [WholePod] replaces all containers that have no container-level limit.
func ContainersOf(p *corev1.Pod) []*Container {
	shared := &pod{
		uid:            cmp.Or(owner.StaticHash(p), string(p.UID)),
		created:        p.CreationTimestamp.Time,
		onWindows:      runsOnWindows(p),
		onLostNode:     isOnLostNode(p),
		alwaysRestarts: cmp.Or(p.Spec.RestartPolicy, corev1.RestartPolicyAlways) == corev1.RestartPolicyAlways,
	}

	if controller := metav1.GetControllerOfNoCopy(p); controller != nil {
		shared.controller = owner.Workload{Name: controller.Name, Kind: controller.Kind}
	}

	statuses := map[string]*corev1.ContainerStatus{}
	for _, s := range slices.Concat(p.Status.ContainerStatuses, p.Status.InitContainerStatuses) {
		statuses[s.Name] = &s
	}

	specs := slices.Clone(p.Spec.Containers)
	for _, c := range p.Spec.InitContainers {
		if ptr.Deref(c.RestartPolicy, "") == corev1.ContainerRestartPolicyAlways { // a sidecar
			specs = append(specs, c)
		} else {
			shared.noteInitContainer(statuses[c.Name])
		}
	}

	base := Container{
		Namespace: p.Namespace,
		Pod:       p.Name,
		Node:      p.Spec.NodeName,
		Workload:  owner.Of(p),
		pod:       shared,
		running:   p.Status.Phase == corev1.PodRunning,
	}

	whole := new(base)
	whole.Name = WholePod
	whole.started = cmp.Or(p.Status.StartTime, &p.CreationTimestamp).Time
	whole.setResources(p.Spec.Resources)
	whole.resizedAt = findLastResize(p, WholePod)
	whole.isPodSum = whole.Limit == 0 // without a pod-level limit, addMember adds up the containers' limits
	shared.whole = whole

	for _, spec := range specs {
		c := new(base)
		c.Name = spec.Name
		c.resizedAt = findLastResize(p, spec.Name)
		c.setResources(&spec.Resources)
		if s := statuses[spec.Name]; s != nil {
			c.setStatus(s)
		}
		shared.addMember(c)
	}

	all := slices.Clone(shared.members)
	if whole.isPodSum {
		return all
	}

	return append(keepLimited(all), whole)
}

// noteInitContainer records when an init container ended. The status may be nil.
func (p *pod) noteInitContainer(status *corev1.ContainerStatus) {
	p.hasInit = true
	if status == nil {
		return
	}

	if end := status.State.Terminated; end != nil && end.ExitCode == 0 {
		p.initialized = end.FinishedAt.Time
	} else {
		p.initialized = time.Now().AddDate(1, 0, 0) // still initializing, so use a time after any measurement
	}
}

// addMember adds a container to the pod, and updates the entry for the pod's own cgroup.
func (p *pod) addMember(c *Container) {
	p.members = append(p.members, c)

	switch whole := p.whole; {
	case whole.isPodSum:
		whole.Limit += c.Limit
		whole.Request += c.Request
		if c.resizedAt.After(whole.resizedAt) {
			whole.resizedAt = c.resizedAt
		}
	case c.Limit == 0: // The container inherits the pod-level limit.
		c.resizedAt = whole.resizedAt
		whole.restarts += c.restarts
		whole.restarting = whole.restarting || c.restarting
	}
}

// limit returns the pod-level CPU limit, or 0.
func (p *pod) limit() float64 {
	if p.whole.isPodSum {
		return 0
	}
	return p.whole.Limit
}

// cgroups returns the pod's containers, and the entry for the pod's own cgroup.
func (p *pod) cgroups() []*Container { return append(slices.Clone(p.members), p.whole) }

// findLastResize returns when the CPU limit of a container, or of [WholePod], was last resized in
// place. A pod records that only in its managed fields.
func findLastResize(p *corev1.Pod, name string) (at time.Time) {
	for _, entry := range p.ManagedFields {
		isLaterResize := entry.Subresource == "resize" && entry.Time != nil && entry.Time.After(at)
		if isLaterResize && mayOwnCPULimit(entry, name) {
			at = entry.Time.Time
		}
	}

	return at
}

// mayOwnCPULimit reports whether an entry has the CPU limit of a container or of [WholePod], or is unreadable.
func mayOwnCPULimit(entry metav1.ManagedFieldsEntry, name string) bool {
	type resources struct {
		Resources struct {
			Limits struct {
				CPU *struct{} `json:"f:cpu"`
			} `json:"f:limits"`
		} `json:"f:resources"`
	}

	var fields struct {
		Spec struct {
			resources
			Containers     map[string]resources `json:"f:containers"`
			InitContainers map[string]resources `json:"f:initContainers"`
		} `json:"f:spec"`
	}

	if entry.FieldsV1 == nil || json.Unmarshal(entry.FieldsV1.GetRawBytes(), &fields) != nil {
		return true
	}

	key := fmt.Sprintf(`k:{"name":%q}`, name)
	changed := cmp.Or(fields.Spec.Containers[key], fields.Spec.InitContainers[key])
	if name == WholePod {
		changed = fields.Spec.resources
	}

	return changed.Resources.Limits.CPU != nil
}

func (c *Container) setResources(r *corev1.ResourceRequirements) {
	if r != nil {
		c.Limit = float64(r.Limits.Cpu().MilliValue()) / 1000
		c.Request = float64(r.Requests.Cpu().MilliValue()) / 1000
	}
}

func (c *Container) setStatus(s *corev1.ContainerStatus) {
	_, c.id, _ = strings.Cut(s.ContainerID, "://") // as in containerd://ID
	c.running = s.State.Running != nil
	if c.running {
		c.started = s.State.Running.StartedAt.Time
	}

	c.restarts = int(s.RestartCount)
	isBackingOff := s.State.Waiting != nil && s.State.Waiting.Reason == "CrashLoopBackOff"
	last := s.LastTerminationState.Terminated
	ranBriefly := last != nil && last.FinishedAt.Sub(last.StartedAt.Time) < crashLoopTime
	crashedRecently := ranBriefly && time.Since(last.FinishedAt.Time) < crashLoopTime
	c.restarting = isBackingOff || crashedRecently

	if c.Limit > 0 && s.Resources != nil && !s.Resources.Limits.Cpu().IsZero() {
		c.setResources(s.Resources) // use the status, because the spec may hold a resize that is not applied yet
	}
}

// Owners returns the objects that the container belongs to: its workload, its pod's direct owner, and its pod.
func (c *Container) Owners() []owner.Workload {
	return []owner.Workload{c.Workload, c.pod.controller, {Name: c.Pod, Kind: "Pod"}}
}

// keepLimited returns the containers that have a CPU limit.
func keepLimited(all []*Container) []*Container {
	return slices.DeleteFunc(slices.Clone(all), func(c *Container) bool { return c.Limit == 0 })
}

// withPodSums adds an entry for each pod that has several containers, all with a limit. The pod's
// quota is then the sum of those limits. That entry is measured if only the pod has counters.
func withPodSums(all []*Container) []*Container {
	all = slices.Clone(all)
	seen := map[*pod]bool{}
	for _, c := range all {
		p := c.pod
		if p == nil || seen[p] {
			continue
		}

		allHaveLimits := len(keepLimited(p.members)) == len(p.members)
		if p.whole.isPodSum && len(p.members) > 1 && allHaveLimits {
			p.whole.Workload = c.Workload
			seen[p] = true
			all = append(all, p.whole)
		}
	}

	return all
}
