// Package plugin_test runs kubectl gossip against a real API server and a real Prometheus, without
// kernel-gossip's CRDs. The kubelets are stand-ins. The API server proxies requests to them as it
// would to real kubelets.
package plugin_test

import (
	"compress/gzip"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/apiserver"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey/surveytest"
)

const nodeCPUs = 8

// bed is a cluster without kernel-gossip.
type bed struct {
	*apiserver.Server
	api    client.Client
	plugin string
}

func newBed(t *testing.T) *bed {
	t.Helper()
	server, err := apiserver.Start(t.Context(), apiserver.Options{})
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, server.Stop()) })
	api, err := server.Client()
	require.NoError(t, err)
	return &bed{server, api, os.Getenv(pluginEnv)}
}

// addNode registers a node, and returns its kubelet's address. The given handler acts as the
// kubelet.
func (b *bed) addNode(t *testing.T, name string, kubelet http.Handler) string {
	t.Helper()
	listener, err := net.Listen("tcp", nodeAddress+":0")
	require.NoError(t, err)
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: kubelet}}
	server.StartTLS()
	t.Cleanup(server.Close)
	address := server.Listener.Addr().(*net.TCPAddr)
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}, Status: corev1.NodeStatus{
		Capacity:        corev1.ResourceList{corev1.ResourceCPU: *resource.NewQuantity(nodeCPUs, resource.DecimalSI), corev1.ResourceMemory: resource.MustParse("8Gi")},
		Addresses:       []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: address.IP.String()}},
		DaemonEndpoints: corev1.NodeDaemonEndpoints{KubeletEndpoint: corev1.DaemonEndpoint{Port: int32(address.Port)}},
	}}
	require.NoError(t, b.api.Create(t.Context(), node))
	return address.String()
}

// addPods creates the pods and their namespaces. Setting a pod's status takes an additional
// request. The status is needed only to match the pod with its series in Prometheus.
func (b *bed) addPods(t *testing.T, loads []surveytest.Load, withStatus bool) {
	t.Helper()
	namespaces := map[string]bool{}
	group, ctx := errgroup.WithContext(t.Context())
	group.SetLimit(32)
	for _, l := range loads {
		if !namespaces[l.Namespace] {
			namespaces[l.Namespace] = true
			require.NoError(t, client.IgnoreAlreadyExists(b.api.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: l.Namespace}})))
		}
		group.Go(func() error {
			pod := l.Pod()
			if err := b.api.Create(ctx, pod); err != nil || !withStatus {
				return err
			}
			pod.Status.Phase, pod.Status.ContainerStatuses = corev1.PodRunning, l.Pod().Status.ContainerStatuses
			return b.api.Status().Update(ctx, pod)
		})
	}
	require.NoError(t, group.Wait())
}

// kubelet serves the cAdvisor metrics of the loads on a node. The argument filler imitates the
// series that the plugin does not need.
func kubelet(node string, loads []surveytest.Load, filler []byte) http.Handler {
	loads = slices.DeleteFunc(slices.Clone(loads), func(l surveytest.Load) bool { return l.Node != node })
	mux := http.NewServeMux()
	mux.HandleFunc("GET /metrics/cadvisor", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/plain; version=0.0.4")
		var out io.Writer = w
		if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
			w.Header().Set("Content-Encoding", "gzip")
			compressed, _ := gzip.NewWriterLevel(w, gzip.BestSpeed) // The level is valid.
			defer compressed.Close()
			out = compressed
		}
		_, _ = out.Write(filler) // The client reports a truncated page.
		_ = surveytest.WritePage(out, time.Now(), nodeCPUs, loads)
	})
	return mux
}

func (b *bed) command(t *testing.T, kubeconfig, args string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), b.plugin, strings.Fields(args)...)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+kubeconfig)
	return cmd
}

// run runs the plugin as the user of a kubeconfig.
func (b *bed) run(t *testing.T, kubeconfig, args string) (stdout, stderr string, err error) {
	t.Helper()
	var out, errOut strings.Builder
	cmd := b.command(t, kubeconfig, args)
	cmd.Stdout, cmd.Stderr = &out, &errOut
	if err = cmd.Run(); err != nil {
		err = fmt.Errorf("kubectl gossip %s: %w: %s", args, err, errOut.String())
	}
	return out.String(), errOut.String(), err
}

// output runs the plugin as an administrator.
func (b *bed) output(t *testing.T, args string) string {
	t.Helper()
	out, _, err := b.run(t, b.Kubeconfig(), args)
	require.NoError(t, err)
	return out
}

// column returns the cells of the named column in the plugin's table.
func column(out, name string) (cells []string) {
	_, table, _ := strings.Cut(out, "\n\n")
	table, _, _ = strings.Cut(table, "\n\n")
	lines := strings.Split(table, "\n")
	at := strings.Index(lines[0]+"  ", name+"  ")
	for _, line := range lines[1:] {
		cell, _, _ := strings.Cut(line[at:], "  ")
		cells = append(cells, cell)
	}
	return cells
}
