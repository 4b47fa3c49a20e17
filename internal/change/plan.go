package change

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
)

// Target is a container to change, together with the constraints on the change.
type Target struct {
	// Spec is the spec of the pod template. For an in-place resize, it is the spec of the pod. Spec
	// must contain the container.
	Spec *corev1.PodSpec
	// Container is empty if the pod-level resources in spec.resources are to be changed.
	Container string
	// Injected holds the names of the containers in Spec that a webhook adds to each pod.
	Injected []string
	// Observed holds the resources of the running container. If neither the template nor a
	// LimitRange sets a value, a webhook may have set it, so the observed value is used.
	Observed corev1.ResourceRequirements
	Pods     admission.Pods
	Cluster  admission.Cluster
	// ExclusiveCPUs reports that the container is pinned to as many CPUs as its limit.
	ExclusiveCPUs bool
}

// Options restrict a plan.
type Options struct {
	// Exact allows only the wanted limit. Without Exact, a LimitRange can cap a higher limit.
	Exact bool
	// RequestFollows raises a request that equals the limit together with that limit, so that a Guaranteed pod
	// stays Guaranteed.
	RequestFollows bool
}

// Plan is a change, together with the information that the user needs before applying it.
type Plan struct {
	Change
	// Value is the new limit or request. If it differs from the wanted value, Notes explains why.
	Value int64
	// Capped reports that a LimitRange keeps Value below the wanted value.
	Capped bool
	// Obstacle says why the change must not be applied. It is empty if the change is safe.
	Obstacle string
	// Warning says how much room the new pods need. It is empty unless the change raises their requests.
	Warning string
	// Notes are sentences about consequences other than the new value.
	Notes []string
	// Summary states which fields change and which keep their values.
	Summary string
}

// Planner plans changes of one container.
type Planner struct {
	Target
	before *corev1.PodSpec // the current spec, with defaults applied
	// possibleSpecs holds the resulting spec for each combination of the offered changes, because
	// the user may apply any subset of them.
	possibleSpecs []*corev1.PodSpec
	// offeredLimits holds the limits of the plans that were passed to Offer.
	offeredLimits map[corev1.ResourceName]int64
	// mayChangeQOSClass allows changes of the QoS class.
	mayChangeQOSClass bool
}

// NewPlanner returns a planner for a container.
func NewPlanner(t Target) *Planner {
	// A pod-level change needs resources to write to. The copy protects the caller's spec.
	if t.Container == "" && t.Spec.Resources == nil {
		t.Spec = t.Spec.DeepCopy()
		t.Spec.Resources = &corev1.ResourceRequirements{}
	}
	p := &Planner{Target: t, possibleSpecs: []*corev1.PodSpec{t.Spec}, offeredLimits: map[corev1.ResourceName]int64{}}
	p.before = p.effectiveSpec(t.Spec)
	return p
}

// Offer records that a plan is shown to the user. Each later plan must then be safe both with and
// without this plan.
func (p *Planner) Offer(plan Plan) {
	if plan.Obstacle != "" {
		return
	}

	for _, spec := range slices.Clone(p.possibleSpecs) {
		p.possibleSpecs = append(p.possibleSpecs, plan.Apply(spec))
	}

	if plan.Limit != nil {
		p.offeredLimits[plan.Resource] = *plan.Limit
	}
}

// Present returns the limit and the request that the container would have in a new pod. A value
// that is not set is 0.
func (p *Planner) Present(name corev1.ResourceName) (limit, request int64) {
	r := p.targetResources(p.before)
	return admission.Amount(r.Limits, name), admission.Amount(r.Requests, name)
}

// PodRequest returns the amount that the scheduler reserves for the whole pod.
func (p *Planner) PodRequest(name corev1.ResourceName) int64 {
	return admission.Amount(admission.Requests(p.before), name)
}

