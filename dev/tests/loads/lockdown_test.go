package loads

import (
	"os"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// TestDoctorPassesUntilLockdown must be the last test of its boot, because a lockdown can't be undone.
func TestDoctorPassesUntilLockdown(t *testing.T) {
	if bootSetting("exporter") == "none" {
		t.Skip("there is no doctor")
	}
	write(t, newGroup(t, "doctor.service")+"/cgroup.procs", strconv.Itoa(os.Getpid()))

	out, err := exporterCommand("doctor", "--strict").CombinedOutput()
	t.Logf("%s", out)
	assert.NoError(t, err, "no check fails on a healthy node")

	security := t.TempDir() // As in a container, the exporter does not see this file system.
	require.NoError(t, unix.Mount("security", security, "securityfs", 0, ""))
	write(t, security+"/lockdown", "confidentiality")
	require.NoError(t, unix.Unmount(security, 0))

	out, err = exporterCommand("doctor", "--strict").CombinedOutput()
	t.Logf("%s", out)
	assert.EqualError(t, err, "exit status 2")
	assert.Contains(t, string(out), "Boot with lockdown=integrity")
	assert.NotContains(t, string(out), "verifier rejected")
}
