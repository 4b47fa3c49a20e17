package survey

import (
	"cmp"
	"path"
	"regexp"
	"strings"
)

var (
	runtimeIDPattern = regexp.MustCompile(`[0-9a-f]{64}`)
	// The systemd cgroup driver replaces the dashes of a UID with underscores.
	podUIDPattern = regexp.MustCompile(`pod([0-9a-f_-]{32,36})(?:\.slice)?`)
)

// cgroup names a container by cAdvisor's labels. For the pod's own cgroup, container is WholePod.
type cgroup struct{ namespace, pod, container string }

func (c *Container) cgroup() cgroup { return cgroup{c.Namespace, c.Pod, c.Name} }

// series identifies the cgroup that a series of cAdvisor is about. Any field can be empty, because
// some runtimes omit labels, and relabeling can drop them.
type series struct {
	cgroup
	id                string // the labels "id" and "name", which differ between cgroups
	runtimeID, podUID string
}

// seriesOf interprets cAdvisor's labels. It returns false for cgroups that belong to neither a
// container nor a pod.
func seriesOf(label func(name string) string) (series, bool) {
	id, name := label("id"), label("name")
	s := series{cgroup: cgroup{label("namespace"), label("pod"), label("container")}, id: id + " " + name}
	below := id // the part of the path below the pod, because a node that is a container has an ID too
	if found := podUIDPattern.FindAllStringSubmatchIndex(id, -1); found != nil {
		last := found[len(found)-1]
		s.podUID, below = strings.ReplaceAll(id[last[2]:last[3]], "_", "-"), id[last[1]:]
	}
	if ids := runtimeIDPattern.FindAllString(name+" "+below, -1); ids != nil {
		s.runtimeID = ids[len(ids)-1]
	}
	switch {
	case s.container == "POD" || strings.Contains(path.Base(id), "conmon"): // a sandbox, or CRI-O's monitor process
		return s, false
	case s.container == "" && s.runtimeID == "" && (s.podUID != "" && below == "" || s.podUID == "" && name == "" && s.pod != ""):
		s.container = WholePod
	}
	return s, s.runtimeID != "" || s.container == WholePod || s.pod != "" && s.container != ""
}

// instance is the same for all series about one run of a container.
func (s series) instance() string {
	if s.container == WholePod {
		return s.podUID
	}
	return cmp.Or(s.runtimeID, s.id)
}

// instance returns the value of series.instance that the API server reports for the container.
func (c *Container) instance() string {
	if c.Name == WholePod {
		return c.pod.uid
	}
	return c.id
}

// isCurrent reports whether an ID proves that the series is about the container's listed instance.
func (c *Container) isCurrent(s series) bool {
	return c.instance() != "" && c.instance() == s.instance()
}

// catalog finds the series about a container.
type catalog struct {
	byInstance map[string][]series
	byLabels   map[cgroup][]series
}

func newCatalog[V any](all map[series]V) catalog {
	k := catalog{map[string][]series{}, map[cgroup][]series{}}
	for s := range all {
		k.byInstance[s.instance()] = append(k.byInstance[s.instance()], s)
		k.byLabels[s.cgroup] = append(k.byLabels[s.cgroup], s)
	}
	return k
}

// find returns the series that have the container's ID, and the other series that have its labels.
func (k catalog) find(c *Container) (byID, byLabels []series) {
	if c.instance() != "" {
		byID = k.byInstance[c.instance()]
	}
	for _, s := range k.byLabels[c.cgroup()] {
		if !c.isCurrent(s) && c.Pod != "" {
			byLabels = append(byLabels, s)
		}
	}
	return byID, byLabels
}
