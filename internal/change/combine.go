package change

import (
	"encoding/json"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// CombineLimits returns one command for the results of [Change.Patch] about several containers of a workload,
// so that the workload is rolled out once. It returns "" if a patch changes more than a container's limits,
// because the requests were checked against ResourceQuotas only one by one.
func CombineLimits(w Workload, patches []string) string {
	var all specPatch
	for _, text := range patches {
		spec, ok := parsePatch(w.Kind, text)
		if !ok || !spec.setsOnlyContainerLimits() {
			return ""
		}
		all.Containers = mergeContainers(all.Containers, spec.Containers)
		all.InitContainers = mergeContainers(all.InitContainers, spec.InitContainers)
	}

	patch, err := json.Marshal(inTemplate(w.Kind, all))
	if err != nil {
		return ""
	}

	return printable.Command("kubectl", "patch", w.Ref().String(), "-n", w.Namespace, "--patch", string(patch))
}

// parsePatch returns the pod spec in a result of [Change.Patch] for a workload of the given kind.
func parsePatch(kind, text string) (spec specPatch, ok bool) {
	var object map[string]any
	if yaml.Unmarshal([]byte(text), &object) != nil {
		return spec, false
	}

	fields, found, _ := unstructured.NestedMap(object, append(TemplatePath(kind), "spec")...)
	err := runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &spec)

	return spec, found && err == nil
}

func (p specPatch) setsOnlyContainerLimits() bool {
	setsRequest := func(c containerPatch) bool { return len(c.Resources.Requests) > 0 }
	setsPodLevel := len(p.Resources.Limits)+len(p.Resources.Requests) > 0

	return !setsPodLevel && !slices.ContainsFunc(slices.Concat(p.Containers, p.InitContainers), setsRequest)
}

// mergeContainers merges the container lists of two patches. Each list has a changed container and all
// containers that precede it, so the longer list has the template's order. That order must be kept,
// because the API server reorders containers to match a patch.
func mergeContainers(a, b []containerPatch) []containerPatch {
	if len(a) < len(b) {
		return mergeContainers(b, a)
	}

	for _, patch := range b {
		i := slices.IndexFunc(a, func(other containerPatch) bool { return other.Name == patch.Name })
		switch {
		case len(patch.Resources.Limits) == 0: // The container is listed only for the order.
		case i < 0:
			a = append(a, patch)
		default:
			a[i] = patch
		}
	}

	return a
}
