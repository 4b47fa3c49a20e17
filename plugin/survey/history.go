package survey

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// history holds what Prometheus has about some containers.
type history struct {
	now     time.Time
	totals  map[series]*counters
	known   catalog // of totals
	periods map[series]float64
	cpus    map[string]int
	// The field "scrapedPods" holds the pods that are still being scraped. Such a pod is not an earlier
	// pod of a template. It is either not selected, or in another cluster.
	scrapedPods map[podName]float64
	hours       []*span // the latest first
	lastMinutes *span
	// The field "earlierPods" holds the pods that no longer run. They are assigned to the youngest pod
	// of their template.
	earlierPods map[*pod][]podName
}

// span holds the increase of the counters over one interval.
type span struct {
	end    time.Time
	length time.Duration
	shares map[podName]float64 // has an entry for every pod with data
	values map[series]*counters
	known  catalog            // of values
	usage  map[series]float64 // see queries.addPartialUsage
}

func (s *span) start() time.Time { return s.end.Add(-s.length) }

// hasData reports whether the store returned the span. If a pod was throttled, that includes the counters. They
// come from a second query, which can reach a replica that lacks the span.
func (s *span) hasData() bool {
	if len(s.values) > 0 {
		return true
	}
	for _, share := range s.shares {
		if share >= limit.EstimateMinShare {
			return false
		}
	}

	return len(s.shares) > 0
}

func (h *history) countHoursWithData() int {
	count := 0
	for _, hour := range h.hours {
		if hour.hasData() {
			count++
		}
	}

	return count
}

// template describes the pods that a container's controller creates.
type template struct {
	namespace string
	pods      string // a regular expression for their names
	// The field "samePodTemplate" reports that all pods with such a name have the same pod template.
	samePodTemplate bool
}

// template returns the pattern for the names of the pods that have the same controller as c. If the names are
// not known to be generated, the pattern matches only c's own pod.
func (c *Container) template() template {
	// These values are those of the API server's generated names.
	const (
		suffix    = "[a-z0-9]{5}"
		maxPrefix = 58
	)

	if c.Workload.Kind == "CronJob" {
		const scheduleAndIndex = "-[0-9]{5,}-?([0-9]+-)?"
		return template{namespace: c.Namespace, pods: regexp.QuoteMeta(c.Workload.Name) + scheduleAndIndex + suffix}
	}

	kind := c.pod.controller.Kind
	prefix := c.pod.controller.Name + "-"
	generated := regexp.QuoteMeta(prefix) + suffix
	generatesNames := kind == "ReplicaSet" || kind == "Job" || kind == "DaemonSet"
	if generatesNames && len(prefix) <= maxPrefix && regexp.MustCompile("^"+generated+"$").MatchString(c.Pod) {
		// A DaemonSet keeps its name when its pod template changes.
		return template{namespace: c.Namespace, pods: generated, samePodTemplate: kind != "DaemonSet"}
	}

	return template{namespace: c.Namespace, pods: regexp.QuoteMeta(c.Pod)}
}

// allSpans returns the hourly spans, followed by the span of the last minutes, which may be empty.
func (h *history) allSpans() []*span {
	return append(slices.Clone(h.hours), cmp.Or(h.lastMinutes, &span{}))
}

// buildIndexes builds the catalogs of series, and h.earlierPods. It drops from each span the cgroups that never
// counted a CPU period, because their zeros say nothing about throttling.
func (h *history) buildIndexes(containers []*Container) {
	h.known = newCatalog(h.totals)
	for _, in := range h.allSpans() {
		maps.DeleteFunc(in.values, func(s series, _ *counters) bool { return h.totals[s] != nil && h.totals[s].neverRan() })
		in.known = newCatalog(in.values)
	}

	h.assignEarlierPods(containers)
}

