package source

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

var pair = Service{Namespace: "m", Name: "store", Port: "80"}

// clusterWithPair has the Service pair, with the pods a and b.
func clusterWithPair(product, shardOfB string) client.Reader {
	api := fake.NewClientBuilder().WithObjects(&corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Namespace: "m", Name: "store"},
		Spec: corev1.ServiceSpec{
			Selector: map[string]string{nameLabel: product},
			Ports:    []corev1.ServicePort{{Port: 80, TargetPort: intstr.FromString("web")}},
		},
	})
	for name, shard := range map[string]string{"a": "0", "b": shardOfB} {
		api.WithObjects(&corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "m", Name: name, Labels: map[string]string{nameLabel: product, shardLabel: shard}},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Ports: []corev1.ContainerPort{{Name: "web", ContainerPort: 9090}}}}},
			Status:     corev1.PodStatus{Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}},
		})
	}

	return api.Build()
}

func TestChooseReplica(t *testing.T) {
	for name, c := range map[string]struct {
		product string
		history map[string]int // of the pods that the user may reach
		want    string
	}{
		"the first is new":   {"prometheus", map[string]int{"a": 3, "b": 48}, "pods/b:9090"},
		"both are complete":  {"prometheus", map[string]int{"a": 48, "b": 48}, "pods/a:9090"},
		"one is unreachable": {"prometheus", map[string]int{"b": 3}, "pods/b:9090"},
		"no permission":      {"prometheus", nil, "services/store:80"},
		"shared data":        {"thanos-query", map[string]int{"a": 48, "b": 48}, "services/store:80"},
	} {
		apiServer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			pod, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/api/v1/namespaces/m/pods/"), ":9090/proxy/")
			if c.history[pod] == 0 {
				http.Error(w, `{"kind":"Status","reason":"Forbidden"}`, http.StatusForbidden)
				return
			}
			fmt.Fprintf(w, `{"status":"success","data":{"resultType":"vector","result":[{"metric":{},"value":[1,"%d"]}]}}`, c.history[pod])
		}))
		t.Cleanup(apiServer.Close)

		chosen, err := Proxy{&rest.Config{Host: apiServer.URL}}.ChooseReplica(t.Context(), clusterWithPair(c.product, "0"), pair)
		require.NoError(t, err, name)
		assert.Equal(t, c.want, chosen.proxyTarget(), name)
	}
}

func TestShardsAreRejected(t *testing.T) {
	api := clusterWithPair("prometheus", "1")

	_, err := Proxy{}.ChooseReplica(t.Context(), api, pair)
	require.ErrorIs(t, err, errSharded)

	_, err = FindPrometheus(t.Context(), api, "", func(context.Context, Service) error { return nil })
	require.ErrorContains(t, err, "m/store:80: each shard")
}
