package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/installation"
)

// withParts adds the pods and the Lease of an installation to a cluster. Its zero value is a healthy installation.
type withParts struct {
	client.Client
	// exporters has the readiness of each node's exporter. If it is nil, all nodes have a ready exporter.
	exporters                map[string]bool
	noOperator, noLease      bool
	unreadyOperator          bool
	released                 bool
	renewed                  func() time.Time
	deniesPods, deniesLeases bool
	deniesEvents             bool
	// allowedIn has the namespaces in which deniesPods and deniesLeases do not apply.
	allowedIn []string
	leaseErr  error
	// handsOver makes the Lease appear released in every second response.
	handsOver bool
	// faults is published on the Lease. An exporter's ID is the name of its node.
	faults installation.Faults
}

func (c *withParts) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	forbidden := apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no"))
	options := (&client.ListOptions{}).ApplyOptions(opts)
	isAllowed := slices.Contains(c.allowedIn, options.Namespace)

	switch list := list.(type) {
	case *coordinationv1.LeaseList:
		if c.deniesLeases && !isAllowed {
			return forbidden
		}
		if c.handsOver {
			c.released = !c.released
		}
		list.Items = c.leases()
		return c.leaseErr
	case *corev1.EventList:
		if c.deniesEvents {
			return forbidden
		}
	case *corev1.PodList:
		if options.Raw == nil || !strings.Contains(options.Raw.LabelSelector, "kernel-gossip-exporter") {
			break
		}
		if c.deniesPods && !isAllowed {
			return forbidden
		}
		list.Items = c.pods()
		return nil
	}

	return c.Client.List(ctx, list, opts...)
}

func (c *withParts) leases() []coordinationv1.Lease {
	if c.noLease {
		return nil
	}

	lease := coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{HolderIdentity: new("leader"), RenewTime: new(metav1.NowMicro())}}
	lease.Annotations = c.faults.Annotate(nil)
	if c.released {
		lease.Spec.HolderIdentity = new("")
	}
	if c.renewed != nil {
		lease.Spec.RenewTime.Time = c.renewed()
	}
	return []coordinationv1.Lease{lease}
}

func (c *withParts) pods() (all []corev1.Pod) {
	add := func(name, node string, ready bool) {
		p := corev1.Pod{Spec: corev1.PodSpec{NodeName: node}, Status: corev1.PodStatus{Phase: corev1.PodRunning}}
		p.ObjectMeta = metav1.ObjectMeta{Namespace: "own", Name: "pod-" + node, UID: types.UID(node)}
		p.Labels = map[string]string{"app.kubernetes.io/name": name}
		if !ready {
			p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}}
		}
		all = append(all, p)
	}

	exporters := c.exporters
	if exporters == nil {
		exporters = map[string]bool{"n1": true, "n2": true, "n3": true, "down": true}
	}
	for node, ready := range exporters {
		add("kernel-gossip-exporter", node, ready)
	}
	if !c.noOperator {
		add("kernel-gossip-operator", "n1", !c.unreadyOperator)
	}

	return all
}

// webFinding recommends 1100m for the Deployment "web" of bareCluster, which runs on n1 and n2.
func webFinding(age time.Duration) *v1alpha1.WorkloadWhisper {
	w := limitFinding("web", "app", v1alpha1.LimitTooLow, "1100m")
	w.Spec.Evidence.CPULimitCores = new(0.2)
	w.Status.LastSeen = &metav1.Time{Time: time.Now().Add(-age)}
	w.Status.TemplateLimitCores = new(0.2)
	w.Status.Patch = "kind: Deployment\n"
	w.Status.Recommendations[0].Command = "kubectl set resources deployment/web -n shop -c app --limits=cpu=1100m"
	return w
}

