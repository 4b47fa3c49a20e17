package operator

import (
	"io/fs"
	"log/slog"
	"math"
	"os"
	"path"
	"runtime/debug"
	"strconv"
	"strings"
)

// heapShare is the share of the container's memory limit that the Go runtime may use. The rest is for
// the program's code and the kernel's buffers.
const heapShare = 0.8

// setGoMemoryLimit derives the Go memory limit from the container's limit, unless GOMEMLIMIT is set.
func setGoMemoryLimit(log *slog.Logger) {
	if os.Getenv("GOMEMLIMIT") != "" {
		return
	}
	if bytes, limited := readMemoryLimit(os.DirFS("/")); limited {
		soft := int64(heapShare * float64(bytes))
		debug.SetMemoryLimit(soft)
		log.Info("Derived the Go memory limit from the container's limit", "bytes", soft)
	}
}

// goMemoryLimit returns the Go memory limit in bytes, or 0 if there is none.
func goMemoryLimit() int64 {
	const unchanged = -1
	if limit := debug.SetMemoryLimit(unchanged); limit != math.MaxInt64 {
		return limit
	}
	return 0
}

// maxResponseBytes returns the largest response of Prometheus that fits into a Go memory limit. Decoded series take
// up to ten times the size of their response.
func maxResponseBytes(memoryLimit int64) int64 {
	const (
		shippedLimit    = 200 << 20 // about heapShare of the chart's limit
		shippedResponse = 15 << 20
	)
	return shippedResponse * max(1, memoryLimit/shippedLimit)
}

// readMemoryLimit returns the memory limit of the process's cgroup. In a container, that cgroup is
// usually mounted as the root of the hierarchy.
func readMemoryLimit(root fs.FS) (bytes int64, limited bool) {
	const (
		mount     = "sys/fs/cgroup"
		unlimited = 1 << 60 // cgroup v1 reports a huge number instead of "max".
	)

	var files []string
	groups, _ := fs.ReadFile(root, "proc/self/cgroup") // Other systems have no cgroups.
	for line := range strings.Lines(string(groups)) {
		line = strings.TrimSpace(line)
		if own, v2 := strings.CutPrefix(line, "0::"); v2 {
			files = append(files, path.Join(mount, own, "memory.max"))
		}
		if _, own, v1 := strings.Cut(line, ":memory:"); v1 {
			files = append(files, path.Join(mount, "memory", own, "memory.limit_in_bytes"))
		}
	}

	for _, file := range append(files, mount+"/memory.max", mount+"/memory/memory.limit_in_bytes") {
		text, _ := fs.ReadFile(root, file)
		value, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
		if err == nil && value > 0 && value < unlimited {
			return value, true
		}
	}

	return 0, false
}
