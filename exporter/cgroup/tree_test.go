package cgroup

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

const (
	soon = 10 * time.Second // timeout; shorter than walkEvery, so that a periodic walk can't make a test pass
	tick = time.Millisecond
)

// run runs the tree until the test ends.
func run(t testing.TB, tree *Tree) *Tree {
	var running sync.WaitGroup
	running.Go(func() { assert.NoError(t, tree.Run(t.Context())) })
	t.Cleanup(running.Wait)
	return tree
}

// plainTree creates a v2 root on an ordinary file system.
func plainTree(t testing.TB) string {
	root := t.TempDir()
	write(t, root+"/cgroup.controllers", "cpuset cpu\n")
	return root
}

var app = "/docker/" + cid("app")

// alive waits until the group is listed. The function dead waits until the group is a tombstone.
func alive(t testing.TB, tree *Tree, path string) Group { return listed(t, tree, path, true) }
func dead(t testing.TB, tree *Tree, path string) Group  { return listed(t, tree, path, false) }

func listed(t testing.TB, tree *Tree, path string, exists bool) (g Group) {
	require.Eventually(t, func() bool {
		for _, g = range tree.Groups() {
			if g.Path == path && g.Gone.IsZero() == exists {
				return true
			}
		}
		return false
	}, soon, tick, path)
	return g
}

func owns(tree *Tree, g Group, id ID) bool {
	owner, ok := tree.Owner(id)
	return ok && owner == g.ID
}

func TestTreeFollowsInotify(t *testing.T) {
	root := plainTree(t)
	tree := run(t, openTree(t, Config{Root: root}))
	assert.Empty(t, tree.Groups())

	// Create a whole branch at once: the container and a cgroup nested in it.
	mkdir(t, root+app+"/init")
	g, nested := alive(t, tree, app), must(readDirectoryID(root+app+"/init"))
	require.Eventually(t, func() bool { return owns(tree, g, nested) }, soon, tick)
	assert.Equal(t, Stats{Groups: 1, Walks: 1}, tree.Stats())

	require.NoError(t, os.RemoveAll(root+app))
	g.Gone = dead(t, tree, app).Gone
	assert.Equal(t, []Group{g}, tree.Groups())
	assert.Equal(t, Stats{Tombstones: 1, Walks: 1}, tree.Stats())
}

func TestTreeWalksWithoutInotify(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		root := plainTree(t)
		tree := must(openWithNotifier(Config{Root: root, Log: quiet}, func() (*notifier, error) { return nil, unix.EMFILE }))
		var running sync.WaitGroup
		running.Go(func() { assert.NoError(t, tree.Run(t.Context())) })
		mkdir(t, root+app+"/init")
		g, nested := alive(t, tree, app), must(readDirectoryID(root+app+"/init"))
		require.NoError(t, os.RemoveAll(root+app))
		dead(t, tree, app)

		time.Sleep(grace - time.Second)
		assert.Len(t, tree.Groups(), 1)
		assert.True(t, owns(tree, g, nested), "removed IDs are known during the grace period")
		time.Sleep(3 * time.Second)
		assert.Empty(t, tree.Groups())
		assert.False(t, owns(tree, g, nested))

		require.NoError(t, tree.Close())
		running.Wait() // Close makes Run return
	})
}

func TestTreeListsWithTheFirstProcessOrQuota(t *testing.T) {
	tests := []struct{ name, listed, dir, file, content string }{
		{"process in a service", "/system.slice/web.service", "/system.slice/web.service", "cgroup.procs", "42\n"},
		{"process below a service", "/system.slice/web.service", "/system.slice/web.service/worker", "cgroup.procs", "42\n"},
		{"process in a plain cgroup", "/batch", "/batch", "cgroup.procs", "42\n"},
		{"quota of a plain cgroup", "/batch", "/batch", "cpu.max", "20000 100000\n"},
		{"quota of a service", "/web.service", "/web.service", "cpu.max", "20000 100000\n"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			root := plainTree(t)
			dir := root + test.dir + "/"
			write(t, dir+"cgroup.procs", "")
			write(t, dir+"cpu.max", "max 100000\n")
			tree := run(t, openTree(t, Config{Root: root}))
			assert.Empty(t, tree.Groups())

			write(t, dir+test.file, test.content)
			g := alive(t, tree, test.listed)
			write(t, dir+test.file, "")
			assert.Equal(t, []Group{g}, tree.Groups(), "it stays listed until it is removed, so that its series don't flap")
		})
	}
}

