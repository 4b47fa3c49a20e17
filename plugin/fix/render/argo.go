package render

import (
	"cmp"
	"errors"
	"path/filepath"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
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
	urlIncludesChart := name == "" || name == filepath.Base(url)

	switch {
	case strings.HasPrefix(url, "oci://") && urlIncludesChart:
		return chartSource{name: url, reference: url, version: revision}
	case name == "":
		return s.localChart(yamledit.Text(source, "path"))
	case url != "" && !strings.Contains(url, "://"): // Argo CD names an OCI registry without a scheme.
		url = "oci://" + url
	}
	return remoteChart(url, name, revision)
}

// readHelmSource translates the source at a path of an Application.
func (s *Source) readHelmSource(o *manifest.Object, path yamledit.Path) *release {
	source := path.In(o.Root)
	helm := yamledit.Get(source, "helm")
	destination := yamledit.Get(o.Root, "spec", "destination")
	namespace := yamledit.Text(destination, "namespace")

	r := &release{
		id:        o.ObjectID,
		root:      o.Root,
		name:      cmp.Or(yamledit.Text(helm, "releaseName"), o.Name),
		namespace: cmp.Or(yamledit.Text(helm, "namespace"), namespace),
		cluster:   cmp.Or(yamledit.Text(destination, "name"), yamledit.Text(destination, "server")),
		chart:     s.readArgoChart(source),
	}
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

	variables := strings.NewReplacer(
		"$ARGOCD_APP_NAMESPACE", namespace,
		"${ARGOCD_APP_NAMESPACE}", namespace,
		"$ARGOCD_APP_NAME", o.Name,
		"${ARGOCD_APP_NAME}", o.Name,
	)
	r.valuesFiles = readArgoValuesFiles(helm, variables)
	r.flags = readArgoFlags(helm, variables)

	return r
}

// readArgoValuesFiles returns the files that the field "helm" of an Application's source lists.
func readArgoValuesFiles(helm *yaml.Node, variables *strings.Replacer) []valuesFile {
	newFile := func(name string) valuesFile {
		path, fromRoot := argoPath(variables.Replace(name))
		return valuesFile{name: path, inChart: !fromRoot, inRepository: fromRoot}
	}

	var files []valuesFile
	for _, name := range stringsAt(helm, "valueFiles") {
		f := newFile(name)
		f.optional = yamledit.Text(helm, "ignoreMissingValueFiles") == "true"
		files = append(files, f)
	}
	for _, p := range yamledit.Items(yamledit.Get(helm, "fileParameters")) {
		f := newFile(yamledit.Text(p, "path"))
		f.key = yamledit.Text(p, "name")
		files = append(files, f)
	}
	return files
}

// readArgoFlags translates the field "helm" of an Application's source to flags for Helm.
func readArgoFlags(helm *yaml.Node, variables *strings.Replacer) []flag {
	var flags []flag
	for _, p := range yamledit.Items(yamledit.Get(helm, "parameters")) {
		name := "--set"
		if yamledit.Text(p, "forceString") == "true" {
			name = "--set-string"
		}

		value := variables.Replace(yamledit.Text(p, "value"))
		if isList := strings.HasPrefix(value, "{"); !isList {
			// Helm splits --set at commas. Escape each comma once, even if it was escaped already.
			unescaped := strings.ReplaceAll(value, `\,`, ",")
			value = strings.ReplaceAll(unescaped, ",", `\,`)
		}
		flags = append(flags, flag{name: name, value: yamledit.Text(p, "name") + "=" + value, hasValue: true})
	}

	for _, version := range stringsAt(helm, "apiVersions") {
		flags = append(flags, flag{name: "--api-versions", value: version, hasValue: true})
	}
	if version := yamledit.Text(helm, "kubeVersion"); version != "" {
		flags = append(flags, flag{name: "--kube-version", value: version, hasValue: true})
	}
	if yamledit.Text(helm, "skipSchemaValidation") == "true" {
		flags = append(flags, flag{name: "--skip-schema-validation"})
	}
	if yamledit.Text(helm, "skipTests") == "true" {
		flags = append(flags, flag{name: "--skip-tests"})
	}
	return flags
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
