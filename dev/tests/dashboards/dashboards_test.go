package dashboards_test

import (
	"encoding/json"
	"fmt"
	"image"
	"io/fs"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/dashboards"
	"github.com/kernel-gossip/kernel-gossip/dashboards/build"
)

// These types decode the files as Grafana does, independently of the generator's types.
type (
	dashboard struct {
		UID         string
		Title       string
		Description string
		Tags        []string
		Editable    bool
		Links       []link
		Annotations struct{ List []annotation }
		Templating  struct{ List []variable }
		Panels      []panel

		file []byte
	}
	link struct {
		URL      string
		KeepTime bool
	}
	annotation struct {
		Name string
		Expr string
	}
	source   struct{ Type, UID string }
	variable struct {
		Name       string
		Label      string
		Type       string
		Query      string
		Datasource source
		IncludeAll bool
		Multi      bool
		AllValue   string
		Refresh    int
	}
	panel struct {
		ID          int
		Type        string
		Title       string
		Description string
		Datasource  source
		GridPos     struct{ X, Y, W, H int }
		Panels      []panel // the panels of a collapsed row
		Targets     []target
		FieldConfig struct {
			Defaults struct {
				Unit    string
				NoValue string
				Links   []link
			}
			Overrides []struct {
				Matcher    struct{ ID, Options string }
				Properties []struct {
					ID    string
					Value json.RawMessage
				}
			}
		}
		Transformations []struct {
			ID      string
			Options struct {
				RenameByName map[string]string
			}
		}
		Options map[string]any
	}
	target struct {
		RefID        string
		Datasource   source
		Expr         string
		LegendFormat string
		Format       string
		Instant      bool
		Range        bool
	}
)

// mayBeEmpty reports whether the panel says why it is empty with the full profile.
func (p panel) mayBeEmpty() bool {
	return p.FieldConfig.Defaults.NoValue != "" && !strings.HasPrefix(p.FieldConfig.Defaults.NoValue, build.NoData)
}

func all(t *testing.T) []dashboard {
	t.Helper()
	names, err := fs.Glob(dashboards.Files(), dashboards.Pattern)
	require.NoError(t, err)
	require.NotEmpty(t, names)
	var out []dashboard
	for _, name := range names {
		b, err := fs.ReadFile(dashboards.Files(), name)
		require.NoError(t, err)
		d := dashboard{file: b}
		require.NoError(t, json.Unmarshal(b, &d), name)
		assert.Equal(t, name, d.UID+".json")
		out = append(out, d)
	}
	return out
}

func dashboardOf(t *testing.T, uid string) dashboard {
	t.Helper()
	list := all(t)
	i := slices.IndexFunc(list, func(d dashboard) bool { return d.UID == uid })
	require.NotEqual(t, -1, i, "there is no dashboard %s", uid)
	return list[i]
}

func panelOf(t *testing.T, uid string, id int) panel {
	t.Helper()
	list := dashboardOf(t, uid).content()
	i := slices.IndexFunc(list, func(p panel) bool { return p.ID == id })
	require.NotEqual(t, -1, i, "%s has no panel %d", uid, id)
	return list[i]
}

// content returns all panels except rows, including the panels in collapsed rows.
func (d dashboard) content() []panel {
	var out []panel
	for _, p := range d.Panels {
		if p.Type == "row" {
			out = append(out, p.Panels...)
		} else {
			out = append(out, p)
		}
	}
	return out
}

func (d dashboard) rows() []panel {
	return slices.DeleteFunc(slices.Clone(d.Panels), func(p panel) bool { return p.Type != "row" })
}

func (p panel) String() string { return fmt.Sprintf("panel %d, %q", p.ID, p.Title) }

// columns returns the titles of a table's columns, by field.
func (p panel) columns() map[string]string {
	titles := map[string]string{}
	for _, tr := range p.Transformations {
		maps.Copy(titles, tr.Options.RenameByName)
	}
	return titles
}

// overridden returns the values of a property in a panel's field overrides.
func overridden[T any](t *testing.T, p panel, id string) (values []T) {
	t.Helper()
	for _, o := range p.FieldConfig.Overrides {
		for _, property := range o.Properties {
			if property.ID == id {
				var v T
				require.NoError(t, json.Unmarshal(property.Value, &v))
				values = append(values, v)
			}
		}
	}
	return values
}