// PodRequestAfter returns the amount that the scheduler would reserve for the whole pod after a
// change.
func (p *Planner) PodRequestAfter(c Change) int64 {
	return admission.Amount(admission.Requests(p.specAfter(c)), c.Resource)
}

// Autoscaled returns the request that a HorizontalPodAutoscaler's percentage refers to, before and
// after a change. If wholePod is false, the autoscaler looks only at the target's container.
func (p *Planner) Autoscaled(c Change, wholePod bool) (from, to int64) {
	after := p.specAfter(c)
	if wholePod {
		return admission.AutoscaledRequest(p.before, c.Resource), admission.AutoscaledRequest(after, c.Resource)
	}

	from = admission.Amount(p.targetResources(p.before).Requests, c.Resource)
	to = admission.Amount(p.targetResources(after).Requests, c.Resource)
	return from, to
}

// Guaranteed reports whether the pod has the QoS class Guaranteed.
func (p *Planner) Guaranteed() bool { return admission.QOS(p.before) == corev1.PodQOSGuaranteed }

// Limit plans a new limit. A higher limit keeps the request, so that the new pods fit wherever the old pods do.
// The request rises only if exclusive CPUs, an in-place resize or the options require that.
func (p *Planner) Limit(name corev1.ResourceName, want int64, o Options) Plan {
	if obstacle := p.explainWrongLevel(name, want); obstacle != "" {
		c := p.newChange(name)
		c.Limit = &want
		return Plan{Change: c, Value: want, Obstacle: obstacle}
	}

	var notes []string
	step := stepOf(name)

	if name == corev1.ResourceCPU && p.hasExclusiveCPUs() {
		step = 1000
		if whole := WholeCPUs(want); whole != want {
			want = whole
			notes = append(notes, WholeCPUsNote)
		}
	}

	value := want
	if !o.Exact {
		value = p.capLimit(name, want, step, o)
	}
	if value < want {
		notes = append(notes, fmt.Sprintf("A LimitRange allows %s instead of %s.", admission.Format(name, value), admission.Format(name, want)))
	}

	plan := p.plan(p.withLimit(name, value, o))
	plan.Capped = value < want
	plan.Value = *plan.Limit
	plan.Notes = append(notes, plan.Notes...)
	return plan
}

// capLimit returns the highest multiple of step that the LimitRanges allow, if they reject the wanted limit. If no
// such limit is worth a rollout, it returns the wanted limit.
func (p *Planner) capLimit(name corev1.ResourceName, want, step int64, o Options) int64 {
	isRejected := func(value int64) bool { return p.Cluster.CheckRanges(p.specAfter(p.withLimit(name, value, o))) != "" }
	present, _ := p.Present(name)
	lowest := (present+present/50)/step + 1 // in steps, and more than 2% above the present limit
	if want < lowest*step || !isRejected(want) || isRejected(lowest*step) {
		return want
	}

	allowed := sort.Search(int(want/step-lowest+1), func(i int) bool { return isRejected((lowest + int64(i)) * step) })
	return (lowest + int64(allowed) - 1) * step
}

// LimitWithRequest plans exactly the given limit and request as one change.
func (p *Planner) LimitWithRequest(name corev1.ResourceName, limit, request int64) Plan {
	c := p.withRequest(name, &limit, request)
	c.requestWanted = true

	plan := p.plan(c)
	plan.Value = limit
	return plan
}

// LimitAsGuaranteed plans the alternative to a plan that makes the pod Burstable. The alternative sets the same limit,
// and raises the request too. It ignores the offered plans. The result is false if there is no such alternative.
func (p *Planner) LimitAsGuaranteed(first Plan) (Plan, bool) {
	if !p.BecomesBurstable(first.Change) {
		return Plan{}, false
	}

	plan := NewPlanner(p.Target).Limit(first.Resource, first.Value, Options{Exact: true, RequestFollows: true})
	return plan, plan.Obstacle == "" && !plan.PodLevel()
}

