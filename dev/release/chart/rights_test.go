package chart

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/dev/tests/privileges/rights"
)

// If all optional permissions are enabled, the chart grants exactly the permissions that
// docs/security-model.md lists.
func TestPermissionsAreDocumented(t *testing.T) {
	documented, err := rights.Documented("../../../docs/security-model.md")
	require.NoError(t, err)
	var switches []string
	for _, when := range documented {
		if when != rights.Always {
			switches = append(switches, when+"=true")
		}
	}
	granted := map[rights.Right]bool{}
	for _, file := range render(t, set(t, strings.Join(switches, ","))) {
		for document := range strings.SplitSeq(file, "\n---\n") {
			var role rbacv1.ClusterRole
			if yaml.Unmarshal([]byte(document), &role) != nil || !slices.Contains([]string{"ClusterRole", "Role"}, role.Kind) {
				continue
			}
			if slices.Contains([]string{"kernel-gossip-viewer", "kernel-gossip-metrics"}, role.Name) {
				continue // These roles are for people and for Prometheus.
			}
			r := rights.Right{Program: "operator", Where: rights.Cluster}
			if role.Name != "kernel-gossip-operator" {
				r.Program = "exporter"
			}
			if role.Kind == "Role" {
				r.Where = rights.Own
			}
			for _, rule := range role.Rules {
				for _, group := range rule.APIGroups {
					for _, resource := range rule.Resources {
						for _, verb := range rule.Verbs {
							r.Verb, r.Resource = verb, rights.Resource(group, resource)
							granted[r] = true
						}
					}
				}
			}
		}
	}
	assert.ElementsMatch(t, slices.Collect(maps.Keys(documented)), slices.Collect(maps.Keys(granted)), "list A is the table, and list B is the chart")
}
