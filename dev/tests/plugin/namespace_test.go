package plugin_test

import (
	"os"
	"os/exec"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/vishvananda/netlink"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program/programtest"
)

const (
	// nodeAddress exists only in the test's network namespace. The API server does not accept a node on 127.0.0.1.
	nodeAddress = "192.0.2.10"
	// pluginEnv passes the plugin's path to the process in the namespace.
	pluginEnv = "KERNEL_GOSSIP_PLUGIN"
)

// isolated runs the calling test again in a new network namespace. It returns true in that child
// process.
func isolated(t *testing.T) bool {
	t.Helper()
	if os.Getenv(pluginEnv) != "" {
		setUpNetwork(t)
		return true
	}
	if os.Geteuid() != 0 {
		t.Skip("needs root, for a network namespace")
	}
	_, err := program.BuildServers(t.Context(), os.Stderr, "kubernetes", "kube-apiserver", "kubectl") // needs the network
	require.NoError(t, err)
	_, err = program.FindServer(t.Context(), "etcd")
	require.NoError(t, err)
	cmd := exec.CommandContext(t.Context(), "/proc/self/exe", "-test.v", "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), pluginEnv+"="+programtest.Build(t, "cmd/kubectl-gossip"))
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
	out, err := cmd.CombinedOutput()
	t.Logf("in the namespace:\n%s", out)
	require.NoError(t, err)
	return false
}

// setUpNetwork adds nodeAddress and a default route to the namespace. The API server does not start
// without a default route. Both ends of the link are in the namespace, so no packet leaves the
// namespace.
func setUpNetwork(t *testing.T) {
	t.Helper()
	nodes := &netlink.Veth{LinkAttrs: netlink.LinkAttrs{Name: "nodes"}, PeerName: "peer"}
	require.NoError(t, netlink.LinkAdd(nodes))
	for _, name := range []string{"lo", "peer", "nodes"} {
		link, err := netlink.LinkByName(name)
		require.NoError(t, err)
		require.NoError(t, netlink.LinkSetUp(link))
	}
	address, err := netlink.ParseAddr(nodeAddress + "/24")
	require.NoError(t, err)
	require.NoError(t, netlink.AddrAdd(nodes, address))
	require.NoError(t, netlink.RouteAdd(&netlink.Route{LinkIndex: nodes.Index, Gw: address.IP}))
}
