package cgroup

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// ErrNoHierarchy means that no cgroup file system with the cpu controller is visible.
var ErrNoHierarchy = errors.New("no cgroup hierarchy with the cpu controller")

const howToMount = "mount cgroup v2 at /sys/fs/cgroup, or cgroup v1's cpu and cpuacct below it; " +
	"in a container, mount the host's /sys/fs/cgroup with its submounts (mountPropagation: HostToContainer) and set --cgroup.root to its path"

// Mounts holds the directories of the hierarchies.
type Mounts struct {
	Version int    // 1 or 2: the cgroup version that has the cpu controller
	CPU     string // root of the cpu controller's tree
	CPUAcct string // v1 only; equals CPU if both controllers are mounted together
	CPUSet  string // on v1, empty if not mounted; on v2, equals CPU
	Memory  string // on v1, empty if not mounted; on v2, equals CPU
	Unified string // root of cgroup v2, even if it has no controllers (hybrid); empty if not mounted
	// Partial is the reason why only a part of the host's tree is visible. It is empty if the whole
	// tree is visible. It is also empty if the visibility is unknown, for example if the tree is a
	// copy on another file system.
	Partial string
}

// Layout returns "v1", "v2" or "hybrid" (v1 with controllers, v2 without).
func (m Mounts) Layout() string {
	switch {
	case m.Version == 2:
		return "v2"
	case m.Unified != "":
		return "hybrid"
	default:
		return "v1"
	}
}

// Mount is one line of mountinfo (proc_pid_mountinfo(5)).
type Mount struct {
	Root       string // the directory of the file system that is mounted
	MountPoint string
	FSType     string
	Options    []string // superblock options; for v1 they include the controllers
}

// ParseMountinfo parses /proc/<pid>/mountinfo.
func ParseMountinfo(r io.Reader) ([]Mount, error) {
	var mounts []Mount
	scanner := bufio.NewScanner(r)
	scanner.Buffer(nil, 1<<20) // overlay mounts have long option lists
	for lineNumber := 1; scanner.Scan(); lineNumber++ {
		// The format is "ID PARENT DEVICE ROOT MOUNTPOINT OPTIONS [TAGS] - FSTYPE SOURCE OPTIONS".
		left, right, ok := strings.Cut(scanner.Text(), " - ")
		mountFields := strings.Fields(left)
		fsFields := strings.Fields(right)
		if !ok || len(mountFields) < 6 || len(fsFields) < 2 {
			return nil, fmt.Errorf("mountinfo line %d: %q is not a mount", lineNumber, scanner.Text())
		}

		m := Mount{Root: unescapeMountPath(mountFields[3]), MountPoint: unescapeMountPath(mountFields[4]), FSType: fsFields[0]}
		if len(fsFields) > 2 {
			m.Options = strings.Split(fsFields[len(fsFields)-1], ",")
		}

		mounts = append(mounts, m)
	}

	if err := scanner.Err(); err != nil {
		return nil, fmt.Errorf("mountinfo: %w", err)
	}

	return mounts, nil
}

