package plugin

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/admission"
)

// The checks against a real API server are in dev/tests/operator.

const (
	burstableApp  = "{limits: {cpu: 200m, memory: 1Gi}, requests: {cpu: 100m, memory: 1Gi}}"
	guaranteedApp = "{limits: {cpu: 200m, memory: 1Gi}, requests: {cpu: 200m, memory: 1Gi}}"
)

// policy returns the API server's error for a new pod, or nil.
type policy func(*corev1.Pod) error

func forbidden(message string) error {
	return apierrors.NewForbidden(corev1.Resource("pods"), "web-x", errors.New(message))
}

func always(err error) policy { return func(*corev1.Pod) error { return err } }

func onlyGuaranteed(pod *corev1.Pod) error {
	if admission.QOS(&pod.Spec) != corev1.PodQOSGuaranteed {
		return forbidden("pods must be Guaranteed")
	}
	return nil
}

func (p policy) funcs() interceptor.Funcs {
	return interceptor.Funcs{
		Create: func(_ context.Context, _ client.WithWatch, o client.Object, _ ...client.CreateOption) error {
			if pod, isPod := o.(*corev1.Pod); isPod && p != nil {
				return p(pod)
			}
			return nil
		},
		SubResourcePatch: func(context.Context, client.Client, string, client.Object, client.Patch, ...client.SubResourcePatchOption) error {
			return nil
		},
	}
}

// showWith returns the answer of show about deployment/web.
func showWith(t *testing.T, p policy, objects ...client.Object) string {
	scheme := runtime.NewScheme()
	require.NoError(t, errors.Join(v1alpha1.AddToScheme(scheme), clientgoscheme.AddToScheme(scheme)))
	api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).WithInterceptorFuncs(p.funcs()).Build()

	return (&bareCluster{Client: api, installed: true}).output(t, "show deploy/web")
}

func firstCommand(answer string) string {
	return regexp.MustCompile(`kubectl (set|patch) .*`).FindString(answer)
}

// recreated returns a Deployment that ends its pod before the replacement starts.
func recreated(t *testing.T, resources string, more ...string) *appsv1.Deployment {
	d := deployed(t, deploymentManifest("web", resources, more...))
	d.Spec.Strategy.Type = appsv1.RecreateDeploymentStrategyType
	d.Spec.Selector = &metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}}
	return d
}

func podWith(t *testing.T, resources string) *corev1.Pod {
	pod := &corev1.Pod{Spec: recreated(t, resources).Spec.Template.Spec}
	pod.ObjectMeta = metav1.ObjectMeta{Namespace: "shop", Name: "web-0", Labels: map[string]string{"app": "web"}}
	return pod
}

func quotaOfLimits(hard, used string) *corev1.ResourceQuota {
	q := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "team"}}
	q.Status.Hard = corev1.ResourceList{corev1.ResourceLimitsCPU: resource.MustParse(hard)}
	q.Status.Used = corev1.ResourceList{corev1.ResourceLimitsCPU: resource.MustParse(used)}
	return q
}

