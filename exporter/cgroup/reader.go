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
	fileNestedMemoryMax
	fileNestedMemoryEventsLocal // or memory.oom_control
	fileNestedFailcnt           // v1
	fileKinds
)

const (
	// maxAbsentRetryDelay is the longest time for which a missing control file is assumed to stay missing.
	// The file appears when its controller is enabled. For a new cgroup, the retry comes sooner.
	maxAbsentRetryDelay = 30 * time.Second
	// maxCacheAge is the maximum age of a cached result. If a cgroup has used no CPU since the last
	// read and its CPU periods have ended, its counters can't have changed. The cached result is
	// then reused.
	maxCacheAge = 30 * time.Second
	// settleTime is how long the counters must stay unchanged before the cgroup's CPU periods are
	// assumed to have ended. The longest possible period is one second (kernel/sched/core.c,
	// max_cfs_quota_period).
	settleTime = 3 * time.Second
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
	mounts       Mounts
	sysfs        string // path of sysfs, which lists the online CPUs; used if there is no cpuset hierarchy
	maxOpen      int
	keepAllBelow int         // while fewer descriptors than this are open, all files stay open
	gone         chan string // receives a cgroup's path when a read finds that the cgroup was removed

	mu      sync.Mutex // held while one cgroup is read
	openFDs int        // number of open descriptors
	buf     []byte
	sets    map[string]*fileSet // keyed by path; nil after close
}

// fileSet holds the open files of one cgroup.
type fileSet struct {
	reader    *Reader
	err       error // first error since Reader.lockFiles; no further file is read after an error
	path      string
	id        ID // 0 for an ancestor that is known only by its path
	createdAt time.Time
	files     [fileKinds]openFile
	dirs      []openDir
	last      CPUStat   // last complete result
	changedAt time.Time // when a complete result last differed from the previous result
}

// openDir is the cgroup's directory in a hierarchy. The directory stays open because it costs the
// kernel hardly any memory, and resolving its path takes longer than reading a file.
type openDir struct {
	hierarchy string
	fd        int
}

// openFile is a control file. Its times are relative to the creation of the set.
type openFile struct {
	fd       int32 // valid if opened
	opened   bool
	readAt   time.Duration // time of the last read
	absentAt time.Duration // when the file was last found missing; 0 if it is not missing
}

