// Package install runs the commands of README.md and the installation page exactly as written. The
// commands run on a throwaway copy of this machine. The test serves stand-ins for GitHub and the
// registries. Run it with `make install-commands`.
package install

import (
	"context"
	"io"
	"log"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/apiserver"
	"github.com/kernel-gossip/kernel-gossip/dev/tests/scenario"
)

const root = "../../.."

// step identifies a documented command by its prefix.
type step struct {
	before  string // a script that prepares for the command
	command string
	after   string // a script that succeeds if the command did its work
}

// helpers defines shell functions for the scripts. The variable RELEASE has the chart's version.
const helpers = `set -euo pipefail
# images REGISTRY VERSION [COUNT] checks that both workloads use these images, and the registry has them for two or COUNT architectures.
images() {
	for program in exporter operator; do
		image=$1/kernel-gossip-$program:$2
		kubectl get daemonsets,deployments -A -o jsonpath='{.items[*].spec.template.spec.containers[*].image}' | grep -wF "$image" &&
			[ "$(skopeo inspect --raw "docker://$image" | grep -o '"architecture":"a[a-z0-9]*64"' | wc -l)" = "${3-2}" ] || return 1
	done
}
monitored() { kubectl -n kernel-gossip-node get podmonitor kernel-gossip-exporter && kubectl -n kernel-gossip get prometheusrule kernel-gossip-alerts; }
gone() { ! kubectl get "$@" 2>/dev/null; }
# docker prompts for the name and the password, so it needs a terminal.
docker() { printf 'somebody\nsecret\n' | script --quiet --return --command "docker $*" /dev/null; }
# The cluster has no node, so the workloads are reported as ready while Helm waits for them.
helm() {
	if [[ " $* " == *" --wait "* ]]; then while sleep 1; do report_ready || true; done >/dev/null 2>&1 & fi
	command helm "$@"
}
report_ready() {
	kubectl get daemonsets,deployments -A --no-headers -o custom-columns=:kind,:metadata.namespace,:metadata.name,:metadata.generation,:spec.replicas |
		while read -r kind namespace name generation n; do
			status="desiredNumberScheduled: 1, currentNumberScheduled: 1, updatedNumberScheduled: 1, numberAvailable: 1, numberReady: 1"
			[ "$kind" = DaemonSet ] || status="replicas: $n, updatedReplicas: $n, readyReplicas: $n, availableReplicas: $n,
				conditions: [{type: Available, status: 'True'}, {type: Progressing, status: 'True', reason: NewReplicaSetAvailable}]"
			kubectl patch "$kind" "$name" -n "$namespace" --subresource=status --type=merge -p "status: {observedGeneration: $generation, $(echo $status)}"
		done
}
trap 'jobs -p | xargs -r kill || true' EXIT
`

// findings is a script that creates a finding about the Deployment "web", which the documentation uses as its example.
const findings = `kubectl create -f dev/tests/install/testdata/finding.yaml
kubectl replace --subresource=status -f dev/tests/install/testdata/finding.yaml`

// checkManifests is a script that checks the images and the profile of the manifests, and uninstalls.
const checkManifests = `manifests=https://github.com/kernel-gossip/kernel-gossip/releases/latest/download/kernel-gossip.yaml
images ghcr.io/kernel-gossip v$RELEASE
kubectl -n kernel-gossip-node get daemonset/kernel-gossip-exporter -o yaml | grep -e --profile=production
kubectl delete --ignore-not-found -l app.kubernetes.io/name -f $manifests
gone -n kernel-gossip deployment kernel-gossip-operator
kubectl get namespace kernel-gossip kernel-gossip-node
kubectl delete --ignore-not-found -f $manifests`

