package render

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/internal/input"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// Helm holds the fields of a Source that apply only to Helm charts.
type Helm struct {
	// OwnValues lists the places at which the environment's own values can be added, the best one
	// first.
	OwnValues []Location
	// Incomplete describes the values that the deployed release uses but that are not available for
	// the rendering. It is empty if all values are available.
	Incomplete string
	// Overrides are the assignments of --set and similar flags, which take precedence over all files.
	Overrides []string

	source      *Source
	command     command
	chart       string // the directory of the chart's copy
	directory   string // the original of that copy, unless the chart is packaged
	valuesFiles []*File
	// editableFiles are the values files that no other rendered release lists, and that no missing values override.
	editableFiles []*File
	// parent is the chart that renders the release, as in an app of apps. It may be nil.
	parent    *Helm
	unchanged []*yaml.Node // the rendering without changes
	// release is nil unless the values come from a HelmRelease or an Application.
	release       *releaseStep
	releaseValues []*yaml.Node
	canSkipSchema bool
}

const (
	// downloadFlags lists the flags that select a remote chart and authenticate to its repository.
	// These flags and downloadSwitches are passed to helm pull.
	downloadFlags    = "--repo --version --username --password --ca-file --cert-file --key-file --keyring --registry-config --repository-cache --repository-config --content-cache"
	downloadSwitches = "--devel --insecure-skip-tls-verify --pass-credentials --plain-http --verify"
	setFlags         = "--set --set-file --set-json --set-literal --set-string"
	otherValueFlags  = "--api-versions --burst-limit --color --colour --description --kube-apiserver --kube-as-group --kube-as-user --kube-ca-file --kube-context " +
		"--kube-tls-server-name --kube-token --kube-version --kubeconfig --labels --name-template --namespace --output-dir --post-renderer --post-renderer-args " +
		"--qps --show-only --timeout --values"
)

// openHelmCommand checks the user's Helm command, and copies its chart and its values files.
func (s *Source) openHelmCommand(ctx context.Context, args []string) error {
	takesValue := strings.Fields(downloadFlags + " " + setFlags + " " + otherValueFlags)
	longNames := map[string]string{
		"-a": "--api-versions",
		"-f": "--values",
		"-l": "--labels",
		"-n": "--namespace",
		"-s": "--show-only",
	}

	c, err := parseCommand(args, takesValue, longNames)
	switch {
	case err != nil:
		return err
	case len(c.words) == 0 || c.words[0] != "template":
		subcommand := c.words[:min(1, len(c.words))]
		return errUnsafeCommand(strings.Join(append([]string{c.program}, subcommand...), " "))
	case len(c.words) < 2 || len(c.words) > 3:
		return fmt.Errorf("helm template takes a release name and a chart, not %q", c.words[1:])
	case c.flagValues("--output-dir") != nil:
		return errors.New("remove --output-dir from the Helm command, because it must print the manifests")
	case c.flagValues("--post-renderer") != nil:
		return errors.New("remove --post-renderer from the Helm command, because a post-renderer would receive marker values and can write them to the checkout")
	}

	if err := s.openChart(ctx, c, nil); err != nil {
		return err
	}
	// openChart has set s.Helm. Replace each values file in its command with the file's copy.
	h := s.Helm
	h.command = h.command.without("--values")
	for _, list := range c.flagValues("--values") {
		for name := range strings.SplitSeq(list, ",") {
			if !strings.Contains(name, "://") {
				s.noteRepository(name)
			}
			if err := h.addValuesFile(ctx, name); err != nil {
				return err
			}
		}
	}
	return nil
}

// asLayer returns the user's Helm command as the first layer. Its path is the last local values file.
func (h *Helm) asLayer() *layer {
	l := &layer{path: cmp.Or(h.directory, h.chart), files: slices.Clone(h.source.Files)}
	isInRepository := func(f *File) bool { return repositoryRoot(f.Path) != "" }
	if files := prefer(h.valuesFiles, isInRepository); len(files) > 0 {
		l.path = files[len(files)-1].Path
	}
	l.build = func(ctx context.Context, in Input, _ manifest.Rendering) ([]*yaml.Node, error) {
		return h.render(ctx, in)
	}
	return l
}