func newReader(m Mounts, sysfs string) *Reader {
	fileLimit := unix.Rlimit{Cur: 1024} // fallback in case Getrlimit fails
	_ = unix.Getrlimit(unix.RLIMIT_NOFILE, &fileLimit)

	return &Reader{
		mounts:       m,
		sysfs:        sysfs,
		maxOpen:      int(min(fileLimit.Cur/2, 16384)),
		keepAllBelow: 512,
		gone:         make(chan string, 64),
		buf:          make([]byte, bufferSize),
		sets:         map[string]*fileSet{},
	}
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

// closeFilesOf closes the files of a removed cgroup.
func (r *Reader) closeFilesOf(path string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s := r.sets[path]; s != nil {
		s.drop()
	}
}

// drop removes the set and closes its files.
func (s *fileSet) drop() {
	delete(s.reader.sets, s.path)
	for k := range fileKinds {
		s.closeFile(k)
	}
	s.closeDirs()
}

// lockFiles locks the Reader and returns the cgroup's files. The caller must unlock r.mu. The error of
// earlier reads is cleared. If g.ID is 0, any cgroup at g.Path matches.
func (r *Reader) lockFiles(g Group) *fileSet {
	r.mu.Lock()
	s := r.sets[g.Path]
	switch {
	case r.sets == nil:
		return &fileSet{reader: r, err: fmt.Errorf("reading cgroup %s: %w", g.Path, fs.ErrClosed)}
	case s != nil && (g.ID == 0 || g.ID == s.id):
		s.err = nil
		return s
	case s != nil:
		s.drop() // the path has a new directory, or the set was created without an ID
	}

	s = &fileSet{reader: r, path: g.Path, id: g.ID, createdAt: time.Now()}
	r.sets[g.Path] = s
	return s
}

// parseFile reads a file and passes its content to the given parser. It returns false if the file does not
// exist or an error has occurred. An error is stored in s.err. If the cgroup was removed, parseFile also
// drops the set and notifies the Tree.
func (s *fileSet) parseFile(kind fileKind, parser func([]byte) error) bool {
	if s.err != nil {
		return false
	}

	isNestedFile := kind >= fileNestedStat
	b, err := s.readFile(kind)
	switch {
	case err == nil:
		err = parser(b)
	case errors.Is(err, errAbsent), errors.Is(err, unix.EOPNOTSUPP): // EOPNOTSUPP: the kernel was booted with psi=0
		return false
	case errors.Is(err, ErrGone) && isNestedFile: // only the nested cgroup was removed
		return false
	case errors.Is(err, ErrGone):
		s.drop()
		select {
		case s.reader.gone <- s.path:
		default: // the channel is full; inotify or the next walk will find the removal
		}
	}

	s.recordError(kind, err)
	return err == nil
}

// readValue is like fileSet.parseFile, but for a parser that returns a value.
func readValue[T any](s *fileSet, kind fileKind, parser func([]byte) (T, error)) (v T, found bool) {
	found = s.parseFile(kind, func(b []byte) (err error) {
		v, err = parser(b)
		return err
	})
	return v, found
}

// recordError records the first error and adds the file's path to it.
func (s *fileSet) recordError(kind fileKind, err error) {
	if err != nil && s.err == nil {
		dir, name := s.reader.locateFile(kind)
		s.err = fmt.Errorf("reading %s: %w", filepath.Join(dir, s.path, name), err)
	}
}

// locateFile returns the hierarchy and name of a file.
func (r *Reader) locateFile(kind fileKind) (dir, name string) {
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
		fileNestedMax:               {m.CPU, "container/cpu.cfs_quota_us", "container/cpu.max"},
		fileNestedMemoryEventsLocal: {m.Memory, "container/memory.oom_control", "container/memory.events.local"},
		fileNestedMemoryMax:         {m.Memory, "container/memory.limit_in_bytes", "container/memory.max"},
		fileNestedFailcnt:           {m.Memory, "container/memory.failcnt", ""},
	}[kind]

	if m.Version == 2 && file.v2 != "" {
		return file.dir, file.v2
	}

	return file.dir, file.v1
}

// readFile returns the file's content, which stays valid until the next read. The error is errAbsent,
// ErrGone or a system error.
func (s *fileSet) readFile(kind fileKind) ([]byte, error) {
	f := &s.files[kind]
	now := time.Since(s.createdAt) + 1 // never 0, which means "not set"
	readOften := f.readAt > 0 && now-f.readAt < keepOpenInterval
	fewFilesOpen := s.reader.openFDs < s.reader.keepAllBelow
	keepOpen := readOften || fewFilesOpen

	if f.opened {
		b, err := preadAll(int(f.fd), &s.reader.buf)
		if !errors.Is(err, unix.ENODEV) {
			f.readAt = now
			if !keepOpen {
				s.closeFile(kind)
			}
			return b, err
		}

		// Either the directory was removed, or the controller was disabled for this cgroup.
		s.closeFile(kind)
	} else if f.isAssumedAbsent(now) {
		return nil, errAbsent
	}

	fd, err := s.openFile(kind)
	if err != nil {
		if errors.Is(err, errAbsent) {
			f.absentAt = now
		}
		return nil, err
	}

	b, err := preadAll(fd, &s.reader.buf)
	f.readAt = now
	f.absentAt = 0
	if err != nil || !keepOpen || s.reader.openFDs >= s.reader.maxOpen {
		_ = unix.Close(fd)
		if errors.Is(err, unix.ENODEV) {
			err = ErrGone
		}
		return b, err
	}

	f.fd = int32(fd)
	f.opened = true
	s.reader.openFDs++
	return b, nil
}

// isAssumedAbsent reports whether the file was missing, and it is too early to try again. Times count from
// the creation of the fileSet, so the delay doubles: a file that was missing at 2 s is tried again at 4 s,
// then at 8 s.
func (f *openFile) isAssumedAbsent(now time.Duration) bool {
	retryDelay := max(time.Second, f.absentAt)
	retryDelay = min(retryDelay, maxAbsentRetryDelay)
	return f.absentAt > 0 && now-f.absentAt < retryDelay
}

