package scenario

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/recording"
)

// RecordEvery is the scrape interval of a recording, as in deploy/prometheus.
const RecordEvery = 15 * time.Second

// recordFor is the length of a recording. It is long enough to check a prediction after a change of
// the CPU limit, and for containers to be older than five minutes.
const recordFor = 390 * time.Second

const (
	frontend  = "frontend"
	allowedIn = "kube-system" // By default, pods in this namespace may create Linux namespaces.
)

// steady returns the pods that run all the time.
func (e *env) steady() []*corev1.Pod {
	pods := []*corev1.Pod{
		// This pod is busy for 0.4 s of every 1.2 s, and is throttled in most of its busy periods.
		pod(frontend, load("app", "400m", "-threads=1", "-busy=400ms", "-idle=800ms")),
		pod("encoder", load("app", "100m", "-threads=1", "-busy=1h")),
		hungry("search", "-stress="+files),
	}
	if e.onGuest() {
		return pods
	}
	net := load("app", "500m", "-network=calm,loss,queue,refuse,flood")
	allow(&net, "NET_ADMIN")
	pods = append(pods, pod("gateway", net))
	for _, m := range securityCases {
		pods = append(pods, pod("sec-"+m.kind, load("app", "200m", "-misbehave="+m.kind, fmt.Sprint("-times=", m.times))))
	}
	return pods
}

// deploy runs three Deployments. The Deployment "checkout" is throttled, except for one replica with
// little load. The Deployment "reports" has a much higher limit than it needs. The limit of the
// Deployment "storefront" delays its requests.
func (e *env) deploy(t *testing.T) {
	checkout := e.deploymentOf("checkout", 3, load("app", "300m", "-threads=1", "-busy=50ms", "-idle=170ms"))
	e.create(t, checkout)
	names, _ := e.runningOf(t, checkout)
	e.order(t, slices.Min(names), "calm")

	c := load("app", "1", "-threads=1", "-busy=10ms", "-idle=90ms")
	c.Resources.Requests[corev1.ResourceCPU] = resource.MustParse("250m")
	reports := e.deploymentOf("reports", 2, c)
	e.create(t, reports)
	e.runningOf(t, reports)

	storefront := e.slowServer()
	e.create(t, storefront)
	e.sendRequests(t, storefront)
}

// record runs pods that together have every problem that the exporter detects. It records the
// metrics for the dashboard tests. On the host node, it also scrapes the operator, and lets pods
// start, fail and terminate during the recording. In the virtual machine, the recording is half as
// long.
func record(t *testing.T, e *env) {
	length, file := recordFor, "recording.promql"
	if e.onGuest() {
		length, file = recordFor/2, "recording-v2.promql"
	} else {
		e.enable(t, "--collector.whatif")
	}
	pods := e.steady()
	e.start(t, pods...)
	if !e.onGuest() {
		e.deploy(t)
		e.in(t, allowedIn).start(t, pod("agent", load("app", "100m", "-misbehave=unshare")))
	}
	kept := &recording.Recording{}
	tick := time.NewTicker(RecordEvery)
	defer tick.Stop()
	n := int(length / RecordEvery)
	for i := range n {
		<-tick.C
		require.NoError(t, kept.Add(e.scrapeAll(t), e.keep))
		if !e.onGuest() {
			e.happen(t, i, n)
		}
	}
	node := &corev1.Node{}
	require.NoError(t, e.API.Get(ctx, client.ObjectKey{Name: e.NodeName}, node))
	f, err := os.Create(filepath.Join(*recordTo, file))
	require.NoError(t, err, "writing the recording")
	err = kept.Write(f, fmt.Sprintf("Scrapes of a real exporter%s on a node with Linux %s, %s.\nWritten by make record. Do not edit.",
		map[bool]string{true: " and of the operator"}[!e.onGuest()], node.Status.NodeInfo.KernelVersion, time.Now().UTC().Format(time.DateOnly)), RecordEvery)
	note(t, "%d scrapes in %s", n, file)
	require.NoError(t, errors.Join(err, f.Close()))
}

// happen changes the host node's pods after the i-th of n scrapes. Every 30 seconds, a new pod
// replaces the previous pod. One in three of these pods fails to start, and one in three has an OOM
// kill. The pods that cause security events repeat them, and the CPU limit of the pod "frontend" is
// raised once.
func (e *env) happen(t T, i, n int) {
	if i == n*9/20 {
		e.kubectl(t, "-n", e.Namespace, "patch", "pod", frontend, "--subresource=resize", "-p",
			`{"spec":{"containers":[{"name":"app","resources":{"limits":{"cpu":"600m"}}}]}}`)
	}
	if i%4 == 1 {
		for _, m := range securityCases {
			e.order(t, "sec-"+m.kind, "burst")
		}
		e.in(t, allowedIn).order(t, "agent", "burst")
	}
	if i%2 != 0 {
		return
	}
	next := pod(fmt.Sprintf("start-%d", i), load("app", "100m", "-calm"))
	switch i / 2 % 3 {
	case 1:
		next.Spec.Containers[0].Command = []string{"/no/such/program"}
	case 2:
		next = hungry(next.Name, "-stress="+hog)
	}
	e.remove(t, e.place(pod(fmt.Sprintf("start-%d", i-2))))
	e.ensure(t, e.place(next))
}

// keep reports whether to record a series. It selects the series about the scenario's pods,
// kernel-gossip's programs and the node.
func (e *env) keep(name string, labels map[string]string) bool {
	if container, ok := labels["container"]; ok {
		return container == "app" && (labels["namespace"] == e.Namespace || labels["namespace"] == allowedIn)
	}
	return name == "up" || strings.HasPrefix(name, "kernel_gossip_") ||
		name == "process_cpu_seconds_total" || name == "process_resident_memory_bytes" || name == "process_start_time_seconds"
}

// scrapeAll scrapes the node's exporter. On the host node, it also scrapes the operator's replicas.
func (e *env) scrapeAll(t T) []recording.Scrape {
	exporter := e.exporter(t, "")
	scrapes := []recording.Scrape{e.native(t, recording.Target{Job: "kernel-gossip-exporter", Instance: e.NodeName}, *exporter, "9955")}
	if e.onGuest() {
		return scrapes
	}
	operators := e.pods(t, System, "kernel-gossip-operator")
	slices.SortFunc(operators, func(a, b corev1.Pod) int { return strings.Compare(a.Name, b.Name) })
	for i, p := range operators {
		scrapes = append(scrapes, e.native(t, recording.Target{Job: "kernel-gossip-operator", Instance: fmt.Sprintf("operator-%d", i+1)}, p, "8080"))
	}
	return scrapes
}

// native scrapes a pod in the protobuf format, as Prometheus does for native histograms.
func (e *env) native(t T, target recording.Target, p corev1.Pod, port string) recording.Scrape {
	format := string(expfmt.NewFormat(expfmt.TypeProtoDelim))
	body, err := e.readMetrics(p, port, expfmt.TypeProtoDelim)
	require.NoError(t, err, "scraping "+p.Name)
	return recording.Scrape{Target: target, Type: format, Body: body}
}