func steps() []step {
	uninstall := []step{
		{"", "helm uninstall", "gone -n kernel-gossip deployment kernel-gossip-operator && kubectl get crd kernelwhispers.kernel-gossip.dev"},
		{"", "kubectl delete crd", `[ -z "$(kubectl get crd -o name | grep kernel-gossip)" ] && kubectl delete namespace kernel-gossip kernel-gossip-node`},
	}
	return slices.Concat(
		[]step{
			{"", "make images VERSION=v0.0.1", "ls bin/images/kernel-gossip-{exporter,operator}/index.json"},
			{"", "docker login REGISTRY", "grep registry.example ~/.docker/config.json"},
			{"", "go -C dev run ./release/cmd/publish -dir", "skopeo list-tags docker://registry.example/kernel-gossip-operator | grep v0.0.1"},
			{"", "helm install kernel-gossip ./deploy/chart", "images registry.example v0.0.1 1 && monitored"},
			{"", "helm upgrade kernel-gossip ./deploy/chart", "kubectl -n kernel-gossip get deployment kernel-gossip-operator -o yaml | grep -F registry.example/kernel-gossip-operator:v0.0.2"},
		}, uninstall, []step{
			{"", "kubectl kustomize", "images registry.example v0.0.1 1 && kubectl delete -k deploy/manifests"},
			{"", "make release VERSION=v", ""},
			{"", "go -C dev run ./release/cmd/publish -registry", "helm show chart oci://registry.example/charts/kernel-gossip --version $RELEASE"},
			{"make release VERSION=v0.0.1 && bin/publish -dir bin/release/images", "helm install kernel-gossip oci://ghcr.io", "images ghcr.io/kernel-gossip v0.0.1 && monitored"},
			{"", "kubectl apply -f deploy/busy-loop.yaml", "kubectl get deployment busy-loop"},
			{"", "kubectl get findings -A", ""},
			{"", "kubectl get workloadlimits,findings -A", ""},
			{"bin/publish -dir /run/release/images", "helm upgrade kernel-gossip oci://ghcr.io", "images ghcr.io/kernel-gossip v$RELEASE"},
			{"", "helm rollback", "images ghcr.io/kernel-gossip v0.0.1"},
		}, uninstall, []step{
			{"", "--set-json", "images ghcr.io/kernel-gossip v$RELEASE && kubectl -n kernel-gossip get networkpolicy -o yaml | grep 'kubernetes.io/metadata.name: monitoring'"},
		}, uninstall, []step{
			{"", "kubectl apply -f https://github.com", checkManifests},
			{"", "skopeo copy --all docker://ghcr.io/kernel-gossip/kernel-gossip-exporter", ""},
			{"", "skopeo copy --all docker://ghcr.io/kernel-gossip/kernel-gossip-operator", ""},
			{"", "helm pull", "ls kernel-gossip/Chart.yaml"},
			{"", "helm install kernel-gossip ./kernel-gossip", "images registry.example v$RELEASE && monitored"},

			{"", "kubectl krew install", ""},
			{`mkdir -p "$(go env GOPATH)/bin"`, "ln -sf", `PATH=$PATH:$(go env GOPATH)/bin kubectl __complete gossip sh | grep show`},
			{"kubectl create deployment web --image=app", "kubectl annotate deployment web", "kubectl get deployment web -o yaml | grep 'throttle-budget: 0.1%'"},
			{"kubectl create cronjob backup --image=app --schedule=@daily", "kubectl annotate cronjob backup", "kubectl get cronjob backup -o yaml | grep 'throttle-budget: \"off\"'"},
			{findings, "kubectl gossip -A", ""},
			{"", "kubectl get workloadlimits -A", ""},
			{"", "kubectl gossip show", ""},
			{"", "kubectl gossip patch", "kubectl patch deployment web --patch-file cpu-limit.yaml && kubectl get deployment web -o yaml | grep 'cpu: 1100m'"},

			{"", "curl -fLO", ""},
			{"curl -fLO https://github.com/kernel-gossip/kernel-gossip/releases/latest/download/checksums.txt", "sha256sum --check", ""},
			{"", "sudo apt install ./kernel-gossip", "dpkg-query -W kernel-gossip | grep -F $RELEASE && dpkg --purge kernel-gossip"},
			{"rm -f bin/*.deb", "make deb", ""},
			{"", "sudo apt install ./bin/kernel-gossip_*.deb", "dpkg-query -W kernel-gossip"},
			{
				"curl -fL https://github.com/kernel-gossip/kernel-gossip/releases/latest/download/kernel-gossip_linux_amd64.tar.gz | tar -xz",
				"sudo ./kernel-gossip-exporter", "until curl -fs --fail-early http://127.0.0.1:9955/-/ready http://127.0.0.1:9956/-/ready; do sleep 1; done; ls -d whispers",
			},
			{"", "sed -i -E", "grep -F '.Labels.NAME' rules/*.rules.yml && ! grep -F '.Labels.cluster' rules/*.rules.yml"},
		},
	)
}

