package why

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

func noon() time.Time { return time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC) }

func at(second int) time.Time { return noon().Add(time.Duration(second) * time.Second) }

// recorded returns the record of a container with one step per second, starting at noon.
func recorded(pod string, seconds int, change func(second int, s *event.RecordedStep)) event.Record {
	c := event.ContainerRecord{Namespace: "shop", PodName: pod, ContainerName: "app", Workload: "deployment/web", Revision: "a", CPULimit: new(0.5)}
	for i := range seconds {
		s := event.RecordedStep{
			Start: at(i), Seconds: 1, Periods: new(uint64(10)), ThrottledPeriods: new(uint64(0)), ThrottledSeconds: new(0.0), CPUSeconds: new(0.1),
			RunqueueWaitSeconds: new(0.002), MemoryStallSeconds: new(0.0), IOStallSeconds: new(0.0), OOMKills: new(uint64(0)), SegmentsSent: new(uint64(50)), TCPRetransmits: new(uint64(0)),
		}
		if change != nil {
			change(i, &s)
		}
		c.Steps = append(c.Steps, s)
	}
	return event.Record{Node: "n1", Covered: []event.Span{{Start: noon(), End: at(seconds)}}, Containers: []event.ContainerRecord{c}}
}

// during returns a function that applies the given change only to seconds 120 to 140. The tests'
// questions are about that span.
func during(change func(s *event.RecordedStep)) func(int, *event.RecordedStep) {
	return func(second int, s *event.RecordedStep) {
		if second >= 120 && second < 140 {
			change(s)
		}
	}
}

func asked() Span { return Span{at(120), at(140)} }

func taken(s *event.RecordedStep, by string) {
	s.RunqueueWaitSeconds, s.WaitedFor = new(0.4), []event.RecordedNeighbour{{Name: by, Seconds: 0.3}}
}

func TestAnswers(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(*event.RecordedStep)
		causes  []string
		summary string
	}{
		"nothing": {func(*event.RecordedStep) {}, nil, "The kernel did not delay web-0. Look for the cause in the application or in something that it depends on."},
		"limit": {func(s *event.RecordedStep) { s.ThrottledPeriods, s.ThrottledSeconds = new(uint64(4)), new(0.131) }, []string{advice.ByLimit},
			"web-0 was throttled: its CPU limit throttled it for 131 ms of each second."},
		"neighbour": {func(s *event.RecordedStep) { taken(s, "shop/batch-0/etl") }, []string{advice.ByNeighbour},
			"web-0 was starved of CPU: it waited for a CPU for 400 ms of each second. Most of the waiting (75%) was caused by shop/batch-0/etl."},
		"hidden neighbour": {func(s *event.RecordedStep) { taken(s, "bank/vault-0/app") }, []string{advice.ByNeighbour},
			"web-0 was starved of CPU: it waited for a CPU for 400 ms of each second. Most of the waiting (75%) was caused by a pod in another namespace."},
		"hidden service": {func(s *event.RecordedStep) { taken(s, "/system.slice/backup.service") }, []string{advice.ByNeighbour},
			"web-0 was starved of CPU: it waited for a CPU for 400 ms of each second. Most of the waiting (75%) was caused by processes outside the namespace."},
		"own threads": {func(s *event.RecordedStep) { taken(s, "shop/web-0/app") }, []string{advice.ByItself},
			"web-0 was starved of CPU: it waited for a CPU for 400 ms of each second. Most of the waiting (75%) was caused by its own threads."},
		"own threads, without harm": {func(s *event.RecordedStep) {
			taken(s, "shop/web-0/app")
			s.WaitIsHarmless = true
		}, []string{advice.ByItself}, "web-0 ran more threads than there are CPUs: it waited for a CPU for 400 ms of each second. Most of the waiting (75%) was caused by its own threads."},
		"disk": {func(s *event.RecordedStep) { s.IOStallSeconds = new(0.34) }, []string{advice.ByDisk}, "web-0 was delayed by I/O: it waited for a disk for 340 ms of each second."},
		"memory, and reading it back": {func(s *event.RecordedStep) { s.MemoryStallSeconds, s.IOStallSeconds = new(0.3), new(0.35) }, []string{advice.ByMemory},
			"web-0 was short of memory: it waited for memory for 300 ms of each second."},
		"limit more than disk": {func(s *event.RecordedStep) {
			s.ThrottledPeriods, s.ThrottledSeconds, s.IOStallSeconds = new(uint64(8)), new(0.6), new(0.2)
		}, []string{advice.ByLimit, advice.ByDisk}, "web-0 was throttled: its CPU limit throttled it for 600 ms of each second."},
		"network": {func(s *event.RecordedStep) { s.TCPRetransmits = new(uint64(5)) }, []string{advice.ByNetwork},
			"web-0 had network problems: TCP retransmits 10.0% of the segments (100 in total)."},
	} {
		t.Run(name, func(t *testing.T) {
			a := Explain(recorded("web-0", 200, during(c.change)), nil, asked(), func(namespace string) bool { return namespace == "shop" })
			var causes []string
			for _, c := range a.Causes {
				causes = append(causes, c.Name)
				assert.NotEmpty(t, a.Recommendations)
			}
			assert.Equal(t, c.causes, causes)
			assert.Equal(t, c.summary, a.Summary)
			assert.InDelta(t, 20, a.KnownSeconds, 0)
			assert.Len(t, a.Steps, 20)
			text, err := json.Marshal(a)
			require.NoError(t, err)
			assert.NotContains(t, string(text), "vault", "a neighbor in a namespace that the reader may not see")

			// An earlier span shows no delay.
			assert.Empty(t, Explain(recorded("web-0", 200, during(c.change)), nil, Span{at(60), at(80)}, everywhere).Causes)
		})
	}
}

