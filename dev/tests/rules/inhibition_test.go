package rules_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program/programtest"
	"github.com/kernel-gossip/kernel-gossip/rules"
)

// startAlertmanager starts Alertmanager with the shipped inhibitions and without receivers. It
// returns the URL of its alerts.
func startAlertmanager(t *testing.T) string {
	t.Helper()
	binary := programtest.Server(t, "prometheus-alertmanager")
	shipped, err := fs.ReadFile(rules.Files(), rules.Alertmanager)
	require.NoError(t, err)
	_, inhibitions, found := bytes.Cut(shipped, []byte("\ninhibit_rules:"))
	require.True(t, found)
	dir := t.TempDir()
	config := filepath.Join(dir, "alertmanager.yml")
	require.NoError(t, os.WriteFile(config, fmt.Appendf(nil, "route: {receiver: nobody}\nreceivers: [name: nobody]\ninhibit_rules:%s", inhibitions), 0o600))
	address, err := program.FreeAddress()
	require.NoError(t, err)
	process := program.NewProcess(dir, "alertmanager", binary, nil,
		"--config.file="+config, "--storage.path="+dir, "--web.listen-address="+address, "--cluster.listen-address=")
	require.NoError(t, process.Start())
	t.Cleanup(func() { assert.NoError(t, process.Kill()) })
	url := "http://" + address + "/api/v2/alerts"
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		_, err := program.Get(t.Context(), url)
		assert.NoError(c, err)
	}, time.Minute, 100*time.Millisecond)
	return url
}

// Of each combination of the classic throttling alerts, only the most severe alert stays active.
// The alert about the workload replaces that alert, unless it is critical.
func TestInhibitionsLeaveOneAlert(t *testing.T) {
	const ofWorkload = "KernelGossipWorkloadLimitTooLow"
	ranked := []string{
		"KernelGossipMetricsLieBurn1h", "KernelGossipMetricsLieBurn6h", ofWorkload, "KernelGossipMetricsLie",
		"KernelGossipCPUThrottledNeedlessly", "KernelGossipMetricsLieBurn1d", "KernelGossipCPUThrottled", "KernelGossipMetricsLieBurn3d",
	}
	type alert struct {
		Labels map[string]string `json:"labels"`
	}
	var alerts []alert
	want := map[string][]string{}
	shipped := map[string]alert{}
	for _, rule := range rulesIn(t, ruleFiles(t)) {
		shipped[rule.Alert+rule.Labels["window"]] = alert{map[string]string{"alertname": rule.Alert, "severity": rule.Labels["severity"], "window": rule.Labels["window"]}}
	}
	for combination := 1; combination < 1<<len(ranked); combination++ {
		workload := fmt.Sprintf("w%08b", combination)
		for i, name := range ranked {
			if combination&(1<<i) == 0 {
				continue
			}
			require.Contains(t, shipped, name)
			labels := map[string]string{"namespace": "shop", "workload": workload, "workload_kind": "Deployment", "container": "app"}
			maps.Copy(labels, shipped[name].Labels)
			if name != ofWorkload {
				labels["pod"], labels["instance"] = workload+"-0", "node-1"
			}
			alerts = append(alerts, alert{labels})
			if len(want[workload]) == 0 || name == ofWorkload {
				want[workload] = append(want[workload], name)
			}
		}
	}

	url := startAlertmanager(t)
	body, err := json.Marshal(alerts)
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, bytes.NewReader(body))
	require.NoError(t, err)
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	require.Equal(t, http.StatusOK, response.StatusCode)

	require.EventuallyWithT(t, func(c *assert.CollectT) {
		body, err := program.Get(t.Context(), url+"?inhibited=false")
		require.NoError(c, err)
		var active []alert
		require.NoError(c, json.Unmarshal(body, &active))
		got := map[string][]string{}
		for _, a := range active {
			got[a.Labels["workload"]] = append(got[a.Labels["workload"]], a.Labels["alertname"]+a.Labels["window"])
		}
		for workload, names := range want {
			assert.ElementsMatch(c, names, got[workload], workload)
		}
	}, time.Minute, 500*time.Millisecond)
}
