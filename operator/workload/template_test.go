package workload

import (
	"cmp"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
)

// The tests in package store also cover how these objects are read.
func TestAdviceThatCanBeFollowed(t *testing.T) {
	const set = "kubectl set resources deployment/web -n shop -c app --limits=cpu="
	plain := inCluster{}.advise(low(t))
	for name, c := range map[string]struct {
		cluster        inCluster
		value, command string
		reason         string // the expected suffix of the reason; empty if nothing is appended
		patch          bool
	}{
		"nothing in the way": {inCluster{}, "1200m", set + "1200m", "", true},
		"a container that is not in the template": {inCluster{lacksContainer: true}, "1200m", "",
			"The template of Deployment web has no container app, so the container was either injected by a webhook or renamed.", false},
		"a workload of an operator": {inCluster{manager: owner.Manager{Tool: owner.Controller, Kind: "Prometheus k8s"}}, "1200m", "",
			"Deployment web is generated from Prometheus k8s. Make the change there.", false},
		"a workload from Git": {inCluster{manager: argoCD}, "1200m", "",
			"`kubectl gossip fix deployment/web -n shop -c app PATH` finds the value and prints the diff.", true},
		"a VerticalPodAutoscaler of limits": {inCluster{vertical: &podtemplate.VerticalAutoscaler{Name: "web", Resource: cpu, Limits: true}}, "1200m", "",
			"First set its controlledValues to RequestsOnly.", false},
		"a VerticalPodAutoscaler of requests":    {inCluster{vertical: &podtemplate.VerticalAutoscaler{Name: "web", Resource: cpu, Limits: false}}, "1200m", set + "1200m", "", true},
		"a LimitRange":                           {inCluster{maxCores: 1}, "1000m", set + "1000m", "A LimitRange allows 1000m instead of 1200m. The request stays, so no more CPU is reserved.", true},
		"a LimitRange at the current limit":      {inCluster{maxCores: 0.5}, "1200m", "", "LimitRange small allows at most 500m of CPU for container app. Change LimitRange small first.", false},
		"a LimitRange for the ratio to requests": {inCluster{maxRatio: 4}, "1000m", set + "1000m", "A LimitRange allows 1000m instead of 1200m. " + change.ReservesNothing, true},
	} {
		t.Run(name, func(t *testing.T) {
			w := c.cluster.advise(low(t))
			r := w.Status.Recommendations[0]
			assert.Equal(t, []any{c.value, c.command, c.patch}, []any{r.SuggestedValue, r.Command, w.Status.Patch != ""})
			assert.Contains(t, r.Reason+"$", cmp.Or(c.reason, plain.Status.Recommendations[0].Reason)+"$")
			if c.command == "" {
				for _, r := range w.Status.Recommendations {
					assert.Empty(t, r.Command)
				}
			}
		})
	}
	r := low(t)
	r.Kind = "Rollout"
	w := advise(r, Template{})
	assert.Contains(t, w.Status.Recommendations[0].Reason, "kubectl can't set the resources of Rollout web. Make the change in its manifest")
	r = low(t)
	r.Container = "istio-proxy"
	w = inCluster{lacksContainer: true}.advise(r)
	assert.Contains(t, w.Status.Recommendations[0].Reason, "annotation sidecar.istio.io/proxyCPULimit")
}

// If the workload's object is not available, its update strategy is unknown.
func TestEffectPromisesNoRollingUpdate(t *testing.T) {
	for kind, want := range map[string]string{"Deployment": "according to the workload's update strategy", "ReplicaSet": "only new pods", "CronJob": "next Job"} {
		r := low(t)
		r.Kind = kind
		w := advise(r, Template{})
		stored := w.Status.Recommendations[0]
		assert.Contains(t, Effect(stored), want)
		stored.Command = ""
		assert.Empty(t, Effect(stored))
	}
}

func TestAnUnknownLimitMakesNoPodBestEffort(t *testing.T) {
	report := low(t)
	report.Evidence.CPULimitCores = nil
	report.Evidence.CPURequestCores = nil

	w := advise(report, Template{})

	r := w.Status.Recommendations[0]
	assert.NotContains(t, r.Reason, "BestEffort")
	assert.Contains(t, r.Command, "--limits=cpu=1200m")
	assert.Empty(t, w.Status.Columns.Limit)
}