// A container's own limit is blamed only for the times when its pod's quota was not the cause.
func TestThrottledByThePodsQuota(t *testing.T) {
	r := recorded("web-0", 200, func(_ int, s *event.RecordedStep) {
		s.ThrottledPeriods, s.ThrottledSeconds = new(uint64(4)), new(0.131)
	})
	r.Containers[0].ThrottledByPod = []event.Span{{Start: at(125), End: at(200)}}
	a := Explain(r, nil, asked(), everywhere)
	assert.Equal(t, "web-0 was throttled: its pod's CPU quota throttled it for 131 ms of each second.", a.Summary)
	require.Len(t, a.Recommendations, 1)
	assert.Equal(t, advice.ReviewPodQuota, a.Recommendations[0].Action)

	earlier := Explain(r, nil, Span{at(110), at(130)}, everywhere)
	assert.Contains(t, earlier.Summary, "its CPU limit throttled it")
	assert.NotNil(t, v1alpha1.ForCPULimit(earlier.Recommendations))
}

func TestUnknown(t *testing.T) {
	partly := recorded("web-0", 200, func(_ int, s *event.RecordedStep) { s.IOStallSeconds, s.SegmentsSent = nil, nil })
	assert.Contains(t, Explain(partly, nil, asked(), everywhere).Summary, " Not measured: waiting for a disk, the network.")
	assert.Equal(t, "The cause is unknown, because no exporter has a record of that time.", Explain(event.Record{}, nil, asked(), everywhere).Summary)
	assert.Zero(t, Explain(recorded("web-0", 60, nil), nil, asked(), everywhere).KnownSeconds)
}

func TestTheApplicationIsNotBlamedWithoutMeasurements(t *testing.T) {
	for missing, change := range map[string]func(int, *event.RecordedStep){
		"waiting for a CPU": func(_ int, s *event.RecordedStep) { s.RunqueueWaitSeconds = nil },
		"throttling":        func(_ int, s *event.RecordedStep) { s.Periods, s.ThrottledPeriods, s.ThrottledSeconds = nil, nil, nil },
	} {
		assert.Equal(t, "The cause is unknown. No delay of web-0 was found, but the measurements are incomplete. Not measured: "+missing+".",
			Explain(recorded("web-0", 200, change), nil, asked(), everywhere).Summary)
	}
	assert.Contains(t, Explain(recorded("web-0", 125, nil), nil, asked(), everywhere).Summary, "in the 5 seconds that are recorded")
	assert.Contains(t, Node(recorded("web-0", 200, func(_ int, s *event.RecordedStep) { s.RunqueueWaitSeconds = nil }), asked()).Summary, "It is unknown whether node n1")
}

func waitsLong(_ int, s *event.RecordedStep) {
	s.CPUSeconds, s.RunqueueWaitSeconds = new(0.2), new(0.8)
}

