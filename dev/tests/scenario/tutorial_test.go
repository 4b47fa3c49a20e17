package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/dev/demo/sample"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/cluster"
	"github.com/kernel-gossip/kernel-gossip/event"
)

const tutorialPage = "docs/tutorial.md"

// tutorialSteps has a pattern for the output of each command in the tutorial. The page quotes each output.
var tutorialSteps = []struct{ command, output string }{
	{"kubectl gossip -n", `deployment/sample +server +latency \+\d.* 250m .* \d+m`},
	{"kubectl gossip show", `(?s)slowest 1% of requests by \d.*kubectl set resources deployment/sample `},
	{"kubectl gossip show", `slowest 1% of requests went from [\d.]+ s to \d+ ms`},
	{"kubectl logs", `requests took \d+ ms`},
}

// testTutorial installs the sample as make try does, and runs the tutorial's commands. Like an impatient
// reader, it repeats a command until the expected output appears, and runs the printed fix at once.
func testTutorial(t *testing.T, e *env) {
	e = e.in(t, sample.Namespace)
	e.startSample(t)
	e.assertHookRan(t)

	began := time.Now()
	var outputs []string
	for i, line := range must(Commands(root, tutorialPage, ""))(t) {
		var out string
		e.until(t, 3*time.Minute, line, func(t T) {
			out = must(e.Shell(ctx, root, line))(t)
			require.Regexp(t, tutorialSteps[i].output, out)
		})
		t.Logf("after %.0f s: %s\n%s", time.Since(began).Seconds(), line, out)
		outputs = append(outputs, out)

		e.assertOnlyThrottlingFindings(t)
		if fix := printedCommand.FindString(out); fix != "" {
			must(e.Shell(ctx, root, fix))(t)
		}
	}

	assert.NotRegexp(t, printedCommand, outputs[2], "the result recommends a second limit")
	note(t, "the tutorial took %.0f s; %s quotes this run", time.Since(began).Seconds(), writeTutorial(t, outputs))
}

func (e *env) startSample(t *testing.T) {
	must(e.Kubectl(ctx, sample.Manifest(SampleImage), "apply", "-n", e.Namespace, "-f", "-"))(t)
	t.Cleanup(func() { // The sample must not take CPU time from later scenarios.
		e.kubectl(t, "delete", "deployment/sample", "-n", e.Namespace, "--cascade=foreground")
	})
	e.kubectl(t, "rollout", "status", "deployment/sample", "-n", e.Namespace, "--timeout=5m")
}

// testFirstNotification gives the cluster's Alertmanager the tutorial's values before the sample starts. The first
// message must have the limit. That needs real speed, because shortened rules fire before the exporter has a limit.
func testFirstNotification(t *testing.T, e *env) {
	slack := newInbox(t)
	e.reloadAlertmanager(t, routeExample(t, slack.URL, slackOnly))
	t.Cleanup(func() { e.reloadAlertmanager(t, alertmanagerConfig(t)) })
	e.in(t, "first-notification").startSample(t)

	var message string
	e.until(t, 10*time.Minute, "the message about the sample", func(t T) {
		message = slack.findMessage("deployment/sample")
		require.NotEmpty(t, message)
	})
	note(t, "Slack gets:\n%s", message)
	assert.Regexp(t, `delayed the slowest requests of server by .* Set a CPU limit of about \d+m`, message)
}

// assertHookRan checks that the hook's mount is in the server's container.
func (e *env) assertHookRan(t T) {
	for _, process := range must(filepath.Glob("/proc/[0-9]*"))(t) {
		command, _ := os.ReadFile(filepath.Join(process, "cmdline")) // The process may have exited.
		if string(command) == "/sample\x00server\x00" {
			assert.Contains(t, string(must(os.ReadFile(filepath.Join(process, "mountinfo")))(t)), cluster.HookMount)
			return
		}
	}
	assert.Fail(t, "the sample's server does not run")
}

func (e *env) assertOnlyThrottlingFindings(t T) {
	var findings v1alpha1.KernelWhisperList
	require.NoError(t, e.API.List(ctx, &findings, client.InNamespace(e.Namespace)))

	for _, w := range findings.Items {
		assert.Equal(t, event.FindingType(event.TypeCPUThrottle), w.Spec.SignalType, "%s: %v", w.Name, w.Spec.Insights)
	}
}

// writeTutorial writes a copy of the page that quotes the given outputs, and returns the path of the copy.
func writeTutorial(t T, outputs []string) string {
	page := must(os.ReadFile(filepath.Join(root, tutorialPage)))(t)
	page = regexp.MustCompile("(?s)```text\n.*?```").ReplaceAllFunc(page, func([]byte) []byte {
		quote := strings.TrimSpace(outputs[0])
		outputs = outputs[1:]
		return fmt.Appendf(nil, "```text\n%s\n```", quote)
	})

	const path = "bin/tutorial.txt"
	require.NoError(t, os.WriteFile(filepath.Join(root, path), page, 0o644))
	return path
}

func TestEachTutorialCommandHasAStep(t *testing.T) {
	lines := must(Commands(root, tutorialPage, ""))(t)
	quotes := must(Blocks(root, tutorialPage, "", "text"))(t)
	require.Len(t, lines, len(tutorialSteps))
	require.Len(t, quotes, len(tutorialSteps))

	for i, step := range tutorialSteps {
		assert.True(t, strings.HasPrefix(lines[i], step.command), "%q does not begin with %q", lines[i], step.command)
		assert.Regexp(t, step.output, quotes[i])
	}
}
