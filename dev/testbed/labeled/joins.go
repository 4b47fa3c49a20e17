package labeled

import (
	"slices"
	"strings"

	"github.com/prometheus/prometheus/promql/parser"
)

// FindFragileJoins returns the joins in a query that an added label breaks, because they match all labels of series from
// different origins. It skips "or", which often only collects series. It also covers branches that no test data reaches.
func FindFragileJoins(query string) ([]string, error) {
	expr, err := parser.NewParser(parser.Options{}).ParseExpr(query)
	if err != nil {
		return nil, err
	}

	var fragile []string
	parser.Inspect(expr, func(node parser.Node, _ []parser.Node) error {
		if join, ok := node.(*parser.BinaryExpr); ok && isFragile(join) {
			fragile = append(fragile, join.String())
		}
		return nil
	})

	return fragile, nil
}

func isFragile(join *parser.BinaryExpr) bool {
	if join.VectorMatching == nil || join.VectorMatching.On || join.Op == parser.LOR {
		return false
	}

	return len(slices.Compact(slices.Concat(listOrigins(join.LHS), listOrigins(join.RHS)))) > 1
}

// The origin of a result's unknown labels is the name of a record, or one of these.
const (
	onlyNamedLabels = ""
	scraped         = "scraped"
)

func listOrigins(node parser.Node) []string {
	if expr, ok := node.(parser.Expr); ok && expr.Type() == parser.ValueTypeScalar {
		return nil
	}

	switch n := node.(type) {
	case *parser.VectorSelector:
		if strings.Contains(n.Name, ":") || n.Name == "ALERTS" {
			return []string{n.Name}
		}
		return []string{scraped}
	case *parser.AggregateExpr:
		keepsLabels := n.Without || n.Op == parser.TOPK || n.Op == parser.BOTTOMK
		if !keepsLabels {
			return []string{onlyNamedLabels}
		}
	case *parser.BinaryExpr:
		if n.VectorMatching != nil && n.Op != parser.LOR {
			return listOriginsOfJoin(n)
		}
	}

	var origins []string
	for child := range parser.ChildrenIter(node) {
		origins = append(origins, listOrigins(child)...)
	}

	return origins
}

func listOriginsOfJoin(join *parser.BinaryExpr) []string {
	switch matching := join.VectorMatching; {
	case matching.Card == parser.CardOneToMany:
		return listOrigins(join.RHS)
	case matching.Card == parser.CardOneToOne && matching.On:
		return []string{onlyNamedLabels}
	default:
		return listOrigins(join.LHS)
	}
}
