package kernels

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"
)

// Emulator is a version of QEMU.
type Emulator struct{ Major, Minor int }

// PatchesText reports whether several emulated CPUs may run in parallel while the kernel patches
// its own code. The kernel does that whenever a BPF program is attached. Before version 8.1, QEMU
// could keep executing a breakpoint that had been removed, and every third boot crashed or hung.
// QEMU commit deba78709ae8 ("accel/tcg: Always lock pages before translation") fixed that.
func (e Emulator) PatchesText() bool { return e.Major > 8 || e.Major == 8 && e.Minor >= 1 }

func (e Emulator) String() string { return fmt.Sprintf("QEMU %d.%d", e.Major, e.Minor) }

// FindEmulator returns the version of the installed QEMU for an architecture.
func FindEmulator(ctx context.Context, arch Arch) (Emulator, error) {
	out, err := exec.CommandContext(ctx, machines[arch].qemu, "--version").Output()
	if err != nil {
		return Emulator{}, fmt.Errorf("looking for the emulator: %w (Debian's package %s has it)", err, machines[arch].debian)
	}
	return parseEmulator(string(out))
}

// machines describes the emulated hardware of each architecture. It disables features that slow the
// emulator down and don't matter to the tests. With ERMS, x86 kernels copy and clear memory byte by
// byte. With LA57, page tables have a fifth level. Arm's real pointer authentication algorithm
// takes longer than the functions that it protects.
//
// Without tsc=reliable, a guest with two CPUs reads the time from an emulated device, and its scheduler's
// clock jumps. A request of 20 ms is then charged 70 ms of CPU time.
var machines = map[Arch]struct{ qemu, debian, machine, cpu, console string }{
	AMD64: {"qemu-system-x86_64", "qemu-system-x86", "pc", "max,erms=off,fsrm=off,la57=off,smap=off", "console=ttyS0 no_timer_check tsc=reliable unknown_nmi_panic"},
	ARM64: {"qemu-system-aarch64", "qemu-system-arm", "virt", "max,pauth-impdef=on", "console=ttyAMA0"},
}

func parseEmulator(said string) (Emulator, error) {
	var e Emulator
	_, version, _ := strings.Cut(said, "version ")
	if _, err := fmt.Sscanf(version, "%d.%d", &e.Major, &e.Minor); err != nil {
		first, _, _ := strings.Cut(said, "\n")
		return e, fmt.Errorf("reading the emulator's version out of %q: %w", first, err)
	}
	return e, nil
}

// Machine is a virtual machine. Its first serial port is its console.
type Machine struct {
	Arch           Arch
	Kernel, Initrd string // paths
	CommandLine    string // extra kernel arguments, appended to the default arguments
	MemoryMiB      int
	CPUs           int // default: 2
	Possible       int // the number of possible CPUs; default: CPUs
	Accelerator    Accelerator
	Devices        []string // further arguments of QEMU
	Monitor        string   // path for the emulator's control socket
	Silence        time.Duration
	Timeout        time.Duration // 0 for none
	Log            io.Writer     // receives the console output
	Line           func(text string)
}

// Hang is the error for a machine that was silent for too long or did not finish in time.
type Hang struct{ What string }

func (h Hang) Error() string { return "hung: " + h.What }

// Running is a machine that was started.
type Running struct {
	done chan struct{}
	err  error
	stop context.CancelCauseFunc
}

// errStopped is the cancellation cause that Stop uses.
var errStopped = errors.New("stopped")

