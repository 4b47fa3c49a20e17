// Package operator runs the real operator binary against a real API server.
package operator

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/apiserver"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program/programtest"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/apitest"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/operatortest"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// soon is how long a test waits for the controller. It includes the 15 s in which the lease of a
// killed leader expires.
const soon = time.Minute

// bed holds an API server that has our CRDs, and the operator's binary.
type bed struct {
	server *apiserver.Server
	api    client.Client
	binary string
}

// binaries holds the programs that the tests share.
var binaries struct {
	sync.Mutex
	dir string
}

func TestMain(m *testing.M) {
	var err error
	if binaries.dir, err = os.MkdirTemp("", "kernel-gossip-binaries-"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(binaries.dir)
	defer stopSharedServer()

	// The tests mostly wait, so more of them run at once than there are CPUs. The command line can override this default.
	if err := flag.Set("test.parallel", strconv.Itoa(3*runtime.NumCPU())); err != nil {
		panic(err)
	}
	m.Run()
}

// build builds a binary of kernel-gossip, unless an earlier test has built it.
func build(t *testing.T, name string) string {
	t.Helper()
	binaries.Lock()
	defer binaries.Unlock()
	binary := filepath.Join(binaries.dir, name)
	if _, err := os.Stat(binary); err == nil {
		return binary
	}
	// Use the same flags as `make build`, so that both share the build cache.
	cmd := exec.Command("go", "build", "-trimpath", "-ldflags=-s -w", "-o", binary, "./"+name)
	cmd.Dir = "../../.." // Build in the root module, because the released binary uses that module's go.mod.
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, string(out))
	return binary
}

func (b *bed) kubectl(t *testing.T, args ...string) string {
	t.Helper()
	out, err := b.server.Kubectl(t.Context(), nil, args...)
	require.NoError(t, err)
	return out
}

// atLeast reports whether the API server is Kubernetes 1.minor or newer.
func (b *bed) atLeast(t *testing.T, minor uint) bool {
	t.Helper()
	ok, err := b.server.AtLeast(minor)
	require.NoError(t, err)
	return ok
}

// manifests applies the namespaces and RBAC objects of deploy/manifests.
func (b *bed) manifests(t *testing.T) {
	t.Helper()
	for _, file := range []string{"0-namespaces.yaml", "exporter-rbac.yaml", "operator-rbac.yaml"} {
		b.kubectl(t, "apply", "-f", "../../../deploy/manifests/"+file)
	}
}

// token returns a ServiceAccount's token. If no extra arguments are given, the token's audience is
// kernel-gossip.
func (b *bed) token(t *testing.T, namespace, name string, args ...string) string {
	t.Helper()
	if args == nil {
		args = []string{"--audience=kernel-gossip"}
	}
	return strings.TrimSpace(b.kubectl(t, append([]string{"-n", namespace, "create", "token", name}, args...)...))
}

func (b *bed) exporterToken(t *testing.T) string {
	return b.token(t, "kernel-gossip-node", "kernel-gossip-exporter")
}

func (b *bed) namespace(t *testing.T, name string) string {
	t.Helper()
	require.NoError(t, b.api.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}))
	return name
}

// pod creates a pod object. No kubelet runs the pod.
func (b *bed) pod(t *testing.T, namespace, name string, changes ...func(*corev1.Pod)) *corev1.Pod {
	t.Helper()
	p := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Image: "app"}}},
	}
	for _, change := range changes {
		change(p)
	}
	require.NoError(t, b.api.Create(t.Context(), p))
	return p
}

func onNode(name string) func(*corev1.Pod) { return func(p *corev1.Pod) { p.Spec.NodeName = name } }

func (b *bed) whisper(t *testing.T, namespace, name string) *v1alpha1.KernelWhisper {
	t.Helper()
	w := &v1alpha1.KernelWhisper{}
	require.NoError(t, b.api.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name}, w))
	return w
}

// lacks reports whether the KernelWhisper does not exist.
func (b *bed) lacks(t *testing.T, namespace, name string) bool {
	return apierrors.IsNotFound(b.api.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name}, &v1alpha1.KernelWhisper{}))
}

func (b *bed) whispers(t *testing.T, namespace string) []v1alpha1.KernelWhisper {
	t.Helper()
	list := &v1alpha1.KernelWhisperList{}
	require.NoError(t, b.api.List(t.Context(), list, client.InNamespace(namespace)))
	return list.Items
}

// await waits until a KernelWhisper meets a condition, and returns the KernelWhisper.
func (b *bed) await(t *testing.T, namespace, name string, within time.Duration, met func(*v1alpha1.KernelWhisper) bool) (w *v1alpha1.KernelWhisper) {
	t.Helper()
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		w = &v1alpha1.KernelWhisper{}
		require.NoError(c, b.api.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: name}, w))
		assert.True(c, met(w), "%s: %+v", name, w.Status)
	}, within, 100*time.Millisecond)
	return w
}

