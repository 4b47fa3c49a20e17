package source

import (
	"fmt"
	"maps"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

// Result is the outcome of measuring some containers.
type Result struct {
	Rows   []*survey.Row
	Source string // FromKubelets or FromPrometheus; empty if there was nothing to measure
	Nodes  int    // how many kubelets responded
	Store  string // identifies the store, if Source is FromPrometheus
	failed []survey.NodeError

	hoursWithData int // if Source is FromPrometheus
}

// DescribeGaps returns a sentence if the store returned only a part of the last day.
func (s Result) DescribeGaps() []string {
	if s.hoursWithData == 0 || s.hoursWithData == survey.HistoryHours {
		return nil
	}

	return []string{fmt.Sprintf("The store returned data about these pods in only %d of the last %d hours.", s.hoursWithData, survey.HistoryHours)}
}

// Survey holds the JSON fields of a workload that was measured with cAdvisor's counters.
type Survey struct {
	// Source is kubelets or prometheus. It is empty if there was nothing to measure.
	Source  string `json:"source,omitempty"`
	Verdict string `json:"verdict"`

	ThrottlePercentageSinceStart *float64 `json:"throttlePercentageSinceStart,omitempty"`
	// RestartCount is set if the container is in a crash loop, or restarted during the measurement.
	RestartCount *int `json:"restartCount,omitempty"`
	// ThrottlingIsLowerBound reports that only the pod's cgroup has counters.
	ThrottlingIsLowerBound bool `json:"throttlingIsLowerBound,omitempty"`
	ShortHistory           bool `json:"shortHistory,omitempty"`

	// EstimatedLimitCores is a limit to try. An estimate is not a recommendation, so it never
	// appears in SetTo.
	EstimatedLimitCores *float64 `json:"estimatedCPULimitCores,omitempty"`
	// EstimateIsStep reports that the estimate was capped, so it may be too low.
	EstimateIsStep          bool `json:"estimateIsStep,omitempty"`
	EstimateIncludesStartup bool `json:"estimateIncludesStartup,omitempty"`
	EstimateIsSinceStart    bool `json:"estimateIsSinceStart,omitempty"`
	// EstimateObstacles lists what stands in the way of setting the estimate.
	EstimateObstacles []string `json:"estimateObstacles,omitempty"`
	// LimitLowerBoundCores is a limit that is known to be too low. It is set if the container is
	// throttled but the counters are not sufficient for an estimate.
	LimitLowerBoundCores *float64 `json:"cpuLimitLowerBoundCores,omitempty"`

	Pods  []SurveyedPod `json:"pods,omitempty"`
	Notes []string      `json:"notes,omitempty"`

	Row   *survey.Row `json:"-"`
	Store string      `json:"-"`
}

// SurveyedPod holds the counters of one replica, or the reason why they are missing.
type SurveyedPod struct {
	Name        string         `json:"name"`
	Node        string         `json:"node,omitempty"`
	Counters    *survey.Counts `json:"counters,omitempty"`
	NotMeasured survey.Problem `json:"notMeasured,omitempty"`
}

// Workloads converts survey rows to Workloads, which every output format can print.
func (s Result) Workloads(rows []*survey.Row) []*Workload {
	all := make([]*Workload, 0, len(rows))
	for _, r := range rows {
		all = append(all, s.convertRow(r))
	}
	return all
}

// convertRow returns the measurements, the estimate and the pods of a row as a Workload.
func (s Result) convertRow(r *survey.Row) *Workload {
	w := &Workload{
		Summary: summary.Summary{
			Namespace:          r.Namespace,
			Kind:               r.Workload.Kind,
			Name:               r.Workload.Name,
			Container:          r.Container,
			ThrottlePercentage: percentage(r.Share),
			UsageCores:         r.Usage,
			LimitCores:         nilIfZero(r.Limit),
			RequestCores:       nilIfZero(r.Request),
		},
		Survey: &Survey{
			Source:                       s.Source,
			Verdict:                      r.Verdict.String(),
			ThrottlePercentageSinceStart: percentage(r.LifetimeShare),
			Row:                          r,
			Store:                        s.Store,
		},
	}

	w.ThrottlingIsLowerBound = r.PodOnly
	w.ShortHistory = r.ShortHistory
	w.CheaperFixes = r.CheaperFixes()
	if r.Restarting {
		w.RestartCount = &r.Restarts
	}
	if r.Estimate != nil {
		w.EstimatedLimitCores = &r.Estimate.Cores
		w.EstimateIsStep = r.Estimate.Step
		w.EstimateIncludesStartup = r.DuringStartup
		w.EstimateIsSinceStart = r.SinceStart
		w.EstimateObstacles = obstacleNames(r.Caveats)
	} else if r.Verdict.Listed() && r.Verdict != survey.ThrottledEarlier {
		w.LimitLowerBoundCores = &r.Limit
	}

	w.Replicas = new(0.0)
	for _, c := range r.Replicas {
		switch {
		case c.Pod != "":
			*w.Replicas++
			w.Pods = append(w.Pods, SurveyedPod{Name: c.Pod, Node: c.Node, Counters: c.Recent, NotMeasured: c.Problem})
		case c.Recent != nil: // a container of a pod template has only the counts of an earlier pod
			w.Pods = append(w.Pods, SurveyedPod{Name: c.Recent.EarlierPod, Counters: c.Recent})
		}
	}

	return w
}

func percentage(share *float64) *float64 {
	if share == nil {
		return nil
	}
	return new(100 * *share)
}

func nilIfZero(cores float64) *float64 {
	if cores == 0 {
		return nil
	}
	return &cores
}

// obstacleNames returns the names that appear in the JSON output.
func obstacleNames(c survey.Caveats) (names []string) {
	if c.AboveNode {
		names = append(names, "AboveNode")
	}
	if c.AbovePodLimit {
		names = append(names, "AbovePodLimit")
	}
	if c.RequestEqualsLimit {
		names = append(names, "RequestEqualsLimit")
	}
	return names
}

// groupUnmeasured returns the containers that were not measured, by reason.
func (s Result) groupUnmeasured() map[survey.Problem][]*survey.Container {
	byProblem := map[survey.Problem][]*survey.Container{}
	for _, r := range s.Rows {
		for _, c := range r.Replicas {
			isPodTemplate := c.Pod == "" // A workload without pods has nothing to measure.
			if c.Problem != "" && !isPodTemplate && !rowExplainsProblem(r, c) {
				byProblem[c.Problem] = append(byProblem[c.Problem], c)
			}
		}
	}

	return byProblem
}

// rowExplainsProblem reports whether a container's row already says why its measurement is
// incomplete. A listed row mentions restarts, but restarts do not explain an unreachable node.
func rowExplainsProblem(r *survey.Row, c *survey.Container) bool {
	mentionsRestarts := r.Restarting && c.Verdict().Listed()

	return mentionsRestarts && c.Problem != survey.NodeUnreachable
}

// SummarizeProblems is like Problems, but returns one sentence with the most frequent reason. It
// returns "" if all containers were measured.
func (s Result) SummarizeProblems() string {
	byProblem := s.groupUnmeasured()
	var main survey.Problem
	total := 0
	for _, problem := range slices.Sorted(maps.Keys(byProblem)) {
		total += len(byProblem[problem])
		if len(byProblem[problem]) > len(byProblem[main]) {
			main = problem
		}
	}

	switch len(byProblem) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("Could not measure %s because %s.", printable.Count(total, "container"), main.Reason())
	}
	return fmt.Sprintf("Could not measure %d containers, %d of them because %s.", total, len(byProblem[main]), main.Reason())
}

