package event

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"time"
)

// Source is the endpoint that received a signal.
type Source string

// These are the sources. SourceManual marks a KernelWhisper that a person applied.
const (
	SourceEBPF         Source = "ebpf"
	SourcePixie        Source = "pixie"
	SourceAlertmanager Source = "alertmanager"
	SourceManual       Source = "manual"
)

// Signal is the operator's common form for an event of any type, or for an equivalent report such
// as an alert. After Validate, its strings are safe to use in object names, file names and log
// fields.
type Signal struct {
	Head
	Source Source
	Sender

	CPU      *CPU      // cpu_throttle; may be nil if Resolved
	Reported *Reported // cpu_reported
	Birth    *Birth    // pod_creation
	Process  *Process  // security_event and container_restart; may be nil
	// Contention is set for cpu_starvation and container_restart.
	Contention Contention
	// ThrottledSidecar may be set for container_restart.
	ThrottledSidecar string
	// Values holds the evidence of all other signal types, as numbers by field name.
	Values map[string]float64
	// Alert is set for TypeAlert. Its evidence is in CPU and Values.
	Alert *Alert
	// Recorded is the exporter's record of the minutes around an alert, or nil. RecordedSpan is the
	// record's time range.
	Recorded     *Record
	RecordedSpan Span
	// EndsAt is when the signal expires if the sender does not repeat it. EndsAt is zero if that
	// time is unknown.
	EndsAt time.Time
	// FromOwnRules reports that the signal is an alert of kernel-gossip, whose values the exporter has measured.
	FromOwnRules bool
	// LatencySensitive reports that the owner has said that somebody waits for the workload.
	LatencySensitive bool
}

// Operator is the Reporter of signals that the operator has collected itself.
const Operator = "kernel-gossip-operator"

// Sender describes who sent a report, and how far that sender is trusted. Only package access sets
// these fields; they never come from a request body. The zero value stands for a sender with the
// operator's token, or for any sender outside a cluster.
type Sender struct {
	// Reporter is the sender's user name, verified by the API server; empty without a
	// ServiceAccount token.
	Reporter string
	// Unverified reports that the sender has not proven that it may report. The sender was admitted
	// only because no token is required. Such a sender cannot change the findings of other senders.
	Unverified bool
	// PodsOnly reports that the sender is allowed to report only on pods, not on other cgroups.
	PodsOnly bool
	// OnlyNode restricts the sender to the pods of one node. It is empty if all nodes are allowed.
	OnlyNode string
}

// Alert is an alert that is not from kernel-gossip's rules.
type Alert struct {
	Name string `json:"alertname" max:"253" is:"line"`
	// Workload reports that the alert refers to a Deployment, StatefulSet, DaemonSet or Job. PodName is the
	// workload's name until one of its pods is selected.
	Workload bool `json:"-"`
	// Container is set if the alert specifies no container. It is the container that the signal's
	// CPU evidence describes.
	Container string `json:"-"`
	// Unknown explains why there is no record of the pod. It is empty if there is a record.
	Unknown string `json:"-"`
	// Cause is the finding type that explains the alert, according to the kernel's record. It is
	// empty if the record shows no cause.
	Cause string `json:"-"`
	// Unanswered reports that the record has been requested but has not arrived yet.
	Unanswered bool `json:"-"`
	// Polled reports that the operator read the alert from Prometheus. Such an alert becomes a
	// finding only if the kernel's record shows that the pod was throttled, starved or stalled.
	Polled bool `json:"-"`
}

// MaxSkew is how far a sender's clock may run ahead.
const MaxSkew = 5 * time.Minute

// MaxEvents is the maximum number of events in a request.
const MaxEvents = 1000

// Decode reads and validates a request body, which holds one event or an array of events. The last
// argument is how far the sender's clock is ahead of the receiver's clock. Errors have the type
// *InvalidError.
func Decode(body []byte, source Source, now time.Time, ahead time.Duration) ([]Signal, error) {
	items, isArray, err := Items(body)
	if err != nil {
		return nil, err
	}

	signals := make([]Signal, len(items))
	for i, item := range items {
		s := &signals[i]
		s.Source = source
		wrapper, err := s.decodeEvent(item)
		if err == nil {
			s.shiftTimestamps(-ahead)
			if !IsWorkload(s.WorkloadKind, s.WorkloadName) { // The pod still gets its finding.
				s.WorkloadKind = ""
				s.WorkloadName = ""
			}
			err = s.Validate(now)
		}

		if err != nil {
			err = At(wrapper, err)
			if isArray {
				err = At(indexPath(i), err)
			}
			return nil, err
		}
	}

	return signals, nil
}

