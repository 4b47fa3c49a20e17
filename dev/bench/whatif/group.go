package whatif

import (
	"errors"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

// group holds a cgroup and the ID that the probe uses for it.
type group struct {
	*throttled.Group
	id  uint64
	pod *group // the parent cgroup with the same limit, or nil
}

func makeGroup(path string) (*group, error) {
	g, err := throttled.Make(path)
	if err != nil {
		return nil, err
	}
	var st unix.Stat_t
	if err := unix.Stat(g.Dirs()[0], &st); err != nil {
		return nil, errors.Join(err, g.Close())
	}
	return &group{Group: g, id: st.Ino}, nil
}

// newGroup creates the cgroup to record. Unless the Recorder is Busy, the new cgroup gets the highest
// weight, so that other work hardly delays it.
func (r *Recorder) newGroup(limit time.Duration) (*group, error) {
	top, err := makeGroup(fmt.Sprintf("kernel-gossip-whatif-%d", os.Getpid()))
	if err != nil {
		return nil, err
	}
	g := top
	if r.InPod {
		if g, err = makeGroup(top.Path() + "/container"); err != nil {
			return nil, errors.Join(err, top.Close())
		}
		g.pod = top
	}
	if !r.Busy {
		err = top.Prefer()
	}
	if err := errors.Join(err, g.raise(limit)); err != nil {
		return nil, errors.Join(err, g.Close())
	}
	return g, nil
}

// raise sets the limit. It changes the pod's cgroup first, because cgroup v1 rejects a container
// limit that exceeds the pod's limit.
func (g *group) raise(limit time.Duration) error {
	if g.pod != nil {
		if err := g.pod.Limit(limit); err != nil {
			return err
		}
	}
	return g.Limit(limit)
}
