package survey

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"time"
)

// history holds what Prometheus has about some containers.
type history struct {
	now     time.Time
	totals  map[series]*counters
	known   catalog // of totals
	periods map[series]float64
	cpus    map[string]int
	// The field "live" holds the pods that are still being scraped. Such a pod is not an earlier
	// pod of a template. It is either not selected, or in another cluster.
	live        map[podName]float64
	hours       []*span // the latest first
	lastMinutes *span
	// The field "earlier" holds the pods that no longer run. They are assigned to the youngest pod
	// of their template.
	earlier map[*pod][]podName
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

// template describes the pods that a container's controller creates.
type template struct {
	namespace string
	pods      string // a regular expression for their names
	// The field "fixed" reports that all pods with such a name have the same pod template.
	fixed bool
}

func (c *Container) template() template {
	const suffix, maxPrefix = "[a-z0-9]{5}", 58 // as in the API server's generated names
	prefix := c.pod.controller.Name + "-"
	switch kind := c.pod.controller.Kind; {
	case c.Workload.Kind == "CronJob":
		return template{c.Namespace, regexp.QuoteMeta(c.Workload.Name) + "-[0-9]{5,}-?([0-9]+-)?" + suffix, false}
	case (kind == "ReplicaSet" || kind == "Job" || kind == "DaemonSet") && regexp.MustCompile("^"+regexp.QuoteMeta(prefix)+suffix+"$").MatchString(c.Pod) && len(prefix) <= maxPrefix:
		return template{c.Namespace, regexp.QuoteMeta(prefix) + suffix, kind != "DaemonSet"}
	}
	return template{c.Namespace, regexp.QuoteMeta(c.Pod), false}
}

// index prepares the lookups.
func (h *history) index(containers []*Container) {
	h.known, h.earlier = newCatalog(h.totals), map[*pod][]podName{}
	ended := map[podName]bool{}
	for _, in := range append(slices.Clone(h.hours), cmp.Or(h.lastMinutes, &span{})) {
		maps.DeleteFunc(in.values, func(s series, _ *counters) bool { return h.totals[s] != nil && h.totals[s].neverRan() })
		in.known = newCatalog(in.values)
		for name := range in.shares {
			ended[name] = h.live[name] == 0
		}
	}
	youngest := map[template]*pod{}
	for _, c := range containers {
		ended[podName{c.Namespace, c.Pod}] = false
		if t := c.template(); youngest[t] == nil || c.pod.created.After(youngest[t].created) {
			youngest[t] = c.pod
		}
	}
	byNamespace := map[string][]string{}
	for name, hasEnded := range ended {
		if hasEnded {
			byNamespace[name.namespace] = append(byNamespace[name.namespace], name.name)
		}
	}
	for t, heir := range youngest {
		pattern := regexp.MustCompile("^(?:" + t.pods + ")$")
		for _, name := range byNamespace[t.namespace] {
			if pattern.MatchString(name) {
				h.earlier[heir] = append(h.earlier[heir], podName{t.namespace, name})
			}
		}
		slices.SortFunc(h.earlier[heir], func(a, b podName) int { return cmp.Compare(a.name, b.name) })
	}
}

// running returns the series of the container's running instance.
func (h *history) running(c *Container) (series, bool) {
	byID, byLabels := h.known.find(c)
	if len(byID) > 0 {
		return slices.MaxFunc(byID, func(a, b series) int { return h.totals[a].compare(*h.totals[b]) }), true
	}
	if len(byLabels) == 1 && (byLabels[0].runtimeID == "" || c.id == "") {
		return byLabels[0], true
	}
	return series{}, false
}

// measure sets the container's counts, or the reason why they are unknown.
func (h *history) measure(c *Container) {
	c.Recent, c.Problem, c.NodeCPUs = nil, "", h.cpus[c.Node] // discard the results of an attempt to read the kubelets
	if s, ok := h.running(c); ok {
		c.period = time.Duration(h.periods[s]) * time.Microsecond
	}
	c.Lifetime = c.combine(func(of *Container) *Counts {
		if s, ok := h.running(of); ok {
			return of.sinceStart(*h.totals[s], of.started, h.now)
		}
		return nil
	})
	since, complete := h.now, true
	if c.sameLimitSince().After(h.hours[0].start()) {
		h.takeSpan(c, h.lastMinutes)
	}
	for i, in := range h.hours {
		hasData, usable := h.takeSpan(c, in)
		if i == 0 {
			c.fromHistory = true
			c.lastHour = c.Recent
		}
		if complete = complete && usable; complete && hasData {
			since = in.start()
		}
	}
	c.short = h.now.Sub(since) <= ShortHistory
	if c.Recent == nil {
		c.Problem = h.whyNoSpan(c)
	}
}

// sameLimitSince returns the time from which the series with the container's labels are known to
// describe the current limit.
func (c *Container) sameLimitSince() time.Time {
	if kind := c.Workload.Kind; kind == "StatefulSet" || kind == "Pod" || kind == "StaticPod" { // these pods' names are reused
		return cmp.Or(c.resized, c.pod.created)
	}
	return c.resized
}

// takeSpan sets c.Recent to the container's counts in a span, if they are the worst so far. It
// reports whether the span has data about the container's template, and whether all of that data is
// about the current limit.
func (h *history) takeSpan(c *Container, in *span) (hasData, usable bool) {
	if c.resized.After(in.start()) {
		return false, false
	}
	usable = true
	for _, name := range append([]podName{{c.Namespace, c.Pod}}, h.earlier[c.pod]...) {
		if _, ok := in.shares[name]; ok {
			hasData = true
		}
		for uid, cgroups := range in.cgroups(c.pod, name) {
			listed := name.name == c.Pod && (uid == "" && !c.sameLimitSince().After(in.start()) || uid != "" && h.hasUID(c, uid))
			counts := c.combine(func(of *Container) *Counts {
				if of.Name == WholePod && (listed && !of.describes(in.start()) || !listed && c.pod.hasInit) {
					return nil
				}
				return in.sum(cgroups[of])
			})
			switch {
			case counts == nil:
			case listed:
				c.Recent = c.worse(c.Recent, counts)
			case c.hadSameLimit(counts) && (name.name != c.Pod || uid == "" || h.hasEnded(uid)):
				if name.name != c.Pod || uid != "" {
					counts.EarlierPod = name.name
				}
				c.Recent = c.worse(c.Recent, counts)
			default:
				usable = false
			}
		}
	}
	return hasData, usable
}

// hasUID reports whether a UID from a cgroup path belongs to the container's pod.
func (h *history) hasUID(c *Container, uid string) bool {
	return uid == c.pod.uid || slices.ContainsFunc(c.pod.members, func(member *Container) bool {
		return member.id != "" && slices.ContainsFunc(h.known.byInstance[member.id], func(s series) bool { return s.podUID == uid })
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

// hadSameLimit reports whether an earlier pod's counts fit the container's current limit. A
// throttled period uses the whole quota, and no period uses more. Unless the pod is known to have
// the same template, its usage must also be too close to the limit for a much lower limit to fit.
func (c *Container) hadSameLimit(counts *Counts) bool {
	const most, leastIfFixed, least, leastOfAllPeriods = 1.1, 0.5, 0.8, 0.5
	fixed, used := c.template().fixed, orZero(counts.CPUSeconds)
	switch all, throttled := c.quotaSeconds(counts.Periods), c.quotaSeconds(counts.Throttled()); {
	case !c.verdictOf(counts).Listed():
		return true
	case counts.CPUSeconds == nil:
		return fixed
	case used > most*all && c.Name != WholePod: // the periods of a pod-level limit are those of one container
		return false
	case fixed:
		return used >= leastIfFixed*throttled
	default:
		return used >= least*throttled && used >= leastOfAllPeriods*all
	}
}

// cgroups returns the series of the pods with the given name, by the pods' UIDs and by the
// corresponding containers of p.
func (s *span) cgroups(p *pod, name podName) map[string]map[*Container][]series {
	all := map[string]map[*Container][]series{}
	for _, c := range p.cgroups() {
		found := s.known.byLabels[cgroup{name.namespace, name.name, c.Name}]
		if name.name == c.Pod {
			found = slices.Concat(s.known.find(c))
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

// sum adds up the instances of a container. It returns nil if none of them has counts.
func (s *span) sum(all []series) (total *Counts) {
	instances := map[string]series{}
	for _, one := range all {
		if other, ok := instances[one.instance()]; !ok || s.values[one].compare(*s.values[other]) > 0 {
			instances[one.instance()] = one
		}
	}
	add := func(a, b *float64) *float64 {
		if a == nil || b == nil {
			return nil
		}
		return new(*a + *b)
	}
	for _, one := range instances {
		counts := s.values[one].counts(s.end, s.length.Seconds())
		if counts == nil {
			continue
		}
		usage, partial := s.usage[one]
		counts.LengthUnknown = partial && usage == 0 && orZero(counts.CPUSeconds) > 0
		if usage > 0 && counts.CPUSeconds != nil {
			counts.Seconds = min(counts.Seconds, *counts.CPUSeconds/usage)
		}
		if total != nil {
			counts.LengthUnknown = counts.LengthUnknown || total.LengthUnknown
			counts.Seconds = min(counts.Seconds+total.Seconds, s.length.Seconds())
			counts.Periods, counts.ThrottledPeriods = counts.Periods+total.Periods, counts.ThrottledPeriods+total.ThrottledPeriods
			counts.ThrottledSeconds, counts.CPUSeconds = add(counts.ThrottledSeconds, total.ThrottledSeconds), add(counts.CPUSeconds, total.CPUSeconds)
		}
		total = counts
	}
	return total
}

// whyNoSpan returns why a container could not be measured in any span.
func (h *history) whyNoSpan(c *Container) Problem {
	switch recently := h.now.Add(-afterResize); {
	case c.resized.After(recently):
		return LimitChanged
	case c.running && c.started.After(recently):
		return JustStarted
	}
	return c.missing()
}
