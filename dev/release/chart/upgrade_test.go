package chart

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// After an upgrade, each installation of the baseline equals a new installation.
func TestUpgradesEndAtTheDefaults(t *testing.T) {
	t.Parallel()
	earlier := baselineChart(t)
	c := start(t)
	c.addMonitoringCRDs()
	describe := func() []string {
		return []string{
			c.kubectl("", "get", "-A", "prometheusrules,podmonitors,servicemonitors", "-o", "jsonpath={.items[*].spec}"),
			c.kubectl("", "get", "-A", "daemonsets,deployments", "-o", "jsonpath={.items[*].spec.template.spec.containers[0].args}"),
		}
	}
	upgrade := func(options ...string) error {
		_, err := c.run(t.Context(), append([]string{"upgrade", Release, dir, "--namespace", Namespace}, options...)...)
		return err
	}

	c.must("install", Release, dir, "--create-namespace", withoutCRDs)
	want := describe()
	require.Contains(t, want[0], "KernelGossipCPULimitHarmful")
	require.Contains(t, want[1], "--web.require-token-for-metrics")
	c.must("uninstall", Release)

	for option, hasRemovedValue := range map[string]bool{
		"--set=monitoring.enabled=true":                                                                                         false,
		"--values=" + filepath.Join(earlier, "values-recommended.yaml"):                                                         true,
		"--set=token.required=auto,monitoring.alerts.set=classic":                                                               true,
		"--set=monitoring.alerts.disabled.KernelGossipOOMKilled=true,monitoring.alerts.overrides.KernelGossipCPUStarved.for=1m": true,
	} {
		c.must("install", Release, earlier, withoutCRDs, option)
		require.ErrorContains(t, upgrade("--reuse-values"), "Use --reset-then-reuse-values", option)

		err := upgrade("--reset-then-reuse-values")
		if hasRemovedValue {
			require.Error(t, err, option)
			printed := regexp.MustCompile(`upgrade with: (.*)`).FindStringSubmatch(err.Error())
			require.NotNil(t, printed, err)
			err = upgrade(strings.Fields(printed[1])...)
		}
		require.NoError(t, err, option)
		assert.Equal(t, want, describe(), option)

		require.NoError(t, upgrade("--reuse-values"), option)
		c.must("uninstall", Release)
	}
}
