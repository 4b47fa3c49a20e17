package survey

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
)

func fixesOf(c *Container) cheaper.List { return Rows([]*Container{c})[0].CheaperFixes() }

func TestFewerThreadsOnNodesOfAnySize(t *testing.T) {
	for _, cpus := range []int{8, 16, 40, 64} {
		c := replica("web", 300, 400)
		c.Limit = 2
		c.NodeCPUs = cpus
		c.Recent.ThrottledSeconds = new(30 * float64(cpus-2))

		require.Len(t, fixesOf(c), 1)
		assert.Contains(t, fixesOf(c)[0].Text, fmt.Sprintf("about %d CPUs", cpus))
	}
}

func TestAThreadThatTwoCgroupsThrottleCountsOnce(t *testing.T) {
	c := replica("web", 400, 400)
	c.Recent.AddPod(new(*c.Recent))
	assert.Empty(t, fixesOf(c))
}

func TestUsageThatRoseToTheLimit(t *testing.T) {
	spinning := func() *Container {
		c := replica("web", 400, 400)
		c.pod = &pod{alwaysRestarts: true, whole: &Container{}}
		c.Recent.CPUSeconds = new(8.0)
		c.Lifetime = &Counts{Seconds: 3640, CPUSeconds: new(44.0)}
		return c
	}
	require.Len(t, fixesOf(spinning()), 1)
	assert.Contains(t, fixesOf(spinning())[0].Text, "from 10m to 200m")

	for name, change := range map[string]func(*Container){
		"a Job":        func(c *Container) { c.pod.alwaysRestarts = false },
		"a short life": func(c *Container) { c.Lifetime = &Counts{Seconds: 100, CPUSeconds: new(9.0)} },
		"the worst hour is past": func(c *Container) {
			c.fromHistory = true
			c.lastHour = replica("", 0, 400).Recent
		},
	} {
		c := spinning()
		change(c)
		assert.Empty(t, fixesOf(c), name)
	}
}