// unescapeMountPath decodes the characters that the kernel escapes (fs/proc_namespace.c, mangle).
func unescapeMountPath(s string) string {
	return strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`, `\043`, "#").Replace(s)
}

// FindMounts finds the hierarchies below the directory root. If that argument is empty, FindMounts
// searches <procfs>/self/mountinfo. If there is no usable hierarchy, the error wraps ErrNoHierarchy
// and lists the missing mounts.
func FindMounts(root, procfs string) (Mounts, error) {
	var m Mounts
	info, err := readMountinfo(procfs) // the error matters only if root is empty
	switch {
	case root != "":
		// The given directory need not be a mount point, so mountinfo is used only to find out how
		// much of the tree is visible.
		m, err = probeRoot(root)
		if err != nil {
			return Mounts{}, err
		}
	case err != nil:
		return Mounts{}, err
	default:
		m, err = selectMounts(info, isWholeTree, readControllersAt)
		if err != nil {
			return Mounts{}, fmt.Errorf("%w (looked in %s)", err, filepath.Join(procfs, "self/mountinfo"))
		}
	}

	m.Partial = whyPartial(m.CPU, info)
	return m, nil
}

// CountAll returns the number of cgroups in the cpu controller's hierarchy, including those that are hidden from this
// process. It may include recently removed cgroups.
func CountAll(procfs string) (int, error) {
	path := filepath.Join(procfs, "cgroups")
	table, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}

	for line := range strings.Lines(string(table)) {
		var hierarchy, cgroups int
		if _, err := fmt.Sscanf(line, "cpu %d %d", &hierarchy, &cgroups); err == nil {
			return cgroups, nil
		}
	}
	return 0, fmt.Errorf("%s does not list the cpu controller", path)
}

func readMountinfo(procfs string) ([]Mount, error) {
	f, err := os.Open(filepath.Join(procfs, "self/mountinfo"))
	if err != nil {
		return nil, fmt.Errorf("finding cgroup mounts: %w", err)
	}
	defer f.Close()
	return ParseMountinfo(f)
}

// selectMounts picks one mount for each controller. It prefers a mount that shows the whole tree.
func selectMounts(mounts []Mount, showsWholeTree func(dir string) bool, readControllers func(dir string) ([]string, error)) (Mounts, error) {
	pick := func(match func(Mount) bool) string {
		var found string
		for _, m := range mounts {
			if !match(m) {
				continue
			}
			if showsWholeTree(m.MountPoint) {
				return m.MountPoint
			}
			found = cmp.Or(found, m.MountPoint)
		}

		return found
	}

	pickV1 := func(controller string) string {
		return pick(func(m Mount) bool { return m.FSType == "cgroup" && slices.Contains(m.Options, controller) })
	}

	unified := pick(func(m Mount) bool { return m.FSType == "cgroup2" })
	if cpu := pickV1("cpu"); cpu != "" {
		m := Mounts{
			Version: 1,
			CPU:     cpu,
			CPUAcct: pickV1("cpuacct"),
			CPUSet:  pickV1("cpuset"),
			Memory:  pickV1("memory"),
			Unified: unified,
		}
		if m.CPUAcct == "" {
			return Mounts{}, fmt.Errorf("%w: cgroup v1's cpu is mounted at %s but cpuacct, which counts the usage, is not: mount it too", ErrNoHierarchy, cpu)
		}
		return m, nil
	}

	if unified == "" {
		return Mounts{}, fmt.Errorf("%w: %s", ErrNoHierarchy, howToMount)
	}

	available, err := readControllers(unified)
	if err != nil {
		return Mounts{}, err
	}

	return unifiedMounts(unified, available)
}

func unifiedMounts(dir string, available []string) (Mounts, error) {
	if !slices.Contains(available, "cpu") {
		return Mounts{}, fmt.Errorf("%w: cgroup v2 at %s has no cpu controller (cgroup.controllers: %q) and no v1 cpu hierarchy is mounted: %s",
			ErrNoHierarchy, dir, strings.Join(available, " "), howToMount)
	}
	return Mounts{Version: 2, CPU: dir, CPUSet: dir, Memory: dir, Unified: dir}, nil
}

func readControllersAt(dir string) ([]string, error) {
	b, err := os.ReadFile(filepath.Join(dir, "cgroup.controllers"))
	if err != nil {
		return nil, fmt.Errorf("reading cgroup v2's controllers: %w", err)
	}
	return strings.Fields(string(b)), nil
}

// probeRoot detects the cgroup layout from the files in the given directory.
func probeRoot(root string) (Mounts, error) {
	root = filepath.Clean(root)
	available, err := readControllersAt(root)
	if err == nil {
		return unifiedMounts(root, available)
	}
	if !errors.Is(err, os.ErrNotExist) {
		return Mounts{}, err
	}

	// Only cgroup v2 has the file cgroup.controllers, so look for the hierarchies of v1.
	entries, err := os.ReadDir(root)
	if err != nil {
		return Mounts{}, fmt.Errorf("cgroup root: %w", err)
	}
	if pathExists(filepath.Join(root, "cpu.cfs_quota_us")) || pathExists(filepath.Join(root, "cpu.shares")) {
		return Mounts{}, fmt.Errorf("%w: %s is a single cgroup v1 hierarchy; use its parent directory, which contains cpu and cpuacct", ErrNoHierarchy, root)
	}

	var errNoSubmounts error
	findHierarchy := func(controller string) string {
		for _, e := range entries { // the entries are named like "cpu,cpuacct", with "cpu" as a symlink
			if !slices.Contains(strings.Split(e.Name(), ","), controller) {
				continue
			}

			dir := filepath.Join(root, e.Name())
			if pathExists(filepath.Join(dir, "cgroup.procs")) {
				return withoutSymlinks(dir)
			}
			if below, err := os.ReadDir(dir); err == nil && len(below) == 0 {
				errNoSubmounts = fmt.Errorf("%w: %s is empty because its submounts are missing: %s", ErrNoHierarchy, dir, howToMount)
			}
		}

		return ""
	}

	m := Mounts{
		Version: 1,
		CPU:     findHierarchy("cpu"),
		CPUAcct: findHierarchy("cpuacct"),
		CPUSet:  findHierarchy("cpuset"),
		Memory:  findHierarchy("memory"),
	}
	if dir := filepath.Join(root, "unified"); pathExists(filepath.Join(dir, "cgroup.controllers")) {
		m.Unified = dir
	}

	switch {
	case m.CPU != "" && m.CPUAcct != "":
		return m, nil
	case errNoSubmounts != nil:
		return Mounts{}, errNoSubmounts
	case m.CPU != "":
		return Mounts{}, fmt.Errorf("%w: %s has cgroup v1's cpu but not cpuacct, which counts the usage: mount it too", ErrNoHierarchy, root)
	default:
		return Mounts{}, fmt.Errorf("%w: %s has neither cgroup.controllers (v2) nor a cpu directory (v1): %s", ErrNoHierarchy, root, howToMount)
	}
}

// withoutSymlinks resolves the symlinks in dir. If that fails, it returns dir unchanged.
func withoutSymlinks(dir string) string {
	real, _ := filepath.EvalSymlinks(dir)
	return cmp.Or(real, dir)
}

func pathExists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// whyPartial returns the reason why dir shows only a part of the host's tree, or "". The root of a
// cgroup hierarchy always has inode 1 (fs/kernfs), so a directory with any other inode is a
// subtree.
func whyPartial(dir string, mounts []Mount) string {
	if !isCgroupFS(dir) || isWholeTree(dir) {
		return ""
	}

	resolved := withoutSymlinks(dir)
	i := slices.IndexFunc(mounts, func(m Mount) bool { return m.MountPoint == resolved && strings.HasPrefix(m.FSType, "cgroup") })
	if i < 0 {
		return describePartial(dir, "")
	}

	return describePartial(dir, mounts[i].Root)
}

// describePartial explains why dir shows only a subtree. The second argument is the mount's root
// field in mountinfo.
func describePartial(dir, root string) string {
	const fix = "only the cgroups below it are visible; mount the host's /sys/fs/cgroup (in Docker: --volume=/sys/fs/cgroup:/sys/fs/cgroup:ro)"
	switch {
	case root == "/":
		return fmt.Sprintf("%s shows a private cgroup namespace: %s", dir, fix)
	case root == "/.." || strings.HasPrefix(root, "/../"):
		return fmt.Sprintf("%s was mounted from another part of the tree (%s, relative to the exporter's private cgroup namespace): %s", dir, root, fix)
	case root == "":
		return fmt.Sprintf("%s is below the root of its hierarchy: %s", dir, fix)
	default:
		return fmt.Sprintf("%s shows only %s of the host's tree: %s", dir, root, fix)
	}
}

// isWholeTree reports whether dir is the root of its hierarchy, which has kernfs ID 1.
func isWholeTree(dir string) bool {
	id, err := readDirectoryID(dir)
	return err == nil && id == 1
}

// isCgroupFS reports whether dir is on a real cgroup file system. It returns false for a copy of a
// tree.
func isCgroupFS(dir string) bool {
	var st unix.Statfs_t
	return unix.Statfs(dir, &st) == nil && (st.Type == unix.CGROUP_SUPER_MAGIC || st.Type == unix.CGROUP2_SUPER_MAGIC)
}