func TestAnswersSayWhatTheyCover(t *testing.T) {
	const anyGap = `(?i)unknown whether|not running|no exporter|do not reach|rejected`
	longAgo := func() time.Time { return time.Date(1999, 12, 29, 0, 0, 0, 0, time.UTC) }
	slowClock := func() time.Time { return time.Now().Add(-4 * time.Minute) }

	for name, c := range map[string]struct {
		parts withParts
		want  string
	}{
		"healthy":                       {},
		"clocks differ":                 {parts: withParts{renewed: slowClock}},
		"operator outside of a pod":     {parts: withParts{noOperator: true}},
		"may read pods, but not Leases": {parts: withParts{deniesLeases: true}},
		"another replica takes over":    {parts: withParts{handsOver: true}},
		"may not read Events":           {withParts{deniesEvents: true}, "It is unknown whether the operator rejected findings, because you may not list Events."},
		"operator shut down":            {withParts{released: true}, "The operator is not running (last seen 5s ago)"},
		"operator killed":               {withParts{renewed: longAgo}, "The operator is not running (last seen 3d ago)"},
		"operator never led":            {withParts{noLease: true}, "The operator is not running, so"},
		"operator not ready":            {withParts{unreadyOperator: true}, "The operator is not running, so"},
		"no operator pod":               {withParts{noOperator: true, deniesLeases: true}, "The operator is not running, so"},
		"no exporter":                   {withParts{exporters: map[string]bool{}}, "No exporter is ready, so no pod is measured."},
		"exporters crash":               {withParts{exporters: map[string]bool{"n1": false}}, "No exporter is ready, so no pod is measured."},
		"one node pool":                 {withParts{exporters: map[string]bool{"n1": true, "n3": true, "down": true}}, "No exporter is ready on 1 node (n2)"},
		"no probes":                     {withParts{faults: installation.Faults{"n2": installation.ProbesFailed}}, "eBPF probes are not running on 1 node (n2)"},
		"events fail":                   {withParts{faults: installation.Faults{"n2": installation.Undelivered}}, "Events from 1 node (n2) do not reach the operator"},
		"firewall":                      {withParts{faults: installation.Faults{"n2": installation.Unreachable}}, "The operator cannot reach the exporter on 1 node (n2)"},
		"next step for a firewall":      {withParts{faults: installation.Faults{"n2": installation.Unreachable}}, "Check the firewalls and NetworkPolicies"},
		"request for the Lease fails":   {withParts{leaseErr: apierrors.NewTooManyRequests("busy", 0)}, "because listing its Lease failed."},
		"faulty exporter was replaced":  {parts: withParts{faults: installation.Faults{"earlier": installation.ProbesFailed}}},
		"one namespace":                 {withParts{deniesPods: true, deniesLeases: true}, "because you may not list its own pods. The newest finding is 3d old."},
	} {
		synctest.Test(t, func(t *testing.T) {
			cluster := installFindings(t, webFinding(72*time.Hour))
			c.parts.Client = cluster.parts.Client
			*cluster.parts = c.parts

			for _, line := range []string{"list", "list -o markdown", "show deploy/web", "show deploy/web -o wide", "show deploy/web -o json"} {
				out := cluster.output(t, line)
				assert.Contains(t, out, c.want, "%s: %s", name, line)
				if c.want == "" {
					assert.NotRegexp(t, anyGap, out, "%s: %s", name, line)
				}
			}

			stdout, stderr, err := cluster.run(t, "list -o json")
			require.NoError(t, err)
			assert.True(t, json.Valid([]byte(stdout)), name)
			assert.Contains(t, stderr, c.want, name)
			assert.Equal(t, c.want == "", stderr == "", name)
		})
	}
}