func active(w *v1alpha1.KernelWhisper) bool   { return w.Status.Phase == v1alpha1.Active }
func resolved(w *v1alpha1.KernelWhisper) bool { return w.Status.Phase == v1alpha1.Resolved }

// hasEvent waits for an Event on the pod, and returns its message.
func (b *bed) hasEvent(t *testing.T, p *corev1.Pod, reason, kind string) string {
	t.Helper()
	list := &corev1.EventList{}
	fields := client.MatchingFields{"involvedObject.kind": "Pod", "involvedObject.uid": string(p.UID), "reason": reason, "type": kind}
	require.Eventually(t, func() bool {
		return b.api.List(t.Context(), list, client.InNamespace(p.Namespace), fields) == nil && len(list.Items) > 0
	}, soon, 50*time.Millisecond, "an Event with %v", fields)
	return list.Items[0].Message
}

// write creates a temporary file with the content, and returns its path.
func write(t *testing.T, content string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(file, []byte(content), 0o600))
	return file
}

func freeAddress(t *testing.T) string {
	t.Helper()
	address, err := program.FreeAddress()
	require.NoError(t, err)
	return address
}

// outside returns a free address on one of this machine's non-loopback interfaces. Requests to that
// address look as if they came from another machine.
func outside(t *testing.T) string {
	t.Helper()
	addresses, err := net.InterfaceAddrs()
	require.NoError(t, err)
	for _, a := range addresses {
		if ip, ok := a.(*net.IPNet); ok && ip.IP.To4() != nil && !ip.IP.IsLoopback() {
			l, err := net.Listen("tcp", net.JoinHostPort(ip.IP.String(), "0"))
			require.NoError(t, err)
			defer l.Close()
			return l.Addr().String()
		}
	}
	t.Skip("this machine has only a loopback address")
	return ""
}

// process is a running program with a web server.
type process struct {
	url    string
	client *http.Client
	cmd    *exec.Cmd
	done   chan struct{}
	// token is the sender's token. It may be empty.
	token string
}

// launch starts a process that does not outlive the test. It sets environment variables so that the
// program behaves as if it ran in a pod.
func launch(t *testing.T, path, address string, args ...string) *process {
	t.Helper()
	cmd := exec.Command(path, append([]string{"--web.listen-address=" + address, "--log.level=warn"}, args...)...)
	cmd.Env = append(os.Environ(), "KUBERNETES_SERVICE_HOST=127.0.0.1", "KUBERNETES_SERVICE_PORT=443")
	cmd.Stdout, cmd.Stderr = t.Output(), t.Output()
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	require.NoError(t, cmd.Start())
	o := &process{url: "http://" + address, client: http.DefaultClient, cmd: cmd, done: make(chan struct{})}
	go func() { _ = cmd.Wait(); close(o.done) }()
	t.Cleanup(o.kill)
	return o
}

func (o *process) awaitReady(t *testing.T, within time.Duration) *process {
	t.Helper()
	require.Eventually(t, o.ready, within, 50*time.Millisecond, o.cmd.Path)
	return o
}

func (o *process) ready() bool {
	resp, err := o.client.Get(o.url + "/-/ready")
	return err == nil && resp.Body.Close() == nil && resp.StatusCode == http.StatusOK
}

// start starts a replica of the operator.
func (b *bed) start(t *testing.T, args ...string) *process {
	t.Helper()
	return b.startWith(t, b.server.Kubeconfig(), freeAddress(t), args...)
}

// startAsShipped starts the operator with the permissions of the manifests, and
// requires tokens.
func (b *bed) startAsShipped(t *testing.T, args ...string) *process {
	t.Helper()
	kubeconfig, err := b.server.UserKubeconfig("system:serviceaccount:kernel-gossip:kernel-gossip-operator", "system:serviceaccounts")
	require.NoError(t, err)
	return launch(t, b.binary, outside(t), append(args, "--namespace="+namespace, "--kubeconfig="+kubeconfig)...).awaitReady(t, 30*time.Second)
}

// startWith starts a replica of the operator with the given kubeconfig and listen address. The operator accepts
// reports without a token as unverified.
func (b *bed) startWith(t *testing.T, kubeconfig, address string, args ...string) *process {
	t.Helper()
	return launch(t, b.binary, address, append(args, "--no-web.require-token", "--kubeconfig="+kubeconfig)...).awaitReady(t, 30*time.Second)
}

