package birth

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

// The tests of dev/tests/machine run the same cases with Docker and Podman.

// spawn sends the fork and the execve of a child. Its image is its PID, and the image before the execve is one less.
func (s *story) spawn(parent uint64, pid uint32, commandLine string) {
	image := uint64(pid)
	s.feed(trace.Event{Kind: trace.Fork, Image: parent, Root: s.a.images[parent].root, Daemon: parent == daemon, Child: image - 1, ChildPID: pid})

	words := strings.Fields(commandLine)
	root := s.a.images[image-1].root
	s.feed(trace.Event{Kind: trace.Exec, Image: image, Previous: image - 1, PID: pid, Root: root, File: words[0], Arguments: strings.Join(words, "\x00")})
}

// enter sends the events of a runtime that starts a container.
func (s *story) enter(parent uint64, pid uint32, id string) {
	s.spawn(parent, pid, "crun create "+id)
	s.wait(time.Second)
	s.feed(trace.Event{Kind: trace.Exec, Image: uint64(pid) + 1, Previous: uint64(pid), PID: pid, File: "/app", Entrypoint: true})
}

func TestShimAloneIsNotAStart(t *testing.T) {
	for name, shim := range map[string]string{
		"docker stop": "containerd-shim-runc-v2 -namespace moby -id box delete",
		"podman exec": "conmon --api-version 1 -c box -u session",
	} {
		s := newStory(Config{})
		s.spawn(daemon, 10, shim)
		assert.Empty(t, s.wait(2*maxAge), name)
	}
}

func TestChildOfADaemonHasARole(t *testing.T) {
	s := newStory(Config{})
	s.spawn(daemon, 10, "containerd-shim-runc-v2 -id box start")
	assert.True(t, s.a.Counting())
	s.enter(10, 20, "box")

	c := only(t, s.wait(time.Second, trace.Count{Image: 9, Name: "dup3", N: 3}))
	assert.Equal(t, []Role{{Name: "containerd", Syscalls: 3}}, c.Roles)
}

func TestStartAfterOtherWorkOfPodman(t *testing.T) {
	const long = 2 * maxAge
	for name, c := range map[string]struct {
		before string
		took   time.Duration
	}{
		"an image pull":     {"crun features", long + time.Second},
		"a restart":         {"crun delete box", time.Second},
		"another container": {"conmon -c other", time.Second},
	} {
		s := newStory(Config{})
		s.feed(trace.Event{Kind: trace.Exec, Image: 5, PID: 5, Root: 5, File: "podman"})
		s.spawn(5, 10, c.before)
		s.wait(long)
		s.spawn(5, 20, "conmon -c box")
		s.enter(20, 30, "box")

		start := only(t, s.wait(time.Second))
		assert.Empty(t, start.Failure, name)
		assert.Equal(t, c.took, start.Duration.Truncate(time.Second), name)
	}
}
