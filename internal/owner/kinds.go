package owner

import (
	"slices"
	"strings"
)

// traits say how the pods of a kind of workload behave. A kind that is not well known has none.
type traits struct {
	// service kinds keep their pods running.
	service bool
	// batch kinds run their pods to completion, so throttling and waiting only make them take longer.
	batch bool
	// recurring kinds run again under the same name. Only these kinds keep a finding or a record after
	// their last pod has ended.
	recurring bool
}

type knownKind struct {
	name string
	traits
}

// knownKinds is the table that the programs, the rules and the dashboards share.
func knownKinds() [13]knownKind { // an array, because the exporter calls this for every sample of a container
	return [...]knownKind{
		{"CronJob", traits{batch: true, recurring: true}},
		{"DaemonSet", traits{service: true, recurring: true}},
		{"Deployment", traits{service: true, recurring: true}},
		{"EphemeralRunner", traits{batch: true}}, // GitHub Actions
		{"Job", traits{batch: true}},
		{"Pod", traits{}},
		{"ReplicaSet", traits{service: true}},
		{"ReplicationController", traits{service: true}},
		{"Rollout", traits{service: true, recurring: true}}, // Argo Rollouts
		{"StatefulSet", traits{service: true, recurring: true}},
		{"StaticPod", traits{service: true}},
		{"TaskRun", traits{batch: true}},  // Tekton
		{"Workflow", traits{batch: true}}, // Argo Workflows
	}
}

// findKind ignores case. An unknown kind keeps its spelling.
func findKind(name string) knownKind {
	all := knownKinds()
	if i := slices.IndexFunc(all[:], func(k knownKind) bool { return strings.EqualFold(k.name, name) }); i >= 0 {
		return all[i]
	}
	return knownKind{name: name}
}

// CanonicalKind returns a well-known kind as Kubernetes spells it, such as CronJob for cronjob. It
// returns any other kind unchanged.
func CanonicalKind(kind string) string { return findKind(kind).name }

// IsBatch reports whether the workload's pods are known to run to completion.
func (r Ref) IsBatch() bool { return findKind(r.Kind).batch }

// IsService reports whether the workload's pods are known to keep running.
func (r Ref) IsService() bool { return findKind(r.Kind).service }

// MayWait reports whether waiting for a CPU only makes the workload run longer. Bare pods and custom
// kinds are often batch work, but a pod of any kind is a service if it serves requests. The alert
func (r Ref) MayWait(isServer bool) bool { return !r.IsService() && !isServer }

// IsRecurring reports whether the workload is known to run again under the same name.
func (r Ref) IsRecurring() bool { return findKind(r.Kind).recurring }

// HasOwnAnnotations reports whether the annotations about delays are read from the workload's object. Other workloads,
// such as bare pods, batch work and custom kinds, have only their namespace's annotations.
func (r Ref) HasOwnAnnotations() bool { return r.IsService() && r.IsRecurring() }

// HasOwnBudget reports whether the throttle budget and the team are read from the workload's object. Other workloads have
// only those of their namespace.
func (r Ref) HasOwnBudget() bool { return r.IsRecurring() || CanonicalKind(r.Kind) == "Job" }

// APIVersion returns the API version of a kind, or "" if kernel-gossip's Helm chart grants no
// permission to read that kind.
func APIVersion(kind string) string {
	switch kind {
	case "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet":
		return "apps/v1"
	case "Job", "CronJob":
		return "batch/v1"
	case "Rollout":
		return "argoproj.io/v1alpha1"
	}

	return ""
}

// joinKinds returns a regular expression for the kinds whose traits meet a condition.
func joinKinds(matches func(traits) bool) string {
	var names []string
	for _, k := range knownKinds() {
		if matches(k.traits) {
			names = append(names, k.name)
		}
	}
	return strings.Join(names, "|")
}

// RecurringKindsPattern returns [Ref.IsRecurring] as a regular expression for PromQL. It ignores case,
// because some metric stores don't preserve the case of label values.
func RecurringKindsPattern() string {
	return "(?i:" + joinKinds(func(t traits) bool { return t.recurring }) + ")"
}
