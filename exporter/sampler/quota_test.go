package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

func TestThreadSamplesOfAContainer(t *testing.T) {
	const (
		node = iota + 1
		pod
		own
		nested
	)
	const quota = 10 * time.Millisecond
	boot := time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)

	for name, c := range map[string]struct {
		sample bpf.ThreadSample
		kind   string
	}{
		"the container's quota":                {bpf.ThreadSample{Cgroup: own, Limited: own}, event.QuotaThreads},
		"the pod's quota":                      {bpf.ThreadSample{Cgroup: own, Limited: pod}, event.QuotaThreads},
		"the node's quota":                     {bpf.ThreadSample{Cgroup: own, Limited: node, Quota: quota}, ""},
		"crun's copy of the quota":             {bpf.ThreadSample{Cgroup: nested, Limited: nested, Quota: quota}, event.QuotaThreads},
		"a quota that the container set":       {bpf.ThreadSample{Cgroup: nested, Limited: nested, Quota: quota / 2}, ""},
		"the entrypoint in a shared namespace": {bpf.ThreadSample{Cgroup: own, Limited: own, Entered: time.Hour + time.Second}, event.QuotaThreads},
		"a later command":                      {bpf.ThreadSample{Cgroup: own, Limited: own, Entered: time.Hour + time.Minute}, event.QuotaExec},
	} {
		st := &state{knownToKubernetes: true, started: boot.Add(time.Hour)}
		st.out = Container{Group: cgroup.Group{ID: own}, Limit: &cgroup.CPULimit{Quota: quota, Period: 10 * quota}}
		st.pod = &state{out: Container{Group: cgroup.Group{ID: pod}}}
		c.sample.CPU = quota
		for range 30 {
			c.sample.Periods++
			c.sample.ThrottledPeriods++
			st.addThreadSample(&c.sample, boot)
		}

		var kind string
		if use := st.out.QuotaUse.Between(boot, time.Time{}); use != nil {
			kind = use.Groups[0].Kind
		}
		assert.Equal(t, c.kind, kind, name)
	}
}
