package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

// startClient loads groups from the node until the test ends.
func (r trial) startClient(t *testing.T, groups ...group) {
	args := []string{groupsDir + "/client.py", sharedDir}
	for _, g := range groups {
		args = append(args, g.Namespace)
	}

	variables := []string{"KUBECONFIG=" + r.Kubeconfig, "PATH=" + prepared.Bin.Kubernetes}
	p := program.NewProcess(r.dir, "client", "/usr/bin/python3", variables, args...)
	require.NoError(t, p.Start())
	t.Cleanup(func() {
		assert.True(t, p.Running(), "the client ended early%s", program.Tail(p.Log))
		assert.NoError(t, p.Stop())
	})
}

// responses describes the requests to one workload.
type responses struct {
	seconds []float64 // ascending
	failed  int
}

// readResponses returns the requests that began between two minutes, by workload.
func (r trial) readResponses(t T, from, to int) map[string]responses {
	all := map[string]responses{}
	for line := range strings.Lines(string(must(os.ReadFile(filepath.Join(r.dir, "client.log")))(t))) {
		var began, seconds float64
		var name, result string
		_, err := fmt.Sscan(line, &began, &name, &seconds, &result)
		assert.NoError(t, err, "the client printed %q", line)

		if at := time.Unix(int64(began), 0); at.Before(r.timeOf(from)) || at.After(r.timeOf(to)) {
			continue
		}
		one := all[name]
		one.seconds = append(one.seconds, seconds)
		if result != "ok" {
			one.failed++
		}
		all[name] = one
	}

	for _, one := range all {
		slices.Sort(one.seconds)
	}
	return all
}

func (r responses) median() float64 { return r.seconds[len(r.seconds)/2] }

// slowest returns the mean of the slowest 1%.
func (r responses) slowest() (mean float64) {
	count := max(1, len(r.seconds)/100)
	for _, seconds := range r.seconds[len(r.seconds)-count:] {
		mean += seconds / float64(count)
	}
	return mean
}

// gainOver returns how much faster the slowest 1% of later requests were. If there are too few for that, it compares the medians.
func (r responses) gainOver(later responses) (seconds float64, isKnown bool) {
	switch {
	case len(r.seconds) == 0, len(later.seconds) == 0:
		return 0, false
	case len(later.seconds) < 100:
		return r.median() - later.median(), true
	}
	return r.slowest() - later.slowest(), true
}

func (r responses) String() string {
	text := fmt.Sprintf("median %s, slowest 1%% %s", harm.FormatSeconds(r.median()), harm.FormatSeconds(r.slowest()))
	if r.failed > 0 {
		text += fmt.Sprintf(", %d of %d failed", r.failed, len(r.seconds))
	}
	return text
}

// describeClients says what each workload's client saw. If a workload sends no responses, the kernel's count of lost datagrams says that.
func (g group) describeClients(t T, all map[string]responses) map[string]string {
	const ownLookups = 100 // A pod also receives a few DNS responses.

	saw := map[string]string{}
	for _, p := range g.runningPods(t) {
		name := p.Labels["app"]
		if one, responds := all[name]; responds {
			saw[name] = one.String()
			continue
		}

		if runningContainers(p)[0].RestartCount > 0 { // In a crash loop, the cgroup can vanish at any time.
			continue
		}

		network := readPodNetwork(t, p)
		lost := network["Udp:RcvbufErrors"]
		if sent := lost + network["Udp:InDatagrams"]; sent > ownLookups {
			saw[name] = fmt.Sprintf("%.1f%% of datagrams lost", 100*lost/sent)
		}
	}
	return saw
}
