package operator

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	helpers "k8s.io/component-helpers/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/operatortest"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

var (
	firstSeed = flag.Uint64("commands.seed", 1, "The seed of the first workload in TestCommandsAreSafe.")
	workloads = flag.Uint64("commands.workloads", 80, "The number of workloads in TestCommandsAreSafe.")
)

// smallNode is the allocatable CPU and memory of the node with the label size=small.
var smallNode = compute("1500m", "1500Mi")

// TestCommandsAreSafe generates workloads and runs each command that show prints for them. The API server
// must then admit the pods of the changed template, and these pods must differ from the running pods only
// as announced. If kubectl rollout restart keeps a workload's pods, so does the first command. The commands
// for a drawn user must succeed for that user and keep the pods, or they must be marked as unchecked.
func TestCommandsAreSafe(t *testing.T) {
	t.Parallel()
	b := setUp(t)
	b.manifests(t)
	for size, allocatable := range map[string]corev1.ResourceList{"small": smallNode, "large": compute("100k", "1Pi")} {
		require.NoError(t, b.api.Create(t.Context(), &corev1.Node{
			ObjectMeta: metav1.ObjectMeta{Name: size, Labels: map[string]string{"size": size}},
			Status:     corev1.NodeStatus{Capacity: allocatable, Allocatable: allocatable, DeclaredFeatures: []string{"InPlacePodLevelResourcesVerticalScaling"}},
		}))
	}
	shipped, err := b.server.UserKubeconfig("system:serviceaccount:kernel-gossip:kernel-gossip-operator", "system:serviceaccounts")
	require.NoError(t, err)
	o := b.startWith(t, shipped, freeAddress(t), "--namespace="+namespace).as(b.exporterToken(t))
	podLevel := b.atLeast(t, 34)
	hasPolicies := b.addPolicies(t)
	team := b.addTeam(t, hasPolicies)

	var judged, commands, resizes, lowered, managed, withheld, governed, waiting atomic.Uint64
	t.Run("seed", func(t *testing.T) {
		for seed := *firstSeed; seed < *firstSeed+*workloads; seed++ {
			t.Run(fmt.Sprint(seed), func(t *testing.T) {
				t.Parallel()
				c := &trial{t: t, bed: b, generated: generate(seed, podLevel)}
				c.setUp(hasPolicies)
				if c.policy != "" {
					governed.Add(1)
				}
				// The finding of a throttled pod would replace the advice to lower the limit.
				isTooHigh := c.resources(&c.before.Spec).Limits.Cpu().Value() >= 2 && c.oneIn(2)
				if c.running != nil && !isTooHigh && c.resize(o) {
					resizes.Add(1)
				}
				ran := c.follow(c.advice(isTooHigh))
				for range 3 {
					c.followAsMember(team, func(w *source.Workload) []v1alpha1.Recommendation { return w.Recommendations })
				}
				if c.running != nil && c.container != "" {
					if c.wait(o) {
						waiting.Add(1)
					}
					c.followAsMember(team, func(w *source.Workload) []v1alpha1.Recommendation { return w.Problem(summary.Waiting).Recommendations })
				}
				judged.Add(1)
				commands.Add(ran)
				lowered.Add(c.lowered)
				if c.manager != "" {
					managed.Add(1)
				} else if ran == 0 {
					withheld.Add(1)
				}
			})
		}
	})
	t.Logf("%d workloads: %d commands (%d lower a value) and %d resizes were run; %d workloads have a manager, and %d others got no command",
		judged.Load(), commands.Load(), lowered.Load(), resizes.Load(), managed.Load(), withheld.Load())
	t.Logf("%d workloads have a policy, and %d waiting containers were resized", governed.Load(), waiting.Load())
	t.Logf("the team's commands: %d checked (%d instead of a resize), %d unchecked, %d denied and %d rejected",
		team.checked.Load(), team.insteadOfResize.Load(), team.unchecked.Load(), team.denied.Load(), team.rejected.Load())
	if judged.Load() >= 50 { // Skip this check if -run selects a single seed.
		assert.Greater(t, team.checked.Load(), judged.Load()/4, "too few of the team's commands were checked")
		assert.Positive(t, team.denied.Load(), "no command was denied")
		assert.Positive(t, team.rejected.Load(), "no change was rejected")
		assert.Greater(t, commands.Load(), judged.Load()/2, "too few commands were checked")
		assert.Greater(t, lowered.Load(), judged.Load()/20, "too few commands that lower a value were checked")
		assert.Equal(t, b.atLeast(t, 33), resizes.Load() > judged.Load()/10, "%d resizes were checked", resizes.Load())
		assert.Equal(t, hasPolicies, governed.Load() > judged.Load()/10, "%d policies were checked", governed.Load())
		assert.Equal(t, b.atLeast(t, 33), waiting.Load() > 0, "no waiting container was checked")
	}
}

