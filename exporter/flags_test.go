package exporter

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

func TestMaxGroupsFitIntoMemory(t *testing.T) {
	var log bytes.Buffer
	o := &options{procFS: t.TempDir(), maxGroups: 100000, log: slog.New(slog.NewTextHandler(&log, nil))}
	require.NoError(t, os.WriteFile(filepath.Join(o.procFS, "meminfo"), []byte("MemTotal:         102400 kB\n"), 0o644))
	require.NoError(t, o.fitGroups())
	assert.Less(t, o.maxGroups, 50<<10/groupKiB, "half of 100 MiB")
	assert.Positive(t, o.maxGroups)
	assert.Contains(t, log.String(), "from=100000")

	log.Reset()
	o.maxGroups = 1
	require.NoError(t, o.fitGroups())
	assert.Equal(t, 1, o.maxGroups)
	assert.Empty(t, log.String())
}

func TestSyscallsOfProfiles(t *testing.T) {
	for name, c := range map[string]struct {
		args             []string
		counted, omitted []string
		single           bool
	}{
		"full":                         {[]string{"--profile=full"}, []string{"read", "execve"}, []string{"setns"}, false},
		"names replace the default":    {[]string{"--profile=full", "--syscalls.names=futex"}, []string{"futex"}, []string{"read", "execve"}, false},
		"the default is production":    {nil, []string{"clone", "execve", "mount", "setns"}, []string{"read", "futex"}, true},
		"names add to production":      {[]string{"--profile=production", "--syscalls.names=futex,mount"}, []string{"clone", "mount", "futex"}, []string{"read"}, true},
		"the collector's flag wins":    {[]string{"--profile=production", "--collector.syscalls"}, []string{"read"}, []string{"setns"}, false},
		"security events on their own": {[]string{"--no-collector.syscalls"}, nil, nil, true},
	} {
		t.Run(name, func(t *testing.T) {
			app, o := newApp()
			_, err := app.Parse(c.args)
			require.NoError(t, err)
			require.NoError(t, o.validate())
			o.log = slog.New(slog.DiscardHandler)
			cfg, err := o.probeConfig()
			require.NoError(t, err)
			assert.Equal(t, c.single, cfg.SingleSyscalls)
			assert.Subset(t, cfg.SyscallNames, c.counted)
			assert.False(t, slices.ContainsFunc(cfg.SyscallNames, func(n string) bool { return slices.Contains(c.omitted, n) }), cfg.SyscallNames)
		})
	}
}

func TestOnlyAFlagAllowsTheHookOnEverySyscall(t *testing.T) {
	for args, want := range map[string]bool{
		"":                                    false,
		"--no-collector.syscalls":             false,
		"--profile=lean":                      false,
		"--collector.security":                true,
		"--profile=lean --collector.security": true,
		"--syscalls.names=futex":              true,
	} {
		app, o := newApp()
		_, err := app.Parse(strings.Fields(args))
		require.NoError(t, err)
		o.log = slog.New(slog.DiscardHandler)

		cfg, err := o.probeConfig()
		require.NoError(t, err)
		assert.True(t, cfg.SingleSyscalls, args)
		assert.Equal(t, want, cfg.MayHookAllSyscalls, args)
	}
}

func TestOnlyARemoteOperatorGetsTheHostName(t *testing.T) {
	host, err := os.Hostname()
	require.NoError(t, err)
	name := strings.ToLower(host)
	if !owner.IsNodeName(name) {
		t.Skip("this machine's name is no valid node name")
	}

	for url, want := range map[string]string{"": "", "http://127.0.0.1:9956": "", "http://localhost:9956": "", "http://monitor:9956": name} {
		var o options
		o.operator.URL = url
		assert.Equal(t, want, o.nameForRemoteOperator(), url)
	}
}
