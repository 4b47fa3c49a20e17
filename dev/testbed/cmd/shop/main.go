// Command shop is a small web application that exports a histogram of its response times. It sends
// requests to itself. Each request uses the CPU and then sleeps, as if it waited for a backend.
package main

import (
	"flag"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/shape"
)

func main() {
	work := flag.Duration("work", time.Millisecond, "CPU time of a request")
	backend := flag.Duration("backend", 0, "time for which a request waits without using the CPU")
	every := flag.Duration("every", 500*time.Millisecond, "time between requests")
	flag.Parse()

	duration := prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name: "http_request_duration_seconds", Help: "Response times.", Buckets: []float64{.01, .025, .05, .1, .25, .5, 1},
	}, []string{"code"})
	registry := prometheus.NewRegistry()
	registry.MustRegister(duration)
	mux := http.NewServeMux()
	mux.Handle("/metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	mux.Handle("/", promhttp.InstrumentHandlerDuration(duration, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		shape.Burn(*work)
		time.Sleep(*backend)
		fmt.Fprintln(w, "ok")
	})))
	go func() {
		for range time.Tick(*every) {
			if resp, err := http.Get("http://127.0.0.1:8000/"); err == nil {
				_ = resp.Body.Close()
			}
		}
	}()
	server := http.Server{Addr: ":8000", Handler: mux, ReadHeaderTimeout: time.Second}
	if err := server.ListenAndServe(); err != nil {
		fmt.Fprintln(os.Stderr, "shop:", err)
		os.Exit(1)
	}
}
