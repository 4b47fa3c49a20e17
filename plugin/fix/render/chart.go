package render

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// chartSource says where the chart of a release comes from.
type chartSource struct {
	// name is the name, the path or the URL, as the release has it.
	name, version string
	// directory is the real path of a chart that is deployed from the checkout.
	directory string
	// reference and repository are the arguments with which Helm downloads the chart, if they are known.
	reference, repository string
	// hasDigest reports that the reference pins the chart by its digest, so the version is unknown.
	hasDigest bool
	// needsNewVersion reports that Flux ignores changes of the chart until its version changes.
	needsNewVersion bool
}

// remoteChart returns a chart in a Helm repository or an OCI registry. The URL may be unknown.
func remoteChart(url, name, version string) chartSource {
	c := chartSource{name: name, version: version}
	switch {
	case strings.HasPrefix(url, "oci://"):
		c.reference = strings.TrimSuffix(url, "/") + "/" + name
	case url != "" && !HasVariable(url):
		c.reference = name
		c.repository = url
	}
	return c
}

// localChart returns a chart in a Git repository, which may be another one than the checkout.
func (s *Source) localChart(path string) chartSource {
	c := chartSource{name: path}
	dir, err := filepath.EvalSymlinks(filepath.Join(s.references.root, path))
	if err == nil && path != "" && isFile(filepath.Join(dir, "Chart.yaml")) {
		c.directory = dir
	}
	return c
}

// readChartYAML returns the content of Chart.yaml, or nil.
func (h *Helm) readChartYAML() *yaml.Node {
	text, _ := readText(filepath.Join(h.chart, "Chart.yaml"), maxTextSize) // Helm itself reports a missing file.
	return yamledit.Structure(text)
}

// checkVersion adds a warning if the release may run another version than the rendered one.
func (h *Helm) checkVersion(r *release) {
	s := h.source
	rendered := yamledit.Text(h.readChartYAML(), "version")
	replacesPinnedChart := r.chart.hasDigest && s.spec.Chart != "" // A digest has no version to compare with --chart.
	isVersionUnknown := r.chart.name == "" || HasVariable(r.chart.version) || replacesPinnedChart

	switch {
	case isVersionUnknown:
		s.Warnings = append(s.Warnings, fmt.Sprintf("It is unknown which version of the chart %s asks for. Version %s was rendered.", r.id.Name, rendered))
	case excludesVersion(r.chart.version, rendered):
		s.Warnings = append(s.Warnings, fmt.Sprintf("%s asks for version %s of the chart, but version %s was rendered. Their values may differ.", r.id.Name, r.chart.version, rendered))
	}
}

var simpleConstraint = regexp.MustCompile(`^([~^]?)=?v?(\d+(?:\.\d+){0,2})(\.[xX*])*([-+]\S*)?$`)

// excludesVersion reports whether a constraint, such as 2.4.0, 2.x or ~2.4, certainly excludes a version.
func excludesVersion(constraint, version string) bool {
	const ( // the groups of simpleConstraint
		operator = 1
		number   = 2
	)

	wanted := simpleConstraint.FindStringSubmatch(constraint)
	got := simpleConstraint.FindStringSubmatch(version)
	if wanted == nil || got == nil {
		return false
	}

	// The operator decides how many parts of major.minor.patch must match.
	fixedParts := map[string]int{"^": 1, "~": 2, "": 3}
	parts := strings.Split(wanted[number], ".")
	count := min(len(parts), fixedParts[wanted[operator]])
	prefix := strings.Join(parts[:count], ".") + "."

	return !strings.HasPrefix(got[number]+".", prefix)
}

// buildDependencies downloads missing subcharts into the chart's copy, as Flux and Argo CD do.
func (h *Helm) buildDependencies(ctx context.Context) error {
	present, _ := os.ReadDir(filepath.Join(h.chart, "charts")) // The directory is optional.
	if len(present) > 0 || len(yamledit.Items(yamledit.Get(h.readChartYAML(), "dependencies"))) == 0 {
		return nil
	}

	_, err := h.source.runProgram(ctx, h.command.program, "dependency", "build", h.chart)
	if err != nil && isFile(filepath.Join(h.chart, "Chart.lock")) { // With a lock, Helm accepts only repositories that the user has added.
		_, err = h.source.runProgram(ctx, h.command.program, "dependency", "update", h.chart)
	}
	return err
}

// isDownloaded reports whether the chart's directory is only a copy of what is deployed. That is the case if
// a release takes its chart from elsewhere. For a Helm command, it is assumed if Git tracks a values file,
// but not the chart's values.yaml.
func (h *Helm) isDownloaded(ctx context.Context) bool {
	switch {
	case h.directory == "":
		return false
	case h.release != nil:
		return h.directory != h.release.chart.directory
	}

	// A new chart is untracked too, but so are its values.
	isTracked := func(f *File) bool { return f.NameInRepository != "" && !isUntracked(ctx, f) }
	return h.defaultsFile() != nil && isUntracked(ctx, h.defaultsFile()) && slices.ContainsFunc(h.valuesFiles, isTracked)
}

// protectChart marks the files of a chart whose changes would not reach the cluster.
func (h *Helm) protectChart(ctx context.Context) {
	isDownloaded := h.isDownloaded(ctx)
	for _, f := range h.source.Files {
		isListedByRelease := h.release != nil && slices.Contains(h.valuesFiles, f)
		switch {
		case f.Scope == ReadOnly, !f.InChart && !isListedByRelease:
			continue
		case isDownloaded && isInside(f.Path, h.directory):
			f.InChart = true
			f.Protected = cmp.Or(f.Protected, "belongs to a downloaded chart")
		case h.release != nil && h.release.chart.needsNewVersion:
			f.Caveats = append(f.Caveats, fmt.Sprintf("Raise the version in Chart.yaml too. Until then, Flux ignores the change in %s.", f.Name))
		}
	}
}
