package operator

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	admissionv1 "k8s.io/api/admission/v1"
	registrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// This file has the part of TestCommandsAreSafe that draws the user's role, a policy on the workload and a webhook.

// member is a user with one of Kubernetes' own roles.
type member struct {
	name           string
	edits, resizes bool
	api            client.Client
}

// team holds what the trials share, and counts their commands.
type team struct {
	members     []member
	hasPolicies bool

	checked, unchecked, denied, rejected, insteadOfResize atomic.Uint64
}

// These policies apply to the workloads that have their name as the value of the label "policy".
const (
	smallTemplates = "small-templates"
	onlyAdmin      = "only-admin"
)

// These webhooks apply to the objects that have their name as the value of the label "webhook". They act if the
// CPU limit of container app exceeds the label "above", in millicores.
const (
	derivesRequest    = "derives-request"
	derivesMemory     = "derives-memory"
	capsLimit         = "caps-limit"
	doublesLimit      = "doubles-limit"
	derivesInTemplate = "derives-request-in-template"
)

func (b *bed) addTeam(t *testing.T, hasPolicies bool) *team {
	all := &team{hasPolicies: hasPolicies}
	b.kubectl(t, "apply", "-f", write(t, `apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: resize}
rules: [{apiGroups: [""], resources: [pods/resize], verbs: [get, patch]}]`))

	for _, m := range []member{{name: "viewer"}, {name: "editor", edits: true}, {name: "resizer", resizes: true}, {name: "owner", edits: true, resizes: true}} {
		// No controller aggregates the roles here, so the users get their parts.
		for role, isGranted := range map[string]bool{"system:aggregate-to-view": true, "kernel-gossip-viewer": true, "system:aggregate-to-edit": m.edits, "resize": m.resizes} {
			if isGranted {
				b.kubectl(t, "create", "clusterrolebinding", m.name+"-"+role, "--clusterrole="+role, "--user="+m.name)
			}
		}

		kubeconfig, err := b.server.UserKubeconfig(m.name)
		require.NoError(t, err)
		config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
		require.NoError(t, err)
		config.QPS = -1
		m.api, err = client.New(config, client.Options{Scheme: b.api.Scheme()})
		require.NoError(t, err)
		all.members = append(all.members, m)
	}

	b.addWebhooks(t)
	if hasPolicies {
		b.addWorkloadPolicies(t, all.members[1].api)
	}
	return all
}

func (b *bed) addWorkloadPolicies(t *testing.T, editor client.Client) {
	const template = "(has(object.spec.jobTemplate) ? object.spec.jobTemplate.spec.template : object.spec.template)"
	manifest := strings.Replace(policyManifest, `apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]`,
		`apiGroups: [apps, batch], apiVersions: [v1], operations: [CREATE, UPDATE], resources: ["*"]`, 1)

	for name, expression := range map[string]string{
		smallTemplates: template + ".spec.containers.all(c, !quantity(c.?resources.?limits.?cpu.orValue('0')).isGreaterThan(quantity('1')))",
		onlyAdmin:      "request.userInfo.username == 'admin'",
	} {
		b.kubectl(t, "apply", "-f", write(t, fmt.Sprintf(manifest, name, expression)))
		require.EventuallyWithT(t, func(c *assert.CollectT) {
			large := deploymentIn(namespace)
			large.Labels = map[string]string{"policy": name}
			large.Spec.Template.Spec.Containers[0].Resources = corev1.ResourceRequirements{Limits: compute("3", "")}
			assert.ErrorContains(c, editor.Create(t.Context(), large, client.DryRunAll), "failed expression")
		}, soon, 100*time.Millisecond)
	}
}