// The tree must not use all inotify watches, because all processes that run as root share the
// limit.
func TestTreeLeavesWatchesToOthers(t *testing.T) {
	root, proc := plainTree(t), t.TempDir()
	for i := range 10 {
		mkdir(t, root+"/docker/"+cid(fmt.Sprint(i)))
	}
	write(t, proc+"/sys/fs/inotify/max_user_watches", "16\n")
	var log strings.Builder
	tree := openTree(t, Config{Root: root, ProcFS: proc, Log: slog.New(slog.NewTextHandler(&log, nil))})
	tree.walk()
	assert.Len(t, tree.watches, 4)
	assert.Len(t, tree.Groups(), 10, "the walk finds the rest")
	assert.True(t, tree.missingWatches)
	assert.Equal(t, 1, strings.Count(log.String(), "max_user_watches"), "one log line, however many walks")

	tree.maxWatches = 100
	tree.walk()
	assert.Len(t, tree.watches, 12)
	assert.False(t, tree.missingWatches)
	assert.Equal(t, 1, strings.Count(log.String(), "All cgroups are watched again"))
}

func TestTreeCanBeReadDuringAWalk(t *testing.T) {
	root := plainTree(t)
	tree := openTree(t, Config{Root: root})
	mkdir(t, root+"/batch")
	require.NoError(t, unix.Mkfifo(root+"/batch/cgroup.procs", 0o600)) // the walk blocks on this FIFO until the test closes it
	var walking sync.WaitGroup
	walking.Go(tree.walk)
	defer walking.Wait()
	procs := must(os.OpenFile(root+"/batch/cgroup.procs", os.O_WRONLY, 0))
	defer procs.Close()
	assert.Eventually(t, func() bool { return len(tree.Groups()) == 0 && tree.Stats().Walks == 1 }, soon, tick, "the walk must not hold the lock while it reads a file")
}

// The test overflows the kernel's inotify queue by causing more events than the queue holds while
// nothing reads them.
func TestTreeWalksAfterOverflow(t *testing.T) {
	limit := numbers("/proc/sys/fs/inotify/max_queued_events")[""]
	require.LessOrEqual(t, limit, uint64(1<<20), "a queue of that length takes too long to fill")
	root := plainTree(t)
	tree := openTree(t, Config{Root: root})
	for range limit/2 + 10 { // links are cheaper to create than directories
		require.NoError(t, os.Link(root+"/cgroup.controllers", root+"/churn"))
		require.NoError(t, os.Remove(root+"/churn"))
	}
	mkdir(t, root+app) // the event for this directory is lost
	run(t, tree)
	require.Eventually(t, func() bool { return tree.Stats() == Stats{Groups: 1, Walks: 2, Overflows: 1} }, walkEvery*3/4, tick)
}

func TestTreeWalksWhenInotifyFails(t *testing.T) {
	root := plainTree(t)
	var log strings.Builder
	tree := openTree(t, Config{Root: root, Log: slog.New(slog.NewTextHandler(&log, nil))})
	require.NoError(t, tree.notifier.file.SetReadDeadline(time.Unix(1, 0)))
	mkdir(t, root+app)
	alive(t, run(t, tree), app)
	assert.Equal(t, 1, strings.Count(log.String(), "The cgroup watch failed"))
}

func TestReplacedDirectories(t *testing.T) {
	root := plainTree(t)
	mkdir(t, root+app)
	tree := openTree(t, Config{Root: root})
	first := alive(t, tree, app)

	// inotify reports the directory as removed, but a new directory has the same name and inode
	// number.
	tree.applyEvents([]event{{wd: tree.root.children["docker"].wd, name: cid("app"), mask: deleted}})
	second := alive(t, tree, app)
	assert.True(t, second.Seen.After(first.Seen), "a new Group")
	assert.Len(t, tree.Groups(), 1, "an ID is listed once")
	assert.True(t, owns(tree, second, first.ID))

	// A walk finds that the directory was replaced by a directory with another inode number.
	require.NoError(t, os.Rename(root+app, t.TempDir()+"/old"))
	mkdir(t, root+app)
	tree.walk()
	assert.Equal(t, second.ID, dead(t, tree, app).ID)
	assert.NotEqual(t, second.ID, alive(t, tree, app).ID)
}

