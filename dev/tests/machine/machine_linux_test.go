package machine

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// machine is Debian with systemd, in namespaces on this kernel. It has one CPU, so that one thread needs the whole machine.
type machine struct {
	launcher int    // the parent of systemd
	files    string // the directory that the machine sees as /srv
}

// boot starts a machine whose working directory has the parts of the checkout that the guide uses.
func boot(t *testing.T) *machine {
	t.Helper()
	install := exec.CommandContext(t.Context(), "./debian")
	install.Stderr = os.Stderr
	debian, err := install.Output()
	require.NoError(t, err)

	work := t.TempDir()
	m := &machine{files: filepath.Join(work, "srv")}
	const copyFiles = `mkdir -m 755 "$1" && cp -r testdata "$1" && cd "$2" &&
		cp -r --parents bin/*.deb bin/kernel-gossip-exporter packaging/compose rules/*.rules.yml "$1"`
	out, err := exec.CommandContext(t.Context(), "sh", "-c", copyFiles, "sh", m.files, root).CombinedOutput()
	require.NoError(t, err, "%s", out)

	args := append([]string{strings.TrimSpace(string(debian)), work}, createCgroups(t)...)
	launcher := exec.CommandContext(t.Context(), "./boot", args...)
	launcher.Stderr = os.Stderr
	launcher.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	require.NoError(t, launcher.Start())
	t.Cleanup(func() { _ = launcher.Wait() }) // The end of the test's context kills the machine.
	m.launcher = launcher.Process.Pid

	require.EventuallyWithT(t, func(c *assert.CollectT) {
		_, err := m.try(t.Context(), "test -S /run/systemd/private")
		assert.NoError(c, err)
	}, 2*time.Minute, time.Second, "systemd does not start")
	m.run(t, "systemctl start multi-user.target docker; import_image")

	return m
}

// createCgroups returns a new cgroup in each hierarchy.
func createCgroups(t *testing.T) (all []string) {
	t.Helper()
	mounts, err := os.ReadFile("/proc/mounts")
	require.NoError(t, err)

	for _, mount := range regexp.MustCompile(`(?m)^\S+ (/sys/fs/cgroup\S*) cgroup2? `).FindAllStringSubmatch(string(mounts), -1) {
		dir := filepath.Join(mount[1], fmt.Sprint("kernel-gossip-machine-", os.Getpid()))
		if slices.Contains(all, dir) { // A container can have two mounts at the same path.
			continue
		}

		require.NoError(t, os.Mkdir(dir, 0o755))
		t.Cleanup(func() { removeCgroup(t, dir) })
		all = append(all, dir)

		// A high weight keeps other work on the host from hiding the servers' demand.
		for file, value := range map[string]string{"cpuset.cpus": "0", "cpuset.mems": "0", "cpu.shares": "102400", "cpu.weight": "10000"} {
			if _, err := os.Stat(filepath.Join(dir, file)); err == nil {
				require.NoError(t, os.WriteFile(filepath.Join(dir, file), []byte(value), 0o600))
			}
		}
	}

	return all
}

func removeCgroup(t *testing.T, top string) {
	t.Helper()
	assert.EventuallyWithT(t, func(c *assert.CollectT) {
		var dirs []string
		assert.NoError(c, filepath.WalkDir(top, func(path string, entry fs.DirEntry, err error) error {
			if err == nil && entry.IsDir() {
				dirs = append(dirs, path)
			}
			return err
		}))

		for _, dir := range slices.Backward(dirs) {
			assert.NoError(c, os.Remove(dir))
		}
	}, time.Minute, 100*time.Millisecond)
}

// try runs a script as root in the machine, and returns its standard output.
func (m *machine) try(ctx context.Context, script string) (string, error) {
	systemd, err := os.ReadFile(fmt.Sprintf("/proc/%[1]d/task/%[1]d/children", m.launcher))
	if err != nil {
		return "", err
	}

	cmd := exec.CommandContext(ctx, "nsenter", "--target="+strings.TrimSpace(string(systemd)), "--all", "--root", "--wd",
		"/bin/bash", "-euo", "pipefail", "-c", "cd /srv; . testdata/functions.sh; set -x\n"+script)
	cmd.Env = []string{"PATH=/usr/sbin:/usr/bin", "HOME=/root", "DEBIAN_FRONTEND=noninteractive", "PODMAN_IGNORE_CGROUPSV1_WARNING=1"}
	cmd.WaitDelay = 10 * time.Second
	var stderr bytes.Buffer
	cmd.Stderr = &stderr

	out, err := cmd.Output()
	if err != nil {
		const shown = 4000
		return "", fmt.Errorf("%w\n%s\n%s", err, out, stderr.Bytes()[max(0, stderr.Len()-shown):])
	}
	return strings.TrimSpace(string(out)), nil
}

// run is like try, but the script must succeed.
func (m *machine) run(t *testing.T, script string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()

	out, err := m.try(ctx, script)
	require.NoError(t, err)
	return out
}

func (m *machine) write(t *testing.T, name string, content []byte) {
	t.Helper()
	require.NoError(t, os.WriteFile(filepath.Join(m.files, name), content, 0o644))
}
