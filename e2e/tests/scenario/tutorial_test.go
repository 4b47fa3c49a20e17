package scenario

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	tutorialPage = "docs/tutorial.md"
	// tutorialLimit is the limit in the page's commands. Readers replace it with the limit that is recommended to them.
	tutorialLimit = "1100m"
)

// tutorialSteps lists the tutorial's commands in order. Each entry has the beginning of a command,
// and a regular expression for the command's output. The group "limit" captures the recommended
// limit, and the group "run" captures a printed command that the reader may run.
var tutorialSteps = []struct{ command, output string }{
	{"kubectl -n kernel-gossip rollout status", `successfully rolled out`},
	{"kubectl create namespace", `created`},
	{"kubectl apply", `created`},
	{"kubectl rollout status", `successfully rolled out`},
	{"kubectl gossip show deployment/sample -n tutorial --from kubelets", `Container app is throttled in \d+% of CPU periods, limit 200m`},
	{"kubectl get findings", `(?m) cpu_throttle .* [\d.]+% +200m +\d+m +Active`},
	{"kubectl gossip show", `Set the CPU limit of container app to (?P<limit>\d+m) \(now 200m\)(?s:.*)\nRun +(?P<run>kubectl .*)`},
	{"kubectl set resources", `resource requirements updated|^\s*$`},
	{"kubectl rollout status", `successfully rolled out`},
	{"kubectl gossip show deployment/sample -n tutorial --from kubelets", `Container app is (not|only slightly) throttled, limit ` + tutorialLimit},
	{"kubectl delete namespace", `deleted`},
}

// testTutorial runs the tutorial's commands after the installation, and logs the output that the page quotes.
// Like a reader, it repeats a command until the expected output appears.
func testTutorial(t *testing.T, e *env) {
	lines := must(Commands(root, tutorialPage, ""))(t)
	require.Len(t, lines, len(tutorialSteps))
	t.Cleanup(func() { // the sample must not take CPU time from later scenarios
		_, _ = e.Shell(ctx, root, "kubectl delete deployment sample -n tutorial --ignore-not-found")
	})
	began, recommended := time.Now(), tutorialLimit
	for i, step := range tutorialSteps {
		line := strings.ReplaceAll(lines[i], tutorialLimit, recommended)
		want := regexp.MustCompile(strings.ReplaceAll(step.output, tutorialLimit, recommended))
		var out string
		e.until(t, 90*time.Second, line, func(t T) {
			out = must(e.Shell(ctx, root, line))(t)
			require.Regexp(t, want, out)
		})
		t.Logf("after %.0f s: %s\n%s", time.Since(began).Seconds(), line, out)
		if group := want.SubexpIndex("limit"); group >= 0 {
			match := want.FindStringSubmatch(out)
			recommended = match[group]
			printed := match[want.SubexpIndex("run")]
			require.Contains(t, printed, recommended)
			e.asked(t, printed, func(t T) { must(e.Shell(ctx, root, printed))(t) })
		}
	}
	e.until(t, time.Minute, "the end of the sample", func(t T) {
		var pods corev1.PodList
		require.NoError(t, e.API.List(ctx, &pods, client.InNamespace("tutorial")))
		require.Empty(t, pods.Items)
	})
	note(t, "%d commands; the recommended limit of %s ended the throttling", len(lines), recommended)
}

func TestEachTutorialCommandHasAStep(t *testing.T) {
	lines := must(Commands(root, tutorialPage, ""))(t)
	require.Len(t, lines, len(tutorialSteps))
	for i, step := range tutorialSteps {
		assert.True(t, strings.HasPrefix(lines[i], step.command), "%q does not begin with %q", lines[i], step.command)
	}
}
