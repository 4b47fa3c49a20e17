package cgroup

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// ErrGone means that the cgroup was removed before or during the read. It also satisfies
// errors.Is(err, fs.ErrNotExist).
var ErrGone = fmt.Errorf("the cgroup is gone: %w", fs.ErrNotExist)

// errAbsent means that the directory exists, but the file does not.
var errAbsent = errors.New("no such control file")

// fileKind identifies a control file.
type fileKind int

const (
	fileStat fileKind = iota
	fileStatLocal
	fileUsage // v1, in the cpuacct hierarchy
	fileMax   // cpu.max, or cpu.cfs_quota_us
	filePeriod
	fileBurst
	fileCPUs // in the cpuset hierarchy
	fileMemory
	fileMemoryMax
	fileMemoryStat
	fileMemoryEvents // or memory.oom_control
	fileMemoryEventsLocal
	fileFailcnt // v1
	fileCPUPressure
	fileMemoryPressure
	fileIOPressure
	// The following files are in the cgroup that crun creates inside a container's cgroup; see
	// mayNest.
	fileNestedStat
	fileNestedStatLocal
	fileNestedMax
	fileNestedMemoryEventsLocal
	fileKinds
)

const (
	// absentRetry is the longest time for which a missing control file is assumed to stay missing.
	// The file appears when its controller is enabled. For a new cgroup, the retry comes sooner.
	absentRetry = 30 * time.Second
	// idleAge is the maximum age of a cached result. If a cgroup has used no CPU since the last
	// read and its CPU periods have ended, its counters can't have changed. The cached result is
	// then reused.
	idleAge = 30 * time.Second
	// settled is how long the counters must stay unchanged before the cgroup's CPU periods are
	// assumed to have ended. The longest possible period is one second (kernel/sched/core.c,
	// max_cfs_quota_period).
	settled = 3 * time.Second
	// keepOpenInterval decides which files stay open. A file that is read less often than this is
	// closed, because each open file costs the kernel at least one page of memory.
	keepOpenInterval = 2 * time.Second
	// bufferSize is enough for every file except a CPU list on the very largest machines.
	bufferSize = 4096
)

// Reader reads the control files of cgroups. It keeps frequently read files open, up to the number
// maxOpen. Other files are opened for each read, except on small nodes, where all files stay open.
// Reader is safe for concurrent use.
type Reader struct {
	mounts  Mounts
	sysfs   string // path of sysfs, which lists the online CPUs; used if there is no cpuset hierarchy
	maxOpen int
	spare   int         // while fewer descriptors than this are open, all files stay open
	gone    chan string // receives a cgroup's path when a read finds that the cgroup was removed

	mu   sync.Mutex // held while one cgroup is read
	open int        // number of open descriptors
	buf  []byte
	sets map[string]*fileSet // keyed by path; nil after close
}

// fileSet holds the open files of one cgroup.
type fileSet struct {
	r     *Reader
	err   error // first error since Reader.lock; no further file is read after an error
	path  string
	id    ID // 0 for an ancestor that is known only by its path
	since time.Time
	files [fileKinds]openFile
	dirs  []openDir
	last  CPUStat   // last complete result
	moved time.Time // when a complete result last differed from the previous result
}

// openDir is the cgroup's directory in a hierarchy. The directory stays open because it costs the
// kernel hardly any memory, and resolving its path takes longer than reading a file.
type openDir struct {
	hierarchy string
	fd        int
}

// openFile is a control file. Its times are relative to the creation of the set.
type openFile struct {
	fd     int32 // valid if opened
	opened bool
	read   time.Duration // time of the last read
	absent time.Duration // when the file was last found missing; 0 if it is not missing
}

func newReader(m Mounts, sysfs string) *Reader {
	files := unix.Rlimit{Cur: 1024} // fallback in case Getrlimit fails
	_ = unix.Getrlimit(unix.RLIMIT_NOFILE, &files)
	return &Reader{
		mounts: m, sysfs: sysfs, maxOpen: int(min(files.Cur/2, 16384)), spare: 512,
		gone: make(chan string, 64), buf: make([]byte, bufferSize), sets: map[string]*fileSet{},
	}
}

