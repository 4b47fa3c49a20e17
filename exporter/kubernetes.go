package exporter

import (
	"cmp"
	"errors"
	"fmt"
	"os"

	"github.com/prometheus/common/version"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
	"github.com/kernel-gossip/kernel-gossip/internal/cli"
)

const serviceAccount = "/var/run/secrets/kubernetes.io/serviceaccount/"

// kubernetesClient returns nil outside Kubernetes.
func (o *options) kubernetesClient() (*pods.APIClient, error) {
	if o.kubernetes == "off" {
		return nil, nil
	}

	config, err := o.kubernetesConfig()
	if errors.Is(err, rest.ErrNotInCluster) && o.kubernetes == "auto" {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("--kubernetes=%s: %w", o.kubernetes, err)
	}
	if o.node == "" {
		return nil, errors.New("--node-name is empty: on Kubernetes the exporter must know its node; set NODE_NAME from the field spec.nodeName")
	}

	config.UserAgent = programName + "/" + version.Version
	client, err := pods.NewAPIClient(config)
	if err != nil {
		return nil, fmt.Errorf("creating a Kubernetes client: %w", err)
	}

	return client, nil
}

func (o *options) kubernetesConfig() (*rest.Config, error) {
	if o.kubeconfig != "" {
		return loadKubeconfig(o.kubeconfig, "--kubeconfig")
	}

	config, err := rest.InClusterConfig()

	// Many shells set KUBECONFIG for a remote cluster. Use it only if a node name is set, which
	// shows that this machine belongs to that cluster.
	paths := os.Getenv(clientcmd.RecommendedConfigPathEnvVar)
	if errors.Is(err, rest.ErrNotInCluster) && paths != "" && o.node != "" {
		return loadKubeconfig(paths, "$KUBECONFIG")
	}

	return config, err
}

// loadKubeconfig reads a list of files. An error mentions the source of that list.
func loadKubeconfig(paths, source string) (*rest.Config, error) {
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(cli.KubeconfigRules(paths), nil).ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", source, err)
	}

	return config, nil
}

func (o *options) openKubernetes(client *pods.APIClient, kubelet *reported.Kubelet) (*pods.Informer, []reported.Source, error) {
	informer, err := pods.New(client.Pods(), o.node, o.log)
	if err != nil {
		return nil, nil, fmt.Errorf("watching this node's pods: %w", err)
	}

	sources := []reported.Source{kubelet}
	if o.metricsAPI {
		sources = append(sources, reported.NewMetricsAPI(reported.MetricsAPIConfig{
			REST:       client.REST(),
			Namespaces: informer.Namespaces,
			Log:        o.log,
		}))
	}

	return informer, sources, nil
}

func (o *options) openKubelet(client *pods.APIClient) (*reported.Kubelet, error) {
	cfg := o.kubelet
	cfg.Resolve = reported.NodeURL(client.Nodes(), o.node)
	cfg.Log = o.log
	cfg.TokenFile = cmp.Or(cfg.TokenFile, serviceAccountFile("token"))
	cfg.CAFile = cmp.Or(cfg.CAFile, serviceAccountFile("ca.crt"))

	kubelet, err := reported.NewKubelet(cfg)
	if err != nil {
		return nil, fmt.Errorf("setting up the kubelet client: %w", err)
	}

	return kubelet, nil
}

// serviceAccountFile returns the path of a service account file, or "" if the file does not exist.
func serviceAccountFile(name string) string {
	if _, err := os.Stat(serviceAccount + name); err != nil {
		return ""
	}
	return serviceAccount + name
}
