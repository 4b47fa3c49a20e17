package chart

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"helm.sh/helm/v4/pkg/strvals"

	"github.com/kernel-gossip/kernel-gossip/dev/release/images"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

const (
	// argoModule is the Go module that contains Argo CD's CRDs.
	argoModule  = "github.com/argoproj/argo-cd/v3@v3.4.3"
	argoTimeout = 5 * time.Minute
)

// argoSettings are the objects that Argo CD needs. The argument is the URL of the chart.
const argoSettings = `
apiVersion: v1
kind: Namespace
metadata: {name: argocd}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: argocd-cm, namespace: argocd, labels: {app.kubernetes.io/part-of: argocd}}
---
apiVersion: v1
kind: Secret
metadata: {name: argocd-secret, namespace: argocd, labels: {app.kubernetes.io/part-of: argocd}}
stringData: {server.secretkey: test}
---
apiVersion: v1
kind: Secret
metadata: {name: registry, namespace: argocd, labels: {argocd.argoproj.io/secret-type: repository}}
stringData: {type: oci, url: %q, insecureOCIForceHttp: "true"}
---
apiVersion: argoproj.io/v1alpha1
kind: AppProject
metadata: {name: default, namespace: argocd}
spec:
  sourceRepos: ["*"]
  destinations: [{namespace: "*", server: "*"}]
  clusterResourceWhitelist: [{group: "*", kind: "*"}]
`

// argo is a cluster with Argo CD, and a registry for the chart. No pod runs in that cluster.
type argo struct {
	cluster
	registry string // its address
	dir      string // for the servers' files and logs
}

// application has the fields of an Application that the test reads.
type application struct {
	Spec   struct{ Source source }
	Status struct {
		Sync struct {
			Status     string
			ComparedTo struct{ Source source }
		}
		OperationState struct{ Phase, Message string }
		Conditions     []struct{ Message string }
	}
}

type source struct {
	TargetRevision string
	Helm           struct{ ValuesObject values }
}

func startArgo(t *testing.T) argo {
	argocd := filepath.Join(findTool(t, "argocd"), "argocd")
	helm3 := findTool(t, "helm-3")
	controllerManager := filepath.Join(findTool(t, "kubernetes", "kube-controller-manager"), "kube-controller-manager")
	redisServer, err := exec.LookPath("redis-server")
	require.NoError(t, err)

	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	a := argo{cluster: start(t), registry: server.Listener.Addr().String(), dir: t.TempDir()}
	a.addCRDs(filepath.Join(downloadModule(t, argoModule), "manifests", "crds"), "application-crd.yaml", "appproject-crd.yaml")
	a.kubectl(fmt.Sprintf(argoSettings, a.chartURL()), "apply", "-f", "-")

	// Argo CD's deletions wait for the garbage collector.
	a.startServer("kube-controller-manager", controllerManager,
		"--kubeconfig="+a.Kubeconfig(), "--controllers=garbagecollector,namespace", "--leader-elect=false", "--secure-port=0")

	redis, redisPort := a.reserveAddress()
	a.startServer("redis", redisServer, "--bind", "127.0.0.1", "--port", redisPort, "--save", "", "--dir", a.dir)
	a.awaitListener(redis)

	t.Setenv("PATH", helm3+string(os.PathListSeparator)+os.Getenv("PATH"))
	repoServer, repoServerPort := a.reserveAddress()
	a.startServer("argocd-repo-server", argocd,
		"--address=127.0.0.1", "--port="+repoServerPort, "--disable-tls", "--metrics-address=127.0.0.1", "--metrics-port=0", "--redis="+redis)
	a.awaitListener(repoServer)

	unused, _ := a.reserveAddress()
	a.startServer("argocd-application-controller", argocd,
		"--kubeconfig="+a.Kubeconfig(), "--namespace=argocd", "--redis="+redis, "--repo-server="+repoServer, "--repo-server-plaintext",
		"--commit-server="+unused, "--metrics-port=0", "--app-resync=10", "--app-resync-jitter=0")
	return a
}

// startServer runs a program until the test ends. The name also selects one of the servers in the program argocd.
func (a argo) startServer(name, path string, args ...string) {
	env := []string{"ARGOCD_BINARY_NAME=" + name, "ARGOCD_FAKE_IN_CLUSTER=true", "ARGOCD_GPG_ENABLED=false", "KUBECONFIG=" + a.Kubeconfig()}
	for _, variable := range []string{"HOME", "TMPDIR", "ARGOCD_PLUGINSOCKFILEPATH", "ARGOCD_TLS_DATA_PATH", "ARGOCD_SSH_DATA_PATH"} {
		env = append(env, variable+"="+a.dir)
	}

	p := program.NewProcess(a.dir, name, path, env, args...)
	require.NoError(a.t, p.Start())
	a.t.Cleanup(func() {
		assert.NoError(a.t, p.Kill())
		if a.t.Failed() {
			a.t.Log(program.Tail(p.Log))
		}
	})
}

