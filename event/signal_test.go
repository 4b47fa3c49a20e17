package event

import (
	"encoding/json"
	"math"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var now = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func throttle() Signal {
	return Signal{Head: Head{Type: TypeCPUThrottle, Namespace: "kernel-gossip", PodName: "live-demo", ContainerName: "app", Timestamp: time.Date(2025, 8, 25, 11, 0, 0, 0, time.UTC)}, Source: SourceEBPF, CPU: &CPU{ThrottlePercentage: 92.3, ActualCPUUsage: new(1.5), ReportedCPUUsage: new(0.0), CPULimit: new(1.0), PeriodSeconds: 60,
		WhatIf:     []WhatIf{{LimitCores: 2, ThrottleRatio: 0.01, Low: new(0.0), High: new(1.0)}},
		Prediction: &Prediction{Outcome: OutcomePredicted, Confidence: "high", Periods: 600, WindowSeconds: 60, ThrottleRatio: 1, Check: &LimitCheck{Timestamp: now, FromCPULimit: 1, CPULimit: 2}}, QOSClass: "Burstable"}}
}

func birth() Signal {
	return Signal{Head: Head{Type: TypePodCreation, Namespace: "default", PodName: "web-0.a", Timestamp: now}, Source: SourcePixie, Birth: &Birth{TotalSyscalls: 847, DurationNs: 1e9,
		Timeline: []Step{{TimestampMs: 1, Actor: "kubelet", Action: "create sandbox"}},
		Syscalls: []Syscall{{Name: "clone3", Count: 2}}}}
}

func starvation() Signal {
	return Signal{Head: Head{Type: TypeCPUStarvation, Namespace: "a", PodName: "b", Timestamp: now}, Source: SourceEBPF, Values: map[string]float64{"runqueue_wait_percent": 60},
		Contention: Contention{CPUTakenBy: []Neighbour{{Name: "ci/build-1/make", WaitPercent: 61}}}}
}

func TestValidateAccepts(t *testing.T) {
	for name, s := range map[string]Signal{
		"throttle":                   throttle(),
		"birth":                      birth(),
		"resolved without evidence":  {Head: Head{Type: TypeCPUThrottle, Namespace: "a", PodName: "b", Timestamp: now, Resolved: true}, Source: SourceEBPF},
		"a clock a little ahead":     {Head: Head{Type: TypeCPUThrottle, Namespace: "a", PodName: "b", Timestamp: now.Add(MaxSkew), Resolved: true}, Source: SourceEBPF},
		"longest names":              {Head: Head{Type: TypeCPUThrottle, Namespace: strings.Repeat("a", 63), PodName: strings.Repeat("b", 253), ContainerName: strings.Repeat("c", 63), Timestamp: now, Resolved: true}, Source: SourceManual},
		"static pod, its UID a hash": {Head: Head{Type: TypeMemoryPressure, Namespace: "kube-system", PodName: "etcd-node.example.com", PodUID: "9f3c0d4c5b8f4b0e9a7c", NodeName: "node.example.com", Timestamp: now}, Source: SourceEBPF, Values: map[string]float64{"oom_kills": 1}},
		"who took the CPU":           starvation(),
		"starvation":                 {Head: Head{Type: TypeCPUStarvation, Namespace: "a", PodName: "b", Timestamp: now}, Source: SourceAlertmanager, Values: map[string]float64{"runqueue_wait_percent": 100}},
	} {
		assert.NoError(t, s.Validate(now), name)
	}
}

func TestValidateNamesTheField(t *testing.T) {
	for _, c := range []struct {
		field string
		base  func() Signal
		spoil func(*Signal)
	}{
		{"type", throttle, func(s *Signal) { s.Type = "cpu" }},
		{"type", throttle, func(s *Signal) { s.Type = TypeNetworkIssue }},
		{"type", birth, func(s *Signal) { s.Type = TypeSecurityEvent }},
		{"source", throttle, func(s *Signal) { s.Source = "" }},
		{"namespace", throttle, func(s *Signal) { s.Namespace = "" }},
		{"namespace", throttle, func(s *Signal) { s.Namespace = "../../etc" }},
		{"namespace", throttle, func(s *Signal) { s.Namespace = "a.b" }},
		{"namespace", throttle, func(s *Signal) { s.Namespace = strings.Repeat("a", 64) }},
		{"pod_name", throttle, func(s *Signal) { s.PodName = "" }},
		{"pod_name", throttle, func(s *Signal) { s.PodName = "Live-Demo" }},
		{"pod_name", throttle, func(s *Signal) { s.PodName = ".." }},
		{"pod_name", throttle, func(s *Signal) { s.PodName = "a/b" }},
		{"pod_name", throttle, func(s *Signal) { s.PodName = "a\x00" }},
		{"pod_name", throttle, func(s *Signal) { s.PodName = strings.Repeat("a", 254) }},
		{"container_name", throttle, func(s *Signal) { s.ContainerName = "app.sidecar" }},
		{"container_name", throttle, func(s *Signal) { s.ContainerName = "app\n" }},
		{"pod_uid", throttle, func(s *Signal) { s.PodUID = "../x" }},
		{"node_name", throttle, func(s *Signal) { s.NodeName = "node:9955" }},
		{"timestamp", throttle, func(s *Signal) { s.Timestamp = time.Time{} }},
		{"timestamp", throttle, func(s *Signal) { s.Timestamp = time.Unix(0, 0) }},
		{"timestamp", throttle, func(s *Signal) { s.Timestamp = now.Add(MaxSkew + time.Second) }},
		{"throttle_percentage", throttle, func(s *Signal) { s.CPU = nil }},
		{"throttle_percentage", throttle, func(s *Signal) { s.CPU.ThrottlePercentage = 100.1 }},
		{"throttle_percentage", throttle, func(s *Signal) { s.CPU.ThrottlePercentage = math.NaN() }},
		{"actual_cpu_usage", throttle, func(s *Signal) { s.CPU.ActualCPUUsage = new(-0.1) }},
		{"reported_cpu_usage", throttle, func(s *Signal) { s.CPU.ReportedCPUUsage = new(math.Inf(1)) }},
		{"cpu_limit", throttle, func(s *Signal) { s.CPU.CPULimit = new(0.0) }},
		{"recommended_cpu_limit", throttle, func(s *Signal) { s.CPU.RecommendedCPULimit = new(8193.0) }},
		{"period_seconds", throttle, func(s *Signal) { s.CPU.PeriodSeconds = -1 }},
		{"throttle_ns", throttle, func(s *Signal) { n := uint64(math.MaxUint64); s.CPU.ThrottleNs = &n }},
		{"whatif", throttle, func(s *Signal) { s.CPU.WhatIf = make([]WhatIf, 33) }},
		{"whatif[0].high", throttle, func(s *Signal) { s.CPU.WhatIf[0].High = new(1.01) }},
		{"prediction.outcome", throttle, func(s *Signal) { s.CPU.Prediction.Outcome = "knife_edge" }},
		{"prediction.confidence", throttle, func(s *Signal) { s.CPU.Prediction.Confidence = "sure" }},
		{"prediction.periods", throttle, func(s *Signal) { s.CPU.Prediction.Periods = math.MaxUint64 }},
		{"prediction.throttle_ratio", throttle, func(s *Signal) { s.CPU.Prediction.ThrottleRatio = 1.1 }},
		{"prediction.next_cpu_limit", throttle, func(s *Signal) { s.CPU.Prediction.NextCPULimit = new(0.0) }},
		{"prediction.burst_throttle_ratio", throttle, func(s *Signal) { s.CPU.Prediction.BurstRatio = new(math.NaN()) }},
		{"prediction.check.timestamp", throttle, func(s *Signal) { s.CPU.Prediction.Check.Timestamp = time.Time{} }},
		{"prediction.check.cpu_limit", throttle, func(s *Signal) { s.CPU.Prediction.Check.CPULimit = 0 }},
		{"prediction.check.high", throttle, func(s *Signal) { s.CPU.Prediction.Check.High = new(-1.0) }},
		{"qos_class", throttle, func(s *Signal) { s.CPU.QOSClass = "best" }},
		{"total_syscalls", birth, func(s *Signal) { s.Birth.TotalSyscalls = math.MaxUint64 }},
		{"total_syscalls", birth, func(s *Signal) { s.Birth = nil }},
		{"duration_ns", birth, func(s *Signal) { s.Birth.DurationNs = 1e18 }},
		{"timeline", birth, func(s *Signal) { s.Birth.Timeline = make([]Step, MaxTimeline+1) }},
		{"timeline[0].timestamp_ms", birth, func(s *Signal) { s.Birth.Timeline[0].TimestampMs = -1e10 }},
		{"timeline[0].actor", birth, func(s *Signal) { s.Birth.Timeline[0].Actor = "" }},
		{"timeline[0].action", birth, func(s *Signal) { s.Birth.Timeline[0].Action = "\x1b[2J" }},
		{"timeline[0].details", birth, func(s *Signal) { s.Birth.Timeline[0].Details = strings.Repeat("x", MaxDetailsBytes+1) }},
		{"timeline[0].details", birth, func(s *Signal) { s.Birth.Timeline[0].Details = "\xff" }},
		{"syscalls", birth, func(s *Signal) { s.Birth.Syscalls = make([]Syscall, 513) }},
		{"syscalls[0].name", birth, func(s *Signal) { s.Birth.Syscalls[0].Name = "rm -rf" }},
		{"syscalls[0].timestamp", birth, func(s *Signal) { s.Birth.Syscalls[0].Timestamp = time.Unix(1, 0) }},
		{"runqueue_wait_percent", birth, func(s *Signal) { s.Type, s.Birth = TypeCPUStarvation, nil }},
		{"runqueue_wait_percent", birth, func(s *Signal) {
			s.Type, s.Birth, s.Values = TypeCPUStarvation, nil, map[string]float64{"runqueue_wait_percent": 101}
		}},
		{"throttled_idle_percent", throttle, func(s *Signal) { s.CPU.ThrottledIdlePercent = new(101.0) }},
		{"throttled_requests_percent", throttle, func(s *Signal) { s.CPU.ThrottledRequestsPercent = new(101.0) }},
		{"throttled_request_seconds", throttle, func(s *Signal) { s.CPU.ThrottledRequestSeconds = new(-1.0) }},
		{"throttled_sidecar", starvation, func(s *Signal) { s.ThrottledSidecar = "a\nb" }},
		{"cpu_taken_by", starvation, func(s *Signal) { s.Contention.CPUTakenBy = make([]Neighbour, 4) }},
		{"cpu_taken_by[0].name", starvation, func(s *Signal) { s.Contention.CPUTakenBy[0].Name = "a\nb" }},
		{"cpu_taken_by[0].wait_percent", starvation, func(s *Signal) { s.Contention.CPUTakenBy[0].WaitPercent = 101 }},
		{"", birth, func(s *Signal) { s.Type, s.Birth = TypeNetworkIssue, nil }},
		{"drops", birth, func(s *Signal) {
			s.Type, s.Birth, s.Values = TypeNetworkIssue, nil, map[string]float64{"drops": math.NaN()}
		}},
		{`"a b"`, birth, func(s *Signal) { s.Values = map[string]float64{"a b": 1} }},
	} {
		s := c.base()
		c.spoil(&s)
		err := s.Validate(now)
		var invalid *InvalidError
		require.ErrorAs(t, err, &invalid, c.field)
		assert.Equal(t, c.field, invalid.Field, err)
		assert.NotEmpty(t, invalid.Problem)
		assert.Less(t, len(err.Error()), 400)
	}
}

func TestIsName(t *testing.T) {
	for s, want := range map[string]bool{
		"read": true, "_newselect": true, "clone3": true, strings.Repeat("a", MaxNameBytes): true,
		"": false, "3clone": false, "Read": false, "a-b": false, "é": false, strings.Repeat("a", MaxNameBytes+1): false,
	} {
		assert.Equal(t, want, IsName(s), s)
	}
}

// The exported limits must match the values in the field tags.
func TestBounds(t *testing.T) {
	most := func(v any, field string) int {
		f, ok := reflect.TypeOf(v).FieldByName(field)
		require.True(t, ok)
		n, _ := parseNumericTag(f.Tag, "max")
		return int(n)
	}
	assert.Equal(t, MaxTimeline, most(Birth{}, "Timeline"))
	assert.Equal(t, MaxReasons, most(Birth{}, "IncompleteReasons"))
	assert.Equal(t, MaxContainers, most(Birth{}, "Containers"))
	assert.Equal(t, MaxRoles, most(Birth{}, "Roles"))
	assert.Equal(t, MaxDetailsBytes, most(Step{}, "Details"))
}

// The operator reads every field that the exporter can send.
func TestEveryFieldIsRead(t *testing.T) {
	for kind, made := range newEventsByType() {
		fill(t, reflect.ValueOf(made).Elem(), "")
		reflect.ValueOf(made).Elem().FieldByName("Type").SetString(kind)
		reflect.ValueOf(made).Elem().FieldByName("Resolved").SetBool(false)
		if birth, ok := made.(*PodCreation); ok {
			*birth.Complete, birth.IptablesRules = false, nil
		}
		if restart, ok := made.(*ContainerRestart); ok {
			restart.OOMNode = nil           // It excludes AtParentMemoryLimit.
			restart.PausedBootSeconds = nil // It excludes AnsweredSeconds.
		}
		body, err := json.Marshal(made)
		require.NoError(t, err)
		signals, err := Decode(body, SourceEBPF, now, 0)
		require.NoError(t, err, string(body))
		s := signals[0]
		switch e := made.(type) {
		case *CPUThrottle:
			e.Others = nil
			assert.Equal(t, &e.CPU, s.CPU)
		case *PodCreation:
			assert.Equal(t, &e.Birth, s.Birth)
		case *CPUReported:
			assert.Equal(t, e.Cores, s.Reported.Cores)
		case *SecurityEvent:
			assert.Equal(t, &e.Process, s.Process)
			assert.Equal(t, map[string]float64{"x": 1, "period_seconds": 1}, s.Values)
		case *NetworkIssue:
			assert.Len(t, s.Values, reflect.TypeOf(*e).NumField()-1, "Head adds no values, and DropReasons adds one")
		case *CPUStarvation:
			assert.Equal(t, e.Contention, s.Contention)
			assert.Equal(t, map[string]float64{"runqueue_wait_percent": 1, "period_seconds": 1, "server": 1, "wait_is_harmless": 1}, s.Values)
		case *MemoryPressure:
			assert.Len(t, s.Values, reflect.TypeOf(*e).NumField()-1)
		case *ContainerRestart:
			assert.Equal(t, e.Contention, s.Contention)
			assert.Equal(t, e.Process, s.Process)
			assert.Equal(t, e.ThrottledSidecar, s.ThrottledSidecar)
			assert.Len(t, s.Values, reflect.TypeOf(*e).NumField()-6, "Head, Contention, Process, ThrottledSidecar, OOMNode and PausedBootSeconds add no values")
		}
		assert.Equal(t, made.About(), s.Head)
	}
}

// fill sets every field to a valid value.
func fill(t *testing.T, v reflect.Value, form string) {
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(t, v.Elem(), form)
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.ValueOf("x"), reflect.ValueOf(uint64(1)))
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fill(t, v.Index(0), form)
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			v.Set(reflect.ValueOf(now))
			return
		}
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.Tag.Get("json") != "-" {
				fill(t, v.Field(i), f.Tag.Get("is"))
			}
		}
	case reflect.String:
		word, _, several := strings.Cut(form, "|")
		if !several {
			word = "x"
		}
		v.SetString(word)
	case reflect.Float64:
		v.SetFloat(1)
	case reflect.Uint64:
		v.SetUint(1)
	case reflect.Bool:
		v.SetBool(true)
	default:
		t.Fatalf("no value for a %s", v.Kind())
	}
}

// The input nests many values under one long key. A decoder that stored the full path of each value
// would need 60 GB.
func TestLongKeysCostNothing(t *testing.T) {
	body := `{"` + strings.Repeat("k", 400_000) + `":[` + strings.Repeat("{},", 150_000) + `{}],"type":"cpu_throttle","x":1,"x":2}`
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := Decode([]byte(body), SourcePixie, now, 0)
	require.ErrorContains(t, Unmarshal([]byte(body), &Head{}), "x: appears twice")
	runtime.ReadMemStats(&after)
	require.ErrorContains(t, err, "x: appears twice")
	assert.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(64<<20))
}
