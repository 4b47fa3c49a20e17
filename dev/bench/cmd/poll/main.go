package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	polled "github.com/kernel-gossip/kernel-gossip/operator/prometheus"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

func main() {
	address := flag.String("url", "", "the URL of the benchmark's Prometheus API")
	now := flag.Int64("time", 0, "the Unix time of the first poll")
	flag.Parse()

	o := &operator{address: *address, now: time.Unix(*now, 0), findings: map[finding.Container]*v1alpha1.WorkloadWhisper{}}
	if err := o.run(); err != nil {
		log.Fatal(err)
	}
}

// operator has its own clock, and keeps its findings in memory.
type operator struct {
	address  string
	now      time.Time
	findings map[finding.Container]*v1alpha1.WorkloadWhisper
	reports  int // since the last situation
}

func (o *operator) run() error {
	client, err := polled.NewClient(o.address, "")
	if err != nil {
		return err
	}

	poller := o.newPoller(client)
	o.poll(poller)
	if err := o.endSituation("a poll in which all findings begin", max(1, len(o.findings))); err != nil {
		return err
	}

	o.poll(poller)
	return o.endSituation("a poll without changes", 0)
}

func (o *operator) newPoller(client *polled.Client) *polled.Poller {
	return polled.New(polled.Options{
		Client:     client,
		Registerer: prometheus.NewRegistry(),
		Logger:     slog.Default(),
		Now:        func() time.Time { return o.now },
		Alerts:     func(context.Context, []polled.Alert) error { return nil },
		Workloads: func(context.Context) ([]*v1alpha1.WorkloadWhisper, error) {
			return slices.Collect(maps.Values(o.findings)), nil
		},
	})
}

func (o *operator) poll(poller *polled.Poller) {
	poller.Poll(context.Background(), func(c finding.Container) {
		in := verdict.Input{Previous: o.findings[c], Polled: true, Week: poller.Week(c), Now: o.now}
		if next, _ := workload.Next(c.ID(), in, workload.Template{}); next != nil {
			o.findings[c] = next
		}
		o.reports++
	})
	o.now = o.now.Add(time.Minute)
}

// endSituation tells the benchmark what the queries since the last call were for.
func (o *operator) endSituation(name string, wantReports int) error {
	if o.reports != wantReports {
		return fmt.Errorf("%s: the poller reported %d findings instead of %d", name, o.reports, wantReports)
	}
	o.reports = 0

	response, err := http.PostForm(o.address+"/situation", url.Values{"name": {name}})
	if err != nil {
		return err
	}
	return response.Body.Close()
}
