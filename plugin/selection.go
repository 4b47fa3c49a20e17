package plugin

import (
	"os"
	"path/filepath"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/plugin/output"
)

// selection returns the flags that a printed command needs to reach the same cluster as the same user. It lists
// them one by one, so that a new flag with a credential is never printed by accident.
func (o *options) selection() output.Selection {
	var flags []string
	add := func(name string, values ...string) {
		for _, value := range values {
			if value != "" {
				flags = append(flags, "--"+name+"="+value)
			}
		}
	}

	cluster := o.kubectl.ClusterInfo
	add(clientcmd.RecommendedConfigPathFlag, absolutePath(o.kubeconfig))
	add(clientcmd.FlagContext, o.kubectl.CurrentContext)
	add(clientcmd.FlagClusterName, o.kubectl.Context.Cluster)
	add(clientcmd.FlagAPIServer, printable.URL(cluster.Server))
	add(clientcmd.FlagTLSServerName, cluster.TLSServerName)
	add(clientcmd.FlagCAFile, absolutePath(cluster.CertificateAuthority))
	if cluster.InsecureSkipTLSVerify {
		add(clientcmd.FlagInsecure, "true")
	}

	user := o.kubectl.AuthInfo
	add(clientcmd.FlagAuthInfoName, o.kubectl.Context.AuthInfo)
	add(clientcmd.FlagImpersonate, user.Impersonate)
	add(clientcmd.FlagImpersonateUID, user.ImpersonateUID)
	add(clientcmd.FlagImpersonateGroup, user.ImpersonateGroups...)
	forKubectl := len(flags)

	store := o.cluster.Prometheus
	add(clientcmd.FlagProxyURL, printable.URL(cluster.ProxyURL))
	add("prometheus-url", printable.URL(store.URL))
	add("prometheus-service", o.prometheusService)
	add("prometheus-http-config", absolutePath(store.HTTPConfig))
	add("prometheus-cluster", store.Cluster)
	add("prometheus-cluster-label", store.ClusterLabel)
	if o.cluster.NoDryRun {
		flags = append(flags, "--no-dry-run")
	}

	return output.Selection{Kubectl: flags[:forKubectl], Plugin: flags}
}

// absolutePath makes the path of an existing file valid in other directories, such as a checkout.
func absolutePath(path string) string {
	absolute, absErr := filepath.Abs(path)
	_, statErr := os.Stat(path)
	if absErr != nil || statErr != nil {
		return path
	}
	return absolute
}
