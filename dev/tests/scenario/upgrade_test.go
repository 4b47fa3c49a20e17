package scenario

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/releases"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

const upgradeScenario = "an upgrade from " + releases.Baseline + " loses no event"

func tagged(text, commit string) string { return strings.ReplaceAll(text, ":dev", ":"+commit) }

// testUpgrade replaces the installation with the baseline, and then upgrades it to the
// current version. Each version is installed from the manifests that were rendered from that
// version's chart.
func testUpgrade(t *testing.T, e *env) {
	const commit = releases.Baseline
	e = e.in(t, "from-"+commit)
	dir := prepared.Baseline
	require.NotEmpty(t, dir, "the release could not be built")
	for _, image := range images(dir, false)[:2] { // exporter and operator
		image.Reference = tagged(image.Reference, commit)
		require.NoError(t, e.Import(ctx, image))
	}
	today := e.kubectl(t, "kustomize", filepath.Join(root, "deploy", "manifests"))
	old := e.kubectl(t, "kustomize", filepath.Join(dir, "deploy", "manifests"))
	e.uninstall(t, today)
	e.install(t, tagged(old, commit))
	note(t, "the earlier release runs")

	throttled := pod("before-the-upgrade", load("app", "50m"))
	e.start(t, throttled)
	e.whisper(t, 2*time.Minute, throttled.Name, "app", "Active", isActive)
	sender := e.send(t, throttled)
	defer sender.stop()
	e.until(t, time.Minute, "20 events stored by the earlier release", func(t T) { require.GreaterOrEqual(t, sender.sent.Load(), int64(20)) })
	before := e.whispers(t)

	e.install(t, e.resizing(t, today))
	meanwhile := sender.sent.Load()
	e.until(t, time.Minute, "20 more events stored after the upgrade", func(t T) { require.GreaterOrEqual(t, sender.sent.Load(), meanwhile+20) })
	sender.stop()
	sent := sender.sent.Load()
	after := e.whispers(t)
	for _, w := range before {
		require.True(t, slices.ContainsFunc(after, func(now v1alpha1.KernelWhisper) bool { return now.UID == w.UID }), "KernelWhisper %s of the earlier release is gone", w.Name)
	}
	stored := e.signalsOf(t, throttled.Name, throttle)
	for i := range sent {
		require.True(t, slices.ContainsFunc(stored, func(w v1alpha1.KernelWhisper) bool { return w.Spec.ContainerName == containerOf(i) }),
			"the event about container %s was accepted and is lost", containerOf(i))
	}
	note(t, "%d events were sent without a token during the upgrade, with %d retries, and all were stored; the %d earlier KernelWhispers still exist", sent, sender.retries.Load(), len(before))

	later := pod("after-the-upgrade", load("app", "50m"))
	e.start(t, later)
	e.whisper(t, 2*time.Minute, later.Name, "app", "Active", isActive)
	note(t, "the exporter keeps reporting")
	// This installation does not require tokens, so a report without a token is accepted.
	e.raisesNoLimit(t, "", http.StatusOK)
}

// uninstall deletes the objects of the manifests, except namespaces.
func (e *env) uninstall(t T, manifests string) {
	var rest []string
	for document := range strings.SplitSeq(manifests, "\n---\n") {
		if !strings.Contains("\n"+document, "\nkind: Namespace\n") {
			rest = append(rest, document)
		}
	}
	must(e.Kubectl(ctx, strings.Join(rest, "\n---\n"), "delete", "--ignore-not-found", "--timeout=5m", "-f", "-"))(t)
}

// install applies manifests and waits until both programs are ready.
func (e *env) install(t T, manifests string) {
	must(e.Kubectl(ctx, manifests, "apply", "-f", "-"))(t)
	e.awaitRollout(t)
}

// sender sends events without a token, and retries each event until it is accepted.
type sender struct {
	sent, retries atomic.Int64
	stop          func()
}

func containerOf(i int64) string { return fmt.Sprintf("c%d", i) }

// send sends several events per second to the operator's Service. Each event is about a different
// container of the pod.
func (e *env) send(t T, p *corev1.Pod) *sender {
	service := must(e.Set.CoreV1().Services(System).Get(ctx, "kernel-gossip-operator", metav1.GetOptions{}))(t)
	url := "http://" + service.Spec.ClusterIP + ":8080/webhook/ebpf"
	s, done := &sender{}, make(chan struct{})
	ctx, cancel := context.WithCancel(ctx)
	s.stop = func() { cancel(); <-done }
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			body := fmt.Sprintf(`{"type":"cpu_throttle","namespace":%q,"pod_name":%q,"container_name":%q,"throttle_percentage":92,"timestamp":%q}`,
				p.Namespace, p.Name, containerOf(s.sent.Load()), time.Now().Format(time.RFC3339Nano))
			// A request in progress is not canceled, because its event must be counted if it is
			// accepted.
			status, err := request(http.MethodPost, url, "", body)
			if err == nil && status == http.StatusOK {
				s.sent.Add(1)
			} else {
				s.retries.Add(1)
			}
			time.Sleep(300 * time.Millisecond)
		}
	}()
	return s
}