// IsNested reports whether another chart renders the release, as in an app of apps.
func (h *Helm) IsNested() bool { return h.parent != nil }

// IsCommand reports whether the values come from the user's Helm command instead of a release.
func (h *Helm) IsCommand() bool { return h.release == nil }

// openChart copies, unpacks or downloads the chart, which is the last word of the command. The
// release may be nil.
func (s *Source) openChart(ctx context.Context, c command, release *releaseStep) error {
	h := &Helm{source: s, parent: s.Helm, release: release}
	s.Helm = h

	if given := c.flagValues("--namespace"); given != nil {
		s.Namespace = given[len(given)-1]
		s.HasNamespace = true
	} else {
		s.Namespace = cmp.Or(os.Getenv("HELM_NAMESPACE"), s.Namespace)
		if s.Namespace != "" {
			c = c.with("--namespace", s.Namespace)
		}
	}
	for _, f := range c.withOnly(strings.Fields(setFlags)...).flags {
		h.Overrides = append(h.Overrides, f.value)
	}

	help, err := s.runProgram(ctx, c.program, "template", "--help")
	if err != nil {
		return err
	}
	h.canSkipSchema = strings.Contains(help, "--skip-schema-validation")

	reference := c.words[len(c.words)-1]
	if err := h.fetchChart(ctx, c, reference); err != nil {
		return fmt.Errorf("reading the chart %s: %w", reference, err)
	}

	// From now on, render the local copy, whose path fetchChart has stored in h.chart.
	h.command = c.without("--repo", "--version", "--verify")
	h.command.words = append(slices.Clone(c.words[:len(c.words)-1]), h.chart)
	return nil
}

// fetchChart puts a chart into the workspace. The reference is a remote chart, an archive or a directory.
func (h *Helm) fetchChart(ctx context.Context, c command, reference string) error {
	path, pathErr := realPath(reference)
	isLocal := filepath.IsAbs(reference) || strings.HasPrefix(reference, ".")
	seemsRemote := c.flagValues("--repo") != nil || pathErr != nil

	switch {
	case seemsRemote && !isLocal:
		archive, err := h.source.downloadChart(ctx, c, reference)
		if err != nil {
			return err
		}
		return h.unpackChart(archive, reference)
	case pathErr != nil:
		return pathErr
	case isFile(path):
		return h.unpackChart(path, reference)
	}

	if h.release == nil {
		h.source.noteRepository(reference)
	}
	h.directory = path
	withDependencies := h.release != nil || c.flagValues("--dependency-update") != nil
	return h.copyChart(ctx, path, withDependencies)
}

// downloadChart pulls a remote chart once, so that all renderings use the same version.
func (s *Source) downloadChart(ctx context.Context, c command, reference string) (string, error) {
	dir, err := os.MkdirTemp(s.workspace.root, "download")
	if err != nil {
		return "", err
	}

	pull := c.withOnly(strings.Fields(downloadFlags+" "+downloadSwitches)...).with("--destination", dir)
	pull.words = []string{"pull", reference}
	if _, err := s.runProgram(ctx, c.program, pull.args()...); err != nil {
		return "", fmt.Errorf("it is not a local path, and %w", err)
	}

	entries, err := os.ReadDir(dir)
	if err != nil || len(entries) == 0 {
		return "", errors.Join(errors.New("helm pull saved no archive"), err)
	}

	referenceHasVersion := strings.HasSuffix(reference, ".tgz") || strings.Contains(filepath.Base(reference), ":")
	if c.flagValues("--version") == nil && !referenceHasVersion {
		s.Warnings = append(s.Warnings, fmt.Sprintf("No chart version was given, so %s was rendered. If the release runs another version, its values may differ.", entries[0].Name()))
	}
	return filepath.Join(dir, entries[0].Name()), nil // A provenance file sorts after its archive.
}