// CPU reads the cgroup's cpu.stat. It also reads cpu.stat.local if the kernel has that file, and
// cpuacct.usage on cgroup v1. It returns ErrGone for a removed cgroup.
func (r *Reader) CPU(g Group) (CPUStat, error) {
	s := r.lock(g)
	defer r.mu.Unlock()
	version := r.mounts.Version
	stat := s.usage()
	if version == 1 && !s.idle(stat) {
		s.cpuStat(fileStat, &stat) // a kernel without CFS bandwidth control has no cpu.stat
	}
	stat.NoController = version == 2 && !stat.HasBandwidth
	local := fileStatLocal
	var nested CPUStat
	if r.mayNest(g) && s.cpuStat(fileNestedStat, &nested) && nested.HasBandwidth {
		// The nested cgroup contains all threads, so either quota can throttle them. The two quotas run
		// out together and the kernel counts the same time for each, so the counters must not be added.
		stat.Periods = max(stat.Periods, nested.Periods)
		stat.Throttled = max(stat.Throttled, nested.Throttled)
		stat.ThrottledTime = max(stat.ThrottledTime, nested.ThrottledTime)
		local = fileNestedStatLocal // includes throttling by all ancestors
	}
	if s.idle(stat) {
		return s.reuse(stat.At), nil
	}
	if !stat.HasBandwidth { // without the controller, cpu.stat.local exists but is empty
		return s.result(stat)
	}
	if throttledTime, found := value(s, local, func(b []byte) (time.Duration, error) { return parseCPUStatLocal(b, version) }); found {
		stat.Hierarchical = true
		// The throttled time must never decrease. A nested cgroup can report less time, because it
		// may have started counting later.
		stat.ThrottledTime = max(throttledTime, s.last.ThrottledTime)
	}
	return s.result(stat)
}

// CPUTime returns the last result of [Reader.CPU], updated with the current usage. It reads only
// one file.
func (r *Reader) CPUTime(g Group) (CPUStat, error) {
	s := r.lock(g)
	defer r.mu.Unlock()
	stat, now := s.last, s.usage()
	if !now.HasUsage {
		s.fail(fileUsage, errAbsent)
	}
	stat.At, stat.Usage = now.At, now.Usage
	return s.result(stat)
}

// usage reads the one file that has the CPU time.
func (s *fileSet) usage() CPUStat {
	stat := CPUStat{At: time.Now()}
	if s.r.mounts.Version == 1 {
		stat.Usage, stat.HasUsage = value(s, fileUsage, parseUsage)
	} else if !s.cpuStat(fileStat, &stat) {
		s.fail(fileStat, errAbsent)
	}
	return stat
}

func (s *fileSet) cpuStat(k fileKind, into *CPUStat) bool {
	return s.parse(k, func(b []byte) error { return parseCPUStat(b, s.r.mounts.Version, into) })
}

// result stores stat as the last result and returns it. If a read failed, it returns that error.
func (s *fileSet) result(stat CPUStat) (CPUStat, error) {
	if s.err != nil {
		return CPUStat{}, s.err
	}
	// A period can end after the last CPU usage, and a throttled interval can last for several
	// periods. A new period or more throttled time therefore counts as a change too.
	if stat.Usage != s.last.Usage || stat.Periods != s.last.Periods || stat.ThrottledTime != s.last.ThrottledTime {
		s.moved = stat.At
	}
	s.last = stat
	return stat, nil
}

// mayNest reports whether g may contain a nested cgroup with the same limits. On cgroup v2, crun
// creates a cgroup named "container" in the scope that systemd created, and sets the container's
// limits on both.
func (r *Reader) mayNest(g Group) bool {
	return r.mounts.Version == 2 && g.Kind == KindContainer
}

// Rested returns the last result of [Reader.CPU] with the current time, and reads no file. Call it
// only if the cgroup's threads have not run since that result. If the counters changed recently or
// the result is too old, Rested returns false, and the cgroup must be read again.
func (r *Reader) Rested(g Group) (CPUStat, bool) {
	s := r.lock(g)
	defer r.mu.Unlock()
	now := CPUStat{At: time.Now(), Usage: s.last.Usage, HasUsage: true}
	if !s.idle(now) {
		return CPUStat{}, false
	}
	return s.reuse(now.At), true
}

