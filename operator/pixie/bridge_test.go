package pixie

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
)

// bridgeRows is sample output of `px run -o json`, as described in the package comment. The third row is
// about the same pod as the second row, but has other columns.
const bridgeRows = `{"_tableName_":"memory_pressure","time_":"2026-03-01T12:00:00.123456789+01:00","pod":"shop/cache-0","container":"redis","node":"node-1","major_faults":812,"rss_bytes":1073741824,"period_seconds":29.98}
{"_tableName_":"network_issue","time_":"2026-03-01T12:00:01Z","pod":"shop/cache-0","rx_drops":41,"tx_drops":0}

{"_tableName_":"network_issue","time_":"2026-03-01T12:00:01Z","pod":"shop/cache-0","tcp_retransmits":3}
{"_tableName_":"security_event","time_":"2026-03-01T12:00:02Z","pod":"shop/web-0","container":1,"filename":"/bin/sh","shell_exec":1}
{"_tableName_":"cpu_reported","time_":"2026-03-01T12:00:03Z","pod":"shop/web-0","container":"app","reported_cpu_usage":0.31,"period_seconds":29.9}
{"_tableName_":"pod_creation","time_":"2026-03-01T12:00:04Z","pod":"shop/new-0","total_syscalls":847,"namespace_ops":1,"cgroup_writes":12,"duration_ns":183000000}
`

// bridgeSink records signals. It is safe for concurrent use.
type bridgeSink struct {
	mu   sync.Mutex
	kept []event.Signal
	fail int // number of calls that fail
}

func (k *bridgeSink) of(kind string, value string) event.Signal {
	for _, s := range k.kept {
		if _, has := s.Values[value]; s.Type == kind && (value == "" || has) {
			return s
		}
	}
	return event.Signal{}
}

func (k *bridgeSink) Accept(_ context.Context, s event.Signal) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.fail > 0 {
		k.fail--
		return errors.New("the API server is away")
	}
	k.kept = append(k.kept, s)
	return nil
}

// operator serves the real webhook with k as its sink.
func operator(t *testing.T, k *bridgeSink, token *intake.Bearer) string {
	t.Helper()
	guard := intake.NewGuard(intake.GuardOptions{Logger: slog.New(slog.DiscardHandler), Shared: token})
	server := httptest.NewServer(guard.Reports(intake.MaxBodyBytes, intake.New(k, intake.Options{Now: func() time.Time { return time.Date(2026, 3, 1, 13, 0, 0, 0, time.UTC) }}).Handler()))
	t.Cleanup(server.Close)
	return server.URL
}

func run(t *testing.T, c BridgeConfig, input string) (BridgeResult, error) {
	t.Helper()
	c.Wait = func(context.Context, time.Duration) error { return nil }
	b, err := NewBridge(c)
	require.NoError(t, err)
	return b.Run(t.Context(), strings.NewReader(input))
}

// send runs the bridge on the given input, and fails the test on an error.
func send(t *testing.T, c BridgeConfig, input string) BridgeResult {
	t.Helper()
	result, err := run(t, c, input)
	require.NoError(t, err)
	return result
}

func TestRowsArrive(t *testing.T) {
	k := &bridgeSink{}
	assert.Equal(t, BridgeResult{Sent: 6}, send(t, BridgeConfig{URL: operator(t, k, nil)}, bridgeRows))
	require.Len(t, k.kept, 6)
	memory := k.of(event.TypeMemoryPressure, "")
	assert.Equal(t, event.Signal{Head: event.Head{Type: event.TypeMemoryPressure, Once: true, Namespace: "shop", PodName: "cache-0", ContainerName: "redis", NodeName: "node-1", Timestamp: time.Date(2026, 3, 1, 11, 0, 0, 123456789, time.UTC)}, Source: event.SourcePixie, Values: map[string]float64{"major_faults": 812, "rss_bytes": 1 << 30, "period_seconds": 29.98}}, memory)
	assert.Equal(t, "1", k.of(event.TypeSecurityEvent, "shell_exec").ContainerName, "px prints it as a number")
	assert.Equal(t, map[string]float64{"rx_drops": 41, "tx_drops": 0}, k.of(event.TypeNetworkIssue, "rx_drops").Values)
	assert.Equal(t, map[string]float64{"tcp_retransmits": 3}, k.of(event.TypeNetworkIssue, "tcp_retransmits").Values)
	require.NotNil(t, k.of(event.TypeCPUReported, "").Reported)
	assert.Equal(t, 0.31, k.of(event.TypeCPUReported, "").Reported.Cores)
	require.NotNil(t, k.of(event.TypePodCreation, "").Birth)
	assert.EqualValues(t, 847, k.of(event.TypePodCreation, "").Birth.TotalSyscalls)
}

