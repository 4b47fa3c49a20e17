package replicas_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/verdict"
	"github.com/kernel-gossip/kernel-gossip/exporter/whisper"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/apitest"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/operatortest"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

// cluster connects the model to the product.
type cluster struct {
	t        *testing.T
	random   *rand.Rand
	now      time.Time
	services []*service
	checked  map[string]int

	api        *apitest.Server
	probes     map[*pod]*probe
	snapshot   *sampler.Snapshot
	judge      verdict.Judge
	exporter   *whisper.Engine
	reporter   *operatortest.Reporter
	monitoring *monitoring // nil without Prometheus

	// A restart of the operator replaces these fields.
	operator  *operatortest.Operator
	nextCheck map[string]time.Time // by workload
}

// newCluster generates a workload for each given number of replicas.
func newCluster(t *testing.T, random *rand.Rand, m *monitoring, replicas ...int) *cluster {
	c := &cluster{
		t:          t,
		random:     random,
		now:        firstMidnight.Add(dailyScenes[0].start),
		checked:    map[string]int{},
		api:        apitest.NewServer(),
		probes:     map[*pod]*probe{},
		exporter:   whisper.NewEngine(whisper.DefaultConfig()),
		reporter:   operatortest.NewReporter(""),
		monitoring: m,
	}
	for i, n := range replicas {
		c.services = append(c.services, newService(random, fmt.Sprint("web", i), n, c.now))
	}
	c.startOperator()

	return c
}

func (c *cluster) startOperator() {
	options := operatortest.Options{Now: func() time.Time { return c.now }, Records: c.readRecords}
	if c.monitoring != nil {
		options.Prometheus = c.monitoring
	}
	c.operator = operatortest.Start(c.t, c.api, options)

	c.nextCheck = map[string]time.Time{}
	for _, s := range c.services {
		c.nextCheck[s.name] = c.now
	}
}

func (c *cluster) passMinute() {
	c.snapshot = &sampler.Snapshot{At: c.now.Add(time.Minute), Window: time.Minute}
	running := map[*pod]*probe{}
	for _, s := range c.services {
		for _, p := range s.pods {
			if p.unmeasured {
				continue
			}

			running[p] = c.probes[p]
			if running[p] == nil {
				running[p] = newProbe(s, p)
			}
			running[p].measure(p.state, c.now)
			c.snapshot.Containers = append(c.snapshot.Containers, running[p].sample())
		}
	}

	c.probes = running
	c.now = c.snapshot.At
	c.judge.Decide(c.snapshot)
	if c.monitoring != nil {
		c.monitoring.scrape(c.snapshot)
	}
}

// runOperator delivers the events, polls Prometheus, and runs the checks that are due.
func (c *cluster) runOperator() {
	c.sendEvents()
	if c.monitoring != nil {
		c.monitoring.EvaluateRules(c.now)
		c.operator.Poll()
	}

	for _, s := range c.services {
		if c.now.Before(c.nextCheck[s.name]) {
			continue
		}

		container := finding.Container{Workload: owner.NewRef(s.name, "Deployment", s.name), Name: "app"}
		c.nextCheck[s.name] = c.now.Add(c.operator.Reconcile(container))
	}
}

func (c *cluster) sendEvents() {
	events := c.exporter.Observe(c.snapshot)
	c.reporter.Send(c.operator, c.now, events, c.exporter.Unknown())
	for _, e := range events {
		c.nextCheck[e.(event.CPUThrottle).WorkloadName] = c.now
	}
}

// readRecords is an exporterstest.Reader. Each pod has a node of its own.
func (c *cluster) readRecords(_ context.Context, of finding.Container, podName string, span event.Span) (all []event.Record, _ error) {
	for _, p := range c.probes {
		if p.Workload != of.Workload.String() || (podName != "" && podName != p.PodName) {
			continue
		}

		run := p.ContainerRecord
		run.Steps = slices.DeleteFunc(slices.Clone(run.Steps), func(s event.RecordedStep) bool { return s.Start.Before(span.Start) })
		all = append(all, event.Record{Node: p.PodName, Covered: []event.Span{span}, Containers: []event.ContainerRecord{run}})
	}
	return all, nil
}

func (c *cluster) show(s *service) (a answer) {
	all := summary.All(apitest.Stored[*v1alpha1.KernelWhisper](c.api, s.name), apitest.Stored[*v1alpha1.WorkloadWhisper](c.api, s.name))
	if len(all) == 0 {
		return a
	}
	require.Len(c.t, all, 1)

	encoded, err := json.Marshal(all[0])
	require.NoError(c.t, err)
	require.NoError(c.t, json.Unmarshal(encoded, &a))

	text := all[0].Answer()
	a.text = strings.Join(slices.Concat([]string{all[0].Headline(), text.Impact}, text.Problem, text.Result), " ")

	return a
}