func TestAShortLivedContainer(t *testing.T) {
	job := recorded("report-x", 30, waitsLong)
	job.Covered = []event.Span{{Start: at(-300), End: at(300)}}
	for _, of := range []Span{{at(0), at(30)}, {at(-200), at(100)}} {
		a := Explain(job, nil, of, everywhere)
		assert.Equal(t, "report-x was starved of CPU: it waited for a CPU for 800 ms of each second.", a.Summary)
		assert.InDelta(t, 0.8, a.PerSecond[advice.ByNeighbour], 1e-9)
		assert.InDelta(t, 30, a.RunningSeconds, 1e-9)
	}

	steady := recorded("web-0", 200, func(_ int, s *event.RecordedStep) { s.ThrottledPeriods, s.ThrottledSeconds = new(uint64(9)), new(0.5) })
	worst, _, _ := Worst([]event.Record{job, steady}, Span{at(0), at(200)})
	assert.Equal(t, "web-0", worst.PodName, "it lost 100 seconds, and the Job 24")
}

func TestASpikeThatTheAverageHides(t *testing.T) {
	r := recorded("web-0", 300, during(func(s *event.RecordedStep) { waitsLong(0, s) }))
	a := Explain(r, nil, Span{at(0), at(300)}, everywhere)
	assert.Equal(t, "The average shows no delay, but for 10 seconds, web-0 was starved of CPU: it waited for a CPU for 800 ms of each second.", a.Summary)
	require.Len(t, a.Changes, 1)
	assert.Equal(t, at(120), a.Changes[0].At)
}

func TestASpikeDoesNotHideASteadyWait(t *testing.T) {
	r := recorded("db-0", 300, func(second int, s *event.RecordedStep) {
		s.CPUSeconds, s.RunqueueWaitSeconds = new(0.03), new(0.09)
		if second >= 150 && second < 160 {
			s.RunqueueWaitSeconds = new(0.245)
		}
	})

	assert.Equal(t, "The kernel may have delayed db-0, but only by 95 ms of each second: it waited for a CPU 76% of the time that it was runnable (28.5 s in total). "+
		"For 10 seconds, db-0 was starved of CPU: it waited for a CPU for 245 ms of each second.", Explain(r, nil, Span{at(0), at(300)}, everywhere).Summary)
}

func TestLightThrottlingDoesNotHideALargerWait(t *testing.T) {
	for waitSeconds, want := range map[float64]string{
		0.09:  "db-0 lost the most time to waiting: it waited for a CPU for 90 ms of each second. In addition, its CPU limit throttled it for 20 ms of each second.",
		0.015: "db-0 was throttled: its CPU limit throttled it for 20 ms of each second.",
	} {
		r := recorded("db-0", 200, func(_ int, s *event.RecordedStep) {
			s.CPUSeconds, s.RunqueueWaitSeconds = new(0.03), &waitSeconds
			s.ThrottledPeriods, s.ThrottledSeconds = new(uint64(1)), new(0.02)
		})

		a := Explain(r, nil, asked(), everywhere)
		assert.Equal(t, want, a.Summary)
		assert.InDelta(t, max(waitSeconds, 0.02), a.Causes[0].PerSecond, 1e-9)
	}
}

func TestAnAnswerHasNoLimitOfItsOwn(t *testing.T) {
	r := recorded("web-0", 200, during(func(s *event.RecordedStep) { s.ThrottledPeriods, s.ThrottledSeconds = new(uint64(9)), new(0.5) }))

	want := &v1alpha1.Recommendation{Action: advice.IncreaseCPULimits, Confidence: advice.Low, Reason: limitIsInFinding}
	assert.Equal(t, want, v1alpha1.ForCPULimit(Explain(r, nil, asked(), everywhere).Recommendations))
}

func TestALimitThatWasRaisedSince(t *testing.T) {
	r := recorded("web-0", 200, during(func(s *event.RecordedStep) { s.ThrottledPeriods, s.ThrottledSeconds = new(uint64(9)), new(0.5) }))
	r.Containers[0].CPULimit, r.Containers[0].Earlier = new(4.0), []event.RecordedLimits{{Until: at(150), CPULimit: new(0.1)}}
	a := Explain(r, nil, asked(), everywhere)
	assert.Contains(t, a.Summary, "The CPU limit has since been changed from 100m to 4000m.")
	assert.Empty(t, a.Recommendations)
}

