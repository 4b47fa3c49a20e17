package replicas_test

import (
	"cmp"
	"fmt"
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
)

// state is how a replica runs. Both values are in cores.
type state struct {
	limit float64
	need  float64 // the lowest limit without throttling
}

func (s state) isHarmed() bool             { return s.need > s.limit }
func (s state) usage() float64             { return s.need / 4 }
func (s state) requestsPerSecond() float64 { return 100 * s.need }

func (s state) throttledShare() float64 {
	if !s.isHarmed() {
		return 0
	}
	return 1.1 - s.limit/s.need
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
	peakNeeds     []float64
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
	s.scale(maxReplicas, now)

	return s
}

func (s *service) newPod(now time.Time) *pod {
	s.podsCreated++
	return &pod{state: state{limit: s.templateLimit}, name: fmt.Sprint(s.name, "-abc-", s.podsCreated), created: now}
}

func (s *service) scale(replicas int, now time.Time) {
	for len(s.pods) < replicas {
		s.pods = append(s.pods, s.newPod(now))
	}
	s.pods = s.pods[:replicas]
}

// rollOut changes the template, and replaces the pods with the given indexes.
func (s *service) rollOut(limit float64, indexes []int, now time.Time) {
	s.templateLimit = limit
	for _, i := range indexes {
		s.pods[i] = s.newPod(now)
	}
}

// change does what an owner or an autoscaler might do, and returns the name of that action.
func (s *service) change(random *rand.Rand, now time.Time) string {
	limit := pick(random, 0.6, 0.8, 1.5, 1.5)
	shuffled := random.Perm(len(s.pods))

	action := pick(random, "scaling", "canary", "resize", "rollout", "rollout", "rollback", "rollback")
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
		load = pick(random, quietLoad, 0.55, 1, 1)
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

func (s scene) worst() state {
	return slices.MaxFunc(s.replicas, func(a, b state) int {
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
	return fmt.Sprintf("%s %-8s template %g, limits %v, %d of %d harmed, the worst needs %.2f of %g (+%.3f s)", s.start.Format(clock),
		s.action, s.templateLimit, s.limits(), len(s.harmed()), len(s.replicas), worst.need, worst.limit, worst.delaySeconds())
}