// churn creates and removes containers below the given cgroup while other goroutines read them.
// Then it compares the tree with the file system.
func churn(t *testing.T, tree *Tree, base string) {
	below := func() []Group {
		return slices.DeleteFunc(slices.Clone(tree.Groups()), func(g Group) bool { return filepath.Dir(g.Path) != base })
	}
	var makers, readers sync.WaitGroup
	t.Cleanup(readers.Wait)
	for range 2 {
		readers.Go(func() {
			for t.Context().Err() == nil {
				for _, g := range below() {
					for _, err := range []error{errOf(tree.CPU(g)), errOf(tree.Limit(g))} {
						// errAbsent is expected because an ordinary directory has no control files.
						assert.True(t, err == nil || errors.Is(err, ErrGone) || errors.Is(err, errAbsent), err)
					}
				}
			}
		})
	}
	for w := range 4 {
		makers.Go(func() {
			for i := range 60 {
				dir := filepath.Join(tree.mounts.CPU, base, cid(fmt.Sprint(w, i)))
				assert.NoError(t, os.MkdirAll(dir+"/nested", 0o755))
				remove := func() { assert.NoError(t, errors.Join(os.Remove(dir+"/nested"), os.Remove(dir))) }
				if i%6 == 0 {
					t.Cleanup(remove)
				} else {
					remove()
				}
			}
		})
	}
	makers.Wait()
	require.EventuallyWithT(t, func(t *assert.CollectT) {
		var names []string
		ids := map[ID]bool{}
		for _, g := range below() {
			assert.False(t, ids[g.ID], "%s: its ID is listed twice", g.Path)
			ids[g.ID] = true
			if g.Gone.IsZero() {
				names = append(names, filepath.Base(g.Path))
				nested, _ := readDirectoryID(tree.mounts.CPU + g.Path + "/nested")
				assert.True(t, owns(tree, g, nested), g.Path)
			}
		}
		assert.Equal(t, must(listSubdirectories(tree.mounts.CPU+base)), names)
	}, soon, tick)
}

func TestChurn(t *testing.T) {
	churn(t, run(t, openTree(t, Config{Root: plainTree(t)})), "/docker")
}

func TestRootIsListedOnlyWithAQuota(t *testing.T) {
	for limit, want := range map[string]bool{"": false, "max 100000\n": false, "20000 100000\n": true} {
		root := plainTree(t)
		write(t, root+"/cgroup.procs", "1\n")
		if limit != "" {
			write(t, root+"/cpu.max", limit)
		}

		tree := openTree(t, Config{Root: root})
		isRoot := func(g Group) bool { return g.Path == "/" && owns(tree, g, g.ID) }
		assert.Equal(t, want, slices.ContainsFunc(tree.Groups(), isRoot), "cpu.max is %q", limit)
	}
}

func TestATreeIsIsolatedIfItShowsOnlyTheOwnContainer(t *testing.T) {
	const hidden = "a private cgroup namespace"
	for name, c := range map[string]struct {
		partial string
		groups  []Group
		want    bool
	}{
		"a container":              {partial: hidden, want: true},
		"a container with a limit": {partial: hidden, groups: []Group{{Path: "/"}}, want: true},
		"a node in a container":    {partial: hidden, groups: []Group{{Path: "/"}, {Path: "/system.slice/kubelet.service"}}},
		"an empty machine":         {},
	} {
		tree := &Tree{Reader: &Reader{mounts: Mounts{Partial: c.partial}}, groups: c.groups}
		assert.Equal(t, c.want, tree.Stats().Isolated, name)
	}
}

func TestTombstonesAreBounded(t *testing.T) {
	began := time.Now()
	tree := &Tree{removed: map[ID]time.Time{}}
	for id := range ID(2 * maxRemoved) {
		gone := began.Add(time.Duration(id))
		tree.removed[id] = gone
		tree.groups = append(tree.groups, Group{ID: id, Gone: gone})
	}

	tree.dropExpired(began.Add(time.Second))
	assert.Len(t, tree.Groups(), 2*maxRemoved, "their last events are still unread")

	tree.dropExpired(began.Add(minGrace + time.Second))
	require.Len(t, tree.Groups(), maxRemoved)
	assert.Equal(t, ID(maxRemoved), tree.Groups()[0].ID)
}