// trial checks the advice for one generated workload.
type trial struct {
	*generated
	t   *testing.T
	bed *bed

	original corev1.PodTemplateSpec
	before   *corev1.Pod           // the pod that the API server admits from the original template
	running  *corev1.Pod           // nil if no pod exists
	quota    *corev1.ResourceQuota // nil if there is no quota
	used     corev1.ResourceList   // the quota's usage before any change

	policy   string // the admission policy that applies to the pods, or ""
	week     bool   // the history covers a week
	measured bool   // the evidence includes the CPU wait and the memory limit hits
	lowered  uint64 // the number of commands that lowered a value
}

func (c *trial) setUp(hasPolicies bool) {
	t, api := c.t, c.bed.api
	c.bed.namespace(t, c.namespace)
	if len(c.limitRange) > 0 {
		require.NoError(t, api.Create(t.Context(), &corev1.LimitRange{
			ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "range"}, Spec: corev1.LimitRangeSpec{Limits: c.limitRange},
		}))
	}
	c.before = c.pod()
	if err := api.Create(t.Context(), c.before, client.DryRunAll); err != nil {
		require.True(t, c.constrained, err)
		t.Skip("the generated workload has no valid pods: ", err)
	}
	if hasPolicies && c.oneIn(2) {
		c.choosePolicy()
	}
	c.create(t, api)
	if daemonSet, isDaemonSet := c.object.(*appsv1.DaemonSet); isDaemonSet { // Only its status has the number of pods.
		daemonSet.Status.DesiredNumberScheduled = int32(c.replicas)
		require.NoError(t, api.Status().Update(t.Context(), daemonSet))
	}
	c.original = *c.template.DeepCopy()
	if c.autoscaled {
		c.addAutoscaler()
	}
	needsPod := !owner.NewRef(c.namespace, c.kind, "web").IsRecurring() // Without a pod, such a workload gets no finding.
	if needsPod && !c.fitsOnItsNode() {
		t.Skip("the generated workload can't run")
	}
	if (!c.oneIn(3) || needsPod) && c.fitsOnItsNode() {
		c.running = c.pod()
		c.running.Spec.NodeName = c.running.Spec.NodeSelector["size"]
		require.NoError(t, api.Create(t.Context(), c.running))
	}
	// The remaining constraints are newer than the pod.
	if c.running != nil && len(c.limitRange) == 0 && c.oneIn(3) {
		c.bed.addMemoryDefault(t, c.namespace)
		c.constrained = true
	}
	if c.oneIn(3) {
		c.addQuota()
	}
}

// choosePolicy puts the workload under a policy that its present pods satisfy.
func (c *trial) choosePolicy() {
	isLarge := func(x corev1.Container) bool { return x.Resources.Limits.Cpu().MilliValue() > 2000 }
	switch {
	case c.before.Status.QOSClass == corev1.PodQOSGuaranteed:
		c.policy = onlyGuaranteed
	case !slices.ContainsFunc(c.before.Spec.Containers, isLarge):
		c.policy = atMostTwoCPUs
	default:
		return
	}

	c.template.Labels = map[string]string{"app": "web", "policy": c.policy}
	c.constrained = true
}

// fitsOnItsNode reports whether a kubelet would run the original pod.
func (c *trial) fitsOnItsNode() bool {
	for name, allocatable := range smallNode {
		if c.before.Spec.NodeSelector["size"] == "small" && usage(c.before, name) > allocatable.MilliValue() {
			return false
		}
	}
	return true
}

// The autoscaler's target for the CPU usage, and its highest number of pods.
const (
	targetPercent = 80
	maxReplicas   = 10
)

