package scenario

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// testShortOutage runs an outage and a spike between calm times, beside two servers that are harmed all the time.
func testShortOutage(t *testing.T, e *env) {
	const begins, due, ends, last = 3, 10, 13, 17 // minutes

	e.prepareGroups(t)
	payments := newInbox(t)
	e.routeTeams(t, map[string]*inbox{"payments": payments, "search": newInbox(t)})

	r := e.beginTrial(t, "incident")
	g := e.startGroup(t, "incident")
	g.kubectl(t, "label", "namespace", g.Namespace, owner.TeamLabel+"=payments")
	r.startClient(t, g)

	r.awaitMinute(begins)
	t.Run("the team is notified in time", func(t *testing.T) {
		e.until(t, time.Until(r.timeOf(due)), "the warning about the outage", func(t T) { require.Contains(t, payments.listWarned(), "outage") })
		note(t, "the team was notified %s after the outage began", time.Since(r.timeOf(begins)).Round(time.Second))
	})
	r.saveAnswers(t, due, g)
	r.saveAnswers(t, ends+2, g)
	r.endObservation(t, begins, last, g)

	assert.Contains(t, payments.listWarned(), "collapsed")
	assert.Subset(t, []string{"outage", "strict", "collapsed"}, g.firedFor(t, named(harmfulAlert)))
	assert.Subset(t, []string{"outage", "strict", "collapsed", "ample-gunicorn", "ample-strict"}, g.firedFor(t, ourWarnings))
	assert.Contains(t, g.firedFor(t, named("KernelGossipWaitingForCPU")), "ample-strict")

	list := g.kubectl(t, "gossip", "-n", g.Namespace)
	for _, name := range g.firedFor(t, ourWarnings) {
		assert.Contains(t, list, "deployment/"+name+" ", "a workload with a warning is not listed")
	}
}
