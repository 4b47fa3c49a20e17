package loads

import (
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cilium/ebpf"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// TestMapsFitIntoTheLimit configures BPF maps that would exceed the memory limit, because the
// machine has many possible CPUs.
func TestMapsFitIntoTheLimit(t *testing.T) {
	e := start(t, "--bpf.max-cgroups=8192").ready(t)
	if e == nil {
		t.Skip("there are no maps")
	}
	var metrics string
	require.Eventually(t, func() bool {
		metrics, _ = get("http://127.0.0.1:9955/metrics")
		return strings.Contains(metrics, "probe_attached")
	}, patience, time.Second)
	assert.Empty(t, regexp.MustCompile(`probe_attached\{.*\} 0`).FindAllString(metrics, -1))
	assert.Less(t, e.peak(t), 300<<20, "the exporter also needs memory for the containers")
	report("with --bpf.max-cgroups=8192, the exporter uses %d MiB of its 384 MiB", e.peak(t)>>20)

	doctor := exporterCommand("doctor", "--bpf.max-cgroups=8192")
	doctor.SysProcAttr = into(t, e.group)
	out, err := doctor.CombinedOutput()
	require.NoError(t, err, "%s", out)
	assert.NotRegexp(t, `probe \w+ +FAILED`, string(out))
	assert.Zero(t, field(t, e.group+"/memory.events", "max"), "doctor fits into the exporter's container")
	report("with doctor, the container uses %d MiB", e.peak(t)>>20)
}

// TestFullMaps fills all BPF maps, as a crowded node would, and compares the programs' run times
// before and after. To find a free slot in a full map, a program might walk over all possible CPUs
// or wait for a shared lock. That is dangerous while the run queue is locked.
func TestFullMaps(t *testing.T) {
	e := start(t, everySyscall).ready(t).serve(t)
	if e == nil {
		t.Skip("there are no maps")
	}
	write(t, "/proc/sys/kernel/bpf_stats_enabled", "1")
	first := newCrowd(t, "first", 20, 300)
	roomy, _ := runs(t)
	e.signal(unix.SIGSTOP) // A running exporter would free map slots.
	first.freeze(t, true)  // Running containers would leave the test little CPU time.
	fill(t)
	first.freeze(t, false)
	compare(t, "with full maps", roomy)
	first.end(t)
	defer newCrowd(t, "late", 20, 300).end(t)
	compare(t, "in containers that got no map slot", roomy)
}

// compare fails the test if a program takes more than three times as long as it did while the maps
// had free slots.
func compare(t *testing.T, when string, roomy map[string]run) {
	t.Helper()
	crowded, _ := runs(t)
	worst, most := "", 0.0
	for _, name := range slices.Sorted(maps.Keys(roomy)) {
		before, after := roomy[name], crowded[name]
		if before.count < 100 || after.count < 100 {
			continue // There are too few runs to compare.
		}
		ratio := float64(after.mean()) / float64(before.mean())
		fmt.Printf("%s: %s per run with free slots, %s %s\n", name, before.mean(), after.mean(), when)
		assert.LessOrEqual(t, ratio, 3.0, "%s takes %s %s, and %s with free slots", name, after.mean(), when, before.mean())
		if ratio > most {
			worst, most = name, ratio
		}
	}
	require.NotEmpty(t, worst, "no program ran")
	report("%s, a program takes up to %.1f times as long as with free slots (%s)", when, most, worst)
}

// run holds how often a program ran, and its total run time.
type run struct {
	count uint64
	time  time.Duration
}

func (r run) mean() time.Duration { return r.time / time.Duration(max(r.count, 1)) }

// locked matches the programs that run with the run queue locked.
var locked = regexp.MustCompile(`^(sched_(switch|wakeup|migrate|stat)|unthrottle)`)

// runs measures how often and how long each program runs during several seconds. It returns the
// results by program name, and the elapsed time. Since Linux 7.0, a program that holds no lock can
// be preempted. The kernel then counts other threads' time as the program's run time. For such
// programs, the result is therefore the median of several short intervals.
func runs(t *testing.T) (map[string]run, time.Duration) {
	t.Helper()
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	// Raise this thread's priority, so that it wakes up on time.
	require.NoError(t, unix.Setpriority(unix.PRIO_PROCESS, 0, -20))
	defer func() { require.NoError(t, unix.Setpriority(unix.PRIO_PROCESS, 0, 0)) }()
	time.Sleep(2 * time.Second) // Wait until all containers have run.
	all, means := map[string]run{}, map[string][]time.Duration{}
	read := programs(t)
	before, began := read(), time.Now()
	for time.Since(began) < max(7*time.Second, length()/5) {
		time.Sleep(50 * time.Millisecond)
		now := read()
		for name, r := range now {
			if part := (run{r.count - before[name].count, r.time - before[name].time}); part.count > 0 {
				all[name], means[name] = run{all[name].count + part.count, all[name].time + part.time}, append(means[name], part.mean())
			}
		}
		before = now
	}
	for name, each := range means {
		if slices.Sort(each); !locked.MatchString(name) {
			all[name] = run{all[name].count, time.Duration(all[name].count) * each[(len(each)-1)/2]}
		}
	}
	return all, time.Since(began)
}

// programs returns a function that reads the cumulative run statistics of all loaded programs.
func programs(t *testing.T) func() map[string]run {
	t.Helper()
	names := map[*ebpf.Program]string{}
	for id, err := ebpf.ProgramGetNextID(0); err == nil; id, err = ebpf.ProgramGetNextID(id) {
		program, err := ebpf.NewProgramFromID(id)
		if err != nil {
			continue // The program was unloaded.
		}
		t.Cleanup(func() { program.Close() })
		info, err := program.Info()
		require.NoError(t, err)
		names[program] = info.Name
	}
	return func() map[string]run {
		all := make(map[string]run)
		for program, name := range names {
			stats, err := program.Stats()
			require.NoError(t, err)
			all[name] = run{all[name].count + stats.RunCount, all[name].time + stats.Runtime}
		}
		return all
	}
}

// fill fills every hash map, and empties every stack and queue.
func fill(t *testing.T) {
	t.Helper()
	filled := 0
	for id, err := ebpf.MapGetNextID(0); err == nil; id, err = ebpf.MapGetNextID(id) {
		m, err := ebpf.NewMapFromID(id)
		if err != nil {
			continue
		}
		if fillMap(t, m) {
			filled++
		}
		m.Close()
	}
	require.NotZero(t, filled)
	fmt.Println(filled, "maps are full")
}

func fillMap(t *testing.T, m *ebpf.Map) bool {
	t.Helper()
	info, err := m.Info()
	require.NoError(t, err)
	key := make([]byte, m.KeySize())
	const many = 256 // Update in batches, because updating the entries one by one takes an emulated CPU half a minute.
	keys, values := arrays(many, m.KeySize()), arrays(many, m.ValueSize())
	batch, add := many, func() error { _, err := m.BatchUpdate(keys.Interface(), values.Interface(), nil); return err }
	switch m.Type() {
	case ebpf.Stack, ebpf.Queue:
		for m.LookupAndDelete(nil, make([]byte, m.ValueSize())) == nil { // until it is empty
		}
		return true
	case ebpf.PerCPUHash:
		cpus, err := ebpf.PossibleCPU()
		require.NoError(t, err)
		batch, add = 1, func() error { return m.Update(key, arrays(cpus, m.ValueSize()).Interface(), ebpf.UpdateNoExist) }
	case ebpf.Hash:
	default:
		return false // An LRU hash evicts entries itself.
	}
	for i := range 2 * max(int(m.MaxEntries()), many) {
		// This key matches no real cgroup or process, and no pair of them.
		key[len(key)-1] = 0x7f
		key[0], key[1], key[2] = byte(i), byte(i>>8), byte(i>>16)
		reflect.Copy(keys.Index(i%many), reflect.ValueOf(key))
		if (i+1)%batch != 0 {
			continue
		}
		if err := add(); err != nil {
			require.ErrorIs(t, err, unix.E2BIG, "%s with %s", info.Name, strings.ToLower(m.Type().String()))
			return true
		}
	}
	require.Fail(t, "a map is never full", info.Name)
	return false
}

// arrays returns a slice of n byte arrays of the given size.
func arrays(n int, size uint32) reflect.Value {
	return reflect.MakeSlice(reflect.SliceOf(reflect.ArrayOf(int(size), reflect.TypeFor[byte]())), n, n)
}
