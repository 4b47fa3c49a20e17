package rules

import (
	"cmp"
	"fmt"
	"io/fs"
	"regexp"
	"slices"

	"sigs.k8s.io/yaml"
)

const byWorkloadDir = "by-workload/"

// byWorkloadInterval is Prometheus's default. The Prometheus Operator's default of 30s would double
// the cost, although the records cover at least five minutes.
const byWorkloadInterval = "1m"

// detailInterval is for the records about nodes and network errors that no alert of this set reads.
const detailInterval = "3m"

const byWorkloadHeader = `# Generated from ../%s by make generate. Do not edit.
# It has the released records of this set, and the records that its alerts, the operator and the dashboards read.
`

// generateByWorkload returns the rule files of the set "workload": the given alerts, and the classic
// files with only the records that were released in this set or have a reader.
func generateByWorkload(classic map[string][]byte, alerts []byte, root fs.FS) (map[string][]byte, error) {
	read, err := readRecords(classic, alerts, root)
	if err != nil {
		return nil, err
	}
	generated := map[string][]byte{alertRules: alerts}
	for name, text := range classic {
		var file ruleFile
		if err := yaml.Unmarshal(text, &file); err != nil {
			return nil, fmt.Errorf("reading %s: %w", name, err)
		}

		var groups []group
		for _, g := range file.Groups {
			g.Rules = slices.DeleteFunc(g.Rules, func(r rule) bool { return !read[r.Record] })
			groups = append(groups, splitDetails(g)...)
		}
		file.Groups = slices.DeleteFunc(groups, func(g group) bool { return len(g.Rules) == 0 })
		if len(file.Groups) == 0 {
			continue
		}
		out, err := yaml.Marshal(file)
		if err != nil {
			return nil, fmt.Errorf("writing %s: %w", byWorkloadDir+name, err)
		}
		generated[byWorkloadDir+name] = append(fmt.Appendf(nil, byWorkloadHeader, name), out...)
	}
	return generated, nil
}

// splitDetails moves the records that get detailInterval to a second group.
func splitDetails(g group) []group {
	isDetail := regexp.MustCompile(`^node:|_network_(retransmits|refused|drops):`).MatchString
	frequent := group{Name: g.Name, Interval: cmp.Or(g.Interval, byWorkloadInterval)}
	details := group{Name: g.Name + "-details", Interval: detailInterval}
	for _, r := range g.Rules {
		if isDetail(r.Record) {
			details.Rules = append(details.Rules, r)
		} else {
			frequent.Rules = append(frequent.Rules, r)
		}
	}

	return []group{frequent, details}
}

// readRecords returns the names of the records that the alerts, the operator, the dashboards or
// users read, directly or through other records. The operator reads the records of workloadRules.
func readRecords(classic map[string][]byte, alerts []byte, root fs.FS) (map[string]bool, error) {
	all, err := rulesOf(classic)
	if err != nil {
		return nil, err
	}
	record := regexp.MustCompile(`\w+:kernel_gossip_\w+:\w+`)
	read := map[string]bool{}
	var follow func(text string)
	follow = func(text string) {
		for _, name := range record.FindAllString(text, -1) {
			if read[name] {
				continue
			}
			read[name] = true
			for _, r := range all {
				if r.Record == name {
					follow(r.Expr)
				}
			}
		}
	}
	follow(string(alerts))
	follow(string(classic[workloadRules]))

	readers, err := listReaders(root)
	if err != nil {
		return nil, err
	}
	for _, name := range readers {
		text, err := fs.ReadFile(root, name)
		if err != nil {
			return nil, err
		}
		follow(string(text))
	}
	return read, nil
}

// listReaders returns the paths of the dashboards, and of the list of released names, which users' queries may read.
func listReaders(root fs.FS) ([]string, error) {
	var paths []string
	for _, pattern := range []string{"dashboards/*.json", ".ci/released/rules-workload.txt"} {
		matches, err := fs.Glob(root, pattern)
		if err != nil {
			return nil, err
		}
		paths = append(paths, matches...)
	}

	return paths, nil
}
