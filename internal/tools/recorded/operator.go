package recorded

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/testutil/apitest"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/operatortest"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

// operator runs without Prometheus.
type operator struct {
	*operatortest.Operator
	api *apitest.Server
}

func startOperator(t *testing.T, owners Owners) *operator {
	api := newAPIServer(owners)
	return &operator{operatortest.Start(t, api, operatortest.Options{Now: time.Now}), api}
}

func newAPIServer(owners Owners) *apitest.Server {
	api := apitest.NewServer()
	for _, d := range owners.Deployments {
		d.TypeMeta = metav1.TypeMeta{APIVersion: "apps/v1", Kind: "Deployment"}
		api.Put(&d)
	}
	for _, s := range owners.StatefulSets {
		s.TypeMeta = metav1.TypeMeta{APIVersion: "apps/v1", Kind: "StatefulSet"}
		api.Put(&s)
	}
	for _, c := range owners.CronJobs {
		c.TypeMeta = metav1.TypeMeta{APIVersion: "batch/v1", Kind: "CronJob"}
		api.Put(&c)
	}
	for _, j := range owners.Jobs {
		j.TypeMeta = metav1.TypeMeta{APIVersion: "batch/v1", Kind: "Job"}
		api.Put(&j)
	}
	return api
}

func (o *operator) updatePod(v PodVersion) {
	if v.Deleted {
		o.api.Remove(v.Pod)
	} else {
		o.api.Put(v.Pod)
	}
}

func (o *operator) list() []*summary.Summary {
	found := o.Findings()
	return summary.All(found.Whispers, found.Workloads)
}
