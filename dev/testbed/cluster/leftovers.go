package cluster

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// workPrefix is the prefix of each run's working directory.
const workPrefix = "kernel-gossip-e2e-"

// Lock waits until no other test cluster runs, because two clusters would share cgroups. It then
// removes anything that a killed run left behind. The lock is released when the process exits.
func Lock(say func(format string, args ...any)) error {
	path := filepath.Join(os.TempDir(), "kernel-gossip-e2e.lock")
	// The file is never closed, so that the lock lasts as long as the process.
	fd, err := syscall.Open(path, syscall.O_CREAT|syscall.O_RDWR|syscall.O_CLOEXEC, 0o600)
	if err != nil {
		return fmt.Errorf("opening the lock of this machine's runs: %w", err)
	}
	if syscall.Flock(fd, syscall.LOCK_EX|syscall.LOCK_NB) != nil {
		say("waiting for another run to finish (%s)", path)
		if err := syscall.Flock(fd, syscall.LOCK_EX); err != nil {
			return fmt.Errorf("locking %s: %w", path, err)
		}
	}
	stale, err := filepath.Glob(filepath.Join(os.TempDir(), workPrefix+"*"))
	if err != nil {
		return err
	}
	for _, dir := range stale {
		say("removing leftovers of a killed run: %s", dir)
		if err := os.RemoveAll(dir); err != nil {
			return fmt.Errorf("removing leftovers of a killed run: %w", err)
		}
	}
	for _, dir := range ownGroups() {
		say("removing leftovers of a killed run: %s", dir)
		removeGroup(dir)
	}
	return nil
}

// ownGroups returns the test cluster's cgroup directories that exist.
func ownGroups() []string {
	var found []string
	for _, below := range append(controllersV1[:], "", "unified") {
		dir := filepath.Join("/sys/fs/cgroup", below, groupName)
		if _, err := os.Stat(dir); err == nil {
			found = append(found, dir)
		}
	}
	return found
}

// namespacesOf returns a process's mount, PID and network namespaces, in the form that the links in
// /proc show.
func namespacesOf(pid int) []string {
	var spaces []string
	for _, kind := range []string{"mnt", "pid", "net"} {
		if link, err := os.Readlink(fmt.Sprintf("/proc/%d/ns/%s", pid, kind)); err == nil {
			spaces = append(spaces, link)
		}
	}
	return spaces
}

// leftovers lists what a finished run has left behind: its cgroups, its working directory, mounts,
// and processes in its namespaces.
func leftovers(dir string, spaces []string) []string {
	var left []string
	for _, group := range ownGroups() {
		left = append(left, "cgroup "+group)
	}
	if _, err := os.Stat(dir); err == nil {
		left = append(left, "directory "+dir)
	}
	mounts, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil {
		left = append(left, err.Error())
	}
	for line := range strings.Lines(string(mounts)) {
		if strings.Contains(line, dir) || slices.ContainsFunc(spaces, func(s string) bool { return strings.Contains(line, s) }) {
			left = append(left, "mount "+strings.TrimSpace(line))
		}
	}
	// A killed process takes a moment to disappear.
	var alive []string
	for range 50 {
		if alive = within(spaces); len(alive) == 0 {
			break
		}
		time.Sleep(100 * time.Millisecond)
	}
	return append(left, alive...)
}

// within returns the processes that are in one of the namespaces.
func within(spaces []string) []string {
	links, _ := filepath.Glob("/proc/[0-9]*/ns/*") // Glob fails only for a malformed pattern.
	var found []string
	for _, link := range links {
		if space, err := os.Readlink(link); err == nil && slices.Contains(spaces, space) {
			found = append(found, "process "+strings.Split(link, "/")[2])
		}
	}
	return slices.Compact(found)
}
