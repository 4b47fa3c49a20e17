// Package victoria runs VictoriaMetrics and vmalert for tests.
package victoria

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/golang/snappy"
	"github.com/prometheus/prometheus/model/value"
	"github.com/prometheus/prometheus/prompb"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/kernels"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

// suite is the Debian release with VictoriaMetrics 1.112. The version in Debian 12 does not check
// the names of functions in rules.
const suite = "trixie"

// Programs returns the directory with victoria-metrics and vmalert. That is $VICTORIAMETRICS_BIN if
// it is set. Otherwise, Programs unpacks Debian's package into the user's cache without installing
// it.
func Programs(ctx context.Context) (string, error) {
	if dir := os.Getenv("VICTORIAMETRICS_BIN"); dir != "" {
		return dir, nil
	}

	lock, err := lockDownload()
	if err != nil {
		return "", fmt.Errorf("locking the download of VictoriaMetrics: %w", err)
	}
	defer lock.Close()

	cache, err := kernels.SuiteCache(ctx, suite, os.Stderr)
	if err != nil {
		return "", fmt.Errorf("fetching VictoriaMetrics (or set VICTORIAMETRICS_BIN): %w", err)
	}
	dir, err := cache.Unpacked(ctx, "victoria-metrics")
	return filepath.Join(dir, "usr", "bin"), err
}

// lockDownload makes the tests of other packages wait until the file is closed, because they share apt's directory.
func lockDownload() (*os.File, error) {
	lock, err := os.OpenFile(filepath.Join(os.TempDir(), fmt.Sprintf("kernel-gossip-victoria-%d.lock", os.Getuid())), os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		lock.Close()
		return nil, err
	}

	return lock, nil
}

// Server is a running single-node VictoriaMetrics.
type Server struct {
	URL           string
	programs, dir string
	process       *program.Process
}

// Start starts a Server that keeps its data and logs in dir.
func Start(ctx context.Context, programs, dir string) (*Server, error) {
	address, err := program.FreeAddress()
	if err != nil {
		return nil, err
	}
	s := &Server{URL: "http://" + address, programs: programs, dir: dir}
	// Disable the cache of query results, because it does not expect data to be written for the
	// past.
	s.process = program.NewProcess(dir, "victoria-metrics", filepath.Join(programs, "victoria-metrics"), nil,
		"-httpListenAddr="+address, "-storageDataPath="+filepath.Join(dir, "data"), "-memory.allowedBytes=200MB",
		"-search.disableCache", "-search.maxQueryDuration=2m", "-search.maxQueueDuration=2m", "-loggerLevel=WARN")
	return s, start(ctx, s.process, s.URL)
}

func start(ctx context.Context, p *program.Process, url string) error {
	if err := p.Start(); err != nil {
		return err
	}
	for p.Running() && ctx.Err() == nil {
		if _, err := program.Get(ctx, url+"/health"); err == nil {
			return nil
		}
		time.Sleep(50 * time.Millisecond)
	}
	return errors.Join(fmt.Errorf("%s did not start%s", p.Name, program.Tail(p.Log)), p.Kill())
}

// Close ends the server.
func (s *Server) Close() error { return s.process.Kill() }

// Write sends a recording by remote write, and dates its first scrape to the given start time. Like
// Prometheus by default, it does not send native histograms.
func (s *Server) Write(ctx context.Context, r play.Recording, start time.Time) error {
	var request prompb.WriteRequest
	for _, series := range r.Shifted(start.Sub(r.Start())).Series {
		if series.Histogram() {
			continue
		}
		out := prompb.TimeSeries{Labels: prompb.FromLabels(series.Labels, nil)}
		present := false
		for i := range r.Scrapes {
			at := start.Add(time.Duration(i) * r.Interval).UnixMilli()
			if i < len(series.Values) && !series.Values[i].Omitted {
				out.Samples, present = append(out.Samples, prompb.Sample{Timestamp: at, Value: series.Values[i].Value}), true
			} else if present {
				out.Samples, present = append(out.Samples, prompb.Sample{Timestamp: at, Value: math.Float64frombits(value.StaleNaN)}), false
			}
		}
		request.Timeseries = append(request.Timeseries, out)
	}
	body, err := request.Marshal()
	if err != nil {
		return err
	}
	if err := s.post(ctx, "/api/v1/write", snappy.Encode(nil, body)); err != nil {
		return err
	}
	return s.flush(ctx)
}

// flush makes everything that was written visible to queries.
func (s *Server) flush(ctx context.Context) error { return s.post(ctx, "/internal/force_flush", nil) }

func (s *Server) post(ctx context.Context, path string, body []byte) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.URL+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode >= http.StatusMultipleChoices {
		text, _ := io.ReadAll(response.Body)
		return fmt.Errorf("%s: %s: %s", path, response.Status, text)
	}
	return nil
}