// Items returns the elements of a JSON array, which must have 1 to MaxEvents elements. If the body
// is a single value, Items returns that value.
func Items(body []byte) (items []json.RawMessage, array bool, err error) {
	d, err := newDecoder(body)
	if err != nil {
		return nil, false, err
	}

	token, err := d.tokens.Token()
	if token != json.Delim('[') {
		return []json.RawMessage{body}, false, err
	}
	if err := d.readList(reflect.ValueOf(&items).Elem(), token, MaxEvents); err != nil || len(items) == 0 {
		return nil, true, invalidField("", "want 1 to %d entries in the array", MaxEvents)
	}

	return items, true, nil
}

// decodeEvent reads one event, tagged or wrapped. For a wrapped event, it returns the wrapper's key.
func (s *Signal) decodeEvent(item []byte) (wrapper string, err error) {
	var fields map[string]json.RawMessage
	if err := Unmarshal(item, &fields); err != nil {
		return "", err
	}
	if fields == nil {
		return "", invalidField("", "want an object, got null")
	}

	kind, wrapped, err := typeOf(fields)
	if err != nil {
		return "", err
	}
	if wrapped {
		return kind, s.decodeAs(kind, fields[kind])
	}

	return "", s.decodeAs(kind, item)
}

// typeOf returns an event's type. The type of a tagged event is the value of "type". The type of a
// wrapped event is the object's only key.
func typeOf(fields map[string]json.RawMessage) (kind string, wrapped bool, err error) {
	if tag, ok := fields["type"]; ok && string(tag) != "null" {
		if err := Unmarshal(tag, &kind); err != nil {
			return "", false, At("type", err)
		}
		if !slices.Contains(Types(), kind) {
			return "", false, invalidField("type", "unknown type %s; want one of %v", quoteText(kind), Types())
		}
		return kind, false, nil
	}

	found := slices.DeleteFunc(Types(), func(t string) bool {
		_, isKey := fields[t]
		return !isKey
	})
	if len(found) != 1 {
		return "", false, invalidField("type", "want a \"type\", or one key that wraps the event, of %v; got %d of them", Types(), len(found))
	}

	return found[0], true, nil
}

// decodeAs fills s from an event of a known type.
func (s *Signal) decodeAs(kind string, item []byte) error {
	d, err := newDecoder(item)
	if err != nil {
		return err
	}

	decoded := newEventsByType()[kind]
	if err := d.decode(decoded); err != nil {
		return err
	}
	if err := s.storeEvidence(decoded, item); err != nil {
		return err
	}

	s.Head = decoded.About()
	s.Type = kind
	if s.EBPFDetection {
		s.Source = SourceEBPF
	}
	if s.Reported != nil {
		s.Reported.Source = s.Source
		s.Reported.Observed = s.Timestamp
	}

	mayOmitNumbers := s.Resolved && s.Birth == nil && s.Reported == nil
	if !mayOmitNumbers {
		return d.missingNumberErr
	}
	if d.missingNumberErr != nil {
		s.CPU = nil // The event has no throttle_percentage.
	}
	return nil
}

// storeEvidence copies the evidence of a decoded event to s. item is the event's JSON.
func (s *Signal) storeEvidence(decoded Event, item []byte) error {
	switch e := decoded.(type) {
	case *CPUThrottle:
		s.CPU = &e.CPU
	case *PodCreation:
		e.normalize()
		s.Birth = &e.Birth
	case *CPUReported:
		s.Reported = &e.Reported
	default:
		return s.storeUntypedEvidence(decoded, item)
	}
	return nil
}

// storeUntypedEvidence handles the types that have no struct in Signal. Their numbers are stored in s.Values.
func (s *Signal) storeUntypedEvidence(decoded Event, item []byte) error {
	values, err := readNumericFields(item)
	if err != nil {
		return err
	}
	s.Values = values

	switch e := decoded.(type) {
	case *SecurityEvent:
		return s.storeSecurityEvent(e)
	case *NetworkIssue:
		return s.storeCounts("drop_reasons", "drops_", e.DropReasons)
	case *CPUStarvation:
		s.Contention = e.Contention
	case *ContainerRestart:
		s.Contention = e.Contention
		s.Process = e.Process
		s.ThrottledSidecar = e.ThrottledSidecar
	}
	return nil
}