// BecomesBurstable reports whether a change makes a Guaranteed pod Burstable.
func (p *Planner) BecomesBurstable(c Change) bool {
	return c.keepsRequest && p.Guaranteed() && admission.QOS(p.specAfter(c)) == corev1.PodQOSBurstable
}

// hasExclusiveCPUs reports whether the container has CPUs that the kubelet grants only to a Guaranteed pod, and only
// for a whole number of CPUs.
func (p *Planner) hasExclusiveCPUs() bool {
	present, _ := p.Present(corev1.ResourceCPU)
	return p.ExclusiveCPUs && p.Container != "" && p.Guaranteed() && present%1000 == 0
}

// WholeCPUs rounds millicores up to whole CPUs.
func WholeCPUs(millicores int64) int64 { return (millicores + 999) / 1000 * 1000 }

// WholeCPUsNote explains why a limit is rounded to whole CPUs.
const WholeCPUsNote = "The limit stays a whole number of CPUs, so that the container keeps its exclusive CPUs."

// Request plans a new request, which never exceeds the limit. If the request is valid only together
// with a limit that was offered before, the change includes that limit.
func (p *Planner) Request(name corev1.ResourceName, want int64) Plan {
	presentLimit, _ := p.Present(name)
	offeredLimit, isOffered := p.offeredLimits[name]
	if ceiling := cmp.Or(offeredLimit, presentLimit); ceiling > 0 {
		want = min(want, ceiling)
	}

	c := p.withRequest(name, nil, want)
	if isOffered {
		// withRequest may lower a request to keep the QoS class. The offered limit can make that unnecessary.
		withOfferedLimit := p.withRequest(name, &offeredLimit, want)
		exceedsLimit := presentLimit > 0 && *c.Request > presentLimit
		if exceedsLimit || p.findObstacle(c) != "" || *withOfferedLimit.Request > *c.Request {
			c = withOfferedLimit
		}
	}

	plan := p.plan(c)
	plan.Value = *plan.Request
	return plan
}

// stepOf returns the granularity of planned values: 10m of CPU, or 1Mi of memory.
func stepOf(name corev1.ResourceName) int64 {
	if name == corev1.ResourceCPU {
		return 10
	}
	return admission.Mebibyte
}

// plan checks a change, and describes it.
func (p *Planner) plan(c Change) Plan {
	if obstacle := p.findObstacle(c); obstacle != "" {
		return Plan{Change: c, Obstacle: obstacle}
	}

	after := p.specAfter(c)
	return Plan{Change: c, Warning: p.warnAboutRoom(c), Notes: p.describeConsequences(c, after), Summary: p.summarizeChange(c, after)}
}

// Uncertainty returns why only the API server can tell whether it accepts a change, or "".
func (p *Planner) Uncertainty(c Change) string {
	mayGetDefaults := len(p.Cluster.LimitRanges)+len(p.Injected) > 0

	switch after := p.specAfter(c); {
	case p.Cluster.SpendsQuota(p.before, after):
		return "The change uses more of a ResourceQuota"
	case admission.QOS(after) != admission.QOS(p.before):
		return "A policy may reject the pod's new QoS class"
	case p.Spec.Resources != nil && mayGetDefaults && !p.Pods.InPlace:
		return "The pod-level defaults depend on the version of Kubernetes"
	}
	return ""
}

// Admit returns why a LimitRange or a ResourceQuota rejects several changes together, or "".
func (p *Planner) Admit(changes ...Change) string {
	before, after := p.Specs(changes...)
	return p.Cluster.Admit(before, after, p.Pods)
}

// Specs returns the specs that a new pod is expected to have without and with several changes.
func (p *Planner) Specs(changes ...Change) (before, after *corev1.PodSpec) {
	return p.before, p.effectiveSpec(ApplyAll(p.Spec, changes))
}

