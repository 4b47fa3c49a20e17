package program

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// Get returns the body of a response, or an error if its status is not 200.
func Get(ctx context.Context, url string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return nil, err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s: %s", url, resp.Status, body)
	}
	return body, err
}

// Metrics holds the metrics of a scrape, keyed by name.
type Metrics map[string]*dto.MetricFamily

// Parse reads metrics in the text format.
func Parse(page []byte) (Metrics, error) {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(page))
	if err != nil {
		return nil, fmt.Errorf("reading metrics: %w", err)
	}
	return families, nil
}

// Scrape returns the metrics at url.
func Scrape(ctx context.Context, url string) (Metrics, error) {
	page, err := Get(ctx, url)
	if err != nil {
		return nil, err
	}
	return Parse(page)
}

// Labels returns the labels of a series.
func Labels(series *dto.Metric) map[string]string {
	labels := map[string]string{}
	for _, l := range series.GetLabel() {
		labels[l.GetName()] = l.GetValue()
	}
	return labels
}

// Find returns the first series of a metric that has the given labels, or nil. The argument labels
// alternates between names and values.
func (m Metrics) Find(name string, labels ...string) *dto.Metric {
	for _, series := range m[name].GetMetric() {
		have, matches := Labels(series), true
		for label := range slices.Chunk(labels, 2) {
			matches = matches && have[label[0]] == label[1]
		}
		if matches {
			return series
		}
	}
	return nil
}

// Value returns the value of a counter, a gauge or an untyped metric.
func Value(m *dto.Metric) float64 {
	return m.GetCounter().GetValue() + m.GetGauge().GetValue() + m.GetUntyped().GetValue()
}

// Sums returns the sum of each metric's series.
func (m Metrics) Sums() map[string]float64 {
	sums := map[string]float64{}
	for name, family := range m {
		for _, one := range family.GetMetric() {
			sums[name] += Value(one)
		}
	}
	return sums
}
