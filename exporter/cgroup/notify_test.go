//go:build linux

package cgroup

import (
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// With CLONE_INTO_CGROUP, a cgroup gets its first process without a write to cgroup.procs.
func TestProcessThatStartsInACgroupIsNoticed(t *testing.T) {
	dir := newUnifiedCgroup(t)
	n := must(newNotifier())
	defer n.file.Close()
	const reportWrites = true
	wd := must(n.addWatch(dir, reportWrites))

	group := must(os.Open(dir))
	defer group.Close()
	cmd := exec.CommandContext(t.Context(), "true")
	cmd.SysProcAttr = &unix.SysProcAttr{UseCgroupFD: true, CgroupFD: int(group.Fd())}
	require.NoError(t, cmd.Run())

	require.NoError(t, n.file.SetReadDeadline(time.Now().Add(20*time.Second)))
	events, err := n.readEvents()
	require.NoError(t, err)
	assert.Contains(t, events, event{wd: wd, name: "cgroup.events", mask: modified})
}

// newUnifiedCgroup returns the directory of a new cgroup in the v2 hierarchy, which needs no controllers.
func newUnifiedCgroup(t *testing.T) string {
	root := liveRoot(t)
	if root.Version == 2 {
		return root.child(t, "empty").dirs()[0]
	}
	if root.Unified == "" {
		t.Skip("cgroup v2 is not mounted")
	}

	unified := live{Mounts: Mounts{CPU: root.Unified}}
	return unified.child(t, root.path[1:]).dirs()[0]
}
