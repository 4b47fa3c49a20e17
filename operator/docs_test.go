package operator

import (
	"flag"
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	versioncollector "github.com/prometheus/client_golang/prometheus/collectors/version"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
	"github.com/kernel-gossip/kernel-gossip/operator/enrich"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
	"github.com/kernel-gossip/kernel-gossip/operator/pixie"
	poller "github.com/kernel-gossip/kernel-gossip/operator/prometheus"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
)

//go:generate go test -vet=off -run ^TestDocs$ . -update-docs

var updateDocs = flag.Bool("update-docs", false, "write the tables into docs/")

// The tables in docs/ match the code.
func TestDocs(t *testing.T) {
	app, _ := newApp()
	for page, table := range map[string]string{"flags": markdown.Flags(app.Model()), "metrics": metricsTable(t)} {
		require.NoError(t, markdown.Check("../docs/"+page+".md", "operator "+page, table, *updateDocs))
	}
}

// declared is a prometheus.Registerer that records the registered collectors.
type declared struct{ all []prometheus.Collector }

func (d *declared) Register(c prometheus.Collector) error {
	d.all = append(d.all, c)
	return nil
}
func (d *declared) MustRegister(cs ...prometheus.Collector) { d.all = append(d.all, cs...) }
func (*declared) Unregister(prometheus.Collector) bool      { return false }

func metricsTable(t *testing.T) string {
	t.Helper()
	var d declared
	store.NewMetrics(&d)
	options := intake.Options{Logger: slog.New(slog.DiscardHandler), Registerer: &d}
	intake.New(nil, options)
	enrich.NewRestarts(nil, nil, nil, &d, options.Logger)
	pixie.NewOTLPHandler(nil, pixie.OTLPOptions{Logger: options.Logger, Registerer: &d})
	poller.New(poller.Options{Registerer: &d})
	rows, err := markdown.Metrics("", append(d.all, versioncollector.NewCollector("kernel_gossip_operator")))
	require.NoError(t, err)
	return markdown.Table([]string{"metric", "type", "labels", "description"}, rows)
}
