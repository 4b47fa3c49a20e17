package event

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/input"
)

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
		signals[i], err = decodeSignal(item, source, now, ahead)
		if err != nil && isArray {
			err = At(indexPath(i), err)
		}
		if err != nil {
			return nil, err
		}
	}

	return signals, nil
}

// decodeSignal reads and validates one event.
func decodeSignal(item []byte, source Source, now time.Time, ahead time.Duration) (Signal, error) {
	s := Signal{Source: source}
	wrapper, err := s.decodeEvent(item)
	if err != nil {
		return s, At(wrapper, err)
	}

	s.shiftTimestamps(-ahead)
	if !IsWorkload(s.WorkloadKind, s.WorkloadName) { // The pod still gets its finding.
		s.WorkloadKind = ""
		s.WorkloadName = ""
	}

	if err := s.Validate(now); err != nil {
		return s, At(wrapper, err)
	}
	return s, nil
}

// Items returns the elements of a JSON array, which must have 1 to MaxEvents elements. If the body
// is a single value, Items returns that value.
func Items(body []byte) (items []json.RawMessage, array bool, err error) {
	body = input.UTF8(body)
	if !bytes.HasPrefix(bytes.TrimSpace(body), []byte("[")) {
		return []json.RawMessage{body}, false, nil
	}

	if err := Unmarshal(body, &items); err != nil {
		return nil, true, err
	}
	if len(items) == 0 || len(items) > MaxEvents {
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
	decoded := newEventsByType()[kind]
	missingNumberErr, err := unmarshal(item, decoded)
	if err != nil {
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
		return missingNumberErr
	}
	if missingNumberErr != nil {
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
	values, err := Numbers(item)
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

// Numbers returns an event's numeric fields, except for fields with invalid names.
func Numbers(item []byte) (map[string]float64, error) {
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