// idle reports whether the last result is still valid. The result is valid if a reading has shown
// that the counters have settled, the result is not too old, and the new reading has the same values.
func (s *fileSet) idle(now CPUStat) bool {
	return s.err == nil && s.last.At.Sub(s.moved) >= settled && now.At.Sub(s.last.At) < idleAge &&
		now.HasUsage && s.last.HasUsage && now.Usage == s.last.Usage &&
		(!now.HasBandwidth || now.Periods == s.last.Periods && now.Throttled == s.last.Throttled)
}

// reuse returns the last result of an idle cgroup with the current time. It closes the cgroup's
// directories. It also closes each file that was not read recently.
func (s *fileSet) reuse(now time.Time) CPUStat {
	recently := now.Sub(s.since) - keepOpenInterval
	for k := range fileKinds {
		if s.files[k].read < recently {
			s.closeFile(k)
		}
	}
	s.closeDirs()
	stat := s.last
	stat.At = now
	return stat
}

// Limit reads the cgroup's own limit. The zero CPULimit means that there is no limit. For a
// container that crun started, Limit returns the exact limit of the nested cgroup, because the
// limit of the systemd scope is rounded up.
func (r *Reader) Limit(g Group) (CPULimit, error) {
	s := r.lock(g)
	defer r.mu.Unlock()
	var l CPULimit
	var found bool
	if r.mounts.Version == 2 {
		l, found = value(s, fileMax, parseCPUMax)
	} else if l.Quota, found = value(s, fileMax, parseQuota); found {
		if l.Period, found = value(s, filePeriod, parsePeriod); !found {
			s.fail(filePeriod, errAbsent)
		}
	}
	if !found { // if there is no error, the cpu controller is not enabled for this cgroup
		return CPULimit{}, s.err
	}
	l.Burst, _ = value(s, fileBurst, parseBurst) // the file exists since Linux 5.14
	if r.mayNest(g) && l.Quota > 0 {
		if nested, _ := value(s, fileNestedMax, parseCPUMax); l.Rounds(nested) {
			l.Quota = nested.Quota
		}
	}
	return l, s.err
}

// CPUs returns the number of CPUs that the cgroup may run on. The number comes from the cgroup's
// cpuset, or else from the nearest ancestor that has a cpuset. Without a cpuset controller it
// returns the number of online CPUs.
func (r *Reader) CPUs(g Group) (int, error) {
	for at := g; r.mounts.CPUSet != ""; at = (Group{Path: filepath.Dir(at.Path)}) {
		if n, err := r.cpuset(at); n > 0 || err != nil {
			return n, err
		}
		if at.Path == "/" {
			break
		}
	}
	file := filepath.Join(r.sysfs, "devices/system/cpu/online")
	b, err := os.ReadFile(file)
	if err != nil {
		return 0, fmt.Errorf("counting the CPUs online: %w", err)
	}
	n, err := parseCPUList(b)
	if err == nil && n == 0 {
		err = errEmpty
	}
	if err != nil {
		return 0, fmt.Errorf("%s: %w", file, err)
	}
	return n, nil
}

// cpuset returns the number of CPUs in the cgroup's own cpuset, or 0.
func (r *Reader) cpuset(g Group) (int, error) {
	s := r.lock(g)
	defer r.mu.Unlock()
	n, _ := value(s, fileCPUs, parseCPUList)
	return n, s.err
}

// close closes all files. Later reads fail with fs.ErrClosed.
func (r *Reader) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.sets {
		s.drop()
	}
	r.sets = nil
}

func (r *Reader) isClosed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.sets == nil
}

// forget closes the files of a removed cgroup.
func (r *Reader) forget(path string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s := r.sets[path]; s != nil {
		s.drop()
	}
}

// drop removes the set and closes its files.
func (s *fileSet) drop() {
	delete(s.r.sets, s.path)
	for k := range fileKinds {
		s.closeFile(k)
	}
	s.closeDirs()
}

// lock locks the Reader and returns the cgroup's set.
func (r *Reader) lock(g Group) *fileSet {
	r.mu.Lock()
	s := r.sets[g.Path]
	switch {
	case r.sets == nil:
		return &fileSet{r: r, err: fmt.Errorf("reading cgroup %s: %w", g.Path, fs.ErrClosed)}
	case s != nil && (g.ID == 0 || g.ID == s.id):
		s.err = nil
		return s
	case s != nil:
		s.drop() // the path has a new directory, or the set was created without an ID
	}
	s = &fileSet{r: r, path: g.Path, id: g.ID, since: time.Now()}
	r.sets[g.Path] = s
	return s
}

