package summary

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

func TestAnswerSaysIfNoWarningCoversTheContainer(t *testing.T) {
	const (
		queued     = "No latency warning covers queued work."
		unmeasured = "Without measured requests, no latency warning covers this container."
	)
	type evidence = v1alpha1.WorkloadEvidence
	requests := &v1alpha1.Requests{PerSecond: 20}

	server := ofPod(Throttling, "web-0", 0.2, nil)
	server.Spec.Evidence.Requests = requests
	longPolls := server.DeepCopy()
	longPolls.Spec.Evidence.RequestsWithheld = event.RequestsHeld

	for name, c := range map[string]struct {
		row  *Summary
		want string
	}{
		"behind a Unix socket":      {summarize(evidence{QueueSeconds: new(0.6)}), queued},
		"no requests":               {summarize(evidence{}), unmeasured},
		"long polls":                {summarize(evidence{Requests: requests}, longPolls), unmeasured},
		"unharmed server":           {summarize(evidence{Requests: requests}), ""},
		"only a pod shows requests": {summarize(evidence{}, server), ""},
		"delayed gRPC server":       {summarize(evidence{Requests: requests, ThrottleDelayLowerBoundSeconds: new(0.07), QueueSeconds: new(0.6)}), ""},
		"another warning":           {summarize(evidence{}, overflowing(Connections)), ""},
		"slow start":                {summarize(evidence{StartupOnly: true, RunningCPULimitCores: new(0.01)}), ""},
	} {
		assert.Equal(t, c.want, c.row.AnswerAboutLimit().MissingWarning, name)
	}
}
