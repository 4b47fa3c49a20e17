package store_test

import (
	"encoding/json"
	"maps"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/apitest"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/operatortest"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

// restore decodes each object of a file strictly, and puts it into the API server.
func restore(t *testing.T, api *apitest.Server, file string) map[client.Object]json.RawMessage {
	scheme := runtime.NewScheme()
	require.NoError(t, (&runtime.SchemeBuilder{v1alpha1.AddToScheme, appsv1.AddToScheme, corev1.AddToScheme}).AddToScheme(scheme))
	decoder := serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDeserializer()

	content, err := os.ReadFile("testdata/058492ee/" + file)
	require.NoError(t, err)
	var list struct{ Items []json.RawMessage }
	require.NoError(t, json.Unmarshal(content, &list))

	restored := map[client.Object]json.RawMessage{}
	for _, stored := range list.Items {
		o, _, err := decoder.Decode(stored, nil, nil)
		require.NoError(t, err)
		api.Put(o.(client.Object))
		restored[o.(client.Object)] = stored
	}
	return restored
}

func TestObjectsOf058492eeOpenWhole(t *testing.T) {
	api := apitest.NewServer()
	restore(t, api, "workloads.json")
	for o, stored := range restore(t, api, "objects.json") {
		encoded, err := json.Marshal(o)
		require.NoError(t, err)
		assert.JSONEq(t, string(stored), string(encoded), o.GetName())
	}

	now := time.Date(2027, 1, 4, 18, 20, 0, 0, time.UTC)
	operator := operatortest.Start(t, api, operatortest.Options{Now: func() time.Time { return now }})
	list := func() map[string][]string {
		rows := map[string][]string{}
		for _, s := range summary.All(operator.Findings().Whispers, operator.Findings().Workloads) {
			c := s.Columns()
			rows[s.Name] = []string{c.Impact, c.Usage, c.Throttled, c.Limit, c.SetTo}
		}
		return rows
	}

	printedBy058492ee := map[string][]string{
		"alerted":           {"latency +715ms", "60m", "35%", "150m", "1100m"},
		"light":             {"none measured", "60m", "35%", "150m", "1100m"},
		"java":              {"latency +387ms", "48m", "18%", "150m", "1100m"},
		"mariadb":           {"latency +54ms (past)", "11m", "1.2%", "100m", "200m"},
		"lossy-syslog":      {"drops 134 datagrams/s", "2m", "47%", "20m", "150m"},
		"redis":             {"latency ~2.2s", "8m", "12%", "100m", "1000m"},
		"sensitive-webhook": {"rare requests +981ms", "12m", "89%", "100m", "1000m"},
		"slow-route":        {"latency +619ms or more", "40m", "28%", "100m", "600m"},
	}
	assert.Equal(t, printedBy058492ee, list())

	for _, w := range operator.Findings().Workloads {
		operator.Reconcile(finding.ContainerIn(w))
	}

	// The pods' findings replace what came from an alert, or from a Prometheus that this operator does not read.
	checked := maps.Clone(printedBy058492ee)
	checked["alerted"] = []string{"latency +90ms or more", "60m", "35%", "150m", "1100m"}
	checked["java"] = []string{"latency +387ms", "48m", "18%", "150m", "1000m"}
	assert.Equal(t, checked, list())

	// No source repeats what came from an alert.
	now = now.Add(3 * time.Hour)
	for _, w := range operator.Findings().Workloads {
		operator.Reconcile(finding.ContainerIn(w))
	}
	assert.Empty(t, list()["light"][4], "its limit is no longer recommended")
}
