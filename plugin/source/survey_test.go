package source

import (
	"context"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

func TestLargeClusterIsAnnouncedFirst(t *testing.T) {
	var containers []*survey.Container
	for i := range manyNodes + 1 {
		containers = append(containers, &survey.Container{Node: strconv.Itoa(i), Limit: 1})
	}
	var notice strings.Builder
	o := &Cluster{Stderr: &notice, Window: survey.DefaultWindow}
	ctx, cancel := context.WithCancel(t.Context())
	cancel() // no kubelet is read

	_, err := o.measure(ctx, containers[1:], false)
	require.ErrorIs(t, err, context.Canceled)
	assert.Empty(t, notice.String())
	_, err = o.measure(ctx, containers, false)
	require.ErrorIs(t, err, context.Canceled)
	assert.Regexp(t, `^Reading the kubelets of 201 nodes twice.*\n.*--namespace or --selector`, notice.String())
}

func TestProgressLineIsErased(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var screen strings.Builder
		stop := drawProgress(&screen, 6, func(elapsed time.Duration) string { return elapsed.Truncate(time.Second).String() + " passed" })
		<-time.After(1100 * time.Millisecond)
		stop()
		assert.Equal(t, "\r0s pas\r1s pas\r      \r", screen.String())
	})
}
