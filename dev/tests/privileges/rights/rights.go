// Package rights reads the table of permissions in docs/security-model.md.
package rights

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"
)

// These are the scopes of a permission.
const (
	Cluster = "cluster"
	Own     = "own namespace"
)

// Always is the condition of permissions that do not depend on a chart value.
const Always = "always"

// Right is a program's permission to use a verb on a resource.
type Right struct{ Program, Verb, Resource, Where string }

// Resource returns a resource's name as the table spells it. The name includes the API group,
// except for the groups listed here.
func Resource(group, resource string) string {
	switch group {
	case "", "kernel-gossip.dev", "authentication.k8s.io", "authorization.k8s.io", "coordination.k8s.io":
		return resource
	}
	return group + "/" + resource
}

// Documented returns the permissions in the file's table, each with the chart value that grants it.
func Documented(file string) (map[Right]string, error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("reading the table of permissions: %w", err)
	}
	_, table, found := strings.Cut(string(content), "| program | verbs | resource | when | why |\n")
	if !found {
		return nil, errors.New(file + " has no table of permissions")
	}
	all := map[Right]string{}
	for line := range strings.Lines(table) {
		cells := strings.Split(strings.TrimSpace(line), "|")
		if len(cells) != 7 {
			break
		}
		for i := range cells {
			cells[i] = strings.Trim(cells[i], " `")
		}
		if strings.HasPrefix(cells[1], "-") {
			continue
		}
		where, when := Cluster, cmp.Or(cells[4], Always)
		resources, own := strings.CutSuffix(cells[3], " in its own namespace")
		if own {
			where = Own
		}
		for verb := range strings.SplitSeq(cells[2], ", ") {
			for resource := range strings.SplitSeq(resources, ", ") {
				all[Right{cells[1], verb, resource, where}] = when
			}
		}
	}
	return all, nil
}
