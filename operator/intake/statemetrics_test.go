package intake

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestAlertsFromKubeStateMetrics(t *testing.T) {
	const scraper = " pod=kube-state-metrics-5d-x job=kube-state-metrics"
	for labels, want := range map[string]string{
		"deployment=web container=kube-state-metrics" + scraper:                              "workload shop/web",
		"deployment=web container=kube-rbac-proxy-http" + scraper:                            "workload shop/web",
		"statefulset=db container=kube-rbac-proxy-main" + scraper:                            "workload shop/db",
		"deployment=kube container=kube-rbac-proxy-main" + scraper:                           "workload shop/kube",
		"deployment=web" + scraper:                                                           "workload shop/web",
		"deployment=web container=kube-rbac-proxy-http pod=ksm-5d-x":                         "workload shop/web",
		"deployment=web exported_namespace=other container=kube-rbac-proxy-http" + scraper:   "workload other/web",
		"node=n1 container=kube-rbac-proxy-http" + scraper:                                   "ignored",
		"pod=web-0 container=kube-rbac-proxy-http job=kube-state-metrics":                    "pod shop/web-0/",
		"pod=manager-5d-x container=kube-rbac-proxy deployment=manager job=kubelet":          "pod shop/manager-5d-x/kube-rbac-proxy",
		"pod=kube-state-metrics-5d-x container=kube-rbac-proxy-main job=kubelet":             "pod shop/kube-state-metrics-5d-x/kube-rbac-proxy-main",
		"exported_pod=web-0 exported_container=app container=kube-rbac-proxy-http" + scraper: "pod shop/web-0/app",
	} {
		now := time.Now()
		a := alert{Status: "firing", StartsAt: now, Labels: map[string]string{"alertname": "Unhealthy", "namespace": "shop"}}
		for pair := range strings.FieldsSeq(labels) {
			name, value, _ := strings.Cut(pair, "=")
			a.Labels[name] = value
		}
		got := "ignored"
		if s, err := a.toSignal("kernel-gossip", now); err == nil && s.Alert.Workload {
			got = "workload " + s.Namespace + "/" + s.PodName
		} else if err == nil {
			got = "pod " + s.Namespace + "/" + s.PodName + "/" + s.ContainerName
		}
		assert.Equal(t, want, got, labels)
	}
}
