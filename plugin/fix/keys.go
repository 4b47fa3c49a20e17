package fix

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// keyGuesser collects the keys in a chart's values that may set a limit or request. It includes
// keys that have no value, because charts often mention them only in comments. The keys are sorted
// into three groups: "likely", "possible" and "remaining". The later groups are wider guesses,
// which are more likely to break a rendering.
type keyGuesser struct {
	target  manifest.ID
	section manifest.Section
	values  *yaml.Node
	// charts holds the path at which each chart's values are found. It covers the top-level chart
	// and its subcharts, parents first.
	charts []yamledit.Path

	likely, possible, remaining []valueKey
}

var (
	// stringMapKey matches keys whose entries are usually rendered as strings. A marker in such an
	// entry would break the rendering.
	stringMapKey = regexp.MustCompile(`(annotations|labels|selector|^env|envs?$|envvars|args)$`)
	// unrelatedResourcesKey matches keys that usually hold Kubernetes objects.
	unrelatedResourcesKey = regexp.MustCompile(`^(extra|additional|custom)resources$`)
)

// guessKeys collects the keys of a chart's values that may set the target's limit or request. The templates
// are the texts of the chart's templates, and may be nil.
func guessKeys(target manifest.ID, section manifest.Section, values *yaml.Node, templates []string) *keyGuesser {
	g := &keyGuesser{target: target, section: section, values: values}
	yamledit.Walk(values, nil, func(path yamledit.Path, n *yaml.Node) {
		// Ignore lists and literal blocks. Also ignore the copies of the global values that Helm
		// puts into each subchart.
		isInListOrString := len(path.LeadingKeys()) < len(path)
		isCopyOfGlobal := len(path) > 1 && slices.Contains(path[1:], yamledit.Step{Key: "global"})
		if isInListOrString || isCopyOfGlobal {
			return
		}

		// Helm adds the key "global" to the values of each subchart.
		isChartRoot := len(path) == 0 || hasKey(n, "global")
		if isChartRoot {
			g.charts = append(g.charts, path)
		}

		g.guessResources(path, n)
		g.guessQuantity(path, n)
		g.guessComponent(path, n)
	})

	g.readTemplates(templates)
	// Put the best guesses first, because a failed rendering is retried with the first half of the
	// keys.
	for _, keys := range [][]valueKey{g.likely, g.possible, g.remaining} {
		g.sortByName(keys)
	}
	return g
}

func blockAt(path yamledit.Path) valueKey { return valueKey{path: path, isBlock: true} }

func hasKey(n *yaml.Node, keys ...string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return yamledit.Get(n, key) != nil })
}

func isEmpty(n *yaml.Node) bool {
	if yamledit.IsNull(n) {
		return true
	}
	return len(n.Content) == 0 && n.Value == ""
}

func isMappingOrNull(n *yaml.Node) bool { return yamledit.IsNull(n) || n.Kind == yaml.MappingNode }

// guessResources adds a node's key to the guesses if the node may be a block of limits and
// requests. The node's content and name decide whether the guess is likely, possible or, as the last resort,
// remaining.
func (g *keyGuesser) guessResources(path yamledit.Path, n *yaml.Node) {
	name := strings.ToLower(path.Last())
	mayBeBlock := n.Kind == yaml.MappingNode || isEmpty(n)
	if !mayBeBlock || name == "limits" || name == "requests" {
		return
	}

	mentionsResource := strings.Contains(name, "resource") && !strings.Contains(name, "preset")
	isEmptyBlock := isEmpty(n) && isMappingOrNull(n)
	isBelowResources := len(path) > 1 && strings.HasSuffix(strings.ToLower(path[len(path)-2].Key), "resources")

	switch {
	case hasKey(n, "limits", "requests"), name == "resources":
		g.likely = append(g.likely, blockAt(path))
	case unrelatedResourcesKey.MatchString(name):
		if isMappingOrNull(n) {
			g.remaining = append(g.remaining, blockAt(path))
		}
	case strings.HasSuffix(name, "resources"), mentionsResource && isEmptyBlock:
		g.likely = append(g.likely, blockAt(path))
	case isBelowResources && isEmpty(n):
		g.possible = append(g.possible, blockAt(path)) // such as resources.server
	}
}

// guessQuantity adds keys that hold a single CPU quantity, for charts that do not use the
// Kubernetes layout of resources.
func (g *keyGuesser) guessQuantity(path yamledit.Path, n *yaml.Node) {
	if n.Kind == yaml.ScalarNode && isEmpty(n) && g.isQuantityKey(path) {
		g.possible = append(g.possible, valueKey{path: path}) // such as cpuLimit
	}
	if n.Kind != yaml.MappingNode {
		return
	}

	name := strings.ToLower(path.Last())
	resemblesSection := name != string(g.section) && strings.Contains(name, g.section.Singular())
	switch {
	case hasKey(yamledit.Get(n, "cpu"), "limit", "request"), hasKey(yamledit.Get(n, "memory"), "limit", "request"):
		g.possible = append(g.possible, valueKey{path: path.Key("cpu", g.section.Singular())}) // such as resources.cpu.limit
	case resemblesSection && (strings.Contains(name, "resource") || hasKey(n, "cpu", "memory")):
		g.possible = append(g.possible, valueKey{path: path.Key("cpu")}) // such as resourceLimits.cpu
	}
}

