package event

import (
	"maps"
	"slices"
	"time"
)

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