func TestShowLeadsWithACommandThatPasses(t *testing.T) {
	const (
		kept   = "kubectl set resources deployment/web -n shop -c app --limits=cpu=1100m"
		raised = kept + " --requests=cpu=1100m"
		resize = `kubectl patch pod web-0 --namespace shop --subresource resize --patch '{"spec":{"containers":[{"name":"app","resources":{"limits":{"cpu":"1100m"},"requests":{"cpu":"1100m"}}}]}}'`
	)
	surging := recreated(t, guaranteedApp)
	surging.Spec.Strategy = appsv1.DeploymentStrategy{}
	oldKubelet := podWith(t, guaranteedApp)
	oldKubelet.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "app", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
	pending := podWith(t, "{limits: {cpu: 1100m}}")
	pending.Name = "web-1"
	pending.Status.Phase = corev1.PodPending

	neighbor := podWith(t, "{limits: {cpu: 1400m}}")
	neighbor.ObjectMeta = metav1.ObjectMeta{Namespace: "shop", Name: "db-0"}

	type objects = []client.Object
	burstable := func(more ...client.Object) objects {
		return append(more, recreated(t, burstableApp), podWith(t, burstableApp))
	}
	guaranteed := func() objects { return objects{recreated(t, guaranteedApp), podWith(t, guaranteedApp)} }
	derivesRequest := func(pod *corev1.Pod) error {
		pod.Spec.Containers[0].Resources.Requests = pod.Spec.Containers[0].Resources.Limits
		return nil
	}
	capsLimit := func(pod *corev1.Pod) error {
		pod.Spec.Containers[0].Resources.Limits[corev1.ResourceCPU] = resource.MustParse("500m")
		return nil
	}
	addsSidecar := func(pod *corev1.Pod) error {
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: "proxy", Resources: podWith(t, burstableApp).Spec.Containers[0].Resources})
		return nil
	}
	onlyOwned := func(pod *corev1.Pod) error {
		if owner := metav1.GetControllerOf(pod); owner == nil || owner.Kind != "ReplicaSet" {
			return forbidden("pods must belong to a ReplicaSet")
		}
		return nil
	}
	exceeded := func(quota string) error {
		return forbidden("exceeded quota: " + quota + ", requested: limits.cpu=1100m, used: limits.cpu=200m, limited: limits.cpu=1100m")
	}

	for name, c := range map[string]struct {
		objects     objects
		policy      policy
		first, says string
	}{
		"both commands pass":                       {guaranteed(), nil, kept, raised},
		"only Guaranteed pods":                     {guaranteed(), onlyGuaranteed, resize, raised},
		"the old pods stay":                        {objects{surging, podWith(t, guaranteedApp)}, onlyGuaranteed, raised, "pods must be Guaranteed"},
		"the pod can't be resized":                 {objects{recreated(t, guaranteedApp), oldKubelet}, onlyGuaranteed, "", "needs 1100m of CPU"},
		"neither command passes":                   {guaranteed(), always(forbidden("at most 1 CPU")), "", "at most 1 CPU"},
		"a webhook rejects the pod":                {burstable(), always(apierrors.NewBadRequest(`admission webhook "x" denied the request: no`)), "", "denied the request: no"},
		"a webhook raises a request":               {burstable(), derivesRequest, "", "would raise the pod's request"},
		"the old pod fills a quota":                {burstable(quotaOfLimits("1100m", "200m")), always(exceeded("team")), kept, "only after an old pod has ended"},
		"an unread quota is full":                  {burstable(quotaOfLimits("1100m", "200m")), always(exceeded("cluster")), "", "exceeded quota: cluster"},
		"a webhook raises a request, without pods": {objects{recreated(t, burstableApp)}, derivesRequest, "", "would raise the pod's request"},
		"a webhook adds a sidecar, without pods":   {objects{recreated(t, burstableApp)}, addsSidecar, kept, ""},
		"a webhook caps the limit":                 {burstable(), capsLimit, "", "would set the CPU limit to 500m instead"},
		"a policy rejects the user":                {burstable(), always(forbidden("only controllers create pods")), "", "add --no-dry-run"},
		"a policy wants an owner":                  {objects{recreated(t, burstableApp)}, onlyOwned, kept, ""},
		"the quota has filled up":                  {burstable(quotaOfLimits("2", "1600m")), nil, "", "raise the quota first, by 500m of limits.cpu"},
		"its status lacks a pod":                   {burstable(quotaOfLimits("2", "200m"), neighbor), nil, "", "raise the quota first, by 500m of limits.cpu"},
		"read access":                              {burstable(), always(forbidden(`User "x" cannot create resource "pods"`)), kept, "because you may not create pods"},
		"no dry runs":                              {burstable(), always(apierrors.NewBadRequest(`admission webhook "x" does not support dry run`)), kept, "the dry run failed"},
		"a stuck rollout":                          {objects{recreated(t, "{limits: {cpu: 1100m}}"), podWith(t, burstableApp), pending}, nil, "", "No running pod has the new limit"},
	} {
		t.Run(name, func(t *testing.T) {
			answer := showWith(t, c.policy, append(c.objects, webFinding(0))...)

			assert.Equal(t, c.first, firstCommand(answer), answer)
			assert.Contains(t, answer, c.says)
			isUnchecked := name == "read access" || name == "no dry runs" || name == "the old pod fills a quota"
			assert.Equal(t, isUnchecked, strings.Contains(answer, "not fully checked"), answer)
		})
	}
}

func TestFixRefusesWhatTheAPIServerRejects(t *testing.T) {
	text := deploymentManifest("web", guaranteedApp)

	file, output := runFixWith(t, policy(onlyGuaranteed).funcs(), text, "deploy/web . --write --limit 1", deployed(t, text))
	assert.Equal(t, text, file)
	assert.Regexp(t, "pods must be Guaranteed.*add --no-keep-request", output)

	file, output = runFixWith(t, policy(onlyGuaranteed).funcs(), text, "deploy/web . --write --limit 750m --no-keep-request", deployed(t, text))
	assert.Equal(t, strings.ReplaceAll(text, "200m", "750m"), file, output)
}

func TestCommandsAreCombinedOnlyIfThatIsSafe(t *testing.T) {
	show := func(p policy, resources string, objects ...client.Object) string {
		web := recreated(t, resources, "        - name: worker\n          resources: "+resources+"\n")
		for _, container := range []string{"app", "worker"} {
			objects = append(objects, limitFinding("web", container, v1alpha1.LimitTooLow, "1100m"))
		}
		return firstCommand(showWith(t, p, append(objects, web)...))
	}
	onlyOne := func(pod *corev1.Pod) error {
		if pod.Spec.Containers[0].Resources.Limits.Cpu().Equal(*pod.Spec.Containers[1].Resources.Limits.Cpu()) {
			return forbidden("at most 2 CPUs")
		}
		return nil
	}

	assert.Regexp(t, `kubectl patch .*"app".*"worker"`, show(nil, burstableApp))
	assert.Regexp(t, `kubectl patch .*"app".*"worker"`, show(nil, burstableApp, quotaOfLimits("2200m", "400m")))
	assert.Contains(t, show(nil, burstableApp, quotaOfLimits("2", "400m")), "kubectl set resources")
	assert.Contains(t, show(onlyOne, burstableApp), "kubectl set resources")
	assert.Contains(t, show(nil, "{limits: {cpu: 200m}}"), "kubectl set resources", "the commands write the requests")
}