// isQuantityKey reports whether a path mentions both CPU and the wanted section, as cpuLimit does.
func (g *keyGuesser) isQuantityKey(path yamledit.Path) bool {
	lower := strings.ToLower(path.String())
	return strings.Contains(lower, "cpu") && strings.Contains(lower, g.section.Singular())
}

// guessComponent checks whether a node may describe a container. If so, it adds the node's key
// "resources" to the guesses.
func (g *keyGuesser) guessComponent(path yamledit.Path, n *yaml.Node) {
	const maxDepth = 3 // the maximum depth of a key in g.remaining, relative to its chart

	name := strings.ToLower(path.Last())
	if !isMappingOrNull(n) || hasKey(n, "resources") || strings.HasSuffix(name, "resources") {
		return
	}

	key := blockAt(path.Key("resources"))
	switch {
	case len(path) == 0 || hasKey(n, "resourcesPreset"):
		g.likely = append(g.likely, key)
	case stringMapKey.MatchString(name) && !g.isNamedAfter(name):
		// A marker among labels or variables would break the rendering.
	case hasKey(n, "image"):
		g.likely = append(g.likely, key)
	case hasKey(n, "enabled", "replicas", "replicaCount", "nodeSelector", "securityContext", "repository"), g.isNamedAfter(name):
		g.possible = append(g.possible, key)
	case len(n.Content) > 0 && len(path) <= len(g.chartOf(path))+maxDepth:
		g.remaining = append(g.remaining, key)
	}
}

// chartOf returns the path of the innermost chart that contains the given path.
func (g *keyGuesser) chartOf(path yamledit.Path) yamledit.Path {
	for _, chart := range slices.Backward(g.charts) {
		if len(chart) <= len(path) && slices.Equal(path[:len(chart)], chart) {
			return chart
		}
	}
	return nil
}

// readTemplates adds keys that are missing from the values although a template reads them. A
// subchart can have any alias, so the chart of such a key is unknown. Each key is therefore tried
// in every chart whose values contain the key's first element.
func (g *keyGuesser) readTemplates(templates []string) {
	var unset []valueKey
	seen := map[string]bool{}
	for _, text := range templates {
		for _, dottedKey := range valuesRead(text) {
			key, ok := g.templateKey(yamledit.Keys(strings.Split(dottedKey[1:], ".")...))
			if !ok || seen[key.path.String()] {
				continue
			}
			seen[key.path.String()] = true
			unset = append(unset, g.unsetKeysInCharts(key)...)
		}
	}

	g.possible = append(unset, g.possible...)
}

// unsetKeysInCharts takes a key that is relative to an unknown chart. It returns the full key for
// each chart that may read the key, but has no value for it.
func (g *keyGuesser) unsetKeysInCharts(key valueKey) []valueKey {
	var all []valueKey
	first := key.path[0].Key
	for _, chart := range g.charts {
		isTopLevelChart := len(chart) == 0
		hasFirstElement := first != "global" && hasKey(chart.In(g.values), first)
		mayReadKey := isTopLevelChart || len(key.path) == 1 || hasFirstElement

		path := slices.Concat(chart, key.path)
		parent := path[:len(path)-1]
		if mayReadKey && yamledit.IsNull(path.In(g.values)) && isMappingOrNull(parent.In(g.values)) {
			all = append(all, valueKey{path: path, isBlock: key.isBlock})
		}
	}
	return all
}

// templateKey returns the key for a value that a template reads. It returns false if the value is
// unlikely to concern CPU resources.
func (g *keyGuesser) templateKey(path yamledit.Path) (valueKey, bool) {
	name := strings.ToLower(path.Last())
	parent := len(path) - 2
	if name == "cpu" && parent > 0 && path[parent].Key == string(g.section) { // such as resources.limits.cpu
		return blockAt(path[:parent]), true
	}
	if strings.HasSuffix(name, "resources") {
		return blockAt(path), !unrelatedResourcesKey.MatchString(name)
	}
	return valueKey{path: path}, g.isQuantityKey(path)
}

// sortByName moves the keys that are named after the container or its workload to the front.
func (g *keyGuesser) sortByName(keys []valueKey) {
	matches := map[string]int{}
	for _, key := range keys {
		count := 0
		for _, step := range key.path {
			if g.isNamedAfter(strings.ToLower(step.Key)) {
				count++
			}
		}
		matches[key.path.String()] = count
	}

	slices.SortStableFunc(keys, func(a, b valueKey) int {
		return cmp.Compare(matches[b.path.String()], matches[a.path.String()])
	})
}

// isNamedAfter reports whether a lowercase key occurs in the name of the container or its workload.
func (g *keyGuesser) isNamedAfter(key string) bool {
	withoutSeparators := strings.NewReplacer("-", "", "_", "")
	names := withoutSeparators.Replace(g.target.Name + " " + g.target.Container)

	return len(key) > 1 && strings.Contains(names, withoutSeparators.Replace(key))
}