// withLimit returns the change that sets a limit, including any change of the request that the
// limit requires.
func (p *Planner) withLimit(name corev1.ResourceName, newLimit int64, o Options) Change {
	presentLimit, presentRequest := p.Present(name)
	c := p.buildChange(name, &newLimit, min(presentRequest, newLimit))

	// Kubernetes rejects a resize that changes the QoS class.
	mustStayGuaranteed := o.RequestFollows || p.Pods.InPlace || p.hasExclusiveCPUs()
	if p.Guaranteed() && newLimit > presentLimit && !mustStayGuaranteed {
		c.keepsRequest = true
		c.PodRequest = nil
		return c
	}

	keepsGuaranteed := p.Guaranteed() && p.changesQOSClass(c)
	followsOnRequest := o.RequestFollows && presentRequest == presentLimit && p.Spec.Resources == nil
	if keepsGuaranteed || followsOnRequest {
		return p.buildChange(name, &newLimit, newLimit)
	}

	if presentRequest > 0 && newLimit <= presentRequest && p.changesQOSClass(c) {
		// Raise the limit by one step, because a limit that equals the request would make the pod
		// Guaranteed.
		return p.buildChange(name, new(newLimit+stepOf(name)), min(presentRequest, newLimit))
	}

	return c
}

// withRequest returns the change that sets a request. If limit is not nil, the change also sets the
// limit.
func (p *Planner) withRequest(name corev1.ResourceName, limit *int64, value int64) Change {
	c := p.buildChange(name, limit, value)
	if !p.Guaranteed() && value > stepOf(name) && p.changesQOSClass(c) {
		value -= stepOf(name) // a request that equals the limit would make the pod Guaranteed
		c = p.buildChange(name, limit, value)
	}
	c.Request = &value // buildChange omits an unchanged request.
	return c
}

// buildChange returns the change that results in the given limit and request, including any pod-level
// values that they require.
func (p *Planner) buildChange(name corev1.ResourceName, limit *int64, request int64) Change {
	c := p.newChange(name)
	c.Limit = limit

	if p.Container == "" {
		// A missing pod-level request follows the containers' requests. Leave it out if that keeps
		// its value, because a written request would restrict later changes of the containers.
		_, presentRequest := p.Present(name)
		if request != presentRequest || admission.Amount(p.specAfter(c).Resources.Requests, name) != presentRequest {
			c.Request = &request
		}
		return c
	}

	// If the spec has no request, set the request explicitly. Kubernetes would otherwise use the
	// new limit as the request.
	written, isWritten := p.targetResources(p.Spec).Requests[name]
	if !isWritten || written.Cmp(admission.Quantity(name, request)) != 0 {
		c.Request = &request
	}

	if p.Spec.Resources == nil {
		return c
	}
	return p.withPodLevelValues(c)
}

// withPodLevelValues adds the higher pod-level limit and request that a container's change requires.
func (p *Planner) withPodLevelValues(c Change) Change {
	name := c.Resource
	pod := p.Spec.Resources
	requests := admission.Amount(admission.ContainerRequests(p.specAfter(c)), name)

	if podLimit := admission.Amount(pod.Limits, name); podLimit > 0 {
		// The pod's limit must cover the containers' requests. If the container's new limit exceeds the
		// pod's limit, the other containers also keep the room that they have now.
		needed := requests
		if newLimit := ptr.Deref(c.Limit, 0); newLimit > podLimit {
			presentLimit, _ := p.Present(name)
			otherContainersShare := max(0, podLimit-presentLimit)
			needed = max(needed, newLimit+otherContainersShare)
		}
		if needed > podLimit {
			c.PodLimit = &needed
		}
	}

	_, hasPodRequest := pod.Requests[name]
	switch {
	case c.PodLimit != nil && p.Guaranteed():
		c.PodRequest = c.PodLimit
	case hasPodRequest && requests > admission.Amount(pod.Requests, name):
		c.PodRequest = &requests
	}

	return c
}

