// Package build generates the dashboards: their queries, their texts, and
// threshold lines that match the alerts.
package build

import (
	"encoding/json"
	"fmt"
)

// object is an untyped JSON object. It represents the parts of Grafana's model that are used too
// rarely to deserve a struct.
type object = map[string]any

// Dashboard is the subset of Grafana's JSON model that this package uses
// (https://grafana.com/docs/grafana/latest/dashboards/build-dashboards/view-dashboard-json-model/).
type Dashboard struct {
	UID           string   `json:"uid"`
	Title         string   `json:"title"`
	Description   string   `json:"description"`
	Tags          []string `json:"tags"`
	Editable      bool     `json:"editable"`
	GraphTooltip  int      `json:"graphTooltip"`
	Refresh       string   `json:"refresh"`
	SchemaVersion int      `json:"schemaVersion"`
	Time          object   `json:"time"`
	Timezone      string   `json:"timezone"`
	Annotations   object   `json:"annotations"`
	Links         []menu   `json:"links"`
	Templating    object   `json:"templating"`
	Panels        []*Panel `json:"panels"`
}

// JSON returns the file that Grafana imports.
func (d Dashboard) JSON() ([]byte, error) {
	b, err := json.MarshalIndent(d, "", "  ")
	if err != nil {
		return nil, fmt.Errorf("writing dashboard %s: %w", d.UID, err)
	}
	return append(b, '\n'), nil
}

// File is the name of the dashboard's file.
func (d Dashboard) File() string { return d.UID + ".json" }

// menu is a link at the top of a dashboard.
type menu struct {
	Title       string   `json:"title"`
	Type        string   `json:"type"`
	URL         string   `json:"url"`
	Tags        []string `json:"tags"`
	Icon        string   `json:"icon"`
	Tooltip     string   `json:"tooltip"`
	AsDropdown  bool     `json:"asDropdown"`
	IncludeVars bool     `json:"includeVars"`
	KeepTime    bool     `json:"keepTime"`
	TargetBlank bool     `json:"targetBlank"`
}

// link is a data link, which opens when a user clicks a value in a panel.
type link struct {
	Title string `json:"title"`
	URL   string `json:"url"`
}

type variable struct {
	Name       string  `json:"name"`
	Label      string  `json:"label"`
	Type       string  `json:"type"`
	Query      string  `json:"query"`
	Definition string  `json:"definition,omitempty"`
	Datasource *source `json:"datasource,omitempty"`
	IncludeAll bool    `json:"includeAll"`
	Multi      bool    `json:"multi"`
	AllValue   string  `json:"allValue,omitempty"`
	Current    object  `json:"current,omitempty"`
	Refresh    int     `json:"refresh,omitempty"`
	Sort       int     `json:"sort,omitempty"`
}

type annotation struct {
	Name        string `json:"name"`
	Datasource  source `json:"datasource"`
	Enable      bool   `json:"enable"`
	Expr        string `json:"expr"`
	IconColor   string `json:"iconColor"`
	TitleFormat string `json:"titleFormat"`
	TextFormat  string `json:"textFormat"`
	TagKeys     string `json:"tagKeys"`
	Step        string `json:"step"`
}

type source struct {
	Type string `json:"type"`
	UID  string `json:"uid"`
}

// Panel is a Grafana panel. A panel of Type "row" is a section heading.
type Panel struct {
	ID              int          `json:"id"`
	Type            string       `json:"type"`
	Title           string       `json:"title"`
	Description     string       `json:"description,omitempty"`
	Datasource      *source      `json:"datasource,omitempty"`
	GridPos         gridPos      `json:"gridPos"`
	Collapsed       *bool        `json:"collapsed,omitempty"`
	FieldConfig     *fieldConfig `json:"fieldConfig,omitempty"`
	Options         object       `json:"options,omitempty"`
	Targets         []target     `json:"targets,omitempty"`
	Transformations []object     `json:"transformations,omitempty"`
	Panels          *[]*Panel    `json:"panels,omitempty"`
}

type gridPos struct {
	H int `json:"h"`
	W int `json:"w"`
	X int `json:"x"`
	Y int `json:"y"`
}

type fieldConfig struct {
	Defaults  defaults `json:"defaults"`
	Overrides []object `json:"overrides"`
}

type defaults struct {
	Unit       string    `json:"unit"`
	Decimals   *int      `json:"decimals,omitempty"`
	Min        *float64  `json:"min,omitempty"`
	Max        *float64  `json:"max,omitempty"`
	NoValue    string    `json:"noValue,omitempty"`
	Color      object    `json:"color,omitempty"`
	Mappings   []mapping `json:"mappings,omitempty"`
	Thresholds object    `json:"thresholds,omitempty"`
	Links      []link    `json:"links,omitempty"`
	Custom     object    `json:"custom,omitempty"`
}

// mapping assigns a text and a color to certain values.
type mapping struct {
	Type    string `json:"type"`
	Options object `json:"options"`
}

type step struct {
	Color string   `json:"color"`
	Value *float64 `json:"value"`
}

type property struct {
	ID    string `json:"id"`
	Value any    `json:"value"`
}

type target struct {
	RefID        string `json:"refId"`
	Datasource   source `json:"datasource"`
	Expr         string `json:"expr"`
	LegendFormat string `json:"legendFormat,omitempty"`
	Format       string `json:"format"`
	MinStep      string `json:"interval,omitempty"`
	Instant      bool   `json:"instant"`
	Range        bool   `json:"range"`
	EditorMode   string `json:"editorMode"`
}
