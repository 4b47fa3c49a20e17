// Package chart renders deploy/chart with Helm's own packages. It also generates the plain
// manifests, and the files that the chart embeds.
package chart

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	"helm.sh/helm/v4/pkg/chart/common/util"
	chartv2 "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	"helm.sh/helm/v4/pkg/engine"

	"github.com/kernel-gossip/kernel-gossip/dashboards"
)

const (
	// Release and Namespace are the Helm release name and the namespace of the plain manifests.
	Release   = "kernel-gossip"
	Namespace = "kernel-gossip"
)

// Render returns the output of `helm template` for the chart in dir. The result maps each
// template's name to its YAML. Render omits empty templates and the chart's notes. If the chart's
// schema rejects a value, the error identifies the field.
func Render(ctx context.Context, dir string, values map[string]any) (map[string]string, error) {
	c, err := loader.LoadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("loading the chart in %s: %w", dir, err)
	}
	return RenderChart(ctx, c, values)
}

// RenderChart is like Render for a chart that is already loaded.
func RenderChart(ctx context.Context, c *chartv2.Chart, values map[string]any) (map[string]string, error) {
	return renderInto(ctx, c, Namespace, values)
}

func renderInto(ctx context.Context, c *chartv2.Chart, namespace string, values map[string]any, extraAPIs ...string) (map[string]string, error) {
	capabilities := common.DefaultCapabilities.Copy()
	capabilities.APIVersions = slices.Concat(capabilities.APIVersions, extraAPIs)

	merged, err := util.ToRenderValues(c, values, common.ReleaseOptions{
		Name: Release, Namespace: namespace, Revision: 1, IsInstall: true,
	}, capabilities)
	if err != nil {
		return nil, fmt.Errorf("merging the values of the chart: %w", err)
	}
	out, err := engine.Engine{Strict: true}.RenderWithContext(ctx, c, merged)
	if err != nil {
		return nil, fmt.Errorf("rendering the chart: %w", err)
	}
	rendered := map[string]string{}
	for path, text := range out {
		name := strings.TrimPrefix(path, c.Name()+"/templates/")
		if text = documents(text); text != "" && filepath.Ext(name) == ".yaml" {
			rendered[name] = text
		}
	}
	return rendered, nil
}

// documents removes leading document separators, and blank lines at both ends.
func documents(text string) string {
	text = strings.TrimSpace(text)
	for strings.HasPrefix(text, "---\n") {
		text = strings.TrimSpace(strings.TrimPrefix(text, "---\n"))
	}
	if text == "" {
		return ""
	}
	return text + "\n"
}

// Generate copies the CRDs, rules and dashboards into the chart. It also writes the manifests that are
// rendered from the chart, and the Kustomizations for monitoring. The argument root is the repository's directory.
func Generate(ctx context.Context, root string) error {
	dir := filepath.Join(root, "deploy", "chart")
	for _, c := range []struct{ from, pattern, to string }{
		{"deploy/crds", "*.yaml", "crds"},
		{"rules/manifests", "*.yaml", "rules"}, // Copy the manifests, because YAML merges in the rule files repeat keys.
		{"rules/manifests/native-histograms", "*.yaml", "native-rules"},
	} {
		files, err := read(os.DirFS(filepath.Join(root, c.from)), c.pattern)
		if err != nil {
			return err
		}
		if err := write(filepath.Join(dir, "files", c.to), c.pattern, files); err != nil {
			return err
		}
	}
	if err := copyDashboards(filepath.Join(root, "dashboards"), filepath.Join(dir, "files", "dashboards")); err != nil {
		return err
	}
	flags, err := flagNames(root)
	if err != nil {
		return err
	}
	if err := write(filepath.Join(dir, "files", "flags"), "*.txt", flags); err != nil {
		return err
	}
	for _, set := range []struct {
		to     string
		values map[string]any
		only   []string // the templates to keep, or nil for all
	}{
		{"manifests", map[string]any{
			"namespace": map[string]any{"create": true},
			"crds":      map[string]any{"install": false}, // The Kustomization includes deploy/crds instead.
		}, nil},
		{"monitoring", map[string]any{"monitoring": map[string]any{
			"podMonitor":     map[string]any{"enabled": true},
			"serviceMonitor": map[string]any{"enabled": true},
		}}, []string{"monitors.yaml"}},
	} {
		rendered, err := Render(ctx, dir, set.values)
		if err != nil {
			return err
		}
		files := map[string]string{}
		for name, text := range rendered {
			if set.only == nil || slices.Contains(set.only, name) {
				files[order(name)] = "# Rendered from deploy/chart by make generate. Do not edit.\n" + text
			}
		}
		if err := write(filepath.Join(root, "deploy", set.to), "*.yaml", files); err != nil {
			return err
		}
	}
	return writeKustomizations(root)
}

// copyDashboards writes compact copies of the dashboards.
func copyDashboards(from, to string) error {
	files, err := read(os.DirFS(from), dashboards.Pattern)
	if err != nil {
		return err
	}
	for name, text := range files {
		compact, err := dashboards.Compact([]byte(text))
		if err != nil {
			return fmt.Errorf("reading %s: %w", filepath.Join(from, name), err)
		}
		files[name] = string(compact)
	}
	return write(to, dashboards.Pattern, files)
}

// flagNames lists the flags of each program, one per line, from the tables in docs/flags.md.
// flagNames omits the flags of subcommands.
func flagNames(root string) (map[string]string, error) {
	page, err := os.ReadFile(filepath.Join(root, "docs", "flags.md"))
	if err != nil {
		return nil, err
	}
	files := map[string]string{}
	for _, program := range []string{"exporter", "operator"} {
		_, table, _ := strings.Cut(string(page), "<!-- "+program+" flags -->")
		table, _, found := strings.Cut(table, "<!-- /"+program+" flags -->")
		if !found {
			return nil, fmt.Errorf("docs/flags.md has no table of the %s's flags", program)
		}
		var names strings.Builder
		for _, row := range regexp.MustCompile("(?m)^\\| `(--[a-z0-9.-]+)` \\|").FindAllStringSubmatch(table, -1) {
			names.WriteString(row[1] + "\n")
		}
		files[program+".txt"] = names.String()
	}
	return files, nil
}

// order returns the file name for a template's manifest. kubectl apply -f applies files in the
// order of their names, so the namespaces get a name that sorts first.
func order(template string) string {
	if template == "namespaces.yaml" {
		return "0-" + template
	}
	return template
}

// read returns the contents of the files that match the pattern, keyed by file name.
func read(dir fs.FS, pattern string) (map[string]string, error) {
	names, err := fs.Glob(dir, pattern)
	if err != nil {
		return nil, err
	}
	files := make(map[string]string, len(names))
	for _, name := range names {
		b, err := fs.ReadFile(dir, name)
		if err != nil {
			return nil, err
		}
		files[name] = string(b)
	}
	return files, nil
}

// write removes the files in dir that match the pattern, and writes the given files in their place.
func write(dir, pattern string, files map[string]string) error {
	old, err := filepath.Glob(filepath.Join(dir, pattern))
	if err != nil {
		return err
	}
	for _, path := range old {
		if err := os.Remove(path); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}
