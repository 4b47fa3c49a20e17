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

// CPU reads the cgroup's cpu.stat. It also reads cpu.stat.local if the kernel has that file, and
// cpuacct.usage on cgroup v1. It returns ErrGone for a removed cgroup.
func (r *Reader) CPU(g Group) (CPUStat, error) {
	files := r.lockFiles(g)
	defer r.mu.Unlock()

	version := r.mounts.Version
	stat := files.readUsage()
	if version == 1 && !files.isIdle(stat) {
		files.readCPUStat(fileStat, &stat) // a kernel without CFS bandwidth control has no cpu.stat
	}
	stat.NoController = version == 2 && !stat.HasBandwidth

	localStatFile := fileStatLocal
	var nested CPUStat
	if stat.HasBandwidth && r.mayNest(g) && files.readCPUStat(fileNestedStat, &nested) && nested.HasBandwidth {
		// The nested cgroup contains all threads, so either quota can throttle them. The two quotas run
		// out together and the kernel counts the same time for each, so the counters must not be added.
		stat.Periods = max(stat.Periods, nested.Periods)
		stat.Throttled = max(stat.Throttled, nested.Throttled)
		stat.ThrottledTime = max(stat.ThrottledTime, nested.ThrottledTime)
		localStatFile = fileNestedStatLocal // includes throttling by all ancestors
	}

	if files.isIdle(stat) {
		return files.reuseLastResult(stat.At), nil
	}
	if !stat.HasBandwidth { // without the controller, cpu.stat.local exists but is empty
		return files.storeResult(stat)
	}

	throttledTime, found := readValue(files, localStatFile, func(b []byte) (time.Duration, error) {
		return parseCPUStatLocal(b, version)
	})
	if found {
		stat.Hierarchical = true
		// The throttled time must never decrease. A nested cgroup can report less time, because it
		// may have started counting later.
		stat.ThrottledTime = max(throttledTime, files.last.ThrottledTime)
	}

	return files.storeResult(stat)
}

// CPUTime returns the last result of [Reader.CPU], updated with the current usage. It reads only
// one file.
func (r *Reader) CPUTime(g Group) (CPUStat, error) {
	files := r.lockFiles(g)
	defer r.mu.Unlock()

	stat := files.last
	current := files.readUsage()
	if !current.HasUsage {
		files.recordError(fileUsage, errAbsent)
	}

	stat.At = current.At
	stat.Usage = current.Usage
	return files.storeResult(stat)
}

// readUsage reads the one file that has the CPU time. On cgroup v2 that file is cpu.stat, so the result
// has the throttling counters too. An error is stored in s.err.
func (s *fileSet) readUsage() CPUStat {
	stat := CPUStat{At: time.Now()}
	if s.reader.mounts.Version == 1 {
		stat.Usage, stat.HasUsage = readValue(s, fileUsage, parseUsage)
	} else if !s.readCPUStat(fileStat, &stat) {
		s.recordError(fileStat, errAbsent)
	}
	return stat
}

func (s *fileSet) readCPUStat(kind fileKind, into *CPUStat) bool {
	return s.parseFile(kind, func(b []byte) error { return parseCPUStat(b, s.reader.mounts.Version, into) })
}

// storeResult stores stat as the last result and returns it. If a read failed, it returns that error.
func (s *fileSet) storeResult(stat CPUStat) (CPUStat, error) {
	if s.err != nil {
		return CPUStat{}, s.err
	}

	// A period can end after the last CPU usage, and a throttled interval can last for several
	// periods. A new period or more throttled time therefore counts as a change too.
	if stat.Usage != s.last.Usage || stat.Periods != s.last.Periods || stat.ThrottledTime != s.last.ThrottledTime {
		s.changedAt = stat.At
	}

	s.last = stat
	return stat, nil
}

// mayNest reports whether g may contain a nested cgroup with the same limits. crun creates a cgroup
// named "container" in the scope that systemd created, and sets the container's limits on both. Older
// versions, such as 1.8.1, leave the scope without limits.
func (r *Reader) mayNest(g Group) bool {
	return g.Kind == KindContainer
}

// Rested returns the last result of [Reader.CPU] with the current time, and reads no file. Call it
// only if the cgroup's threads have not run since that result. If the counters changed recently or
// the result is too old, Rested returns false, and the cgroup must be read again.
func (r *Reader) Rested(g Group) (CPUStat, bool) {
	files := r.lockFiles(g)
	defer r.mu.Unlock()

	unchanged := CPUStat{At: time.Now(), Usage: files.last.Usage, HasUsage: true}
	if !files.isIdle(unchanged) {
		return CPUStat{}, false
	}
	return files.reuseLastResult(unchanged.At), true
}

