package store

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

// The tests in dev/tests/operator cover a cluster, because they need the field managers of a real API server.

func (b *bed) putAs(file, content string) {
	b.t.Helper()
	require.NoError(b.t, os.WriteFile(b.path(file), []byte(content), 0o600))
}

func TestCopiesOutliveTheOperatorsObjects(t *testing.T) {
	b := inDirectory(t)
	b.send(podStart(noon()), throttled(noon()), over(throttled(noon().Add(time.Second))))
	b.sendWorkload(tooLow(t))

	var copies []string
	for _, file := range b.files() {
		copies = append(copies, file[:len(file)-len(nameOf(file)+extension)]+"mine"+extension)
		b.putAs(copies[len(copies)-1], b.content(file))
	}
	require.Len(t, copies, 3)

	b.pass(48 * time.Hour)
	b.reconcile(finding.Retention{TTL: time.Hour})
	assert.Equal(t, copies, b.files())

	b.opts.Limits.PerNamespace = 1
	assert.ErrorIs(t, b.Accept(t.Context(), about("other")), event.ErrCapacity)
	assert.ErrorIs(t, b.Accept(t.Context(), podStart(noon())), event.ErrCapacity)
	assert.Equal(t, copies, b.files())
}

func TestReportsLeaveAUsersObjectsAlone(t *testing.T) {
	b := inDirectory(t)
	b.put("web-0-kw.yaml", `apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
spec: {signalType: cpu_throttle, podName: web-0, containerName: app, podUID: earlier, insights: [Mine]}
status:
  recommendations: [{action: increase_cpu_limits, reason: Heavy throttling, suggestedValue: 1500m}]
`)
	const birth = "apiVersion: kernel-gossip.dev/v1alpha1\nkind: PodBirthCertificate\nspec: {podName: web-0, podUID: earlier, totalSyscalls: 847}\n"
	require.NoError(t, os.Mkdir(b.path("shop/podbirthcertificates"), 0o755))
	b.putAs("shop/podbirthcertificates/web-0-birth.yaml", birth)
	b.reconcile(finding.Retention{})

	report := throttled(noon())
	report.PodUID = "a"
	assert.Equal(t, "web-0-app-kw", b.send(report).Name)
	mine := b.whisper("web-0-kw")
	assert.Equal(t, []string{"Mine"}, mine.Spec.Insights)
	assert.Equal(t, "1500m", mine.Status.Recommendations[0].SuggestedValue)

	assert.ErrorContains(t, b.Accept(t.Context(), podStart(noon())), "a user created the PodBirthCertificate web-0-birth")
	assert.Equal(t, birth, b.content("shop/podbirthcertificates/web-0-birth.yaml"))
}
