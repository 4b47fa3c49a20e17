//go:build unix && !linux

package program

import (
	"os/exec"
	"syscall"
)

// EndWithParent puts a child into a process group of its own.
func EndWithParent(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }

// AsContainerInit equals EndWithParent, because only Linux has PID namespaces.
func AsContainerInit(cmd *exec.Cmd) { EndWithParent(cmd) }

func ownMounts(*exec.Cmd) {}
