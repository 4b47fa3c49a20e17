package render

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/fluxcd/pkg/envsubst"
	"github.com/fluxcd/pkg/envsubst/parse"
	"go.yaml.in/yaml/v3"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// variables holds what a Flux Kustomization substitutes after the build.
type variables struct {
	values map[string]string
	// isPartial reports that a ConfigMap or a Secret with further variables is not rendered.
	isPartial bool
}

// readVariables reads spec.postBuild. ConfigMaps and Secrets are looked up among the objects.
func readVariables(deployer *manifest.Object, objects manifest.Rendering) variables {
	v := variables{values: map[string]string{}}
	for _, id := range variableSources(deployer) {
		o := findObject(objects, id)
		if o == nil {
			v.isPartial = true
			continue
		}
		for _, field := range []string{"data", "stringData"} {
			for name := range yamledit.Entries(yamledit.Get(o.Root, field)) {
				v.values[name] = ptr.Deref(dataOf(o.Root, name), unknownVariable(name))
			}
		}
	}

	for name, value := range yamledit.Entries(yamledit.Get(deployer.Root, "spec", "postBuild", "substitute")) {
		v.values[name] = yamledit.Text(value)
	}
	return v
}

func variableSources(deployer *manifest.Object) []manifest.ObjectID {
	var all []manifest.ObjectID
	for _, ref := range yamledit.Items(yamledit.Get(deployer.Root, "spec", "postBuild", "substituteFrom")) {
		all = append(all, referredID(ref, deployer.Namespace))
	}
	return all
}

// unknownVariable returns the text that stands for a value that is not in the checkout.
func unknownVariable(name string) string { return "${" + name + "}" }

// HasVariable reports whether a text refers to a variable.
func HasVariable(text string) bool { return strings.Contains(text, "${") }

// substitute replaces the variables in the output of Kustomize. Like Flux, it works on the YAML text,
// so a variable can become a number.
func (v variables) substitute(documents []*yaml.Node) ([]*yaml.Node, error) {
	const optOut = "kustomize.toolkit.fluxcd.io/substitute"
	if len(v.values) == 0 && !v.isPartial {
		return documents, nil
	}

	var all []*yaml.Node
	var size int64
	for _, o := range manifest.Read(documents) {
		text, err := yamledit.Encode(o.Root)
		if err != nil {
			return nil, err
		}
		metadata := yamledit.Get(o.Root, "metadata")
		isDisabled := yamledit.Text(metadata, "labels", optOut) == "disabled" || yamledit.Text(metadata, "annotations", optOut) == "disabled"
		if isDisabled || !HasVariable(text) {
			all = append(all, o.Root)
			continue
		}

		size += v.boundText(text)
		if size > maxTextSize {
			return nil, fmt.Errorf("with the variables of %s, the output can be larger than %d MiB; shorten those variables, or change the file by hand", o.ObjectID, maxTextSize>>20)
		}

		var b strings.Builder
		for line := range strings.Lines(text) {
			b.WriteString(v.substituteLine(line))
		}
		root := yamledit.Structure(b.String())
		if root == nil {
			return nil, fmt.Errorf("%s is not valid YAML after its variables are substituted", o.ObjectID)
		}
		all = append(all, root)
	}
	return all, nil
}

// boundText returns an upper bound on the size of a text after the substitution. It saturates above maxTextSize.
// The bound is computed beforehand, because a single line can expand to gigabytes.
func (v variables) boundText(text string) (size int64) {
	for line := range strings.Lines(text) {
		if tree, err := parse.Parse(line); err == nil {
			size += v.boundNodes(tree.Root)
		} else {
			size += int64(len(line))
		}
	}

	return size
}

func (v variables) boundNodes(nodes ...parse.Node) (size int64) {
	const replaceAll = "//"
	for _, node := range nodes {
		switch n := node.(type) {
		case *parse.TextNode:
			size += int64(len(n.Value))
		case *parse.ListNode:
			size += v.boundNodes(n.Nodes...)
		case *parse.FuncNode:
			value := int64(max(len(v.values[n.Param]), len(unknownVariable(n.Param))))
			arguments := v.boundNodes(n.Args...)
			if n.Name == replaceAll {
				arguments *= value + 1
			}
			size += value + arguments
		}
	}

	return min(size, maxTextSize+1)
}

var aboutSize = regexp.MustCompile(`(?i)cpu|mem(ory|_)|resources`)

// substituteLine keeps the variables whose values are unknown, so that no edit relies on them. If the
// cluster may override a default, the default is good enough for anything but resources.
func (v variables) substituteLine(line string) string {
	if !HasVariable(line) {
		return line
	}

	distrustsDefault := v.isPartial && aboutSize.MatchString(line)
	substituted, err := envsubst.Eval(line, func(name string) (string, bool) {
		value, isKnown := v.values[name]
		switch {
		case isKnown:
			return strings.ReplaceAll(value, "\n", ""), true
		case distrustsDefault, strings.Contains(line, unknownVariable(name)):
			return unknownVariable(name), true
		}
		return "", true // The empty value selects the default, as in ${NAME:=default}.
	})
	if err != nil {
		return line
	}
	return substituted
}

// markVariables records which parts of the files define the ConfigMaps and Secrets that a Flux Kustomization
// lists in substituteFrom.
func (s *Source) markVariables() {
	for l := range s.layer.upward {
		if l.deployer == nil {
			continue
		}
		for _, id := range variableSources(l.deployer) {
			for _, entry := range s.findData(id) {
				entry.File.variables = append(entry.File.variables, entry.Location)
			}
		}
	}
}

// IsClusterVariable reports whether a value is a variable that any Flux Kustomization of the cluster may use.
func (f *File) IsClusterVariable(document int, path yamledit.Path) bool {
	return slices.ContainsFunc(f.variables, func(at Location) bool {
		return at.Document == document && strings.HasPrefix(path.String(), at.Path.String())
	})
}
