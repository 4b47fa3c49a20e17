package render

import (
	"cmp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// objectType is the API group and the kind of an object.
type objectType string

const (
	fluxRelease        objectType = "helm.toolkit.fluxcd.io HelmRelease"
	fluxKustomization  objectType = "kustomize.toolkit.fluxcd.io Kustomization"
	fluxArtifacts      objectType = "source.extensions.fluxcd.io ArtifactGenerator"
	argoApplication    objectType = "argoproj.io Application"
	argoApplicationSet objectType = "argoproj.io ApplicationSet"
)

func typeOf(root *yaml.Node) objectType {
	group, _, _ := strings.Cut(yamledit.Text(root, "apiVersion"), "/")
	return objectType(group + " " + yamledit.Text(root, "kind"))
}

func isDeployer(o *manifest.Object) bool { return typeOf(o.Root) == fluxKustomization }

func isFluxObject(o *manifest.Object) bool { return isDeployer(o) || typeOf(o.Root) == fluxRelease }

func isRelease(o *manifest.Object) bool {
	return typeOf(o.Root) == fluxRelease || typeOf(o.Root) == argoApplication
}

func leadsToPods(o *manifest.Object) bool {
	return len(o.Containers) > 0 || isRelease(o) || isDeployer(o)
}

const (
	helmForm       = "pass the command that renders one release: -- helm template RELEASE CHART -f VALUES"
	helmfileAdvice = "A Helmfile is not supported. Instead, " + helmForm

	applicationAdvice = "For a workload of an Application, pass the directory that it deploys."
)

// Advice says how to reach workloads that the documents only describe indirectly. It returns "" if
// the documents describe no such workloads.
func Advice(documents []*yaml.Node) string {
	advice := ""
	hasObjects := false
	var applications []string
	for _, root := range documents {
		switch t := typeOf(root); {
		case t == argoApplication && yamledit.Text(root, "spec", "source", "path") != "":
			applications = append(applications, yamledit.Text(root, "metadata", "name")+" deploys "+yamledit.Text(root, "spec", "source", "path"))
		case t == argoApplicationSet:
			advice = "An ApplicationSet is not supported. Pass the directory that it deploys, or " + helmForm
		case t == argoApplication:
			advice = cmp.Or(advice, applicationAdvice)
		case yamledit.Items(yamledit.Get(root, "releases")) != nil:
			advice = helmfileAdvice
		}
		if yamledit.Text(root, "kind") != "" && yamledit.Text(root, "apiVersion") != "" {
			hasObjects = true
		}
	}

	if len(applications) > 0 {
		sentences := slices.Compact([]string{cmp.Or(advice, applicationAdvice), applicationAdvice})
		return strings.Join(sentences, "\n") + "\n  " + strings.Join(applications, "\n  ")
	}
	if advice == "" && !hasObjects {
		return "There are no Kubernetes objects. For a values file, " + helmForm
	}
	return advice
}