func (h *Helm) unpackChart(archive, reference string) error {
	dir, files, err := h.source.workspace.unpack(archive)
	if err != nil {
		return err
	}

	h.chart = dir
	for _, path := range files {
		f, err := h.addChartFile(path)
		if err != nil {
			return err
		}
		if f != nil {
			nameInChart := strings.TrimPrefix(path, dir+string(filepath.Separator))
			f.Name = filepath.ToSlash(nameInChart) + " of the chart " + reference
			f.Scope = ReadOnly
		}
	}
	return nil
}

// copyChart copies a chart directory. It copies the chart's file:// dependencies only if
// withDependencies is set, because Helm needs them only for a dependency update.
func (h *Helm) copyChart(ctx context.Context, dir string, withDependencies bool) error {
	description, err := input.ReadFile(filepath.Join(dir, "Chart.yaml"))
	if err != nil {
		return err
	}

	files, err := h.source.workspace.add(ctx, dir, helmIgnore(dir))
	if err != nil {
		return err
	}

	for _, path := range files {
		if _, err := h.addChartFile(path); err != nil {
			return err
		}
	}

	documents, _ := yamledit.Parse(string(description))
	isFirstCopy := len(files) > 0 // The workspace copies each path once, which ends a cycle of dependencies.
	if withDependencies && isFirstCopy && len(documents) > 0 {
		if err := h.copyDependencies(ctx, dir, documents[0]); err != nil {
			return err
		}
	}
	h.chart = h.source.workspace.path(dir)
	return nil
}

// copyDependencies copies the charts that a Chart.yaml lists with relative file:// paths.
func (h *Helm) copyDependencies(ctx context.Context, dir string, description *yaml.Node) error {
	for _, dependency := range yamledit.Items(yamledit.Get(description, "dependencies")) {
		path, isLocal := strings.CutPrefix(yamledit.Text(dependency, "repository"), "file://")
		if !isLocal || filepath.IsAbs(path) {
			continue
		}

		err := h.copyChart(ctx, filepath.Join(dir, path), true)
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // The dependency may already be in charts/.
			return err
		}
	}
	return nil
}

// addChartFile adds a file to the source if it holds a chart's default values or a template. It
// returns nil for other files.
func (h *Helm) addChartFile(path string) (*File, error) {
	scope := ReadOnly
	holdsDefaults := filepath.Base(path) == "values.yaml" && isFile(filepath.Join(filepath.Dir(path), "Chart.yaml"))
	if holdsDefaults {
		scope = Shared
	} else if !strings.Contains(filepath.ToSlash(path), "/templates/") {
		return nil, nil
	}
	f, err := h.source.addFile(path, scope)
	if err == nil {
		f.InChart = true
	}
	return f, err
}

// render returns the chart's documents, and caches the rendering without changes. If that rendering
// fails for a release with unknown values, render tries again with placeholders.
func (h *Helm) render(ctx context.Context, in Input) (_ []*yaml.Node, err error) {
	if len(in.Changes) > 0 || in.Trial || in.Fresh {
		return h.renderChanged(ctx, in)
	}
	if h.unchanged != nil {
		return h.unchanged, nil
	}

	h.unchanged, err = h.renderChanged(ctx, in)
	r := h.release
	if err == nil || r == nil {
		return h.unchanged, err
	}

	lacksValues := r.hasVariables() || slices.ContainsFunc(r.singleValues, func(v singleValue) bool { return v.text == nil })
	if lacksValues && !r.usesPlaceholders {
		r.usesPlaceholders = true
		return h.render(ctx, in)
	}
	return nil, h.adviseOnFailure(err)
}

// adviseOnFailure adds a next step to an error if Helm has failed to render a release.
func (h *Helm) adviseOnFailure(err error) error {
	if failure, ok := errors.AsType[*ProgramError](err); !ok || !strings.HasPrefix(failure.Command, "helm") {
		return err
	}
	if environments := h.source.Environments(); len(environments) > 0 {
		return fmt.Errorf("%w\nThe values may be incomplete, so pass the path of one environment, such as %s", err, environments[0])
	}
	return fmt.Errorf("%w\nIf the chart needs APIs of the cluster, add --api-versions. If it needs values that are not in the checkout, make the change by hand", err)
}