// parse reads a file and passes its content to the given parser. It returns false if the file does
// not exist or an error has occurred.
func (s *fileSet) parse(k fileKind, parser func([]byte) error) bool {
	if s.err != nil {
		return false
	}
	b, err := s.read(k)
	switch {
	case err == nil:
		err = parser(b)
	case errors.Is(err, errAbsent), errors.Is(err, unix.EOPNOTSUPP): // EOPNOTSUPP: the kernel was booted with psi=0
		return false
	case errors.Is(err, ErrGone) && k >= fileNestedStat: // only the nested cgroup was removed
		return false
	case errors.Is(err, ErrGone):
		s.drop()
		select {
		case s.r.gone <- s.path:
		default: // the channel is full; inotify or the next walk will find the removal
		}
	}
	s.fail(k, err)
	return err == nil
}

// value is like fileSet.parse, but for a parser that returns a value.
func value[T any](s *fileSet, k fileKind, parser func([]byte) (T, error)) (v T, found bool) {
	found = s.parse(k, func(b []byte) (err error) {
		v, err = parser(b)
		return err
	})
	return v, found
}

// fail records the first error and adds the file's path to it.
func (s *fileSet) fail(k fileKind, err error) {
	if err != nil && s.err == nil {
		dir, name := s.r.locate(k)
		s.err = fmt.Errorf("reading %s: %w", filepath.Join(dir, s.path, name), err)
	}
}

// locate returns the hierarchy and name of a file.
func (r *Reader) locate(k fileKind) (dir, name string) {
	m := &r.mounts
	file := [...]struct{ dir, v1, v2 string }{ // v2 is empty where both names are the same
		fileStat:                    {m.CPU, "cpu.stat", ""},
		fileStatLocal:               {m.CPU, "cpu.stat.local", ""},
		fileUsage:                   {m.CPUAcct, "cpuacct.usage", ""},
		fileMax:                     {m.CPU, "cpu.cfs_quota_us", "cpu.max"},
		filePeriod:                  {m.CPU, "cpu.cfs_period_us", ""},
		fileBurst:                   {m.CPU, "cpu.cfs_burst_us", "cpu.max.burst"},
		fileCPUs:                    {m.CPUSet, "cpuset.effective_cpus", "cpuset.cpus.effective"},
		fileCPUPressure:             {m.CPU, "cpu.pressure", ""},
		fileMemoryPressure:          {m.CPU, "memory.pressure", ""},
		fileIOPressure:              {m.CPU, "io.pressure", ""},
		fileMemory:                  {m.Memory, "memory.usage_in_bytes", "memory.current"},
		fileMemoryMax:               {m.Memory, "memory.limit_in_bytes", "memory.max"},
		fileMemoryStat:              {m.Memory, "memory.stat", ""},
		fileMemoryEvents:            {m.Memory, "memory.oom_control", "memory.events"},
		fileMemoryEventsLocal:       {m.Memory, "memory.events.local", ""},
		fileFailcnt:                 {m.Memory, "memory.failcnt", ""},
		fileNestedStat:              {m.CPU, "container/cpu.stat", ""},
		fileNestedStatLocal:         {m.CPU, "container/cpu.stat.local", ""},
		fileNestedMax:               {m.CPU, "container/cpu.max", ""},
		fileNestedMemoryEventsLocal: {m.Memory, "container/memory.events.local", ""},
	}[k]
	if m.Version == 2 && file.v2 != "" {
		return file.dir, file.v2
	}
	return file.dir, file.v1
}

// read returns the file's content, which stays valid until the next read. The error is errAbsent,
// ErrGone or a system error.
func (s *fileSet) read(k fileKind) ([]byte, error) {
	f, now := &s.files[k], time.Since(s.since)+1
	keep := s.r.open < s.r.spare || f.read > 0 && now-f.read < keepOpenInterval
	if f.opened {
		b, err := pread(int(f.fd), &s.r.buf)
		if !errors.Is(err, unix.ENODEV) {
			if f.read = now; !keep {
				s.closeFile(k)
			}
			return b, err
		}
		// Either the directory was removed, or the controller was disabled for this cgroup.
		s.closeFile(k)
	} else if f.absent > 0 && now-f.absent < min(absentRetry, max(time.Second, f.absent)) {
		return nil, errAbsent
	}
	fd, err := s.openFile(k)
	if err != nil {
		if errors.Is(err, errAbsent) {
			f.absent = now
		}
		return nil, err
	}
	b, err := pread(fd, &s.r.buf)
	f.read, f.absent = now, 0
	if err != nil || !keep || s.r.open >= s.r.maxOpen {
		_ = unix.Close(fd)
		if errors.Is(err, unix.ENODEV) {
			err = ErrGone
		}
		return b, err
	}
	f.fd, f.opened = int32(fd), true
	s.r.open++
	return b, nil
}