// readNumericFields returns an event's numeric fields, except for fields with invalid names.
func readNumericFields(item []byte) (map[string]float64, error) {
	var fields map[string]json.RawMessage
	if err := Unmarshal(item, &fields); err != nil {
		return nil, err
	}

	found := map[string]float64{}
	for name, raw := range fields {
		isNumber := raw[0] == '-' || isDigit(rune(raw[0]))
		if !isNumber || !IsName(name) {
			continue
		}

		f, err := strconv.ParseFloat(string(raw), 64)
		if err != nil {
			return nil, invalidField(name, "%.40s is out of range", raw)
		}
		found[name] = f
	}

	return found, nil
}

// ReadValues moves the numbers in Values to the typed evidence of the signal's type, such as s.CPU. It
// encodes the numbers as JSON, and decodes them like a received event.
func (s *Signal) ReadValues() error {
	body, err := json.Marshal(s.Values)
	if err != nil {
		return invalidField("", "%s", err)
	}

	// decodeAs overwrites the head and the source, which the body does not contain.
	head := s.Head
	source := s.Source
	s.Values = nil
	err = s.decodeAs(head.Type, body)
	s.Head = head
	s.Source = source
	if s.Reported != nil {
		s.Reported.Observed = head.Timestamp
	}

	return err
}

// storeSecurityEvent stores the counts of a SecurityEvent as evidence, each under the name of its event.
func (s *Signal) storeSecurityEvent(e *SecurityEvent) error {
	for _, name := range []string{"count", "pid", "uid"} {
		delete(s.Values, name)
	}

	if err := s.storeCounts("events", "", e.Events); err != nil {
		return err
	}

	if !IsName(e.Event) {
		if e.Event == "" && e.Resolved {
			return nil
		}
		return invalidField("event", "want a system call name made of a-z, 0-9 and _, got %s", quoteText(e.Event))
	}

	if _, given := s.Values[e.Event]; !given {
		s.Values[e.Event] = 1
		if e.Count != nil {
			s.Values[e.Event] = float64(*e.Count)
		}
	}

	if p := e.Process; p.Binary != "" || p.Comm != "" || p.Detail != "" || p.PID != nil || len(p.Ancestry) > 0 {
		s.Process = &p
	}

	return nil
}

// storeCounts stores the entries of a map field as evidence, each under its key with the given prefix.
func (s *Signal) storeCounts(field, prefix string, numbers map[string]uint64) error {
	for name, n := range numbers {
		if !IsName(prefix + name) {
			return invalidField(field, "want names made of a-z, 0-9 and _, got %s", quoteText(name))
		}
		s.Values[prefix+name] = float64(n)
	}
	return nil
}

// shiftTimestamps adds an offset to all timestamps that come from the sender.
func (s *Signal) shiftTimestamps(offset time.Duration) {
	times := []*time.Time{&s.Timestamp}
	if s.Reported != nil {
		times = append(times, &s.Reported.Observed)
	}
	if s.CPU != nil && s.CPU.Prediction != nil && s.CPU.Prediction.Check != nil {
		times = append(times, &s.CPU.Prediction.Check.Timestamp)
	}

	if s.Birth != nil {
		for i := range s.Birth.Syscalls {
			times = append(times, &s.Birth.Syscalls[i].Timestamp)
		}
	}

	for _, t := range times {
		if !t.IsZero() {
			*t = t.Add(offset)
		}
	}
}

// ErrCapacity means that the maximum number of objects is reached. A sink wraps it in the error
// that it returns. The signal is rejected, and an immediate retry will not help.
var ErrCapacity = errors.New("the object limit is reached")

// These are the results of passing a signal to a sink. They appear in metric labels.
const (
	ResultStored  = "stored"
	ResultInvalid = "invalid" // the signal can never be stored
	ResultCapped  = "capped"  // rejected: maximum number of objects reached
	ResultFailed  = "failed"  // the store failed; the sender is asked to retry
)

// ResultOf returns the result that a sink's error stands for.
func ResultOf(err error) string {
	_, invalid := errors.AsType[*InvalidError](err)
	switch {
	case err == nil:
		return ResultStored
	case invalid:
		return ResultInvalid
	case errors.Is(err, ErrCapacity):
		return ResultCapped
	}

	return ResultFailed
}

// Limits of Values.
const (
	MaxValues    = 32
	MaxNameBytes = 64
)

