package machine

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

const harmful = "KernelGossipCPULimitHarmful"

// server is a workload whose CPU limit delays its requests.
type server struct {
	name    string
	start   string // a script that prints the cgroup with the limit
	command string // how the printed command begins
	cgroup  string
}

func (m *machine) startServers(t *testing.T) []server {
	t.Helper()
	servers := []server{{
		name: "service",
		start: `printf '[Service]\nExecStart=%s 8001 30\nCPUQuota=10%%\n' "$serve" >/etc/systemd/system/web.service
			systemctl start web
			echo /system.slice/web.service`,
		command: "systemctl set-property web.service ",
	}, {
		name: "Docker", // Its requests need the whole machine.
		start: `docker run -d --name=web --network=host --cpus=0.3 $files test $serve 8002 150 >&2
			cgroup_of "$(docker inspect -f '{{.State.Pid}}' web)"`,
		command: "docker update --cpus=1.00 ",
	}, {
		name: "Podman",
		start: `podman run -d --name=web --network=host --cpus=0.1 $files test $serve 8003 30 >&2
			cgroup_of "$(podman inspect -f '{{.State.Pid}}' web)"`,
		command: "podman update ",
	}, {
		name:    "quadlet with CPUQuota",
		start:   "quadlet outer 8004 '' CPUQuota=10%; echo /system.slice/outer.service",
		command: "systemctl set-property outer.service ",
	}, {
		name: "quadlet with --cpus",
		start: `quadlet inner 8005 PodmanArgs=--cpus=0.1 ''
			cgroup_of "$(podman inspect -f '{{.State.Pid}}' systemd-inner)"`,
		command: "podman update ",
	}}

	for i := range servers {
		servers[i].cgroup = m.run(t, servers[i].start)
	}
	m.run(t, `systemd-run --unit=healthy --property=CPUQuota=50% $serve 8006 5
		systemd-run --unit=client python3 -S /srv/testdata/client.py {8001..8006}`)

	return servers
}

type alert struct {
	State       string
	Labels      struct{ Alertname, Namespace, Workload string }
	Annotations struct{ Summary, Description string }
}

// readWarnings returns the firing alerts about harmful limits. No alert may be about Kubernetes or about kernel-gossip.
func (m *machine) readWarnings(t *testing.T) []alert {
	t.Helper()
	var response struct{ Data struct{ Alerts []alert } }
	require.NoError(t, json.Unmarshal([]byte(m.run(t, "curl -fsS http://127.0.0.1:9090/api/v1/alerts")), &response))

	firing := slices.DeleteFunc(response.Data.Alerts, func(a alert) bool { return a.State != "firing" })
	for _, a := range firing {
		require.NotEmpty(t, a.Labels.Workload, "%+v", a)
		require.NotRegexp(t, aboutKubernetes, fmt.Sprint(a.Annotations))
	}

	return slices.DeleteFunc(firing, func(a alert) bool { return a.Labels.Alertname != harmful })
}

// awaitCommands returns the command of each server's warning, or "" if it has only the limit. The rules need up to 15 minutes of harm.
func (m *machine) awaitCommands(t *testing.T, servers []server) map[string]string {
	t.Helper()
	deadline := time.Now().Add(25 * time.Minute)
	commands := map[string]string{}

	for len(commands) < len(servers) {
		time.Sleep(15 * time.Second)
		warnings := m.readWarnings(t)
		require.True(t, time.Now().Before(deadline), "some warnings or commands are missing: %+v", warnings)

		for _, a := range warnings {
			i := slices.IndexFunc(servers, func(s server) bool { return strings.HasPrefix(a.Labels.Workload, s.cgroup) })
			require.GreaterOrEqual(t, i, 0, "a false warning: %+v", a)

			if _, isKnown := commands[servers[i].name]; !isKnown && strings.Contains(a.Annotations.Description, "Set a CPU limit") {
				t.Log(a.Annotations.Description)
				_, command, _ := strings.Cut(a.Annotations.Description, ", run: ")
				commands[servers[i].name] = strings.TrimSpace(command)
			}
		}
	}

	return commands
}

var podmanAdvice = regexp.MustCompile("Recreate the container with --cpus=.* Podman 5.4 or newer, you can instead run `(.*?)`")