func (c *trial) addAutoscaler() {
	require.NoError(c.t, c.bed.api.Create(c.t.Context(), &autoscalingv1.HorizontalPodAutoscaler{
		ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "web"},
		Spec: autoscalingv1.HorizontalPodAutoscalerSpec{
			ScaleTargetRef: autoscalingv1.CrossVersionObjectReference{APIVersion: "apps/v1", Kind: c.kind, Name: "web"},
			MaxReplicas:    maxReplicas, TargetCPUUtilizationPercentage: new(int32(targetPercent)),
		},
	}))
}

// addQuota adds a quota that applies to the workload's pods. Its headroom is random, and ranges
// from none to plenty.
func (c *trial) addQuota() {
	key := oneOf[corev1.ResourceName](c.generated, "limits.cpu", "limits.cpu", "requests.cpu", "cpu", "limits.memory", "requests.memory")
	each := cmp.Or(usage(c.before, key), 1000) // If the pods lack the value, the quota rejects new pods.
	hard := c.replicas*each + each*oneOf[int64](c.generated, 0, 1, 2, 3, 6, 12, 40)
	c.constrained, c.used = true, corev1.ResourceList{key: *resource.NewMilliQuantity(c.replicas*each, resource.DecimalSI)}
	c.quota = &corev1.ResourceQuota{
		ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "quota"},
		Spec:       corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{key: *resource.NewMilliQuantity(hard, resource.DecimalSI)}},
	}
	if c.oneIn(3) {
		c.quota.Spec.Scopes = []corev1.ResourceQuotaScope{corev1.ResourceQuotaScopeNotTerminating}
	}
	require.NoError(c.t, c.bed.api.Create(c.t.Context(), c.quota))
	c.setUsed(c.used)
}

// setUsed does the work of the quota controller, which does not run here.
func (c *trial) setUsed(used corev1.ResourceList) {
	require.NoError(c.t, c.bed.api.Get(c.t.Context(), client.ObjectKeyFromObject(c.quota), c.quota))
	c.quota.Status = corev1.ResourceQuotaStatus{Hard: c.quota.Spec.Hard, Used: used.DeepCopy()}
	require.NoError(c.t, c.bed.api.Status().Update(c.t.Context(), c.quota))
}

// usage returns how much a pod uses of one quota resource, in thousandths.
func usage(p *corev1.Pod, key corev1.ResourceName) int64 {
	list := helpers.PodRequests(p, helpers.PodResourcesOptions{})
	name, isLimit := strings.CutPrefix(strings.TrimPrefix(string(key), "requests."), "limits.")
	if isLimit {
		list = helpers.PodLimits(p, helpers.PodResourcesOptions{})
	}
	return new(list[corev1.ResourceName(name)]).MilliValue()
}

// advice reports a random demand, and returns the recommendations.
func (c *trial) advice(isTooHigh bool) []v1alpha1.Recommendation {
	r := c.resources(&c.before.Spec)
	limit := r.Limits.Cpu().AsApproximateFloat64()
	finding, need := v1alpha1.LimitTooLow, limit*(1.4+3*c.Float64())
	if isTooHigh {
		finding, need = v1alpha1.LimitTooHigh, limit*(0.05+0.4*c.Float64())
	}

	c.measured = finding == v1alpha1.LimitTooHigh || !c.oneIn(3)
	c.week = finding == v1alpha1.LimitTooHigh || c.measured && !c.oneIn(4)
	evidence := c.measurement(need)
	if !c.measured { // Without the rules, a poll finds only the throttling and the need.
		evidence = v1alpha1.WorkloadEvidence{ThrottlePercentage: new(40.0), CPULimitCores: &limit, NeededCPULimitCores: &need}
	}
	id := workload.ID{Namespace: c.namespace, Kind: c.kind, Name: "web", Container: c.container}
	operatortest.StoreWeek(c.t, c.bed.newStore(c.t), id, finding, evidence)

	w := &v1alpha1.WorkloadWhisper{}
	name := strings.ToLower(c.kind) + ".web.app"
	if c.container == "" {
		name = "pod-level." + strings.ToLower(c.kind) + ".web"
	}
	require.NoError(c.t, c.bed.api.Get(c.t.Context(), client.ObjectKey{Namespace: c.namespace, Name: name}, w))
	c.t.Log(w.Spec.Insights)
	c.checkText(w.Status)

	answer := c.bed.shown(c.t, c.bed.api, c.namespace, "web")
	for _, stored := range w.Status.Recommendations {
		changesClass := strings.Contains(stored.Reason, "becomes Burstable")
		assert.False(c.t, changesClass && stored.Command != "", "the operator can't check %s", stored.Command)
	}
	assert.NotContains(c.t, fmt.Sprint(answer.Recommendations), "kubectl gossip show")

	return answer.Recommendations
}

