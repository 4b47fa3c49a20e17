package sampler

import (
	"math"
	"math/rand/v2"
	"testing"
	"testing/quick"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// series returns a GapSeries with one sample per second. Each row has four values in seconds: used,
// throttled, waited, and waited while throttled.
func series(rows ...[4]float64) GapSeries {
	s := GapSeries{HasUsed: true, HasThrottled: true, HasWaited: true, Points: []GapPoint{{}}}
	p := GapPoint{}
	for _, r := range rows {
		p.At += time.Second
		p.Used += gapSeconds(r[0])
		p.Throttled += gapSeconds(r[1])
		p.Waited += gapSeconds(r[2])
		p.WaitedThrottled += gapSeconds(r[3])
		s.Points = append(s.Points, p)
	}
	return s
}

func gapSeconds(f float64) time.Duration { return time.Duration(f * float64(time.Second)) }

func TestParts(t *testing.T) {
	bursty := series(
		[4]float64{0, 0, 0, 0},
		[4]float64{1, 0.5, 0.6, 0.5},
		[4]float64{0.2, 0, 0, 0},
		[4]float64{0, 0, 0, 0},
	)
	tests := map[string]struct {
		series   GapSeries
		window   GapWindow
		cpus     float64
		reported *float64
		want     GapParts
	}{
		"a burst that a mean hides": {
			series: bursty, window: GapWindow{0, 4 * time.Second}, cpus: 4, reported: new(0.3),
			want: GapParts{Used: new(0.3), Accounting: new(0.0), Averaging: new(0.7),
				Throttled: new(0.125), Contended: new(0.025), Demand: new(0.45)},
		},
		"the reported usage exceeds the kernel's": {
			series: bursty, window: GapWindow{0, 4 * time.Second}, cpus: 4, reported: new(0.5),
			want: GapParts{Used: new(0.3), Accounting: new(-0.2), Averaging: new(0.7),
				Throttled: new(0.125), Contended: new(0.025), Demand: new(0.45)},
		},
		"window ends between samples": {
			// The window covers half of the burst second, all of the next second, and half of the idle
			// second.
			series: bursty, window: GapWindow{1500 * time.Millisecond, 3500 * time.Millisecond}, cpus: 4, reported: new(0.35),
			want: GapParts{Used: new(0.35), Accounting: new(0.0), Averaging: new(0.25),
				Throttled: new(0.125), Contended: new(0.025), Demand: new(0.5)},
		},
		"nothing reported": {
			series: bursty, window: GapWindow{0, 4 * time.Second}, cpus: 4,
			want: GapParts{Used: new(0.3), Averaging: new(0.7),
				Throttled: new(0.125), Contended: new(0.025), Demand: new(0.45)},
		},
		"demand is clamped to the CPUs, but throttled time is not": {
			series: series([4]float64{0.4, 7, 0, 0}, [4]float64{0.4, 7, 0, 0}), window: GapWindow{0, 2 * time.Second}, cpus: 4,
			want: GapParts{Used: new(0.4), Averaging: new(0.0), Throttled: new(7.0), Contended: new(0.0), Demand: new(4.0)},
		},
		"100 threads that wait for 2 CPUs are not 100 CPUs": {
			series: series([4]float64{1.5, 0, 98, 0}, [4]float64{1.5, 0, 98, 0}), window: GapWindow{0, 2 * time.Second}, cpus: 2,
			want: GapParts{Used: new(1.5), Averaging: new(0.0), Throttled: new(0.0), Contended: new(0.5), Demand: new(2.0)},
		},
		"wait that throttling explains is counted once": {
			series: series([4]float64{0.5, 1, 3, 3}, [4]float64{0.5, 1, 3, 3}), window: GapWindow{0, 2 * time.Second}, cpus: 8,
			want: GapParts{Used: new(0.5), Averaging: new(0.0), Throttled: new(1.0), Contended: new(0.0), Demand: new(1.5)},
		},
		"no run-queue probe": {
			series: GapSeries{Points: bursty.Points, HasUsed: true, HasThrottled: true}, window: GapWindow{0, 4 * time.Second}, cpus: 4,
			want: GapParts{Used: new(0.3), Averaging: new(0.7), Throttled: new(0.125), Demand: new(0.425)},
		},
		"no bandwidth counters": {
			series: GapSeries{Points: bursty.Points, HasUsed: true, HasWaited: true}, window: GapWindow{0, 4 * time.Second}, cpus: 4,
			want: GapParts{Used: new(0.3), Averaging: new(0.7), Contended: new(0.025)},
		},
		"no usage": {
			series: GapSeries{Points: bursty.Points, HasThrottled: true, HasWaited: true}, window: GapWindow{0, 4 * time.Second}, cpus: 4, reported: new(0.3),
			want: GapParts{Throttled: new(0.125)},
		},
		"samples too far apart for a busiest second": {
			series: GapSeries{HasUsed: true, Points: []GapPoint{{}, {At: 5 * time.Second, Used: time.Second}}}, window: GapWindow{0, 5 * time.Second}, cpus: 1,
			want: GapParts{Used: new(0.2)},
		},
		"shorter than a second": {
			series: bursty, window: GapWindow{time.Second, 1500 * time.Millisecond}, cpus: 4,
			want: GapParts{Used: new(1.0), Throttled: new(0.5), Contended: new(0.1), Demand: new(1.6)},
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			got, ok := tt.series.Parts(tt.window, tt.cpus, tt.reported)
			require.True(t, ok)
			assert.Equal(t, tt.window, got.Window)
			near(t, "used", tt.want.Used, got.Used)
			near(t, "accounting", tt.want.Accounting, got.Accounting)
			near(t, "averaging", tt.want.Averaging, got.Averaging)
			near(t, "throttled", tt.want.Throttled, got.Throttled)
			near(t, "contended", tt.want.Contended, got.Contended)
			near(t, "demand", tt.want.Demand, got.Demand)
		})
	}
}

