package store

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/exporterstest"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

func TestFindingWithoutEventsShowsWhatUsedTheQuota(t *testing.T) {
	b := inDirectory(t)
	report := tooLow(t)
	queries := 0
	b.directory.UseExporters(exporterstest.Reader(func(context.Context, finding.Container, string, event.Span) ([]event.Record, error) {
		queries++
		return []event.Record{{Containers: []event.ContainerRecord{
			{CPULimit: report.Evidence.CPULimitCores},
			{CPULimit: report.Evidence.CPULimitCores, QuotaUse: &event.QuotaUse{Samples: 200}},
			{CPULimit: new(0.001), QuotaUse: &event.QuotaUse{Samples: 900}},
		}}}, nil
	}).Visit)

	w := b.sendWorkload(report)

	for range 3 {
		_, err := b.directory.ReconcileWorkload(t.Context(), finding.ContainerIn(w))
		require.NoError(t, err)
	}
	assert.Equal(t, 1, queries)
	assert.Equal(t, &v1alpha1.QuotaUse{Samples: 200}, b.sendWorkload(report).Status.QuotaUse)

	report.Finding = ""
	assert.Nil(t, b.sendWorkload(report).Status.QuotaUse)
}

func TestUnreachableExportersAreQueriedLessOften(t *testing.T) {
	b := inDirectory(t)
	queries := 0
	b.directory.UseExporters(exporterstest.Reader(func(context.Context, finding.Container, string, event.Span) ([]event.Record, error) {
		queries++
		b.pass(5 * time.Second)
		return nil, errors.New("timeout")
	}).Visit)

	w := b.sendWorkload(tooLow(t))
	for range 60 {
		assert.Nil(t, b.directory.readQuotaUse(t.Context(), w, nil))
		b.pass(time.Second)
	}
	assert.Equal(t, 2, queries)
}

func TestAWorkloadsFindingBeginsWithItsMeasuredFix(t *testing.T) {
	b := inDirectory(t)
	report := tooLow(t)
	use := &event.QuotaUse{Samples: 200, GCPercent: 86, Groups: []event.QuotaGroup{{Kind: event.QuotaJVMGC, Percent: 90}}}
	unmeasured := b.sendWorkload(report)

	b.directory.UseExporters(exporterstest.Reader(func(context.Context, finding.Container, string, event.Span) ([]event.Record, error) {
		return []event.Record{{Containers: []event.ContainerRecord{{CPULimit: report.Evidence.CPULimitCores, QuotaUse: use}}}}, nil
	}).Visit)
	w := b.sendWorkload(report)
	assert.Contains(t, w.Spec.Insights[0], "Try first: The JVM's GC and VM threads used 86%")
	assert.Equal(t, unmeasured.Spec.Insights, w.Spec.Insights[1:])

	assert.Equal(t, "check_heap_size", w.Status.Recommendations[0].Action)
	assert.Equal(t, unmeasured.Status.Recommendations, w.Status.Recommendations[1:])

	report.Finding = ""
	resolved := b.sendWorkload(report)
	assert.Equal(t, unmeasured.Spec.Insights, resolved.Spec.Insights)
	assert.Equal(t, unmeasured.Status.Recommendations, resolved.Status.Recommendations)
}
