package bpf

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/cilium/ebpf"
	"github.com/cilium/ebpf/btf"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// added reports the CPU time of a child's command, and how much longer it takes while something is on.
// One process runs it with and without in turns, because two processes differ by more than the effect.
func added(b *testing.B, g *group, p *process, command string, n int, turn func(on bool) error) {
	var usual, more []float64
	for b.Loop() {
		for i := range 40 {
			took := map[bool]float64{}
			for _, on := range []bool{i%2 == 0, i%2 == 1} {
				require.NoError(b, turn(on))
				p.do(b, command, n/10) // creates the entries of maps
				before := g.stat(b).used
				p.do(b, command, n)
				time.Sleep(time.Millisecond) // the kernel adds up a thread's time when it sleeps
				took[on] = float64(g.stat(b).used-before) / float64(n)
			}
			usual, more = append(usual, took[false]), append(more, took[true]-took[false])
		}
	}
	slices.Sort(usual)
	slices.Sort(more)
	b.ReportMetric(usual[len(usual)/2], "ns/op")
	b.ReportMetric(more[len(more)/2], "added-ns/op")
}

// BenchmarkProbe measures the CPU time that a probe adds to the operations of a container with a limit.
func BenchmarkProbe(b *testing.B) {
	for _, c := range []struct {
		probe         Probe
		name, command string
		n             int
	}{
		{ProbeSyscalls, "call", "call %d", 50_000},
		{ProbeSyscalls, "calls_of_2_threads", "calls 2 %d", 50_000},
		{ProbeRunqueue, "2_switches", "pingpong %d", 3000},
		{ProbeDemand, "2_switches", "pingpong %d", 3000},
		{ProbeNetwork, "2_segments", "exchange %d", 2000},
		{ProbeNetwork, "drop", "unanswered %d", 2000},
		{ProbeSecurity, "call", "call %d", 50_000},
		{ProbeSecurity, "open_to_write", "write %d /dev/null", 3000},
		{ProbeSecurity, "event", "ptrace %d", 10_000},
		{ProbeSecurity, "exec", "exec %d /bin/true", 20},
	} {
		b.Run(string(c.probe)+"/"+c.name, func(b *testing.B) {
			probe, g := attachAll(b, Config{}, c.probe).probes[0], newGroup(b)
			g.limit(b, 400*time.Millisecond, 100*time.Millisecond)
			p := g.startAlone(b)
			p.do(b, "enter")
			if c.name == "2_switches" { // waking an idle CPU costs more than all that is measured here
				p.pin(b)
			}
			added(b, g, p, c.command, c.n, func(on bool) error {
				if err := probe.detach(); err != nil || !on {
					return err
				}
				return probe.attach(nil)
			})
		})
	}
}

// BenchmarkRequests measures the cost of a request, both ends included, and that of two context switches,
// while their container is followed and while another one is. With nobody followed, the result is the
// error of the measurement.
func BenchmarkRequests(b *testing.B) {
	for _, command := range []string{"exchange", "http", "pingpong"} {
		for i, followed := range []string{"itself", "another", "nobody"} {
			b.Run(command+"/followed="+followed, func(b *testing.B) {
				tracer, pod := attachRequests(b), newGroup(b)
				groups := []*group{newGroupIn(b, pod), newGroup(b)}
				groups[0].limit(b, 400*time.Millisecond, 100*time.Millisecond)
				servers := []*process{groups[0].startAlone(b), groups[1].startAlone(b)}
				servers[0].pin(b)
				client, request := servers[0], func() { servers[i].do(b, "exchange 1") }
				if command == "http" { // from another container
					servers[0].do(b, "httpd")
					cmd := orders()
					cmd.Env = append(cmd.Env, fmt.Sprint(inNamespaceOf, "=", servers[0].pid))
					client = newGroupIn(b, pod).run(b, cmd)
					client.pin(b)
					if followed == "itself" {
						request = func() { client.do(b, "http 1") }
					}
				}
				added(b, pod, client, command+" %d", 500, func(on bool) error {
					defer time.Sleep(20 * time.Millisecond) // attaching slows the machine for a moment
					if !on || followed == "nobody" {
						return tracer.FollowRequests(nil)
					}
					groups[i].follow(b, tracer, request)
					return nil
				})
			})
		}
	}
}

