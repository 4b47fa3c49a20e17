package enrich

import (
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

const (
	// maxEventAge applies if the container's lifetime is unknown. An Event is then attributed to a
	// restart only if the Event is at most this old.
	maxEventAge = 10 * time.Minute
	// These tolerances define how long before and after the container's lifetime an Event may occur.
	// The timestamps have a resolution of one second, and the kubelet records some Events after the
	// container has ended.
	earlyTolerance = 2 * time.Second
	lateTolerance  = 5 * time.Second
	// eventsBeforeRateLimit is how many Events about a pod the kubelet sends before its rate limit applies
	// (defaultSpamBurst in client-go's tools/record). After that, it sends one Event every five
	// minutes.
	eventsBeforeRateLimit = 25
	// combinedPrefix is the prefix of an Event that aggregates several Events with the same reason.
	combinedPrefix = "(combined from similar events): "
)

// These patterns match the kubelet's messages, from pkg/kubelet/kuberuntime/kuberuntime_manager.go
// and pkg/kubelet/prober/prober.go.
var (
	killedByProbe = regexp.MustCompile(`failed (liveness|startup) probe`)
	replaced      = regexp.MustCompile(`definition changed|resize requires restart`)
	probeFailed   = regexp.MustCompile(`^(?:Liveness|Startup) probe (?:failed|errored)`)
	timedOut      = regexp.MustCompile(`(?i)deadline ?exceeded|timeout|timed out`)
)

// lifetime is the time during which the terminated container ran. The start is zero if it is
// unknown.
type lifetime struct{ start, end time.Time }

// lifetimeOf computes when the container ran. The container ended r.EndedSeconds before the report.
func lifetimeOf(e event.Signal, r evidence.Restart, now time.Time) lifetime {
	lived, known := r.LivedSeconds.Get()
	if !known {
		return lifetime{end: now}
	}
	end := e.Timestamp.Add(-fromSeconds(r.EndedSeconds.Or(0)))
	return lifetime{start: end.Add(-fromSeconds(lived)), end: end}
}

func fromSeconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// contains reports whether an Event's time is within the lifetime, with some tolerance. If the start is unknown,
// every recent Event counts.
func (l lifetime) contains(at time.Time) bool {
	if l.start.IsZero() {
		return l.end.Sub(at) <= maxEventAge
	}
	return at.After(l.start.Add(-earlyTolerance)) && at.Before(l.end.Add(lateTolerance))
}

// atStart reports whether an Event is so early that it must be about the previous container. The
// kubelet may kill a container and start its replacement in the same second.
func (l lifetime) atStart(at time.Time) bool { return at.Before(l.start.Add(time.Second / 2)) }

// atOrAfterEnd reports whether an Event is late enough to be about the next container.
func (l lifetime) atOrAfterEnd(at time.Time) bool {
	return !l.start.IsZero() && at.After(l.end.Add(-time.Second/2)) && !l.atStart(at)
}

// isAboutOtherContainer reports whether an Event concerns neither the container nor its whole pod.
func isAboutOtherContainer(e *corev1.Event, container string) bool {
	// The path has the form spec.containers{app} or spec.initContainers{app}.
	// The first letter is omitted to match both forms.
	_, rest, isAboutContainer := strings.Cut(e.InvolvedObject.FieldPath, "ontainers{")
	return isAboutContainer && rest != container+"}"
}

// addEvents searches a pod's Events for the reason why a container ended, and adds the evidence to
// r.
func addEvents(r *evidence.Restart, events []corev1.Event, container string, life lifetime) {
	var eventsSent int32
	var sawNextStart, sawKilling bool
	for i := range events {
		e := &events[i]
		at, count := lastOccurrence(e)
		eventsSent += count
		if isAboutOtherContainer(e, container) {
			continue
		}

		if e.Reason == "Started" && life.atOrAfterEnd(at) {
			sawNextStart = true
		}

		// A repeated Event has the time of its last occurrence, which may belong to a
		// later restart.
		if e.Reason == "Killing" && at.After(life.start.Add(-earlyTolerance)) {
			sawKilling = true
		}

		if life.contains(at) {
			addEvent(r, e, life)
		}
	}

	// The kubelet sends Events in order. If it has reported the next start and is not yet rate
	// limited, no Event is missing. The absence of a Killing Event then rules out a failed probe as
	// the cause.
	noEventMissing := sawNextStart && eventsSent < eventsBeforeRateLimit
	if r.Probe.Killed == evidence.Unknown && noEventMissing && !sawKilling {
		r.Probe.Killed = evidence.No
	}
}

// lastOccurrence returns when an Event last occurred, and how often it occurred. The core API uses LastTimestamp
// and Count, whereas events.k8s.io uses EventTime and Series.
func lastOccurrence(e *corev1.Event) (at time.Time, count int32) {
	at = e.LastTimestamp.Time
	count = e.Count
	if e.Series != nil {
		at = e.Series.LastObservedTime.Time
		count = e.Series.Count
	}
	if at.IsZero() {
		at = e.EventTime.Time
	}

	return at, max(count, 1)
}

// addEvent adds to r what one Event from the container's lifetime shows.
func addEvent(r *evidence.Restart, e *corev1.Event, life lifetime) {
	at, count := lastOccurrence(e)
	message, isCombined := strings.CutPrefix(e.Message, combinedPrefix)
	if isCombined {
		count = 1 // The other aggregated Events may be about the readiness probe.
	}

	killing := e.Reason == "Killing"
	switch {
	case e.Reason == "SandboxChanged" && !life.atStart(at):
		r.SandboxChanged = evidence.Yes
	case e.Reason == "FailedPostStartHook", killing && message == "FailedPostStartHook":
		r.PostStartFailed = evidence.Yes
	case life.atStart(at):
		// The Event is about the previous container.
	case killing && replaced.MatchString(message):
		r.DefinitionChanged = evidence.Yes
	case killing && message == "killing": // the message for the action RestartAllContainers
		r.AllRestarted = evidence.Yes
	case killing && killedByProbe.MatchString(message):
		r.Probe.Killed = evidence.Yes
		setProbeKind(&r.Probe, strings.Contains(message, "startup probe"))
	case killing && strings.HasPrefix(message, "Stopping container") && r.Probe.Killed == evidence.Unknown:
		r.Probe.Killed = evidence.No // The kubelet terminated the whole pod.
	case e.Reason == "Unhealthy" && probeFailed.MatchString(message):
		// Ignore failures of the startup probe unless that probe caused the restart. A startup
		// probe fails a few times in most healthy starts.
		if strings.HasPrefix(message, "Startup") && r.Probe.Startup != evidence.Yes {
			return
		}
		r.Probe.Failed = r.Probe.Failed.Plus(evidence.Measured(float64(count)))
		if timedOut.MatchString(message) {
			r.Probe.TimedOut = r.Probe.TimedOut.Plus(evidence.Measured(float64(count)))
		}
	}
}

// setProbeKind records whether the kubelet blames the startup probe or the liveness probe. If the
// exporter assumed the other probe, the probe settings from the exporter are discarded.
func setProbeKind(p *evidence.Probe, startup bool) {
	assumedStartup := p.Startup == evidence.Yes
	if startup == assumedStartup {
		return
	}

	p.Startup = evidence.TruthOf(startup)
	p.TimeoutSeconds = evidence.Number{}
	p.FailureThreshold = evidence.Number{}
	p.AnsweredSeconds = evidence.Number{}
}