// openFile opens the file relative to its directory.
func (s *fileSet) openFile(kind fileKind) (int, error) {
	hierarchy, name := s.reader.locateFile(kind)
	dir, err := s.openDir(hierarchy)
	if err != nil {
		return -1, err
	}
	if s.reader.openFDs > s.reader.maxOpen {
		defer s.closeDirs()
	}

	if kind >= fileNestedStat && hasNoSubdirectory(dir) { // A failed open would cost more, and leave a negative dentry.
		return -1, errAbsent
	}

	fd, err := openat(dir, name, unix.O_RDONLY|unix.O_CLOEXEC)
	switch {
	case errors.Is(err, unix.ENOENT):
		if hierarchy != s.reader.mounts.CPU {
			// The directory may have been replaced. absentUnlessGone detects that only in the cpu
			// hierarchy, so any other directory must be opened again.
			s.closeDirs()
		}
		return -1, s.absentUnlessGone()
	case errors.Is(err, unix.ENODEV):
		return -1, ErrGone
	}

	return fd, os.NewSyscallError("open", err)
}

// hasNoSubdirectory reports whether a directory's link count is 2. kernfs maintains that count.
func hasNoSubdirectory(dir int) bool {
	var st unix.Stat_t
	return unix.Fstat(dir, &st) == nil && st.Nlink == 2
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
	isCPUHierarchy := hierarchy == s.reader.mounts.CPU
	dir, err := openat(unix.AT_FDCWD, path, unix.O_PATH|unix.O_DIRECTORY|unix.O_CLOEXEC)
	switch {
	case errors.Is(err, unix.ENOENT) && isCPUHierarchy:
		return -1, ErrGone
	case errors.Is(err, unix.ENOENT):
		return -1, s.absentUnlessGone()
	case err != nil:
		return -1, &fs.PathError{Op: "open", Path: path, Err: err}
	}

	if isCPUHierarchy && s.id != 0 {
		var st unix.Stat_t
		if err := unix.Fstat(dir, &st); err != nil || ID(st.Ino) != s.id {
			_ = unix.Close(dir)
			return -1, cmp.Or(os.NewSyscallError("fstat", err), ErrGone)
		}
	}

	s.dirs = append(s.dirs, openDir{hierarchy, dir})
	s.reader.openFDs++
	return dir, nil
}

func (s *fileSet) closeDirs() {
	for _, d := range s.dirs {
		_ = unix.Close(d.fd)
	}
	s.reader.openFDs -= len(s.dirs)
	s.dirs = nil
}

// absentUnlessGone distinguishes a missing control file (errAbsent) from a removed cgroup
// (ErrGone).
func (s *fileSet) absentUnlessGone() error {
	id, err := readDirectoryID(filepath.Join(s.reader.mounts.CPU, s.path))
	removed := errors.Is(err, fs.ErrNotExist)
	replaced := err == nil && s.id != 0 && id != s.id
	if removed || replaced {
		return ErrGone
	}
	return errAbsent
}

func (s *fileSet) closeFile(k fileKind) {
	if f := &s.files[k]; f.opened {
		_ = unix.Close(int(f.fd))
		f.opened = false
		s.reader.openFDs--
	}
}

// preadAll reads the whole file. The kernel generates a control file's content when offset 0 is read.
// If the buffer is larger than the content, one read returns all of it.
func preadAll(fd int, buf *[]byte) ([]byte, error) {
	for {
		n, err := unix.Pread(fd, *buf, 0)
		switch {
		case errors.Is(err, unix.EINTR):
			continue
		case err != nil:
			return nil, err
		case n < len(*buf):
			return (*buf)[:n], nil
		default:
			*buf = make([]byte, 2*len(*buf))
		}
	}
}

// openat is unix.Openat, but retries if a signal interrupts the call.
func openat(dir int, path string, flags int) (int, error) {
	for {
		fd, err := unix.Openat(dir, path, flags, 0)
		if !errors.Is(err, unix.EINTR) {
			return fd, err
		}
	}
}