// BenchmarkBirth measures the cost of a system call while a pod starts, for a runtime and for others.
func BenchmarkBirth(b *testing.B) {
	for _, name := range []string{"app", "runc"} {
		b.Run(name, func(b *testing.B) {
			tracer, g, cmd := attachAll(b, Config{}, ProbeSyscalls, ProbeSecurity, ProbeBirth), newGroup(b), orders()
			cmd.Path = filepath.Join(b.TempDir(), name)
			require.NoError(b, os.Symlink(reading(b, os.Executable), cmd.Path))
			added(b, g, g.run(b, cmd), "call %d", 50_000, reading(b, tracer.Births).Count)
		})
	}
}

// occupy assigns indexes to other cgroups.
func occupy(b *testing.B, coll *ebpf.Collection, cgroups int) (indexes []uint32) {
	for id := range cgroups {
		var index uint32
		require.NoError(b, coll.Maps[unusedMap].LookupAndDelete(nil, &index))
		require.NoError(b, coll.Maps[indexMap].Put(uint64(1)<<40+uint64(id), index)) //nolint:gosec // small
		indexes = append(indexes, index)
	}
	return indexes
}

// BenchmarkReadDemand reads the periods of all limited cgroups, as the exporter does every second.
// Ten more periods end between reads, and none is lost.
func BenchmarkReadDemand(b *testing.B) {
	for _, groups := range []int{10, 100, 1000} {
		b.Run(fmt.Sprint(groups, " cgroups"), func(b *testing.B) {
			tracer := attachAll(b, Config{}, ProbeDemand)
			m := tracer.probes[0].coll.Maps[demandMapDemands]
			indexes := occupy(b, tracer.probes[0].coll, groups)
			const length = 100_000 // short, so that all periods are in the past, however many iterations run
			first := uint64(length)
			var d demandDemand
			put := func(to uint64) {
				size := uint64(len(d.Ring))
				for i := to - size; i < to; i++ {
					d.Ring[i%size] = demandPeriod{Start: first + i*length, Used: i * 1000, NrPeriods: uint32(i), Quota: length, Length: length} //nolint:gosec // small
				}
				for _, index := range indexes {
					require.NoError(b, m.Update(index, &d, ebpf.UpdateAny))
				}
			}
			b.ReportAllocs()
			at := uint64(len(d.Ring))
			put(at)
			_, err := tracer.Demand()
			require.NoError(b, err)
			for b.Loop() {
				b.StopTimer()
				at += 10
				put(at)
				b.StartTimer()
				periods := reading(b, tracer.Demand)
				for id := range groups {
					require.GreaterOrEqual(b, len(periods[uint64(1)<<40+uint64(id)]), 10) //nolint:gosec // small
				}
			}
		})
	}
}

// BenchmarkReadSyscalls reads the counts of all cgroups, as the exporter does every second.
func BenchmarkReadSyscalls(b *testing.B) {
	for _, groups := range []int{10, 100, 900} {
		b.Run(fmt.Sprint(groups, " cgroups"), func(b *testing.B) {
			tracer := attachAll(b, Config{}, ProbeSyscalls)
			occupy(b, tracer.probes[0].coll, groups)
			b.ReportAllocs()
			for b.Loop() {
				counts := reading(b, tracer.Syscalls)
				require.GreaterOrEqual(b, len(counts), groups)
			}
		})
	}
}

// The cost of the most frequent hooks can't be tested by timing, because a machine's speed changes
// by the minute. The length of their programs can be tested, although it includes code that rarely
// runs.
func TestHotProgramsStayShort(t *testing.T) {
	for _, c := range []struct {
		load                func() (*ebpf.CollectionSpec, error)
		program             string
		instructions, calls int
	}{
		{loadSyscalls, syscallsProgSysEnter, 375, 30},
		{loadRunqueue, runqueueProgSchedSwitch, 600, 14},
		{loadRunqueue, runqueueProgSchedWakeup, 150, 6},
		{loadDemand, demandProgSchedStatRuntime, 320, 9},
	} {
		t.Run(c.program, func(t *testing.T) {
			spec, err := c.load()
			require.NoError(t, err)
			instructions, calls := spec.Programs[c.program].Instructions, 0
			for n, i := range instructions { // without the functions that are called only sometimes
				if n > 0 && btf.FuncMetadata(&i) != nil {
					instructions = instructions[:n]
					break
				}
				if i.IsBuiltinCall() {
					calls++
				}
			}
			assert.LessOrEqual(t, len(instructions), c.instructions)
			assert.LessOrEqual(t, calls, c.calls, "calls of the kernel's helpers")
		})
	}
}
