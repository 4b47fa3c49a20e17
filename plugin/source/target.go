package source

import (
	"context"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Target is the workload given on the command line. Its kind is spelled as the user typed it.
type Target struct{ Kind, Name, Container string }

func (t Target) String() string { return t.Kind + "/" + t.Name }

// ParseTarget reads the arguments TYPE/NAME or TYPE NAME.
func ParseTarget(args []string, container string) (Target, error) {
	kind, name, _ := strings.Cut(strings.Join(args, "/"), "/")
	if kind == "" || name == "" || strings.Contains(name, "/") {
		return Target{}, fmt.Errorf("%.80q: expected a kind and a name, such as deployment/web", strings.Join(args, " "))
	}
	return Target{kind, name, container}, nil
}

// Among returns the workloads that match the target.
func (t Target) Among(all []*Workload) []*Workload {
	return slices.DeleteFunc(slices.Clone(all), func(w *Workload) bool {
		hasContainer := t.Container == "" || w.Concerns(t.Container)

		matches := IsKind(w.Kind, t.Kind) && w.Name == t.Name && hasContainer
		return !matches
	})
}

// Ambiguous returns the error for a target that matches several containers.
func (t Target) Ambiguous(found []*Workload) error {
	var names []string
	for _, w := range found {
		names = append(names, w.Namespace+"/"+w.ContainerName())
	}
	return fmt.Errorf("%s matches several containers (%s); select one with --namespace and --container", t, strings.Join(names, ", "))
}

// Elsewhere returns an error if the target has a finding in another namespace. It considers only
// namespaces that the user is allowed to read.
func (c *Cluster) Elsewhere(ctx context.Context, t Target) error {
	everywhere, _ := listFindings(ctx, c.API, "", t.findingSelectors()...) // the hint is optional, and most users are not allowed to read all namespaces
	found := t.Among(everywhere.summarize())
	if len(found) > 0 && c.Namespace != "" && found[0].Namespace != c.Namespace {
		return fmt.Errorf("%.80s has no finding%s. It has one in %s: add --namespace %[3]s", t, c.Where(), found[0].Namespace)
	}
	return nil
}

// IsKind reports whether the given name refers to the given kind. It accepts the names that kubectl
// accepts and prints, such as deploy, deployments or deployment.apps.
func IsKind(kind, name string) bool {
	shortNames := map[string]string{
		"deploy": "deployment",
		"sts":    "statefulset",
		"ds":     "daemonset",
		"rs":     "replicaset",
		"cj":     "cronjob",
		"po":     "pod",
		"ro":     "rollout",
		"svc":    "service",
	}

	name, _, _ = strings.Cut(strings.ToLower(name), ".")
	if full := shortNames[name]; full != "" {
		name = full
	}
	return strings.EqualFold(kind, name) || strings.EqualFold(kind+"s", name)
}

// BuiltinKind returns the API version and kind for a type name that kubectl accepts, such as deploy.
func BuiltinKind(typeName string) (metav1.TypeMeta, bool) {
	kindsByVersion := map[string][]string{
		"v1":       {"Pod", "Node", "Namespace"},
		"apps/v1":  {"Deployment", "StatefulSet", "DaemonSet", "ReplicaSet"},
		"batch/v1": {"Job", "CronJob"},
	}

	for version, kinds := range kindsByVersion {
		for _, kind := range kinds {
			if IsKind(kind, typeName) {
				return metav1.TypeMeta{APIVersion: version, Kind: kind}, true
			}
		}
	}
	return metav1.TypeMeta{}, false
}