func TestStoreFailuresAreRetried(t *testing.T) {
	k := &bridgeSink{fail: 3}
	assert.Equal(t, 6, send(t, BridgeConfig{URL: operator(t, k, nil)}, bridgeRows).Sent)
	assert.GreaterOrEqual(t, len(k.kept), 6)
}

func TestResume(t *testing.T) {
	k, path := &bridgeSink{}, filepath.Join(t.TempDir(), "state")
	url := operator(t, k, nil)
	half := strings.Join(strings.SplitAfter(bridgeRows, "\n")[:3], "")
	assert.Equal(t, BridgeResult{Sent: 2}, send(t, BridgeConfig{URL: url, StateFile: path}, half))
	assert.Equal(t, BridgeResult{Sent: 4, Skipped: 2}, send(t, BridgeConfig{URL: url, StateFile: path}, bridgeRows))
	assert.Len(t, k.kept, 6, "each row arrived once")
	// A row that arrives after a newer row about the same pod is not a duplicate.
	assert.Equal(t, BridgeResult{Sent: 1}, send(t, BridgeConfig{URL: url, StateFile: path}, `{"_tableName_":"network_issue","time_":"2026-03-01T11:59:00Z","pod":"shop/cache-0","tcp_retransmits":1}`))

	require.NoError(t, os.WriteFile(path, []byte("{"), 0o600))
	_, err := NewBridge(BridgeConfig{URL: url, StateFile: path})
	assert.ErrorContains(t, err, "delete it to send everything again")
}

func TestInterruptedRunResumes(t *testing.T) {
	k, path := &bridgeSink{}, filepath.Join(t.TempDir(), "state")
	var many strings.Builder
	for i := range 250 {
		line, err := json.Marshal(map[string]any{"_tableName_": "network_issue", "time_": time.Unix(int64(1772366400+i), 0).UTC(), "pod": "shop/p" + string(rune('a'+i%26)), "drops": 1})
		require.NoError(t, err)
		many.Write(append(line, '\n'))
	}
	inner := intake.New(k, intake.Options{Now: func() time.Time { return time.Date(2026, 3, 1, 13, 0, 0, 0, time.UTC) }}).Handler()
	requests := 0
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests++; requests == 2 {
			panic(http.ErrAbortHandler) // the operator crashes during the second batch
		}
		inner.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	result, err := run(t, BridgeConfig{URL: server.URL, StateFile: path, Patience: time.Nanosecond}, many.String())
	require.ErrorContains(t, err, "gave up after")
	assert.Equal(t, 100, result.Sent)
	assert.Equal(t, BridgeResult{Sent: 150, Skipped: 100}, send(t, BridgeConfig{URL: server.URL, StateFile: path}, many.String()))
	assert.Len(t, k.kept, 250)
}

