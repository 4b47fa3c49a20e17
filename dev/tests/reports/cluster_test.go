package reports_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/verdict"
	"github.com/kernel-gossip/kernel-gossip/exporter/whisper"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/apitest"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/operatortest"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

const (
	sampleInterval = 10 * time.Second
	// batch is so small that some nodes report in several parts.
	batch = 3
)

// exporter is one run of a node's exporter.
type exporter struct {
	judge  verdict.Judge
	engine *whisper.Engine
	state  *whisper.State
	sentAt time.Time
}

func startExporter(node string) *exporter {
	config := whisper.DefaultConfig()
	config.Node = node
	return &exporter{engine: whisper.NewEngine(config), state: whisper.NewState(node, 100)}
}

// faults has the probability of each fault. The zero value has none.
type faults struct {
	// These apply to each report.
	lost, lostResponse, late float64
	// These apply to each sample.
	exporterRestart, operatorOutage float64
}

type cluster struct {
	t      *testing.T
	random *rand.Rand
	now    time.Time
	pods   []pod
	nodes  []string

	api       *apitest.Server
	exporters map[string]*exporter
	operator  *operatortest.Operator
	downUntil time.Time
	late      []whisper.Report
}

func newCluster(t *testing.T, seed uint64) *cluster {
	c := &cluster{t: t, random: rand.New(rand.NewPCG(seed, 0)), now: start, api: apitest.NewServer(), exporters: map[string]*exporter{}}
	c.nodes = []string{"n1", "n2", "n3"}
	c.pods = generatePods(c.random, c.nodes)

	for _, p := range c.pods {
		p.deploy(c.api)
	}
	for _, node := range c.nodes {
		c.exporters[node] = startExporter(node)
	}
	c.startOperator()

	return c
}

func (c *cluster) startOperator() {
	c.operator = operatortest.Start(c.t, c.api, operatortest.Options{Now: func() time.Time { return c.now }})
}

func (c *cluster) happens(probability float64) bool { return c.random.Float64() < probability }

// run lets an outage and the late reports end with the faults.
func (c *cluster) run(span time.Duration, f faults) {
	for range span / sampleInterval {
		c.now = c.now.Add(sampleInterval)
		if c.happens(f.operatorOutage) {
			c.downUntil = c.now.Add(time.Duration(c.random.IntN(10)) * time.Minute)
			c.startOperator()
		}

		for _, node := range c.nodes {
			if c.happens(f.exporterRestart) {
				c.exporters[node] = startExporter(node)
			}
			c.sample(node, f)
		}
		if c.happens(0.1) {
			c.deliverLateReports()
		}
		if c.now.After(c.downUntil) {
			c.operator.Settle()
		}
	}

	c.downUntil = time.Time{}
	c.deliverLateReports()
}

func (c *cluster) deliverLateReports() {
	c.random.Shuffle(len(c.late), func(i, k int) { c.late[i], c.late[k] = c.late[k], c.late[i] })
	for _, r := range c.late {
		c.operator.ReceiveReport(r)
	}
	c.late = nil
}

func (c *cluster) sample(node string, f faults) {
	snapshot := &sampler.Snapshot{At: c.now, Window: time.Minute}
	for _, p := range c.pods {
		if p.node == node {
			snapshot.Containers = append(snapshot.Containers, p.sample(c.now))
		}
	}

	e := c.exporters[node]
	e.judge.Decide(snapshot)
	events := e.engine.Observe(snapshot)
	if !e.state.Update(c.now, events, e.engine.Unknown()).IsDue && c.now.Sub(e.sentAt) < event.ReportInterval {
		return
	}

	e.sentAt = c.now
	for _, r := range e.state.Reports(batch) {
		c.send(e, r, f)
	}
}

// send makes no retry, so only the next report can repair a fault.
func (c *cluster) send(from *exporter, r whisper.Report, f faults) {
	if c.happens(f.late) {
		c.late = append(c.late, r)
	}
	if !c.now.After(c.downUntil) || c.happens(f.lost) {
		return
	}

	c.operator.ReceiveReport(r)
	if !c.happens(f.lostResponse) {
		from.state.Acknowledge(r, nil)
	}
}

// view is what users see about one workload.
type view struct {
	// Row and Pods are the plugin's columns, and Stored has the columns of kubectl get.
	Row, Stored v1alpha1.Columns
	Pods        string
	Severity    v1alpha1.Severity
	// Active has the pods with an active finding, and their impacts.
	Active []string
}

func (c *cluster) views() map[string]view {
	found := c.operator.Findings()

	all := map[string]view{}
	for _, s := range summary.All(found.Whispers, found.Workloads) {
		v := view{Row: s.Columns(), Pods: s.PodsCell(), Stored: s.Workload.Status.Columns, Severity: s.Workload.Spec.Severity}
		for _, k := range s.PodFindings {
			if k.Status.Phase == v1alpha1.Active {
				v.Active = append(v.Active, fmt.Sprint(k.Spec.PodName, " ", k.Status.Columns.Impact, " ", k.Status.Columns.SetTo))
			}
		}

		slices.Sort(v.Active)
		all[s.Name] = v
	}
	return all
}

// versions changes with every write.
func (c *cluster) versions() (all []string) {
	found := c.operator.Findings()
	for _, w := range found.Whispers {
		all = append(all, fmt.Sprint(w.Name, w.Generation, w.Status.LastSeen))
	}
	for _, w := range found.Workloads {
		all = append(all, fmt.Sprint(w.Name, w.Generation, w.Status.LastSeen))
	}
	return all
}
