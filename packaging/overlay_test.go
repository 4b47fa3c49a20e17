package packaging

import (
	"os"
	"os/exec"
	"testing"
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
