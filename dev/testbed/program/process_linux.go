package program

import (
	"os/exec"
	"syscall"
)

// EndWithParent puts a child into its own process group, so that Ctrl-C reaches only this program,
// which then stops its children in order. The kernel kills the child if this program dies.
func EndWithParent(cmd *exec.Cmd) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}

// AsContainerInit is like EndWithParent, and also gives the child its own PID namespace. When the
// child exits, the kernel kills its descendants.
func AsContainerInit(cmd *exec.Cmd) {
	EndWithParent(cmd)
	cmd.SysProcAttr.Cloneflags |= syscall.CLONE_NEWPID
}

func ownMounts(cmd *exec.Cmd) { cmd.SysProcAttr.Cloneflags |= syscall.CLONE_NEWNS }