// addWebhooks returns when the API server calls the webhooks.
func (b *bed) addWebhooks(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(serveWebhook))
	t.Cleanup(server.Close)

	webhook := func(name string, operation registrationv1.OperationType, groups, resources []string, values ...string) registrationv1.MutatingWebhook {
		return registrationv1.MutatingWebhook{
			Name:         name + ".example.com",
			ClientConfig: registrationv1.WebhookClientConfig{URL: &server.URL, CABundle: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})},
			Rules: []registrationv1.RuleWithOperations{{
				Operations: []registrationv1.OperationType{operation},
				Rule:       registrationv1.Rule{APIGroups: groups, APIVersions: []string{"v1"}, Resources: resources},
			}},
			ObjectSelector:          &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{{Key: "webhook", Operator: metav1.LabelSelectorOpIn, Values: values}}},
			SideEffects:             new(registrationv1.SideEffectClassNone),
			TimeoutSeconds:          new(int32(30)),
			AdmissionReviewVersions: []string{"v1"},
		}
	}
	require.NoError(t, b.api.Create(t.Context(), &registrationv1.MutatingWebhookConfiguration{
		ObjectMeta: metav1.ObjectMeta{Name: "resources"},
		Webhooks: []registrationv1.MutatingWebhook{
			webhook("pods", registrationv1.Create, []string{""}, []string{"pods"}, derivesRequest, derivesMemory, capsLimit, doublesLimit),
			webhook("workloads", registrationv1.Update, []string{"apps"}, []string{"*"}, derivesInTemplate),
		},
	}))

	namespace := b.namespace(t, "webhooks")
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "large", Labels: map[string]string{"webhook": doublesLimit}}}
		pod.Spec.Containers = []corev1.Container{{Name: "app", Image: "app", Resources: corev1.ResourceRequirements{Limits: compute("3", "")}}}
		require.NoError(c, b.api.Create(t.Context(), pod, client.DryRunAll))
		assert.EqualValues(c, 6, pod.Spec.Containers[0].Resources.Limits.Cpu().Value())
	}, soon, 100*time.Millisecond)
}

func serveWebhook(w http.ResponseWriter, r *http.Request) {
	var review admissionv1.AdmissionReview
	var object struct {
		Metadata metav1.ObjectMeta
		Spec     struct {
			corev1.PodSpec
			Template corev1.PodTemplateSpec
		}
	}
	if json.NewDecoder(r.Body).Decode(&review) != nil || json.Unmarshal(review.Request.Object.Raw, &object) != nil {
		http.Error(w, "not a review", http.StatusBadRequest)
		return
	}

	path := "/spec"
	spec := &object.Spec.PodSpec
	if review.Request.Kind.Kind != "Pod" {
		path = "/spec/template/spec"
		spec = &object.Spec.Template.Spec
	}
	mutateResources(&containerApp(spec).Resources, object.Metadata.Labels)

	value, _ := json.Marshal(spec)
	review.Response = &admissionv1.AdmissionResponse{
		UID: review.Request.UID, Allowed: true, PatchType: new(admissionv1.PatchTypeJSONPatch),
		Patch: fmt.Appendf(nil, `[{"op": "replace", "path": %q, "value": %s}]`, path, value),
	}
	_ = json.NewEncoder(w).Encode(review) // The API server reports a missing response.
}

func mutateResources(r *corev1.ResourceRequirements, settings map[string]string) {
	threshold, _ := strconv.ParseInt(settings["above"], 10, 64)
	limit := r.Limits.Cpu().MilliValue()
	if limit <= threshold {
		return
	}
	if r.Requests == nil {
		r.Requests = corev1.ResourceList{}
	}

	millicores := func(amount int64) resource.Quantity { return *resource.NewMilliQuantity(amount, resource.DecimalSI) }
	switch settings["webhook"] {
	case derivesRequest, derivesInTemplate:
		r.Requests[corev1.ResourceCPU] = millicores(limit)
	case derivesMemory:
		r.Requests[corev1.ResourceMemory] = *resource.NewQuantity(limit<<22, resource.BinarySI)
		r.Limits[corev1.ResourceMemory] = r.Requests[corev1.ResourceMemory]
	case capsLimit:
		r.Limits[corev1.ResourceCPU] = millicores(threshold)
		r.Requests[corev1.ResourceCPU] = millicores(min(threshold, r.Requests.Cpu().MilliValue()))
	case doublesLimit:
		r.Limits[corev1.ResourceCPU] = millicores(2 * limit)
	}
}