// findEndedPods returns the names of the pods that have data but no longer run, by namespace.
func (h *history) findEndedPods(containers []*Container) map[string][]string {
	ended := map[podName]bool{}
	for _, in := range h.allSpans() {
		for name := range in.shares {
			stillScraped := h.scrapedPods[name] != 0
			ended[name] = !stillScraped
		}
	}
	for _, c := range containers {
		ended[podName{c.Namespace, c.Pod}] = false
	}

	byNamespace := map[string][]string{}
	for name, hasEnded := range ended {
		if hasEnded {
			byNamespace[name.namespace] = append(byNamespace[name.namespace], name.name)
		}
	}

	return byNamespace
}

// assignEarlierPods assigns each ended pod to the youngest pod of its template.
func (h *history) assignEarlierPods(containers []*Container) {
	youngest := map[template]*pod{}
	for _, c := range containers {
		if t := c.template(); youngest[t] == nil || c.pod.created.After(youngest[t].created) {
			youngest[t] = c.pod
		}
	}

	ended := h.findEndedPods(containers)
	h.earlierPods = map[*pod][]podName{}
	for t, youngestPod := range youngest {
		pattern := regexp.MustCompile("^(?:" + t.pods + ")$")
		for _, name := range ended[t.namespace] {
			if pattern.MatchString(name) {
				h.earlierPods[youngestPod] = append(h.earlierPods[youngestPod], podName{t.namespace, name})
			}
		}
		slices.SortFunc(h.earlierPods[youngestPod], func(a, b podName) int { return cmp.Compare(a.name, b.name) })
	}
}

// findRunningSeries returns the series of the container's running instance. Of several series with the
// container's ID, it takes the series that has counted the most. A match by labels counts only if it is unique,
// and no ID contradicts it.
func (h *history) findRunningSeries(c *Container) (series, bool) {
	byID, byLabels := h.known.findSeries(c)
	if len(byID) > 0 {
		return slices.MaxFunc(byID, func(a, b series) int { return h.totals[a].compare(*h.totals[b]) }), true
	}
	if len(byLabels) != 1 {
		return series{}, false
	}

	if hasOtherID := byLabels[0].runtimeID != "" && c.id != ""; hasOtherID {
		return series{}, false
	}
	return byLabels[0], true
}

// measureContainer sets the container's counts, or the reason why they are unknown.
func (h *history) measureContainer(c *Container) {
	// Discard the results of an attempt to read the kubelets.
	c.Recent = nil
	c.Problem = ""

	c.NodeCPUs = h.cpus[c.Node]
	if s, ok := h.findRunningSeries(c); ok {
		c.period = time.Duration(h.periods[s]) * time.Microsecond
	}

	c.Lifetime = c.combineWithPod(func(of *Container) *Counts {
		if s, ok := h.findRunningSeries(of); ok {
			return of.sinceStart(*h.totals[s], of.started, h.now)
		}
		return nil
	})

	coveredSince := h.takeWorstSpan(c) // sets c.Recent
	c.hasShortHistory = h.now.Sub(coveredSince) <= ShortHistory
	if c.Recent == nil {
		c.Problem = h.whyNoSpan(c)
	}
}

// takeWorstSpan sets c.Recent to the counts of the most throttled span, and c.lastHour to those of the latest
// hour. It returns how far back the data about the current limit goes.
func (h *history) takeWorstSpan(c *Container) time.Time {
	// The hours run from the latest to the oldest. If even the latest may include another limit, try the last
	// minutes.
	if c.sameLimitSince().After(h.hours[0].start()) {
		h.keepSpanIfWorse(c, h.lastMinutes)
	}

	since := h.now
	usableSoFar := true
	for i, in := range h.hours {
		hasData, usable := h.keepSpanIfWorse(c, in) // replaces c.Recent if this hour is worse
		if i == 0 {
			c.fromHistory = true
			c.lastHour = c.Recent
		}

		usableSoFar = usableSoFar && usable
		if usableSoFar && hasData {
			since = in.start()
		}
	}

	return since
}

