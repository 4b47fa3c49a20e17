package view

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/threads"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
)

// throttledJVM returns the samples of a JVM that was throttled in each of its last 200 periods.
func throttledJVM(gcPercent uint32) *threads.History {
	var history threads.History
	var period threads.Period
	for i := range uint32(200) {
		s := bpf.ThreadSample{Process: "java", Thread: "http", Periods: i, ThrottledPeriods: i, CPU: 5 * time.Millisecond}
		if i%100 < gcPercent {
			s.Thread = "GC Thread#0"
		}
		period.Add(&history, &s, pageStart)
	}
	return &history
}

func TestAMeasuredFixComesBeforeTheLimit(t *testing.T) {
	for name, c := range map[string]struct {
		gcPercent uint32
		hasEnded  bool
		wantFix   bool
	}{
		"a small heap":             {gcPercent: 90, wantFix: true},
		"a sufficient heap":        {gcPercent: 60},
		"the throttling has ended": {gcPercent: 90, hasEnded: true},
	} {
		snap := sample(1)
		jvm := &snap.Containers[0]
		jvm.QuotaUse = throttledJVM(c.gcPercent)
		jvm.WhatIf = &whatif.Result{Cores: 0.5, Recommended: 1.1}
		if c.hasEnded {
			jvm.Throttling.Throttled = 0
			jvm.WhatIf.Cores = 1.1
		}

		s := newServer(t)
		s.set(snap)
		body := s.get("/container?namespace=shop&pod=cart-1&container=app")

		if c.wantFix {
			assert.Regexp(t, `(?s)Try first.*used 90% of all CPU time.*recommended</dt><dd>1100m`, body, name)
		} else {
			assert.NotContains(t, body, "Try first", name)
		}
	}
}

func TestTheCommandFitsTheContainer(t *testing.T) {
	for name, c := range map[string]struct {
		row  Row
		want string
	}{
		"a service":         {Row{Container: "/system.slice/web.service"}, "systemctl set-property web.service CPUQuota=40%"},
		"a pod":             {Row{Namespace: "shop", Pod: "web-1", Container: "app"}, "kubectl gossip show -n shop pod/web-1"},
		"an unknown cgroup": {Row{Container: "/my cgroup; reboot"}, ""},
	} {
		assert.Nil(t, chooseFix(&c.row), name)

		c.row.SetTo = new(0.4)
		got := chooseFix(&c.row)
		assert.Contains(t, got.Text, "400m", name)
		assert.Equal(t, c.want, got.Command, name)
	}
}
