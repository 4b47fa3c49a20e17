package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/shape"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

const (
	// fixedWorkload gets its recommended limit during the recording.
	fixedWorkload = "storefront"
	jobPod        = "export-0"
	cgroupPrefix  = "/incident-"
)

// pod is a cgroup that stands for a pod with one container. A Job runs a busy loop, and the others run a server.
type pod struct {
	kind, workload, name string
	limitCores           float64
	// From heavyAfter on, every seventh request needs the CPU time heavyWork.
	heavyWork, heavyAfter time.Duration

	group *throttled.Group
}

func listPods() []*pod {
	const ms = time.Millisecond
	return []*pod{
		{kind: "Deployment", workload: "checkout", name: "checkout-0", limitCores: 0.2, heavyWork: 70 * ms, heavyAfter: 10 * time.Minute},
		{kind: "Deployment", workload: "checkout", name: "checkout-1", limitCores: 0.2, heavyWork: 2 * ms},
		{kind: "Deployment", workload: "search", name: "search-0", limitCores: 0.1, heavyWork: 20 * ms, heavyAfter: 4 * time.Minute},
		{kind: "Deployment", workload: fixedWorkload, name: "storefront-0", limitCores: 0.15, heavyWork: 45 * ms},
		{kind: "Deployment", workload: fixedWorkload, name: "storefront-1", limitCores: 0.15, heavyWork: 22 * ms},
		{kind: "Deployment", workload: "reports", name: "reports-0", limitCores: 1, heavyWork: 5 * ms},
		{kind: "Job", workload: "export", name: jobPod, limitCores: 0.02},
	}
}

func quotaOf(cores float64) time.Duration {
	return time.Duration(cores * float64(throttled.Period)).Round(time.Microsecond)
}

func (p *pod) start(ctx context.Context) (err error) {
	var command []string
	if p.kind != "Job" {
		address, err := program.FreeAddress()
		if err != nil {
			return err
		}
		command = []string{os.Args[0], "-serve=" + address}
		go p.sendRequests(ctx, address)
	}

	p.group, err = throttled.New(cgroupPrefix+p.name, quotaOf(p.limitCores), command...)
	if err != nil {
		return err
	}
	return errors.Join(p.group.Prefer(), p.group.Work())
}

func (p *pod) stop() error {
	if p.group == nil {
		return nil
	}
	return p.group.Close()
}

// sendRequests sends about five requests per second. Without a pod's spec, the rules count two of them as health
// checks. The pauses vary, so that requests meet all parts of a CPU period.
func (p *pod) sendRequests(ctx context.Context, address string) {
	began := time.Now()
	for i := 0; ctx.Err() == nil; i++ {
		next := time.After(150*time.Millisecond + rand.N(100*time.Millisecond))
		work := 300 * time.Microsecond
		if i%7 == 0 && time.Since(began) > p.heavyAfter {
			work = p.heavyWork
		}

		_, _ = program.Get(ctx, "http://"+address+"/"+work.String()) // This fails until the server listens.
		<-next
	}
}

// serve answers each request after using the CPU time that its path gives.
func serve(address string) error {
	handler := func(w http.ResponseWriter, r *http.Request) {
		work, err := time.ParseDuration(r.URL.Path[1:])
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		shape.Burn(work)
	}

	server := &http.Server{Addr: address, Handler: http.HandlerFunc(handler), ReadHeaderTimeout: time.Minute}
	return server.ListenAndServe()
}

// applyRecommendation resizes the replicas of fixedWorkload to the highest limit that the exporter recommends for them.
func applyRecommendation(ctx context.Context, url string, pods []*pod) error {
	metrics, err := program.Scrape(ctx, url)
	if err != nil {
		return err
	}

	replicas := slices.DeleteFunc(slices.Clone(pods), func(p *pod) bool { return p.workload != fixedWorkload })
	var cores float64
	for _, p := range replicas {
		series := metrics.Find("kernel_gossip_cpu_recommended_limit_cores", "container", p.group.Path())
		if series == nil {
			return fmt.Errorf("the exporter recommends no limit for %s", p.name)
		}
		cores = max(cores, program.Value(series))
	}

	for _, p := range replicas {
		err = errors.Join(err, p.group.Limit(quotaOf(cores)))
	}
	return err
}
