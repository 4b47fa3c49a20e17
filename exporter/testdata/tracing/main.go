// Command tracing calls ptrace on a nonexistent process the given number of times, and then waits
// for input on stdin. The test binary cannot do this job, because its libraries call bpf at startup
// to detect features, and that call is also a security event.
package main

import (
	"bufio"
	"fmt"
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

func main() {
	n, err := strconv.Atoi(os.Args[1])
	if err != nil {
		panic(err)
	}
	for range n {
		_, _, _ = unix.RawSyscall6(unix.SYS_PTRACE, unix.PTRACE_SEIZE, 1<<30, 0, 0, 0, 0)
	}
	fmt.Println(n)
	_, _ = bufio.NewReader(os.Stdin).ReadString('\n')
}
