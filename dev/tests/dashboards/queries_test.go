package dashboards_test

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
)

// everyValue returns, for each variable, the value that selects the most data. That is "All" if the
// variable offers it, and otherwise every pod or a recorded workload.
func everyValue(d dashboard) map[string]string {
	v := map[string]string{"cluster": "", "pod": ".*", "container": "app", "namespace": "shop", "workload_kind": "Deployment", "workload": "checkout"}
	for _, variable := range d.Templating.List {
		if variable.IncludeAll {
			v[variable.Name] = variable.AllValue
		}
	}
	return v
}

// parse parses a query. It replaces each of the dashboard's variables with its name in angle
// brackets, such as <instance>.
func (d dashboard) parse(t *testing.T, query string) parser.Expr {
	t.Helper()
	values := map[string]string{}
	for _, v := range d.Templating.List {
		values[v.Name] = "<" + v.Name + ">"
	}
	text := play.Recording{Interval: time.Minute, Scrapes: 60}.Fill(query, values)
	require.NotContains(t, text, "$", "a variable that the dashboard does not have")
	expr, err := parser.NewParser(parser.Options{}).ParseExpr(text)
	require.NoError(t, err, text)
	return expr
}

// check returns a fault for each unknown metric or label in an expression. It also returns all
// labels of the expression's metrics.
func (c catalog) check(expr parser.Expr) (faults []string, all map[string]bool) {
	all = map[string]bool{}
	for _, matchers := range parser.ExtractSelectors(expr) {
		found := false
		for name, has := range c {
			if !slices.ContainsFunc(matchers, func(m *labels.Matcher) bool { return m.Name == model.MetricNameLabel && m.Matches(name) }) {
				continue
			}
			found = true
			maps.Copy(all, has)
			for _, m := range matchers {
				if m.Name != model.MetricNameLabel && !has[m.Name] {
					faults = append(faults, fmt.Sprintf("%s has no label %s", name, m.Name))
				}
			}
		}
		if !found {
			faults = append(faults, fmt.Sprintf("no metric %s", matchers))
		}
	}
	parser.Inspect(expr, func(node parser.Node, _ []parser.Node) error {
		if call, ok := node.(*parser.Call); ok && call.Func.Name == "label_replace" {
			all[call.Args[1].(*parser.StringLiteral).Val] = true
		}
		return nil
	})
	parser.Inspect(expr, func(node parser.Node, _ []parser.Node) error {
		var named []string
		switch n := node.(type) {
		case *parser.AggregateExpr:
			named = n.Grouping
		case *parser.BinaryExpr:
			if n.VectorMatching != nil {
				named = append(append(named, n.VectorMatching.MatchingLabels...), n.VectorMatching.Include...)
			}
		}
		for _, l := range named {
			if !all[l] {
				faults = append(faults, fmt.Sprintf("nothing in %s has a label %s", node, l))
			}
		}
		return nil
	})
	return faults, all
}

func TestQueriesUseExistingMetrics(t *testing.T) {
	c := everything(t)
	legend := regexp.MustCompile(`{{(\w+)}}`)
	for _, d := range all(t) {
		for _, p := range d.content() {
			for _, q := range p.Targets {
				faults, labels := c.check(d.parse(t, q.Expr))
				assert.Empty(t, faults, "%s %s %s", d.UID, p, q.RefID)
				for _, l := range legend.FindAllStringSubmatch(q.LegendFormat, -1) {
					assert.True(t, labels[l[1]], "%s %s: the legend names %s", d.UID, p, l[1])
				}
			}
		}
		for _, a := range d.Annotations.List {
			faults, _ := c.check(d.parse(t, a.Expr))
			assert.Empty(t, faults, "%s, annotation %s", d.UID, a.Name)
		}
		for _, variable := range d.Templating.List {
			if variable.Type != "query" {
				continue
			}
			match := regexp.MustCompile(`^label_values\((.+), (\w+)\)$`).FindStringSubmatch(variable.Query)
			require.NotNil(t, match, variable.Query)
			assert.Equal(t, variable.Name, match[2])
			faults, labels := c.check(d.parse(t, match[1]))
			assert.Empty(t, faults, "%s, variable %s", d.UID, variable.Name)
			assert.True(t, labels[match[2]], "%s, variable %s", d.UID, variable.Name)
		}
	}
}

func TestCheckFindsFaults(t *testing.T) {
	c := catalog{}
	c.add("a_total", "pod")
	c.addHistogram("b_seconds", "pod")
	for expr, want := range map[string]string{
		`rate(c_total[1m])`:                            `no metric [__name__="c_total"]`,
		`rate(a_total{node="x"}[1m])`:                  "a_total has no label node",
		`sum by (node) (rate(a_total[1m]))`:            "has a label node",
		`a_total and on (node) b_seconds`:              "has a label node",
		`a_total * on (pod) group_left (node) a_total`: "has a label node",
	} {
		faults, _ := c.check(dashboard{}.parse(t, expr))
		if assert.Len(t, faults, 1, expr) {
			assert.Contains(t, faults[0], want, expr)
		}
	}
	faults, _ := c.check(dashboard{}.parse(t, `histogram_quantile(0.9, sum by (le, pod) (rate(b_seconds_bucket{instance="i"}[1m])))`))
	assert.Empty(t, faults)
}

// Users must be able to read and adapt a query.
func TestQueriesAreShort(t *testing.T) {
	const maxLength = 800
	for _, d := range all(t) {
		for _, p := range d.content() {
			for _, q := range p.Targets {
				assert.LessOrEqual(t, len(q.Expr), maxLength, "%s %s %s", d.UID, p, q.RefID)
			}
		}
		for _, a := range d.Annotations.List {
			assert.LessOrEqual(t, len(a.Expr), maxLength, "%s, annotation %s", d.UID, a.Name)
		}
	}
}