func TestTheWorstReplica(t *testing.T) {
	stopped := func(seconds float64) event.Record {
		return recorded("web-"+string(rune('a'+int(10*seconds))), 200, during(func(s *event.RecordedStep) { s.ThrottledPeriods, s.ThrottledSeconds = new(uint64(9)), &seconds }))
	}
	worst, node, ok := Worst([]event.Record{stopped(0.1), stopped(0.5), stopped(0.3)}, asked())
	assert.Equal(t, []any{"web-f", "n1", true}, []any{worst.PodName, node, ok})
	_, _, ok = Worst(nil, asked())
	assert.False(t, ok)
}

func TestChanges(t *testing.T) {
	r := recorded("web-0", 200, during(func(s *event.RecordedStep) { taken(s, "shop/batch-0/etl") }))
	c := &r.Containers[0]
	c.Earlier = []event.RecordedLimits{{Until: noon().Add(-time.Hour), CPULimit: new(2.0)}, {Until: at(100), CPULimit: new(1.0)}}
	c.Started = new(at(60))
	var texts []string
	for _, change := range Explain(r, []event.Record{r}, asked(), everywhere).Changes {
		texts = append(texts, change.At.Format("15:04:05 ")+change.Text)
	}
	assert.Equal(t, []string{
		"12:01:00 a rollout started the first pod of revision a", "12:01:00 container app was started",
		"12:01:40 its CPU limit was changed from 1000m to 500m", "12:02:00 shop/batch-0/etl began to compete with it for the CPU",
	}, texts)
	c.Started = nil
	assert.Len(t, Explain(r, []event.Record{r}, asked(), everywhere).Changes, 2)
}

func TestNodes(t *testing.T) {
	limited := recorded("web-0", 200, during(func(s *event.RecordedStep) { s.ThrottledPeriods, s.ThrottledSeconds = new(uint64(9)), new(0.8) }))
	a := Node(limited, asked())
	assert.Equal(t, "Node n1 was not short of CPU: threads waited for a CPU 2% of the time that they were runnable. One container was throttled by its own limit.", a.Summary)
	require.Len(t, a.Containers, 1)
	full := recorded("web-0", 200, during(func(s *event.RecordedStep) { s.CPUSeconds, s.RunqueueWaitSeconds = new(1.0), new(1.0) }))
	assert.Equal(t, "Node n1 was short of CPU: threads waited for a CPU 50% of the time that they were runnable.", Node(full, asked()).Summary)
}

