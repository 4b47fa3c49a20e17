// Package change plans changes to a container's CPU and memory that have no side effects, and formats
// them as commands and patches. It performs no I/O.
//
// Amounts are millicores for CPU and bytes for memory.
package change

import (
	"encoding/json"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// Change holds the fields to set for one resource. A nil field is left unchanged.
type Change struct {
	// Container is empty for a change of the pod-level resources. Limit and Request then apply to
	// spec.resources.
	Container string
	// Init reports that the container is an init container or a native sidecar.
	Init bool
	// Preceding holds the names of the containers that come before Container in the template's
	// list.
	Preceding []string
	Resource  corev1.ResourceName

	Limit, Request *int64
	// PodLimit and PodRequest are the pod-level values that must change together with a container's
	// values. They are nil if Container is empty.
	PodLimit, PodRequest *int64

	requestWanted bool // the request changes for its own sake, not because the limit requires it
	keepsRequest  bool // only the limit rises, so a Guaranteed pod may become Burstable
}

// PodLevel reports whether the change of a container also needs a change of pod-level values. Such a
// change has no command.
func (c Change) PodLevel() bool { return c.PodLimit != nil || c.PodRequest != nil }

// Apply returns a copy of spec with the change applied.
func (c Change) Apply(spec *corev1.PodSpec) *corev1.PodSpec {
	spec = spec.DeepCopy()
	set := func(list *corev1.ResourceList, amount *int64) {
		if amount == nil {
			return
		}
		if *list == nil {
			*list = corev1.ResourceList{}
		}
		(*list)[c.Resource] = admission.Quantity(c.Resource, *amount)
	}

	r := admission.ResourcesOf(spec, c.Container)
	set(&r.Limits, c.Limit)
	set(&r.Requests, c.Request)
	if c.PodLevel() {
		set(&spec.Resources.Limits, c.PodLimit)
		set(&spec.Resources.Requests, c.PodRequest)
	}

	return spec
}

// ApplyAll returns spec with several changes applied. It does not modify spec.
func ApplyAll(spec *corev1.PodSpec, changes []Change) *corev1.PodSpec {
	for _, c := range changes {
		spec = c.Apply(spec)
	}
	return spec
}

// Workload identifies an object with a pod template.
type Workload struct {
	Kind, Namespace, Name string
	// Custom reports that the object is a custom resource, even if a built-in kind has the same name.
	Custom bool
}

// Ref returns the reference to the workload.
func (w Workload) Ref() owner.Ref { return owner.NewRef(w.Namespace, w.Kind, w.Name) }

// apiVersion returns the workload's API version, or "" if its template can't be patched. A Job's
// template is immutable, and the API server does not merge lists in custom resources.
func (w Workload) apiVersion() string {
	if w.Custom {
		return ""
	}

	switch w.Kind {
	case "Deployment", "StatefulSet", "DaemonSet", "ReplicaSet":
		return "apps/v1"
	case "CronJob":
		return "batch/v1"
	}

	return ""
}

// Patchable reports whether kubectl can change the workload's template.
func (w Workload) Patchable() bool { return w.apiVersion() != "" }

// TemplatePath returns the field path of the pod template in an object of the given kind.
func TemplatePath(kind string) []string {
	if kind == "CronJob" {
		return []string{"spec", "jobTemplate", "spec", "template"}
	}
	return []string{"spec", "template"}
}

// Paths returns the path of each field that the change sets. The paths apply to an object
// of the given kind, and have the format that [owner.ApplierOf] expects.
func (c Change) Paths(kind string) [][]string {
	var container []string
	switch {
	case c.Init:
		container = []string{"initContainers", owner.Named(c.Container)}
	case c.Container != "":
		container = []string{"containers", owner.Named(c.Container)}
	}

	path := func(list string) []string {
		return slices.Concat(TemplatePath(kind), []string{"spec"}, container, []string{"resources", list, string(c.Resource)})
	}

	var paths [][]string
	if c.Limit != nil {
		paths = append(paths, path("limits"))
	}
	if c.Request != nil {
		paths = append(paths, path("requests"))
	}

	return paths
}

// Command returns the command that changes a workload's template, or "" if there is none.
func (c Change) Command(w Workload) string {
	if !w.Patchable() || c.PodLevel() {
		return ""
	}

	object := w.Ref().String()
	if c.Container == "" { // kubectl set resources can't set pod-level values
		patch, err := json.Marshal(inTemplate(w.Kind, c.specPatch()))
		if err != nil {
			return ""
		}
		return printable.Command("kubectl", "patch", object, "-n", w.Namespace, "--patch", string(patch))
	}

	words := []string{"kubectl", "set", "resources", object, "-n", w.Namespace, "-c", c.Container}
	if c.Limit != nil {
		words = append(words, "--limits="+string(c.Resource)+"="+c.formatAmount(*c.Limit))
	}
	if c.Request != nil {
		words = append(words, "--requests="+string(c.Resource)+"="+c.formatAmount(*c.Request))
	}

	return printable.Command(words...)
}

// ResizePatch returns the strategic merge patch that resizes a running pod.
func (c Change) ResizePatch() []byte {
	patch, _ := json.Marshal(struct { // Encoding strings can't fail.
		Spec specPatch `json:"spec"`
	}{c.specPatch()})
	return patch
}

// ResizeCommand returns the command that resizes a running pod, or "" if there is none.
func (c Change) ResizeCommand(namespace, pod string) string {
	if c.PodLevel() {
		return ""
	}
	return printable.Command("kubectl", "patch", "pod", pod, "--namespace", namespace,
		"--subresource", "resize", "--patch", string(c.ResizePatch()))
}

// Patch returns the change of a workload as a strategic merge patch in YAML, or "" if there is none.
func (c Change) Patch(w Workload) string {
	if !w.Patchable() {
		return ""
	}

	// List the preceding containers too, because Kustomize moves the containers of a patch to the
	// front. A new order would change the default container and the order of init containers.
	patch := inTemplate(w.Kind, c.specPatch(c.Preceding...))
	patch["apiVersion"] = w.apiVersion()
	patch["kind"] = w.Kind
	patch["metadata"] = map[string]string{"name": w.Name, "namespace": w.Namespace}

	content, err := yaml.Marshal(patch)
	if err != nil {
		return ""
	}

	return string(content)
}

// TemplatePatch returns the strategic merge patch that kubectl set resources sends to change a workload's template.
func TemplatePatch(kind string, from, to *corev1.PodSpec) ([]byte, error) {
	original, originalErr := json.Marshal(from)
	modified, modifiedErr := json.Marshal(to)
	if err := errors.Join(originalErr, modifiedErr); err != nil {
		return nil, err
	}

	patch, err := strategicpatch.CreateTwoWayMergePatch(original, modified, corev1.PodSpec{})
	if err != nil {
		return nil, err
	}
	return json.Marshal(inTemplate(kind, json.RawMessage(patch)))
}

// inTemplate returns a patch that applies spec to the pod template of an object of the given kind.
func inTemplate[Spec specPatch | json.RawMessage](kind string, spec Spec) map[string]any {
	patch := map[string]any{"spec": spec}
	for _, field := range slices.Backward(TemplatePath(kind)) {
		patch = map[string]any{field: patch}
	}
	return patch
}

// These types describe a patch. The Kubernetes API types are not used, because they would write
// "1000m" as "1". The patch would then not match the recommendation's text.
type (
	specPatch struct {
		Containers     []containerPatch `json:"containers,omitempty"`
		InitContainers []containerPatch `json:"initContainers,omitempty"`
		Resources      resourcesPatch   `json:"resources,omitzero"`
	}
	containerPatch struct {
		Name      string         `json:"name"`
		Resources resourcesPatch `json:"resources,omitzero"`
	}
	resourcesPatch struct {
		Limits   map[corev1.ResourceName]string `json:"limits,omitempty"`
		Requests map[corev1.ResourceName]string `json:"requests,omitempty"`
	}
)

// specPatch returns the change as a patch of a pod's spec. The given containers are listed first,
// by name only.
func (c Change) specPatch(preceding ...string) specPatch {
	list := func(amount *int64) map[corev1.ResourceName]string {
		if amount == nil {
			return nil
		}
		return map[corev1.ResourceName]string{c.Resource: c.formatAmount(*amount)}
	}

	resources := resourcesPatch{Limits: list(c.Limit), Requests: list(c.Request)}
	if c.Container == "" {
		return specPatch{Resources: resources}
	}

	var containers []containerPatch
	for _, name := range preceding {
		containers = append(containers, containerPatch{Name: name})
	}
	containers = append(containers, containerPatch{Name: c.Container, Resources: resources})

	podResources := resourcesPatch{Limits: list(c.PodLimit), Requests: list(c.PodRequest)}
	if c.Init {
		return specPatch{InitContainers: containers, Resources: podResources}
	}
	return specPatch{Containers: containers, Resources: podResources}
}

func (c Change) formatAmount(amount int64) string { return admission.Format(c.Resource, amount) }
