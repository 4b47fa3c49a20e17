package main

import (
	"fmt"
	"runtime"

	"golang.org/x/sys/unix"
)

// misbehave causes a security event the given number of times. If the argument once is false, it
// repeats the events whenever a signal turns the bursts on. The events count even if the kernel
// denies the system calls.
func misbehave(kind string, times int, once bool, signalled <-chan struct{}, quiet func() bool) error {
	do, ok := map[string]func(){
		"unshare": func() { _ = unix.Unshare(unix.CLONE_NEWUTS) },
		"ptrace":  func() { _, _, _ = unix.RawSyscall6(unix.SYS_PTRACE, unix.PTRACE_SEIZE, 1<<30, 0, 0, 0, 0) },
		"module":  func() { _ = unix.InitModule([]byte("none"), "") },
		"mount":   func() { _ = unix.Mount("none", "/there/is/none", "tmpfs", 0, "") },
	}[kind]
	if !ok {
		return fmt.Errorf("-misbehave=%s: want unshare, ptrace, module or mount", kind)
	}
	for {
		done := make(chan struct{})
		go func() {
			defer close(done)
			runtime.LockOSThread() // The thread exits with the goroutine, which discards changes such as a new namespace.
			for range times {
				do()
			}
		}()
		<-done
		if once {
			return nil
		}
		<-signalled
		for quiet() {
			<-signalled
		}
	}
}
