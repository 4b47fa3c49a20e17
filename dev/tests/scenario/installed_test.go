package scenario

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// slowed is a Deployment that is throttled in most periods. Its namespace has the same name.
type slowed struct {
	name, limit string
	load        []string
	enough      string // the recommended limit

	*env
	deployment *appsv1.Deployment
}

// testInstalled checks the installation that the README describes, with unshortened intervals.
// Every interface must show the same recommended limit for a throttled Deployment, and that limit
// must end the throttling.
func testInstalled(t *testing.T, e *env) {
	e.Patience = 1
	all := []*slowed{
		{name: "threads", limit: "200m", load: []string{"-busy=1s", "-idle=3s", "-threads=8"}, enough: "2000m"},
		{name: "loop", limit: "100m", load: []string{"-shape=closed-loop"}, enough: "1000m"},
		{name: "checkout", limit: "200m", load: []string{"-busy=1s", "-idle=3s", "-threads=1"}, enough: "1000m"},
	}
	for _, s := range all {
		c := load("app", s.limit, s.load...)
		c.Resources.Requests[corev1.ResourceCPU] = resource.MustParse("50m")
		s.env = e.in(t, s.name)
		s.deployment = s.deploymentOf(s.name, replicas, c)
		s.create(t, s.deployment)
	}
	each(t, all, func(t *testing.T, s *slowed) { s.showsOneLimit(t) })
	for _, s := range all { // One at a time, because threads that wait for a CPU are not throttled.
		s.setLimit(t)
		if s.name == "checkout" {
			s.comparesWithPrediction(t)
		}
		s.remove(t, s.deployment)
	}
}

// display is an interface that shows the recommended limit, such as a command, a page or an alert.
type display struct {
	name   string
	within time.Duration // the timeout, which starts when the pods are running
	read   func(T) string
	limit  string // a regular expression for the text before the limit
}

func (s *slowed) displays(t T) []display {
	const pods, whole, column = 5 * time.Minute, 10 * time.Minute, `% +\d+m +`
	// Throttling during startup alone raises no alert. Data about the throttling after startup is
	// available by minute 8. The workload's records and the alert that reads them are in two groups,
	// and each group is evaluated every three minutes.
	const afterStart = 15 * time.Minute
	kubectl := func(args ...string) func(T) string {
		return func(t T) string { return s.kubectl(t, append(args, "-n", s.name)...) }
	}
	token := s.viewer(t)
	page := func(p corev1.Pod, path string) func(T) string {
		return func(t T) string { return get(t, "http://"+p.Status.PodIP+path+"?namespace="+s.name, token) }
	}
	exporter, operator := s.exporters(t)[0], s.pods(t, System, "kernel-gossip-operator")[0]
	return []display{
		{"kubectl get kw", pods, kubectl("get", "kw"), column},
		{"kubectl get ww", whole, kubectl("get", "ww"), column},
		{"kubectl gossip", pods, kubectl("gossip"), column},
		{"kubectl gossip show", pods, kubectl("gossip", "show", "deployment/"+s.name), `container app to |--limits=cpu=`},
		{"the patch", whole, kubectl("get", "ww", "-o", "jsonpath={.items[*].status.patch}"), `cpu: `},
		{"Events", pods, kubectl("get", "events"), `set it to `},
		{"the page of findings", pods, page(operator, ":8080/whispers/"), `set to </small><b>|--limits=cpu=`},
		{"the node's page", pods, page(exporter, ":9955/"), `"Set to"><b>`},
		{"top", pods, func(t T) string {
			return s.kubectl(t, "-n", Nodes, "exec", exporter.Name, "--", "/kernel-gossip-exporter", "top", "--url=http://127.0.0.1:9955")
		}, `(?m)^` + s.name + ` .*% +\d+m +`},
		{"the dashboard", whole, func(t T) (text string) {
			for _, v := range instant(t, s.Prometheus, `workload:kernel_gossip_cpu_limit_enough_cores:max7d{namespace="`+s.name+`"}`) {
				text += fmt.Sprintf("%.0fm\n", 1000*v.Value)
			}
			return text
		}, ``},
		{"alerts", afterStart, func(t T) (text string) {
			for _, a := range must(s.Prometheus.Alerts(ctx))(t).Alerts {
				if string(a.Labels["namespace"]) == s.name {
					text += fmt.Sprintln(a.Annotations["summary"], a.Annotations["description"])
				}
			}
			return text
		}, `CPU limit of about `},
	}
}