// newChange returns a change of the target that sets nothing yet.
func (p *Planner) newChange(name corev1.ResourceName) Change {
	isInit := slices.ContainsFunc(p.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == p.Container })
	change := Change{Container: p.Container, Init: isInit, Resource: name}
	if p.Container == "" {
		return change
	}

	list := p.Spec.Containers
	if isInit {
		list = p.Spec.InitContainers
	}

	// A patch must list the preceding containers, or applying it would reorder them.
	for _, c := range list {
		if c.Name == p.Container {
			break
		}
		if !slices.Contains(p.Injected, c.Name) {
			change.Preceding = append(change.Preceding, c.Name)
		}
	}

	return change
}

// findObstacle checks a change together with each combination of the offered changes. It returns
// the first reason against the change, or "".
func (p *Planner) findObstacle(c Change) string {
	for _, spec := range p.possibleSpecs {
		if rejected := p.Cluster.Admit(p.before, p.effectiveSpec(c.Apply(spec)), p.Pods); rejected != "" {
			return rejected
		}
	}

	if p.changesQOSClass(c) {
		return fmt.Sprintf("The pod would lose its QoS class %s.", admission.QOS(p.before))
	}

	// A missing pod-level request defaults to the pod-level limit only while no container has a
	// request. Adding a container request can therefore lower the pod's request.
	name := c.Resource
	_, presentRequest := p.Present(name)
	newRequest := admission.Amount(p.targetResources(p.specAfter(c)).Requests, name)
	if newRequest >= presentRequest && p.PodRequestAfter(c) < p.PodRequest(name) {
		return fmt.Sprintf("The pod-level %s request would shrink, because spec.resources does not set it.", admission.Noun(name))
	}

	return ""
}

// changesQOSClass reports whether a change, alone or after offered changes, gives the pod another QoS
// class although that is forbidden.
func (p *Planner) changesQOSClass(c Change) bool {
	if p.mayChangeQOSClass || c.keepsRequest {
		return false
	}

	return slices.ContainsFunc(p.possibleSpecs, func(spec *corev1.PodSpec) bool {
		return admission.QOS(p.effectiveSpec(c.Apply(spec))) != admission.QOS(p.effectiveSpec(spec))
	})
}

// specAfter returns the spec that a pod would have after a change.
func (p *Planner) specAfter(c Change) *corev1.PodSpec {
	return p.effectiveSpec(c.Apply(p.Spec))
}

// effectiveSpec returns the spec of a pod that is created from the template. That spec includes
// defaults and observed values.
func (p *Planner) effectiveSpec(template *corev1.PodSpec) *corev1.PodSpec {
	if p.Pods.InPlace {
		return template // admission rejects a resize that would add defaults
	}

	spec := p.Cluster.Default(template)
	if spec.Resources != nil {
		return spec // don't use Observed, because its limit may be the pod-level limit
	}

	// If the running container has a value that is still missing here, a webhook may have set it.
	r := p.targetResources(spec)
	for _, name := range admission.Resources() {
		request, hasRequest := p.Observed.Requests[name]
		if limit, observed := p.Observed.Limits[name]; observed && admission.Amount(r.Limits, name) == 0 {
			r.Limits = withQuantity(r.Limits, name, limit)
			if !hasRequest { // A missing request defaults to the limit.
				request = limit
				hasRequest = true
			}
		}

		if _, set := r.Requests[name]; !set && hasRequest {
			r.Requests = withQuantity(r.Requests, name, request)
		}
	}

	return spec
}

func withQuantity(list corev1.ResourceList, name corev1.ResourceName, q resource.Quantity) corev1.ResourceList {
	if list == nil {
		list = corev1.ResourceList{}
	}
	list[name] = q
	return list
}

func (p *Planner) targetResources(spec *corev1.PodSpec) *corev1.ResourceRequirements {
	return admission.ResourcesOf(spec, p.Container)
}
