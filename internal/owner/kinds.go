package owner

import (
	"slices"
	"strings"
)

// RecurringKinds returns the kinds of workloads that run again under the same name. Only these kinds
// keep a finding or a record after their last pod has ended. Other owners, such as Jobs and the runs
// of CI systems, get a new name each time.
func RecurringKinds() []string {
	return []string{"CronJob", "DaemonSet", "Deployment", "Rollout", "StatefulSet"}
}

// RecurringKindsPattern returns a regular expression for PromQL that matches the [RecurringKinds]. It
// ignores case, because some metric stores don't preserve the case of label values.
func RecurringKindsPattern() string {
	return "(?i:" + strings.Join(RecurringKinds(), "|") + ")"
}

// IsRecurring reports whether the workload is of one of the [RecurringKinds].
func (r Ref) IsRecurring() bool {
	return slices.Contains(RecurringKinds(), CanonicalKind(r.Kind))
}

// CanonicalKind returns a well-known kind as Kubernetes spells it, such as CronJob for cronjob. It
// returns any other kind unchanged.
func CanonicalKind(kind string) string {
	for _, known := range append(RecurringKinds(), "Job", "Pod", "ReplicaSet", "ReplicationController", "StaticPod") {
		if strings.EqualFold(known, kind) {
			return known
		}
	}

	return kind
}
