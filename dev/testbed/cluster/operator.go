package cluster

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

// These constants identify the Prometheus object in stack/objects.yaml, and the paths at which its
// pod would mount the generated files. /etc is a private overlay in the test cluster.
const (
	monitoringNamespace = "monitoring"
	prometheusName      = "kube-prometheus-stack-prometheus"
	prometheusConfig    = "/etc/prometheus/config_out/prometheus.env.yaml"
	prometheusRules     = "/etc/prometheus/rules"
)

// StartPrometheusOperator starts the Prometheus Operator with its CustomResourceDefinitions. The
// argument objects holds the YAML of the kube-prometheus-stack objects that it creates.
func (c *Cluster) StartPrometheusOperator(ctx context.Context, objects string) error {
	operator := filepath.Join(c.bin.PrometheusOperator, "operator")
	crds, err := exec.CommandContext(ctx, operator, "crds").Output()
	if err != nil {
		return fmt.Errorf("printing the Prometheus Operator's CustomResourceDefinitions: %w", err)
	}
	for _, step := range []struct {
		stdin string
		args  []string
	}{
		{string(crds), []string{"apply", "--server-side", "-f", "-"}},
		{"", []string{"wait", "crd", "--all", "--for=condition=Established", "--timeout=2m"}},
		{"", []string{"create", "namespace", monitoringNamespace}},
		{objects, []string{"apply", "-f", "-"}},
	} {
		if _, err := c.Kubectl(ctx, step.stdin, step.args...); err != nil {
			return err
		}
	}
	c.PrometheusOperator = program.NewProcess(c.Logs, "prometheus-operator", operator, []string{"KUBECONFIG=" + c.Kubeconfig},
		"--kubelet-service=kube-system/kube-prometheus-stack-kubelet", "--web.listen-address=127.0.0.1:8087",
		// An emulated node would need most of each scrape interval to report cAdvisor's metrics.
		"--kubelet-selector=kubernetes.io/hostname="+NodeName)
	if err := c.PrometheusOperator.Start(); err != nil {
		return err
	}
	return c.mountAccount(ctx, prometheusName)
}

// mountAccount lets programs outside of pods use a service account of the monitoring namespace. It
// writes the account's tokens to the paths where a pod would find them. One token is for the API
// server, and the other is only for kernel-gossip's operator.
func (c *Cluster) mountAccount(ctx context.Context, name string) error {
	// No kubelet renews these tokens, and all scenarios together outlast the default of an hour.
	const lifetime = "--duration=24h"

	token, err := c.Kubectl(ctx, "", "-n", monitoringNamespace, "create", "token", name, lifetime)
	if err != nil {
		return err
	}
	reports, err := c.Kubectl(ctx, "", "-n", monitoringNamespace, "create", "token", name, lifetime, "--audience=kernel-gossip")
	if err != nil {
		return err
	}
	ca, err := os.ReadFile(c.path("pki", "ca.crt"))
	if err != nil {
		return err
	}
	const dir = "/run/secrets" // /run is private to the test cluster, and /var/run links to it.
	const account = dir + "/kubernetes.io/serviceaccount"
	return errors.Join(writeFile(filepath.Join(account, "token"), strings.TrimSpace(token)), writeFile(filepath.Join(account, "ca.crt"), string(ca)),
		writeFile(filepath.Join(dir, "kernel-gossip", "token"), strings.TrimSpace(reports)))
}

// generated returns the files that the Prometheus Operator has generated, by path.
func (c *Cluster) generated(ctx context.Context) (map[string]string, error) {
	core := c.Client.CoreV1()
	secret, err := core.Secrets(monitoringNamespace).Get(ctx, "prometheus-"+prometheusName, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	zipped, err := gzip.NewReader(bytes.NewReader(secret.Data["prometheus.yaml.gz"]))
	if err != nil {
		return nil, fmt.Errorf("reading the configuration of Prometheus: %w", err)
	}
	config, err := io.ReadAll(zipped)
	if err != nil {
		return nil, fmt.Errorf("reading the configuration of Prometheus: %w", err)
	}
	// The config-reloader in Prometheus's pod replaces these variables.
	variables := strings.NewReplacer("$(POD_NAME)", "prometheus-"+prometheusName+"-0", "$(SHARD)", "0")
	files := map[string]string{prometheusConfig: variables.Replace(string(config))}
	rules, err := core.ConfigMaps(monitoringNamespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	for _, m := range rules.Items {
		if strings.HasPrefix(m.Name, "prometheus-"+prometheusName+"-rulefiles-") {
			for name, body := range m.Data {
				files[filepath.Join(prometheusRules, m.Name, name)] = body
			}
		}
	}
	return files, nil
}

// mount writes the generated files, and removes the previous files.
func mount(files map[string]string) error {
	err := os.RemoveAll(prometheusRules)
	for path, body := range files {
		err = errors.Join(err, writeFile(path, body))
	}
	return err
}

// reload makes Prometheus reload its configuration whenever the Prometheus Operator changes it, as
// the config-reloader sidecar would. It returns when Prometheus exits.
func (c *Cluster) reload(ctx context.Context, prometheus *program.Process, last map[string]string) {
	for prometheus.Running() {
		time.Sleep(2 * time.Second)
		files, err := c.generated(ctx)
		if err != nil || maps.Equal(files, last) { // One scenario makes the API server unreachable.
			continue
		}
		if err := mount(files); err != nil {
			c.Say("failed to write the Prometheus configuration: %v", err)
			return
		}
		last = files
		_ = prometheus.Signal(syscall.SIGHUP)
	}
}
