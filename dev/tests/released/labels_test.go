// Package released_test checks that the recording rules and the alerts keep their released labels.
package released_test

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/prometheus/promql/parser"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/tools/released"
)

const root = "../../.."

func TestReleasedLabelsOfRules(t *testing.T) {
	for _, set := range released.RuleSets() {
		rules, err := set.ReadRules(os.DirFS(root + "/rules"))
		require.NoError(t, err)

		assert.NoError(t, released.Check(root, set.List, inferRules(t, rules)))
	}
}

func TestInferLabels(t *testing.T) {
	known := released.Names{"x:a": {"cpu", "pod"}, "x:b": {"pod", "workload"}}
	for expr, want := range map[string]string{
		`2 * rate(x:a[5m]) > 1`:                    "cpu pod",
		`up`:                                       "cluster instance job",
		`sum by (pod, workload) (x:a)`:             "pod",
		`sum without (pod) (x:a)`:                  "cpu",
		`topk by (pod) (1, x:a)`:                   "cpu pod",
		`x:a or x:b`:                               "cpu pod workload",
		`x:a unless on (pod) x:b`:                  "cpu pod",
		`x:a / on (pod) x:b`:                       "pod",
		`x:a * on (pod) group_left (workload) x:b`: "cpu pod workload",
		`x:a * on (pod) group_right () x:b`:        "pod workload",
		`label_replace(x:a, "kind", "k", "", "")`:  "cpu kind pod",
	} {
		got := released.Names{}
		got.Add(expr, inferLabels(parse(t, expr), known)...)
		assert.Equal(t, strings.Fields(want), got[expr], expr)
	}
}

func parse(t *testing.T, text string) parser.Expr {
	t.Helper()
	expr, err := parser.NewParser(parser.Options{}).ParseExpr(text)
	require.NoError(t, err, text)

	return expr
}

// readMetrics returns the labels of the programs' series.
func readMetrics(t *testing.T) released.Names {
	t.Helper()
	all := released.Names{}
	for _, list := range []string{"metrics", "metrics-all-collectors"} {
		metrics, err := released.Read(root, list)
		require.NoError(t, err)

		for name, labels := range metrics {
			for _, suffix := range []string{"", "_sum", "_count", "_bucket"} {
				all.Add(name+suffix, labels...)
			}
			all.Add(name+"_bucket", "le")
		}
	}

	return all
}

// inferRules returns the labels of each rule. A rule can read a later rule, so it repeats until no label is added.
func inferRules(t *testing.T, rules []released.Rule) released.Names {
	t.Helper()
	known := readMetrics(t)
	inferred := released.Names{}
	for {
		before := maps.Clone(inferred)
		for _, r := range rules {
			inferred.Add(r.Name(), inferLabels(parse(t, r.Expr), known)...)
			inferred.Add(r.Name(), slices.Collect(maps.Keys(r.Labels))...)
			known[r.Name()] = inferred[r.Name()]
		}

		if maps.EqualFunc(before, inferred, slices.Equal) {
			return inferred
		}
	}
}

// inferLabels returns the labels that the result of an expression can have. They may repeat.
func inferLabels(node parser.Node, known released.Names) []string {
	if expr, ok := node.(parser.Expr); ok && expr.Type() == parser.ValueTypeScalar {
		return nil
	}

	var labels []string
	switch e := node.(type) {
	case *parser.VectorSelector:
		if isRecord := strings.Contains(e.Name, ":"); isRecord {
			return known[e.Name]
		}
		return append([]string{"cluster", "instance", "job"}, known[e.Name]...)
	case *parser.AggregateExpr:
		if e.Op != parser.TOPK && e.Op != parser.BOTTOMK {
			return filterLabels(inferLabels(e.Expr, known), e.Grouping, !e.Without)
		}
	case *parser.BinaryExpr:
		return joinLabels(e, inferLabels(e.LHS, known), inferLabels(e.RHS, known))
	case *parser.Call:
		switch e.Func.Name {
		case "absent", "absent_over_time":
			return nil
		case "histogram_quantile":
			return filterLabels(inferLabels(e.Args[1], known), []string{"le"}, false)
		case "label_replace", "label_join":
			labels = append(labels, e.Args[1].(*parser.StringLiteral).Val)
		}
	}

	for child := range parser.ChildrenIter(node) {
		labels = append(labels, inferLabels(child, known)...)
	}

	return labels
}

// joinLabels returns the labels of a binary operation, given the labels of its operands.
func joinLabels(e *parser.BinaryExpr, left, right []string) []string {
	switch matching := e.VectorMatching; {
	case matching == nil, e.Op == parser.LOR:
		return slices.Concat(left, right)
	case e.Op.IsSetOperator():
		return left
	case matching.Card == parser.CardManyToOne:
		return slices.Concat(left, filterLabels(right, matching.Include, true))
	case matching.Card == parser.CardOneToMany:
		return slices.Concat(right, filterLabels(left, matching.Include, true))
	default:
		return filterLabels(left, matching.MatchingLabels, matching.On)
	}
}

// filterLabels keeps either the listed labels or all others.
func filterLabels(labels, listed []string, keepListed bool) []string {
	return slices.DeleteFunc(slices.Clone(labels), func(label string) bool { return slices.Contains(listed, label) != keepListed })
}