func (a argo) reserveAddress() (address, port string) {
	address, err := program.FreeAddress()
	require.NoError(a.t, err)
	_, port, err = net.SplitHostPort(address)
	require.NoError(a.t, err)
	return address, port
}

func (a argo) awaitListener(address string) {
	require.EventuallyWithT(a.t, func(t *assert.CollectT) {
		connection, err := net.Dial("tcp", address)
		require.NoError(t, err)
		assert.NoError(t, connection.Close())
	}, argoTimeout, 100*time.Millisecond)
}

func (a argo) chartURL() string { return "oci://" + a.registry + "/kernel-gossip/charts/kernel-gossip" }

// publish packages and pushes the chart of a checkout, as a release does.
func (a argo) publish(checkout, version string) {
	out := a.t.TempDir()
	// The package release imports this package, so only its command is available here.
	require.NoError(a.t, program.Run(exec.CommandContext(a.t.Context(), "go", "run", "./cmd/release", "-root", checkout, "-out", out, "-version", "v"+version)))

	_, err := images.Push(a.t.Context(), filepath.Join(out, "images"), a.registry+"/kernel-gossip")
	require.NoError(a.t, err)
}

func readApplication(t *testing.T) values {
	t.Helper()
	documented, found := example(t, "Argo CD")["Application argocd/"+Release].(values)
	require.True(t, found)
	return documented
}

// install creates the example's Application, and waits for its sync. The changes have the format of Helm's --set.
func (a argo) install(changes ...string) {
	a.t.Helper()
	object := readApplication(a.t)
	for _, change := range append(changes, "spec.source.repoURL="+a.chartURL()) {
		require.NoError(a.t, strvals.ParseInto(change, object))
	}

	a.kubectl(a.encode(object), "create", "-f", "-")
	a.awaitSync()
}

// update changes the Application, and waits for its sync. The changes have the format of Helm's --set.
func (a argo) update(changes ...string) {
	a.t.Helper()
	a.patch(set(a.t, strings.Join(changes, ",")))
	a.awaitSync()
}

// uninstall deletes the Application with its objects, as argocd app delete does.
func (a argo) uninstall() {
	a.t.Helper()
	a.patch(set(a.t, "metadata.finalizers={resources-finalizer.argocd.argoproj.io}"))
	a.kubectl("", "-n", "argocd", "delete", "application", Release, "--timeout="+argoTimeout.String())

	assert.Empty(a.t, a.listWorkloads())
	a.checkCRDsExist()
}

func (a argo) patch(fields values) {
	a.t.Helper()
	a.kubectl("", "-n", "argocd", "patch", "application", Release, "--type=merge", "--patch", a.encode(fields))
}

func (a argo) encode(object values) string {
	text, err := json.Marshal(object)
	require.NoError(a.t, err)
	return string(text)
}

// awaitSync waits until the Application is in sync. It must still be in sync after Argo CD has rendered the chart again.
func (a argo) awaitSync() {
	a.t.Helper()
	require.EventuallyWithT(a.t, func(t *assert.CollectT) { a.requireSynced(t) }, argoTimeout, time.Second)

	const refresh = "argocd.argoproj.io/refresh"
	a.kubectl("", "-n", "argocd", "annotate", "application", Release, refresh+"=hard")
	require.EventuallyWithT(a.t, func(t *assert.CollectT) {
		assert.NotContains(t, a.getApplication(t, "jsonpath={.metadata.annotations}"), refresh)
	}, argoTimeout, time.Second)
	a.requireSynced(a.t)
}

func (a argo) requireSynced(t require.TestingT) {
	var app application
	require.NoError(t, json.Unmarshal([]byte(a.getApplication(t, "json")), &app))

	status := app.Status
	require.Equal(t, app.Spec.Source, status.Sync.ComparedTo.Source, "the source that Argo CD has compared")
	require.Equal(t, "Succeeded", status.OperationState.Phase, "%s %v", status.OperationState.Message, status.Conditions)
	require.Equal(t, "Synced", status.Sync.Status, status.Conditions)
}

func (a argo) getApplication(t require.TestingT, format string) string {
	out, err := a.Kubectl(a.t.Context(), nil, "-n", "argocd", "get", "application", Release, "-o", format)
	require.NoError(t, err)
	return out
}
