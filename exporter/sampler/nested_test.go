package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

// crun sets a container's quota on two cgroups. Any other nested quota was set by the container
// itself.
func TestPeriodsOfBothQuotas(t *testing.T) {
	const ms = time.Millisecond
	period := func(start, denied, quota time.Duration) trace.Period {
		return trace.Period{Start: start, Used: 20 * ms, Denied: denied, Throttled: denied > 0, Quota: quota, Length: 100 * ms}
	}
	m := newMachine()
	m.group(1, "/a")
	m.owners[2], m.owners[3] = 1, 1
	s := m.sampler(Config{Tracer: m})
	s.Sample()
	m.periods = map[uint64][]trace.Period{
		1: {period(1000*ms, 30*ms, 20*ms), period(1100*ms, 0, 20*ms), period(1200*ms, 0, 20*ms)},
		2: {period(1040*ms, 50*ms, 20*ms), period(1140*ms, 70*ms, 20*ms), period(1240*ms, 0, 20*ms)},
		3: {period(1240*ms, 50*ms, 10*ms)},
	}
	denied := find(t, s.next(), "/a").Denied
	assert.EqualValues(t, 2, denied.Count())
	assert.Equal(t, 120*ms, denied.Sum, "both quotas throttle the threads for the same time")

	// crun rounds the outer quota up to 130m, so the inner quota of 125m throttles more often.
	own := []trace.Period{period(2000*ms, 0, 13*ms), period(2100*ms, 0, 13*ms)}
	joinNested(own, []trace.Period{period(2040*ms, 80*ms, 12500*time.Microsecond), period(2140*ms, 80*ms, 11*ms)})
	assert.Equal(t, []trace.Period{period(2000*ms, 80*ms, 13*ms), period(2100*ms, 0, 13*ms)}, own)
}

// Each throttled period counts once, even if a read happens after one cgroup's period has ended and
// before the other cgroup's period has.
func TestPeriodsOfBothQuotasAcrossReads(t *testing.T) {
	const ms, length, periods = time.Millisecond, 100 * time.Millisecond, 60
	for _, c := range []struct {
		name         string
		outer, inner int // every n-th period of that cgroup is throttled
		want         int
	}{
		{"only the inner one", periods + 1, 1, periods},
		{"only the outer one", 1, periods + 1, periods},
		{"both, now and then", 3, 3, periods / 3},
	} {
		for offset := -length / 2; offset < length/2; offset += 10 * ms {
			for phase := 5 * ms; phase < length; phase += 10 * ms {
				m := newMachine()
				m.group(1, "/a")
				m.owners[2] = 1
				s := m.sampler(Config{Tracer: m})
				s.Sample()
				reads := make([]map[uint64][]trace.Period, periods/10+3)
				add := func(id uint64, start, quota time.Duration, throttled bool) {
					read := (start + length + phase) / time.Second
					if reads[read] == nil {
						reads[read] = map[uint64][]trace.Period{}
					}
					reads[read][id] = append(reads[read][id], trace.Period{Start: start, Quota: quota, Length: length, Throttled: throttled})
				}
				for i := 1; i <= periods; i++ {
					add(1, time.Duration(i)*length, 13*ms, i%c.outer == 0)
					add(2, time.Duration(i)*length+offset, 12500*time.Microsecond, i%c.inner == 0)
				}
				for _, m.periods = range reads {
					s.next()
				}
				assert.EqualValues(t, c.want, find(t, s.Snapshot(), "/a").Denied.Count(), "%s, offset %s, phase %s", c.name, offset, phase)
			}
		}
	}
}

func TestRequestsOfNestedCgroupsAreTraced(t *testing.T) {
	const container, nested, calm, nestedInCalm = 1, 2, 3, 4
	for name, c := range map[string]struct {
		quota  time.Duration // of the nested cgroup; the container has 20 ms
		waits  bool
		traced []uint64
	}{
		"crun":                            {20 * time.Millisecond, true, []uint64{container, nested}},
		"crun without the runqueue probe": {20 * time.Millisecond, false, []uint64{container, nested}},
		"no nested limit":                 {0, true, []uint64{container, nested}},
		"a higher nested limit":           {50 * time.Millisecond, true, []uint64{container, nested}},
		"a lower nested limit":            {5 * time.Millisecond, true, []uint64{container}},
	} {
		m := newMachine()
		m.group(container, "/a")
		m.group(calm, "/b")
		m.owners[nested] = container
		m.owners[nestedInCalm] = calm
		s := m.sampler(Config{Tracer: m})
		s.Sample()

		if c.waits {
			m.waits = map[uint64]bpf.RunqueueWait{container: {Throttled: time.Second}, nested: {Throttled: time.Second}, nestedInCalm: {}}
		}
		if c.quota > 0 {
			m.periods = map[uint64][]trace.Period{nested: {{Quota: c.quota, Length: 100 * time.Millisecond}}}
		}
		m.run(container, 0.2, 10, 5)
		s.next()

		assert.Equal(t, c.traced, m.traced, name)
	}
}

func TestOpenRequestsOfNestedCgroupsCount(t *testing.T) {
	m := &busyMachine{machine: newMachine(), open: map[uint64]time.Duration{2: time.Minute}}
	m.group(1, "/a")
	m.group(3, "/b")
	m.owners[2] = 1
	m.waits = map[uint64]bpf.RunqueueWait{2: {}}
	s := m.sampler(Config{Tracer: m})
	s.Sample()

	assert.True(t, s.hasRequestOpenFor(time.Second, []uint64{1}))
	assert.False(t, s.hasRequestOpenFor(time.Second, []uint64{3}))
}

func TestPeriodsOfAQuotaThatIsOnlyNested(t *testing.T) {
	const ms = time.Millisecond
	for quota, want := range map[time.Duration]time.Duration{20 * ms: 80 * ms, 5 * ms: 0} { // The container's limit is 20 ms.
		m := newMachine()
		m.group(1, "/a")
		m.owners[2] = 1
		s := m.sampler(Config{Tracer: m})
		s.Sample()

		m.periods = map[uint64][]trace.Period{2: {{Start: time.Second, Used: quota, Denied: 80 * ms, Throttled: true, Quota: quota, Length: 100 * ms}}}
		assert.Equal(t, want, find(t, s.next(), "/a").Denied.Sum, quota)
	}
}
