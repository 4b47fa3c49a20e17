package operator

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
)

// shippedMemory is the operator's memory limit in the chart.
const shippedMemory = 256 << 20

// limitMemory moves a process into a new cgroup with the chart's memory limit, if the machine
// allows creating cgroups.
func limitMemory(t *testing.T, pid int) {
	t.Helper()
	root, file := "/sys/fs/cgroup/memory", "memory.limit_in_bytes" // cgroup v1
	if _, err := os.Stat(root); err != nil {
		root, file = "/sys/fs/cgroup", "memory.max"
	}
	group := filepath.Join(root, fmt.Sprintf("kernel-gossip-memory-%d", os.Getpid()))
	if os.Mkdir(group, 0o755) == nil {
		t.Cleanup(func() {
			assert.Eventually(t, func() bool { return os.Remove(group) == nil }, 10*time.Second, 50*time.Millisecond, "removing %s", group)
		})
		if os.WriteFile(filepath.Join(group, file), []byte(strconv.Itoa(shippedMemory)), 0) == nil {
			require.NoError(t, os.WriteFile(filepath.Join(group, "cgroup.procs"), []byte(strconv.Itoa(pid)), 0))
			t.Logf("limited by %s/%s", group, file)
			return
		}
	}
	t.Log("no memory cgroup can be made here: only the resident memory is looked at")
}

// peak returns the maximum resident memory of the process, in MiB.
func peak(t *testing.T, pid int) int {
	t.Helper()
	content, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	require.NoError(t, err)
	_, after, found := strings.Cut(string(content), "VmHWM:")
	require.True(t, found, "the operator was killed")
	kib, err := strconv.Atoi(strings.Fields(after)[0])
	require.NoError(t, err)
	return kib >> 10
}

func compress(content []byte) []byte {
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	_, _ = z.Write(content) // Writing to a buffer cannot fail.
	_ = z.Close()
	return out.Bytes()
}

const (
	mib              = 1 << 20
	pressureVariable = "KERNEL_GOSSIP_TEST_PRESSURE"
)

// fill repeats a value in an array until the document has 1 MiB.
func fill(before, value, after string) []byte {
	count := (mib - len(before) - len(after)) / (len(value) + 1)
	return []byte(before + strings.TrimSuffix(strings.Repeat(value+",", count), ",") + after)
}

// message returns a gRPC message whose field 1 contains a nested field 1. The nested field repeats
// the given string until it holds n bytes.
func message(repeated string, n int, compressed bool) []byte {
	field := func(content []byte) []byte {
		return append(binary.AppendUvarint([]byte{0x0a}, uint64(len(content))), content...)
	}
	content, flag := field(field([]byte(strings.Repeat(repeated, n/len(repeated))))), byte(0)
	if compressed {
		content, flag = compress(content), 1
	}
	return append(binary.BigEndian.AppendUint32([]byte{flag}, uint32(len(content))), content...)
}

type hostile struct {
	url  string
	gzip bool
	body []byte
}

// worst returns the most expensive requests. Some exceed a limit and are rejected, and the others
// use as much memory as is allowed.
func worst(url, otlpURL string) []hostile {
	export := otlpURL + "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export"
	spaces := bytes.Repeat([]byte(" "), 16*mib)
	return []hostile{
		{url + "/webhook/ebpf", false, fill("[", `{"":0}`, "]")},
		{url + "/webhook/ebpf", false, fill("[", `{"taken as it is":0,"b":1}`, "]")},
		{url + "/webhook/ebpf", false, fill("[", `{}`, "]")[:12<<10]},
		{url + "/webhook/ebpf", true, compress(fill("[", `{"":{}}`, "]"))},
		{url + "/webhook/pixie", false, fill("[", strings.Repeat(`[`, 31)+strings.Repeat(`]`, 31), "]")},
		{url + "/webhook/pixie", false, fill(`{"type":"cpu_throttle","what_if":[`, `"text"`, `]}`)},
		{url + "/webhook/alertmanager", false, fill(`{"version":"4","alerts":[`, `{"labels":{"alertname":"KernelGossipMetricsLie"}}`, `]}`)},
		{url + "/webhook/alertmanager", true, compress(spaces)},
		{url + "/api/v2/alerts", false, bytes.Repeat([]byte(" "), 4*mib)},
		{export, false, message("\x0a\x00", 4*mib-100, false)},
		{export, false, message("\x0a\x00", mib/2, false)},
		{export, false, message("\x0a\x00", 100, false)}, // a small request, which can be repeated quickly
		{export, false, message("\x0a\x02\x12\x00", mib, true)},
		{export, false, message("\x0a\x00", 16*mib, true)},
	}
}