// elsewhere returns the commands that this test can't run, each with the reason.
func elsewhere() map[string]string {
	const cluster, signed = "make e2e runs it, in a cluster with nodes", "only the workflow of a real release signs, because signatures go to public logs"
	const source = "TestInstallFromSource runs it"
	const systemd = "make test-machine runs it"
	const readme = "TestOnlyTheExporter runs it"
	return map[string]string{
		"kubectl -n kernel-gossip-node exec":    cluster,
		"kubectl -n kernel-gossip-node rollout": cluster,
		"kubectl gossip why":                    cluster,
		"go install github.com/":                source,
		"make install-plugin":                   source,
		"export PATH=":                          source,
		"make demo":                             "the tests of dev/demo run it",
		"make run-exporter":                     readme,
		"make run-sample":                       readme,
		"curl -s localhost:9955":                readme,
		"docker compose":                        systemd,
		"sudo kernel-gossip-exporter":           systemd,
		"systemctl status":                      systemd,
		"sudo apt install prometheus":           systemd,
		"sudo systemctl restart":                systemd,
		"amtool":                                systemd,
		"sudo apt purge":                        systemd,
		"make try":                              source,
		"make test":                             ".ci/run runs it",
		"cosign verify":                         signed,
		"gh attestation verify":                 signed,
	}
}

// commands returns the commands in the code blocks of the pages. It joins a background command with
// the command after it.
func commands(t *testing.T) []string {
	t.Helper()
	var all []string
	for _, page := range []string{"README.md", "docs/install.md", "docs/machine.md", "docs/kubectl-gossip.md", "docs/findings.md", "docs/recommended-limit.md"} {
		lines, err := scenario.Commands(root, page, "")
		require.NoError(t, err)
		for _, line := range lines {
			if last := len(all) - 1; last >= 0 && strings.HasSuffix(all[last], " &") {
				all[last] += "\n" + line
			} else {
				all = append(all, line)
			}
		}
	}
	return all
}

// Every command in the pages needs either a step, or an entry in elsewhere() that says why it can't
// run.
func TestEachCommandHasItsStep(t *testing.T) {
	lines := commands(t)
	known := elsewhere()
	for _, s := range steps() {
		known[s.command] = ""
	}
	rest := slices.Clone(lines)
	for command := range known {
		find(t, lines, command)
		rest = slices.DeleteFunc(rest, func(line string) bool { return strings.HasPrefix(line, command) })
	}
	assert.Empty(t, rest, "these commands are in neither steps nor elsewhere")
}

// `go install` rejects a module whose go.mod has replace or exclude directives.
func TestGoInstallIsPossible(t *testing.T) {
	module, err := os.ReadFile(filepath.Join(root, "go.mod"))
	require.NoError(t, err)
	assert.NotRegexp(t, `(?m)^\s*(replace|exclude)\b`, string(module))
}

// find returns the first documented command that has the given prefix.
func find(t *testing.T, lines []string, command string) string {
	t.Helper()
	i := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, command) })
	require.GreaterOrEqual(t, i, 0, "no page has a command that begins with %q", command)
	return lines[i]
}