// podmanCommandIn returns the command that a text offers for Podman 5.4 or newer, or "". Debian 13 has that version.
func podmanCommandIn(text string) string {
	if match := podmanAdvice.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ""
}

func (m *machine) testWarnings(t *testing.T, servers []server) {
	commands := m.awaitCommands(t, servers)
	m.run(t, "retry grep 'Throttling delayed .* systemctl set-property web.service' messages")

	findings := readStored[v1alpha1.KernelWhisper](t, m, "kernelwhispers")
	for _, k := range findings {
		assert.NotRegexp(t, aboutKubernetes, fmt.Sprint(k.Spec.Insights, k.Status.Recommendations))
	}

	for _, page := range []string{"9956/whispers/", "9955/container?container=/system.slice/web.service"} {
		text := m.run(t, "curl -fsS 'http://127.0.0.1:"+page+"' | sed 's/<footer>.*//; s/<[^>]*>/ /g'")
		assert.Contains(t, text, "web.service")
		assert.NotRegexp(t, aboutKubernetes, text)
	}

	for _, s := range servers {
		t.Run(s.name, func(t *testing.T) {
			i := slices.IndexFunc(findings, func(k v1alpha1.KernelWhisper) bool {
				return k.Spec.CgroupPath == s.cgroup && k.Spec.SignalType == event.TypeCPUThrottle
			})
			require.GreaterOrEqual(t, i, 0, "there is no finding")
			require.NotEmpty(t, findings[i].Status.Recommendations)

			r := findings[i].Status.Recommendations[0]
			m.applyLimit(t, s, cmp.Or(r.Command, podmanCommandIn(r.Reason)))

			if strings.HasPrefix(s.command, "podman") { // Only a finding has room for the caveat about older versions.
				assert.Empty(t, commands[s.name])
				return
			}
			m.applyLimit(t, s, commands[s.name])
		})
	}

	m.checkThrottlingHasEnded(t, servers)
	m.run(t, "systemctl stop client")
}

// applyLimit runs a printed command, and compares the kernel's quota with the command's value.
func (m *machine) applyLimit(t *testing.T, s server, command string) {
	t.Helper()
	require.True(t, strings.HasPrefix(command, s.command), command)

	value := regexp.MustCompile(`=([0-9.]+)(%?)`)
	match := value.FindStringSubmatch(command)
	cores, err := strconv.ParseFloat(match[1], 64)
	require.NoError(t, err)

	lowLimit := "=0.1"
	if match[2] == "%" {
		cores /= 100
		lowLimit = "=10%"
	}

	// An earlier command may have set the same value.
	require.Equal(t, 10000, m.readNumber(t, value.ReplaceAllLiteralString(command, lowLimit)+" >&2; lowest_quota "+s.cgroup))

	quota := m.readNumber(t, command+" >&2; lowest_quota "+s.cgroup)
	t.Logf("%s: the quota is %d µs", command, quota)
	assert.InDelta(t, math.Round(cores*100000), quota, 1)
}

func (m *machine) checkThrottlingHasEnded(t *testing.T, servers []server) {
	t.Helper()
	count := func(counter string) (all []int) {
		for _, s := range servers {
			all = append(all, m.readNumber(t, "cpu_stat "+s.cgroup+" "+counter))
		}
		return all
	}

	time.Sleep(5 * time.Second) // Requests from before the change end.
	periodsBefore := count("nr_periods")
	throttledBefore := count("nr_throttled")
	time.Sleep(time.Minute)
	periodsAfter := count("nr_periods")
	throttledAfter := count("nr_throttled")

	for i, s := range servers {
		periods := periodsAfter[i] - periodsBefore[i]
		throttled := throttledAfter[i] - throttledBefore[i]
		t.Logf("%s: %d of %d periods were throttled before the command, and %d of %d after it", s.name, throttledBefore[i], periodsBefore[i], throttled, periods)

		assert.Greater(t, periods, 100, s.name)
		assert.LessOrEqual(t, float64(throttled), limit.Budget*float64(periods), s.name)
	}
}

func (m *machine) readNumber(t *testing.T, script string) int {
	t.Helper()
	n, err := strconv.Atoi(m.run(t, script))
	require.NoError(t, err)
	return n
}
