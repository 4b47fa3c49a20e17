// Package sample is the workload of the demo, `make try` and the tutorial: an HTTP server that looks
// healthy on average and is slow, and a client that measures the server.
//
// A burst of requests needs 900 ms of CPU time. At the limit of 250m, that takes 36 throttled periods,
// and the requests queue. Over 15 seconds, which is two bursts, the server uses half of its limit.
package sample

import (
	"crypto/sha256"
	"fmt"
	"net"
	"net/http"
	"runtime"
	"time"

	"golang.org/x/net/netutil"
	"golang.org/x/sys/unix"
)

const (
	// LimitCores is the CPU limit at which the server is slow.
	LimitCores = 0.25
	// RequestCost is measured in CPU time, so that the sample behaves the same on fast and slow machines.
	RequestCost = 45 * time.Millisecond
)

// Serve handles one request at a time, in the order of arrival. It needs a process of its own.
func Serve(address string) error {
	runtime.GOMAXPROCS(1)

	listener, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}

	server := &http.Server{Handler: http.HandlerFunc(respond), ReadHeaderTimeout: requestTimeout}
	server.SetKeepAlivesEnabled(false) // An idle connection would block all others.
	return server.Serve(netutil.LimitListener(listener, 1))
}

func respond(w http.ResponseWriter, r *http.Request) {
	const hashesPerCheck = 2000 // Reading the CPU time is a system call.

	sum := sha256.Sum256([]byte(r.URL.Path))
	for done := cpuTime() + RequestCost; cpuTime() < done; {
		for range hashesPerCheck {
			sum = sha256.Sum256(sum[:])
		}
	}

	fmt.Fprintf(w, "%x\n", sum)
}

func cpuTime() time.Duration {
	var used unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_PROCESS_CPUTIME_ID, &used) // fails only for an unknown clock
	return time.Duration(used.Nano())
}