// pressure loads the server until ctx ends. It keeps 64 of the given requests in flight, and holds
// another 64 unfinished requests open. It returns the number of responses by status.
func pressure(ctx context.Context, address string, requests []hostile) map[string]int {
	plain := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}, Timeout: 30 * time.Second}
	h2 := &http.Transport{Protocols: new(http.Protocols)}
	h2.Protocols.SetUnencryptedHTTP2(true)
	grpc := &http.Client{Transport: h2, Timeout: 30 * time.Second}
	var wg sync.WaitGroup
	var mu sync.Mutex
	answers := map[string]int{}
	send := func(h hostile) {
		client, kind := plain, "application/json"
		if strings.HasSuffix(h.url, "/Export") {
			client, kind = grpc, "application/grpc"
		}
		req, err := http.NewRequestWithContext(ctx, http.MethodPost, h.url, bytes.NewReader(h.body))
		if err != nil {
			panic(err)
		}
		req.Header.Set("Content-Type", kind)
		req.Header.Set("Grpc-Encoding", "gzip")
		if h.gzip {
			req.Header.Set("Content-Encoding", "gzip")
		}
		answer := "dropped"
		if resp, err := client.Do(req); err == nil {
			_, _ = io.Copy(io.Discard, resp.Body)
			_ = resp.Body.Close()
			answer = strings.TrimSpace(fmt.Sprint(resp.StatusCode, " ", resp.Header.Get("Grpc-Status")))
		}
		mu.Lock()
		defer mu.Unlock()
		answers[answer]++
	}
	const part = 100 << 10 // large enough that the operator reserves memory for the whole body
	unfinished := fmt.Appendf(nil, "POST /webhook/ebpf HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", mib, bytes.Repeat([]byte(" "), part))
	slow := func() {
		conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
		if err != nil {
			return
		}
		defer conn.Close()
		defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
		_, _ = conn.Write(unfinished)
		_, _ = io.Copy(io.Discard, conn) // Block until the server closes the connection.
	}
	for i := range 64 {
		wg.Go(func() {
			for n := i; ctx.Err() == nil; n++ {
				send(requests[n%len(requests)])
			}
		})
		wg.Go(func() {
			for ctx.Err() == nil {
				slow()
			}
		})
	}
	wg.Wait()
	return answers
}

// sendPressure sends the hostile requests of TestMemoryIsBounded. It runs in a child process, so that
// it does not take CPU time from the ordinary sender.
func sendPressure(address, otlpAddress, length string) {
	duration, err := time.ParseDuration(length)
	if err != nil {
		panic(err)
	}
	requests := worst("http://"+address, "http://"+otlpAddress)
	ctx, cancel := context.WithTimeout(context.Background(), duration)
	defer cancel()
	fmt.Println("sending")
	fmt.Println(pressure(ctx, address, requests))
}

// child starts this test binary again.
func child(t *testing.T, variable string) *exec.Cmd {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), "GOMEMLIMIT=200MiB", variable)
	cmd.Stderr = t.Output()
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	return cmd
}

// The test sends 64 expensive requests and 64 slow requests concurrently. The operator stays below
// the chart's memory limit and still stores ordinary events. Set LENGTH=1m to run the test longer.
func TestMemoryIsBounded(t *testing.T) {
	skipUnlessLoadTestsAreRequested(t)
	if raceDetector {
		t.Skip("the race detector takes several times the memory; make test-servers runs this test without it")
	}
	length := 5 * time.Second
	if given := os.Getenv("LENGTH"); given != "" {
		var err error
		length, err = time.ParseDuration(given)
		require.NoError(t, err)
	}
	dir, address, otlpAddress := t.TempDir(), nettest.ReservedAddress(t), nettest.ReservedAddress(t)
	operator := child(t, operatorVariable+"=--store.directory="+dir+"\n--web.listen-address="+address+"\n--otlp.listen-address="+otlpAddress)
	require.NoError(t, operator.Start())
	limitMemory(t, operator.Process.Pid)
	healthy(t, "http://"+address)

	senders := child(t, fmt.Sprint(pressureVariable, "=", address, " ", otlpAddress, " ", length))
	pipe, err := senders.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, senders.Start())
	require.NoError(t, syscall.Setpriority(syscall.PRIO_PROCESS, senders.Process.Pid, 10))
	output := bufio.NewReader(pipe)
	for line := ""; line != "sending\n"; {
		line, err = output.ReadString('\n')
		require.NoError(t, err)
	}

	client := &http.Client{Timeout: 10 * time.Second}                               // the same timeout as the exporter's
	namespaceOf := func(event int) string { return fmt.Sprint("shop-", event/400) } // stays below the limit per namespace
	stored, retries, longest := 0, 0, time.Duration(0)
	for end := time.Now().Add(length); time.Now().Before(end); stored++ {
		began := time.Now()
		for {
			resp, err := client.Post("http://"+address+"/webhook/ebpf", "application/json", strings.NewReader(throttledEvent(namespaceOf(stored), fmt.Sprintf("web-%d", stored))))
			if err == nil {
				require.NoError(t, resp.Body.Close())
				if resp.StatusCode == http.StatusOK {
					break
				}
				require.Equal(t, http.StatusServiceUnavailable, resp.StatusCode)
			}
			retries++
			require.Less(t, time.Since(began), time.Minute, "an event is not accepted: %v", err)
			time.Sleep(10 * time.Millisecond)
		}
		longest = max(longest, time.Since(began))
		time.Sleep(10 * time.Millisecond)
	}
	answers, err := output.ReadString('\n')
	require.NoError(t, err)
	most := peak(t, operator.Process.Pid)
	t.Logf("in %s: %d ordinary events stored with %d retries, the slowest in %s; at most %d MiB resident; other answers by status: %s",
		length, stored, retries, longest.Round(time.Millisecond), most, answers)
	assert.Less(t, most, shippedMemory>>20)
	assert.Less(t, retries, stored, "ordinary events are rarely rejected")
	kept := whispers(t, dir)
	for i := range stored {
		assert.Contains(t, kept, fmt.Sprintf("%s/web-%d", namespaceOf(i), i))
	}
}
