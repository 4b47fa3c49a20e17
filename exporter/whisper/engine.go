package whisper

import (
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/record"
	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

const (
	// holdTime is how long an improvement must last before an event reports it. An improvement means
	// that the container recovered, dropped to a lower band, or was removed.
	holdTime = 10 * time.Second
	// resendInterval is how often an ongoing condition gets a new event, which renews its finding.
	resendInterval = 5 * time.Minute
	// bandMargin provides hysteresis. A share leaves its band only if it falls this far below the
	// band's lower bound.
	bandMargin = 0.05
	// forgetAfter is how long the state of an absent container is kept. A crashed container may return
	// under the same name, so this time is longer than the kubelet's longest back-off (5 min).
	forgetAfter = 10 * time.Minute
	// maxAwaited limits the absent containers that may return, to about 4 MiB.
	maxAwaited = 1024
)

// Config configures an Engine. Each threshold is a share above 0 and at most 1. A container is
// reported when it reaches the threshold. A threshold of 0 disables the rule.
type Config struct {
	CPU        float64 // share of the CFS periods that were throttled
	Starvation float64 // share of their runnable time that threads waited for a CPU
	Memory     float64 // share of the time that was lost waiting for memory
	Network    float64 // share of the traffic that failed

	// Window is the length of the Snapshots' trailing window.
	Window time.Duration
	// Namespace is used in events about cgroups that belong to no pod.
	Namespace string
	// Node is the node_name of all events. It may be empty.
	Node string
	// Record returns the kernel's measurements from the last half hour.
	Record func(record.Query) event.Record
	// Kubernetes reports whether containers belong to pods. If so, the Engine waits for the API
	// server to provide each pod's name.
	Kubernetes bool
}

// DefaultConfig returns the default thresholds.
func DefaultConfig() Config {
	return Config{
		CPU:        limit.EventShare,
		Starvation: 0.50,
		Memory:     0.10,
		Network:    0.05,
		Window:     time.Minute,
		Namespace:  "kernel-gossip",
	}
}

// Engine decides which events are due. It is not safe for concurrent use.
type Engine struct {
	exporterStart time.Time // when the exporter started
	cfg           Config
	rules         []rule
	containers    map[reported.Key]*container

	// observedFor is how long the Engine has had samples with the names of the pods, since namedAt.
	namedAt     time.Time
	observedFor time.Duration
}

// rule defines when one type of event begins, escalates, repeats and ends.
type rule struct {
	eventType        string         // the event type
	bands            []float64      // lower bounds of the severity bands, ascending; the first is the threshold
	harm             event.HarmKind // counts as reaching the threshold; may be empty
	pendingFor       time.Duration
	improvementDelay time.Duration
	resendEvery      time.Duration // 0 disables repetition
	knownAfter       time.Duration // how long a new exporter may need to find a problem that already lasts
	newFollower      func() follower
}

// follower reads one container's samples for one rule.
type follower interface {
	// read processes a sample. c is nil if the container is missing from the sample. The last
	// argument is the state of the condition before this sample.
	read(now time.Time, c *sampler.Container, was *condition) reading
	// event returns the event to send now. It is called only for events that are sent.
	event(head event.Head, c *sampler.Container) event.Event
}

// reading is a rule's result for a sample.
type reading struct {
	share       float64   // determines the band
	activeUntil time.Time // the condition lasts at least until this time, whatever the share is
	forceEvent  bool      // send an event whatever the share is; if the condition is over, the event is marked as resolved
	resolveNow  bool      // the condition must end
	// recoveryTime is how long a recovery must last, if that is longer than the rule's improvementDelay.
	recoveryTime time.Duration
}

type container struct {
	lastSample *sampler.Container
	seenAt     time.Time // when the latest sample of the container was taken
	absent     bool
	conditions []condition // one per rule, in the order of Engine.rules
}

// condition is the state of one rule for one container.
type condition struct {
	follower
	active              bool
	band                int       // 0: below the threshold
	transitionAt        time.Time // when the condition began or ended
	sentAt              time.Time // time of the last event
	sentJudgment        *event.Judgment
	aboveThresholdSince time.Time // when the share rose above the threshold; zero if it is not above
	belowBandSince      time.Time // when the share fell below its band
	recoveredSince      time.Time // when the share fell below half the threshold
}

// NewEngine returns an Engine without samples.
func NewEngine(cfg Config) *Engine {
	e := &Engine{cfg: cfg, containers: map[reported.Key]*container{}}
	for _, r := range []rule{
		{
			eventType:        event.TypeCPUThrottle,
			bands:            severityBands(cfg.CPU, 0.75, 0.90),
			improvementDelay: holdTime,
			resendEvery:      resendInterval,
			knownAfter:       sampler.DelayTakes,
			newFollower:      func() follower { return &throttleFollower{window: cfg.Window, threshold: cfg.CPU} },
		},
		{
			eventType:        event.TypeCPUStarvation,
			harm:             event.HarmCPUWait,
			bands:            severityBands(cfg.Starvation, 0.80),
			pendingFor:       starvationDelay,
			improvementDelay: holdTime,
			resendEvery:      resendInterval,
			knownAfter:       starvationDelay + cfg.Window,
			newFollower:      func() follower { return &starvationFollower{window: cfg.Window} },
		},
		{
			eventType:        event.TypeMemoryPressure,
			bands:            severityBands(cfg.Memory, 0.30, 0.60),
			improvementDelay: holdTime,
			resendEvery:      resendInterval,
			knownAfter:       2 * maxTrailSpan,
			newFollower:      func() follower { return &memoryFollower{} },
		},
		{
			eventType:        event.TypeNetworkIssue,
			bands:            severityBands(cfg.Network, 0.25),
			improvementDelay: holdTime,
			resendEvery:      resendInterval,
			knownAfter:       retransmitDelay + maxTrailSpan,
			newFollower:      func() follower { return &networkFollower{} },
		},
		// The last two rules measure no share, so they never reach their band.
		// Their followers activate them with reading.activeUntil.
		{eventType: event.TypeSecurityEvent, bands: severityBands(1), newFollower: func() follower { return &securityFollower{} }},
		{
			eventType:   event.TypeContainerRestart,
			bands:       severityBands(1),
			newFollower: func() follower { return &restartFollower{queryHistory: cfg.Record, exporterStart: e.exporterStart} },
		},
	} {
		if r.bands[0] > 0 { // a threshold of 0 disables the rule
			e.rules = append(e.rules, r)
		}
	}

	return e
}

// severityBands returns the shares at which the severity rises, beginning with the threshold. For example,
// severityBands(0.8, 0.75, 0.9) returns [0.8, 0.9].
func severityBands(threshold float64, higher ...float64) []float64 {
	return append([]float64{threshold}, slices.DeleteFunc(higher, func(b float64) bool { return b <= threshold })...)
}

// Observe processes a sample of all containers and returns the events that are due. It skips a
// container until its pod's name is known.
func (e *Engine) Observe(snap *sampler.Snapshot) []event.Event {
	e.exporterStart = snap.Since
	e.trackObservedTime(snap)
	var events []event.Event
	for i := range snap.Containers {
		c := &snap.Containers[i]
		if e.lacksName(c) {
			continue
		}

		id := c.Key()
		tracked := e.containers[id]
		hasReturned := tracked != nil && tracked.conditions == nil && !c.PodEnded // a static pod keeps its UID
		if tracked == nil || hasReturned {
			tracked = &container{conditions: make([]condition, len(e.rules))}
			for i := range e.rules {
				tracked.conditions[i].follower = e.rules[i].newFollower()
			}
			e.containers[id] = tracked
		}

		tracked.lastSample = c
		tracked.seenAt = snap.At
		tracked.absent = false
		events = e.evaluateRules(events, snap.At, tracked, c)
		if c.PodEnded && !tracked.isActive() {
			tracked.conditions = nil // the entry stays, so that the same values are not judged again
		}
	}

	return e.evaluateAbsent(events, snap)
}

func (e *Engine) lacksName(c *sampler.Container) bool {
	return e.cfg.Kubernetes && c.Pod == "" && c.Group.PodUID != ""
}

// trackObservedTime does not count the time in which an exporter waits for the API server.
func (e *Engine) trackObservedTime(snap *sampler.Snapshot) {
	if e.namedAt.IsZero() {
		hasName := slices.ContainsFunc(snap.Containers, func(c sampler.Container) bool { return c.Pod != "" })
		lacksName := slices.ContainsFunc(snap.Containers, func(c sampler.Container) bool { return e.lacksName(&c) })
		if lacksName && !hasName {
			return
		}
		e.namedAt = snap.At
	}

	e.observedFor = snap.At.Sub(e.namedAt)
}

// Unknown returns the types of problems that a container may have although no event has shown them yet.
func (e *Engine) Unknown() (types []string) {
	for _, r := range e.rules {
		if e.observedFor < r.knownAfter {
			types = append(types, r.eventType)
		}
	}
	return types
}

// evaluateAbsent appends the events about tracked containers that are missing from the sample. It forgets a
// container that has no active condition and is not expected to return.
func (e *Engine) evaluateAbsent(events []event.Event, snap *sampler.Snapshot) []event.Event {
	var awaited []reported.Key
	for id, c := range e.containers {
		if c.seenAt.Equal(snap.At) {
			continue
		}

		if !c.absent {
			last := *c.lastSample // a copy, so that the rest of its Snapshot can be freed
			c.lastSample = &last
			c.absent = true
		}

		events = e.evaluateRules(events, snap.At, c, nil)
		switch {
		case c.isActive():
		case c.lastSample.PodEnded, snap.At.Sub(c.seenAt) >= forgetAfter:
			delete(e.containers, id)
		default:
			awaited = append(awaited, id)
		}
	}

	if len(awaited) > maxAwaited {
		slices.SortFunc(awaited, func(a, b reported.Key) int { return e.containers[b].seenAt.Compare(e.containers[a].seenAt) })
		for _, id := range awaited[maxAwaited:] {
			delete(e.containers, id)
		}
	}

	return events
}

func (c *container) isActive() bool {
	return slices.ContainsFunc(c.conditions, func(s condition) bool { return s.active })
}

// evaluateRules updates the container's condition for each rule, and appends the events that are due. If the
// container is missing from the latest sample, sample is nil, and events describe its last known state.
func (e *Engine) evaluateRules(events []event.Event, now time.Time, c *container, sample *sampler.Container) []event.Event {
	for i := range c.conditions {
		state := &c.conditions[i]
		r := &e.rules[i]
		result := state.read(now, sample, state)
		if sample != nil && sample.Verdict.Has(r.harm) { // Harm is reported at any share.
			result.share = max(result.share, r.bands[0])
		}

		isDue := state.update(now, c.seenAt, r, result)
		lasts := state.active && sample != nil && state.recoveredSince.IsZero()
		if !isDue && !lasts {
			continue
		}

		judgment := judge(r.eventType, state.follower, c.lastSample)
		if !isDue && !isOutdated(state.sentJudgment, judgment, now.Sub(state.sentAt)) {
			continue
		}

		state.sentAt = now
		state.sentJudgment = judgment
		resolved := !state.active
		head := e.newHead(r.eventType, now, c.lastSample, resolved)
		head.Judgment = judgment
		events = append(events, state.event(head, c.lastSample))
	}

	return events
}

// update applies a sample's result, and reports whether an event is due. Like a Prometheus alert, the
// condition becomes active once the share has stayed at or above the threshold for r.pendingFor.
func (s *condition) update(now, lastSampledAt time.Time, r *rule, result reading) bool {
	// band is the number of severity bounds that the share has reached. r.bands[0] is the threshold.
	band, found := slices.BinarySearch(r.bands, result.share)
	if found {
		band++
	}

	if s.active {
		return s.updateActive(now, lastSampledAt, r, result, band)
	}

	trackSince(&s.aboveThresholdSince, band > 0, now)
	hasPersisted := band > 0 && now.Sub(s.aboveThresholdSince) >= r.pendingFor
	forcedActive := now.Before(result.activeUntil)
	if !forcedActive && !hasPersisted {
		return result.forceEvent
	}

	s.active = true
	s.band = band
	s.transitionAt = now
	s.belowBandSince = time.Time{}
	s.recoveredSince = time.Time{}

	return true
}

// updateActive reports whether an event about an active condition is due, because the condition was resolved,
// changed its severity band, or must be repeated.
func (s *condition) updateActive(now, lastSampledAt time.Time, r *rule, result reading, band int) bool {
	forcedActive := now.Before(result.activeUntil)
	belowHalfThreshold := result.share < r.bands[0]/2

	// To avoid flapping, the share must stay below half the threshold for r.improvementDelay.
	// If the container is absent, that time counts from its last sample.
	trackSince(&s.recoveredSince, belowHalfThreshold && !forcedActive, lastSampledAt)
	isRecovering := !s.recoveredSince.IsZero()
	hasRecovered := isRecovering && now.Sub(s.recoveredSince) >= max(r.improvementDelay, result.recoveryTime)
	if result.resolveNow || hasRecovered {
		s.active = false
		s.transitionAt = now
		s.aboveThresholdSince = time.Time{}
		return true
	}

	if s.updateBand(now, r, result.share, band, isRecovering) {
		return true
	}

	resendDue := r.resendEvery > 0 && !isRecovering && now.Sub(s.sentAt) >= r.resendEvery
	return result.forceEvent || resendDue
}

// updateBand moves the condition to the severity band of the latest share. The severity rises at once, but
// falls only after a delay. Bands are numbered from 1, and band n begins at r.bands[n-1].
func (s *condition) updateBand(now time.Time, r *rule, share float64, band int, isRecovering bool) (changed bool) {
	isBelowBand := s.band > 1 && share < r.bands[s.band-1]-bandMargin
	trackSince(&s.belowBandSince, isBelowBand, now)
	hasLeftBand := !s.belowBandSince.IsZero() && now.Sub(s.belowBandSince) >= r.improvementDelay

	switch {
	case band > s.band:
		s.band = band
		return true
	case hasLeftBand && !isRecovering:
		s.band = max(band, 1) // below the threshold, the lowest band applies until the share has recovered
		s.belowBandSince = time.Time{}
		return true
	}

	return false
}

// trackSince tracks when a state began. When the state first holds, *since is set to the current time. When
// the state does not hold, *since is reset to zero.
func trackSince(since *time.Time, holds bool, now time.Time) {
	switch {
	case !holds:
		*since = time.Time{}
	case since.IsZero():
		*since = now
	}
}

// newHead returns the common fields of an event, with the container's names in the operator's
// format.
func (e *Engine) newHead(kind string, now time.Time, c *sampler.Container, resolved bool) event.Head {
	h := event.Head{Type: kind, NodeName: e.cfg.Node, Timestamp: now.UTC(), Resolved: resolved}
	if c.Pod == "" {
		h.Namespace = e.cfg.Namespace
		h.PodName = event.HostPod(e.cfg.Node, c.Group.Path)
		h.CgroupPath = c.Group.Path
		return h
	}

	h.Namespace = c.Namespace
	h.PodName = c.Pod
	h.ContainerName = c.Container
	h.PodUID = c.PodUID
	if c.Workload != nil {
		h.WorkloadName = c.Workload.Name
		h.WorkloadKind = c.Workload.Kind
	}

	return h
}
