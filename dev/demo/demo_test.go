package main

import (
	"bufio"
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/browser"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program/programtest"
)

const (
	nobody     = 65534
	cgroupRoot = "/sys/fs/cgroup"
)

// build builds the three programs into a world-readable directory.
func build(t *testing.T) (bin string) {
	t.Helper()
	bin, err := os.MkdirTemp("", "demo-test-")
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, os.RemoveAll(bin)) })
	require.NoError(t, os.Chmod(bin, 0o755))
	for _, name := range []string{"kernel-gossip-exporter", "kernel-gossip-operator"} {
		require.NoError(t, os.Rename(programtest.Build(t, "cmd/"+name), filepath.Join(bin, name)))
	}
	require.NoError(t, program.Run(exec.Command("go", "build", "-trimpath", "-o", bin, ".")))
	return bin
}

// start runs the demo in a separate temporary directory.
func start(t *testing.T, bin string, unprivileged bool, args ...string) (cmd *exec.Cmd, tmp string, lines func(until string) string) {
	t.Helper()
	tmp, err := os.MkdirTemp("", "demo-run-")
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, os.RemoveAll(tmp)) })
	require.NoError(t, os.Chmod(tmp, 0o777))
	ctx, cancel := context.WithTimeout(t.Context(), 9*time.Minute)
	t.Cleanup(cancel)
	cmd = exec.CommandContext(ctx, filepath.Join(bin, "demo"), args...)
	cmd.Dir, cmd.Env = tmp, append(os.Environ(), "TMPDIR="+tmp)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) } // SIGTERM lets the demo clean up.
	if unprivileged && os.Getuid() == 0 {
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	}
	pipe, err := cmd.StdoutPipe()
	require.NoError(t, err)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	require.NoError(t, cmd.Start())
	in := bufio.NewScanner(pipe)
	return cmd, tmp, func(until string) string {
		var printed strings.Builder
		for in.Scan() {
			printed.WriteString(in.Text() + "\n")
			if until != "" && strings.Contains(in.Text(), until) {
				return printed.String()
			}
		}
		if until != "" {
			t.Fatalf("the demo ended without %q:\n%s%s", until, printed.String(), stderr.String())
		}
		return printed.String()
	}
}

// assertNothingLeft checks that the demo left no files, processes or cgroups behind.
func assertNothingLeft(t *testing.T, tmp, bin, printed string) {
	t.Helper()
	left, err := os.ReadDir(tmp)
	require.NoError(t, err)
	assert.Empty(t, left, "files")
	commands, err := filepath.Glob("/proc/[0-9]*/cmdline")
	require.NoError(t, err)
	require.NotEmpty(t, commands)
	for _, c := range commands {
		b, err := os.ReadFile(c)
		if err != nil {
			continue // The process has exited.
		}
		line := strings.ReplaceAll(string(b), "\x00", " ")
		assert.False(t, strings.Contains(line, tmp) || strings.Contains(line, bin), "process left: %s %s", c, line)
	}
	made := regexp.MustCompile(`in the cgroup (/\S+)`).FindStringSubmatch(printed)
	if made == nil {
		assert.Contains(t, printed, "REPLAY", "neither a cgroup nor a replay")
		return
	}
	var patterns []string
	for _, suffix := range []string{"", "-client", unfixedSuffix, unfixedSuffix + "-client"} {
		patterns = append(patterns, cgroupRoot+made[1]+suffix, cgroupRoot+"/*"+made[1]+suffix)
	}
	for _, pattern := range patterns {
		found, err := filepath.Glob(pattern)
		require.NoError(t, err)
		assert.Empty(t, found, "cgroups")
	}
}

// The demo leaves nothing behind, no matter which user runs it or which signal ends it.
func TestCleansUp(t *testing.T) {
	bin := build(t)
	for name, c := range map[string]struct {
		signal       syscall.Signal
		unprivileged bool
	}{
		"Ctrl-C":               {syscall.SIGINT, false},
		"SIGTERM":              {syscall.SIGTERM, false},
		"Ctrl-C, unprivileged": {syscall.SIGINT, true},
	} {
		t.Run(name, func(t *testing.T) {
			cmd, tmp, lines := start(t, bin, c.unprivileged)
			printed := lines("(15 s average)") // Everything is running by then.
			left, err := os.ReadDir(tmp)
			require.NoError(t, err)
			assert.Len(t, left, 1, "the demo keeps its files elsewhere, so this test would miss them")
			require.NoError(t, cmd.Process.Signal(c.signal))
			assert.Contains(t, lines(""), "Nothing is left behind")
			var exit *exec.ExitError
			require.ErrorAs(t, cmd.Wait(), &exit)
			assert.Equal(t, 130, exit.ExitCode())
			assertNothingLeft(t, tmp, bin, printed)
		})
	}
}

