// Package privileges tests the exporter with the privileges that deploy/ gives it. With those
// capabilities and system calls, the exporter works as well as with all of root's privileges. If
// any of those capabilities is missing, the exporter works less well.
package privileges

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/elastic/go-seccomp-bpf"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/apiserver"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program/programtest"
)

const (
	profileFile = "../../../deploy/seccomp/kernel-gossip-exporter.json"
	patience    = time.Minute

	// This binary runs itself again with these environment variables.
	capabilitiesVariable = "PRIVILEGES_CAPABILITIES" // the capabilities to keep
	profileVariable      = "PRIVILEGES_SECCOMP"      // the path of a seccomp profile
)

func TestMain(m *testing.M) {
	if _, ok := os.LookupEnv(capabilitiesVariable); ok {
		fmt.Fprintln(os.Stderr, confine(os.Args[1:]))
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// capabilities maps Kubernetes' names of the relevant capabilities to their numbers.
var capabilities = map[string]uintptr{"BPF": unix.CAP_BPF, "PERFMON": unix.CAP_PERFMON, "SYS_RESOURCE": unix.CAP_SYS_RESOURCE}

// confine executes the command as a container runtime would: as root, with only the given
// capabilities, and unable to gain more.
func confine(command []string) error {
	var keep []uintptr
	for name := range strings.FieldsSeq(os.Getenv(capabilitiesVariable)) {
		keep = append(keep, capabilities[name])
	}
	if err := program.KeepCapabilities(keep...); err != nil {
		return err
	}
	if path := os.Getenv(profileVariable); path != "" {
		names, err := allowed(path)
		if err != nil {
			return err
		}
		// A system call that the profile does not allow kills the process, so that the violation
		// cannot go unnoticed.
		if err := seccomp.LoadFilter(seccomp.Filter{Flag: seccomp.FilterFlagTSync, Policy: seccomp.Policy{
			DefaultAction: seccomp.ActionKillProcess,
			Syscalls:      []seccomp.SyscallGroup{{Names: names, Action: seccomp.ActionAllow}},
		}}); err != nil {
			return fmt.Errorf("loading the seccomp profile: %w", err)
		}
	}
	return unix.Exec(command[0], command, os.Environ())
}

// allowed returns the system calls that a seccomp profile allows. The profile is in the format that
// container runtimes use.
func allowed(path string) ([]string, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var profile struct {
		DefaultAction string
		Syscalls      []struct {
			Names  []string
			Action string
		}
	}
	if err := json.Unmarshal(b, &profile); err != nil {
		return nil, fmt.Errorf("reading %s: %w", path, err)
	}
	if profile.DefaultAction != "SCMP_ACT_ERRNO" {
		return nil, fmt.Errorf("%s: unexpected default action %s", path, profile.DefaultAction)
	}
	var names []string
	for _, s := range profile.Syscalls {
		if s.Action != "SCMP_ACT_ALLOW" {
			return nil, fmt.Errorf("%s: %s", path, s.Action)
		}
		names = append(names, s.Names...)
	}
	return names, nil
}

// confined returns a command that runs with only the given capabilities. If a seccomp profile is
// given, the command also runs under that profile.
func confined(ctx context.Context, keep []string, profile string, command ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "/proc/self/exe", command...)
	cmd.Env = append(os.Environ(), capabilitiesVariable+"="+strings.Join(keep, " "), profileVariable+"="+profile)
	return cmd
}

// shipped returns the capabilities that deploy/manifests grants to the exporter, which drops all
// others.
func shipped(t *testing.T) []string {
	t.Helper()
	b, err := os.ReadFile("../../../deploy/manifests/exporter.yaml")
	require.NoError(t, err)
	var ds appsv1.DaemonSet
	require.NoError(t, yaml.Unmarshal(b, &ds))
	c := ds.Spec.Template.Spec.Containers[0].SecurityContext.Capabilities
	require.Len(t, c.Drop, 1)
	require.EqualValues(t, "ALL", c.Drop[0])
	var names []string
	for _, name := range c.Add {
		names = append(names, string(name))
		require.Contains(t, capabilities, string(name))
	}
	return names
}

// run starts an exporter, calls the given function unless it is nil, and stops the exporter with
// SIGTERM. It returns the attached probes and the log.
func run(t *testing.T, cmd *exec.Cmd, use func(url string)) (attached []string, log string) {
	t.Helper()
	var out strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &out
	exporter, err := program.StartCommand(t.Context(), cmd)
	require.NoError(t, err, "%s", &out)
	defer exporter.Stop()
	metrics, err := program.Scrape(t.Context(), exporter.URL+"/metrics")
	require.NoError(t, err)
	for _, series := range metrics["kernel_gossip_exporter_probe_attached"].GetMetric() {
		if program.Value(series) == 1 {
			attached = append(attached, program.Labels(series)["probe"])
		}
	}
	if use != nil {
		use(exporter.URL)
	}
	assert.NoError(t, exporter.End(unix.SIGTERM), "%s", &out)
	return attached, out.String()
}

func TestCapabilities(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give capabilities")
	}
	binary := programtest.Build(t, "cmd/kernel-gossip-exporter")
	all, _ := run(t, exec.Command(binary, "--kubernetes=off"), nil)
	if len(all) == 0 {
		t.Skip("even root can attach no probe on this kernel")
	}

	names := shipped(t)
	attached, _ := run(t, confined(t.Context(), names, "", binary, "--kubernetes=off"), nil)
	assert.ElementsMatch(t, all, attached, "the same probes as with all of root's privileges")
	for i, name := range names {
		rest := slices.Delete(slices.Clone(names), i, i+1)
		attached, log := run(t, confined(t.Context(), rest, "", binary, "--kubernetes=off"), nil)
		assert.Empty(t, attached, "probes attach without %s, so it is not needed", name)
		assert.Contains(t, log, "CAP_"+name, "the log reports the missing capability")
	}
}

