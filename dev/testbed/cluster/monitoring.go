package cluster

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/api"
	promv1 "github.com/prometheus/client_golang/api/prometheus/v1"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

// AlertmanagerURL is reachable only in the cluster's network namespace.
const AlertmanagerURL = "http://127.0.0.1:9093"

// StartMonitoring starts Alertmanager and Prometheus, and returns a client for Prometheus.
// Alertmanager uses the given configuration file. Prometheus uses the configuration that the
// Prometheus Operator generates. Apart from addresses and directories, both run with their default
// flags.
func (c *Cluster) StartMonitoring(ctx context.Context, alertmanagerConfig string) (promv1.API, error) {
	var files map[string]string
	if err := await(c.PrometheusOperator, func() (err error) {
		files, err = c.generated(ctx)
		return err
	}); err != nil {
		return nil, err
	}
	if err := mount(files); err != nil {
		return nil, err
	}
	alertmanager := program.NewProcess(c.Logs, "alertmanager", "prometheus-alertmanager", nil, "--config.file="+alertmanagerConfig,
		"--storage.path="+c.path("alertmanager"), "--cluster.listen-address=", "--web.listen-address=:9093")
	if err := alertmanager.Start(); err != nil {
		return nil, err
	}
	prometheus, client, err := c.StartPrometheus(ctx, "prometheus", prometheusConfig, "9090")
	if err != nil {
		return nil, err
	}
	go c.reload(ctx, prometheus, files)
	return client, waitReady(ctx, alertmanager, AlertmanagerURL)
}

// StartPrometheus starts a Prometheus with a configuration file, and returns its process and an API
// client.
func (c *Cluster) StartPrometheus(ctx context.Context, name, config, port string) (*program.Process, promv1.API, error) {
	address := "127.0.0.1:" + port // Tests use this address, and pods use the node's address.
	asInPod := []string{"KUBERNETES_SERVICE_HOST=" + apiIP, "KUBERNETES_SERVICE_PORT=443"}
	p := program.NewProcess(c.Logs, name, filepath.Join(c.bin.Prometheus, "prometheus"), asInPod,
		"--config.file="+config, "--storage.tsdb.path="+c.path("tsdb-"+port), "--web.listen-address=:"+port)
	client, err := api.NewClient(api.Config{Address: "http://" + address})
	if err := errors.Join(err, p.Start()); err != nil {
		return p, nil, err
	}
	return p, promv1.NewAPI(client), waitReady(ctx, p, "http://"+address)
}

func waitReady(ctx context.Context, p *program.Process, url string) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	return await(p, func() error {
		_, err := program.Get(ctx, url+"/-/ready")
		return err
	})
}

// WriteFile writes a file into the cluster's directory and returns its path.
func (c *Cluster) WriteFile(name, body string) (string, error) {
	path := c.path(name)
	return path, writeFile(path, body)
}

func writeFile(path, body string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(body), 0o644)
}
