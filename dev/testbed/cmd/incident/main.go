// Command incident records the metrics of harmed, harmless and fixed workloads for the dashboards' tests
// and pictures. It needs root, but no cluster.
//
// The exporter measures real processes in cgroups with CPU limits. Only Kubernetes is modeled: this command
// gives the cgroups the names of pods and workloads, and the exporter emulates the reported usage.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/recording"
)

const (
	scrapeInterval = 15 * time.Second
	fixAt          = 14 * time.Minute
	length         = 24 * time.Minute
)

const header = `Scrapes of a real exporter with the production profile, which measured real processes in cgroups.
There was no cluster. The names of pods and workloads are assigned, and the reported usage is emulated.
Written by make record-incident. Do not edit.`

func main() {
	exporter := flag.String("exporter", "bin/kernel-gossip-exporter", "the exporter's binary")
	output := flag.String("output", "dashboards/testdata/incident/recording.promql", "the file to write")
	address := flag.String("serve", "", "run one of the servers at this address instead")
	flag.Parse()

	program.Main("incident", func(ctx context.Context) error {
		if *address != "" {
			return serve(*address)
		}
		return run(ctx, *exporter, *output)
	})
}

func run(ctx context.Context, binary, output string) (err error) {
	exporter, err := program.Start(ctx, binary, "--profile=production", "--kubernetes=off", "--no-collector.birth")
	if err != nil {
		return err
	}
	defer exporter.Stop()

	ctx, stopClients := context.WithCancel(ctx)
	pods := listPods()
	defer func() {
		stopClients()
		for _, p := range pods {
			err = errors.Join(err, p.stop())
		}
	}()
	for _, p := range pods {
		if err := p.start(ctx); err != nil {
			return fmt.Errorf("starting %s: %w", p.name, err)
		}
	}

	recorded, err := record(ctx, exporter.URL+"/metrics", pods)
	if err != nil {
		return err
	}

	file, err := os.Create(output)
	if err != nil {
		return err
	}
	return errors.Join(recorded.Write(file, header, scrapeInterval), file.Close())
}

func record(ctx context.Context, url string, pods []*pod) (*recording.Recording, error) {
	recorded := &recording.Recording{}
	tick := time.NewTicker(scrapeInterval)
	defer tick.Stop()

	for elapsed := time.Duration(0); elapsed <= length; elapsed += scrapeInterval {
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-tick.C:
		}

		scrape, err := scrapeAsPods(ctx, url, pods)
		if err != nil {
			return nil, err
		}
		if err := recorded.Add([]recording.Scrape{scrape}, keepsSeries); err != nil {
			return nil, err
		}

		if elapsed == fixAt {
			if err := applyRecommendation(ctx, url, pods); err != nil {
				return nil, err
			}
		}
	}

	return recorded, nil
}