// sameLimitSince returns the time from which the series with the container's labels are known to describe the
// current limit. The zero time means always. If pod names are reused, older series may be about a pod with
// another limit.
func (c *Container) sameLimitSince() time.Time {
	kind := c.Workload.Kind
	if reusesNames := kind == "StatefulSet" || kind == "Pod" || kind == "StaticPod"; reusesNames {
		return cmp.Or(c.resizedAt, c.pod.created)
	}
	return c.resizedAt
}

// keepSpanIfWorse sets c.Recent to the container's counts in a span, if they are the worst so far. It
// reports whether the span has data about the container's template, and whether all of that data is
// about the current limit.
func (h *history) keepSpanIfWorse(c *Container, in *span) (hasData, usable bool) {
	mayIncludeOtherLimit := c.resizedAt.After(in.start())
	if mayIncludeOtherLimit {
		return false, false
	}

	usable = true
	podsOfTemplate := append([]podName{{c.Namespace, c.Pod}}, h.earlierPods[c.pod]...)
	for _, name := range podsOfTemplate {
		if _, ok := in.shares[name]; ok {
			hasData = true
		}

		for uid, cgroups := range in.findSeriesByUID(c.pod, name) {
			if !h.keepPodIfWorse(c, in, name, uid, cgroups) {
				usable = false
			}
		}
	}

	return hasData, usable
}

// keepPodIfWorse sets c.Recent to one pod's counts in a span, if they are the worst so far. That pod is either c's pod
// or an earlier pod, and its UID may be empty. keepPodIfWorse returns false if the counts may be about another limit.
func (h *history) keepPodIfWorse(c *Container, in *span, name podName, uid string, cgroups map[*Container][]series) bool {
	sameName := name.name == c.Pod
	isOwnPod := sameName && h.isOwnPod(c, in, uid)

	// A pod's cgroup also counts its init containers. Only for c's own pod is it known when they ended.
	podCountersApply := !c.pod.hasInit
	if isOwnPod {
		podCountersApply = c.pod.whole.hasSameLimitSince(in.start())
	}

	counts := c.combineWithPod(func(of *Container) *Counts {
		if of.Name == WholePod && !podCountersApply {
			return nil
		}
		return in.sumInstances(cgroups[of])
	})
	if counts == nil {
		return true
	}

	if !isOwnPod {
		isRunningNamesake := sameName && uid != "" && !h.hasEnded(uid)
		if isRunningNamesake || !c.fitsCurrentLimit(counts) {
			return false
		}
		isKnownToBeOtherPod := !sameName || uid != ""
		if isKnownToBeOtherPod {
			counts.EarlierPod = name.name
		}
	}

	c.Recent = c.pickWorse(c.Recent, counts)
	return true
}

// isOwnPod reports whether series with the name of c's pod are about that pod, and not about a
// namesake. The UID comes from a cgroup path, and may be empty.
func (h *history) isOwnPod(c *Container, in *span, uid string) bool {
	if uid == "" {
		// Without a UID, only the time can tell. A span that began before the pod got its limit may include an
		// earlier pod with the same name.
		return !c.sameLimitSince().After(in.start())
	}
	if uid == c.pod.uid {
		return true
	}

	// Container IDs are unique. If one of the pod's containers runs below this UID, the cgroup is the pod's,
	// although the API server reports another UID.
	hasUID := func(s series) bool { return s.podUID == uid }
	return slices.ContainsFunc(c.pod.members, func(member *Container) bool {
		return member.id != "" && slices.ContainsFunc(h.known.byInstance[member.id], hasUID)
	})
}

// hasEnded reports whether the pod with a UID has no current series.
func (h *history) hasEnded(uid string) bool {
	for s := range h.totals {
		if s.podUID == uid {
			return false
		}
	}
	return true
}