// showsOneLimit polls all interfaces until each has shown a limit. No interface may ever show a
// limit other than the expected one.
func (s *slowed) showsOneLimit(t *testing.T) {
	pods, _ := s.runningOf(t, s.deployment)
	began, displays := time.Now(), s.displays(t)
	s.until(t, time.Minute, "a KernelWhisper for each pod", func(t T) {
		for _, name := range pods {
			require.Len(t, s.signalsOf(t, name, throttle), 1)
		}
	})
	named, times := map[string]bool{}, []string{fmt.Sprintf("each pod has a KernelWhisper after %.0f s", time.Since(began).Seconds())}
	wrong := map[string]bool{}
	for len(named) < len(displays) {
		time.Sleep(15 * time.Second)
		for _, p := range displays {
			var text string
			s.asked(t, p.name, func(t T) { text = p.read(t) })
			for _, match := range regexp.MustCompile(`(?:`+p.limit+`)(\d+m)\b`).FindAllStringSubmatch(text, -1) {
				if match[1] != s.enough && !wrong[p.name] {
					wrong[p.name] = true
					t.Errorf("%s shows %s for %s after %s, not %s", p.name, match[1], s.name, time.Since(began), s.enough)
				}
				if !named[p.name] {
					named[p.name], times = true, append(times, fmt.Sprintf("%s %.0f s", p.name, time.Since(began).Seconds()))
				}
			}
			require.True(t, named[p.name] || time.Since(began) < p.within, "%s shows no limit for %s:\n%s", p.name, s.name, text)
		}
	}
	note(t, "%s has a limit of %s, and the recommended limit %s appears as follows: %s", s.name, s.limit, s.enough, strings.Join(times, ", "))
}

// setLimit runs the printed command, and measures the throttling of the new pods.
func (s *slowed) setLimit(t *testing.T) {
	command := regexp.MustCompile(`kubectl set resources .*`).FindString(s.kubectl(t, "gossip", "show", "deployment/"+s.name, "-n", s.name))
	require.Contains(t, command, "--limits=cpu="+s.enough)
	must(s.Shell(ctx, root, command))(t)
	s.kubectl(t, "-n", s.name, "rollout", "status", "deployment/"+s.name, "--timeout=5m")
	pods, _ := s.runningOf(t, s.deployment)
	took := s.until(t, 2*time.Minute, "the new limit and its throttling in kubectl gossip show", func(t T) {
		require.Regexp(t, `\(now `+s.enough+`\)\.\n(?s:.*)Throttled periods went from [\d.]+% to [\d.]+%`, s.kubectl(t, "gossip", "show", "deployment/"+s.name, "-n", s.name))
	})
	note(t, "%s: kubectl gossip show has the new limit %.0f s after the rollout", s.name, took.Seconds())
	s.workloadWhisper(t, s.name, "Resolved", func(t T, w *v1alpha1.WorkloadWhisper) { require.Equal(t, v1alpha1.Resolved, w.Status.Phase) })
	var periods, throttled, seconds float64
	s.until(t, 10*time.Minute, "1,500 periods at the new limit", func(t T) {
		scraped := s.scrape(t)
		periods, throttled, seconds = 0, 0, 0
		for _, pod := range pods {
			periods += scraped.need(t, "kernel_gossip_cpu_periods_total", labels{s.name, pod, "app"})
			throttled += scraped.need(t, "kernel_gossip_cpu_throttled_periods_total", labels{s.name, pod, "app"})
			seconds += scraped.need(t, "kernel_gossip_cpu_throttled_seconds_total", labels{s.name, pod, "app"})
		}
		require.GreaterOrEqual(t, periods, 1500.0)
	})
	note(t, "%s: the finding is Resolved, and the pods are throttled in %.0f of %.0f periods, for a total of %.0f ms", command, throttled, periods, 1000*seconds)
	if throttled/periods >= limit.Budget {
		enough := resource.MustParse(s.enough)
		perPeriod := time.Duration(seconds / throttled * float64(time.Second))
		assert.True(t, limit.IsBrief(enough.AsApproximateFloat64(), perPeriod, limit.Period), s.name)
	}
}

// comparesWithPrediction waits until the operator has measured the throttling at the new limit.
// That takes ten minutes.
func (s *slowed) comparesWithPrediction(t *testing.T) {
	time.Sleep(2 * time.Minute) // workloadWhisper alone would time out after ten minutes.
	w := s.workloadWhisper(t, s.name, "predicted and measured", func(t T, w *v1alpha1.WorkloadWhisper) {
		require.True(t, len(w.Status.Changes) > 0 && w.Status.Changes[0].MeasuredPercentage != nil, "the changes are %v", w.Status.Changes)
	})
	change := w.Status.Changes[0]
	assert.Equal(t, w.Spec.Evidence.RecommendedIsStep, change.PredictedPercentage == nil, "only a step has no prediction")
	note(t, "%s: %s", s.name, workload.Summary(change))
	assert.True(t, verdict.MeetsBudget(change))
	assert.Equal(t, v1alpha1.Resolved, w.Status.Phase)
	assert.Contains(t, s.kubectl(t, "gossip", "show", "deployment/"+s.name, "-n", s.name), "is enough (now "+s.enough+")")
}
