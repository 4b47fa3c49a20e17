package cause

import (
	"fmt"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

// These are Linux's signal numbers on amd64 and arm64, the platforms on which the containers run.
// These are not taken from package syscall, because this code may run on a system with different numbers.
const (
	sighup  = 1
	sigint  = 2
	sigquit = 3
	sigkill = 9
	sigusr1 = 10
	sigusr2 = 12
	sigterm = 15
	// sigrtmin is the first real-time signal in the numbering of glibc and container runtimes.
	sigrtmin = 34
	sigrtmax = 64

	// signalNames lists the names of the signals in numeric order, starting at 1.
	signalNames = "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS"
)

// exitCode returns the exit code of a process that was killed by the given signal.
func exitCode(signal int) float64 { return float64(128 + signal) }

// ExitSignal returns the standard signal that the exit code stands for, or 0. For example, 137 is 128 + 9,
// which stands for SIGKILL.
func ExitSignal(r evidence.Restart) int {
	const firstNonstandardSignal = 32
	base := exitCode(0) // 128

	if signal := r.ExitCode.Or(0) - base; signal >= 1 && signal < firstNonstandardSignal {
		return int(signal)
	}
	return 0
}

// SignalName returns a name such as SIGTERM.
func SignalName(signal int) string {
	switch names := strings.Fields(signalNames); {
	case signal >= 1 && signal <= len(names):
		return "SIG" + names[signal-1]
	case signal >= sigrtmin && signal <= sigrtmax:
		return fmt.Sprintf("SIGRTMIN+%d", signal-sigrtmin)
	}
	return fmt.Sprintf("signal %d", signal)
}

// sentByProcesses reports whether a signal is usually sent by a process. Other signals, such as
// SIGSEGV, are usually raised when a program crashes.
func sentByProcesses(signal int) bool {
	switch signal {
	case sighup, sigint, sigquit, sigkill, sigterm, sigusr1, sigusr2:
		return true
	}
	return false
}
