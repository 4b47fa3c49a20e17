package throttled

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestGroup(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("creating cgroups needs root")
	}
	name := fmt.Sprintf("kernel-gossip-test-%d", os.Getpid())
	g, err := New(name, time.Millisecond)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, g.Close()) })
	_, err = New(name, time.Millisecond)
	require.ErrorIs(t, err, os.ErrExist)
	assert.Equal(t, "/"+name, g.Path())

	require.NoError(t, g.Work())
	assert.Eventually(t, func() bool {
		s, err := g.Stat()
		return err == nil && s.Throttled > 2 && s.Periods >= s.Throttled
	}, time.Minute, 50*time.Millisecond, "the process is throttled")
	dirs := g.Dirs()
	require.NoError(t, g.Close())
	for _, dir := range dirs {
		assert.NoDirExists(t, dir)
	}
}

func TestMakeWithParents(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("creating cgroups needs root")
	}
	g, err := Make(fmt.Sprintf("kernel-gossip-test-%d/below", os.Getpid()), "memory", "pids", "cpuset")
	require.NoError(t, err)
	require.NoError(t, g.Limit(Period))
	require.NoError(t, g.Prefer())
	dirs := g.Dirs()
	require.NoError(t, g.Close())
	for _, dir := range dirs {
		assert.NoDirExists(t, filepath.Dir(dir))
	}
}

func TestOrdinaryDirectoryIsRejected(t *testing.T) {
	root := t.TempDir()
	g := &Group{path: "/web"}

	require.ErrorContains(t, g.makeIn(root, nil), "is not a cgroup file system")
	assert.NoDirExists(t, root+"/web")
}
