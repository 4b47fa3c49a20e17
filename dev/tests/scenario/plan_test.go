package scenario

import (
	"slices"
	"testing"
)

// A scenario tests one behavior of the product.
type scenario struct {
	name string
	test func(*testing.T, *env)
}

// A stage is a set of scenarios that share an installation. Its three lists run at the same time.
type stage struct {
	installation installation
	inOrder      []scenario
	sideBySide   []scenario
	onGuest      []scenario // These run side by side in the virtual machine, except that the last one runs alone.
}

func (s stage) scenarios() []scenario { return slices.Concat(s.inOrder, s.sideBySide, s.onGuest) }

func (s stage) needsGuest() bool { return len(s.onGuest) > 0 }

func anySelected(scenarios []scenario) bool {
	return slices.ContainsFunc(scenarios, func(s scenario) bool { return selected(s.name) })
}

// beforeInstallation runs while the cluster has only its monitoring stack.
var beforeInstallation = []scenario{
	{withoutInstallation, testWithoutInstallation},
	{"a viewer finds Prometheus without an installation", testWithoutKubelets},
}

const unseenWorkloads = "unseen harmed workloads get the warning despite a stall"

// atRealSpeed lists the scenarios that run with -real-speed. Only those about harmed workloads can share a cluster.
var atRealSpeed = []scenario{
	{"findings as installed by the README", testInstalled},
	{"the README's first notification has the limit", testFirstNotification},
	{"harmed workloads in a short outage notify their team", testShortOutage},
	{"healthy software gets no warning", testHealthy},
	{"harmed workloads get the warning and a working fix", testHarmed},
	{unseenWorkloads, testUnseen},
	{"harmed workloads without a limit get a finding", testVictims},
}

// plan lists the stages in the order in which they run. A stage has at most as much load as two CPUs can carry.
var plan = []stage{{
	installation: withDefaults,
	inOrder: []scenario{
		{"kubelet restarted", testKubeletRestart},
		{"birth certificates", testBirths},
		{"birth certificate against strace", testBirthTraced},
	},
	sideBySide: []scenario{
		{"a slow server gets its finding, its alert and its fix", testJourney},
		{"metrics against cAdvisor and metrics.k8s.io", testFigures},
		{"unthrottled neighbor", testNeighbour},
		{"several containers in a pod", testContainers},
		{"static pod", testStatic},
		{"recreated under the same name", testRecreated},
		{"a pod without permissions writes no finding, and reads nothing about pods", testAccess},
		{"both programs are scraped, an alert reaches the operator, and the plugin works", testConnections},
	},
}, {
	installation: withDefaults,
	inOrder: []scenario{
		{"operator killed", testOperatorKilled},
		{"exporter restarted", testExporterRestart},
		{"documented commands", testDocumented},
		{"examples for users of Prometheus", testPrometheusPage},
		{"two teams get their own alerts, and set a threshold", testTeams},
		{"60 more pods at once", testCrowd},
		{"API server down for a minute", testOutage},
	},
}, {
	installation: withDefaults,
	sideBySide: []scenario{
		{"commands of the runbooks", testRunbooks},
		{"an expensive exec probe", testExecProbe},
		{"predicted and measured throttling after a new limit", testPrediction},
		{"CPU limit of a Deployment that is always throttled", testSaturated},
		{"kubectl gossip fix with Helm and Kustomize", testFix},
	},
}, {
	installation: withDefaults,
	// The previous stage can saturate two CPUs. The pods then wait for a CPU, and the diagnoses blame contention.
	sideBySide: []scenario{
		{"crash loops up to the eighth restart", testCrashLoops},
		{"containers that fail to start", testFailedStarts},
	},
}, {
	installation: withDefaults,
	inOrder:      []scenario{{"an exporter without its capabilities", testMissingCapabilities}},
}, {
	installation: withoutPrometheus,
	inOrder:      []scenario{{"the tutorial", testTutorial}},
}, {
	installation: withResizing,
	inOrder: []scenario{
		{"a pod without permissions raises no CPU limit", testLimits},
		{"the proxies for hosted stores start", testExtraContainers},
	},
}, {
	installation: withDefaults,
	sideBySide: []scenario{
		{"throttled pod that metrics call healthy", testLie},
		{"pods with trouble on the network", testNetwork},
	},
}, {
	installation: withAllSecurityEvents,
	inOrder: []scenario{
		{"pods that do what few should", testSecurity},
		{"ordinary pod starts are not suspicious", testUnsuspected},
	},
}, {
	installation: withFullProfile,
	inOrder:      []scenario{{"targets, rules and histograms of Prometheus", testPanels}},
	// The guest has cgroup v2, fentry, netem and its own clock. The memory scenario runs there because on
	// cgroup v1, writeback may pause for minutes when files fill a memory cgroup.
	onGuest: []scenario{
		{"guest: throttled pod that metrics call healthy", testLie},
		{"guest: counters and durations against the pod's own cpu.stat", testOwnFile},
		{"guest: loss by tc netem", testNetem},
		{"guest: pods that lack memory", testMemory},
		{"guest: clock set an hour ahead and back", testClockStep},
	},
}, {
	installation: withDefaults,
	// These scenarios need idle CPUs, use all CPUs, or check for leftovers.
	inOrder: []scenario{
		{"alerts of other rules", testOtherAlerts},
		{"restarted containers", testRestarts},
		{"delayed requests to nginx, Go, Java and Python", testRequests},
		{"a CronJob, a rollout and a drained node make no finding", testOrdinary},
		{"no whisper outlives its pod", testOrphans},
		{"the right culprit for waiting", testCulprits},
		{"a step for the CPU request ends restarts", testRequestStep},
		{"a resize shortens the wait for a CPU", testRequestResize},
		{"one answer for each of twelve workloads", testOneAnswer},
		{"the exporter uses all of its permissions, and neither program lacks one", testRights}, // It needs the throttled CronJob above.
	},
}, {
	installation: fromEarlierRelease, // This stage must be the last, because it replaces the Helm release.
	inOrder:      upgrades(),
}}
