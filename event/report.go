package event

import (
	"hash/fnv"
	"slices"
	"time"
)

// TypeNodeReport is the type of a [Report].
const TypeNodeReport = "node_report"

// ReportInterval is how often an exporter repeats an unchanged report.
const ReportInterval = time.Minute

// LastingTypes returns the types of the problems that a [Report] covers. All other events are one-off facts.
func LastingTypes() []string {
	return []string{TypeCPUThrottle, TypeCPUStarvation, TypeMemoryPressure, TypeNetworkIssue}
}

// Report makes an array of events the whole state of a node. It is the first element of that array. The array has the
// latest event about each lasting problem, so a problem that it omits has ended.
type Report struct {
	Type string `json:"type"`
	// NodeName is empty for an exporter on the operator's own machine.
	NodeName  string    `json:"node_name,omitempty" is:"subdomain"`
	Timestamp time.Time `json:"timestamp"`
	// Unknown lists the types of problems that the exporter can't rule out, because it has just started.
	Unknown []string `json:"unknown,omitempty" is:"name" max:"16"`
	// A large node divides its containers among several reports. Part counts from 0.
	Part  uint64 `json:"part,omitempty"`
	Parts uint64 `json:"parts,omitempty"`
}

// PartOf returns the part that has the events about a container.
func PartOf(s Subject, parts uint64) uint64 {
	hash := fnv.New64a()
	_, _ = hash.Write([]byte(s.Namespace + "/" + s.Pod + "/" + s.Container))

	return hash.Sum64() % max(parts, 1)
}

// Covers reports whether the report would have an event about a problem, if that problem lasted.
func (r *Report) Covers(problem Head) bool {
	isKnown := slices.Contains(LastingTypes(), problem.Type) && !slices.Contains(r.Unknown, problem.Type)
	return isKnown && PartOf(problem.Subject(), r.Parts) == r.Part
}

// ReportedEvent is an event of a report. If Err is not nil, the event is invalid, and only its Head may be set.
type ReportedEvent struct {
	Signal
	Err error
}

// DecodeReport is like [Decode], but an invalid event does not affect the others. The report is nil if the body is
// not a report.
func DecodeReport(body []byte, now time.Time, ahead time.Duration) (*Report, []ReportedEvent, error) {
	items, isArray, err := Items(body)
	if err != nil || !isArray || !isReport(items[0]) {
		return nil, nil, err
	}

	report := &Report{}
	if err := Unmarshal(items[0], report); err != nil {
		return nil, nil, At(indexPath(0), err)
	}
	report.Timestamp = report.Timestamp.Add(-ahead)
	if err := Validate(report, now); err != nil {
		return nil, nil, At(indexPath(0), err)
	}

	events := make([]ReportedEvent, len(items)-1)
	for i, item := range items[1:] {
		e := &events[i]
		e.Signal, e.Err = decodeSignal(item, SourceEBPF, now, ahead)
		if e.Err != nil {
			e.Err = At(indexPath(i+1), e.Err)
			_ = Unmarshal(item, &e.Head) // The problem has not ended, if its container can be identified.
		}

		e.Once = true
		e.FromReport = true
	}

	return report, events, nil
}

func isReport(item []byte) bool {
	var first struct {
		Type string `json:"type"`
	}
	return Unmarshal(item, &first) == nil && first.Type == TypeNodeReport
}

// Judgment is the part of a container's [Verdict] that is about one lasting problem.
type Judgment struct {
	Impact   Impact `json:"impact"`
	Severity string `json:"severity" is:"info|warning|critical"`
	// IsLight reports that the problem stays below the exporter's threshold, and has no measured cost. A few such replicas
	// stand for all replicas of a workload.
	IsLight bool `json:"is_light,omitempty"`
}

// ShowsHarm reports whether an exporter has rated the problem above info.
func (h Head) ShowsHarm() bool { return h.Judgment != nil && h.Judgment.Severity != "info" }
