package record

import "github.com/prometheus/client_golang/prometheus"

// NewSizeMetric returns the gauge of the running containers' records.
func (r *Recorder) NewSizeMetric() prometheus.Collector {
	options := prometheus.GaugeOpts{
		Name: "kernel_gossip_exporter_record_bytes",
		Help: "Memory that the records of the running containers take. They grow until they cover 30 minutes or take 16 MiB.",
	}

	return prometheus.NewGaugeFunc(options, func() float64 {
		r.mu.Lock()
		defer r.mu.Unlock()
		return float64(r.bytes)
	})
}
