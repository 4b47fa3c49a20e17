package intake

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
)

func throttleOf(pod string, age time.Duration) string {
	return fmt.Sprintf(`{"type":"cpu_throttle","namespace":"shop","pod_name":%q,"throttle_percentage":70,"timestamp":%q}`, pod, now.Add(-age).Format(time.RFC3339))
}

// reportOf returns a report with more fields in its header.
func reportOf(more string, events ...string) string {
	header := fmt.Sprintf(`{"type":"node_report","node_name":"n1","timestamp":%q%s}`, now.Format(time.RFC3339), more)
	return "[" + strings.Join(append([]string{header}, events...), ",") + "]"
}

// withFinding returns an intake whose store has a finding about the pod web, from a minute ago.
func withFinding(fromReport bool) *bed {
	stored := event.Signal{Source: event.SourceEBPF, FromReport: fromReport}
	stored.Head = event.Head{Type: event.TypeCPUThrottle, Namespace: "shop", PodName: "web", NodeName: "n1", Timestamp: now.Add(-time.Minute)}

	return newBed(Options{Reported: func(context.Context, string) ([]event.Signal, error) { return []event.Signal{stored}, nil }})
}

func TestAReportReplacesTheNodesState(t *testing.T) {
	otherPart := 1 - event.PartOf(event.Subject{Namespace: "shop", Pod: "web"}, 2)

	for name, c := range map[string]struct {
		body            string
		fromOldExporter bool
		want            []string
	}{
		"unchanged":                 {body: reportOf("", throttleOf("web", time.Minute))},
		"a late report":             {body: reportOf("", throttleOf("web", 2*time.Minute))},
		"a newer event":             {body: reportOf("", throttleOf("web", 0)), want: []string{"web"}},
		"another pod":               {body: reportOf("", throttleOf("api", 0)), want: []string{"api", "web resolved"}},
		"omitted":                   {body: reportOf(""), want: []string{"web resolved"}},
		"a new exporter":            {body: reportOf(`,"unknown":["cpu_throttle"]`)},
		"another part":              {body: reportOf(fmt.Sprintf(`,"part":%d,"parts":2`, otherPart))},
		"from an earlier release":   {body: reportOf(""), fromOldExporter: true},
		"an event without a report": {body: throttleOf("api", 0), want: []string{"api"}},
	} {
		b := withFinding(!c.fromOldExporter)
		code, answer := b.post(t, PathEBPF, c.body)
		require.Equal(t, http.StatusOK, code, "%s: %s", name, answer.Message)

		var got []string
		for _, s := range b.byPod() {
			got = append(got, s.PodName+map[bool]string{true: " resolved"}[s.Resolved])
		}
		assert.Equal(t, c.want, got, name)
	}
}

func TestARejectedEventBlocksNoOther(t *testing.T) {
	b := withFinding(true)
	b.answer = func(_ context.Context, s event.Signal) error {
		if s.PodName == "full" {
			return event.ErrCapacity
		}
		return nil
	}

	invalid := strings.Replace(throttleOf("web", 0), "70", "-1", 1)
	_, answer := b.post(t, PathEBPF, reportOf("", invalid, throttleOf("full", 0), throttleOf("api", 0)))

	assert.Equal(t, []int{1}, answer.Pending)
	require.Len(t, b.got, 1, "an invalid event does not end its problem")
	assert.Equal(t, "api", b.got[0].PodName)
}

// The sink panics if it receives an invalid signal.
func FuzzReport(f *testing.F) {
	f.Add([]byte(reportOf("", throttleOf("web", 0), "1", "{}")))
	f.Add([]byte(reportOf(`,"unknown":["x"],"part":7,"parts":0`)))

	f.Fuzz(func(t *testing.T, body []byte) {
		code, answer := withFinding(true).post(t, PathEBPF, string(body))
		assert.Less(t, code, http.StatusInternalServerError, answer.Message)
	})
}
