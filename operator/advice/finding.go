package advice

import (
	"math"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/quota"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// Finding is the input for advice. It describes a container's problem and the evidence, in the form
// of a KernelWhisper's spec.
type Finding struct {
	v1alpha1.KernelWhisperSpec
	Namespace string
	Resolved  bool
	// LimitChange is the effect of the last CPU limit change, or nil if the report includes no
	// change.
	LimitChange *v1alpha1.LimitChange
	// AlertContainer and Unknown are copied from event.Alert.
	AlertContainer, Unknown string
}

// OfWhisper returns the Finding of a KernelWhisper, whether a user or the operator wrote it.
func OfWhisper(w *v1alpha1.KernelWhisper) Finding {
	return Finding{KernelWhisperSpec: w.Spec, Namespace: w.Namespace}
}

// Of returns the finding of a report. Its values are rounded for display.
func Of(s event.Signal) Finding {
	f := Finding{Namespace: s.Namespace, Resolved: s.Resolved, KernelWhisperSpec: v1alpha1.KernelWhisperSpec{
		SignalType: v1alpha1.SignalType(s.Type), PodName: s.PodName, ContainerName: s.ContainerName, CgroupPath: s.CgroupPath,
		Unverified: s.Unverified, Evidence: v1alpha1.Evidence{Values: s.Values},
	}}
	if s.WorkloadName != "" && s.WorkloadKind != "" {
		f.Workload = owner.NewRef(s.Namespace, s.WorkloadKind, s.WorkloadName).String()
	}
	if s.Alert != nil {
		f.AlertName, f.AlertContainer, f.Unknown = s.Alert.Name, s.Alert.Container, s.Alert.Unknown
	}
	if p := s.Process; p != nil {
		f.Evidence.Process = &v1alpha1.Process{
			Event: p.Event, Binary: p.Binary, Comm: p.Comm, PID: event.Int64(p.PID), UID: event.Int64(p.UID),
			Ancestry: slices.Clone(p.Ancestry), Detail: p.Detail,
		}
	}
	f.addContention(s.Contention)
	if s.CPU != nil {
		f.addCPU(s.CPU)
		f.Evidence.KernelInstrumented = s.EBPFDetection
	}
	return f
}

func (f *Finding) addCPU(c *event.CPU) {
	e := &f.Evidence
	e.ThrottlePercentage = round(&c.ThrottlePercentage, 2)
	e.ActualCPUCores = round(c.ActualCPUUsage, 4)
	e.ReportedCPUCores = round(c.ReportedCPUUsage, 4)
	e.ReportedPercentOfLimit = round(c.ReportedPercentOfLimit, 2)
	e.CPULimitCores = round(c.CPULimit, 4)
	e.QuotaUse = quota.FromEvent(c.QuotaUse)
	if p := c.PodLimit; p != nil {
		e.PodLimit = podLimit(p.Busiest, p.Victims)
	}
	e.RecommendedCPULimitCores = round(c.RecommendedCPULimit, 4)
	e.StartupCPULimitCores, e.RunningCPULimitCores = round(c.StartupCPULimit, 4), round(c.RunningCPULimit, 4)
	e.RecommendedIsStep, e.Starting, e.NodeCPUs = c.RecommendedIsStep, c.Starting, event.Int64(c.NodeCPUs)
	e.ThrottledSeconds = round(c.ThrottledSeconds(), 6)
	e.ThrottledIdlePercent = round(c.ThrottledIdlePercent, 2)
	e.ThrottledRequestsPercent = round(c.ThrottledRequestsPercent, 2)
	e.ThrottledRequestSeconds = round(c.ThrottledRequestSeconds, 4)
	e.RequestsWithheld, e.ThrottleDelayLowerBoundSeconds = c.RequestsWithheld, round(c.ThrottleDelayLowerBoundSeconds, 4)
	if r := c.Requests; r != nil {
		e.Requests = &v1alpha1.Requests{
			PerSecond: rounded(r.PerSecond, 2), SlowestSeconds: round(r.SlowestSeconds, 4), SlowestThrottledSeconds: round(r.SlowestThrottledSeconds, 4),
		}
	}
	e.RunqueueWaitPercent = round(c.RunqueueWaitPercent, 2)
	e.QOSClass, e.CPURequestCores, e.Sidecar = c.QOSClass, round(c.CPURequest, 4), c.Sidecar
	e.PeriodSeconds = known(c.PeriodSeconds)
	for _, r := range c.Others {
		e.Reported = append(e.Reported, Reported(r))
	}
	for _, w := range c.WhatIf {
		e.WhatIf = append(e.WhatIf, v1alpha1.WhatIf{
			LimitCores: rounded(w.LimitCores, 4), ThrottleRatio: rounded(w.ThrottleRatio, 4), Low: round(w.Low, 4), High: round(w.High, 4),
		})
	}
	p := c.Prediction
	if p == nil {
		return
	}
	e.Prediction = &v1alpha1.Prediction{
		Outcome: p.Outcome, Confidence: v1alpha1.Confidence(p.Confidence),
		Periods: int64(p.Periods), WindowSeconds: rounded(p.WindowSeconds, 1), ThrottleRatio: rounded(p.ThrottleRatio, 4),
		PeakCores: round(p.PeakCores, 4), ReadyCPUs: round(p.ReadyCPUs, 2), NextCPULimitCores: round(p.NextCPULimit, 4),
		BurstThrottleRatio: round(p.BurstRatio, 4), ThreadsThrottleRatio: round(p.ThreadsRatio, 4), Threads: event.Int64(p.Threads),
	}
	if x := p.Check; x != nil {
		f.LimitChange = &v1alpha1.LimitChange{
			ObservedAt: metav1.NewTime(x.Timestamp.UTC().Truncate(time.Second)), FromCores: rounded(x.FromCPULimit, 4), LimitCores: rounded(x.CPULimit, 4),
			BeforeRatio: rounded(x.BeforeRatio, 4), MeasuredRatio: rounded(x.Measured, 4),
			PredictedRatio: round(x.Predicted, 4), Low: round(x.Low, 4), High: round(x.High, 4),
		}
	}
}

// Reported converts the CPU usage from another source, such as Pixie, to evidence.
func Reported(r event.Reported) v1alpha1.Reported {
	return v1alpha1.Reported{
		Source: v1alpha1.Source(r.Source), CPUCores: rounded(r.Cores, 4), PeriodSeconds: known(r.PeriodSeconds),
		ObservedAt: &metav1.Time{Time: r.Observed.UTC().Truncate(time.Second)},
	}
}

// known rounds a duration in seconds. It returns nil for 0, which means unknown.
func known(seconds float64) *float64 {
	if seconds <= 0 {
		return nil
	}
	return round(&seconds, 3)
}

func rounded(v float64, digits int) float64 {
	scale := math.Pow10(digits)
	return math.Round(v*scale) / scale
}

func round(v *float64, digits int) *float64 {
	if v == nil {
		return nil
	}
	return new(rounded(*v, digits))
}
