package whatif

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
)

// trivialRules returns methods that need no measurement.
func trivialRules() []Advisor {
	times := func(factor float64) Advisor {
		return Advisor{fmt.Sprintf("%g times the limit", factor), func(r *Run, cpus int) limit.Estimate {
			return limit.Estimate{Cores: min(factor*r.Cores(), float64(cpus)), Step: true}
		}}
	}
	return []Advisor{alwaysOneThread(), times(4), times(5)}
}

// score describes a method's first recommendations for a set of starts.
type score struct {
	enough int
	sizes  Sizes
}

func scoreMethod(a Advisor, starts []start) (s score) {
	for _, from := range starts {
		cores := a.Next(from.Run, from.cpus).Cores
		s.sizes = append(s.sizes, cores/from.need)
		if from.isEnough(cores) {
			s.enough++
		}
	}
	return s
}

// format returns a table's cell, which is bold if the method beats the exporter.
func (s score) format(exporter score) string {
	text := fmt.Sprintf("%d; %.2f", s.enough, s.sizes.Mean())

	isEnoughMoreOften := s.enough > exporter.enough
	isTighter := s.enough == exporter.enough && s.sizes.Mean() < exporter.sizes.Mean()
	if isEnoughMoreOften || isTighter {
		return "**" + text + "**"
	}
	return text
}

// RulesTable compares the exporter with the plugin and with trivial rules. The arguments are the directories
// of this package's recordings, and of the published run of the real servers.
func RulesTable(testdata, publishedServers string) (string, error) {
	published, publishedErr := serverStarts(publishedServers)
	programs, programsErr := interpolatedStarts(filepath.Join(testdata, "programs"))
	pods, podsErr := interpolatedStarts(filepath.Join(testdata, "pod"), filepath.Join(testdata, "busy"))
	if err := errors.Join(publishedErr, programsErr, podsErr); err != nil {
		return "", err
	}

	const surges = true
	sets := []struct {
		name   string
		starts []start
	}{
		{"real servers", published},
		{"six real programs", programs},
		{"synthetic loads in pods", pods},
		{"simulated runtimes", runtimeStarts(!surges)},
		{"simulated runtimes with surges", runtimeStarts(surges)},
		{"simulated servers with background jobs", jobStarts()},
	}

	methods := slices.Concat(Advisors()[:2], trivialRules())
	header := []string{"loads", "runs"}
	for _, a := range methods {
		header = append(header, a.Name)
	}

	var rows [][]string
	for _, set := range sets {
		exporter := scoreMethod(methods[0], set.starts)
		row := []string{set.name, fmt.Sprint(len(set.starts))}
		for _, a := range methods {
			row = append(row, scoreMethod(a, set.starts).format(exporter))
		}
		rows = append(rows, row)
	}

	return markdown.Table(header, rows), nil
}
