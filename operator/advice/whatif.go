package advice

import (
	"encoding/json"
	"fmt"
	"math"
	"path"
	"regexp"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// farLess is the ratio between the current and a sufficient limit from which the limit is far too high.
const farLess = 1.5

// raise suggests a higher limit: the what-if model's prediction or, if demand is unknown, a
// limit at which to measure again. Without the model the limit follows from the throttle data.
func raise(f Finding, v view) (Recommendation, bool) {
	e, p := &f.Evidence, f.Evidence.Prediction
	if p != nil && p.Outcome == event.OutcomePredicted && e.RecommendedCPULimitCores != nil {
		return predicted(f, IncreaseCPULimits), v.limit == nil || *e.RecommendedCPULimitCores > *v.limit
	}
	r, ok := increase(e, v)
	if p != nil && p.Outcome == event.OutcomeSaturated && p.NextCPULimitCores != nil {
		r, ok = Recommendation{Action: RaiseAndRemeasure, SuggestedValue: Quantity(*p.NextCPULimitCores), Confidence: Medium}, true
		r.Reason = fmt.Sprintf("Enough for the threads that wait in %s of periods now. Less may be, too: a day at this limit shows it.", percent(p.ThrottleRatio))
	}
	r.Command = resizeCommand(f, r.SuggestedValue)
	return r, ok
}

// ForReplicas returns the recommendations for a throttled pod, with the higher CPU limit that is recommended
// for its workload or for another replica in place of its own.
func ForReplicas(f Finding, shared Recommendation) []Recommendation {
	all := For(f).Recommendations
	if own := v1alpha1.ForCPULimit(all); own != nil && own.SuggestedValue == shared.SuggestedValue {
		return all
	}
	return slices.Insert(slices.DeleteFunc(all, Recommendation.SetsCPULimit), 0, Recommendation{
		Action: shared.Action, SuggestedValue: shared.SuggestedValue, Confidence: shared.Confidence, Command: resizeCommand(f, shared.SuggestedValue),
		Reason: "The limit for all replicas of " + f.Workload + ". It covers the one that needs most.",
	})
}

// decrease suggests a lower limit if the current one is far too high.
func decrease(f Finding, v view) (Recommendation, bool) {
	e, p := &f.Evidence, f.Evidence.Prediction
	if p == nil || p.Outcome != event.OutcomePredicted || e.RecommendedCPULimitCores == nil || v.limit == nil || *e.RecommendedCPULimitCores*farLess > *v.limit {
		return Recommendation{}, false
	}
	r := predicted(f, DecreaseCPULimits)
	return r, r.Predicted != nil
}

// atRecommended returns the prediction for the recommended limit, or nil.
func atRecommended(e *v1alpha1.Evidence) *v1alpha1.WhatIf {
	limit := *e.RecommendedCPULimitCores
	for i := range e.WhatIf {
		if math.Abs(e.WhatIf[i].LimitCores-limit) <= 0.01*limit {
			return &e.WhatIf[i]
		}
	}
	return nil
}

// predicted recommends the model's limit. It compares the measured share of throttled periods with the
// prediction for that limit.
func predicted(f Finding, action string) Recommendation {
	e, p := &f.Evidence, f.Evidence.Prediction
	r := Recommendation{Action: action, SuggestedValue: Quantity(*e.RecommendedCPULimitCores), Confidence: p.Confidence}
	r.Command = resizeCommand(f, r.SuggestedValue)
	r.Reason = fmt.Sprintf("Throttled in %s of %d periods at the present limit", percent(p.ThrottleRatio), p.Periods)
	if e.CPULimitCores != nil {
		r.Reason += fmt.Sprintf(" of %.2f cores", *e.CPULimitCores)
	}
	w := atRecommended(e)
	if w == nil {
		r.Reason += fmt.Sprintf("; %s is the smallest limit that is expected to be enough.", r.SuggestedValue)
		return r
	}
	r.Predicted = &Predicted{BeforeRatio: p.ThrottleRatio, AfterRatio: w.ThrottleRatio, Low: w.Low, High: w.High}
	r.Reason += fmt.Sprintf("; %s are predicted at %s", percent(w.ThrottleRatio), r.SuggestedValue)
	if w.Low != nil && w.High != nil {
		r.Reason += fmt.Sprintf(" (likely %s to %s)", percent(*w.Low), percent(*w.High))
	}
	r.Reason += "."
	return r
}

// changed describes the effect of the last change of the limit compared with its prediction.
func changed(c *v1alpha1.LimitChange) []string {
	if c == nil {
		return nil
	}
	line := fmt.Sprintf("The limit went from %.2f to %.2f cores: %s of periods throttled before, %s after", c.FromCores, c.LimitCores, percent(c.BeforeRatio), percent(c.MeasuredRatio))
	if c.FromCores == 0 {
		line = fmt.Sprintf("A limit of %.2f cores was set where there was none: %s of periods are throttled", c.LimitCores, percent(c.MeasuredRatio))
	}
	if c.PredictedRatio != nil {
		line += fmt.Sprintf("; %s were predicted", percent(*c.PredictedRatio))
		if c.Low != nil && c.High != nil {
			line += fmt.Sprintf(", likely %s to %s", percent(*c.Low), percent(*c.High))
		}
	}
	return []string{line}
}

// Resources are the values that the API server validates a new CPU limit against.
type Resources struct {
	Guaranteed   bool  // the pod's QoS class, which must not change
	RequestMilli int64 // CPU request in millicores
	Sidecar      bool  // an init container with restartPolicy Always
}

// ResizePatch returns a patch that sets a container's CPU limit, in millicores: a strategic
// merge patch for the pod's subresource resize (KEP-1287). It also sets the request if that must
// equal the limit for the pod to stay Guaranteed, or would exceed it.
func ResizePatch(container string, milli int64, r Resources) map[string]any {
	limits := map[string]string{"cpu": fmt.Sprintf("%dm", milli)}
	var requests map[string]string
	if r.Guaranteed || r.RequestMilli > milli {
		requests = limits
	}
	return map[string]any{"spec": ContainerPatch(container, r.Sidecar, limits, requests)}
}

// ContainerPatch returns the pod's spec in a patch of a container's resources.
func ContainerPatch(container string, sidecar bool, limits, requests map[string]string) map[string]any {
	resources := map[string]any{"limits": limits}
	if len(requests) > 0 {
		resources["requests"] = requests
	}
	list := "containers"
	if sidecar {
		list = "initContainers"
	}
	return map[string]any{list: []any{map[string]any{"name": container, "resources": resources}}}
}

// resizeCommand returns a command that sets the limit in place, or "" if it is not known to be
// accepted. Names are validated, so they need no quoting in a shell.
func resizeCommand(f Finding, value string) string {
	var milli int64
	if _, err := fmt.Sscanf(value, "%dm", &milli); err != nil {
		return ""
	}
	if f.CgroupPath != "" {
		return quotaCommand(f.CgroupPath, milli)
	}
	e := &f.Evidence
	lower := e.CPULimitCores == nil || float64(milli) < 1000*(*e.CPULimitCores)
	if f.ContainerName == "" || e.QOSClass == "" || lower && e.CPURequestCores == nil {
		return ""
	}
	r := Resources{Guaranteed: e.QOSClass == "Guaranteed", Sidecar: e.Sidecar}
	if e.CPURequestCores != nil {
		r.RequestMilli = int64(math.Round(1000 * *e.CPURequestCores))
	}
	patch, err := json.Marshal(ResizePatch(f.ContainerName, milli, r))
	if err != nil {
		return ""
	}
	return fmt.Sprintf("kubectl patch pod %s --namespace %s --subresource resize --patch '%s'", f.PodName, f.Namespace, patch)
}

// quotaCommand returns the command for a unit of the host's systemd whose name needs no quoting in a
// shell. Such a unit lies in slices alone: below anything else are the units of a container or of a
// user, and the host may have others of the same name.
func quotaCommand(cgroup string, milli int64) string {
	if !regexp.MustCompile(`^/([A-Za-z0-9:_.@-]+\.slice/)*[A-Za-z0-9:_.@][A-Za-z0-9:_.@-]*\.(service|slice|scope)$`).MatchString(cgroup) {
		return ""
	}
	return fmt.Sprintf("systemctl set-property %s CPUQuota=%d%%", path.Base(cgroup), (milli+9)/10)
}

func percent(ratio float64) string { return fmt.Sprintf("%.1f%%", 100*ratio) }
