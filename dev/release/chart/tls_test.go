package chart

import (
	"crypto/tls"
	"crypto/x509"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	promconfig "github.com/prometheus/common/config"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/cert"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program/programtest"
	"github.com/kernel-gossip/kernel-gossip/exporter/whisper"
)

// endpoint is an endpoint of a PodMonitor or a ServiceMonitor.
type endpoint struct {
	Scheme    string
	TLSConfig struct {
		CA         struct{ Secret corev1.SecretKeySelector }
		ServerName string
	}
	Relabelings, MetricRelabelings []relabeling
}

type relabeling struct{ Action, Regex string }

func endpoints(t *testing.T, rendered map[string]string) (exporter, operator endpoint) {
	t.Helper()
	var monitors struct {
		Spec struct{ PodMetricsEndpoints, Endpoints []endpoint }
	}
	for _, o := range objects(t, rendered["monitors.yaml"]) {
		decode(t, o, &monitors)
	}
	require.Len(t, monitors.Spec.PodMetricsEndpoints, 1)
	require.Len(t, monitors.Spec.Endpoints, 1)
	return monitors.Spec.PodMetricsEndpoints[0], monitors.Spec.Endpoints[0]
}

// TestTLS runs both programs with the chart's flags and volumes. It connects to them as the chart
// tells the kubelet, Prometheus and the exporter to connect.
func TestTLS(t *testing.T) {
	if testing.Short() {
		t.Skip("this test builds and runs both programs")
	}

	const secretName, operatorName = "certificate", "kernel-gossip-operator.kernel-gossip.svc"
	// Each namespace has a Secret with the name that values.yaml requires. The test reaches the
	// operator by its address, because no DNS server knows the Service.
	exporterCert, exporterKey, err := cert.GenerateSelfSignedCertKey("kernel-gossip-exporter.kernel-gossip-node.svc", nil, nil)
	require.NoError(t, err)
	operatorCert, operatorKey, err := cert.GenerateSelfSignedCertKey(operatorName, []net.IP{net.IPv4(127, 0, 0, 1)}, nil)
	require.NoError(t, err)
	ca := string(exporterCert) + string(operatorCert)
	secrets := map[string]map[string]string{
		"kernel-gossip-node/" + secretName: {"tls.crt": string(exporterCert), "tls.key": string(exporterKey), "ca.crt": ca},
		"kernel-gossip/" + secretName:      {"tls.crt": string(operatorCert), "tls.key": string(operatorKey), "ca.crt": ca},
	}

	out := render(t, set(t, "monitoring.enabled=true,token.required=false,tls.secretName="+secretName)) // No cluster verifies tokens here.
	all := objects(t, out["exporter.yaml"]+"---\n"+out["operator.yaml"]+"---\n"+out["tls.yaml"])
	exporter := mount(t, all, "DaemonSet kernel-gossip-node/kernel-gossip-exporter", secrets)
	operator := mount(t, all, "Deployment kernel-gossip/kernel-gossip-operator", secrets)
	exporter.scraped, operator.scraped = endpoints(t, out)

	otlp := freeAddress(t)
	operator.run(t, "--store.directory="+t.TempDir(), "--otlp.listen-address="+otlp)
	toOperator, err := url.Parse(exporter.flag("--whisper.url"))
	require.NoError(t, err)
	assert.Equal(t, operatorName+":8080", toOperator.Host)
	toOperator.Host = operator.address
	// The exporter also starts without the privileges for its probes.
	exporter.run(t, "--kubernetes=off", "--cgroup.root=/sys/fs/cgroup", "--profile=lean", "--whisper.url="+toOperator.String())

	kubelet := client(t, promconfig.TLSConfig{InsecureSkipVerify: true})
	for _, p := range []*pod{operator, exporter} {
		for _, probe := range []*corev1.Probe{p.StartupProbe, p.ReadinessProbe, p.LivenessProbe} {
			if probe != nil {
				require.EventuallyWithT(t, func(t *assert.CollectT) {
					get(t, kubelet, strings.ToLower(string(probe.HTTPGet.Scheme))+"://"+p.address+probe.HTTPGet.Path)
				}, time.Minute, 50*time.Millisecond, p.Name)
			}
		}
		settings := p.scraped.TLSConfig
		prometheus := client(t, promconfig.TLSConfig{CA: secrets[p.namespace+"/"+settings.CA.Secret.Name][settings.CA.Secret.Key], ServerName: settings.ServerName})
		metrics, err := program.Parse(get(t, prometheus, p.scraped.Scheme+"://"+p.address+"/metrics"))
		require.NoError(t, err)
		assert.NotNil(t, metrics.Find("kernel_gossip_"+p.Name+"_build_info"), p.Name)
		_, err = program.Get(t.Context(), "http://"+p.address+"/metrics")
		assert.Error(t, err, "the %s also responds without TLS", p.Name)
	}

	sender, err := whisper.NewSender(whisper.SenderConfig{URL: toOperator.String(), CAFile: exporter.flag("--whisper.ca-file"), Log: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	_, err = sender.Check(t.Context())
	require.NoError(t, err, "from the exporter to the operator")

	// Package enrich tests how the operator uses this file.
	get(t, client(t, promconfig.TLSConfig{CAFile: operator.flag("--exporter.ca-file"), ServerName: exporter.scraped.TLSConfig.ServerName}), "https://"+exporter.address+"/-/ready")

	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(ca))
	connection, err := (&tls.Dialer{Config: &tls.Config{RootCAs: roots, ServerName: operatorName, NextProtos: []string{"h2"}}}).DialContext(t.Context(), "tcp", otlp)
	require.NoError(t, err, "OTLP")
	assert.NoError(t, connection.Close())
}

// pod is a container of the chart that runs as a local process.
type pod struct {
	corev1.Container
	namespace, address string
	scraped            endpoint
}

// mount writes the Secrets and ConfigMaps of a workload's projected volumes into directories, as the
// kubelet would. It returns the workload's container, whose flags refer to those directories.
func mount(t *testing.T, all map[string]any, name string, secrets map[string]map[string]string) *pod {
	t.Helper()
	var workload struct {
		Metadata struct{ Namespace string }
		Spec     struct{ Template corev1.PodTemplateSpec }
	}
	decode(t, all[name], &workload)
	spec := workload.Spec.Template.Spec
	p := &pod{Container: spec.Containers[0], namespace: workload.Metadata.Namespace}
	for _, m := range p.VolumeMounts {
		volume := spec.Volumes[slices.IndexFunc(spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name })]
		if volume.Projected == nil {
			continue
		}
		var files corev1.ConfigMap
		for _, source := range volume.Projected.Sources {
			if source.ConfigMap != nil {
				decode(t, all["ConfigMap "+p.namespace+"/"+source.ConfigMap.Name], &files)
			}
			if source.Secret != nil {
				for _, item := range source.Secret.Items {
					files.Data[item.Path] = secrets[p.namespace+"/"+source.Secret.Name][item.Key]
				}
			}
		}
		dir := t.TempDir()
		for file, text := range files.Data {
			require.NoError(t, os.WriteFile(filepath.Join(dir, file), []byte(text), 0o600))
		}
		for i, arg := range p.Args {
			p.Args[i] = strings.Replace(arg, "="+m.MountPath+"/", "="+dir+"/", 1)
		}
	}
	return p
}

