package source

import (
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/internal/fix/yamledit"
)

// objectType is the API group and the kind of an object.
type objectType string

const (
	fluxRelease        objectType = "helm.toolkit.fluxcd.io HelmRelease"
	fluxKustomization  objectType = "kustomize.toolkit.fluxcd.io Kustomization"
	argoApplication    objectType = "argoproj.io Application"
	argoApplicationSet objectType = "argoproj.io ApplicationSet"
)

func typeOf(root *yaml.Node) objectType {
	group, _, _ := strings.Cut(yamledit.Text(root, "apiVersion"), "/")
	return objectType(group + " " + yamledit.Text(root, "kind"))
}

const (
	helmForm       = "pass the command that renders one release: -- helm template RELEASE CHART -f VALUES"
	helmfileAdvice = "A Helmfile is not supported. Instead, " + helmForm
)

// Advice says how to reach workloads that the documents only describe indirectly. It returns "" if
// the documents describe no such workloads.
func Advice(documents []*yaml.Node) string {
	advice, hasObjects := "", false
	for _, root := range documents {
		switch t := typeOf(root); {
		case t == fluxRelease, t == argoApplication:
			return "For a workload of a HelmRelease or an Application, add --chart. If an Application has no chart, pass the directory that it deploys."
		case t == argoApplicationSet:
			advice = "An ApplicationSet is not supported. Pass the directory that it deploys, or " + helmForm
		case t == fluxKustomization && advice == "":
			advice = "For a workload of a Flux Kustomization, pass the directory in its spec.path."
		case yamledit.Items(yamledit.Get(root, "releases")) != nil:
			advice = helmfileAdvice
		}
		hasObjects = hasObjects || yamledit.Text(root, "kind") != "" && yamledit.Text(root, "apiVersion") != ""
	}
	if advice == "" && !hasObjects {
		return "There are no Kubernetes objects. For a values file, " + helmForm
	}
	return advice
}
