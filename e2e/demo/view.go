package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/e2e/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

const (
	alertName = "KernelGossipMetricsLie"
	rowEvery  = 10 * time.Second
	// requestTimeout limits each request to a server.
	requestTimeout = 2 * time.Second
)

// view queries the servers and prints what they report.
type view struct {
	*servers
	src    source
	tape   *recording // nil in a real run
	out    *screen
	began  time.Time
	record *recorder // may be nil
	output string    // directory for the YAML files

	metrics program.Metrics
	alert   alert
	whisper []byte
}

func (v *view) since() time.Duration { return time.Since(v.began) }

// watch prints the average usage and the throttling until the alert fires and the KernelWhisper exists.
func (v *view) watch(ctx context.Context) error {
	v.out.columns()
	lastRow := time.Duration(0)
	for !v.complete() {
		if err := sleep(ctx, time.Second); err != nil {
			return err
		}
		if err := v.dead(); err != nil {
			return err
		}
		_ = v.scrape(ctx) // The next scrape may succeed.
		if v.record != nil {
			if n, ok := v.syscalls(); ok {
				v.record.syscalls.Store(int64(n))
			}
		}
		if err := v.readWhisper(); err != nil {
			return err
		}
		before := v.alert.state
		v.alert = v.fetchAlert(ctx)
		if v.metrics != nil && (v.since()-lastRow >= rowEvery || v.alert.state != before || v.complete()) {
			lastRow = v.since()
			v.printRow()
		}
		if v.since() > findingTimeout {
			return v.timedOut()
		}
		v.out.wait(v.since(), v.missing())
	}
	return nil
}

// complete reports whether the KernelWhisper is complete and the alert fires.
func (v *view) complete() bool { return v.missing() == "" }

// missing describes what the demo is still waiting for.
func (v *view) missing() string {
	var what []string
	if _, ok := v.reported(); !ok {
		what = append(what, "the first 15 s average")
	}
	if v.prometheus != "" && v.alert.state != firing {
		what = append(what, "the alert")
	}
	// The KernelWhisper is complete once it has both the reported usage and the throttling.
	if !bytes.Contains(v.whisper, []byte("Metrics show")) {
		what = append(what, "the complete KernelWhisper")
	}
	return strings.Join(what, ", ")
}

// timedOut returns an error unless a KernelWhisper exists.
func (v *view) timedOut() error {
	if v.whisper == nil {
		ratio, _ := v.find("kernel_gossip_cpu_throttle_ratio")
		return fmt.Errorf("no KernelWhisper after %s: the workload was throttled in %.0f%% of periods; run kernel-gossip-exporter doctor to see what this machine can measure",
			findingTimeout, 100*ratio)
	}
	v.out.note("Gave up after %s of waiting for %s.", findingTimeout, v.missing())
	return nil
}

func (v *view) printRow() {
	reported, kernel, syscalls := "not yet", "not yet", ""
	if share, ok := v.reported(); ok {
		reported = fmt.Sprintf("%s %2.0f%% of the limit", bar(share), 100*share)
	}
	throttled, ok := v.find("kernel_gossip_cpu_throttled_periods_total")
	if periods, _ := v.find("kernel_gossip_cpu_periods_total"); ok && periods > 0 {
		ratio := throttled / periods
		kernel = fmt.Sprintf("%s throttled in %.0f of %.0f: %2.0f%%", bar(ratio), throttled, periods, 100*ratio)
	}
	if n, ok := v.syscalls(); ok {
		syscalls = humanize.Comma(int64(n))
	}
	v.out.row(v.since(), reported, kernel, syscalls, v.alert.String())
}

// reported returns the CPU usage that `kubectl top` would show, as a share of the limit.
func (v *view) reported() (share float64, ok bool) {
	cores, ok := v.find("kernel_gossip_cpu_reported_cores")
	limit, limited := v.find("kernel_gossip_cpu_limit_cores")
	return cores / limit, ok && limited && limit > 0
}

// syscalls returns the number of the workload's getppid calls. In a replay, the number comes from
// the recording.
func (v *view) syscalls() (float64, bool) {
	if v.tape != nil {
		n := v.tape.syscallsAt(v.since())
		return n, n > 0
	}
	return v.find("kernel_gossip_syscalls_total", "syscall", "getppid")
}

func (v *view) readWhisper() error {
	found, err := filepath.Glob(filepath.Join(v.dir, "whispers/*/kernelwhispers/*-kw.yaml"))
	if err != nil {
		return err
	}
	for _, f := range found {
		b, err := os.ReadFile(f)
		if err != nil {
			return fmt.Errorf("read the KernelWhisper: %w", err)
		}
		if !bytes.Contains(b, []byte("podName: "+strings.TrimPrefix(v.src.Path(), "/")+"\n")) {
			continue // The finding is about another throttled cgroup on this machine.
		}
		if v.whisper == nil {
			v.out.event(v.since(), "The operator created the KernelWhisper "+strings.TrimSuffix(filepath.Base(f), ".yaml")+".")
		}
		v.whisper = b
	}
	return nil
}

