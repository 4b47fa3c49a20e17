// Package workload recommends CPU limits for workloads, such as Deployments. It uses the metrics of
// all replicas, which the operator queries from Prometheus or receives with alerts. The package
// does no I/O, and equal reports result in equal objects.
package workload

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// These are the names of the alerts about workloads.
const (
	AlertTooLow  = "KernelGossipWorkloadLimitTooLow"
	AlertTooHigh = "KernelGossipWorkloadLimitTooHigh"
	AlertUntold  = "KernelGossipWorkloadLimitUntold"
	// AlertChanged fires for some time after a limit change, and reports the throttling since the
	// change.
	AlertChanged = "KernelGossipWorkloadLimitChanged"
)

// Report holds the data about a container of a workload, from a Prometheus query or from an alert.
type Report struct {
	// Container is empty if the report is about the pod-level limit.
	Namespace, Kind, Name, Container string
	// Finding is empty if the report only has the throttling since the last change of the limit.
	Finding v1alpha1.Finding
	event.Sender
	// Measured is true if the report is based on metrics that the operator queried, and false for
	// an alert.
	Measured bool
	// FromPods is true if the report is based on the findings of the workload's pods. Measured is then
	// false.
	FromPods bool
	// Alert is the name of a latency alert, or of an alert of the set "workload". Several such alerts can fire for a container,
	// and their evidence may be empty. Alert is empty for the classic alerts, which replace each other.
	Alert string
	// UnknownContainer is true if such an alert does not say which container it is about.
	UnknownContainer bool
	// Confidence replaces the confidence of the recommended limit, unless it is empty.
	Confidence v1alpha1.Confidence
	Firing     bool
	Started    time.Time
	Evidence   v1alpha1.WorkloadEvidence
	// StopSeconds is the mean throttled time per throttled period since the last limit change. It
	// is nil if that time is unknown.
	StopSeconds *float64
	// Interim is true if the throttling was measured too soon after a limit change to be final.
	Interim bool
	// NoLimit is true if the container is known to have no CPU limit.
	NoLimit bool
}

// Ref returns the workload that the report is about.
func (r Report) Ref() owner.Ref { return owner.NewRef(r.Namespace, r.Kind, r.Name) }

// Decode converts an alert to a Report. The result ours is false if the alert is not about a
// workload's limit. An error identifies the invalid label or annotation.
func Decode(labels, annotations map[string]string, firing bool, started time.Time) (r Report, ours bool, err error) {
	findingByAlert := map[string]v1alpha1.Finding{
		AlertTooLow:  v1alpha1.LimitTooLow,
		AlertTooHigh: v1alpha1.LimitTooHigh,
		AlertUntold:  v1alpha1.LimitUntold,
		AlertChanged: "",
	}

	finding, ours := findingByAlert[labels["alertname"]]
	if !ours {
		return Report{}, false, nil
	}

	r = Report{
		Namespace: labels["namespace"],
		Kind:      owner.CanonicalKind(labels["workload_kind"]),
		Name:      labels["workload"],
		Container: labels["container"],
		Finding:   finding,
		Firing:    firing,
		Started:   started,
	}

	if err := r.Validate(); err != nil {
		return r, true, err
	}
	if firing { // The annotations of a resolved alert are outdated.
		r.Evidence, err = parseEvidence(annotations)
		r.Evidence.RecommendedIsStep = finding == v1alpha1.LimitUntold // The alert does not show whether its limit is enough.
	}

	return r, true, err
}

// Validate checks the names in the report. An error identifies the alert label with the invalid
// value.
func (r Report) Validate() error {
	labels := []struct {
		label, value string
		check        func(string) []string
	}{
		{"namespace", r.Namespace, validation.IsDNS1123Label},
		{"workload", r.Name, validation.IsDNS1123Subdomain},
		{"container", r.Container, checkContainerName},
		{"workload_kind", strings.ToLower(r.Kind), checkKind},
	}

	for _, l := range labels {
		if problems := l.check(l.value); len(problems) > 0 {
			return fmt.Errorf("labels.%s: %.40q is not valid: %s", l.label, l.value, problems[0])
		}
	}

	return nil
}

// checkContainerName returns the problems of a name. An empty name stands for the pod-level limit.
func checkContainerName(name string) []string {
	if name == "" {
		return nil
	}
	return validation.IsDNS1123Label(name)
}

// checkKind returns the problems of a workload's kind, which must be in lower case.
func checkKind(kind string) []string {
	alphanumeric := strings.Trim(kind, "abcdefghijklmnopqrstuvwxyz0123456789") == ""
	if kind == "" || len(kind) > validation.DNS1123LabelMaxLength || !alphanumeric {
		return []string{"want a kind, e.g. Deployment"}
	}
	return nil
}

// The highest valid values.
const (
	MaxCores = 8192
	MaxBytes = 1 << 50

	maxCurve = 32
)

// FromReplicas is a value of NeededCPULimitSource. It means that the needed limit is the highest
// limit that the exporters recommend for any replica.
const FromReplicas = verdict.FromReplicas

