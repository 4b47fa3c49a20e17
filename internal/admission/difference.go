package admission

import (
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// Difference is a request or a limit that has different values in two pod specs.
type Difference struct {
	// Container is empty for a pod-level value.
	Container string
	Resource  corev1.ResourceName
	Limit     bool
	// From and To are 0 if the value is not set.
	From, To int64
}

// Differences compares the pod-level resources and the resources of the containers that both specs
// have.
func Differences(from, to *corev1.PodSpec) []Difference {
	var all []Difference
	compareLists := func(container string, isLimit bool, a, b corev1.ResourceList) {
		union := withDefaults(a, b)
		for _, name := range slices.Sorted(maps.Keys(union)) {
			d := Difference{Container: container, Resource: name, Limit: isLimit, From: Amount(a, name), To: Amount(b, name)}
			if d.From != d.To {
				all = append(all, d)
			}
		}
	}

	compareContainer := func(container string) {
		a := ResourcesOf(from, container)
		b := ResourcesOf(to, container)
		if a != nil && b != nil {
			compareLists(container, true, a.Limits, b.Limits)
			compareLists(container, false, a.Requests, b.Requests)
		}
	}

	for c := range Containers(from) {
		compareContainer(c.Name)
	}
	compareContainer("") // the pod-level resources

	return all
}

// Field describes the value that differs, such as "the memory limit of container log".
func (d Difference) Field() string {
	kind := "request"
	if d.Limit {
		kind = "limit"
	}
	if d.Container == "" {
		return fmt.Sprintf("the pod-level %s %s", Noun(d.Resource), kind)
	}
	return fmt.Sprintf("the %s %s of container %s", Noun(d.Resource), kind, d.Container)
}

// Values returns both values for use in a sentence.
func (d Difference) Values() (from, to string) {
	format := func(amount int64) string {
		if amount == 0 {
			return "none"
		}
		return Format(d.Resource, amount)
	}
	return format(d.From), format(d.To)
}

// String describes the difference as in "the CPU limit of container app from 100m to 200m".
func (d Difference) String() string {
	from, to := d.Values()
	return fmt.Sprintf("%s from %s to %s", d.Field(), from, to)
}