// wait reports that the running pod waits for other pods. If show then has a command, that command must resize
// the pod, and wait returns true.
func (c *trial) wait(o *process) bool {
	t, p := c.t, c.running
	*c.template = *c.original.DeepCopy()
	require.NoError(t, c.bed.api.Update(t.Context(), c.object))
	if c.quota != nil {
		c.setUsed(c.used)
	}
	o.reportWaiting(t, p, c.kind)

	problem := c.bed.shown(t, c.bed.api, c.namespace, "web").Problem(summary.Waiting)
	require.NotNil(t, problem)
	r := problem.Recommendations[0]
	assert.Empty(t, r.SourceCommand)
	if r.Command == "" {
		return false
	}

	assert.True(t, c.resources(&c.tryResize(r.Command).Spec).Requests.Cpu().Equal(resource.MustParse(r.SuggestedValue)), r.Command)
	return true
}

// tryResize runs a command that must resize a pod as a dry run, and returns the resulting pod.
func (c *trial) tryResize(command string) *corev1.Pod {
	require.Contains(c.t, command, "--subresource resize")
	out, err := c.bed.run(c.t.Context(), command+" --dry-run=server -o json")
	require.NoError(c.t, err, command)

	after := &corev1.Pod{}
	require.NoError(c.t, json.Unmarshal([]byte(out), after))
	return after
}

// measurement returns the evidence that only a query of Prometheus provides. Without that evidence, no
// request is lowered.
func (c *trial) measurement(needCores float64) v1alpha1.WorkloadEvidence {
	r := c.resources(&c.before.Spec)
	toMillicores := func(cores float64) *float64 { return new(math.Round(1000*cores) / 1000) }
	e := v1alpha1.WorkloadEvidence{
		ThrottlePercentage: new(40.0), Replicas: new(c.replicas), ObservedHours: new(25.0), WeekCovered: c.week,
		CPULimitCores: toMillicores(r.Limits.Cpu().AsApproximateFloat64()), CPURequestCores: toMillicores(r.Requests.Cpu().AsApproximateFloat64()),
		NeededCPULimitCores: toMillicores(needCores), CPUWaitPercentage: new(oneOf(c.generated, 0.1, 4)), MemoryLimitHits: new(int64(0)),
	}
	if c.week {
		e.ObservedHours = new(168.0)
	}
	if c.oneIn(2) {
		e.NeededCPURequestCores = toMillicores(needCores * oneOf(c.generated, 0.2, 0.6, 1))
	}
	if memory := r.Limits.Memory().AsApproximateFloat64(); memory > 0 && c.oneIn(2) {
		workingSet := math.Round(memory * oneOf(c.generated, 0.1, 0.7, 0.9, 0.99))
		e.MemoryLimitBytes = &memory
		e.NeededMemoryRequestBytes = &workingSet
		e.NeededMemoryLimitBytes = new(math.Round(1.2 * workingSet))
	}

	return e
}

// checkText checks that text from the workload's metadata stays text.
func (c *trial) checkText(status v1alpha1.WorkloadWhisperStatus) {
	t := c.t
	for _, r := range status.Recommendations {
		assert.NotRegexp(t, `[\pC]`, r.Reason)
		if hint := regexp.MustCompile("source, `(.*)` finds").FindStringSubmatch(r.Reason); hint != nil {
			args, err := kubectlArgs(t.Context(), hint[1])
			require.NoError(t, err)
			assert.NotRegexp(t, "ran|--server", args)
		}
	}
	if status.Patch != "" {
		var patch metav1.TypeMeta
		require.NoError(t, yaml.Unmarshal([]byte(status.Patch), &patch))
		assert.Equal(t, c.kind, patch.Kind)
		assert.Equal(t, 1, strings.Count(status.Patch, "\nkind: "), status.Patch)
	}
}