// Without permission to create a cgroup, the demo replays the recording and saves a complete KernelWhisper.
func TestReplay(t *testing.T) {
	bin := build(t)
	output := filepath.Join(bin, "output")
	require.NoError(t, os.Mkdir(output, 0o700))
	require.NoError(t, os.Chmod(output, 0o777))
	cmd, tmp, lines := start(t, bin, true, "-output", output)
	printed := lines("")
	require.NoError(t, cmd.Wait(), printed)
	assert.Contains(t, printed, "REPLAY of a recorded run")
	saved := filepath.Join(output, "demo-kernelwhisper.yaml")
	assert.Contains(t, printed, saved)
	assert.NotContains(t, printed, "apiVersion:")
	whisper, err := os.ReadFile(saved)
	require.NoError(t, err)
	assert.Contains(t, string(whisper), "name: "+replayName+"-kw")
	for _, insight := range []string{"CPU throttling detected", "Metrics show", "Application experiencing"} {
		assert.Contains(t, string(whisper), insight)
	}
	assert.Contains(t, printed, "The result (replay)")
	assertStory(t, printed)
	assertNothingLeft(t, tmp, bin, printed)
}

func TestLiveDemo(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("cgroups and eBPF need root")
	}

	bin := build(t)
	cmd, tmp, lines := start(t, bin, false, "-keep")
	printed := lines("A second server")
	assertPagesShowHarm(t, printed)

	// Only an interruption ends the demo.
	require.NoError(t, syscall.Kill(findChild(t, cmd.Process.Pid, "kernel-gossip-exporter"), syscall.SIGTERM))
	printed += lines("keeps running despite")
	require.NoError(t, cmd.Process.Signal(syscall.SIGINT))
	printed += lines("")
	require.NoError(t, cmd.Wait(), printed)
	t.Log(printed)

	assert.Contains(t, printed, "live on this machine's kernel")
	assertStory(t, printed)
	assertNothingLeft(t, tmp, bin, printed)
}

// assertPagesShowHarm opens both pages in Chromium, and waits for the harm of the unfixed server.
func assertPagesShowHarm(t *testing.T, printed string) {
	t.Helper()
	page, stop, err := browser.Start(t.Context())
	require.NoError(t, err)
	defer stop()

	for _, program := range []string{"exporter", "operator"} {
		address := regexp.MustCompile(program + ` +(http://\S+)`).FindStringSubmatch(printed)
		require.NotNil(t, address, printed)
		require.NoError(t, chromedp.Do(page, chromedp.Navigate(address[1]+"?q="+unfixedSuffix)))

		assert.EventuallyWithT(t, func(t *assert.CollectT) {
			text, err := chromedp.Run(page, chromedp.Evaluate[string](`document.querySelector("main").innerText`))
			require.NoError(t, err)
			assert.Regexp(t, `(?s)unfixed\.service.*latency [+>]\d`, text)
		}, 3*time.Minute, 2*time.Second, program)
	}
}

// findChild returns the ID of the process that a parent has started from the named program.
func findChild(t *testing.T, parent int, name string) int {
	t.Helper()
	processes, err := filepath.Glob("/proc/[0-9]*")
	require.NoError(t, err)

	for _, process := range processes {
		status, _ := os.ReadFile(process + "/status") // The process may have exited.
		binary, _ := os.Readlink(process + "/exe")
		if strings.Contains(string(status), "\nPPid:\t"+strconv.Itoa(parent)+"\n") && filepath.Base(binary) == name {
			pid, err := strconv.Atoi(filepath.Base(process))
			require.NoError(t, err)
			return pid
		}
	}

	require.FailNow(t, "the demo runs no "+name)
	return 0
}

// assertStory checks that a server with low usage was slow and became fast, and that the client agrees.
func assertStory(t *testing.T, printed string) {
	t.Helper()
	assert.Contains(t, printed, "delays the slowest 1% of requests")
	assert.Equal(t, 1, strings.Count(printed, "The CPU limit delay"), "the delay is stated once")
	assert.Regexp(t, `Insight +Metrics show`, printed)
	assert.Regexp(t, `System calls +[1-9]`, printed)
	assert.Regexp(t, `Alert +KernelGossipCPULimitHarmful fired|no alert is shown`, printed)

	usage, _ := resultRow(t, printed, "Average usage")
	assert.InDelta(t, 125, usage, 25)

	throttledBefore, throttledAfter := resultRow(t, printed, "Throttled periods")
	assert.GreaterOrEqual(t, throttledBefore, 90.0)
	assert.LessOrEqual(t, throttledAfter, 5.0)

	clientBefore, clientAfter := resultRow(t, printed, "from the client")
	oursBefore, oursAfter := resultRow(t, printed, "from kernel-gossip")
	assert.Less(t, clientAfter, clientBefore/4)
	assert.Less(t, max(clientBefore/oursBefore, oursBefore/clientBefore), 2.0)
	assert.Less(t, max(clientAfter/oursAfter, oursAfter/clientAfter), 2.0)
}

// resultRow returns the numbers in a row of the final table.
func resultRow(t *testing.T, printed, name string) (before, after float64) {
	t.Helper()
	const cell = ` +(\d+)(?:m|%| ms)`
	row := regexp.MustCompile(name + cell + cell).FindStringSubmatch(strings.ReplaceAll(printed, ",", ""))
	require.NotNil(t, row, "no row %q in:\n%s", name, printed)

	before, err := strconv.ParseFloat(row[1], 64)
	require.NoError(t, err)
	after, err = strconv.ParseFloat(row[2], 64)
	require.NoError(t, err)
	return before, after
}