// serve runs stand-ins for the registries and for GitHub. The GitHub stand-in serves a release and
// krew's index.
func serve(t *testing.T) {
	t.Helper()
	quiet := registry.Logger(log.New(io.Discard, "", 0))
	private := registry.New(quiet)
	const repository = "github.com/kernel-gossip/kernel-gossip/releases/"
	download := "download/v" + os.Getenv("RELEASE") + "/"
	mux := http.NewServeMux()
	mux.Handle("ghcr.io/", registry.New(quiet))
	mux.HandleFunc("registry.example/", func(w http.ResponseWriter, r *http.Request) {
		if name, password, _ := r.BasicAuth(); name != "somebody" || password != "secret" {
			w.Header().Set("WWW-Authenticate", `Basic realm="registry.example"`)
			http.Error(w, "log in", http.StatusUnauthorized)
			return
		}
		private.ServeHTTP(w, r)
	})
	mux.HandleFunc(repository+"latest/download/{file}", func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "https://"+repository+download+r.PathValue("file"), http.StatusFound)
	})
	mux.HandleFunc(repository+download+"{file}", func(w http.ResponseWriter, r *http.Request) {
		http.ServeFile(w, r, filepath.Join("/run/release/files", r.PathValue("file")))
	})
	const index = "/kubernetes-sigs/krew-index.git/"
	mux.Handle("github.com"+index, http.StripPrefix(index, http.FileServer(http.Dir("/run/index/.git"))))
	// Use HTTP/1. The registry reads one upload at a time. On a shared HTTP/2 connection, the
	// waiting uploads would fill the flow-control window and block the active upload.
	var http1 http.Protocols
	http1.SetHTTP1(true)
	server := &http.Server{Addr: "127.0.0.1:443", Handler: mux, ReadHeaderTimeout: time.Minute, Protocols: &http1}
	t.Cleanup(func() { assert.NoError(t, server.Close()) })
	go func() {
		assert.ErrorIs(t, server.ListenAndServeTLS("/run/cert.pem", "/run/key.pem"), http.ErrServerClosed)
	}()
}

// run runs scripts one after the other, and returns their output. The working directory is the repository.
func run(t *testing.T, scripts ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", "-c", helpers+strings.Join(scripts, "\n"))
	cmd.Dir, cmd.WaitDelay = root, 10*time.Second
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return string(out)
}

func TestCommands(t *testing.T) {
	if os.Getenv("TYPED") == "" {
		t.Skip("make install-commands runs it")
	}
	serve(t)
	s, err := apiserver.Start(t.Context(), apiserver.Options{CRDs: []string{os.Getenv("CRDS")}})
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, s.Stop()) })
	t.Setenv("KUBECONFIG", s.Kubeconfig())
	manager := exec.CommandContext(t.Context(), "kube-controller-manager", "--kubeconfig="+s.Kubeconfig(), "--controllers=namespace-controller", "--leader-elect=false")
	require.NoError(t, manager.Start())
	t.Cleanup(func() { _ = manager.Wait() }) // The process is killed when the test's context ends.

	runSteps(t, steps())
}

// runSteps runs the command of each step.
func runSteps(t *testing.T, steps []step) {
	t.Helper()
	lines := commands(t)
	install := find(t, lines, "helm install kernel-gossip oci://ghcr.io")
	replace := strings.NewReplacer("REGISTRY", "registry.example", "_amd64", "_"+runtime.GOARCH).Replace
	for _, step := range steps {
		line := find(t, lines, step.command)
		if strings.HasPrefix(line, "--") {
			line = install + " " + line
		}
		line = replace(line)
		ok := t.Run(line, func(t *testing.T) {
			if step.before != "" {
				run(t, replace(step.before))
			}
			if strings.Contains(line, " &\n") {
				line += " &" // Run the last command in the background too.
			}
			t.Logf("$ %s\n%s", line, run(t, line, step.after))
		})
		require.True(t, ok)
	}
}
