package replicas_test

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"
)

// This file is the model. Like the oracle, it imports nothing of the product.

const (
	firstLimit  = 0.4
	quietLoad   = 0.05
	baseSeconds = 0.01 // the duration of a request that is not delayed
	clock       = "Mon 15:04"

	unmeasuredReplica = 1
)

// state is how a replica runs.
type state struct {
	limit float64 // in cores
	need  float64 // the lowest limit without throttling
	// steady is true if the work is spread evenly, so that it can use up a limit. Other work comes in bursts.
	steady bool
	// unmeasured is true if the replica's node has no exporter.
	unmeasured bool
}

// demand returns the CPU usage without a limit.
func (s state) demand() float64 {
	if s.steady {
		return 0.7 * s.need
	}
	return s.need / 4
}

func (s state) isHarmed() bool             { return s.need > s.limit }
func (s state) isSaturated() bool          { return s.demand() > s.limit }
func (s state) usage() float64             { return min(s.demand(), s.limit) }
func (s state) requestsPerSecond() float64 { return 100 * s.need * s.usage() / s.demand() }

// visibleNeed returns the need that an exporter can find. Saturation hides the need, and leaves only a step to try.
func (s state) visibleNeed() float64 {
	if s.isSaturated() {
		return 2 * s.limit
	}
	return s.need
}

func (s state) throttledShare() float64 {
	switch {
	case s.isSaturated():
		return 1
	case s.isHarmed():
		return 1.1 - s.limit/s.need
	}

	// A calm replica has one to five stray periods per minute, which is 0.17 to 0.83%.
	return (1 + math.Round(4*s.need/s.limit)) / periodsPerMinute
}

// delaySeconds is added to a tenth of the requests.
func (s state) delaySeconds() float64 {
	if !s.isHarmed() {
		return 0
	}
	return 0.4*s.need/s.limit - 0.3
}

type pod struct {
	state
	name    string
	created time.Time
	resized bool
}

// service is a Deployment. Its name is also the name of its namespace.
type service struct {
	name string
	// peakNeeds has the need of each possible replica at the highest load. A new pod takes over the
	// clients of the pod that it replaces.
	peakNeeds []float64
	steady    bool
	// hasUnmeasured is true if the replica with the index unmeasuredReplica never has an exporter.
	hasUnmeasured bool
	// tracedShare is the share of the time that the exporter's sampling leaves for tracing requests.
	tracedShare float64

	templateLimit float64
	pods          []*pod
	podsCreated   int

	scenes   []scene
	violated map[string]bool
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func newService(random *rand.Rand, name string, maxReplicas int, now time.Time) *service {
	s := &service{name: name, templateLimit: firstLimit, violated: map[string]bool{}}
	for range maxReplicas {
		s.peakNeeds = append(s.peakNeeds, pick(random, 0.2, 0.3, 0.3, 0.5, 0.7))
	}
	s.peakNeeds[random.IntN(maxReplicas)] = pick(random, 0.9, 1.1)

	s.steady = pick(random, true, false, false)
	s.tracedShare = pick(random, 1, 1, 0.4)
	isNeverHarmed := maxReplicas > unmeasuredReplica && s.peakNeeds[unmeasuredReplica] <= 0.3
	s.hasUnmeasured = isNeverHarmed && pick(random, true, false, false)
	s.scale(maxReplicas, now)

	return s
}

func (s *service) newPod(index int, now time.Time) *pod {
	s.podsCreated++
	return &pod{
		state:   state{limit: s.templateLimit, steady: s.steady, unmeasured: s.hasUnmeasured && index == unmeasuredReplica},
		name:    fmt.Sprint(s.name, "-abc-", s.podsCreated),
		created: now,
	}
}

func (s *service) scale(replicas int, now time.Time) {
	for len(s.pods) < replicas {
		s.pods = append(s.pods, s.newPod(len(s.pods), now))
	}
	s.pods = s.pods[:replicas]
}

// rollOut changes the template, and replaces the pods with the given indexes.
func (s *service) rollOut(limit float64, indexes []int, now time.Time) {
	s.templateLimit = limit
	for _, i := range indexes {
		s.pods[i] = s.newPod(i, now)
	}
}

// change does what an owner or an autoscaler might do, and returns the name of that action.
func (s *service) change(random *rand.Rand, now time.Time) string {
	limit := pick(random, 0.3, 0.3, 0.45, 0.6, 0.8, 1.5, 1.5)
	shuffled := random.Perm(len(s.pods))

	action := pick(random, "scaling", "canary", "resize", "rollout", "rollout", "rollout", "rollback", "rollback", "redeploy")
	switch action {
	case "scaling":
		s.scale(1+random.IntN(len(s.peakNeeds)), now)
	case "rollout":
		s.rollOut(limit, shuffled, now)
	case "canary":
		s.rollOut(limit, shuffled[:1], now)
	case "resize":
		for _, i := range shuffled[:1+random.IntN(len(shuffled))] {
			s.pods[i].limit = limit
			s.pods[i].resized = true
		}
	case "redeploy":
		s.rollOut(s.templateLimit, shuffled, now)
	case "rollback":
		s.rollOut(firstLimit, shuffled, now)
	}

	return action
}

func (s *service) beginScene(random *rand.Rand, now time.Time, busy bool) {
	next := scene{start: now}
	hasSeenAPeak := len(s.scenes) >= 2
	if hasSeenAPeak && pick(random, true, false) {
		next.action = s.change(random, now)
	}

	load := quietLoad
	if busy {
		load = pick(random, quietLoad, 0.4, 0.55, 1, 1)
	}
	for i, p := range s.pods {
		p.need = load * s.peakNeeds[i]
		next.replicas = append(next.replicas, p.state)
	}

	next.templateLimit = s.templateLimit
	s.scenes = append(s.scenes, next)
}

// scene records a time in which nothing changed.
type scene struct {
	start         time.Time
	action        string
	templateLimit float64
	replicas      []state
}

func (s scene) end() time.Time { return s.start.Add(sceneLength) }

func (s scene) measured() []state {
	return slices.DeleteFunc(slices.Clone(s.replicas), func(r state) bool { return r.unmeasured })
}

func (s scene) isMeasured() bool { return len(s.measured()) == len(s.replicas) }

func (s scene) worst() state {
	return slices.MaxFunc(s.measured(), func(a, b state) int {
		return cmp.Or(cmp.Compare(a.delaySeconds(), b.delaySeconds()), cmp.Compare(a.need, b.need))
	})
}

func (s scene) harmed() []state {
	return slices.DeleteFunc(slices.Clone(s.replicas), func(r state) bool { return !r.isHarmed() })
}

// limits returns the distinct limits, the lowest first.
func (s scene) limits() (all []float64) {
	for _, r := range s.replicas {
		all = append(all, r.limit)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func (s scene) String() string {
	worst := s.worst()
	return fmt.Sprintf("%s %-8s template %g, limits %v, %d of %d harmed, %d measured, the worst needs %.2f of %g and uses %.2f (+%.3f s)",
		s.start.Format(clock), s.action, s.templateLimit, s.limits(), len(s.harmed()), len(s.replicas), len(s.measured()),
		worst.need, worst.limit, worst.usage(), worst.delaySeconds())
}
