package prometheus

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

// labelSets parses sets such as "a=1 b=2 | a=3". A set may be empty.
func labelSets(text string) (all targets) {
	if text == "" {
		return nil
	}
	for set := range strings.SplitSeq(text, "|") {
		labels := model.LabelSet{}
		for pair := range strings.FieldsSeq(set) {
			name, value, _ := strings.Cut(pair, "=")
			labels[model.LabelName(name)] = model.LabelValue(value)
		}
		all = append(all, labels)
	}
	return all
}

func TestChooseCluster(t *testing.T) {
	for name, c := range map[string]struct{ all, own, label, name, want, fails string }{
		"one cluster":                    {all: "job=e", own: "job=e", want: "{}"},
		"labels of nodes and replicas":   {all: "zone=a prometheus_replica=0 | zone=b prometheus_replica=1", own: "zone=a", want: "{}"},
		"the usual label":                {all: "cluster=a | cluster=b", own: "cluster=b", want: `{cluster="b"}`},
		"another label":                  {all: "k8s_cluster_name=a | k8s_cluster_name=b", own: "k8s_cluster_name=a", label: "k8s_cluster_name", want: `{k8s_cluster_name="a"}`},
		"a label that rules would drop":  {all: "cluster=a cluster_id=1 | cluster=b cluster_id=2", own: "cluster=a cluster_id=1", want: `{cluster="a"}`},
		"own series without the label":   {all: " | cluster=b", own: " ", want: `{cluster=""}`},
		"a configured label":             {all: "region=a cluster=x | region=b cluster=x", own: "region=b cluster=x", label: "region", want: `{region="b"}`},
		"a name that is only external":   {all: "job=e", own: "job=e", name: "prod", want: "{}"},
		"a name before the first scrape": {name: "prod", want: `{cluster="prod"}`},
		"a misspelled name":              {all: "cluster=prod", name: "prd", fails: `no series is of the cluster "prd"; the label cluster has the values: prod`},
		"the name of another cluster":    {all: "cluster=a | cluster=b", own: "cluster=a", name: "b", fails: `cluster="b" is another cluster`},
		"no series about the own pod":    {all: " | cluster=b", fails: "several clusters: (no label), b"},
		"only another cluster":           {all: "cluster=b", fails: "none is about the operator's own pod"},
	} {
		found, remaining, err := chooseCluster(labelSets(c.all), labelSets(c.own), model.LabelName(cmp.Or(c.label, defaultClusterLabel)), identity{name: c.name})
		if c.fails != "" {
			require.ErrorContains(t, err, c.fails, name)
			continue
		}
		require.NoError(t, err, name)
		assert.Equal(t, c.want, found.selector.String(), name)
		require.NoError(t, remaining.requireOneCluster(), name)
	}
}

// sharedStore is a mock Prometheus with series from the exporters of several clusters. It serves
// alerts through the rules API and as the series ALERTS.
type sharedStore struct {
	exporters, own, series string // label sets in the format of labelSets
	rules                  string // rules in JSON
	rejected               string // Queries that contain this text fail.
}

func (s *sharedStore) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var sets string
	switch q := r.FormValue("query"); {
	case strings.HasSuffix(r.URL.Path, "/rules"):
		fmt.Fprintf(w, `{"status":"success","data":{"groups":[{"rules":[%s]}]}}`, s.rules)
		return
	case s.rejected != "" && strings.Contains(q, s.rejected):
		w.WriteHeader(http.StatusUnprocessableEntity)
		fmt.Fprint(w, `{"status":"error","errorType":"execution","error":"query processing would load too many samples into memory"}`)
		return
	case q == "ALERTS":
		sets = s.series
	case strings.HasPrefix(q, "kernel_gossip_container_info"):
		sets = s.own
	case strings.HasPrefix(q, "group without"), strings.HasPrefix(q, "count(") && !strings.Contains(q, " unless "):
		sets = s.exporters
	}
	found := model.Vector{}
	for _, labels := range labelSets(sets) {
		found = append(found, &model.Sample{Metric: model.Metric(labels), Value: 1})
	}
	result, _ := json.Marshal(found)
	fmt.Fprintf(w, `{"status":"success","data":{"resultType":"vector","result":%s}}`, result)
}

// poller returns a Poller, and a list in which the test collects the pods of the firing alerts.
func (s *sharedStore) poller(t *testing.T, parameters string, now *time.Time) (*Poller, *[]string) {
	t.Helper()
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	client, err := NewClient(server.URL+parameters, "")
	require.NoError(t, err)
	var pods []string
	return New(Options{
		Client: client, PodUID: "own", Registerer: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler), Now: func() time.Time { return *now },
		Workloads: func(context.Context) ([]*v1alpha1.WorkloadWhisper, error) { return nil, nil },
		Alerts: func(_ context.Context, firing []Alert) error {
			pods = nil
			for _, a := range firing {
				pods = append(pods, a.Labels["pod"])
			}
			return nil
		},
	}), &pods
}

