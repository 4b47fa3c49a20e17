package exporter

import (
	"flag"
	"log/slog"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	versioncollector "github.com/prometheus/client_golang/prometheus/collectors/version"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/exporter/collector"
	"github.com/kernel-gossip/kernel-gossip/exporter/record"
	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
	"github.com/kernel-gossip/kernel-gossip/exporter/whisper"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
)

//go:generate go test -vet=off -run ^TestDocs$ . -update-docs

var updateDocs = flag.Bool("update-docs", false, "write the tables into docs/")

// The tables in docs/ must match the code.
func TestDocs(t *testing.T) {
	app, _ := newApp()
	for page, table := range map[string]string{"flags": markdown.Flags(app.Model()), "metrics": metricsTable(t)} {
		require.NoError(t, markdown.Check("../docs/"+page+".md", "exporter "+page, table, *updateDocs))
	}
}

func metricsTable(t *testing.T) string {
	t.Helper()
	var rows [][]string
	for _, m := range collector.Describe() {
		var labels []string
		for _, l := range m.Labels {
			if l != "namespace" && l != "pod" && l != "container" {
				labels = append(labels, "`"+l+"`")
			}
		}
		rows = append(rows, []string{
			"`" + m.Name + "`", m.Type, strings.Join(labels, ", "), markdown.Cell(m.Help), m.Collector, strings.Join(m.OmittedBy, ", "),
		})
	}
	kubelet, err := reported.NewKubelet(reported.KubeletConfig{URL: "http://localhost", Log: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	sender, err := whisper.NewSender(whisper.SenderConfig{URL: "http://localhost"})
	require.NoError(t, err)
	others, err := markdown.Metrics("", []prometheus.Collector{kubelet, sender, newLastScrape(), record.New("").NewSizeMetric(), versioncollector.NewCollector("kernel_gossip_exporter")})
	require.NoError(t, err)
	for _, row := range others {
		rows = append(rows, append(row, "–", ""))
	}
	return markdown.Table([]string{"metric", "type", "labels", "description", "collector", "omitted by profile"}, rows)
}
