package whisper

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// judged returns an event about a pod. The severity "resolved" ends its problem.
func judged(pod, severity string) event.Event {
	head := event.Head{Type: event.TypeCPUThrottle, Namespace: "shop", PodName: pod, Resolved: severity == "resolved"}
	head.Judgment = &event.Judgment{Severity: severity}
	return event.CPUThrottle{Head: head}
}

func severitiesIn(r Report) (all []string) {
	for _, e := range r.Events {
		all = append(all, e.About().Judgment.Severity)
	}
	return all
}

func TestAReportKeepsHarmUntilTheOperatorHasIt(t *testing.T) {
	for name, c := range map[string]struct{ stored, missed, want, afterward []string }{
		"the problem lasts":       {stored: []string{"warning"}, want: []string{"warning"}, afterward: []string{"warning"}},
		"harm gets worse":         {missed: []string{"warning", "critical"}, want: []string{"critical"}, afterward: []string{"critical"}},
		"harm comes and goes":     {missed: []string{"warning", "info", "info"}, want: []string{"warning", "info"}, afterward: []string{"info"}},
		"a whole incident":        {missed: []string{"warning", "resolved"}, want: []string{"warning", "resolved"}},
		"stored harm is replaced": {stored: []string{"warning"}, missed: []string{"info"}, want: []string{"info"}, afterward: []string{"info"}},
	} {
		s := NewState("n1", 10)
		for _, severity := range c.stored {
			s.Update(time.Now(), []event.Event{judged("web", severity)}, nil)
			s.Acknowledge(s.Reports(10)[0], nil)
		}
		for _, severity := range c.missed {
			s.Update(time.Now(), []event.Event{judged("web", severity)}, nil)
		}

		report := s.Reports(10)[0]
		assert.Equal(t, c.want, severitiesIn(report), name)

		s.Acknowledge(report, nil)
		assert.Equal(t, c.afterward, severitiesIn(s.Reports(10)[0]), name)
	}
}

func TestARejectedEventStaysPendingAlone(t *testing.T) {
	s := NewState("n1", 10)
	s.Update(time.Now(), []event.Event{judged("a", "resolved"), judged("b", "resolved")}, nil)

	report := s.Reports(10)[0]
	s.Acknowledge(report, []int{1})

	assert.Equal(t, report.Events[1:], s.Reports(10)[0].Events)
}

func TestEachPartOfAReportCoversItsEvents(t *testing.T) {
	s := NewState("n1", 1000)
	assert.Empty(t, s.Reports(10), "nothing is known before the first sample")

	for i := range 250 {
		s.Update(time.Now(), []event.Event{judged(fmt.Sprint("web-", i), "warning")}, nil)
	}

	total := 0
	reports := s.Reports(100)
	require.Len(t, reports, 3)
	for _, r := range reports {
		for _, e := range r.Events {
			assert.True(t, r.Covers(e.About()))
			total++
		}
	}
	assert.Equal(t, 250, total)
}

func TestOnlyEndedProblemsAreDroppedFromAFullState(t *testing.T) {
	s := NewState("n1", 1)
	s.Update(time.Now(), []event.Event{judged("a", "resolved"), judged("b", "warning"), judged("c", "warning"), judged("d", "resolved")}, nil)

	assert.ElementsMatch(t, []event.Event{judged("b", "warning"), judged("c", "warning"), judged("d", "resolved")}, s.Reports(10)[0].Events)
}