func TestShowSaysWhetherAWorkloadWithoutAFindingIsMeasured(t *testing.T) {
	const measured = "All of its pods are being measured, on 2 nodes."
	both := []string{"kernel-gossip", "kernel-gossip-node"}
	noProbes := installation.Faults{"n2": installation.ProbesFailed}

	for name, c := range map[string]struct {
		parts withParts
		want  string
	}{
		"healthy":                      {withParts{}, measured},
		"a node without an exporter":   {withParts{exporters: map[string]bool{"n1": true}}, "No exporter is ready on 1 node (n2)"},
		"the operator is down":         {withParts{released: true}, "The operator is not running"},
		"may not read the Lease":       {withParts{deniesLeases: true}, "It is unknown whether its nodes are being measured"},
		"a team":                       {withParts{deniesPods: true, deniesLeases: true}, "It is unknown whether kernel-gossip is running and measures all pods"},
		"a team with both bindings":    {withParts{deniesPods: true, deniesLeases: true, allowedIn: both}, measured},
		"that team, and a failed node": {withParts{deniesPods: true, deniesLeases: true, allowedIn: both, faults: noProbes}, "eBPF probes are not running on 1 node (n2)"},
		"a team with only one binding": {withParts{deniesPods: true, deniesLeases: true, allowedIn: both[1:], noOperator: true}, "It is unknown whether its nodes"},
		"exporters are elsewhere":      {withParts{deniesPods: true, allowedIn: both, exporters: map[string]bool{}, noOperator: true}, "It is unknown whether kernel-gossip"},
	} {
		synctest.Test(t, func(t *testing.T) {
			cluster := installFindings(t)
			c.parts.Client = cluster.parts.Client
			*cluster.parts = c.parts

			out := cluster.output(t, "show deploy/web")
			assert.Contains(t, out, c.want, name)
			assert.Equal(t, c.want == measured, strings.Contains(out, measured), name)
		})
	}
}

func TestTheCommandForDoctorSelectsTheCluster(t *testing.T) {
	c := installFindings(t, webFinding(0))
	c.parts.faults = installation.Faults{"n2": installation.ProbesFailed}

	for _, line := range []string{"list", "list -o json", "list -o markdown", "show deploy/web", "show deploy/web -o json"} {
		stdout, stderr, err := c.run(t, line+" --context prod")
		require.NoError(t, err)
		assert.Contains(t, stdout+stderr, "kubectl exec pod-n2 -n own --context=prod -- /kernel-gossip-exporter doctor", line)
	}
}

func TestRejectionsCountForAnHour(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rejection := &corev1.Event{
			ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "shop.1"},
			Reason:     installation.ReasonRejected,
			EventTime:  metav1.NewMicroTime(time.Now().Add(-5 * time.Hour)),
			Series:     &corev1.EventSeries{LastObservedTime: metav1.NowMicro()},
		}
		c := installFindings(t, webFinding(0), rejection)

		for _, line := range []string{"-A", "list", "show deploy/db"} {
			assert.Contains(t, c.output(t, line), "the operator rejected findings in shop", line)
		}
		time.Sleep(time.Hour)
		assert.NotContains(t, c.output(t, "list"), "rejected")
	})
}

func TestThePluginMeasuresAfterAnUninstallation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := installFindings(t, webFinding(72*time.Hour))
		c.parts.exporters = map[string]bool{}
		c.parts.noOperator = true
		c.parts.released = true

		assert.Regexp(t, `^kernel-gossip is not running. Measured for 40s(?s:.*)deployment/db`, c.output(t, "-A"))
		assert.Regexp(t, `^Container app is throttled in 80%(?s:.*)kernel-gossip is not running`, c.output(t, "show deploy/web"))

		c.forbidden = true
		for _, line := range []string{"-A", "show deploy/web"} {
			assert.Regexp(t, `(?s)1100m.*kernel-gossip is not running.* out of date`, c.output(t, line), "only the findings are left")
		}

		require.NoError(t, c.Delete(t.Context(), webFinding(0)))
		_, _, err := c.run(t, "-A")
		assert.ErrorContains(t, err, "kernel-gossip is not running, and measuring without it failed")
	})
}

func TestShowDoesNotDenyTheFindingOfAnAlert(t *testing.T) {
	alert := podFinding("alert", "db")
	alert.Spec.AlertName = "CPUThrottlingHigh"

	out := installFindings(t, alert).output(t, "show deploy/db")
	assert.Regexp(t, `^deployment/db has a finding from the alert CPUThrottlingHigh(?s:.*)See finding db-kw`, out)
}
