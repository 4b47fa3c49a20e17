package reported

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// The expected values follow metrics-server's rules (pkg/storage/pod.go, pkg/storage/types.go).
func TestWindows(t *testing.T) {
	epoch := time.Unix(1795132800, 0)
	at := func(s float64) time.Time { return epoch.Add(time.Duration(s * float64(time.Second))) }
	type poll = map[target]sample
	long := at(-3600) // a start long ago
	one := func(sec, cpu float64, start time.Time) poll {
		return poll{app: {at: at(sec), cpuSeconds: cpu, startedAt: start}}
	}
	usage := func(cores, end, window float64) *Usage {
		return &Usage{Cores: cores, At: at(end), Window: time.Duration(window * float64(time.Second))}
	}
	for _, tc := range []struct {
		name  string
		polls []poll
		want  *Usage
	}{
		{"no poll", nil, nil},
		{"one point is not enough", []poll{one(0, 10, long)}, nil},
		{"two points", []poll{one(0, 10, long), one(15.5, 17.44, long)}, usage(0.48, 15.5, 15.5)},
		{"idle is 0 and reported", []poll{one(0, 10, long), one(15, 10, long)}, usage(0, 15, 15)},
		{"nothing new read: the value is kept", []poll{one(0, 10, long), one(15, 25, long), one(15, 25, long)}, usage(1, 15, 15)},
		{"nothing new read since the first point", []poll{one(0, 10, long), one(0, 10, long)}, nil},
		{"missing from a response", []poll{one(0, 10, long), one(15, 25, long), {}}, nil},
		{"back after a gap", []poll{one(0, 10, long), {}, one(30, 40, long)}, nil},
		{"restarted", []poll{one(0, 10, long), one(15, 1, at(12))}, nil},
		{"restarted, two points later", []poll{one(0, 10, long), one(15, 1, at(12)), one(30, 16, at(12))}, usage(1, 30, 15)},
		{"young: since its start", []poll{one(12, 6, at(0))}, usage(0.5, 12, 12)},
		{"too young", []poll{one(9.9, 6, at(0))}, nil},
		{"too young, then two points", []poll{one(5, 5, at(0)), one(20, 12.5, at(0))}, usage(0.5, 20, 15)},
		{"recently restarted: since its start", []poll{one(0, 10, long), one(15, 6, at(3))}, usage(0.5, 15, 12)},
		{"counter went back", []poll{one(0, 10, long), one(15, 5, long)}, nil},
		{"clock went back", []poll{one(0, 10, long), one(15, 25, long), one(-60, 30, long)}, nil},
		{"no start reported (kubelet before 1.23)", []poll{one(0, 10, time.Time{}), one(15, 25, time.Time{})}, usage(1, 15, 15)},
		{"no start reported, counter went back", []poll{one(0, 10, time.Time{}), one(15, 5, time.Time{})}, nil},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var w windows
			var usages map[target]Usage
			for _, p := range tc.polls {
				usages = w.storePoints(p)
			}
			got, ok := usages[app]
			if tc.want == nil {
				assert.False(t, ok, "%+v", got)
				return
			}
			assert.True(t, ok)
			assert.InDelta(t, tc.want.Cores, got.Cores, 1e-9)
			assert.Equal(t, tc.want.At, got.At)
			assert.Equal(t, tc.want.Window, got.Window)
		})
	}
}
