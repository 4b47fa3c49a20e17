package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

const (
	// warmUp is how long the load runs before each sample. In this time, the load recovers from
	// the switch.
	warmUp = 30 * time.Millisecond
	// All samples have the same length, because taking a sample costs the load a fixed time.
	sampleLength = 50 * time.Millisecond
)

// load is a client process. It is suspended while other loads are measured.
type load struct {
	name           string
	server, client int // process IDs
	// counter is a TCP counter of the server's namespace that is proportional to the requests.
	counter string

	serverGroup *throttled.Group
	throttled   bool
}

// limitServer gives the server a CPU limit that it can't reach, or half a CPU if the load is throttled.
// The period is then short, so that each sample holds five periods.
func (l *load) limitServer() error {
	quota := 4 * throttled.Period
	period := throttled.Period
	if l.throttled {
		period = sampleLength / 5
		quota = period / 2
	}

	write := func(file, text string) error {
		return os.WriteFile(filepath.Join(l.serverGroup.Dirs()[0], file), []byte(text), 0o644)
	}
	if throttled.Version() == 2 {
		return write("cpu.max", fmt.Sprint(quota.Microseconds(), period.Microseconds()))
	}
	return errors.Join(write("cpu.cfs_period_us", fmt.Sprint(period.Microseconds())), write("cpu.cfs_quota_us", fmt.Sprint(quota.Microseconds())))
}

// throughput is the increase of a load's counter in some samples.
type throughput struct {
	count float64
	took  time.Duration
}

func (t throughput) rate() float64 { return t.count / t.took.Seconds() }

// sample measures the load, and adds the result to a sum.
func (l *load) sample(sum *throughput) error {
	time.Sleep(warmUp)
	first, err := tcpCounter(l.server, l.counter)
	if err != nil {
		return err
	}
	began := time.Now()
	time.Sleep(sampleLength)
	last, err := tcpCounter(l.server, l.counter)
	sum.count += last - first
	sum.took += time.Since(began)
	return err
}

// tcpCounter returns a TCP counter of a process's network namespace.
func tcpCounter(pid int, name string) (float64, error) {
	file := fmt.Sprintf("/proc/%d/net/snmp", pid)
	text, err := os.ReadFile(file)
	if err != nil {
		return 0, err
	}
	column := -1
	for line := range strings.Lines(string(text)) {
		switch words := strings.Fields(line); {
		case !strings.HasPrefix(line, "Tcp:"):
		case column < 0:
			column = slices.Index(words, name)
		default:
			return strconv.ParseFloat(words[column], 64)
		}
	}
	return 0, fmt.Errorf("%s has no %s", file, name)
}
