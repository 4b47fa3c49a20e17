package markdown

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
)

// Metrics returns a table row for each metric of the collectors, sorted by name. The columns are
// the name without the prefix, the type, the labels and the description.
func Metrics(prefix string, collectors []prometheus.Collector) ([][]string, error) {
	// A Desc exposes its fields only through its text.
	text := regexp.MustCompile(`^Desc{fqName: "(\w+)", help: (".*?"), unit: "\w*", constLabels: {(.*?)}, variableLabels: {(.*)}}$`)
	const fqName, quotedHelp, constLabels, variableLabels = 1, 2, 3, 4 // the groups of the pattern
	var rows [][]string
	for _, c := range collectors {
		for _, desc := range collectDescs(c) {
			m := text.FindStringSubmatch(desc.String())
			if m == nil {
				return nil, fmt.Errorf("unexpected text of a metric's description: %s", desc)
			}
			name, ok := strings.CutPrefix(m[fqName], prefix)
			if !ok {
				return nil, fmt.Errorf("%s does not begin with %s", m[fqName], prefix)
			}
			help, err := strconv.Unquote(m[quotedHelp])
			if err != nil {
				return nil, fmt.Errorf("description of %s: %w", m[fqName], err)
			}
			var labels []string
			for l := range strings.SplitSeq(m[constLabels]+","+m[variableLabels], ",") {
				if l, _, _ = strings.Cut(l, "="); l != "" {
					labels = append(labels, "`"+l+"`")
				}
			}
			rows = append(rows, []string{"`" + name + "`", kind(c, m[fqName]), strings.Join(labels, ", "), Cell(help)})
		}
	}
	slices.SortFunc(rows, func(a, b []string) int { return strings.Compare(a[0], b[0]) })
	return slices.CompactFunc(rows, func(a, b []string) bool { return a[0] == b[0] }), nil
}

func collectDescs(c prometheus.Collector) []*prometheus.Desc {
	ch := make(chan *prometheus.Desc)
	go func() {
		c.Describe(ch)
		close(ch)
	}()
	var all []*prometheus.Desc
	for d := range ch {
		all = append(all, d)
	}
	return all
}

// kind returns the type of a metric. A vector without series can't be gathered, so its Go type is
// checked first.
func kind(c prometheus.Collector, name string) string {
	switch c.(type) {
	case *prometheus.CounterVec:
		return "counter"
	case *prometheus.HistogramVec:
		return "histogram"
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(c)
	families, _ := registry.Gather() // If gathering fails, the type defaults to gauge.
	for _, f := range families {
		if f.GetName() == name {
			return strings.ToLower(f.GetType().String())
		}
	}
	return "gauge"
}