// resize reports the running pod as throttled, and tries the command of its finding in a dry run. It
// returns false if there is no command.
func (c *trial) resize(o *process) bool {
	t, p := c.t, c.running
	from := c.resources(&p.Spec)
	e := predicted(p)
	e.ContainerName, e.CPULimit, e.CPURequest = c.container, new(from.Limits.Cpu().AsApproximateFloat64()), new(from.Requests.Cpu().AsApproximateFloat64())
	e.RecommendedCPULimit = new(2 * *e.CPULimit)
	e.WhatIf[0].LimitCores = *e.RecommendedCPULimit
	if c.container == "" {
		e.PodLimit = &event.PodLimit{Busiest: "app"}
	}
	if c.oneIn(4) {
		owner := c.hostileOwner()[0]
		e.WorkloadKind, e.WorkloadName = owner.Kind, owner.Name
	}
	o.send(t, e)
	findings := c.bed.whispers(t, c.namespace)
	require.Len(t, findings, 1)
	assert.Empty(t, findings[0].Spec.Workload)
	r := v1alpha1.ForCPULimit(findings[0].Status.Recommendations)
	require.NotNil(t, r)
	if r.Referral != "" {
		r = c.bed.shown(t, c.bed.api, c.namespace, p.Name).Advice()
	}
	if r.Command == "" {
		_, sidecar := finding.ContainerOf(p, "app")
		isInit := !sidecar && len(p.Spec.InitContainers) > 0 && p.Spec.InitContainers[0].Name == "app"
		assert.True(t, c.constrained || isInit || !c.bed.atLeast(t, 33) || p.Spec.Resources != nil && !c.bed.atLeast(t, 36), "no command: %+v", r)
		return false
	}
	after := c.tryResize(r.Command)
	to := c.resources(&after.Spec)
	assert.True(t, to.Limits.Cpu().Equal(resource.MustParse(r.SuggestedValue)), r.Command)
	assert.Equal(t, !to.Requests.Cpu().Equal(*from.Requests.Cpu()), strings.Contains(r.Effect, "limit and request change"), r.Effect)
	to.Limits[corev1.ResourceCPU], to.Requests[corev1.ResourceCPU] = *from.Limits.Cpu(), *from.Requests.Cpu()
	assert.Equal(t, p.Spec, after.Spec, "the resize changed something else")
	return true
}

// follow runs each recommended command on its own, and then runs all commands together in a random
// order. It returns the number of commands.
func (c *trial) follow(all []v1alpha1.Recommendation) uint64 {
	t, main := c.t, v1alpha1.ForCPULimit(all)
	require.NotNil(t, main, all)
	var commands []string
	var resizes uint64
	var target string
	var after *corev1.Pod // the pod after the last command about CPU, which decides the request
	complete := true
	for _, r := range all {
		switch {
		case r.Action == "review_horizontal_pod_autoscaler":
			target = r.SuggestedValue
		case strings.Contains(r.Command, "--subresource resize"): // The pod must stay Guaranteed.
			assert.True(t, c.resources(&c.tryResize(r.Command).Spec).Limits.Cpu().Equal(resource.MustParse(r.SuggestedValue)), r.Command)
			if c.manager == "" {
				assert.Equal(t, corev1.PodQOSGuaranteed, c.run(r.StayGuaranteed.Command).Status.QOSClass)
			}
			resizes++
			complete = false
		case c.manager != "":
			assert.Empty(t, r.Command, c.manager)
		case r.Command == "":
			assert.True(t, c.constrained, "no command: %+v", r)
			complete = false
		default:
			commands = append(commands, r.Command)
			p := c.run(r.Command)
			c.checkAnnounced(r, p)
			c.checkRoom(r, p, r.SetsCPULimit())
			if !strings.Contains(r.Action, "memory") {
				after = p
			}
		}
	}
	assert.Contains(t, main.Reason, c.manager)
	if len(commands) > 1 {
		c.Shuffle(len(commands), func(i, j int) { commands[i], commands[j] = commands[j], commands[i] })
		c.run(commands...)
	}
	if c.autoscaled && complete && after != nil {
		c.checkAutoscaler(target, after)
	}
	return uint64(len(commands)) + resizes
}

