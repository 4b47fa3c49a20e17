package cgroup

import (
	"fmt"
	"os"
	"path/filepath"
	"time"
)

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