func TestOnlyOwnAlertsAreRead(t *testing.T) {
	const (
		two    = "cluster=prod | cluster=staging"
		firing = "alertname=Slow alertstate=firing "
	)
	rule := func(labels, pod string) string {
		return fmt.Sprintf(`{"labels":{%s},"alerts":[{"state":"firing","labels":{"alertname":"Slow","pod":%q}}]}`, labels, pod)
	}
	for name, c := range map[string]struct {
		store      sharedStore
		parameters string
		want       string
	}{
		"Thanos labels the rule": {want: "a", store: sharedStore{exporters: two, own: "cluster=prod",
			rules: rule(`"cluster":"prod"`, "a") + "," + rule(`"cluster":"staging"`, "b")}},
		"a ruler beside remote write": {want: "a", store: sharedStore{exporters: two, own: "cluster=prod",
			rules: `{"alerts":[]}`, series: firing + "cluster=prod pod=a | " + firing + "cluster=staging pod=b"}},
		"both sources and two replicas": {want: "a", store: sharedStore{exporters: two, own: "cluster=prod", rules: rule(`"cluster":"prod"`, "a"),
			series: firing + "cluster=prod pod=a prometheus=k8s prometheus_replica=0 | " + firing + "cluster=prod pod=a prometheus=k8s prometheus_replica=1"}},
		"another label": {want: "a", store: sharedStore{exporters: "cluster_name=prod", own: "cluster_name=prod",
			series: firing + "cluster_name=prod pod=a | " + firing + "cluster_name=staging pod=b"}},
		"no label in a shared store":    {store: sharedStore{exporters: two, own: "cluster=prod", rules: rule("", "a")}},
		"no label in an own store":      {want: "a", store: sharedStore{exporters: "cluster=prod", own: "cluster=prod", rules: rule("", "a")}},
		"the own cluster has no label":  {want: "a", store: sharedStore{exporters: " | cluster=staging", own: " ", series: firing + "pod=a | " + firing + "cluster=staging pod=b"}},
		"the label means a database":    {want: "a", store: sharedStore{exporters: " ", own: " ", series: firing + "cluster=postgres pod=a"}},
		"the cluster is unknown":        {store: sharedStore{exporters: two, series: firing + "cluster=prod pod=a"}},
		"the rules API ignores filters": {want: "a", parameters: "?extra_label=env=prod", store: sharedStore{exporters: "env=prod", rules: rule("", "b"), series: firing + "env=prod pod=a"}},
	} {
		poller, pods := c.store.poller(t, c.parameters, new(time.Now()))
		poller.Poll(t.Context(), func(finding.Container) {})
		assert.Equal(t, c.want, strings.Join(*pods, " "), name)
	}
}

func TestAnUnconfiguredClusterLabelIsRejected(t *testing.T) {
	for label, c := range map[string]struct {
		store sharedStore
		name  string
	}{
		"k8s_cluster_name": {store: sharedStore{exporters: "k8s_cluster_name=a | k8s_cluster_name=b", own: "k8s_cluster_name=a"}},
		"cluster_id":       {store: sharedStore{exporters: "cluster=a cluster_id=1 | cluster=a cluster_id=2", own: "cluster=a cluster_id=2"}},
		"env":              {store: sharedStore{exporters: "env=a | env=b", own: "env=b"}, name: "b"},
	} {
		poller, _ := c.store.poller(t, "", new(time.Now()))
		poller.Cluster = c.name

		problem := poller.Check(t.Context())
		require.NotNil(t, problem, label)
		assert.Contains(t, problem.Remedy, "(--prometheus.cluster-label) to "+label)
	}
}

func TestSentAlertsOfOtherClusters(t *testing.T) {
	store := sharedStore{exporters: "cluster=prod | cluster=staging", own: "cluster=prod"}
	poller, _ := store.poller(t, "", new(time.Now()))
	poller.Poll(t.Context(), func(finding.Container) {})
	for value, want := range map[string]bool{"prod": false, "": false, "staging": true} {
		assert.Equal(t, want, poller.IsOfOtherCluster(t.Context(), map[string]string{"cluster": value}), value)
	}
}

func TestCheckReportsTheLastPoll(t *testing.T) {
	now := time.Now()
	store := sharedStore{exporters: "cluster=prod | cluster=staging", own: "cluster=prod", rejected: "[7d]"}
	poller, _ := store.poller(t, "", &now)
	problem := poller.Check(t.Context())
	require.NotNil(t, problem, "a replica that does not poll runs the same queries")
	assert.Contains(t, problem.What, "too many samples")
	assert.Contains(t, problem.Remedy, "raise its limits")

	store.rejected = ""
	assert.NotNil(t, poller.Check(t.Context()), "until the next poll")
	poller.Poll(t.Context(), func(finding.Container) {})
	assert.Nil(t, poller.Check(t.Context()))

	store.own = ""
	poller.Poll(t.Context(), func(finding.Container) {})
	assert.Nil(t, poller.Check(t.Context()), "the cluster stays known while the exporter on the operator's node is down")

	store.rejected = "ALERTS"
	poller.Poll(t.Context(), func(finding.Container) {})
	require.NotNil(t, poller.Check(t.Context()))
	assert.Contains(t, poller.Check(t.Context()).What, "about alerts")
}

func TestParametersOfTheAddressAreSent(t *testing.T) {
	var requests int
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests++
		assert.Equal(t, []string{"a", "b c"}, r.URL.Query()["namespace"], r.URL)
		assert.Equal(t, []string{"true"}, r.URL.Query()["partial_response"], r.URL)
		if r.Method == http.MethodPost { // Reject POST, as some proxies do.
			w.WriteHeader(http.StatusMethodNotAllowed)
			return
		}
		(&sharedStore{}).ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	client, err := NewClient(server.URL+"?namespace=a&namespace=b%20c&partial_response=true", "")
	require.NoError(t, err)
	_, err = client.Alerts(t.Context(), time.Now())
	require.NoError(t, err)
	assert.Equal(t, 3, requests)
	for _, invalid := range []string{"?query=up", "?a=%zz"} {
		_, err := NewClient(server.URL+invalid, "")
		require.ErrorContains(t, err, "parameter", invalid)
	}
}
