package verdict_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

// step is something that a user or Kubernetes does, and the finding some minutes later.
type step struct {
	do   func(*world)
	want string
}

func rollOut(cores float64) func(*world) {
	return func(w *world) {
		w.setTemplate(cores)
		w.deletePods()
		w.startPod()
	}
}

func editTemplate(cores float64) func(*world) { return func(w *world) { w.setTemplate(cores) } }

func resize(cores float64) func(*world) {
	return func(w *world) {
		w.pod.Spec = podSpec(cores)
		require.NoError(w, w.api.Update(w.Context(), w.pod))
		w.limit = cores
		w.resized = true
	}
}

func annotate(w *world, o client.Object, budget string) {
	o.SetAnnotations(map[string]string{"kernel-gossip.dev/throttle-budget": budget})
	require.NoError(w, w.api.Update(w.Context(), o))
}

func budget(value string) func(*world) { return func(w *world) { annotate(w, w.object(), value) } }

// optIn waits for the next report, because the modeled exporter does not read the annotation.
func optIn(w *world) {
	budget("1%")(w)
	w.pass(5 * time.Minute)
}

func namespaceBudget(value string) func(*world) {
	return func(w *world) { annotate(w, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}, value) }
}

func deleteWorkload(w *world) {
	w.deletePods()
	require.NoError(w, w.api.Delete(w.Context(), w.object()))
}

func wait(d time.Duration) func(*world) { return func(w *world) { w.now = w.now.Add(d) } }

func restartOperator(w *world) { w.startOperator() }

const (
	throttled   = "200m to 1100m"
	fixed       = "resolved at 1100m"
	ended       = "resolved at 200m"
	onlyResized = "template 200m to 1100m"
)

// Each life cycle begins with a pod that is throttled at 200m.
func TestLifeCycles(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates each life cycle in several installations")
	}

	const (
		recurring = "Deployment CronJob"
		runs      = "Job Workflow"
	)
	finish := (*world).finishPod
	removePods := (*world).deletePods
	startPod := (*world).startPod

	cycles := []struct {
		name, kinds string
		steps       []step
	}{
		{"fixed, changed again, rolled back", recurring + " Workflow", []step{
			{rollOut(1.1), fixed}, {rollOut(2), "resolved at 2000m"}, {rollOut(0.4), "400m to 1100m"}, {rollOut(0.2), throttled}, {rollOut(0), "resolved at no limit"},
		}},
		{"resized, then fixed", recurring, []step{{resize(1.1), onlyResized}, {wait(24 * time.Hour), onlyResized}, {editTemplate(1.1), fixed}}},
		{"resized twice, then replaced", recurring, []step{{resize(0.4), "400m to 1100m"}, {resize(1.1), onlyResized}, {rollOut(0.2), throttled}}},
		{"resized, then without pods", recurring, []step{{resize(1.1), onlyResized}, {removePods, throttled}, {wait(time.Hour), throttled}, {editTemplate(1.1), fixed}}},
		{"resized without a template to change", runs, []step{{resize(1.1), fixed}}},
		{"opted out", recurring + " Job", []step{{budget("off"), ended}, {optIn, throttled}}},
		{"namespace opted out", recurring + " " + runs, []step{{namespaceBudget("off"), ended}, {rollOut(0.2), ended}}},
		{"opted out between runs", "CronJob", []step{{finish, throttled}, {budget("off"), ended}, {startPod, ended}}},
		{"scaled to zero", recurring, []step{{removePods, throttled}, {wait(48 * time.Hour), throttled}, {startPod, throttled}}},
		{"fixed and rolled back without pods", recurring, []step{
			{finish, throttled}, {editTemplate(1.1), fixed}, {editTemplate(0.2), throttled}, {editTemplate(0), "resolved at no limit"},
		}},
		{"finished", runs, []step{{finish, ended}, {wait(10 * time.Minute), "none"}, {deleteWorkload, "none"}}},
		{"deleted", recurring + " " + runs, []step{{deleteWorkload, ended}, {wait(10 * time.Minute), "none"}}},
		{"operator restarted", recurring, []step{{restartOperator, throttled}, {removePods, throttled}, {restartOperator, throttled}, {rollOut(1.1), fixed}, {restartOperator, fixed}}},
	}
	setups := []struct {
		name     string
		interval time.Duration
		restarts bool
	}{
		{"without Prometheus", 0, false},
		{"without Prometheus, with restarts", 0, true},
		{"with Prometheus", time.Minute, false},
		{"with rare polls and restarts", 10 * time.Minute, true},
	}

	for _, cycle := range cycles {
		for kind := range strings.FieldsSeq(cycle.kinds) {
			for _, setup := range setups {
				t.Run(cycle.name+"/"+kind+"/"+setup.name, func(t *testing.T) {
					w := newWorld(t, kind, setup.interval)
					w.pass(2*time.Minute + setup.interval)
					require.Equal(t, throttled, w.state())

					for i, s := range cycle.steps {
						if setup.restarts {
							w.startOperator()
						}
						w.check(s, fmt.Sprint("step ", i+1))
					}
				})
			}
		}
	}
}

