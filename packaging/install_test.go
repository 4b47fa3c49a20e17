package packaging

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// machine is a shell script that takes two arguments. $1 is a directory with the files for the
// working directory. $2 holds commands, which run in a throwaway overlay of this machine's file
// system. No service is started.
const machine = `set -eu
copy=$(mktemp -d)
mount -t tmpfs none "$copy"
mkdir "$copy/changes" "$copy/work" "$copy/root"
mount -t overlay overlay -o "lowerdir=/,upperdir=$copy/changes,workdir=$copy/work" "$copy/root"
mount -t proc proc "$copy/root/proc"
mount --rbind /sys "$copy/root/sys"
mount --rbind /dev "$copy/root/dev"
mkdir "$copy/root/install"
cp "$1"/* "$copy/root/install"
exec chroot "$copy/root" bash -euo pipefail -c "cd /install
$2"
`

// block returns the commands in the first code block that follows the given heading on the
// installation page.
func block(t *testing.T, heading string) []string {
	t.Helper()
	page, err := os.ReadFile("../docs/install.md")
	require.NoError(t, err)
	_, section, found := strings.Cut(string(page), "\n## "+heading+"\n")
	require.True(t, found, heading)
	m := regexp.MustCompile("(?s)\n```\n(.*?)```\n").FindStringSubmatch(section)
	require.NotNil(t, m, heading)
	return strings.Split(strings.TrimSpace(m[1]), "\n")
}

// requireOverlay skips the test unless the script machine can run.
func requireOverlay(t *testing.T) {
	t.Helper()
	if testing.Short() {
		t.Skip("it installs a package in a copy of the file system")
	}
	if os.Geteuid() != 0 {
		t.Skip("mounting a copy of the file system needs root")
	}
	if err := exec.CommandContext(t.Context(), "unshare", "--mount", "sh", "-c", `d=$(mktemp -d) && mount -t tmpfs none "$d" && mkdir "$d/a" "$d/b" "$d/c" &&
		mount -t overlay overlay -o "lowerdir=/,upperdir=$d/a,workdir=$d/b" "$d/c" && test -x "$d/c/usr/bin/apt"`).Run(); err != nil {
		t.Skip("this machine has no apt, or lets no overlay be mounted:", err)
	}
}

// The commands for a single machine must work exactly as the installation page shows them. Purging
// the package must leave nothing behind.
func TestCommandsForASingleMachine(t *testing.T) {
	requireOverlay(t)
	binaries, files := t.TempDir(), t.TempDir()
	t.Setenv("CGO_ENABLED", "0")
	for _, name := range []string{"kernel-gossip-exporter", "kernel-gossip-operator"} {
		output(t, "go", "build", "-trimpath", "-o", filepath.Join(binaries, name), "../cmd/"+name)
	}
	file := "kernel-gossip_" + runtime.GOARCH + ".deb"
	require.NoError(t, os.Rename(strings.TrimSpace(output(t, "./deb", "v1.0.0", runtime.GOARCH, binaries, files)), filepath.Join(files, file)))

	script := []string{"sudo() { \"$@\"; }"}
	for _, command := range block(t, "A single machine") {
		command = strings.ReplaceAll(command, "_amd64", "_"+runtime.GOARCH)
		switch words := strings.Fields(strings.TrimPrefix(command, "sudo ")); words[0] {
		case "curl":
			assert.True(t, strings.HasSuffix(command, "/"+file), "it downloads the file that a release has: %s", command)
			continue
		case "systemctl": // systemd does not run in the overlay
			for _, unit := range words[2:] {
				script = append(script, "test -L /etc/systemd/system/multi-user.target.wants/"+unit+".service")
			}
			continue
		}
		script = append(script, "echo \"+ "+command+"\"", command)
	}
	script = append(script,
		"id kernel-gossip", "grep -c ^ARGS.*127.0.0.1:9956 /etc/default/kernel-gossip-{exporter,operator} | grep -c :1 | grep -x 2",
		"mkdir /var/lib/kernel-gossip", "echo 'ARGS=--log.level=debug' >/etc/default/kernel-gossip-exporter",
		"sudo apt purge -y kernel-gossip",
		"! find /usr/bin /etc/default /usr/lib/systemd/system /var/lib -maxdepth 1 -name 'kernel-gossip*' | grep .")
	cmd := exec.CommandContext(t.Context(), "unshare", "--mount", "--net", "bash", "-c", machine, "machine", files, strings.Join(script, "\n"))
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, string(out))
	t.Log(string(out))
	assert.Contains(t, string(out), "throttle counters", "doctor")
	assert.Contains(t, string(out), "CONTAINER", "top")
}
