package intake

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/impact"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// This file reads the alerts of the set "workload". An alert about the CPU limit becomes a report for the
// workload's finding. The other alerts are explained like the user's own alerts.

// maxAlertContainers is the maximum number of findings that one alert can create.
const maxAlertContainers = 32

func (a *alert) isAboutLimit() bool {
	return slices.Contains([]string{"KernelGossipCPULimitHarmful", "KernelGossipCPULimitLow"}, a.Labels["alertname"])
}

// isOfWorkloadSet reports whether the alert belongs to the chart's alert set "workload", whose alerts are about
// whole workloads.
func (a *alert) isOfWorkloadSet() bool {
	others := []string{"KernelGossipWaitingForCPU", "KernelGossipDroppingConnections", "KernelGossipShortOfMemory", "KernelGossipHostTampering"}
	return a.isAboutLimit() || slices.Contains(others, a.Labels["alertname"])
}

// hasPodTemplate reports whether the alert's workload has a pod template, unlike a bare or static pod. Only such a
// workload can have a finding of its own.
func (a *alert) hasPodTemplate() bool {
	return !slices.Contains([]string{"Pod", "StaticPod"}, a.Labels["workload_kind"])
}

// limitReports returns a report for each container that an alert about the CPU limit concerns.
func (a *alert) limitReports() ([]workload.Report, error) {
	report := workload.Report{
		Namespace: a.Labels["namespace"],
		Kind:      a.Labels["workload_kind"],
		Name:      a.Labels["workload"],
		Alert:     a.Labels["alertname"],
		Finding:   v1alpha1.LimitTooLow,
		Firing:    a.Status == "firing",
		Started:   a.StartsAt,
	}
	if !report.Firing && a.Status != "resolved" {
		return nil, a.invalidStatus()
	}

	annotation := strings.TrimSpace(a.Annotations["evidence"])
	if !report.Firing || annotation == "" { // The annotations of a resolved alert are outdated.
		report.UnknownContainer = true
		return []workload.Report{report}, report.Validate()
	}

	evidence, err := parseLimitEvidence(annotation)
	if err != nil {
		return nil, &event.InvalidError{Field: "annotations.evidence", Problem: err.Error()}
	}

	var reports []workload.Report
	for _, container := range containersToReport(evidence) {
		report.Container = container
		report.Evidence = evidence[container]
		if err := report.Validate(); err != nil {
			return nil, err
		}
		reports = append(reports, report)
	}

	return reports, nil
}

// containersToReport returns the containers with a recommended limit, or all containers if there is no such limit. A container
// can be throttled without needing a higher limit, because the pod's quota applies too.
func containersToReport(evidence map[string]v1alpha1.WorkloadEvidence) []string {
	all := slices.Sorted(maps.Keys(evidence))
	tooLow := slices.DeleteFunc(slices.Clone(all), func(container string) bool { return evidence[container].NeededCPULimitCores == nil })
	if len(tooLow) == 0 {
		return all
	}

	return tooLow
}

// parseLimitEvidence parses a text such as "app/recommended=1.1 app/throttled=0.35", and returns the values by
// container. A pod-level limit has no container name. Unknown values are ignored.
func parseLimitEvidence(text string) (map[string]v1alpha1.WorkloadEvidence, error) {
	all := map[string]v1alpha1.WorkloadEvidence{}
	for field := range strings.FieldsSeq(text) {
		container, assignment, _ := strings.Cut(field, "/")
		name, number, ok := strings.Cut(assignment, "=")
		value, err := workload.Decimal(number)
		if !ok || err != nil {
			return nil, fmt.Errorf(`want values such as "app/recommended=1.1", got %.80q`, field)
		}

		e := all[container]
		switch {
		case value == nil: // The rule's query had no usable result.
		case name == "recommended", name == "step": // A step is a limit to try, which may not be enough.
			if *value <= 0 || *value > workload.MaxCores {
				return nil, fmt.Errorf("want more than 0 and at most %d cores, got %.80q", workload.MaxCores, field)
			}
			e.NeededCPULimitCores = new(workload.Round(*value))
			e.RecommendedIsStep = name == "step"
		case name == "throttled":
			if *value < 0 || *value > 1 {
				return nil, fmt.Errorf("want a share from 0 to 1, got %.80q", field)
			}
			e.ThrottlePercentage = new(workload.Round(100 * *value))
			e.PeriodSeconds = new(time.Hour.Seconds())
		default: // The value may describe harm, such as "restarted" or "requests_delayed".
			e.AlertImpact = impact.Worst(e.AlertImpact, impact.OfRule(name, *value))
		}
		all[container] = e

		if len(all) > maxAlertContainers {
			return nil, fmt.Errorf("want at most %d containers", maxAlertContainers)
		}
	}

	return all, nil
}