// checkRoom checks that the command for a limit needs no more room on the nodes. If the pod must stay Guaranteed, the
// first command may need more room only if it ends no pod. checkRoom also runs the command that stays Guaranteed.
func (c *trial) checkRoom(r v1alpha1.Recommendation, after *corev1.Pod, isFirst bool) {
	t := c.t
	grows := func(p *corev1.Pod) bool {
		return usage(p, "cpu") > usage(c.before, "cpu") || usage(p, "memory") > usage(c.before, "memory")
	}
	hasRatio := slices.ContainsFunc(c.limitRange, func(item corev1.LimitRangeItem) bool { return len(item.MaxLimitRequestRatio) > 0 })

	assert.Equal(t, grows(after), strings.Contains(r.Warnings, "did not check the nodes"), r.Warnings)
	assert.Equal(t, c.before.Status.QOSClass != after.Status.QOSClass, strings.Contains(r.Reason, "becomes Burstable"), r.Reason)
	mustStayGuaranteed := c.before.Status.QOSClass == corev1.PodQOSGuaranteed && (hasRatio || c.policy == onlyGuaranteed)
	if !strings.HasSuffix(r.Action, "_requests") && !mustStayGuaranteed {
		assert.False(t, grows(after), "the command for a limit raises a request: %s", r.Command)
	}
	if isFirst && grows(after) && c.running != nil {
		assert.True(t, c.keepsOldPods, "the first command can cost a pod: %s", r.Command)
	}

	if second := r.StayGuaranteed; second != nil {
		p := c.run(second.Command)
		assert.Equal(t, corev1.PodQOSGuaranteed, p.Status.QOSClass)
		assert.Equal(t, c.resources(&after.Spec).Limits, c.resources(&p.Spec).Limits)
		assert.Equal(t, grows(p), strings.Contains(second.Reason, "did not check the nodes"), second.Reason)
	}
}

// checkAutoscaler checks that the recommended target keeps the usage at which the autoscaler adds
// replicas. target is empty if no target is recommended.
func (c *trial) checkAutoscaler(target string, after *corev1.Pod) {
	// request follows calculateRequests in pkg/controller/podautoscaler/replica_calculator.go.
	request := func(p *corev1.Pod) (sum float64) {
		if helpers.IsPodLevelRequestsSet(p) {
			return float64(usage(p, "cpu"))
		}
		for i, x := range slices.Concat(p.Spec.Containers, p.Spec.InitContainers) {
			if i >= len(p.Spec.Containers) && x.RestartPolicy == nil {
				continue
			}
			if x.Resources.Requests.Cpu().IsZero() {
				return 0
			}
			sum += float64(x.Resources.Requests.Cpu().MilliValue())
		}
		return sum
	}
	want := ""
	if from, to := request(c.before), request(after); from != to && from > 0 {
		want = fmt.Sprint("averageUtilization: ", max(1, math.Round(targetPercent*from/to)))
	}
	assert.Equal(c.t, want, target)
}

// run runs commands on the original workload, checks that its pods can be replaced, and returns a new pod.
func (c *trial) run(commands ...string) *corev1.Pod {
	t, api := c.t, c.bed.api
	*c.template = *c.original.DeepCopy()
	require.NoError(t, api.Update(t.Context(), c.object))
	var after *corev1.Pod
	for _, command := range commands {
		t.Log(command)
		_, err := c.bed.run(t.Context(), command)
		require.NoError(t, err)
		require.NoError(t, api.Get(t.Context(), client.ObjectKeyFromObject(c.object), c.object))
		after = c.rollOut()
		if c.before.Status.QOSClass != corev1.PodQOSGuaranteed {
			assert.Equal(t, c.before.Status.QOSClass, after.Status.QOSClass)
		}
	}
	rest, want := c.template.DeepCopy(), c.original.DeepCopy()
	*c.resources(&rest.Spec), *c.resources(&want.Spec) = corev1.ResourceRequirements{}, corev1.ResourceRequirements{}
	assert.Equal(t, want, rest, "the template changed outside of the container's resources")
	for _, old := range slices.Concat(c.before.Spec.Containers, c.before.Spec.InitContainers) {
		for _, next := range slices.Concat(after.Spec.Containers, after.Spec.InitContainers) {
			if old.Name == next.Name && old.Name != c.container {
				assert.Equal(t, old.Resources, next.Resources, "container %s changed", old.Name)
			}
		}
	}
	return after
}