// Validate returns the first error as an *InvalidError, or nil. Names must be valid in Kubernetes,
// which makes them safe as object names and file names. Numbers must be finite and in range. Lists
// and texts are limited in length.
func (s Signal) Validate(now time.Time) error {
	if !slices.Contains(Types(), s.Type) && s.Type != TypeAlert {
		return invalidField("type", "unknown type %s; want one of %v", quoteText(s.Type), Types())
	}
	if !slices.Contains([]Source{SourceEBPF, SourcePixie, SourceAlertmanager, SourceManual}, s.Source) {
		return invalidField("source", "unknown source %s", quoteText(string(s.Source)))
	}
	if err := s.validateEvidence(); err != nil {
		return err
	}

	for _, part := range []any{&s.Head, s.CPU, s.Reported, s.Birth, s.Process, s.Alert, &s.Contention} {
		if err := Validate(part, now); err != nil {
			return err
		}
	}

	if s.ThrottledSidecar != "" {
		if err := checkText(s.ThrottledSidecar, `is:"label"`); err != nil {
			return At("throttled_sidecar", err)
		}
	}

	if s.Birth != nil {
		if err := s.Birth.consistent(); err != nil {
			return err
		}
	}

	if len(s.Values) > MaxValues {
		return invalidField("", "has %d evidence values, at most %d are accepted", len(s.Values), MaxValues)
	}

	for _, name := range slices.Sorted(maps.Keys(s.Values)) {
		if !IsName(name) {
			return invalidField(quoteText(name), "is not a valid evidence name: want a-z, 0-9 and _, at most %d bytes", MaxNameBytes)
		}
		if err := checkNumber(s.Values[name], "", nil); err != nil { // Without a tag, any finite number is valid.
			return At(name, err)
		}
	}

	return nil
}

// validateEvidence checks that the signal has no evidence of another type, and then that it has the
// evidence that its own type requires.
func (s Signal) validateEvidence() error {
	isAlertWithCPUEvidence := s.Type == TypeAlert && s.CPU != nil
	for _, part := range []struct {
		kind, what string
		given      bool
	}{
		{TypeCPUThrottle, "throttling values", s.CPU != nil},
		{TypePodCreation, "pod start", s.Birth != nil},
		{TypeCPUReported, "reported usage", s.Reported != nil},
		{TypeSecurityEvent, "process", s.Process != nil && s.Type != TypeContainerRestart},
	} {
		if part.given && s.Type != part.kind && !isAlertWithCPUEvidence {
			return invalidField("type", "%s has no %s", s.Type, part.what)
		}
	}

	switch {
	case s.Type == TypeAlert && s.Alert == nil:
		return invalidField("alertname", "is required")
	case s.Type == TypeCPUReported && (s.Reported == nil || s.Resolved):
		return invalidField("reported_cpu_usage", "is required, and an event of this type cannot be marked as resolved")
	case s.Resolved, s.Reported != nil, s.Alert != nil: // These signals need no further evidence.
		return nil
	case s.Type == TypeCPUThrottle && s.CPU == nil:
		return invalidField("throttle_percentage", "is required")
	case s.Type == TypePodCreation && s.Birth == nil:
		return invalidField("total_syscalls", "is required")
	case s.Type == TypeCPUStarvation:
		wait, ok := s.Values["runqueue_wait_percent"]
		if !ok {
			return invalidField("runqueue_wait_percent", "is required")
		}
		if !(wait >= 0 && wait <= 100) {
			return invalidField("runqueue_wait_percent", "must be between 0 and 100, got %g", wait)
		}
	case s.CPU == nil && s.Birth == nil && len(s.Values) == 0:
		return invalidField("", "%s has no evidence: at least one number is required", s.Type)
	}

	return nil
}

// InvalidError reports that a signal can never be accepted, even if it is sent again. Sinks also
// return it for errors that only they can detect.
type InvalidError struct {
	Field   string // JSON path, e.g. "whatif[0].limit_cores"
	Problem string // what is wrong and what is expected
	Err     error  // ErrForbidden, or nil
}

// ErrForbidden is wrapped by an InvalidError if the sender has no permission to report the signal.
var ErrForbidden = errors.New("forbidden")

// Unwrap returns the reason.
func (e *InvalidError) Unwrap() error { return e.Err }

func (e *InvalidError) Error() string {
	if e.Field == "" {
		return e.Problem
	}
	return e.Field + ": " + e.Problem
}

func invalidField(field, format string, args ...any) error {
	return &InvalidError{Field: field, Problem: fmt.Sprintf(format, args...)}
}

// Int64 converts a validated number to the signed type that API objects use. Validation guarantees
// that the number is below 2^63.
func Int64(n *uint64) *int64 {
	if n == nil {
		return nil
	}
	return new(int64(*n))
}