// isIdle reports whether the last result is still valid. The result is valid if a reading has shown
// that the counters have settled, the result is not too old, and the new reading has the same values.
func (s *fileSet) isIdle(current CPUStat) bool {
	if s.err != nil {
		return false
	}

	settled := s.last.At.Sub(s.changedAt) >= settleTime
	recent := current.At.Sub(s.last.At) < maxCacheAge
	sameUsage := current.HasUsage && s.last.HasUsage && current.Usage == s.last.Usage
	samePeriods := current.Periods == s.last.Periods && current.Throttled == s.last.Throttled

	// A reading of the usage alone has no periods to compare.
	return settled && recent && sameUsage && (samePeriods || !current.HasBandwidth)
}

// reuseLastResult returns the last result of an idle cgroup with the current time. It closes the
// cgroup's directories. It also closes each file that was not read recently.
func (s *fileSet) reuseLastResult(now time.Time) CPUStat {
	cutoff := now.Sub(s.createdAt) - keepOpenInterval // like readAt, relative to createdAt
	for kind := range fileKinds {
		if s.files[kind].readAt < cutoff {
			s.closeFile(kind)
		}
	}
	s.closeDirs()

	stat := s.last
	stat.At = now
	return stat
}

// Limit reads the cgroup's own limit. The zero CPULimit means that there is no limit. For a
// container that crun started, Limit returns the exact limit of the nested cgroup, because the
// limit of the systemd scope is rounded up or missing.
func (r *Reader) Limit(g Group) (CPULimit, error) {
	files := r.lockFiles(g)
	defer r.mu.Unlock()

	limit, found := files.readQuotaAndPeriod()
	if !found { // if there is no error, the cpu controller is not enabled for this cgroup
		return CPULimit{}, files.err
	}

	limit.Burst, _ = readValue(files, fileBurst, parseBurst) // the file exists since Linux 5.14
	if r.mayNest(g) {
		nested := files.readNestedLimit(limit.Period)
		onlyNestedIsLimited := limit.Quota <= 0 && nested.Quota > 0
		if onlyNestedIsLimited || limit.Rounds(nested) {
			limit.Quota = nested.Quota
			limit.Period = nested.Period
		}
	}

	return limit, files.err
}

// readNestedLimit reads the limit of crun's nested cgroup. On cgroup v1, it assumes the container's period.
func (s *fileSet) readNestedLimit(period time.Duration) CPULimit {
	if s.reader.mounts.Version == 2 {
		limit, _ := readValue(s, fileNestedMax, parseCPUMax)
		return limit
	}

	quota, _ := readValue(s, fileNestedMax, parseQuota)
	return CPULimit{Quota: quota, Period: period}
}

// readQuotaAndPeriod reads a limit without its burst. cgroup v2 has one file for both values, and
// v1 has two.
func (s *fileSet) readQuotaAndPeriod() (limit CPULimit, found bool) {
	if s.reader.mounts.Version == 2 {
		return readValue(s, fileMax, parseCPUMax)
	}

	limit.Quota, found = readValue(s, fileMax, parseQuota)
	if !found {
		return limit, false
	}

	limit.Period, found = readValue(s, filePeriod, parsePeriod)
	if !found {
		s.recordError(filePeriod, errAbsent)
	}
	return limit, found
}

// CPUs returns the number of CPUs that the cgroup may run on. The number comes from the cgroup's
// cpuset, or else from the nearest ancestor that has a cpuset. Without a cpuset controller it
// returns the number of online CPUs.
func (r *Reader) CPUs(g Group) (int, error) {
	if r.mounts.CPUSet == "" {
		return r.countOnlineCPUs()
	}

	for {
		if n, err := r.readCPUSet(g); n > 0 || err != nil {
			return n, err
		}
		if g.Path == "/" {
			return r.countOnlineCPUs()
		}
		g = Group{Path: filepath.Dir(g.Path)}
	}
}

func (r *Reader) countOnlineCPUs() (int, error) {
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

// readCPUSet returns the number of CPUs in the cgroup's own cpuset, or 0.
func (r *Reader) readCPUSet(g Group) (int, error) {
	files := r.lockFiles(g)
	defer r.mu.Unlock()
	n, _ := readValue(files, fileCPUs, parseCPUList)
	return n, files.err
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
