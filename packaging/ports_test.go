package packaging

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/cli"
)

// portHelpers are shell functions for the cases of TestPorts.
const portHelpers = `
dpkg() { command dpkg --no-triggers "$@"; } # Indexing the man pages is slow.
# listen PORT [ADDRESS] starts another program, which ends with the script.
listen() {
	read -r < <(perl -MIO::Socket::IP -e '$| = 1; $s = IO::Socket::IP->new(LocalPort => $ARGV[0], LocalHost => $ARGV[1], Listen => 1) or die $@; print "\n"; sleep' "$1" "${2-0.0.0.0}")
}
select_port() { echo "KERNEL_GOSSIP_OPERATOR_PORT=$1" >/etc/default/kernel-gossip; }
install_on_8080() { select_port 8080; dpkg -i new.deb >/dev/null; rm /etc/default/kernel-gossip; }
`

func TestPorts(t *testing.T) {
	requireOverlay(t)
	files := t.TempDir()
	require.NoError(t, os.Rename(debFor(t, "v1.0.0", runtime.GOARCH), filepath.Join(files, "new.deb")))

	for name, c := range map[string]struct {
		before       string
		operator     int
		exporterFlag string
		isUpgrade    bool
		says         string
	}{
		"without a setting":            {operator: 9956},
		"with a setting":               {before: "select_port 8080; listen 9956", operator: 8080},
		"with a quoted setting":        {before: `select_port '"9100"'`, operator: 9100},
		"with blanks":                  {before: "echo 'KERNEL_GOSSIP_OPERATOR_PORT = 9100' >/etc/default/kernel-gossip", operator: 9100},
		"with export":                  {before: "echo 'export KERNEL_GOSSIP_OPERATOR_PORT=9100' >/etc/default/kernel-gossip", operator: 9100},
		"beside an application":        {before: "listen 9956", operator: 9957, says: "Port 9956 is in use"},
		"beside an IPv6 application":   {before: "listen 9956 ::", operator: 9957, says: "Port 9956 is in use"},
		"with several ports in use":    {before: "listen 9956; listen 9957", operator: 9958, says: "Port 9956 is in use"},
		"with the selected one in use": {before: "select_port 8080; listen 8080", operator: 9956, says: "Port 8080 is in use"},
		"with the exporter's in use": {
			before: "listen 9955", operator: 9956, exporterFlag: "--web.listen-address=:9957 ", says: "The exporter listens on port 9957",
		},
		"after a corrected setting": {
			before: "select_port http; dpkg -i new.deb || select_port 9100", operator: 9100, says: "must be a port from 1024 to 65535",
		},
		"with prepared flags": {
			before: `echo 'ARGS="--web.listen-address=127.0.0.1:7000"' >/etc/default/kernel-gossip-operator`, operator: 7000,
		},

		// In an upgrade, the program that listens is the running operator.
		"an upgrade":                 {isUpgrade: true, before: "dpkg -i new.deb >/dev/null; listen 9956", operator: 9956},
		"an upgrade keeps port 8080": {isUpgrade: true, before: "install_on_8080; listen 8080", operator: 8080},
		"a reinstallation":           {isUpgrade: true, before: "install_on_8080; dpkg -r kernel-gossip", operator: 8080},
	} {
		t.Run(name, func(t *testing.T) {
			script := portHelpers + c.before + `
dpkg -i new.deb
grep -h ^ARGS /etc/default/kernel-gossip-*
dpkg --purge kernel-gossip
! ls /etc/default | grep kernel-gossip`
			cmd := exec.CommandContext(t.Context(), "unshare", "--mount", "--net", "--pid", "--kill-child", "bash", "-c", machine, "machine", files, script)
			out, err := cmd.CombinedOutput()
			require.NoError(t, err, string(out))

			assert.Contains(t, string(out), fmt.Sprintf(`ARGS="%s--whisper.url=http://127.0.0.1:%d"`, c.exporterFlag, c.operator))
			assert.Contains(t, string(out), fmt.Sprintf(`--web.listen-address=127.0.0.1:%d"`, c.operator))
			if !c.isUpgrade {
				assert.Contains(t, string(out), fmt.Sprintf("and the operator on port %d.", c.operator))
			}
			if c.says == "" {
				assert.NotRegexp(t, `(?m)^kernel-gossip: (Port|To)`, string(out))
			}
			assert.Contains(t, string(out), c.says)
		})
	}
}

func TestUnitsDoNotWaitForAPortThatIsInUse(t *testing.T) {
	for _, program := range []string{"exporter", "operator"} {
		unit, err := os.ReadFile("systemd/kernel-gossip-" + program + ".service")
		require.NoError(t, err)
		assert.Regexp(t, fmt.Sprintf(`(?m)^RestartPreventExitStatus=%d$`, cli.ExitPortInUse), string(unit))
	}
}
