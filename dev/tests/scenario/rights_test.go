package scenario

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/audit"
	"github.com/kernel-gossip/kernel-gossip/dev/tests/privileges/rights"
)

// testRights compares the table of permissions in docs/security-model.md with the requests that the
// API server's audit log recorded during the earlier scenarios. TestPermissionsAreNeeded in
// dev/tests/operator does the same for every feature of the operator.
func testRights(t *testing.T, e *env) {
	documented := must(rights.Documented(filepath.Join(root, "docs", "security-model.md")))(t)
	used, refused, err := audit.Compare(e.AuditLog(), documented)
	require.NoError(t, err)
	assert.Empty(t, refused)
	for r, when := range documented {
		needsOtherKind := slices.Contains([]string{"apps/statefulsets", "apps/daemonsets", "batch/jobs", "argoproj.io/rollouts"}, r.Resource)
		if r.Program == "exporter" && !needsOtherKind && (when == rights.Always || when == "token.required") {
			assert.Contains(t, used, r)
		}
	}
	note(t, "the programs used %d permissions, and none was missing", len(used))
}
