package promtest

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"math"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/textparse"
	"github.com/prometheus/prometheus/model/value"
	"github.com/prometheus/prometheus/storage"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/exporter/collector"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// target has the series of the last scrape, by their exposed text.
type target map[string]labels.Labels

// NewCollectors returns the exporter's collectors, with the recommended profile.
func NewCollectors(t *testing.T, snapshot func() *sampler.Snapshot, now func() time.Time) prometheus.Gatherer {
	app := kingpin.New("exporter", "")
	selection := collector.Flags(app)
	_, err := app.Parse([]string{"--profile=production"})
	require.NoError(t, err)

	log := slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	return collector.New(selection, snapshot, now, log)
}

// Scrape stores a program's metrics, and marks its missing series as stale.
func (p *Prometheus) Scrape(instance string, metrics prometheus.Gatherer, now time.Time) {
	appender := p.Storage.AppenderV2(p.t.Context())
	store := func(series labels.Labels, v float64) {
		_, err := appender.Append(0, series, 0, now.UnixMilli(), v, nil, nil, storage.AOptions{})
		require.NoError(p.t, err)
	}

	missing := p.targets[instance]
	scraped := target{}
	lines := textparse.NewPromParser(p.expose(metrics), labels.NewSymbolTable(), false)
	for entry, err := lines.Next(); !errors.Is(err, io.EOF); entry, err = lines.Next() {
		require.NoError(p.t, err)
		if entry != textparse.EntrySeries {
			continue
		}

		text, _, v := lines.Series()
		series, isKnown := missing[string(text)]
		if !isKnown {
			lines.Labels(&series)
			series = labels.NewBuilder(series).Set("instance", instance).Labels()
		}

		store(series, v)
		scraped[string(text)] = series
		delete(missing, string(text))
	}

	for _, series := range missing {
		store(series, math.Float64frombits(value.StaleNaN))
	}
	require.NoError(p.t, appender.Commit())
	p.targets[instance] = scraped
}

func (p *Prometheus) expose(metrics prometheus.Gatherer) []byte {
	families, err := metrics.Gather()
	require.NoError(p.t, err)

	var text bytes.Buffer
	for _, f := range families {
		_, err := expfmt.MetricFamilyToText(&text, f)
		require.NoError(p.t, err)
	}
	return text.Bytes()
}