// followAsMember draws a user, a policy and a webhook, and runs that user's commands. The function pick selects the
// recommendations from the user's answer.
func (c *trial) followAsMember(team *team, pick func(*source.Workload) []v1alpha1.Recommendation) {
	t := c.t
	m := oneOf(c.generated, team.members...)
	drawn := map[string]string{
		"webhook": oneOf(c.generated, "", "", "", "", derivesRequest, derivesMemory, capsLimit, doublesLimit, derivesInTemplate),
		"above":   fmt.Sprint(c.resources(&c.before.Spec).Limits.Cpu().MilliValue()),
	}
	policy := oneOf(c.generated, "", "", "", smallTemplates, smallTemplates, onlyAdmin)
	isLarge := func(x corev1.Container) bool { return x.Resources.Limits.Cpu().MilliValue() > 1000 }
	if !team.hasPolicies || policy == smallTemplates && slices.ContainsFunc(c.original.Spec.Containers, isLarge) {
		policy = ""
	}
	t.Logf("user %s, policy %q, webhook %q", m.name, policy, drawn["webhook"])

	objectLabels := c.object.GetLabels()
	templateLabels := c.original.Labels
	c.object.SetLabels(labels.Merge(labels.Merge(objectLabels, drawn), map[string]string{"policy": policy}))
	c.original.Labels = labels.Merge(templateLabels, drawn)
	c.reset()
	defer func() {
		c.object.SetLabels(objectLabels)
		c.original.Labels = templateLabels
		c.reset()
	}()

	isHindered := c.constrained || policy != "" || drawn["webhook"] != ""
	for i, r := range pick(c.bed.shown(t, m.api, c.namespace, "web")) {
		if strings.Contains(r.Warnings, "API server") {
			team.rejected.Add(1)
		}
		if i == 0 && m.edits && !isHindered && r.SetsCPULimit() {
			assert.NotEmpty(t, r.Command+r.SourceCommand+c.manager, "no way forward: %+v", r)
			assert.NotContains(t, r.Warnings, "you need the permission")
		}
		if r.Command != "" {
			c.runAsMember(team, m, r, r.Command, r.Warnings)
		}
		if g := r.StayGuaranteed; g != nil && g.Command != "" {
			c.runAsMember(team, m, r, g.Command, r.Warnings+" "+g.Reason)
		}
	}
}

// reset restores the workload and its quota, and deletes the pods of the rollouts.
func (c *trial) reset() {
	t, api := c.t, c.bed.api
	*c.template = *c.original.DeepCopy()
	c.object.SetResourceVersion("") // A command may have changed the workload.
	require.NoError(t, api.Update(t.Context(), c.object))

	if c.quota != nil {
		require.NoError(t, api.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(c.namespace), client.MatchingFields{"spec.nodeName": ""}))
		c.setUsed(c.used)
	}
}

// runAsMember checks that a command succeeds and keeps the pods, unless its warnings say otherwise.
func (c *trial) runAsMember(team *team, m member, r v1alpha1.Recommendation, command, warnings string) {
	t := c.t
	t.Log(command, warnings)
	c.reset()

	isResize := strings.Contains(command, "--subresource resize")
	mayRun := isResize && m.resizes || !isResize && m.edits
	flags := " --as=" + m.name
	if isResize {
		flags += " --dry-run=server"
	}
	_, err := c.bed.run(t.Context(), command+flags)

	if !mayRun {
		assert.ErrorContains(t, err, "forbidden")
		assert.Contains(t, warnings, "To run the command, you need the permission")
		assert.Contains(t, warnings, "not fully checked")
		team.denied.Add(1)
		return
	}

	require.NoError(t, err)
	assert.NotContains(t, warnings, "To run the command, you need")
	if strings.Contains(warnings, "not fully checked") && !isResize {
		assert.Contains(t, warnings, "ResourceQuota quota has room for a new pod only after an old pod has ended")
		team.unchecked.Add(1)
		return
	}

	team.checked.Add(1)
	if isResize {
		return
	}
	if strings.Contains(warnings, "pods/resize") {
		team.insteadOfResize.Add(1)
	}

	require.NoError(t, c.bed.api.Get(t.Context(), client.ObjectKeyFromObject(c.object), c.object))
	after := c.rollOut()
	grows := usage(after, "cpu") > usage(c.before, "cpu") || usage(after, "memory") > usage(c.before, "memory")
	if grows {
		assert.Contains(t, warnings, "did not check the nodes", "the new pods need more room")
	}
	if r.SetsCPULimit() {
		assert.GreaterOrEqual(t, c.resources(&after.Spec).Limits.Cpu().MilliValue(), new(resource.MustParse(r.SuggestedValue)).MilliValue())
	}
}
