package rules_test

import (
	"maps"
	"time"

	"github.com/prometheus/prometheus/promql/parser"
	promrules "github.com/prometheus/prometheus/rules"
)

// All times are in milliseconds.
const (
	scrape = int64(15_000)
	minute = 4 * scrape
	hour   = 60 * minute
	day    = 24 * hour
	start  = 27_000 * blockSpan
	end    = start + 8*day
)

// history says how far back each metric is needed. Other samples would only slow down the setup.
type history map[string]int64

// since returns the time of the first sample. Each metric has samples for at least 90 minutes.
func (h history) since(name string) int64 { return max(start, end-h[name]-90*minute) }

// inputs returns how far back a rule reads each metric.
func inputs(r promrules.Rule) history { return inputsOf(r.Query(), 0) }

// inputsOf returns how far back a query over a span of time reads each metric.
func inputsOf(query parser.Expr, span time.Duration) history {
	h := history{}
	parser.Inspect(query, func(node parser.Node, path []parser.Node) error {
		selector, ok := node.(*parser.VectorSelector)
		if !ok {
			return nil
		}
		back := selector.OriginalOffset
		if selector.StartOrEnd != parser.END {
			back += span
		}
		for _, parent := range path {
			switch p := parent.(type) {
			case *parser.MatrixSelector:
				back += p.Range
			case *parser.SubqueryExpr:
				back += p.Range + p.OriginalOffset
			}
		}
		h[selector.Name] = max(h[selector.Name], back.Milliseconds())
		return nil
	})
	return h
}

// histories returns what one evaluation of the rules and some other queries read, and what is needed to compute the
// records among those metrics.
func histories(groups []*promrules.Group, otherReads history) (read, needed history) {
	read = maps.Clone(otherReads)
	needed = maps.Clone(otherReads)
	for changed := true; changed; {
		changed = false
		for _, g := range groups {
			for _, r := range g.Rules() {
				for name, back := range inputs(r) {
					read[name] = max(read[name], back)
					if name != r.Name() { // Otherwise, a record that reads itself would need all of its history.
						back += needed[r.Name()]
					}
					if back = min(back, end-start); back > needed[name] {
						needed[name], changed = back, true
					}
				}
			}
		}
	}
	return read, needed
}