// A finding's recording gives the same answer as the original record, and always fits into 16 kB.
func TestRecordings(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for name, change := range map[string]func(int, *event.RecordedStep){
		"spike": during(func(s *event.RecordedStep) { s.ThrottledPeriods, s.ThrottledSeconds = new(uint64(4)), new(0.131) }),
		"noise": func(_ int, s *event.RecordedStep) {
			for _, f := range fieldsOf(s) {
				if f.seconds != nil {
					*f.seconds = new(random.Float64())
				} else {
					*f.count = new(random.Uint64N(1e6))
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := recorded("web-0", 600, change)
			for _, more := range []string{"log", "proxy", "cache", "vault"} {
				other := recorded("web-0", 600, change).Containers[0]
				other.ContainerName = more
				if name == "noise" {
					r.Containers = append(r.Containers, other)
				}
			}
			kept := Keep(r, Span{noon(), at(600)})
			require.NotNil(t, kept)
			text, err := json.Marshal(kept)
			require.NoError(t, err)
			assert.LessOrEqual(t, len(text), 16_000)
			t.Logf("%d bytes, steps of %d s, %d containers", len(text), kept.StepSeconds, len(kept.Containers))
			w := &v1alpha1.KernelWhisper{Spec: v1alpha1.KernelWhisperSpec{PodName: "web-0", NodeName: "n1", Workload: "deployment/web", Recording: kept}}
			w.Namespace = "shop"
			want, got := Explain(r, nil, asked(), everywhere), Explain(Kept(w), nil, asked(), everywhere)
			assert.InDelta(t, 20, got.KnownSeconds, 1)
			if name == "spike" {
				assert.Equal(t, want.Summary, got.Summary)
				assert.Less(t, len(text), 1000)
			}
		})
	}
}

func TestDamagedSeries(t *testing.T) {
	assert.Len(t, decodeSeries("1 - x 7*3 8*-1 5*99999999999"), 4+2+1994)
	assert.Equal(t, "0*2 - 3", encodeSeries(decodeSeries("0*2 - 3")))
	assert.Len(t, decodeSeries(strings.Repeat("1*1000 ", 50)), 2000)
}

// The container runs for 63 ms per second, and waits for 45 ms.
func TestBriefWaitsDoNotClearTheKernel(t *testing.T) {
	r := recorded("web-0", 300, func(_ int, s *event.RecordedStep) {
		s.CPUSeconds, s.RunqueueWaitSeconds = new(0.063), new(0.045)
		s.WaitedForGroups = event.RecordedGroups{OwnSeconds: 0.0063, PodsSeconds: 0.00585}
		s.WaitedFor = []event.RecordedNeighbour{{Name: "shop/web-0/app", Seconds: 0.0063}}
	})
	a := Explain(r, nil, asked(), everywhere)
	assert.Equal(t, "The kernel may have delayed web-0, but only by 45 ms of each second: it waited for a CPU 42% of the time that it was runnable (0.9 s in total).", a.Summary)
	assert.Equal(t, &v1alpha1.CPUWait{Group: "unknown", OwnPercent: 14, PodsPercent: 13}, a.CPUWait)

	kept := &v1alpha1.KernelWhisper{Spec: v1alpha1.KernelWhisperSpec{PodName: "web-0", Recording: Keep(r, asked())}}
	kept.Namespace = "shop"
	assert.Equal(t, a.Summary, Explain(Kept(kept), nil, asked(), everywhere).Summary, "from a finding's recording")
}

func TestRequestChange(t *testing.T) {
	pod := func(name string, request *float64, started int, waited float64) event.Record {
		r := recorded(name, 300, func(_ int, s *event.RecordedStep) { s.RunqueueWaitSeconds = &waited })
		c := &r.Containers[0]
		c.CPURequest, c.Started, c.Steps = request, new(at(started)), c.Steps[started:started+100]
		return r
	}
	first, second, third := pod("web-0", new(0.0), 0, 2.4), pod("web-1", new(0.1), 100, 0.7), pod("web-2", new(0.4), 200, 0.1)
	change := func(until int, all ...event.Record) *RequestChange {
		return Explain(all[0], all, Span{noon(), at(until)}, everywhere).RequestChange
	}
	assert.Equal(t, "The CPU request changed from none to 100m. For each second of CPU time, the container waited 24.00 s before the change and 7.00 s after it. The new pods may have other neighbors.",
		change(300, first, second).Sentences())
	assert.Equal(t, 0.1, change(300, second, third, first).FromCores, "the latest change")
	assert.Nil(t, change(300, first), "no change")
	assert.Nil(t, change(110, first, second), "too early")
	assert.Nil(t, change(300, first, pod("web-1", nil, 100, 0.7)), "resized in place")
}

func TestAnAlertGetsTheWorkloadOfItsPod(t *testing.T) {
	s := event.Signal{Head: event.Head{Namespace: "shop", PodName: "web-0"}}
	Summarize(&s, recorded("web-0", 200, nil), asked(), everywhere)

	assert.Equal(t, "deployment/web", advice.Of(s).Workload)
}

// The pod waits for a neighbor for 400 ms of each second. The cause that costs more time comes first.
func TestBothTheLimitAndTheNode(t *testing.T) {
	for name, c := range map[string]struct {
		throttledSeconds float64
		summary          string
		actions          []string
	}{
		"the node costs more": {
			throttledSeconds: 0.131,
			summary:          "^web-0 was starved of CPU: .* In addition, its CPU limit throttled it for 131 ms",
			actions:          []string{advice.ReviewResourceRequests, advice.IncreaseCPULimits},
		},
		"the limit costs more": {
			throttledSeconds: 0.5,
			summary:          "^web-0 was throttled: .* In addition, it waited for a CPU for 400 ms",
			actions:          []string{advice.IncreaseCPULimits, advice.ReviewResourceRequests},
		},
	} {
		record := recorded("web-0", 200, during(func(s *event.RecordedStep) {
			s.RunqueueWaitSeconds = new(0.4)
			s.WaitedFor = []event.RecordedNeighbour{{Name: "shop/batch-0/etl", Seconds: 0.3}}
			s.ThrottledPeriods = new(uint64(6))
			s.ThrottledSeconds = &c.throttledSeconds
		}))

		a := Explain(record, nil, asked(), everywhere)

		assert.Regexp(t, c.summary, a.Summary, name)
		firstTwo := []string{a.Recommendations[0].Action, a.Recommendations[1].Action}
		assert.Equal(t, c.actions, firstTwo, name)
		for _, r := range a.Recommendations {
			assert.NotContains(t, r.Reason, "limit would not help")
		}
	}
}
