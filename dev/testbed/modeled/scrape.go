package modeled

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/prometheus/model/textparse"
	"github.com/prometheus/prometheus/promql"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/collector"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// Scrape passes containers of the given age through the collectors of a profile, and through
// Prometheus's parser.
func Scrape(profile string, options textparse.ParserOptions, age time.Duration, containers ...sampler.Container) (promql.Vector, error) {
	s, err := NewScraper(profile)
	if err != nil {
		return nil, err
	}
	return s.Scrape(options, age, containers...)
}

// Scraper keeps the collectors of a profile for many scrapes.
type Scraper struct {
	selection *collector.Selection
	set       *collector.Set
	snapshot  *sampler.Snapshot
}

// NewScraper fails if the profile does not exist.
func NewScraper(profile string) (*Scraper, error) {
	app := kingpin.New("exporter", "")
	selection := collector.Flags(app)
	if _, err := app.Parse([]string{"--profile=" + profile}); err != nil {
		return nil, fmt.Errorf("choosing the profile: %w", err)
	}

	s := &Scraper{selection: selection, snapshot: &sampler.Snapshot{}}
	s.set = collector.New(selection, func() *sampler.Snapshot { return s.snapshot }, func() time.Time { return s.snapshot.At }, slog.New(slog.DiscardHandler))
	return s, nil
}

// Scrape is like the function Scrape.
func (s *Scraper) Scrape(options textparse.ParserOptions, age time.Duration, containers ...sampler.Container) (promql.Vector, error) {
	snapshot := &sampler.Snapshot{
		At: time.Unix(0, 0).Add(age), CPUs: 8, SyscallNames: strings.Split("abcdefghijklmnopq", ""),
		Containers: containers, Probes: []bpf.Status{{Probe: bpf.ProbeThrottle, Attached: true}},
	}
	if !s.selection.AllSyscalls() {
		snapshot.SyscallNames, snapshot.Containers = collector.ProductionSyscalls(), slices.Clone(containers)
		for i := range containers {
			snapshot.Containers[i].Syscalls = make([]uint64, len(snapshot.SyscallNames))
		}
	}
	s.snapshot = snapshot

	var body bytes.Buffer
	format := expfmt.NewFormat(expfmt.TypeProtoDelim)
	for family := range s.set.Since(time.Time{}, "") {
		if err := expfmt.NewEncoder(&body, format).Encode(family); err != nil {
			return nil, fmt.Errorf("encoding %s: %w", family.GetName(), err)
		}
	}
	scrape, err := textparse.New(body.Bytes(), string(format), nil, options)
	if err != nil {
		return nil, fmt.Errorf("choosing the parser: %w", err)
	}
	var samples promql.Vector
	for entry, err := scrape.Next(); !errors.Is(err, io.EOF); entry, err = scrape.Next() {
		var s promql.Sample
		switch {
		case err != nil:
			return nil, fmt.Errorf("parsing the scrape: %w", err)
		case entry == textparse.EntrySeries:
			_, _, s.F = scrape.Series()
		case entry == textparse.EntryHistogram:
			_, _, h, _ := scrape.Histogram()
			s.H = h.ToFloat(nil)
		default:
			continue
		}
		scrape.Labels(&s.Metric)
		samples = append(samples, s)
	}
	return samples, nil
}
