package scenario

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// testExecProbe runs one expensive command as the probe of a server, and by hand in another server.
func testExecProbe(t *testing.T, e *env) {
	e = e.in(t, "probes")
	const advice = `Use\s+a\s+cheaper\s+command`
	expensive := []string{"/bin/stress-ng", "--cpu=1", "--timeout=1", "--temp-path=/dev/shm"}

	// About a quarter of the periods are throttled, which is light throttling.
	d := e.deploymentOf("cache", 1, probedServer(expensive...))
	e.create(t, d)
	visited := pod("visited", probedServer("/load", "-print=/dev/null"))
	e.start(t, visited)

	for _, pause := range []time.Duration{3, 1, 6, 2, 0, 3} {
		time.Sleep(pause * time.Second)
		e.kubectl(t, append([]string{"-n", e.Namespace, "exec", visited.Name, "--"}, expensive...)...)
	}
	why := e.kubectl(t, "gossip", "why", "pod/"+visited.Name, "-n", e.Namespace)
	assert.Regexp(t, `CPU time\s+\d+% stress-ng\S* \(started\s+from\s+outside\)`, why)
	assert.NotRegexp(t, advice, why)
	note(t, "after kubectl exec, kubectl gossip why prints:\n%s", why)

	for _, command := range []string{"why", "show"} {
		var out string
		e.until(t, 10*time.Minute, "advice about the probe from "+command, func(t T) {
			out = e.kubectl(t, "gossip", command, "deployment/"+d.Name, "-n", e.Namespace, "-o", "wide")
			require.Regexp(t, advice, out)
			require.Regexp(t, `CPU time\s+\d+% stress-ng\S* \(exec\s+probe\)`, out) // The first report can precede the probe's schedule.
		})
		note(t, "kubectl gossip %s prints:\n%s", command, out)
	}

	const useTCP = `[{"op": "replace", "path": "/spec/template/spec/containers/0/readinessProbe", "value": {"tcpSocket": {"port": 8080}, "periodSeconds": 5}}]`
	e.kubectl(t, "-n", e.Namespace, "patch", "deployment/"+d.Name, "--type=json", "-p", useTCP)
	e.kubectl(t, "-n", e.Namespace, "rollout", "status", "deployment/"+d.Name, "--timeout=5m")
	fixed, _ := e.runningOf(t, d)

	periodsAtStart, throttledAtStart := e.counts(t, fixed[0], "app")
	var periods, throttled float64
	e.until(t, 2*time.Minute, "300 periods with a TCP probe", func(t T) {
		periods, throttled = e.counts(t, fixed[0], "app")
		periods -= periodsAtStart
		throttled -= throttledAtStart
		require.GreaterOrEqual(t, periods, 300.0)
	})
	assert.LessOrEqual(t, throttled/periods, limit.Budget)
	note(t, "with a TCP probe and the same limit, the server is throttled in %g of %g periods", throttled, periods)
}

// probedServer returns a nearly idle server with an exec probe.
func probedServer(command ...string) corev1.Container {
	c := load("app", "100m", "-calm", "-serve=:8080")
	c.Image = StressImage
	c.Resources.Requests[corev1.ResourceCPU] = c.Resources.Limits[corev1.ResourceCPU]
	c.ReadinessProbe = &corev1.Probe{ProbeHandler: corev1.ProbeHandler{Exec: &corev1.ExecAction{Command: command}}, PeriodSeconds: 5, TimeoutSeconds: 5}
	return c
}
