package scenario

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/cluster"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

// ordinary is a workload of testdata/twelve.
type ordinary struct {
	namespace, kind, name string
	throttled             bool // the workload's CPU limit is too low
	crashes               bool // its probes fail because of the limit
	helm                  bool

	*env
	dir   string // the team's repository
	token string // of a user who may read the namespace
}

func (w *ordinary) ref() string { return w.kind + "/" + w.name }

func twelve() []*ordinary {
	return []*ordinary{
		{namespace: "front", kind: "deployment", name: "checkout", throttled: true, helm: true},
		{namespace: "front", kind: "deployment", name: "ledger", throttled: true},
		{namespace: "front", kind: "deployment", name: "probed", throttled: true, crashes: true},
		{namespace: "front", kind: "deployment", name: "slowstart", throttled: true, crashes: true},
		{namespace: "back", kind: "statefulset", name: "db", throttled: true},
		{namespace: "back", kind: "deployment", name: "meshed", throttled: true},
		{namespace: "back", kind: "deployment", name: "scaled", throttled: true},
		{namespace: "back", kind: "deployment", name: "podlevel", throttled: true},
		{namespace: "back", kind: "deployment", name: "mild", throttled: true},
		{namespace: "back", kind: "cronjob", name: "report", throttled: true},
		{namespace: "front", kind: "deployment", name: "nolimit"},
		{namespace: "front", kind: "deployment", name: "roomy"},
	}
}

const installCheckout = "helm upgrade --install checkout ./web -n front"

// testOneAnswer deploys twelve ordinary workloads. All interfaces must give the same answer about
// each of them, and following that answer must end the throttling and the crash loops.
func testOneAnswer(t *testing.T, e *env) {
	dir := filepath.Join(e.Dir, "twelve")
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/twelve")))
	all := twelve()
	tokens := map[string]string{"front": e.in(t, "front").viewer(t), "back": e.in(t, "back").viewer(t)}
	for _, w := range all {
		w.env, w.dir, w.token = e.in(t, w.namespace), dir, tokens[w.namespace]
	}
	must(e.Shell(ctx, dir, "kubectl apply -f workloads.yaml && "+installCheckout))(t)
	defer func() {
		if !*keep {
			must(e.Shell(ctx, dir, "kubectl delete -f workloads.yaml && helm uninstall checkout -n front"))(t)
		}
	}()

	var loops sync.WaitGroup
	for _, w := range all {
		if w.crashes {
			loops.Go(func() { t.Run(w.name+" has a command in time", w.hasCommandInTime) })
		}
	}
	loops.Wait()
	for _, w := range all {
		t.Run(w.name+" has one answer", w.hasOneAnswer)
	}
	if t.Failed() {
		return
	}
	each(t, slices.DeleteFunc(all, func(w *ordinary) bool { return !w.crashes && !w.helm }), func(t *testing.T, w *ordinary) { w.follow(t) })
}

func (w *ordinary) gossip(t T, line string) string {
	return must(w.Shell(ctx, w.dir, "kubectl gossip "+line+" -n "+w.namespace))(t)
}

func (w *ordinary) replicas(t T) []corev1.Pod {
	var pods corev1.PodList
	require.NoError(t, w.API.List(ctx, &pods, client.InNamespace(w.namespace), client.MatchingLabels{"app": w.name}))
	return slices.DeleteFunc(pods.Items, func(p corev1.Pod) bool { return !p.DeletionTimestamp.IsZero() })
}

func restarts(pods []corev1.Pod) (n int32) {
	for _, p := range pods {
		for _, s := range p.Status.ContainerStatuses {
			n += s.RestartCount
		}
	}
	return n
}

var printedCommand = regexp.MustCompile(`(?m)kubectl (set resources|patch) .*$`)

func (w *ordinary) hasCommandInTime(t *testing.T) {
	w.until(t, 3*time.Minute, "the second restart", func(t T) { require.GreaterOrEqual(t, restarts(w.replicas(t)), int32(2)) })
	took := w.until(t, 90*time.Second, "a command", func(t T) { require.Regexp(t, printedCommand, w.gossip(t, "show "+w.ref())) })
	assert.Less(t, took, 3*time.Minute)
	note(t, "%s has a command %.0f s after its second restart", w.name, took.Seconds())
}

// hasOneAnswer waits until all interfaces name the same limit at the same time. They read their
// sources at different intervals, so they can differ for a moment after new evidence.
func (w *ordinary) hasOneAnswer(t *testing.T) {
	var limits, alerts []string
	var show string
	w.until(t, 3*time.Minute, "one answer", func(t T) {
		time.Sleep(2 * time.Second) // leaves the CPUs to the workloads
		show = w.gossip(t, "show "+w.ref())
		firing := w.alerts(t)
		if w.throttled {
			delete(firing, "KernelGossipWaitingForCPU") // Twelve workloads compete for two CPUs, which is a separate problem.
		}
		alerts = slices.Sorted(maps.Keys(firing))
		if !w.throttled {
			require.NotContains(t, show, "the CPU limit of")
			return
		}
		require.Len(t, alerts, 1, show)
		limits = nil
		for _, v := range w.views(t, show, firing[alerts[0]]) {
			found := regexp.MustCompile(v.limit).FindAllStringSubmatch(v.text, -1)
			require.NotEmpty(t, found, "%s names no limit:\n%s", v.name, v.text)
			for _, match := range found {
				amount := resource.MustParse(match[1]) // fix spells 1000m as 1, as it does in the file.
				limits = append(limits, amount.String())
				require.Equal(t, limits[0], amount.String(), "%s differs from show:\n%s\n%s", v.name, v.text, show)
			}
		}
	})
	t.Logf("kubectl gossip show %s\n%s", w.ref(), show)
	assert.LessOrEqual(t, strings.Count(show, "\n"), 20, "the answer is too long")
	assert.LessOrEqual(t, len(alerts), 1, "%s has the alerts %v", w.name, alerts)
	if w.name == "roomy" {
		assert.Empty(t, alerts)
	}
	note(t, "%s: limit %v, alert %v", w.name, slices.Compact(limits), alerts)
}

