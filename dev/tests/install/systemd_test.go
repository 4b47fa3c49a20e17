package install

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/kernels"
)

// singleMachine returns the steps for a machine with systemd.
func singleMachine() []step {
	return []step{
		{"", "echo KERNEL_GOSSIP_PROFILE", ""},
		{"", "echo KERNEL_GOSSIP_OPERATOR_PORT", ""},
		{"", "curl -fLO", ""},
		{"", "sudo apt install ./kernel-gossip", "dpkg-query -W kernel-gossip | grep -F " + os.Getenv("RELEASE")},
		// The services have no series until one of them has a CPU limit.
		{
			"systemd-run --unit=busy --property=CPUQuota=10% sh -c 'while :; do :; done'",
			"sudo kernel-gossip-exporter doctor",
			`until curl -fs http://127.0.0.1:9955/metrics | grep 'syscall="clone"'; do sleep 1; done`, // The default profile has no such series.
		},
		{"", "sudo kernel-gossip-exporter top", ""},
		{"", "systemctl status", working},
		{"", "sudo apt purge", "! find /etc /usr /var -name '*kernel-gossip*' | grep ."},
	}
}

// working is a script that checks the installation page's claims about the services.
const working = `
systemctl is-enabled kernel-gossip-exporter kernel-gossip-operator
until curl -fs --fail-early http://127.0.0.1:9955/-/ready http://127.0.0.1:9956/-/ready; do sleep 1; done
for unit in kernel-gossip-exporter kernel-gossip-operator; do
	grep -w "Uid:.$(id -u kernel-gossip)" "/proc/$(systemctl show -P MainPID $unit)/status"
	[ "$(systemctl show -P NRestarts $unit)" = 0 ] # no start failed
done
until grep -r throttlePercentage: /var/lib/kernel-gossip; do sleep 1; done

echo "The metrics are the kernel's."
systemctl freeze busy
throttled() { curl -fs http://127.0.0.1:9955/metrics | sed -n 's/^kernel_gossip_cpu_throttled_periods_total{.*busy.service.* //p'; }
until throttled | grep -x "$(sed -n 's/^nr_throttled //p' /sys/fs/cgroup/system.slice/busy.service/cpu.stat)"; do sleep 1; done

echo "A service that crashes starts again, and one that is restarted has its new flags."
systemctl kill --signal=SEGV kernel-gossip-exporter
until systemctl show -P NRestarts kernel-gossip-exporter | grep -x 1; do sleep 1; done
sed -i s/:9956/:8081/ /etc/default/kernel-gossip-{exporter,operator}
systemctl restart kernel-gossip-exporter kernel-gossip-operator
until curl -fs --fail-early http://127.0.0.1:9955/-/ready http://127.0.0.1:8081/-/ready; do sleep 1; done`

func TestSingleMachine(t *testing.T) {
	if os.Getenv("TYPED") == "" {
		t.Skip("make install-commands runs it")
	}
	serve(t)
	debian := boot(t)
	certificate, err := os.ReadFile("/run/cert.pem")
	require.NoError(t, err)
	debian.run(t, "echo '"+string(certificate)+"' >>/etc/ssl/certs/ca-certificates.crt")
	debian.each(t, singleMachine())
}

// boot starts the system that the script "debian" has built, and returns a shell on that system.
// Changes to the disk are discarded.
func boot(t *testing.T) shell {
	t.Helper()
	dir := os.Getenv("DEBIAN")
	console, err := os.Create("/run/console.log")
	require.NoError(t, err)
	machine, err := kernels.Machine{
		Arch: kernels.Arch(runtime.GOARCH), Kernel: filepath.Join(dir, "vmlinuz"), Initrd: filepath.Join(dir, "initrd.img"),
		CommandLine: "root=/dev/vda rw softlockup_panic=0", MemoryMiB: 1024, CPUs: 1, Accelerator: kernels.SingleThreaded,
		Devices: []string{
			"-drive", "file=" + filepath.Join(dir, "disk") + ",if=virtio,format=raw,snapshot=on",
			"-nic", "user,model=virtio-net-pci,hostfwd=tcp:127.0.0.1:22-:22",
		},
		Monitor: "/run/monitor", Silence: time.Hour, Timeout: time.Hour, Log: console, Line: func(string) {},
	}.Start(t.Context())
	require.NoError(t, err)
	t.Cleanup(func() {
		machine.Stop()
		if t.Failed() {
			said, err := os.ReadFile(console.Name())
			t.Logf("the console: %s %v", said, err)
		}
		assert.NoError(t, console.Close())
	})
	ssh := "ssh -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR -o ConnectTimeout=30 root@127.0.0.1"
	here().run(t, "until "+ssh+" true; do sleep 1; done", ssh+" systemctl is-system-running --wait")
	return strings.Fields(ssh)
}