// renderChanged runs Helm, and then the post-renderers of the release.
func (h *Helm) renderChanged(ctx context.Context, in Input) ([]*yaml.Node, error) {
	documents, err := h.runTemplate(ctx, h.command, in)
	if err != nil || h.release == nil {
		return documents, err
	}

	r, err := h.release.afterChanges(ctx, in)
	for i := 0; err == nil && i < len(r.postRenderers); i++ {
		documents, err = h.source.postRender(ctx, documents, r.postRenderers[i])
	}
	return documents, err
}

// typedValue matches the values that Helm's --set does not read as strings.
var typedValue = regexp.MustCompile(`^(true|false|null|\d{1,9})$`)

// runTemplate runs a Helm command with the values of the release, if there is one, and of the input.
func (h *Helm) runTemplate(ctx context.Context, c command, in Input) ([]*yaml.Node, error) {
	r := &release{}
	if h.release != nil {
		var err error
		r, err = h.release.afterChanges(ctx, in)
		if err != nil {
			return nil, err
		}
	}

	c, err := h.passValues(c, append(slices.Clip(r.values), in.Values))
	if err != nil {
		return nil, err
	}
	c, err = h.passSingleValues(c, r.singleValues)
	if err != nil {
		return nil, err
	}

	mayViolateSchema := h.release != nil && h.release.usesPlaceholders && r.hasVariables()
	if h.canSkipSchema && (in.Trial || mayViolateSchema) {
		c = c.with("--skip-schema-validation", "true")
	}
	return h.source.runRenderer(ctx, in, c)
}

// passValues writes each tree of values to a file, and returns the command with those files.
func (h *Helm) passValues(c command, trees []*yaml.Node) (command, error) {
	for i, values := range trees {
		if yamledit.IsNull(values) {
			continue
		}

		text, err := yamledit.Encode(yamledit.Copy(values))
		if err != nil {
			return command{}, err
		}
		path, err := h.source.workspace.write(fmt.Sprintf("values-%d.yaml", i), text)
		if err != nil {
			return command{}, err
		}
		c = c.with("--values", csvField(path))
	}
	return c, nil
}

// passSingleValues returns the command with flags that set the release's values for single keys.
func (h *Helm) passSingleValues(c command, values []singleValue) (command, error) {
	for i, v := range values {
		switch {
		case v.text == nil: // The value is not in the checkout.
			if h.release.usesPlaceholders {
				c = c.with("--set", v.key+"=placeholder")
			}
		case typedValue.MatchString(*v.text):
			c = c.with("--set", v.key+"="+*v.text)
		default: // Other users of the machine could read a secret in an argument.
			path, err := h.source.workspace.write(fmt.Sprintf("value-%d", i), *v.text)
			if err != nil {
				return command{}, err
			}
			c = c.withFile(v.key, path)
		}
	}
	return c, nil
}

// MergedValues returns, as YAML, the values that the templates receive, including the values of all
// subcharts. It adds an extra template to the chart's copy, and that template prints the values.
// Helm itself therefore merges the values and resolves aliases.
func (h *Helm) MergedValues(ctx context.Context, changes Changes) (string, error) {
	// Helm renders templates in reverse alphabetical order, so this template runs before other
	// templates can change the values.
	const name = "templates/zzz-merged-values.yaml"
	const template = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: merged-values}\ndata:\n  values: {{ toYaml .Values | b64enc | quote }}\n"
	path := filepath.Join(h.chart, name)
	if err := createFile(path, strings.NewReader(template), 0); err != nil {
		return "", err
	}
	defer os.Remove(path)

	c := h.command.without("--show-only", "--debug").with("--show-only", name)
	documents, err := h.runTemplate(ctx, c, Input{Changes: changes})
	if err != nil {
		return "", err
	}

	for _, root := range documents {
		if encoded := yamledit.Text(root, "data", "values"); encoded != "" {
			text, err := base64.StdEncoding.DecodeString(encoded)
			return string(text), err
		}
	}
	return "{}", nil
}
