package render

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

var aboutResources = regexp.MustCompile(`(?i)resources|limits|cpu`)

// readHelmRelease translates a HelmRelease. Its references are looked up among the objects.
func (s *Source) readHelmRelease(o *manifest.Object, objects manifest.Rendering) *release {
	spec := yamledit.Get(o.Root, "spec")
	r := &release{
		id:         o.ObjectID,
		root:       o.Root,
		valuesPath: yamledit.Keys("spec", "values"),
		name:       fluxReleaseName(o.Name, spec),
		namespace:  cmp.Or(yamledit.Text(spec, "targetNamespace"), o.Namespace),
		cluster:    yamledit.Text(spec, "kubeConfig", "secretRef", "name"),
	}

	chart := yamledit.Get(spec, "chart", "spec")
	switch ref := yamledit.Get(spec, "chartRef"); {
	case yamledit.Text(ref, "kind") == "OCIRepository":
		r.chart = readOCIRepository(s.findFluxSource(referredID(ref, o.Namespace), objects))
	case ref != nil: // a reference to a HelmChart
		id := referredID(ref, o.Namespace)
		chart = yamledit.Get(s.findFluxSource(id, objects), "spec")
		r.chart = s.readHelmChart(chart, id.Namespace, objects)
	case yamledit.Text(chart, "chart") == "":
		r.refusal = errors.New("it has no chart, so it is only a patch; pass the Kustomize directory that applies the patch")
	default:
		r.chart = s.readHelmChart(chart, o.Namespace, objects)
	}

	for _, name := range chartValuesFiles(chart) {
		r.replacesDefaults = true
		r.valuesFiles = append(r.valuesFiles, valuesFile{
			name:         name,
			inChart:      true,
			inRepository: true,
			optional:     yamledit.Text(chart, "ignoreMissingValuesFiles") == "true",
		})
	}

	skipsSchema := func(action string) bool { return yamledit.Text(spec, action, "disableSchemaValidation") == "true" }
	if skipsSchema("upgrade") || skipsSchema("install") {
		r.flags = append(r.flags, flag{name: "--skip-schema-validation"})
	}

	for _, from := range yamledit.Items(yamledit.Get(spec, "valuesFrom")) {
		r.addValuesFrom(from, objects)
	}
	if values := r.valuesPath.In(o.Root); !yamledit.IsNull(values) {
		r.values = append(r.values, values)
	}
	for _, renderer := range yamledit.Items(yamledit.Get(spec, "postRenderers")) {
		r.postRenderers = append(r.postRenderers, patchesIn(yamledit.Get(renderer, "kustomize")))
	}
	return r
}

// fluxReleaseName returns the name under which Flux installs a HelmRelease. Flux shortens a long
// name with a hash.
func fluxReleaseName(objectName string, spec *yaml.Node) string {
	const (
		longestName = 53 // Helm's limit
		keptPrefix  = 40
	)

	defaultName := strings.TrimPrefix(yamledit.Text(spec, "targetNamespace")+"-"+objectName, "-")
	name := cmp.Or(yamledit.Text(spec, "releaseName"), defaultName)
	if len(name) <= longestName {
		return name
	}

	hashed := fmt.Sprintf("%s-%x", name[:keptPrefix], sha256.Sum256([]byte(name)))
	return hashed[:longestName]
}

// readHelmChart translates the spec of a HelmChart.
func (s *Source) readHelmChart(spec *yaml.Node, namespace string, objects manifest.Rendering) chartSource {
	name := yamledit.Text(spec, "chart")
	origin := referredID(yamledit.Get(spec, "sourceRef"), namespace)
	if origin.Kind != "GitRepository" && origin.Kind != "Bucket" {
		url := yamledit.Text(s.findFluxSource(origin, objects), "spec", "url")
		return remoteChart(url, name, yamledit.Text(spec, "version"))
	}
	if s.isOtherRepository(origin, objects) {
		return chartSource{name: name}
	}

	c := s.localChart(name)
	c.needsNewVersion = yamledit.Text(spec, "reconcileStrategy") != "Revision"
	return c
}

// readOCIRepository translates an OCIRepository. As in Flux, a digest takes precedence over a version.
func readOCIRepository(root *yaml.Node) chartSource {
	url := yamledit.Text(root, "spec", "url")
	if digest := yamledit.Text(root, "spec", "ref", "digest"); digest != "" {
		return chartSource{name: url, reference: url + "@" + digest, hasDigest: true}
	}
	return chartSource{name: url, reference: url, version: pinnedVersion(root)}
}

// pinnedVersion returns the digest or the version that an OCIRepository or a HelmChart asks for, or "".
func pinnedVersion(root *yaml.Node) string {
	spec := yamledit.Get(root, "spec")
	return cmp.Or(
		yamledit.Text(spec, "ref", "digest"),
		yamledit.Text(spec, "ref", "semver"),
		yamledit.Text(spec, "ref", "tag"),
		yamledit.Text(spec, "version"),
	)
}

// addValuesFrom adds an item of valuesFrom. The ConfigMap or Secret is looked up among the objects.
func (r *release) addValuesFrom(from *yaml.Node, objects manifest.Rendering) {
	entry := dataKey{referredID(from, r.id.Namespace), cmp.Or(yamledit.Text(from, "valuesKey"), "values.yaml")}
	var text *string // nil if the entry is not in the checkout, or is encrypted
	if o := findObject(objects, entry.id); o != nil {
		text = dataOf(o.Root, entry.key)
	}

	name := yamledit.Text(from, "kind") + " " + yamledit.Text(from, "name")
	targetPath := yamledit.Text(from, "targetPath")
	switch {
	case text == nil && aboutResources.MatchString(targetPath):
		r.refusal = fmt.Errorf("%s sets %s and takes precedence over spec.values; change the value there",
			name, targetPath)
	case targetPath != "":
		r.singleValues = append(r.singleValues, singleValue{targetPath, text})
	case text == nil:
		r.missing = append(r.missing, "the values in "+name)
	default:
		r.valuesFrom = append(r.valuesFrom, entry)
		if values := yamledit.Structure(*text); values != nil {
			r.values = append(r.values, values)
		}
	}
}

// dataOf returns an entry of a ConfigMap or a Secret, or nil if the entry is absent or encrypted.
func dataOf(object *yaml.Node, key string) *string {
	n := cmp.Or(yamledit.Get(object, "stringData", key), yamledit.Get(object, "data", key))
	if n == nil {
		return nil
	}

	text := n.Value
	isBase64 := yamledit.Text(object, "kind") == "Secret" && yamledit.Get(object, "stringData", key) == nil
	if isBase64 {
		decoded, err := base64.StdEncoding.DecodeString(text)
		if err != nil {
			return nil
		}
		text = string(decoded)
	}
	if strings.Contains(text, "ENC[AES256_GCM") { // encrypted with SOPS
		return nil
	}
	return &text
}

// chartValuesFiles returns the files that the spec of a HelmChart lists, also in its deprecated field.
func chartValuesFiles(chart *yaml.Node) []string {
	return append(strings.Fields(yamledit.Text(chart, "valuesFile")), stringsAt(chart, "valuesFiles")...)
}