func (p *pod) flag(name string) string {
	for _, arg := range p.Args {
		if value, ok := strings.CutPrefix(arg, name+"="); ok {
			return value
		}
	}
	return ""
}

// run starts the program. The given flags replace the chart's flags that need a cluster.
func (p *pod) run(t *testing.T, flags ...string) {
	t.Helper()
	p.address = freeAddress(t)
	args := slices.DeleteFunc(slices.Clone(p.Args), func(arg string) bool {
		name, _, _ := strings.Cut(arg, "=")
		return slices.ContainsFunc(flags, func(flag string) bool { return strings.HasPrefix(flag, name+"=") })
	})
	process := program.NewProcess(t.TempDir(), p.Name, programtest.Build(t, "cmd/kernel-gossip-"+p.Name), nil,
		slices.Concat(args, flags, []string{"--web.listen-address=" + p.address})...)
	require.NoError(t, process.Start())
	t.Cleanup(func() {
		assert.NoError(t, process.Stop())
		if t.Failed() {
			t.Log(program.Tail(process.Log))
		}
	})
}

func freeAddress(t *testing.T) string {
	t.Helper()
	address, err := program.FreeAddress()
	require.NoError(t, err)
	return address
}

// client returns the HTTP client that Prometheus would use with these settings.
func client(t *testing.T, settings promconfig.TLSConfig) *http.Client {
	t.Helper()
	c, err := promconfig.NewClientFromConfig(promconfig.HTTPClientConfig{TLSConfig: settings}, "test", promconfig.WithKeepAlivesDisabled())
	require.NoError(t, err)
	return c
}

func get(t require.TestingT, c *http.Client, address string) []byte {
	response, err := c.Get(address)
	require.NoError(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Equal(t, http.StatusOK, response.StatusCode, "%s: %s", address, body)
	return body
}
