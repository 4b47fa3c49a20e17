package scenario

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// testMissingCapabilities removes the exporter's capabilities. The exporter is still Ready, so the list must say that
// the node is not measured, until the capabilities are back.
func testMissingCapabilities(t *testing.T, e *env) {
	e = e.in(t, "uncovered")
	e.start(t, pod("limited", load("app", "500m", "-calm")))

	list := func(t T) string { return strings.Join(strings.Fields(e.kubectl(t, "gossip", "-n", e.Namespace)), " ") }
	noGap := func(t T) {
		require.NotRegexp(t, `(?i)unknown whether|not running|no exporter|do not reach|rejected`, list(t))
	}
	e.until(t, time.Minute, "a list without a gap", noGap)

	t.Run("without capabilities", func(t *testing.T) {
		began := time.Now()
		e.switchInstallation(t, withoutCapabilities)
		e.until(t, time.Minute, "the gap in the list", func(t T) {
			require.Regexp(t, `eBPF probes are not running on 1 node \(`+e.NodeName+`\).* doctor`, list(t))
		})
		took := time.Since(began)
		assert.Less(t, took, 3*time.Minute)
		note(t, "%.0f s after the change, the list says: %s", took.Seconds(), list(t))
	})

	e.switchInstallation(t, withDefaults)
	took := e.until(t, time.Minute, "a list without a gap after the repair", noGap)
	during(90*time.Second, 10*time.Second, func() { noGap(t) }) // The operator checks the new exporter meanwhile.
	note(t, "the line is gone %.0f s after the repair's rollout", took.Seconds())
}
