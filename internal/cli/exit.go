package cli

import (
	"errors"
	"syscall"
)

// ExitPortInUse is the exit code after which the package's systemd units do not restart a program. A later attempt
// would take the port while its owner restarts.
const ExitPortInUse = 3

// ExitCode returns the exit code for the error that ended a server.
func ExitCode(err error) int {
	if errors.Is(err, syscall.EADDRINUSE) {
		return ExitPortInUse
	}
	return 1
}
