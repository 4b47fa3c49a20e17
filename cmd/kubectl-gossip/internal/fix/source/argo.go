package source

import (
	"cmp"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/fix/yamledit"
)

// readApplication translates the Helm sources of an Application.
func (s *Source) readApplication(o *manifest.Object) []*release {
	var all []*release
	sources := yamledit.Items(yamledit.Get(o.Root, "spec", "sources"))
	for i := range sources {
		if r := s.readHelmSource(o, yamledit.Keys("spec", "sources").Index(i)); !r.seemsPlain {
			r.index = i
			all = append(all, r)
		}
	}
	if len(sources) == 0 && yamledit.Get(o.Root, "spec", "source") != nil {
		all = append(all, s.readHelmSource(o, yamledit.Keys("spec", "source")))
	}
	return all
}

// readArgoChart returns the chart of an Application's source.
func (s *Source) readArgoChart(source *yaml.Node) chartSource {
	url := yamledit.Text(source, "repoURL")
	name := yamledit.Text(source, "chart")
	revision := yamledit.Text(source, "targetRevision")
	switch {
	case strings.HasPrefix(url, "oci://") && slices.Contains([]string{"", filepath.Base(url)}, name):
		return chartSource{name: url, reference: url, version: revision}
	case name == "":
		return s.localChart(yamledit.Text(source, "path"))
	case url != "" && !strings.Contains(url, "://"):
		url = "oci://" + url
	}
	return remoteChart(url, name, revision)
}

func (s *Source) readHelmSource(o *manifest.Object, path yamledit.Path) *release {
	source, destination := path.In(o.Root), yamledit.Text(o.Root, "spec", "destination", "namespace")
	helm := yamledit.Get(source, "helm")
	r := &release{id: o.ObjectID, root: o.Root, name: cmp.Or(yamledit.Text(helm, "releaseName"), o.Name), namespace: cmp.Or(yamledit.Text(helm, "namespace"), destination)}
	r.cluster = cmp.Or(yamledit.Text(o.Root, "spec", "destination", "name"), yamledit.Text(o.Root, "spec", "destination", "server"))
	r.chart = s.readArgoChart(source)
	r.seemsPlain = helm == nil && cmp.Or(yamledit.Text(source, "chart"), r.chart.directory, r.chart.reference) == ""
	if yamledit.Get(source, "plugin") != nil {
		r.refusal = errors.New("a plugin of Argo CD renders it; " + helmForm)
	}

	// Argo CD ignores the field "values" if the field "valuesObject" is present. So do not add
	// "valuesObject" to an Application that uses "values".
	r.valuesPath = path.Key("helm", "valuesObject")
	if yamledit.IsNull(yamledit.Get(helm, "valuesObject")) && yamledit.Text(helm, "values") != "" {
		r.valuesPath = path.Key("helm", "values").Embedded()
		if _, err := yamledit.Parse(yamledit.Text(helm, "values")); err != nil {
			r.refusal = err
		}
	}
	if values := r.valuesPath.In(o.Root); !yamledit.IsNull(values) {
		r.values = append(r.values, values)
	}
	environment := strings.NewReplacer("$ARGOCD_APP_NAMESPACE", destination, "${ARGOCD_APP_NAMESPACE}", destination, "$ARGOCD_APP_NAME", o.Name, "${ARGOCD_APP_NAME}", o.Name)
	file := func(name string) valuesFile {
		name, fromRoot := argoPath(environment.Replace(name))
		return valuesFile{name: name, inChart: !fromRoot, inRepository: fromRoot}
	}
	for _, name := range scalars(helm, "valueFiles") {
		f := file(name)
		f.optional = yamledit.Text(helm, "ignoreMissingValueFiles") == "true"
		r.valuesFiles = append(r.valuesFiles, f)
	}
	for _, p := range yamledit.Items(yamledit.Get(helm, "fileParameters")) {
		f := file(yamledit.Text(p, "path"))
		f.key = yamledit.Text(p, "name")
		r.valuesFiles = append(r.valuesFiles, f)
	}
	for _, p := range yamledit.Items(yamledit.Get(helm, "parameters")) {
		name, value := "--set", environment.Replace(yamledit.Text(p, "value"))
		if yamledit.Text(p, "forceString") == "true" {
			name = "--set-string"
		}
		if !strings.HasPrefix(value, "{") {
			value = strings.ReplaceAll(strings.ReplaceAll(value, `\,`, ","), ",", `\,`)
		}
		r.flags = append(r.flags, flag{name, yamledit.Text(p, "name") + "=" + value, true})
	}
	for _, version := range scalars(helm, "apiVersions") {
		r.flags = append(r.flags, flag{"--api-versions", version, true})
	}
	if version := yamledit.Text(helm, "kubeVersion"); version != "" {
		r.flags = append(r.flags, flag{"--kube-version", version, true})
	}
	if yamledit.Text(helm, "skipSchemaValidation") == "true" {
		r.flags = append(r.flags, flag{name: "--skip-schema-validation"})
	}
	if yamledit.Text(helm, "skipTests") == "true" {
		r.flags = append(r.flags, flag{name: "--skip-tests"})
	}
	return r
}

// argoPath resolves the name of a values file. A name that starts with / or $ref/ is relative to the
// root of a repository. Other names are relative to the chart.
func argoPath(name string) (path string, fromRoot bool) {
	if strings.HasPrefix(name, "$") || strings.HasPrefix(name, "/") {
		_, path, _ = strings.Cut(name, "/")
		return path, true
	}
	return name, false
}
