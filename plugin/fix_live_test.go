package plugin

import (
	"cmp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
)

func TestFixBringsALiveChangeIntoGit(t *testing.T) {
	const (
		harmful       = "{limits: {cpu: 200m}, requests: {cpu: 100m}}"
		keepLiveLimit = "deployment/web -c app --limit 600m --allow-drift"
		raised        = "{limits: {cpu: 600m}, requests: {cpu: 100m}}"
	)
	lagging := func(recommended string) *v1alpha1.WorkloadWhisper {
		w := limitFinding("web", "app", v1alpha1.LimitTooLow, recommended)
		w.Spec.Evidence.CPULimitCores = new(0.2)
		return w
	}
	resolved := func(recommended string, neededCores float64) *v1alpha1.WorkloadWhisper {
		w := limitFinding("web", "app", v1alpha1.LimitTooLow, recommended)
		w.Status.Phase = v1alpha1.Resolved
		w.Status.Changes = []v1alpha1.WorkloadChange{{FromCores: 0.2, LimitCores: 0.6, BeforePercentage: new(61.0), NeededCores: neededCores}}
		if recommended == "" {
			w.Status.Recommendations = nil
		}
		return w
	}
	unverified := resolved("", 0)
	unverified.Spec.Unverified = true

	for name, c := range map[string]struct {
		finding            *v1alpha1.WorkloadWhisper
		inGit, live, flags string
		want, says         string // want is empty if the file must not change
	}{
		"the finding is resolved":        {finding: resolved("", 0), want: raised},
		"the operator has not noticed":   {finding: lagging("600m"), want: raised},
		"the live change was too small":  {finding: lagging("900m"), want: "{limits: {cpu: 900m}, requests: {cpu: 100m}}"},
		"the user chose more":            {finding: lagging("400m"), want: raised},
		"an old step lowers nothing":     {finding: resolved("400m", 0), want: raised},
		"a measured limit":               {finding: resolved("350m", 0.3), want: "{limits: {cpu: 350m}, requests: {cpu: 100m}}"},
		"never the harmful limit again":  {finding: resolved("200m", 0.1), want: raised},
		"the command kept the request":   {finding: resolved("", 0), inGit: "{limits: {cpu: 200m}}", live: "{limits: {cpu: 600m}, requests: {cpu: 200m}}", want: "{limits: {cpu: 600m}, requests: {cpu: 200m}}"},
		"the pull request":               {finding: resolved("", 0), flags: "-o markdown", want: raised, says: "200m was too low, and was raised to 600m in the cluster"},
		"another environment's limit":    {finding: resolved("", 0), inGit: "{limits: {cpu: 300m}, requests: {cpu: 100m}}", says: "run fix with: " + keepLiveLimit},
		"another environment's request":  {finding: resolved("", 0), inGit: "{limits: {cpu: 200m}, requests: {cpu: 50m}}", says: "the rendered CPU request is 50m"},
		"the limit was removed":          {finding: resolved("", 0), live: "{requests: {cpu: 100m}}", says: "the cluster no longer has a limit"},
		"the finding has expired":        {says: "run fix with: " + keepLiveLimit},
		"the finding is unverified":      {finding: unverified, says: "unverified"},
		"the checkout has the new limit": {finding: resolved("", 0), inGit: raised},
	} {
		for _, workload := range []string{"deploy/web", ""} {
			t.Run(name+" "+workload, func(t *testing.T) {
				inGit := cmp.Or(c.inGit, harmful)
				objects := []client.Object{deployed(t, deploymentManifest("web", cmp.Or(c.live, raised)))}
				if c.finding != nil {
					objects = append(objects, c.finding.DeepCopy())
				}

				line := strings.Join([]string{workload, ". --write", c.flags}, " ")
				file, output := runFix(t, deploymentManifest("web", inGit), line, objects...)

				assert.Equal(t, deploymentManifest("web", cmp.Or(c.want, inGit)), file, output)
				assert.Contains(t, output, c.says)
			})
		}
	}

	file, output := runFix(t, deploymentManifest("web", harmful), keepLiveLimit+" . --write", deployed(t, deploymentManifest("web", raised)))
	assert.Equal(t, deploymentManifest("web", raised), file, output)
}
