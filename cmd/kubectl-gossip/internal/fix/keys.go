package fix

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/fix/yamledit"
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
	// stringMap matches keys whose entries are usually rendered as strings. A marker in such an
	// entry would break the rendering.
	stringMap = regexp.MustCompile(`(annotations|labels|selector|^env|envs?$|envvars|args)$`)
	// otherResources matches keys that usually hold Kubernetes objects.
	otherResources = regexp.MustCompile(`^(extra|additional|custom)resources$`)
)

func guessKeys(target manifest.ID, section manifest.Section, values *yaml.Node, templates []string) *keyGuesser {
	g := &keyGuesser{target: target, section: section, values: values}
	yamledit.Walk(values, nil, func(path yamledit.Path, n *yaml.Node) {
		// Ignore lists and literal blocks. Also ignore the copies of the global values that Helm
		// puts into each subchart.
		if len(path.LeadingKeys()) < len(path) || len(path) > 1 && slices.Contains(path[1:], yamledit.Step{Key: "global"}) {
			return
		}
		if len(path) == 0 || hasKey(n, "global") {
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
	return yamledit.IsNull(n) || len(n.Content) == 0 && n.Value == ""
}

func isMappingOrNull(n *yaml.Node) bool { return yamledit.IsNull(n) || n.Kind == yaml.MappingNode }

// guessResources adds a node's key to the guesses if the node may be a block of limits and
// requests.
func (g *keyGuesser) guessResources(path yamledit.Path, n *yaml.Node) {
	switch name := strings.ToLower(path.Last()); {
	case n.Kind != yaml.MappingNode && !isEmpty(n), name == "limits", name == "requests":
	case hasKey(n, "limits", "requests"), name == "resources":
		g.likely = append(g.likely, blockAt(path))
	case otherResources.MatchString(name):
		if isMappingOrNull(n) {
			g.remaining = append(g.remaining, blockAt(path))
		}
	case strings.HasSuffix(name, "resources"), strings.Contains(name, "resource") && isEmpty(n) && isMappingOrNull(n) && !strings.Contains(name, "preset"):
		g.likely = append(g.likely, blockAt(path))
	case len(path) > 1 && strings.HasSuffix(strings.ToLower(path[len(path)-2].Key), "resources") && isEmpty(n):
		g.possible = append(g.possible, blockAt(path)) // such as resources.server
	}
}

// guessQuantity adds keys that hold a single CPU quantity, for charts that do not use the
// Kubernetes layout of resources.
func (g *keyGuesser) guessQuantity(path yamledit.Path, n *yaml.Node) {
	switch name := strings.ToLower(path.Last()); {
	case n.Kind == yaml.ScalarNode && isEmpty(n) && g.isQuantityKey(path):
		g.possible = append(g.possible, valueKey{path: path}) // such as cpuLimit
	case n.Kind != yaml.MappingNode:
	case hasKey(yamledit.Get(n, "cpu"), "limit", "request"), hasKey(yamledit.Get(n, "memory"), "limit", "request"):
		g.possible = append(g.possible, valueKey{path: path.Key("cpu", g.section.Singular())}) // such as resources.cpu.limit
	case name != string(g.section) && strings.Contains(name, g.section.Singular()) && (strings.Contains(name, "resource") || hasKey(n, "cpu", "memory")):
		g.possible = append(g.possible, valueKey{path: path.Key("cpu")}) // such as resourceLimits.cpu
	}
}

func (g *keyGuesser) isQuantityKey(path yamledit.Path) bool {
	lower := strings.ToLower(path.String())
	return strings.Contains(lower, "cpu") && strings.Contains(lower, g.section.Singular())
}

// guessComponent checks whether a node may describe a container. If so, it adds the node's key
// "resources" to the guesses.
func (g *keyGuesser) guessComponent(path yamledit.Path, n *yaml.Node) {
	const maxDepth = 3 // the maximum depth of a key in g.remaining, relative to its chart
	name, key := strings.ToLower(path.Last()), blockAt(path.Key("resources"))
	switch {
	case !isMappingOrNull(n) || hasKey(n, "resources") || strings.HasSuffix(name, "resources"):
	case len(path) == 0 || hasKey(n, "resourcesPreset"):
		g.likely = append(g.likely, key)
	case stringMap.MatchString(name) && !g.isNamedAfter(name):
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
	var named []valueKey
	seen := map[string]bool{}
	for _, text := range templates {
		for _, read := range valuesRead(text) {
			key, ok := g.templateKey(yamledit.Keys(strings.Split(read[1:], ".")...))
			if !ok || seen[key.path.String()] {
				continue
			}
			seen[key.path.String()] = true
			for _, chart := range g.charts {
				path, first := slices.Concat(chart, key.path), key.path[0].Key
				fits := len(chart) == 0 || len(key.path) == 1 || first != "global" && hasKey(chart.In(g.values), first)
				if fits && yamledit.IsNull(path.In(g.values)) && isMappingOrNull(path[:len(path)-1].In(g.values)) {
					named = append(named, valueKey{path: path, isBlock: key.isBlock})
				}
			}
		}
	}
	g.possible = append(named, g.possible...)
}

// templateKey returns the key for a value that a template reads. It returns false if the value is
// unlikely to concern CPU resources.
func (g *keyGuesser) templateKey(path yamledit.Path) (valueKey, bool) {
	name, n := strings.ToLower(path.Last()), len(path)-2
	if name == "cpu" && n > 0 && path[n].Key == string(g.section) {
		return blockAt(path[:n]), true
	}
	if strings.HasSuffix(name, "resources") {
		return blockAt(path), !otherResources.MatchString(name)
	}
	return valueKey{path: path}, g.isQuantityKey(path)
}

// sortByName moves the keys that are named after the container or its workload to the front.
func (g *keyGuesser) sortByName(keys []valueKey) {
	matches := map[string]int{}
	for _, key := range keys {
		matches[key.path.String()] = len(slices.DeleteFunc(slices.Clone(key.path), func(s yamledit.Step) bool { return !g.isNamedAfter(strings.ToLower(s.Key)) }))
	}
	slices.SortStableFunc(keys, func(a, b valueKey) int { return cmp.Compare(matches[b.path.String()], matches[a.path.String()]) })
}

// isNamedAfter reports whether a lowercase key occurs in the name of the container or its workload.
func (g *keyGuesser) isNamedAfter(key string) bool {
	withoutSeparators := strings.NewReplacer("-", "", "_", "")
	return len(key) > 1 && strings.Contains(withoutSeparators.Replace(g.target.Name+" "+g.target.Container), withoutSeparators.Replace(key))
}