// Each dashboard has a ConfigMap that contains the current file. The ConfigMap also has the label
// that Grafana's sidecar looks for.
func TestFilesAreCurrent(t *testing.T) {
	files, err := build.Generate()
	require.NoError(t, err)
	manifests, _ := filepath.Glob("../../../dashboards/manifests/*.yaml")
	assert.Len(t, files, len(all(t))+len(manifests))
	for _, d := range all(t) {
		var got struct {
			Kind     string
			Metadata struct {
				Name   string
				Labels map[string]string
			}
			Data map[string]string
		}
		require.NoError(t, yaml.Unmarshal(files["manifests/"+d.UID+".yaml"], &got))
		assert.Equal(t, []string{"ConfigMap", d.UID, "1"}, []string{got.Kind, got.Metadata.Name, got.Metadata.Labels["grafana_dashboard"]})
		assert.Len(t, got.Data, 1)
		assert.JSONEq(t, string(d.file), got.Data[d.UID+".json"], "run make generate")
		assert.Equal(t, 1, strings.Count(got.Data[d.UID+".json"], "\n"), "the copy is compact")
	}
}

func TestIdentifiers(t *testing.T) {
	seen := map[string]bool{}
	unique := func(name ...any) {
		key := fmt.Sprintln(name...)
		assert.False(t, seen[key], "twice: %s", key)
		seen[key] = true
	}
	for _, d := range all(t) {
		unique(d.Title)
		assert.Regexp(t, `^[a-z0-9-]{1,40}$`, d.UID)
		assert.NotEmpty(t, d.Description, d.UID)
		assert.Equal(t, []string{"kernel-gossip"}, d.Tags, d.UID)
		for _, p := range append(d.content(), d.rows()...) {
			assert.Positive(t, p.ID)
			unique(d.UID, p.ID)
			unique(d.UID, p.Title, p.Type == "row")
			for _, q := range p.Targets {
				unique(d.UID, p, q.RefID)
				assert.NotEqual(t, q.Instant, q.Range, "%s %s", d.UID, p)
			}
		}
	}
}

func TestPanelsFitTheGrid(t *testing.T) {
	for _, d := range all(t) {
		assertApart(t, d.UID, d.Panels)
		for _, row := range d.rows() {
			// Check the panels of a collapsed row for overlap only with each other. The other
			// panels move down when the row opens.
			assertApart(t, d.UID, row.Panels)
		}
	}
}

func assertApart(t *testing.T, uid string, panels []panel) {
	t.Helper()
	place := func(p panel) image.Rectangle {
		return image.Rect(0, 0, p.GridPos.W, p.GridPos.H).Add(image.Pt(p.GridPos.X, p.GridPos.Y))
	}
	for i, p := range panels {
		assert.True(t, !place(p).Empty() && place(p).In(image.Rect(0, 0, 24, math.MaxInt)), "%s %s is not in the grid", uid, p)
		for _, other := range panels[:i] {
			assert.False(t, place(p).Overlaps(place(other)), "%s: %s overlaps %s", uid, p, other)
		}
	}
}

// Each description must explain its panel to someone who sees it for the first time.
func TestDescriptionsExplain(t *testing.T) {
	for _, d := range all(t) {
		for _, p := range d.content() {
			assert.True(t, strings.HasSuffix(p.Description, "."), "%s %s: no sentence", d.UID, p)
			assert.GreaterOrEqual(t, len(strings.Fields(p.Description)), 6, "%s %s: too short to explain", d.UID, p)
			assert.NotContains(t, strings.ToLower(p.Description), "cfs", "%s %s: jargon", d.UID, p)
			assert.NotContains(t, p.Description, "nr_", "%s %s: jargon", d.UID, p)
		}
	}
}

// Grafana silently ignores an "organize" transformation or an override that matches no field. It
// also shows a column for every label, including labels that the panel does not rename.
func TestTablesNameTheirFields(t *testing.T) {
	player := open(t, recorded(t))
	for _, d := range all(t) {
		for _, p := range d.content() {
			if p.Type != "table" && p.Type != "trend" {
				continue // Graphs take their names from the queries' legends.
			}
			for _, q := range p.Targets {
				field := "Value #" + q.RefID
				if len(p.Targets) == 1 {
					field = "Value"
				}
				assert.Contains(t, p.columns(), field, "%s %s", d.UID, p)
				assert.True(t, q.Instant && q.Format == "table", "%s %s: %s", d.UID, p, q.RefID)
				vector, err := player.Instant(t.Context(), player.Fill(q.Expr, everyValue(d)))
				require.NoError(t, err)
				for _, series := range vector {
					labels := series.Metric.Map()
					delete(labels, "__name__") // Grafana omits this label.
					delete(labels, "row")      // The table hides this label.
					assert.Subset(t, p.columns(), slices.Collect(maps.Keys(labels)), "%s %s %s", d.UID, p, q.RefID)
				}
			}
			named := overridden[string](t, p, "custom.fillBelowTo")
			for _, o := range p.FieldConfig.Overrides {
				assert.Equal(t, "byName", o.Matcher.ID)
				named = append(named, o.Matcher.Options)
			}
			if p.Type == "trend" {
				named = append(named, fmt.Sprint(p.Options["xField"]))
			}
			assert.Subset(t, slices.Collect(maps.Values(p.columns())), named, "%s %s", d.UID, p)
		}
	}
}
