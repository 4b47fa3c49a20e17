package scenario

import (
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/dev/bench/performance"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/recorded"
)

// publish logs a result. After a run of full length, the flag -results also writes it into a section of the results.
func publish(t *testing.T, section, text string) {
	note(t, "\n%s", text)

	if *publishes && *healthySpan == fullHealthySpan {
		assert.NoError(t, markdown.Update(filepath.Join(root, performance.Page), section, text))
	}
}

func (r trial) publishTable(t *testing.T, topic string, header []string, rows [][]string) {
	table := markdown.Table(header, rows)
	r.save(t, topic+".md", table)
	publish(t, r.name+"-"+topic, table)
}

// publishRun says where a scenario's results come from.
func (e *env) publishRun(t *testing.T, scenario string) {
	var node corev1.Node
	require.NoError(t, e.API.Get(ctx, client.ObjectKey{Name: e.NodeName}, &node))
	versions := node.Status.NodeInfo
	kernel, _, _ := strings.Cut(versions.KernelVersion, "-")

	publish(t, scenario+"-run", fmt.Sprintf("The results are from one run of %s, on %d CPUs, with Linux %s, cgroup v%d and Kubernetes %s.\n",
		program.Commit(ctx), runtime.NumCPU(), kernel, throttled.Version(), versions.KubeletVersion))
}

// Without this test, only the end of a long scenario would show that its results have no place.
func TestPagesHaveTheirSections(t *testing.T) {
	for page, sections := range map[string][]string{
		performance.Page:                     {"tuned-run", "tuned-alerts", "tuned-limits", "tuned-final", "unseen-run", "unseen-alerts", "unseen-limits", "unseen-final", "healthy-run", "healthy"},
		"internal/tools/recorded/ANSWERS.md": {"tuned", "unseen", "prefork", "crowded", "incident", recorded.HealthyTape},
	} {
		for _, section := range sections {
			_, err := markdown.Section(read(t, page), section)
			assert.NoError(t, err, page)
		}
	}
}
