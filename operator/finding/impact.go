package finding

import (
	"cmp"
	"time"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// A finding stores the exporter's verdict as its impact. It keeps the worst harm as its peak, because an exporter forgets
// that harm when it restarts.

// takeImpact stores the impact of a signal whose evidence the finding has just taken.
func takeImpact(w *v1alpha1.KernelWhisper, s event.Signal, f advice.Finding) {
	current := f.Impact
	if current == nil {
		current = harm.OfPod(w)
	}

	if s.Type == event.TypeCPUThrottle {
		raisePeak(&w.Status, current, s)
	}
	showImpact(w, harm.CurrentOrPeak(current, w.Status.Peak))
}

// endImpact applies when a signal has resolved the finding.
func endImpact(w *v1alpha1.KernelWhisper, s event.Signal) {
	if w.Status.Peak != nil {
		raisePeak(&w.Status, nil, s)
		showImpact(w, w.Status.Peak.DeepCopy())
	}
}

func showImpact(w *v1alpha1.KernelWhisper, i *v1alpha1.Impact) {
	w.Status.Impact = i
	w.Status.Columns.Impact = harm.Column(i)
}

// raisePeak ignores the exporter's peak until the finding has shown harm, because that peak can be an outlier in a fleet.
func raisePeak(st *v1alpha1.KernelWhisperStatus, current *v1alpha1.Impact, s event.Signal) {
	reported := harm.PeakOf(s.Verdict(), s.Timestamp)
	switch {
	case harm.IsHarm(current):
		reported = cmp.Or(reported, harm.EndedAt(current, s.Timestamp))
	case st.Peak == nil:
		return
	}

	if harm.CompareSize(reported, st.Peak) <= 0 {
		st.Peak = reported
		st.AtPeak = loadAtPeak(s.Verdict())
	}
}

// loadAtPeak returns nil unless the verdict, which may be nil, has that load.
func loadAtPeak(v *event.Verdict) *v1alpha1.PeakLoad {
	if v == nil || v.AtPeak == nil {
		return nil
	}

	load := v1alpha1.PeakLoad(*v.AtPeak)
	load.ThrottlePercentage = workload.Round(load.ThrottlePercentage)
	load.CPUUsageCores = workload.Round(load.CPUUsageCores)
	for _, value := range []**float64{&load.RequestsPerSecond, &load.SlowestRequestsSeconds} {
		if *value != nil {
			*value = new(workload.Round(**value))
		}
	}
	return &load
}

// expirePeak forgets harm that is a day old, or that a signal's limit or settings have made irrelevant. It must be called
// before the signal replaces the evidence.
func expirePeak(w *v1alpha1.KernelWhisper, s event.Signal, f advice.Finding) {
	peak := w.Status.Peak
	if peak == nil || s.CPU == nil || s.Source != event.SourceEBPF {
		return
	}

	e := &f.Evidence
	storedCores := ptr.Deref(w.Spec.Evidence.CPULimitCores, 0)
	wasFixed := storedCores > 0 && !harm.PeakCounts(storedCores, ptr.Deref(e.CPULimitCores, 0))
	isOld := peak.LastSeen == nil || s.Timestamp.Sub(peak.LastSeen.Time) > harm.PeakMemory
	isExcused := e.MaxDelaySeconds > 0 && !harm.IsHarm(harm.UnderSettings(peak, e.MaxDelaySeconds, e.LatencySensitive))

	if wasFixed || isOld || isExcused {
		w.Status.Peak = nil
		w.Status.AtPeak = nil
	}
}

// maxEarlyAge is the longest time for which an exporter's early reports can keep an older result.
const maxEarlyAge = 10 * time.Minute

// isPremature reports whether a restarted exporter would replace a result before it has a new one.
func isPremature(w *v1alpha1.KernelWhisper, s event.Signal) bool {
	v := s.Verdict()
	e := &w.Spec.Evidence
	hasLiveResult := w.Spec.Source == v1alpha1.SourceEBPF && w.Status.Phase == v1alpha1.Active && s.Timestamp.Sub(w.Spec.DetectedAt.Time) < maxEarlyAge
	if v == nil || !v.IsEarly || !hasLiveResult || !event.SameLimit(ptr.Deref(e.CPULimitCores, 0), ptr.Deref(s.CPU.CPULimit, 0)) {
		return false
	}

	lacksHarm := harm.Continues(w.Status.Impact) && !harm.IsHarm(harm.FromEvent(v.OfLimit))
	lacksLimit := e.RecommendedCPULimitCores != nil && s.CPU.RecommendedCPULimit == nil
	return lacksHarm || lacksLimit
}