// startPrometheus starts a Prometheus that scrapes the given target every second. It evaluates the
// given rules, and sends their alerts to the given Alertmanager.
func startPrometheus(t *testing.T, target, rules string, alertmanager *process, args ...string) *process {
	t.Helper()
	config := write(t, fmt.Sprintf(`global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: [%q]
alerting: {alertmanagers: [{static_configs: [{targets: [%q]}]}]}
scrape_configs: [{job_name: target, static_configs: [{targets: [%q]}]}]
`, write(t, "groups:\n  - name: test\n    rules:"+rules), strings.TrimPrefix(alertmanager.url, "http://"), strings.TrimPrefix(target, "http://")))
	return launch(t, programtest.Server(t, "prometheus"), freeAddress(t), append(args, "--config.file="+config, "--storage.tsdb.path="+t.TempDir())...).awaitReady(t, time.Minute)
}

// kill sends SIGKILL and waits until the process has exited.
func (o *process) kill() {
	_ = o.cmd.Process.Kill()
	<-o.done
}

// stop sends SIGTERM, as a kubelet does, and checks that the operator exits with status 0.
func (o *process) stop(t *testing.T) {
	t.Helper()
	require.NoError(t, o.cmd.Process.Signal(syscall.SIGTERM))
	select {
	case <-o.done:
	case <-time.After(45 * time.Second):
		require.Fail(t, "the operator does not exit")
	}
	assert.Equal(t, 0, o.cmd.ProcessState.ExitCode())
}

// ask sends a request with a token, which may be empty.
func (o *process) ask(t *testing.T, method, path, token, body string) (int, string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, o.url+path, strings.NewReader(body))
	require.NoError(t, err)
	req.Header.Set("Content-Type", "application/json")
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := o.client.Do(req)
	require.NoError(t, err)
	defer resp.Body.Close()
	answer, err := io.ReadAll(resp.Body)
	require.NoError(t, err)
	return resp.StatusCode, string(answer)
}

// post sends a body that must be accepted, and returns the response.
func (o *process) post(t *testing.T, path, body string) string {
	t.Helper()
	code, answer := o.ask(t, http.MethodPost, path, o.token, body)
	require.Equal(t, http.StatusOK, code, answer)
	return answer
}

// as returns a copy of the process that uses the given token in its requests.
func (o *process) as(token string) *process {
	other := *o
	other.token = token
	return &other
}

// offer sends an event that may be rejected.
func (o *process) offer(t *testing.T, e event.Event) (int, string) {
	t.Helper()
	body, err := json.Marshal(e)
	require.NoError(t, err)
	return o.ask(t, http.MethodPost, "/webhook/ebpf", o.token, string(body))
}

// send sends an event that must be accepted.
func (o *process) send(t *testing.T, e event.Event) {
	t.Helper()
	code, answer := o.offer(t, e)
	require.Equal(t, http.StatusOK, code, answer)
}

// offerAlert posts a firing alert, and returns the response.
func (o *process) offerAlert(t *testing.T, labels, annotations string) string {
	t.Helper()
	return o.post(t, "/webhook/alertmanager", fmt.Sprintf(
		`{"version":"4","alerts":[{"status":"firing","labels":{%s},"annotations":{%s},"startsAt":%q,"endsAt":"0001-01-01T00:00:00Z"}]}`,
		labels, annotations, time.Now().UTC().Format(time.RFC3339)))
}

func (o *process) alert(t *testing.T, labels, annotations string) {
	t.Helper()
	require.Contains(t, o.offerAlert(t, labels, annotations), "1 stored")
}

// tooLow stores what a poll reports if the workload "web" has a limit of 200m, and needs the given number of cores.
func (b *bed) tooLow(t *testing.T, namespace, kind string, neededCores float64) {
	t.Helper()
	id := workload.ID{Namespace: namespace, Kind: kind, Name: "web", Container: "app"}
	operatortest.StoreWeek(t, b.newStore(t), id, v1alpha1.LimitTooLow, v1alpha1.WorkloadEvidence{CPULimitCores: new(0.2), NeededCPULimitCores: &neededCores})
}

// newStore returns a store that reads everything from the API server.
func (b *bed) newStore(t *testing.T) *store.Kubernetes {
	s := store.NewKubernetes(t.Context(), b.api, store.Options{})
	s.UseCache(apitest.Unindexed{Reader: b.api})
	return s
}

// throttledPod returns the event of a throttled container.
func throttledPod(namespace, pod, container, uid string) event.CPUThrottle {
	return event.CPUThrottle{
		Head: event.Head{
			Type: event.TypeCPUThrottle, Namespace: namespace, PodName: pod, ContainerName: container, PodUID: uid, Timestamp: time.Now(),
		},
		CPU: event.CPU{ThrottlePercentage: 92.3, ActualCPUUsage: new(0.31), ReportedCPUUsage: new(0.24), CPULimit: new(0.5), PeriodSeconds: 60},
	}
}
