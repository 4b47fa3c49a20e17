package main

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

// usage is the resource usage that the kernel charges to a cgroup.
type usage struct {
	CPU       time.Duration
	Anonymous int64 // bytes of anonymous memory
	File      int64 // bytes of page cache, mostly for the program's binary
	Charged   int64 // total bytes, including kernel memory such as BPF maps
}

// Kernel returns the bytes that the kernel allocated for the cgroup.
func (u usage) Kernel() int64 { return u.Charged - u.Anonymous - u.File }

// usageOf reads a cgroup's usage.
func usageOf(g *throttled.Group) (u usage, err error) {
	for _, dir := range g.Dirs() {
		if used, err := throttled.CPUTime(dir); err == nil {
			u.CPU = max(u.CPU, used) // On v1, only one of the directories has the CPU time.
		}
		for _, file := range []string{"memory.usage_in_bytes", "memory.current"} {
			if b, err := os.ReadFile(filepath.Join(dir, file)); err == nil {
				if u.Charged, err = strconv.ParseInt(strings.TrimSpace(string(b)), 10, 64); err != nil {
					return u, fmt.Errorf("%s: %w", dir, err)
				}
			}
		}
		if stat, err := throttled.Fields(filepath.Join(dir, "memory.stat")); err == nil {
			// cgroup v2 and v1 use different names.
			u.Anonymous, u.File = int64(stat["anon"]+stat["rss"]), int64(stat["file"]+stat["cache"])
		}
	}
	return u, nil
}

// copyProgram copies a program to dir, and drops the copy from the page cache. The kernel then
// charges the file's pages to the cgroup that runs the copy.
func copyProgram(path, dir string) (string, error) {
	from, err := exec.LookPath(path)
	if err != nil {
		return "", err
	}
	to := filepath.Join(dir, filepath.Base(from))
	const script = `cp "$1" "$2" && dd of="$2" oflag=nocache conv=notrunc,fsync count=0 status=none`
	return to, program.Run(exec.Command("sh", "-c", script, "sh", from, to))
}

// scrape is the result of one scrape.
type scrape struct {
	At     time.Time     // when the scrape ended
	CPU    time.Duration // the CPU time of the program until then
	Took   time.Duration
	Bytes  int // the size of the uncompressed text
	Series int
	Values map[string]float64 // for each metric, the sum of its series
}

// scrapeTimeout is much longer than Prometheus' default of 10 s, because a slow scrape is a result
// too.
const scrapeTimeout = time.Minute

// scrape requests compressed metrics, as Prometheus does. The measured time excludes decompressing
// and parsing.
func (r *rival) scrape(ctx context.Context) (scrape, error) {
	ctx, cancel := context.WithTimeout(ctx, scrapeTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, r.url, nil)
	if err != nil {
		return scrape{}, err
	}
	req.Header.Set("Accept", "text/plain;version=0.0.4")
	req.Header.Set("Accept-Encoding", "gzip")
	req.Header.Set("Authorization", "Bearer benchmark")
	began := time.Now()
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return scrape{}, fmt.Errorf("scraping %s: %w", r.name, err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	s := scrape{At: time.Now(), Took: time.Since(began)}
	if err != nil {
		return s, fmt.Errorf("scraping %s: %w", r.name, err)
	}
	used, err := usageOf(r.group)
	if err != nil {
		return s, err
	}
	s.CPU = used.CPU
	if resp.StatusCode != http.StatusOK {
		return s, fmt.Errorf("scraping %s: %s", r.name, resp.Status)
	}
	if resp.Header.Get("Content-Encoding") == "gzip" {
		z, err := gzip.NewReader(bytes.NewReader(body))
		if err != nil {
			return s, fmt.Errorf("unpacking metrics of %s: %w", r.name, err)
		}
		if body, err = io.ReadAll(z); err != nil {
			return s, fmt.Errorf("unpacking metrics of %s: %w", r.name, err)
		}
	}
	s.Bytes = len(body)
	metrics, err := program.Parse(body)
	if err != nil {
		return s, fmt.Errorf("%s: %w", r.name, err)
	}
	s.Values = metrics.Sums()
	for line := range bytes.Lines(body) {
		if !bytes.HasPrefix(line, []byte("#")) {
			s.Series++
		}
	}
	return s, nil
}

// result holds the measurements of one program in one phase.
type result struct {
	Name, Phase string
	Cores       float64
	Probes      float64 // cores that BPF programs used in the context of other processes
	Usage       usage   // the mean memory at the end of the phase
	Growth      int64   // the bytes that the exporter's records would still gain
	Peak        int64   // the most bytes that were charged
	Scrape      scrape  // the scrape with the median duration
}

func (r result) fullMiB() float64 { return mib(r.Usage.Charged + r.Growth) }

// median returns the scrape with the median duration.
func median(scrapes []scrape) scrape {
	slices.SortFunc(scrapes, func(a, b scrape) int { return cmp.Compare(a.Took, b.Took) })
	return scrapes[len(scrapes)/2]
}

func table(results []result) string {
	var b strings.Builder
	b.WriteString("| load | | CPU, % of a core | charged to its cgroup, MiB | anonymous + files + kernel | peak, MiB | scrape, ms | series | kB | with full records, MiB |\n" +
		"|---|---|---|---|---|---|---|---|---|---|\n")
	var exporter result
	for _, r := range results {
		fmt.Fprintf(&b, "| %s | %s | %.2f%s | %.1f | %.1f + %.1f + %.1f | %.1f | %.1f | %d | %.0f | %.1f |\n", r.Phase, r.Name,
			100*r.Cores, probes(r.Probes), mib(r.Usage.Charged), mib(r.Usage.Anonymous), mib(r.Usage.File), mib(r.Usage.Kernel()), mib(r.Peak),
			float64(r.Scrape.Took.Microseconds())/1000, r.Scrape.Series, float64(r.Scrape.Bytes)/1000, r.fullMiB())

		switch r.Name {
		case exporterName:
			exporter = r
		case cAdvisorName:
			fmt.Fprintf(&b, "| %s | **ratio to cAdvisor** | **%.2f** | **%.2f** | | **%.2f** | | | | **%.2f** |\n", r.Phase,
				(exporter.Cores+exporter.Probes)/r.Cores, mib(exporter.Usage.Charged)/mib(r.Usage.Charged), mib(exporter.Peak)/mib(r.Peak),
				exporter.fullMiB()/r.fullMiB())
		}
	}
	return b.String()
}

func probes(cores float64) string {
	if cores == 0 {
		return ""
	}
	return fmt.Sprintf(", and %.2f in its probes", 100*cores)
}

func mib(bytes int64) float64 { return float64(bytes) / (1 << 20) }