// view is what one interface says about a workload.
type view struct {
	name, text string
	limit      string // a regular expression whose first group is the recommended limit
}

func (w *ordinary) views(t T, show, alert string) []view {
	const headline = `[Ss]et the (?:pod-level CPU limit|CPU limit of container \w+) to (\d+m)`
	name := regexp.QuoteMeta(w.name)
	row := regexp.MustCompile(`(?s)<li><details id="` + w.namespace + `/[^"]*` + name + `".*?</summary>`).FindString(w.page(t))
	assert.Contains(t, row, `data-problem="`+w.problem()+`"`)
	views := []view{
		{"show", show, headline},
		{"the list", w.gossip(t, "-o wide"), `(?m)` + w.kind + `/` + name + ` .* \d+m +(\d+m) .* ` + w.problem() + ` `},
		{"why", w.gossip(t, "why "+w.ref()), headline},
		{"fix", must(w.Shell(ctx, w.dir, w.fix("")))(t), `CPU limit changes from \d+m to (\d+m?)`},
		{"the page", row, `set to </small><b>(\d+m)`},
		{"kubectl get workloadlimits", w.kubectl(t, "-n", w.namespace, "get", "workloadlimits"), `(?m)^\S*` + w.kind + `\.` + name + `\b.* \d+m +(\d+m) .* Active`},
	}
	// The rules have no limit for a container that never lives for 90 seconds.
	if !w.crashes || strings.Contains(alert, "CPU limit of about") {
		views = append(views, view{"the alert", alert, `CPU limit of about (\d+m)`})
	}
	if !w.helm { // A patch would make the next helm upgrade fail.
		views = append(views, view{"patch", w.gossip(t, "patch "+w.ref()), `limits:\s+cpu: (\d+m)`})
	}
	return views
}

// problem returns the type of the workload's most urgent finding.
func (w *ordinary) problem() string {
	if w.crashes {
		return string(restarted)
	}
	return string(throttle)
}

// page returns the operator's page of findings for the workload's namespace.
func (w *ordinary) page(t T) string {
	operator := w.pods(t, System, "kernel-gossip-operator")
	require.NotEmpty(t, operator)
	return get(t, "http://"+operator[0].Status.PodIP+":8080/whispers/?namespace="+w.namespace, w.token)
}

// alerts returns the descriptions of the workload's alerts in Alertmanager, by their names.
func (w *ordinary) alerts(t T) map[string]string {
	var all []struct {
		Labels      struct{ Alertname, Namespace, Workload string }
		Annotations struct{ Description string }
	}
	require.NoError(t, json.Unmarshal(must(program.Get(ctx, cluster.AlertmanagerURL+"/api/v2/alerts"))(t), &all))
	own := map[string]string{}
	for _, a := range all {
		isAboutOnePod := a.Labels.Alertname == "KernelGossipMetricsLie"
		if a.Labels.Namespace == w.namespace && a.Labels.Workload == w.name && !isAboutOnePod {
			require.NotContains(t, own, a.Labels.Alertname, "the alert fires twice")
			own[a.Labels.Alertname] = a.Annotations.Description
		}
	}
	return own
}

// follow applies the advice, and checks that the new pods are neither throttled nor restarted.
func (w *ordinary) follow(t *testing.T) {
	command := printedCommand.FindString(w.gossip(t, "show "+w.ref()))
	if w.helm {
		command = w.fix("--write") + " && " + installCheckout
	}
	must(w.Shell(ctx, w.dir, command))(t)
	w.kubectl(t, "-n", w.namespace, "rollout", "status", w.ref(), "--timeout=5m")
	// At the old limits, the first restart came after a minute.
	during(90*time.Second, 5*time.Second, func() { require.Zero(t, restarts(w.replicas(t))) })
	for _, p := range w.replicas(t) {
		periods, throttled := w.counts(t, p.Name, "app")
		assert.Less(t, throttled, 0.05*periods, p.Name)
		note(t, "after the advice, %s has no restart, and is throttled in %g of %g periods", p.Name, throttled, periods)
	}
}

// fix returns the command that carries the advice to the workload's source.
func (w *ordinary) fix(flags string) string {
	source := "workloads.yaml"
	if w.helm {
		source = "-- helm template checkout ./web"
	}
	return fmt.Sprintf("kubectl gossip fix %s -n %s %s %s", w.ref(), w.namespace, flags, source)
}
