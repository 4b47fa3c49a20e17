package stores_test

import (
	"context"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	polled "github.com/kernel-gossip/kernel-gossip/operator/prometheus"
)

// Two clusters have a Deployment with the same name, and one vmalert evaluates the rules for both.
// Each operator must give advice for its own cluster, or no advice at all.
func TestTwoClustersInOneStore(t *testing.T) {
	t.Parallel()
	type operator struct {
		parameters, label, name, podUID string
		hasAPIServer                    bool
		recommended                     string // empty if no advice is expected
		problem                         string // a regular expression
	}
	for name, c := range map[string]struct {
		east, west, rulesLabel string
		operators              []operator
	}{
		"the usual label": {`,cluster="east"`, `,cluster="west"`, "cluster", []operator{
			{podUID: "uid-web-east", recommended: "900m"},
			{podUID: "uid-web-west", recommended: "3500m", hasAPIServer: true},
			{name: "east", recommended: "900m"},
			{parameters: "?extra_label=cluster=west", recommended: "3500m"},
			{problem: `several clusters: east, west.*prometheus\.cluster\)`},
			{name: "esat", problem: `"esat".*east, west`},
			{name: "west", podUID: "uid-web-east", problem: `"west" is another cluster`},
		}},
		"a label with any name": {`,site="east"`, `,site="west"`, "site", []operator{
			{label: "site", podUID: "uid-web-east", recommended: "900m"},
			{label: "site", name: "west", recommended: "3500m"},
			{name: "west", problem: `no label cluster.*cluster-label`},
			{podUID: "uid-web-east", problem: `cluster-label\) to site`},
			{podUID: "uid-web-east", hasAPIServer: true, problem: `another cluster.*probably site`},
		}},
		"rules that drop the label": {"", `,k8s_cluster_name="west"`, "cluster", []operator{
			{podUID: "uid-web-east", problem: `cluster-label\) to k8s_cluster_name`},
			{label: "k8s_cluster_name", podUID: "uid-web-east", problem: "may mix clusters"},
			{label: "k8s_cluster_name", podUID: "uid-web-west", recommended: "3500m", problem: `no records.*to k8s_cluster_name`},
		}},
		"one cluster without the label": {"", `,cluster="west"`, "cluster", []operator{
			{podUID: "uid-web-east", recommended: "900m", hasAPIServer: true},
			{podUID: "uid-web-west", recommended: "3500m"},
		}},
		"no label at all": {`,node="a"`, `,node="b"`, "cluster", []operator{
			{podUID: "uid-web-east", hasAPIServer: true, problem: "another cluster.*external_labels"},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			r := recordingOf(t,
				replica{workload: "web", pod: "web-east", labels: c.east, until: 20, limit: 0.2, recommended: 0.9, throttled: 0.4},
				replica{workload: "web", pod: "web-west", labels: c.west, until: 20, limit: 0.5, recommended: 3.5, throttled: 0.6})
			files := read(t, filepath.Join(root, "rules", "kernel-gossip-workload.rules.yml"))
			// The chart renames the label in the same way.
			files[0] = regexp.MustCompile(`([({,] ?)cluster([,)=])`).ReplaceAll(files[0], []byte("${1}"+c.rulesLabel+"${2}"))
			s, _ := inVictoriaMetrics(t, r, time.Minute, files)
			for _, o := range c.operators {
				client, err := polled.NewClient(s.url+o.parameters, "")
				require.NoError(t, err)
				options := polled.ClusterOptions{Label: o.label}
				if o.hasAPIServer {
					options.HasPod = func(_ context.Context, _, _, uid string) (bool, error) { return uid == o.podUID, nil }
				}
				require.NoError(t, client.SetClusterOptions(options))
				found, problem := s.poll(t, client, o.name, o.podUID)
				want := map[string]finding{}
				if o.recommended != "" {
					want["web"] = finding{v1alpha1.LimitTooLow, o.recommended, 1}
				}
				assert.Equal(t, want, found, "%+v", o)
				if o.problem == "" {
					assert.Nil(t, problem, "%+v", o)
				} else if assert.NotNil(t, problem, "%+v", o) {
					assert.Regexp(t, o.problem, strings.Join([]string{problem.What, problem.Remedy}, "; "))
				}
			}
		})
	}
}