// rollOut checks that the API server admits the new pods, and returns one of them.
func (c *trial) rollOut() (p *corev1.Pod) {
	create := func(opts ...client.CreateOption) {
		// Retry, because admission sees a quota's new status only after a moment.
		require.EventuallyWithT(c.t, func(t *assert.CollectT) {
			p = c.pod()
			require.NoError(t, c.bed.api.Create(c.t.Context(), p, opts...))
		}, 20*time.Second, 50*time.Millisecond)
	}
	if c.quota == nil {
		create(client.DryRunAll)
		return p
	}
	if c.surge > 0 { // The first new pod must fit next to all old pods.
		c.setUsed(c.used)
		create(client.DryRunAll)
	}
	for key := range c.used {
		c.setUsed(corev1.ResourceList{key: resource.Quantity{}})
		create()
		peak := c.replicas + c.surge
		if c.autoscaled && usage(p, key) > usage(c.before, key) {
			peak = max(peak, maxReplicas)
		}
		for range peak - 1 {
			create()
		}
		require.NoError(c.t, c.bed.api.Get(c.t.Context(), client.ObjectKeyFromObject(c.quota), c.quota))
		require.Equal(c.t, peak*usage(p, key), new(c.quota.Status.Used[key]).MilliValue(), "the quota was not enforced")
	}
	return p
}

// checkAnnounced checks that a new pod differs from the original pod only as the recommendation
// says.
func (c *trial) checkAnnounced(r v1alpha1.Recommendation, after *corev1.Pod) {
	t, text := c.t, r.Reason+" "+r.Effect
	from, to := c.resources(&c.before.Spec), c.resources(&after.Spec)
	changed, other := corev1.ResourceCPU, corev1.ResourceMemory
	if strings.Contains(r.Action, "memory") {
		changed, other = other, changed
	}
	same := func(a, b corev1.ResourceList, name corev1.ResourceName) bool { return a[name].Equal(b[name]) }
	suggested := corev1.ResourceList{changed: resource.MustParse(r.SuggestedValue)}
	assert.True(t, same(from.Limits, to.Limits, other) && same(from.Requests, to.Requests, other), "%s changed: %v", other, to)
	if strings.HasSuffix(r.Action, "_requests") {
		assert.True(t, same(suggested, to.Requests, changed), "the request is not the suggested one: %v", to)
		assert.Equal(t, !same(from.Limits, to.Limits, changed), strings.Contains(r.Reason, "needs the recommended limit"), text)
	} else {
		assert.True(t, same(suggested, to.Limits, changed), "the limit is not the suggested one: %v", to)
	}
	direction := new(to.Requests[changed]).Cmp(from.Requests[changed])
	assert.Equal(t, direction > 0, strings.Contains(r.Reason, "request grows"), text)
	assert.Equal(t, direction < 0, strings.Contains(r.Reason, "request shrinks"), text)
	growth := usage(after, changed) - usage(c.before, changed)
	assert.Equal(t, growth > 0, strings.Contains(r.Reason, "will reserve"), text)
	if growth > 0 || direction != 0 {
		assert.NotContains(t, r.Reason, "no more CPU is reserved", text)
	}
	if direction == 0 {
		assert.Zero(t, growth, "the pod's request changed")
	}
	if growth > 0 && changed == corev1.ResourceCPU {
		assert.Contains(t, r.Reason, "reserve "+strconv.FormatFloat(float64(c.replicas*growth)/1000, 'f', -1, 64)+" more core")
	}
	lowersLimit := new(to.Limits[changed]).Cmp(from.Limits[changed]) < 0
	assert.False(t, lowersLimit && changed == corev1.ResourceMemory, "the memory limit is lowered")
	assert.False(t, direction < 0 && !c.measured, "a request is lowered although the CPU wait and OOM kills are unknown")
	if lowersLimit || direction < 0 {
		assert.True(t, c.week, "a value is lowered without a week of history")
		c.lowered++
	}
	assert.Equal(t, c.recreates, strings.Contains(r.Reason, "Recreate"), text)
}