func near(t *testing.T, part string, want, got *float64) {
	t.Helper()
	if want == nil {
		assert.Nil(t, got, part)
		return
	}
	if assert.NotNil(t, got, part) {
		assert.InDelta(t, *want, *got, 1e-6, part)
	}
}

func TestPartsNeedsTheWholeWindow(t *testing.T) {
	s := series([4]float64{1, 0, 0, 0}, [4]float64{1, 0, 0, 0})
	for name, w := range map[string]GapWindow{
		"starts before the samples": {-time.Second, time.Second},
		"ends after them":           {0, 3 * time.Second},
		"empty":                     {time.Second, time.Second},
		"reversed":                  {2 * time.Second, time.Second},
	} {
		_, ok := s.Parts(w, 1, nil)
		assert.False(t, ok, name)
	}
	_, ok := GapSeries{HasUsed: true}.Parts(GapWindow{0, time.Second}, 1, nil)
	assert.False(t, ok, "no samples")
}

// random returns a monotonic series with jittered samples, as on a busy machine.
func random(r *rand.Rand) GapSeries {
	s := GapSeries{HasUsed: true, HasThrottled: true, HasWaited: true}
	p := GapPoint{}
	for range 20 {
		s.Points = append(s.Points, p)
		step := 700*time.Millisecond + time.Duration(r.Int64N(int64(600*time.Millisecond)))
		p.At += step
		p.Used += time.Duration(r.Float64() * 2 * float64(step))
		p.Throttled += time.Duration(r.Float64() * 3 * float64(step))
		wait := time.Duration(r.Float64() * 9 * float64(step))
		p.Waited += wait
		p.WaitedThrottled += time.Duration(r.Float64() * float64(wait))
	}
	return s
}

func TestProperties(t *testing.T) {
	const cpus, tiny = 2.0, 1e-6
	check := func(seed uint64) bool {
		r := rand.New(rand.NewPCG(seed, 1))
		s := random(r)
		end := s.Points[len(s.Points)-1].At
		from := time.Duration(r.Int64N(int64(end / 2)))
		w := GapWindow{from, from + time.Second + time.Duration(r.Int64N(int64(end-from-time.Second)))}
		reported := r.Float64() * 3
		got, ok := s.Parts(w, cpus, &reported)
		if !ok {
			return false
		}
		first, _ := s.At(w.From)
		last, _ := s.At(w.To)
		used := (last.Used - first.Used).Seconds() / w.Length().Seconds()
		sum := *got.Used + *got.Throttled + *got.Contended
		return math.Abs(*got.Used-used) < tiny &&
			math.Abs(*got.Accounting+reported-used) < tiny && // reported + accounting is the kernel's mean
			*got.Averaging >= 0 &&
			*got.Used+*got.Averaging <= cpus+tiny && // no second uses more than all CPUs
			*got.Throttled >= 0 &&
			*got.Contended >= 0 && *got.Used+*got.Contended <= cpus+tiny &&
			*got.Demand >= *got.Used-tiny && *got.Demand <= cpus+tiny && *got.Demand <= sum+tiny
	}
	require.NoError(t, quick.Check(check, &quick.Config{MaxCount: 2000}))
}

// The parts of a window must not depend on the origin of its clock.
func TestPartsAreShiftInvariant(t *testing.T) {
	check := func(seed uint64, shift int32) bool {
		s := random(rand.New(rand.NewPCG(seed, 2)))
		moved := GapSeries{HasUsed: true, HasThrottled: true, HasWaited: true}
		d := time.Duration(shift) * time.Second
		for _, p := range s.Points {
			p.At += d
			p.Used += 5 * time.Hour
			moved.Points = append(moved.Points, p)
		}
		a, okA := s.Parts(GapWindow{2 * time.Second, 9 * time.Second}, 2, nil)
		b, okB := moved.Parts(GapWindow{2*time.Second + d, 9*time.Second + d}, 2, nil)
		return okA && okB && math.Abs(*a.Used-*b.Used) < 1e-6 && math.Abs(*a.Averaging-*b.Averaging) < 1e-6 && math.Abs(*a.Demand-*b.Demand) < 1e-6
	}
	require.NoError(t, quick.Check(check, &quick.Config{MaxCount: 500}))
}
