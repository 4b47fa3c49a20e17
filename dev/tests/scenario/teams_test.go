package scenario

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/cluster"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

const teamsPage = "docs/teams.md"

// testTeams follows docs/teams.md. One team labels its namespace, and the other team labels its pods in that namespace.
func testTeams(t *testing.T, e *env) {
	inboxes := map[string]*inbox{"payments": newInbox(t), "search": newInbox(t)}
	e.routeTeams(t, inboxes)

	labelAndList := strings.Split(strings.TrimSpace(must(Blocks(root, teamsPage, "Route alerts to their team", ""))(t)[0]), "\n")
	must(e.Shell(ctx, root, labelAndList[0]))(t)
	t.Cleanup(func() { e.kubectl(t, "label", "namespace", e.Namespace, owner.TeamLabel+"-") })

	workloads := map[string]string{"payments": "reports", "search": "finder"}
	for team, name := range workloads {
		d := e.deploymentOf(name, 1, e.slowServer().Spec.Template.Spec.Containers[0])
		if team == "search" {
			d.Spec.Template.Labels[owner.TeamLabel] = team
		}
		e.create(t, d)
		e.sendRequests(t, d)
	}

	for team, name := range workloads {
		e.until(t, 5*time.Minute, "the warning for "+team, func(t T) { require.Contains(t, inboxes[team].listWarned(), name) })
		e.until(t, 3*time.Minute, "the findings of "+team, func(t T) {
			require.Contains(t, e.kubectl(t, "get", "workloadwhispers", "-A", "-l", "team="+team), name)
		})
	}
	assert.NotContains(t, inboxes["payments"].listWarned(), "finder")
	assert.NotContains(t, inboxes["search"].listWarned(), "reports")

	list := must(e.Shell(ctx, root, labelAndList[1]))(t)
	assert.Contains(t, list, "reports")
	assert.NotContains(t, list, "finder")
	note(t, "each team has its own warning, and %s prints:\n%s", labelAndList[1], list)

	e.checkMaxDelayExample(t)
}

func (e *env) checkMaxDelayExample(t *testing.T) {
	began := time.Now()
	must(e.Shell(ctx, root, must(Blocks(root, teamsPage, "Say which delay is harm", ""))(t)[0]))(t)

	var show string
	e.until(t, 5*time.Minute, "the end of the harm", func(t T) {
		require.Zero(t, e.query(t, `count(ALERTS{alertname="`+harmfulAlert+`", workload="reports"}) or vector(0)`))
		require.Regexp(t, `reports +app +latency \+\d+ms, tolerated +\d`, e.kubectl(t, "gossip", "-n", e.Namespace))

		show = e.kubectl(t, "gossip", "show", "deployment/reports", "-n", e.Namespace)
		require.Regexp(t, `The\s+threshold\s+is\s+1.0\s+s`, show)
	})
	took := time.Since(began).Round(time.Second)

	assert.Less(t, took, 5*time.Minute)
	assert.Equal(t, "active", e.stateOf(t, harmfulAlert, "workload", "finder"))
	note(t, "%s after the annotation, the warning has ended, and kubectl gossip show prints:\n%s", took, show)
}

// routeTeams puts the guide's routes before the routes of the cluster's Alertmanager, until the test ends.
func (e *env) routeTeams(t *testing.T, inboxes map[string]*inbox) {
	var config map[string]any
	var routes []any
	require.NoError(t, yaml.Unmarshal([]byte(alertmanagerConfig(t)), &config))
	require.NoError(t, yaml.Unmarshal([]byte(must(Blocks(root, teamsPage, "Route alerts to their team", "yaml"))(t)[0]), &routes))

	route := config["route"].(map[string]any)
	route["routes"] = slices.Concat(routes, route["routes"].([]any))
	for team, i := range inboxes {
		receiver := map[string]any{"name": team, "webhook_configs": []map[string]string{{"url": i.URL}}}
		config["receivers"] = append(config["receivers"].([]any), receiver)
	}

	e.reloadAlertmanager(t, string(must(yaml.Marshal(config))(t)))
	t.Cleanup(func() { e.reloadAlertmanager(t, alertmanagerConfig(t)) })
}

func (e *env) reloadAlertmanager(t T, config string) {
	must(e.WriteFile("alertmanager.yml", config))(t)

	response, err := http.Post(cluster.AlertmanagerURL+"/-/reload", "", nil)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	require.Equal(t, http.StatusOK, response.StatusCode)
}

// listWarned returns the workloads for which the inbox has got the warning about a CPU limit.
func (i *inbox) listWarned() (workloads []string) {
	i.mu.Lock()
	defer i.mu.Unlock()

	for _, d := range i.received {
		for _, a := range d.Alerts {
			if a.Labels["alertname"] == harmfulAlert {
				workloads = append(workloads, a.Labels["workload"])
			}
		}
	}
	return workloads
}