// Problems returns a sentence for each reason why containers were not measured.
func (s Result) Problems() (lines []string) {
	byProblem := s.groupUnmeasured()
	for _, problem := range slices.Sorted(maps.Keys(byProblem)) {
		var names []string
		for _, c := range byProblem[problem] {
			affectsWholeNode := problem == survey.NodeUnreachable || problem == survey.Forbidden
			if affectsWholeNode {
				names = append(names, c.Node)
			} else {
				names = append(names, fmt.Sprintf("%s/%s (%s)", c.Namespace, c.Pod, c.Name))
			}
		}
		slices.Sort(names)
		names = slices.Compact(names)

		count := printable.Count(len(byProblem[problem]), "container")
		line := fmt.Sprintf("Could not measure %s because %s: %s.", count, problem.Reason(), printable.Examples(names))
		i := slices.IndexFunc(s.failed, func(n survey.NodeError) bool { return n.Node == names[0] })
		if i >= 0 && problem == survey.NodeUnreachable {
			line += fmt.Sprintf(" The error for %s: %.200s.", names[0], s.failed[i].Err)
		}
		lines = append(lines, line)
	}

	return lines
}

// ExporterAdds returns sentences that explain what installing the exporter would add to an
// estimate.
func ExporterAdds() []string {
	return []string{
		"The kernel-gossip exporter measures every CPU period, so it also detects short peaks that an estimate misses, and limits that are too high.",
		"It also predicts the effect of a new limit, and shows the latency that throttling adds. See https://github.com/kernel-gossip/kernel-gossip",
	}
}

// HasEstimate reports whether the counters give a limit to try, or a lower bound for it.
func (s *Survey) HasEstimate() bool {
	return s.EstimatedLimitCores != nil || s.LimitLowerBoundCores != nil
}