// check performs a step. A finding that is active before and after the step must keep its start time.
func (w *world) check(s step, name string) {
	before := w.finding()
	s.do(w)
	w.pass(6 * time.Minute)
	if strings.Contains(s.want, " to ") {
		w.pass(w.interval) // A problem begins with the second poll that shows it.
	}
	require.Equal(w, s.want, w.state(), name)

	if after := w.finding(); before != nil && after != nil && before.Status.Phase == after.Status.Phase {
		assert.Equal(w, before.Spec.DetectedAt, after.Spec.DetectedAt, name)
	}
}

func TestAnUnchangedFindingIsNotWrittenAgain(t *testing.T) {
	for _, interval := range []time.Duration{0, time.Minute} {
		w := newWorld(t, "CronJob", interval)
		for _, s := range []step{{wait(0), throttled}, {(*world).finishPod, throttled}, {(*world).deletePods, throttled}, {budget("off"), ended}} {
			w.check(s, s.want)
			before := w.finding()
			w.startOperator()
			w.pass(20 * time.Minute)
			assert.Equal(t, before, w.finding())
		}
	}
}

func TestALastingProblemOutlivesTheTTL(t *testing.T) {
	keep := finding.Retention{TTL: 24 * time.Hour}
	for name, s := range map[string]step{"between runs": {(*world).deletePods, throttled}, "resized": {resize(1.1), onlyResized}} {
		w := newWorld(t, "CronJob", time.Minute)
		w.check(step{wait(0), throttled}, name)
		w.check(s, name)
		w.check(step{wait(keep.TTL), s.want}, name)

		expires := keep.ExpiresAt(w.finding())
		assert.True(t, expires.IsZero() || expires.After(w.now), name)
	}
}

func TestTheStartSurvivesAChangeOfSource(t *testing.T) {
	w := newWorld(t, "Deployment", time.Minute)
	began := w.now
	w.unscraped = true

	for _, reason := range []string{v1alpha1.ReasonPodFindings, v1alpha1.ReasonMeasured} {
		w.pass(4 * time.Minute)
		assert.Equal(t, reason, w.finding().Status.Reason())
		assert.Equal(t, began, w.finding().Spec.DetectedAt.UTC())
		w.unscraped = false
	}
}

func becomeCalm(w *world) { w.calm = true }

func TestEvidenceFromPodsExpires(t *testing.T) {
	for kind, steps := range map[string][]step{
		"Deployment": {{wait(0), throttled}, {becomeCalm, throttled}, {wait(0), ended}},
		"CronJob":    {{wait(0), throttled}, {becomeCalm, throttled}, {wait(6 * 24 * time.Hour), throttled}, {wait(24 * time.Hour), ended}},
	} {
		w := newWorld(t, kind, 0)
		for i, s := range steps {
			w.check(s, fmt.Sprint(kind, " ", i+1))
		}
	}
}

func TestALimitFromAWebhookIsNotRemovedBetweenRuns(t *testing.T) {
	w := newWorld(t, "CronJob", 0)
	w.check(step{editTemplate(0), throttled}, "running")
	w.check(step{(*world).deletePods, throttled}, "idle")
}