// Start starts the emulator. The emulator exits when ctx ends, when Stop is called, and when the
// guest powers off, panics or hangs.
func (m Machine) Start(ctx context.Context) (*Running, error) {
	free := func() {}
	if m.Timeout > 0 {
		ctx, free = context.WithTimeoutCause(ctx, m.Timeout, Hang{fmt.Sprintf("not finished after %s", m.Timeout)})
	}
	ctx, stop := context.WithCancelCause(ctx)
	hardware, cpus := machines[m.Arch], cmp.Or(m.CPUs, 2)
	cmd := exec.CommandContext(ctx, hardware.qemu, append([]string{
		"-accel", string(m.Accelerator), "-machine", hardware.machine, "-cpu", hardware.cpu, "-smp", fmt.Sprintf("%d,maxcpus=%d", cpus, max(cpus, m.Possible)), "-m", fmt.Sprint(m.MemoryMiB),
		"-nodefaults", "-nographic", "-no-reboot", "-serial", "stdio", "-monitor", "unix:" + m.Monitor + ",server=on,wait=off",
		"-kernel", m.Kernel, "-initrd", m.Initrd, "-append", hardware.console + " " + commandLine + " " + m.CommandLine,
	}, m.Devices...)...)
	cmd.Stderr = m.Log
	cmd.WaitDelay = 5 * time.Second
	console, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		stop(err)
		free()
		return nil, fmt.Errorf("starting the emulator: %w", err)
	}
	r := &Running{done: make(chan struct{}), stop: stop}
	go func() {
		defer close(r.done)
		defer os.Remove(m.Monitor)
		defer free()
		read := m.read(ctx, console, cmd.Process.Pid, stop)
		r.err = errors.Join(read, cmd.Wait())
		if cause := context.Cause(ctx); cause != nil {
			r.err = cause
		} else if r.err != nil {
			r.err = fmt.Errorf("emulator ended: %w", r.err)
		}
	}()
	return r, nil
}

// CPU mitigations protect nothing here, and turning them off makes a boot about 14% shorter.
const commandLine = "mitigations=off loglevel=5 panic=-1 oops=panic softlockup_panic=1 softlockup_all_cpu_backtrace=1"

// read copies the console's output to the log until the console closes. It stops a guest that is
// silent for too long.
func (m Machine) read(ctx context.Context, console io.Reader, pid int, stop context.CancelCauseFunc) error {
	var waited atomic.Int64 // the emulator's total run-queue wait when the guest last printed
	silence := time.NewTimer(m.Silence)
	ended := make(chan struct{})
	defer close(ended)
	go func() {
		for {
			select {
			case <-ended:
				return
			case <-silence.C:
			}
			now := waitedForCPU(pid)
			if denied := now - time.Duration(waited.Swap(int64(now))); denied > time.Second {
				silence.Reset(denied)
				continue
			}
			if err := askWhere(ctx, m.Monitor, m.Log); err != nil {
				_, _ = fmt.Fprintln(m.Log, "querying the state of the hung guest:", err)
			}
			stop(Hang{fmt.Sprintf("silent for %s", m.Silence)})
			return
		}
	}()
	scanner := bufio.NewScanner(console)
	scanner.Buffer(nil, 1<<20)
	for scanner.Scan() {
		waited.Store(int64(waitedForCPU(pid)))
		silence.Reset(m.Silence)
		_, _ = fmt.Fprintln(m.Log, scanner.Text())
		m.Line(scanner.Text())
	}
	return scanner.Err()
}

// waitedForCPU returns the total run-queue wait of a process's threads. The wait grows when the
// host is busy.
func waitedForCPU(pid int) (sum time.Duration) {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid))
	for _, thread := range threads {
		var ran, waited time.Duration
		text, _ := os.ReadFile(thread) // The thread may have exited.
		if n, _ := fmt.Sscan(string(text), &ran, &waited); n == 2 {
			sum += waited
		}
	}
	return sum
}

// Done is closed when the machine has ended.
func (r *Running) Done() <-chan struct{} { return r.done }

// Wait waits until the machine has ended. It returns nil if the guest powered off or Stop was
// called. Otherwise it returns a Hang, the context's cause, or the emulator's error.
func (r *Running) Wait() error {
	<-r.done
	if errors.Is(r.err, errStopped) {
		return nil
	}
	return r.err
}

// Stop powers the machine off without a clean shutdown of the guest.
func (r *Running) Stop() {
	r.stop(errStopped)
	<-r.done
}

// askWhere logs the state of a hung guest. It dumps the registers of all CPUs, and sends a
// non-maskable interrupt, which makes the kernel panic and print a stack trace.
func askWhere(ctx context.Context, socket string, log io.Writer) error {
	dialer := net.Dialer{Deadline: time.Now().Add(10 * time.Second)}
	conn, err := dialer.DialContext(ctx, "unix", socket)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.SetDeadline(dialer.Deadline); err != nil {
		return err
	}
	if _, err := io.WriteString(conn, "info registers -a\nnmi\n"); err != nil {
		return err
	}
	// The monitor keeps the connection open, so the copy ends at the deadline or when the guest
	// exits.
	if _, err := io.Copy(log, conn); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
		return err
	}
	return nil
}