// TestSeccompProfile makes the exporter do everything that it does on a node, with only the shipped
// capabilities and system calls.
func TestSeccompProfile(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can attach probes")
	}
	names, err := allowed(profileFile)
	require.NoError(t, err)
	assert.True(t, slices.IsSorted(names))
	for _, no := range []string{"mount", "setns", "unshare", "ptrace", "init_module", "kexec_load", "openat2", "unlinkat", "renameat", "mkdirat", "fchmodat"} {
		assert.NotContains(t, names, no)
	}

	binary := programtest.Build(t, "cmd/kernel-gossip-exporter")
	var whispers atomic.Int64
	operator := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { whispers.Add(1) }))
	defer operator.Close()
	all, _ := run(t, exec.Command(binary, "--kubernetes=off", "--whisper.url="+operator.URL), nil)

	api, err := apiserver.Start(t.Context(), apiserver.Options{})
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, api.Stop()) })
	workload := programtest.Container(t, 0, 2*time.Millisecond)
	require.NoError(t, workload.Work())

	keep := shipped(t)
	node := confined(t.Context(), keep, profileFile, binary, "--kubernetes=on", "--kubeconfig="+api.Kubeconfig(), "--node-name=node-1", "--whisper.url="+operator.URL)
	attached, _ := run(t, node, func(url string) {
		for path, want := range map[string]string{"/": workload.Path(), "/container?container=" + workload.Path(): "nr_throttled"} {
			page, err := program.Get(t.Context(), url+path)
			require.NoError(t, err)
			assert.Contains(t, string(page), want)
		}
		awaitViews(t, url)
		require.Eventually(t, func() bool { return whispers.Load() > 0 }, patience, 100*time.Millisecond, "a finding is sent")
	})
	assert.ElementsMatch(t, all, attached)

	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	assert.NoError(t, program.Run(confined(ctx, keep, profileFile, binary, "doctor", "--kubernetes=off")))
	assert.NoError(t, program.Run(confined(ctx, keep, profileFile, binary, "top", "--once", "--kubernetes=off")))

	// To prove that the profile is enforced, remove one system call from it.
	profile, err := os.ReadFile(profileFile)
	require.NoError(t, err)
	less := filepath.Join(t.TempDir(), "profile.json")
	require.NoError(t, os.WriteFile(less, bytes.Replace(profile, []byte(`"bpf",`), nil, 1), 0o600))
	assert.ErrorContains(t, program.Run(confined(ctx, keep, less, binary, "doctor", "--kubernetes=off")), "bad system call")
}

// awaitViews waits for two updates of the live view.
func awaitViews(t *testing.T, url string) {
	t.Helper()
	req, err := http.NewRequest(http.MethodGet, url, http.NoBody)
	require.NoError(t, err)
	req.Header.Set("Accept", "text/event-stream")
	resp, err := (&http.Client{Timeout: patience}).Do(req)
	require.NoError(t, err)
	defer resp.Body.Close()
	events := bufio.NewReader(resp.Body)
	for seen := 0; seen < 2; {
		line, err := events.ReadString('\n')
		require.NoError(t, err, "the live view")
		if line == "event: view\n" {
			seen++
		}
	}
}
