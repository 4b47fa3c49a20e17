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
	id := label("id")
	name := label("name")
	s := series{cgroup: cgroup{label("namespace"), label("pod"), label("container")}, id: id + " " + name}

	// Search only below the pod, because a node that is a container has an ID too.
	podUID, below := cutAtPod(id)
	s.podUID = podUID
	if ids := runtimeIDPattern.FindAllString(name+" "+below, -1); ids != nil {
		s.runtimeID = ids[len(ids)-1]
	}

	isSandbox := s.container == "POD"
	isCRIOMonitor := strings.Contains(path.Base(id), "conmon")
	if isSandbox || isCRIOMonitor {
		return s, false
	}

	hasNoContainer := s.container == "" && s.runtimeID == ""
	pathEndsAtPod := s.podUID != "" && below == ""
	hasOnlyPodLabel := s.podUID == "" && name == "" && s.pod != ""
	if hasNoContainer && (pathEndsAtPod || hasOnlyPodLabel) {
		s.container = WholePod
	}

	hasLabels := s.pod != "" && s.container != ""
	return s, s.runtimeID != "" || s.container == WholePod || hasLabels
}

// cutAtPod returns the last pod UID in a cgroup path, and the rest of the path. Without a UID, the rest
// is the whole path.
func cutAtPod(cgroupPath string) (uid, rest string) {
	matches := podUIDPattern.FindAllStringSubmatchIndex(cgroupPath, -1)
	if matches == nil {
		return "", cgroupPath
	}

	last := matches[len(matches)-1]
	uid = cgroupPath[last[2]:last[3]] // the pattern's group
	rest = cgroupPath[last[1]:]

	return strings.ReplaceAll(uid, "_", "-"), rest // systemd writes the dashes of a UID as underscores
}

// instanceID is the same for all series about one run of a container.
func (s series) instanceID() string {
	if s.container == WholePod {
		return s.podUID
	}
	return cmp.Or(s.runtimeID, s.id)
}

// instanceID returns the value of series.instanceID that the API server reports for the container.
func (c *Container) instanceID() string {
	if c.Name == WholePod {
		return c.pod.uid
	}
	return c.id
}

// matchesInstanceID reports whether an ID proves that the series is about the instance that the API server reported for
// the container.
func (c *Container) matchesInstanceID(s series) bool {
	return c.instanceID() != "" && c.instanceID() == s.instanceID()
}

// catalog finds the series about a container.
type catalog struct {
	byInstance map[string][]series
	byLabels   map[cgroup][]series
}

// newCatalog indexes the keys of all by container instance and by cgroup labels.
func newCatalog[V any](all map[series]V) catalog {
	k := catalog{map[string][]series{}, map[cgroup][]series{}}
	for s := range all {
		k.byInstance[s.instanceID()] = append(k.byInstance[s.instanceID()], s)
		k.byLabels[s.cgroup] = append(k.byLabels[s.cgroup], s)
	}
	return k
}

// findSeries returns the series that have the container's ID, and the other series that have its labels.
func (k catalog) findSeries(c *Container) (byID, byLabels []series) {
	if c.instanceID() != "" {
		byID = k.byInstance[c.instanceID()]
	}

	for _, s := range k.byLabels[c.cgroup()] {
		if !c.matchesInstanceID(s) && c.Pod != "" {
			byLabels = append(byLabels, s)
		}
	}

	return byID, byLabels
}
