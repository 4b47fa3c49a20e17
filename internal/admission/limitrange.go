package admission

import (
	"cmp"
	"math"

	corev1 "k8s.io/api/core/v1"
)

// Range is one item of a LimitRange.
type Range struct {
	// By identifies the object, such as "LimitRange small".
	By string
	corev1.LimitRangeItem
}

// RangesOf returns the items of all given LimitRanges.
func RangesOf(objects []corev1.LimitRange) []Range {
	var all []Range
	for _, o := range objects {
		for _, item := range o.Spec.Limits {
			all = append(all, Range{"LimitRange " + o.Name, item})
		}
	}
	return all
}

// subjectsIn returns the pod or the containers that the range applies to. If a container name is
// given, the other containers are left out.
func (r Range) subjectsIn(spec *corev1.PodSpec, container string) []subject {
	var all []subject
	switch r.Type {
	case corev1.LimitTypePod:
		pod := *spec
		pod.Overhead = nil // LimitRanges ignore the pod overhead
		all = append(all, subject{"the pod", Requests(&pod), podLimits(&pod)})
	case corev1.LimitTypeContainer:
		for c := range Containers(spec) {
			if container == "" || c.Name == container {
				all = append(all, subject{"container " + c.Name, c.Resources.Requests, c.Resources.Limits})
			}
		}
	}

	return all
}

// subject is a container or a whole pod.
type subject struct {
	name             string
	requests, limits corev1.ResourceList
}

// checkRanges returns the first reason why a LimitRange rejects the pod or one of its containers, or nil.
func (c Cluster) checkRanges(spec *corev1.PodSpec) *Rejection {
	const allContainers = ""

	var first *Rejection
	for _, r := range c.LimitRanges {
		for _, s := range r.subjectsIn(spec, allContainers) {
			for _, name := range Resources() {
				first = cmp.Or(first, r.checkSubject(s, name))
			}
		}
	}

	return first
}

// checkSubject returns why the range rejects one resource of a container or pod, or nil.
func (r Range) checkSubject(s subject, name corev1.ResourceName) *Rejection {
	request := Amount(s.requests, name)
	limit := Amount(s.limits, name)
	_, hasLimit := s.limits[name]
	_, hasMax := r.Max[name]
	_, hasRatio := r.MaxLimitRequestRatio[name]
	minimum := Amount(r.Min, name)
	maximum := Amount(r.Max, name)

	switch {
	case (hasMax || hasRatio) && !hasLimit:
		return newRejection(r.By, "requires a %s limit for %s", Noun(name), s.name)
	case hasMax && max(limit, request) > maximum:
		return newRejection(r.By, "allows at most %s of %s for %s", Format(name, maximum), Noun(name), s.name)
	case request < minimum, hasLimit && limit < minimum:
		return newRejection(r.By, "requires at least %s of %s for %s", Format(name, minimum), Noun(name), s.name)
	case request < r.leastRequest(name, limit):
		ratio := r.MaxLimitRequestRatio[name]
		return newRejection(r.By, "allows %s a %s limit of at most %g times the request", s.name, Noun(name), ratio.AsApproximateFloat64())
	}

	return nil
}

// leastRequest returns the smallest request that the range's maxLimitRequestRatio allows for the
// given limit. It returns 0 if the range has no such ratio.
func (r Range) leastRequest(name corev1.ResourceName, limit int64) int64 {
	ratio := r.MaxLimitRequestRatio[name]
	milliRatio := float64(ratio.MilliValue())
	if milliRatio <= 0 {
		return 0
	}

	request := max(1, int64(math.Ceil(1000*float64(limit)/milliRatio)))

	// The API server compares in floating point, so it can reject a ratio that is exactly the maximum.
	if float64(limit)/float64(request)*1000 > milliRatio {
		request++
	}

	return request
}

// MissingRequest returns how much a container's request must grow to satisfy the
// maxLimitRequestRatio of all LimitRanges. spec must have its defaults applied.
func (c Cluster) MissingRequest(spec *corev1.PodSpec, container string, name corev1.ResourceName) int64 {
	var missing int64
	for _, r := range c.LimitRanges {
		for _, s := range r.subjectsIn(spec, container) {
			required := r.leastRequest(name, Amount(s.limits, name))
			missing = max(missing, required-Amount(s.requests, name))
		}
	}
	return missing
}