// parseEvidence reads the annotations of an alert. The rules of earlier releases send all annotations.
// The current rules send only some, because the operator queries the other values.
func parseEvidence(annotations map[string]string) (v1alpha1.WorkloadEvidence, error) {
	e := v1alpha1.WorkloadEvidence{}
	var replicas, periods *float64
	fields := []struct {
		name string
		to   **float64
		max  float64
	}{
		{"throttle_percentage", &e.ThrottlePercentage, 100},
		{"budget_percentage", &e.BudgetPercentage, 100},
		{"worst_throttle_percentage", &e.WorstThrottlePercentage, 100},
		{"period_seconds", &e.PeriodSeconds, math.MaxInt32},
		{"observed_hours", &e.ObservedHours, math.MaxInt32},
		{"limit_cores", &e.CPULimitCores, MaxCores},
		{"needed_limit_cores", &e.NeededCPULimitCores, MaxCores},
		{"needed_limit_low_cores", &e.NeededCPULimitLowCores, MaxCores},
		{"needed_limit_high_cores", &e.NeededCPULimitHighCores, MaxCores},
		{"next_limit_cores", &e.NextCPULimitCores, MaxCores},
		{"request_cores", &e.CPURequestCores, MaxCores},
		{"needed_request_cores", &e.NeededCPURequestCores, MaxCores},
		{"memory_limit_bytes", &e.MemoryLimitBytes, MaxBytes},
		{"needed_memory_limit_bytes", &e.NeededMemoryLimitBytes, MaxBytes},
		{"memory_request_bytes", &e.MemoryRequestBytes, MaxBytes},
		{"needed_memory_request_bytes", &e.NeededMemoryRequestBytes, MaxBytes},
		{"replicas", &replicas, math.MaxInt32},
		{"needed_limit_periods", &periods, math.MaxInt64},
	}

	for _, f := range fields {
		v, err := parseNumber(annotations[f.name], f.max)
		if err != nil {
			return e, fmt.Errorf("annotations.%s: %w", f.name, err)
		}
		*f.to = v
	}

	hasLimit := e.CPULimitCores != nil || e.NeededCPULimitCores != nil || e.NextCPULimitCores != nil
	if e.ThrottlePercentage == nil && !hasLimit {
		return e, fmt.Errorf("annotations.throttle_percentage: is required unless the alert has a limit, as a number from 0 to 100")
	}
	if replicas != nil {
		e.Replicas = new(int64(*replicas))
	}
	if pod := annotations["worst_pod"]; len(validation.IsDNS1123Subdomain(pod)) == 0 {
		e.WorstPod = pod
	}
	if annotations["needed_limit_source"] == FromReplicas {
		e.NeededCPULimitSource = FromReplicas
	}

	e.WeekCovered = annotations["week_covered"] == "1"
	var err error
	e.Curve, err = parseCurve(annotations["curve"])
	if err != nil {
		return e, err
	}
	if periods != nil && e.NeededCPULimitLowCores == nil && e.NeededCPULimitHighCores == nil {
		e.NeededCPULimitLowCores, e.NeededCPULimitHighCores = Likely(e, *periods)
	}

	return e, nil
}

// Decimal parses a number in an annotation. It returns nil for an empty string, "<no value>", NaN
// and Inf, which alert templates produce if a query has no usable result.
func Decimal(text string) (*float64, error) {
	text = strings.TrimSpace(text)
	if text == "" || text == "<no value>" {
		return nil, nil
	}

	f, err := strconv.ParseFloat(text, 64)
	if err == nil && (math.IsNaN(f) || math.IsInf(f, 0)) {
		return nil, nil
	}
	// ParseFloat also accepts hexadecimal numbers, so check the characters too.
	if err != nil || strings.Trim(text, "0123456789.+-eE") != "" {
		return nil, fmt.Errorf("want a plain decimal number, got %.40q", text)
	}

	return &f, nil
}

// parseNumber parses a number between 0 and the given maximum, and rounds it to four decimal places.
func parseNumber(text string, most float64) (*float64, error) {
	f, err := Decimal(text)
	if f == nil {
		return nil, err
	}
	percentageOvershoots := most == 100 && *f > 100 && *f < 101
	if percentageOvershoots {
		*f = 100 // Each rate() extrapolates separately, so a ratio can slightly exceed 100%.
	}
	if *f < 0 || *f > most {
		return nil, fmt.Errorf("must be between 0 and %g, got %g", most, *f)
	}
	return new(Round(*f)), nil
}

// Round rounds a value to four decimal places, which is the precision of stored objects.
func Round(f float64) float64 { return math.Round(f*1e4) / 1e4 }

// parseCurve parses points of the form "0.5=19.2 1.2=1". The first point means that 19.2% of periods are
// throttled at 0.5 cores.
func parseCurve(text string) ([]v1alpha1.CurvePoint, error) {
	var points []v1alpha1.CurvePoint
	for _, field := range strings.Fields(text) {
		coresText, percentText, _ := strings.Cut(field, "=")
		cores, coresErr := parseNumber(coresText, MaxCores)
		percent, percentErr := parseNumber(percentText, 100)
		if coresErr != nil || percentErr != nil {
			return nil, fmt.Errorf(`annotations.curve: want points such as "0.5=19.2" separated by spaces, got %.40q`, field)
		}
		if cores != nil && percent != nil && len(points) < maxCurve {
			points = append(points, v1alpha1.CurvePoint{LimitCores: *cores, ThrottlePercentage: *percent})
		}
	}

	return points, nil
}