// summarize prints the average, the throttling, and what the alert and the KernelWhisper say about them.
func (v *view) summarize(ctx context.Context) error {
	out := v.out
	out.heading("The problem")
	if share, ok := v.reported(); ok {
		cores, _ := v.find("kernel_gossip_cpu_reported_cores")
		limit, _ := v.find("kernel_gossip_cpu_limit_cores")
		verdict := "looks healthy"
		if share >= 0.8 {
			verdict = "looks busy"
		}
		out.pair("average usage", fmt.Sprintf("%.0fm of %.0fm, or %.0f%% of the limit, which %s", 1000*cores, 1000*limit, 100*share, verdict))
	}
	if ratio, ok := v.find("kernel_gossip_cpu_throttle_ratio"); ok {
		out.pair("throttling", fmt.Sprintf("%.0f%% of CPU periods", 100*ratio))
	}
	out.pair("cross-check", v.check(ctx))
	if v.alert.state != "" {
		out.pair("alert", fmt.Sprintf("%s is %s: %s", alertName, v.alert.state, v.alert.summary))
	}
	var whisper v1alpha1.KernelWhisper
	if err := yaml.Unmarshal(v.whisper, &whisper); err != nil {
		return fmt.Errorf("parse the KernelWhisper: %w", err)
	}
	label := "KernelWhisper"
	for _, insight := range whisper.Spec.Insights {
		out.pair(label, insight)
		label = ""
	}
	return nil
}

// save copies an object out of the temporary directory and prints the path of the copy.
func (v *view) save(kind string, content []byte) {
	path := filepath.Join(v.output, "demo-"+strings.ToLower(kind)+".yaml")
	_ = os.Remove(path) // an earlier run may have created the file as root
	if err := os.WriteFile(path, content, 0o644); err != nil {
		v.out.note("Failed to save the %s: %v. Choose another directory with -output.", kind, err)
		return
	}
	v.out.pair(kind, path)
}

// check compares the exporter's counter with cpu.stat. The workload keeps running, so cpu.stat is read
// both before and after the scrape.
func (v *view) check(ctx context.Context) string {
	before, err := v.src.Stat()
	if err != nil {
		return fmt.Sprintf("failed to read cpu.stat: %v", err)
	}
	// The exporter samples once per second, so after two seconds its counter is newer than the
	// first reading of cpu.stat.
	if sleep(ctx, 2*time.Second) != nil {
		return "skipped because the demo was interrupted"
	}
	if err := v.scrape(ctx); err != nil {
		return fmt.Sprintf("failed to scrape the exporter: %v", err)
	}
	after, err := v.src.Stat()
	if err != nil {
		return fmt.Sprintf("failed to read cpu.stat: %v", err)
	}
	served, ok := v.find("kernel_gossip_cpu_throttled_periods_total")
	if !ok {
		return "skipped because the exporter has no current sample; the machine may be overloaded"
	}
	verdict := "agreed"
	if served < float64(before.Throttled) || served > float64(after.Throttled) {
		verdict = "WRONG, the exporter's count must lie between the two"
	}
	return fmt.Sprintf("the exporter counts %.0f throttled periods, cpu.stat %d just before and %d just after: %s", served, before.Throttled, after.Throttled, verdict)
}

const firing = "firing"

// alert is the alert about the workload. Its state is empty if there is no alert.
type alert struct{ state, summary string }

func (a alert) String() string {
	if a.state == "" {
		return ""
	}
	return strings.Replace(a.state, firing, "FIRING", 1) + " " + strings.TrimPrefix(alertName, "KernelGossip")
}

// fetchAlert gets the alert about the workload from Prometheus.
func (v *view) fetchAlert(ctx context.Context) (found alert) {
	if v.prometheus == "" {
		return found
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var response struct {
		Data struct {
			Alerts []struct {
				State               string
				Labels, Annotations map[string]string
			}
		}
	}
	body, err := program.Get(ctx, "http://"+v.prometheus+"/api/v1/alerts")
	if err != nil || json.Unmarshal(body, &response) != nil {
		return found
	}
	for _, a := range response.Data.Alerts {
		if a.Labels["container"] == v.src.Path() && a.Labels["alertname"] == alertName {
			found = alert{a.State, a.Annotations["summary"]}
		}
	}
	return found
}

// scrape updates the metrics. After an error, the previous values remain.
func (v *view) scrape(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	metrics, err := program.Scrape(ctx, "http://"+v.exporter+"/metrics")
	if err == nil {
		v.metrics = metrics
	}
	return err
}

// find returns the workload's value of a metric. The argument labels holds the names and values of
// additional labels.
func (v *view) find(metric string, labels ...string) (float64, bool) {
	m := v.metrics.Find(metric, append(labels, "container", v.src.Path())...)
	return program.Value(m), m != nil
}

// printMissingProbes prints the probes that this kernel does not support.
func printMissingProbes(ctx context.Context, bin string, out *screen) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	b, err := exec.CommandContext(ctx, filepath.Join(bin, "kernel-gossip-exporter"), "--kubernetes=off", "doctor", "--json").Output()
	var findings []struct {
		What     string
		OK, Note bool
	}
	if err == nil {
		err = json.Unmarshal(b, &findings)
	}
	if err != nil {
		out.note("Failed to run doctor, so unsupported probes are not listed: %v", err)
		return
	}
	var missing []string
	for _, f := range findings {
		attached := f.OK && !f.Note
		if probe, ok := strings.CutPrefix(f.What, "probe "); ok && !attached {
			missing = append(missing, probe)
		}
	}
	if missing != nil {
		out.note("These probes are unavailable here: %s. Run kernel-gossip-exporter doctor to see why.", strings.Join(missing, ", "))
	}
}