// openFile opens the file relative to its directory.
func (s *fileSet) openFile(k fileKind) (int, error) {
	hierarchy, name := s.r.locate(k)
	dir, err := s.openDir(hierarchy)
	if err != nil {
		return -1, err
	}
	if s.r.open > s.r.maxOpen {
		defer s.closeDirs()
	}
	fd, err := openat(dir, name, unix.O_RDONLY|unix.O_CLOEXEC)
	switch {
	case errors.Is(err, unix.ENOENT):
		if hierarchy != s.r.mounts.CPU {
			s.closeDirs() // the directory may have been replaced since it was opened
		}
		return -1, s.absentUnlessGone()
	case errors.Is(err, unix.ENODEV):
		return -1, ErrGone
	}
	return fd, os.NewSyscallError("open", err)
}

// openDir returns the cgroup's directory in a hierarchy. When it opens the directory in the cpu
// hierarchy, it checks that the directory still has the set's ID.
func (s *fileSet) openDir(hierarchy string) (int, error) {
	for _, d := range s.dirs {
		if d.hierarchy == hierarchy {
			return d.fd, nil
		}
	}
	path := filepath.Join(hierarchy, s.path)
	inCPU := hierarchy == s.r.mounts.CPU
	dir, err := openat(unix.AT_FDCWD, path, unix.O_PATH|unix.O_DIRECTORY|unix.O_CLOEXEC)
	switch {
	case errors.Is(err, unix.ENOENT) && inCPU:
		return -1, ErrGone
	case errors.Is(err, unix.ENOENT):
		return -1, s.absentUnlessGone()
	case err != nil:
		return -1, &fs.PathError{Op: "open", Path: path, Err: err}
	}
	if inCPU && s.id != 0 {
		var st unix.Stat_t
		if err := unix.Fstat(dir, &st); err != nil || ID(st.Ino) != s.id {
			_ = unix.Close(dir)
			return -1, cmp.Or(os.NewSyscallError("fstat", err), ErrGone)
		}
	}
	s.dirs = append(s.dirs, openDir{hierarchy, dir})
	s.r.open++
	return dir, nil
}

func (s *fileSet) closeDirs() {
	for _, d := range s.dirs {
		_ = unix.Close(d.fd)
	}
	s.r.open -= len(s.dirs)
	s.dirs = nil
}

// absentUnlessGone distinguishes a missing control file (errAbsent) from a removed cgroup
// (ErrGone).
func (s *fileSet) absentUnlessGone() error {
	id, err := stat(filepath.Join(s.r.mounts.CPU, s.path))
	if errors.Is(err, fs.ErrNotExist) || err == nil && s.id != 0 && id != s.id {
		return ErrGone
	}
	return errAbsent
}

func (s *fileSet) closeFile(k fileKind) {
	if f := &s.files[k]; f.opened {
		_ = unix.Close(int(f.fd))
		f.opened = false
		s.r.open--
	}
}

// pread reads the whole file. The kernel generates a control file's content when offset 0 is read.
// If the buffer is larger than the content, one read returns all of it.
func pread(fd int, buf *[]byte) ([]byte, error) {
	for {
		n, err := unix.Pread(fd, *buf, 0)
		switch {
		case errors.Is(err, unix.EINTR):
		case err != nil:
			return nil, err
		case n < len(*buf):
			return (*buf)[:n], nil
		default:
			*buf = make([]byte, 2*len(*buf))
		}
	}
}

func openat(dir int, path string, flags int) (int, error) {
	for {
		fd, err := unix.Openat(dir, path, flags, 0)
		if !errors.Is(err, unix.EINTR) {
			return fd, err
		}
	}
}
