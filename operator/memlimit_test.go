package operator

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
)

func TestReadMemoryLimit(t *testing.T) {
	for name, c := range map[string]struct {
		groups, file, content string
		want                  int64
	}{
		"cgroup v2":                   {"0::/", "memory.max", "268435456", 256 << 20},
		"the host's cgroup namespace": {"0::/kubepods/a", "kubepods/a/memory.max", "1073741824", 1 << 30},
		"cgroup v1":                   {"4:memory:/kubepods/a\n0::/", "memory/memory.limit_in_bytes", "268435456", 256 << 20},
		"no limit":                    {"0::/", "memory.max", "max", 0},
		"no limit in cgroup v1":       {"4:memory:/", "memory/memory.limit_in_bytes", "9223372036854771712", 0},
		"no cgroups":                  {"", "other", "", 0},
	} {
		got, limited := readMemoryLimit(fstest.MapFS{
			"proc/self/cgroup":        {Data: []byte(c.groups + "\n")},
			"sys/fs/cgroup/" + c.file: {Data: []byte(c.content + "\n")},
		})
		assert.Equal(t, c.want, got, name)
		assert.Equal(t, c.want > 0, limited, name)
	}
}

func TestResponsesMayGrowWithTheMemoryLimit(t *testing.T) {
	for limitMiB, wantMiB := range map[int64]int64{0: 15, 100: 15, 204: 15, 409: 30, 819: 60} {
		assert.Equal(t, wantMiB<<20, maxResponseBytes(limitMiB<<20), limitMiB)
	}
}
