package build

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// column is a column of a table. It shows the result of expr or, if expr is empty, the value of a
// label.
type column struct {
	label string // label name, if the column shows a label
	title string
	expr  string
	unit  string
	// texts replace the digits of the values.
	texts []mapping
	link  *link
	// hidden hides the column. A table that shows only labels still needs a query, whose column is
	// then hidden.
	hidden bool
	// sorts makes this column the sort order of the table.
	sorts bool
	// required omits the rows without a value in this column.
	required bool
	// width is in pixels. By default, the columns share the width of the table.
	width int
}

// rowKey is a hidden label that identifies a row. Grafana merges the results of a table's queries by the labels that they
// have. Without this label, a result that has only pod-level series, and so no label container, would fill the containers' rows too.
const rowKey = "row"

// addRowKey adds the label rowKey to the queries of a table of containers.
func addRowKey(queries []query, columns []column) {
	hasContainers := slices.ContainsFunc(columns, func(c column) bool { return c.label == "container" })
	if !hasContainers || len(queries) == 1 {
		return
	}

	var labels string
	for _, c := range columns {
		if c.label != "" {
			labels += fmt.Sprintf(", %q", c.label)
		}
	}
	for i := range queries {
		queries[i].expr = fmt.Sprintf(`label_join(%s, %q, "/"%s)`, queries[i].expr, rowKey, labels)
	}
}

// withManyRows gives each empty result of a table of containers a placeholder row, and drops that row after the merge.
// An empty result has no labels, so Grafana would compare all pairs of rows, which takes seconds in a large cluster.
func (p *Panel) withManyRows() *Panel {
	for i := range p.Targets {
		p.Targets[i].Expr += fmt.Sprintf(` or on () label_replace(vector(0), %q, "none", "", "")`, rowKey)
	}
	p.Transformations = append(p.Transformations, dropRowsWithout("Workload"))
	return p
}

// table returns a table with one row per label set and one column per query. By default,
// it is sorted by the first query's column.
func table(id int, title, description string, columns ...column) *Panel {
	var queries []query
	for _, c := range columns {
		if c.expr != "" {
			queries = append(queries, q(c.title, inUnit(c.unit, c.expr)))
		}
	}
	addRowKey(queries, columns)

	p := newPanel(id, "table", title, "none", description, queries...).now("table")
	rename, order, exclude := map[string]string{}, map[string]int{}, map[string]bool{"Time": true, rowKey: true}
	sortBy := ""
	n := 0
	for i, c := range columns {
		field := c.label
		if c.expr != "" {
			field = "Value #" + p.Targets[n].RefID
			if len(queries) == 1 {
				field = "Value"
			}
			n++
			if c.sorts || (sortBy == "" && !c.hidden) {
				sortBy = c.title
			}
		}
		rename[field], order[field] = c.title, i
		if c.hidden {
			exclude[field] = true
		}
		// Without this setting, every empty cell would show the panel's "no data" text.
		properties := []property{{"noValue", "–"}}
		if c.label == "container" {
			properties = []property{{"noValue", limit.WholePod}}
		}
		if c.unit != "" {
			properties = append(properties, property{"unit", c.unit})
			if d := decimals(c.unit); d != nil {
				properties = append(properties, property{"decimals", *d})
			}
		}
		if c.texts != nil {
			properties = append(properties, property{"mappings", c.texts}, property{"custom.cellOptions", object{"type": "color-text"}})
		}
		if c.width > 0 {
			properties = append(properties, property{"custom.width", c.width})
		}
		if c.label == "workload" {
			properties = append(properties, property{"custom.minWidth", 140})
		}
		if wide := 24 + 8*len(c.title); wide > columnWidth {
			properties = append(properties, property{"custom.minWidth", wide}) // wide enough for the heading
		}
		if c.label == "pod" {
			properties = append(properties, property{"custom.width", 230}) // wide enough for a Deployment's pod names
		}
		if c.link != nil {
			properties = append(properties, property{"links", []link{*c.link}})
		}
		if !c.hidden {
			p.FieldConfig.Overrides = append(p.FieldConfig.Overrides, override("byName", c.title, properties...))
		}
	}
	p.Transformations = []object{
		{"id": "merge", "options": object{}},
		{"id": "organize", "options": object{"excludeByName": exclude, "renameByName": rename, "indexByName": order}},
	}
	for _, c := range columns {
		if c.required {
			p.Transformations = append(p.Transformations, dropRowsWithout(c.title))
		}
		if c.texts != nil {
			p.Transformations = append(p.Transformations, convertToText(c.title))
		}
	}
	p.Options = object{
		"showHeader": true, "cellHeight": "sm", "frameIndex": 0,
		"sortBy": []object{{"displayName": cmp.Or(sortBy, columns[0].title), "desc": true}},
		"footer": object{"show": false, "reducer": []string{"sum"}, "countRows": false},
	}
	p.FieldConfig.Defaults.Custom = object{"align": "auto", "minWidth": columnWidth, "inspect": false}
	return p.size(gridWidth, 10)
}

func dropRowsWithout(title string) object {
	hasValue := object{"fieldName": title, "config": object{"id": "isNotNull", "options": object{}}}
	return object{"id": "filterByValue", "options": object{"type": "include", "match": "all", "filters": []object{hasValue}}}
}

// convertToText is needed because Grafana applies regular expressions only to strings.
func convertToText(title string) object {
	return object{"id": "convertFieldType", "options": object{"conversions": []object{{"targetField": title, "destinationType": "string"}}}}
}

// replacing returns a mapping whose text can refer to the groups of the pattern.
func replacing(pattern, text, color string) mapping {
	return mapping{Type: "regex", Options: object{"pattern": pattern, "result": object{"text": text, "color": color}}}
}

// inRange returns a mapping for the values between two numbers, inclusive.
func inRange(from, to int64, text, color string) mapping {
	return mapping{Type: "range", Options: object{"from": from, "to": to, "result": object{"text": text, "color": color}}}
}
