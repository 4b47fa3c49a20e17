package owner

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestLimitCommand(t *testing.T) {
	id := "0123456789ab" + strings.Repeat("c", 52)
	const docker = "docker update --cpus=1.25 0123456789ab"
	const podman = "podman update --cpus=1.25 0123456789ab"

	for cgroup, want := range map[string]string{
		"/system.slice/web.service": "systemctl set-property web.service CPUQuota=125%",
		"/apps.slice":               "systemctl set-property apps.slice CPUQuota=125%",
		`/system.slice/system-openvpn\x2dserver.slice/openvpn-server@a.service`: "systemctl set-property openvpn-server@a.service CPUQuota=125%",
		"/system.slice/docker.service":                                          "systemctl set-property docker.service CPUQuota=125%",

		"/docker/" + id:                         docker,
		"/system.slice/docker-" + id + ".scope": docker,
		"/apps.slice/docker-" + id + ".scope":   docker,
		"/user.slice/user-1000.slice/user@1000.service/user.slice/docker-" + id + ".scope": docker,

		"/machine.slice/libpod-" + id + ".scope":                                           podman,
		"/machine.slice/machine-libpod_pod_" + id + ".slice/libpod-" + id + ".scope":       podman,
		"/user.slice/user-1000.slice/user@1000.service/user.slice/libpod-" + id + ".scope": podman,
		"/libpod_parent/libpod-" + id:                                                      podman,
		"/system.slice/web.service/libpod-payload-" + id:                                   podman,

		"/lxc.payload.shop/system.slice/docker-" + id + ".scope": "",
		"/docker/" + id + "/child":                               "",
		"/system.slice/$(reboot).service":                        "",
		"/system.slice/-H.service":                               "",
		"/sample":                                                "",
		"":                                                       "",
	} {
		assert.Equal(t, strings.TrimPrefix(want, podman), LimitCommand(cgroup, 1241), cgroup)
		assert.Equal(t, want == docker, strings.Contains(LimitHint(cgroup, 1241), "cpus: 1.25"), cgroup)
		assert.Equal(t, want == podman, strings.HasPrefix(LimitHint(cgroup, 1241), "Recreate the container with --cpus=1.25,"), cgroup)
		assert.Equal(t, want == podman, strings.HasSuffix(LimitHint(cgroup, 1241), "5.4 or newer, you can instead run `"+podman+"`."), cgroup)
		assert.Equal(t, want == docker, HighestLimit(cgroup, 4) == 4, cgroup)
	}
}
