// Package loads tests that the exporter does no harm. Each test is a load under which a BPF program
// could hang a CPU, a node or its containers, or under which a kernel could cause false findings.
// `make kernels` runs the tests in virtual machines whose kernels panic at the first warning, stall or
// hung task. On any other machine, the tests are skipped.
package loads

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/cilium/ebpf/rlimit"
	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

// role is the environment variable that makes this binary act as a test's child process.
const role = "LOADS_ROLE"

func TestMain(m *testing.M) {
	err := rlimit.RemoveMemlock() // Container runtimes remove this limit too. Before Linux 5.11, it restricts BPF maps.
	switch os.Getenv(role) {
	case "exporter": // Keep only the chart's capabilities, and execute the exporter.
		if err == nil {
			err = program.KeepCapabilities(unix.CAP_BPF, unix.CAP_PERFMON)
		}
		if err == nil {
			err = unix.Exec(os.Args[1], os.Args[1:], os.Environ())
		}
		fmt.Fprintln(os.Stderr, "executing the exporter:", err)
		os.Exit(1)
	case "bursts":
		fmt.Println(bursts(os.Args[1:]))
	case "pool":
		runPool(os.Args[1])
	case "server":
		serveWork(os.Args[1])
	case "hog":
		hogCPU()
	case "keepalives":
		keepConnectionsAlive()
	case "":
		if bootSetting("load") == "" {
			fmt.Println("skipped: these loads are for the guests of make kernels")
			return
		}
		go func() {
			for { // Print a heartbeat, because the runner treats a silent machine as hung.
				time.Sleep(2 * time.Second)
				fmt.Println("alive:", memory())
			}
		}()
		os.Exit(m.Run())
	}
}

// memory describes how much memory is free, and how many pages kswapd has scanned.
func memory() string {
	var found []string
	for _, file := range []string{"/proc/meminfo", "/proc/vmstat"} {
		text, err := os.ReadFile(file)
		if err != nil {
			return err.Error()
		}
		for line := range strings.Lines(string(text)) {
			for _, name := range []string{"MemFree:", "Buffers:", "pgscan_kswapd "} {
				if strings.HasPrefix(line, name) {
					found = append(found, strings.Join(strings.Fields(line), " "))
				}
			}
		}
	}
	return strings.Join(found, ", ")
}

// bootSetting returns a setting that the runner passed on the kernel command line as kg.NAME=VALUE.
func bootSetting(name string) string {
	line, _ := os.ReadFile("/proc/cmdline")
	for word := range strings.FieldsSeq(string(line)) {
		if value, ok := strings.CutPrefix(word, "kg."+name+"="); ok {
			return value
		}
	}
	return ""
}

// length returns the duration of a load, which is shorter with -short.
func length() time.Duration {
	if testing.Short() {
		return 15 * time.Second
	}
	return time.Minute
}

// report prints a measurement for the table of results.
func report(format string, args ...any) { fmt.Printf("LOAD "+format+"\n", args...) }
