package dashboards_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// variable returns the dashboard's variable with that name, or nil.
func (d dashboard) variable(name string) *variable {
	if i := slices.IndexFunc(d.Templating.List, func(v variable) bool { return v.Name == name }); i >= 0 {
		return &d.Templating.List[i]
	}
	return nil
}

// The namespace and workload variables must filter every query whose metrics have a pod label.
func TestVariablesNarrowQueries(t *testing.T) {
	c := everything(t)
	for _, d := range all(t) {
		for _, name := range []string{"namespace", "workload"} {
			// A pod variable is already filtered by namespace and workload.
			if d.variable(name) == nil || d.variable("pod") != nil {
				continue
			}
			for _, p := range d.content() {
				for _, q := range p.Targets {
					_, labels := c.check(d.parse(t, q.Expr))
					assert.False(t, labels["pod"] && !strings.Contains(q.Expr, `"$`+name+`"`), "%s %s is the same for every %s", d.UID, p, name)
				}
			}
		}
	}
}

// The values of the individual workloads add up to the total. No panel shows a pod of another
// workload.
func TestWorkloadsAddUp(t *testing.T) {
	player := open(t, recorded(t))
	for uid, sums := range map[string][]int{
		"kernel-gossip-lying": {19},
		"kernel-gossip-node":  {1, 2, 5},
	} {
		d := dashboardOf(t, uid)
		names, err := player.Choices(t.Context(), d.variable("workload").Query, everyValue(d))
		require.NoError(t, err)
		require.Contains(t, names, "checkout")
		// An empty workload name selects the pods that have no workload.
		totals := func(workload string) map[int]float64 {
			out := map[int]float64{}
			for id, queries := range scene(t, player, d, map[string]string{"workload": workload}).Answers {
				for _, series := range queries {
					for _, s := range series {
						if pod := s.Labels["pod"]; workload == "checkout" && pod != "" {
							assert.Contains(t, pod, "checkout-", "%s, panel %d", d.UID, id)
						}
						if slices.Contains(sums, id) {
							out[id] += *s.Points[0][1]
						}
					}
				}
			}
			return out
		}
		whole, sum := totals(".*"), map[int]float64{}
		for _, name := range append(names, "") {
			for id, value := range totals(name) {
				sum[id] += value
			}
		}
		require.Len(t, whole, len(sums))
		assert.InDeltaMapValues(t, whole, sum, 1e-6, d.UID)
	}
}

// Selecting a workload must not make a current value read the other containers for the whole time
// range. For a week, that costs a hundred times as much.
func TestCurrentValuesIgnoreTheTimeRange(t *testing.T) {
	for _, uid := range []string{"kernel-gossip-lying", "kernel-gossip-node"} {
		for _, p := range dashboardOf(t, uid).content() {
			for _, q := range p.Targets {
				assert.False(t, q.Instant && strings.Contains(q.Expr, "$__range"), "%s %s %s", uid, p, q.RefID)
			}
		}
	}
}
