package operator

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
)

// schema is the part of an OpenAPI schema that docs/crds.md shows.
type schema struct {
	Type, Description string
	Properties        map[string]schema
	Required          []string
	Items             *schema
	Enum              []string
}

// docs/crds.md lists the fields of every resource.
func TestCRDReference(t *testing.T) {
	files, err := filepath.Glob("../deploy/crds/*.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	var page strings.Builder
	for _, file := range files {
		b, err := os.ReadFile(file)
		require.NoError(t, err)
		var crd struct {
			Spec struct {
				Names struct {
					Kind       string
					ShortNames []string
				}
				Versions []struct {
					Name   string
					Schema struct{ OpenAPIV3Schema schema }
				}
			}
		}
		require.NoError(t, yaml.Unmarshal(b, &crd), file)
		for _, v := range crd.Spec.Versions {
			whole := v.Schema.OpenAPIV3Schema
			rows := fields("", whole)
			require.NotEmpty(t, rows, file)
			page.WriteString("\n## " + crd.Spec.Names.Kind + "\n\n" + text(whole.Description) + " Version " + v.Name +
				", short name `" + strings.Join(crd.Spec.Names.ShortNames, "`, `") + "`.\n\n")
			page.WriteString(markdown.Table([]string{"field", "type", "description"}, rows))
		}
	}
	require.NoError(t, markdown.Check("../docs/crds.md", "resources", page.String(), *updateDocs))
}

// fields returns a table row for each field in a schema. It omits the fields that all resources
// have.
func fields(path string, s schema) [][]string {
	var rows [][]string
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		field := s.Properties[name]
		if path == "" && field.Properties == nil || name == "metadata" {
			continue // apiVersion, kind, metadata
		}
		kind, inner := field.Type, field
		if field.Items != nil {
			kind, inner = "array of "+field.Items.Type, *field.Items
		}
		if len(field.Enum) > 0 {
			kind = "`" + strings.Join(field.Enum, "`, `") + "`"
		}
		if slices.Contains(s.Required, name) {
			kind += ", required"
		}
		rows = append(rows, []string{"`" + path + name + "`", kind, text(field.Description)})
		// Kubernetes documents the fields of a condition, and the evidence is listed under spec.
		if name != "conditions" && path+name != "status.observations.evidence" {
			rows = append(rows, fields(path+name+".", inner)...)
		}
	}
	return rows
}

// text returns a description on one line.
func text(s string) string {
	return markdown.Cell(strings.Join(strings.Fields(s), " "))
}
