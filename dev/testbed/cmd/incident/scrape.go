package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/recording"
)

const namespace = "shop"

// scrapeAsPods scrapes the exporter with native histograms, and names the pods' cgroups as in a cluster.
func scrapeAsPods(ctx context.Context, url string, pods []*pod) (recording.Scrape, error) {
	format := expfmt.NewFormat(expfmt.TypeProtoDelim)
	scrape := recording.Scrape{Target: recording.Target{Job: "kernel-gossip-exporter", Instance: "node-1"}, Type: string(format)}

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return scrape, err
	}
	request.Header.Set("Accept", string(format))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return scrape, err
	}
	defer response.Body.Close()

	var body bytes.Buffer
	decoder := expfmt.NewDecoder(response.Body, format)
	encoder := expfmt.NewEncoder(&body, format)
	for {
		var family dto.MetricFamily
		err := decoder.Decode(&family)
		if errors.Is(err, io.EOF) {
			scrape.Body = body.Bytes()
			return scrape, nil
		}
		if err != nil {
			return scrape, fmt.Errorf("reading %s: %w", url, err)
		}

		for _, series := range family.GetMetric() {
			assignNames(series, pods)
		}
		if err := encoder.Encode(&family); err != nil {
			return scrape, err
		}
	}
}

// assignNames fills in the labels that the exporter leaves empty outside Kubernetes.
func assignNames(series *dto.Metric, pods []*pod) {
	path := program.Labels(series)["container"]
	i := slices.IndexFunc(pods, func(p *pod) bool { return p.group.Path() == path })
	if i < 0 {
		return
	}

	p := pods[i]
	names := map[string]string{"namespace": namespace, "pod": p.name, "container": "app", "workload": p.workload, "workload_kind": p.kind}
	for _, label := range series.GetLabel() {
		if name, ok := names[label.GetName()]; ok {
			label.Value = &name
		}
	}
}

// keepsSeries selects the series of the pods, and those that show that the exporter runs.
func keepsSeries(name string, labels map[string]string) bool {
	neighbor := labels["by_container"]
	namesUnrelatedCgroup := strings.HasPrefix(neighbor, "/") && !strings.HasPrefix(neighbor, cgroupPrefix)
	// In a cluster, the exporter knows that a pod is batch work, and reports no queue time for it.
	isQueueOfJob := name == "kernel_gossip_cpu_throttle_queue_seconds" && labels["pod"] == jobPod
	if namesUnrelatedCgroup || isQueueOfJob {
		return false
	}

	aboutExporter := []string{"up", "kernel_gossip_exporter_build_info", "kernel_gossip_exporter_last_sample_timestamp_seconds", "kernel_gossip_node_cpus"}
	return labels["namespace"] == namespace || slices.Contains(aboutExporter, name)
}