func TestBadRowsDoNotBlockOthers(t *testing.T) {
	k := &bridgeSink{}
	result := send(t, BridgeConfig{URL: operator(t, k, nil)}, `not json
null
{"_tableName_":"network_issue","time_":"2026-03-01T12:00:00Z","pod":"no-namespace","drops":1}
{"_tableName_":"network_issue","time_":"yesterday","pod":"shop/a","drops":1}
{"time_":"2026-03-01T12:00:00Z","pod":"shop/a","drops":1}
{"_tableName_":"http_errors","time_":"2026-03-01T12:00:00Z","pod":"shop/a","drops":1}
{"_tableName_":"network_issue","time_":"2026-03-01T12:00:00Z","pod":"shop/a","drops":1}
{"_tableName_":"network_issue","time_":"2026-03-01T12:00:00Z","pod":"shop/A_","drops":1}
`)
	assert.Equal(t, BridgeResult{Sent: 1, Invalid: 5, Refused: 2}, result)
	assert.Len(t, k.kept, 1)
}

func TestLineFormats(t *testing.T) {
	row := func(pod string) string {
		return `{"_tableName_":"network_issue","time_":"2026-03-01T12:00:00Z","pod":"shop/` + pod + `","drops":1}`
	}
	utf16 := "\xff\xfe" + strings.Join(strings.Split(row("a")+"\r\n"+row("b")+"\r\n", ""), "\x00") + "\x00"
	for name, c := range map[string]struct {
		input string
		want  BridgeResult
		log   string
	}{
		"a byte-order mark":             {"\ufeff" + row("a") + "\n", BridgeResult{Sent: 1}, ""},
		"UTF-16":                        {utf16, BridgeResult{Sent: 2}, ""},
		"no newline at the end":         {row("a") + "\n\n" + row("b"), BridgeResult{Sent: 2}, ""},
		"two rows on a line":            {row("a") + row("b") + "\n" + row("c"), BridgeResult{Sent: 3}, ""},
		"a row and a half":              {row("a") + row("b")[:20] + "\n" + row("c"), BridgeResult{Sent: 2, Invalid: 1}, "line=1"},
		"a line that is too long":       {row("a") + "\n" + strings.Repeat("x", MaxLine+1) + "\n" + row("c"), BridgeResult{Sent: 2, Invalid: 1}, "line=2 err=\"the line is longer than 1048576 bytes\""},
		"the longest line":              {row("a") + strings.Repeat(" ", MaxLine-len(row("a"))-1) + "\n", BridgeResult{Sent: 1}, ""},
		"a last line without a newline": {row("a") + "\n" + strings.Repeat("x", 2*MaxLine), BridgeResult{Sent: 1, Invalid: 1}, "line=2"},
	} {
		t.Run(name, func(t *testing.T) {
			var log bytes.Buffer
			result := send(t, BridgeConfig{URL: operator(t, &bridgeSink{}, nil), Logger: slog.New(slog.NewTextHandler(&log, nil))}, c.input)
			assert.Equal(t, c.want, result, log.String())
			assert.Contains(t, log.String(), c.log)
		})
	}
}

func TestWrongTokenIsFatal(t *testing.T) {
	path := filepath.Join(t.TempDir(), "token")
	require.NoError(t, os.WriteFile(path, []byte("s3cret"), 0o600))
	bearer, err := intake.NewBearer(path)
	require.NoError(t, err)
	k := &bridgeSink{}
	url := operator(t, k, bearer)
	_, err = run(t, BridgeConfig{URL: url, Token: "guess"}, bridgeRows)
	require.ErrorContains(t, err, "401 Unauthorized")
	assert.Equal(t, 6, send(t, BridgeConfig{URL: url, Token: "s3cret"}, bridgeRows).Sent)
}

func TestNew(t *testing.T) {
	for _, url := range []string{"", "localhost:8080", "ftp://x", "http://", "http://a b"} {
		_, err := NewBridge(BridgeConfig{URL: url})
		assert.Error(t, err, url)
	}
}

// FuzzRead checks that every readable line becomes an event in valid JSON.
func FuzzRead(f *testing.F) {
	for line := range strings.SplitSeq(bridgeRows, "\n") {
		f.Add([]byte(line))
	}
	f.Fuzz(func(t *testing.T, line []byte) {
		rows, _ := readRows(line)
		for _, r := range rows {
			require.False(t, r.time.IsZero() && r.key == "")
			_, err := json.Marshal(r.event)
			require.NoError(t, err)
		}
	})
}