// fitsCurrentLimit reports whether an earlier pod's counts fit the container's current limit. A
// throttled period uses the whole quota, and no period uses more. Unless the pod is known to have
// the same template, its usage must also be too close to the limit for a much lower limit to fit.
func (c *Container) fitsCurrentLimit(counts *Counts) bool {
	// These are bounds on the CPU time, as shares of the quota of all periods or of the throttled periods.
	const (
		maxOfAll                     = 1.1
		minOfAll                     = 0.5
		minOfThrottled               = 0.8
		minOfThrottledIfSameTemplate = 0.5
	)

	sameTemplate := c.template().samePodTemplate
	used := orZero(counts.CPUSeconds)
	quotaOfAll := c.quotaSeconds(counts.Periods)
	quotaOfThrottled := c.quotaSeconds(counts.Throttled())

	switch {
	case !c.verdictOf(counts).Listed(): // such counts lead to no estimate, so their limit does not matter
		return true
	case counts.CPUSeconds == nil:
		return sameTemplate
	case used > maxOfAll*quotaOfAll && c.Name != WholePod: // the periods of a pod-level limit are those of one container
		return false
	case sameTemplate:
		return used >= minOfThrottledIfSameTemplate*quotaOfThrottled
	default:
		return used >= minOfThrottled*quotaOfThrottled && used >= minOfAll*quotaOfAll
	}
}

// findSeriesByUID returns the series of the pods with the given name, by the pods' UIDs and by the
// corresponding containers of p.
func (s *span) findSeriesByUID(p *pod, name podName) map[string]map[*Container][]series {
	all := map[string]map[*Container][]series{}
	for _, c := range p.cgroups() {
		found := s.known.byLabels[cgroup{name.namespace, name.name, c.Name}]
		if name.name == c.Pod {
			found = slices.Concat(s.known.findSeries(c)) // the matches by ID and by labels
		} else if name.name == "" {
			continue
		}

		for _, one := range found {
			if all[one.podUID] == nil {
				all[one.podUID] = map[*Container][]series{}
			}
			all[one.podUID][c] = append(all[one.podUID][c], one)
		}
	}

	return all
}

// sumInstances adds up the instances of a container. It returns nil if none of them has counts.
func (s *span) sumInstances(all []series) (total *Counts) {
	// An instance is one run of the container. If it has several cgroups, keep the cgroup that counted the most.
	instances := map[string]series{}
	for _, one := range all {
		other, seen := instances[one.instanceID()]
		if !seen || s.values[one].compare(*s.values[other]) > 0 {
			instances[one.instanceID()] = one
		}
	}

	for _, one := range instances {
		counts := s.countsOf(one)
		if counts == nil {
			continue
		}

		if total != nil {
			counts.LengthUnknown = counts.LengthUnknown || total.LengthUnknown
			counts.Seconds = min(counts.Seconds+total.Seconds, s.length.Seconds())
			counts.Periods += total.Periods
			counts.ThrottledPeriods += total.ThrottledPeriods
			counts.ThrottledSeconds = addIfKnown(counts.ThrottledSeconds, total.ThrottledSeconds)
			counts.CPUSeconds = addIfKnown(counts.CPUSeconds, total.CPUSeconds)
		}

		total = counts
	}

	return total
}

// countsOf returns the counts of one series, or nil. Their length is the time in which the series existed.
func (s *span) countsOf(one series) *Counts {
	counts := s.values[one].counts(s.end, s.length.Seconds())
	if counts == nil {
		return nil
	}

	// Only a series that began or ended within the span has an entry. The entry is in cores, so the CPU time
	// divided by it is the series' duration. It is 0 for a series with a single sample.
	usage, partial := s.usage[one]
	counts.LengthUnknown = partial && usage == 0 && orZero(counts.CPUSeconds) > 0
	if usage > 0 && counts.CPUSeconds != nil {
		counts.Seconds = min(counts.Seconds, *counts.CPUSeconds/usage)
	}

	return counts
}

func addIfKnown(a, b *float64) *float64 {
	if a == nil || b == nil {
		return nil
	}
	return new(*a + *b)
}

// whyNoSpan returns why a container could not be measured in any span.
func (h *history) whyNoSpan(c *Container) Problem {
	switch recently := h.now.Add(-lastMinutesLength); {
	case c.resizedAt.After(recently):
		return LimitChanged
	case c.running && c.started.After(recently):
		return JustStarted
	}
	return c.whyNoCounters()
}
