package plugin

import (
	"cmp"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// parser sets the options from a command line without running the command.
type parser struct{ root *cobra.Command }

func newApp() (parser, *options) {
	o := &options{cluster: source.Cluster{Stderr: io.Discard}}
	return parser{o.rootCommand()}, o
}

// Parse returns the name of the selected command.
func (p parser) Parse(args []string) (string, error) {
	args, err := translateArgs(args)
	if err != nil {
		return "", err
	}
	c, args, err := p.root.Find(args)
	if err != nil {
		return "", err
	}
	if err := c.ParseFlags(args); err != nil {
		return "", err
	}
	if c == p.root {
		return "list", nil
	}
	return c.Name(), c.ValidateArgs(c.Flags().Args())
}

// runProgram runs the whole plugin. argv[0] is the name under which the plugin is started.
func runProgram(t *testing.T, argv ...string) (stdout, stderr string, code int) {
	t.Helper()
	var out, errOut strings.Builder
	code = execute(t.Context(), argv, &out, &errOut)
	return out.String(), errOut.String(), code
}

func TestHelpAndVersionGoToStdout(t *testing.T) {
	for line, want := range map[string]string{
		"--help":      "Examples:\n  # List",
		"-h":          "kubectl gossip [command]",
		"--help-long": "Available Commands:",
		"--help-man":  ".SH COMMANDS\n",
		"help show":   "kubectl gossip show TYPE/NAME",
		"why --help":  "--at string",
		"--version":   "kubectl-gossip, version",
		"version":     "kubectl-gossip, version",
	} {
		stdout, stderr, code := runProgram(t, strings.Fields("kubectl-gossip "+line)...)
		assert.Contains(t, stdout, want, line)
		assert.Empty(t, stderr, line)
		assert.Zero(t, code, line)
	}
	stdout, _, _ := runProgram(t, "kubectl-gossip", "patch", "--help")
	assert.NotContains(t, stdout, "--output")
}

func TestUsageErrors(t *testing.T) {
	for line, want := range map[string]string{
		"shw":          "Did you mean this?\n\tshow",
		"show":         "show needs a workload, such as deployment/web\nSee 'kubectl gossip show --help'",
		"-o xml":       "must be one of table, wide, json, yaml, markdown",
		"list x":       `unknown command "x"`,
		"--frobnicate": "unknown flag: --frobnicate",
		"@missing":     `"missing"`,
	} {
		stdout, stderr, code := runProgram(t, strings.Fields("kubectl-gossip "+line)...)
		assert.Contains(t, stderr, want, line)
		assert.Empty(t, stdout, line)
		assert.Equal(t, 1, code, line)
	}
}

// The examples in the help are valid command lines.
func TestExamplesParse(t *testing.T) {
	app, _ := newApp()
	examples := 0
	for _, c := range append(app.root.Commands(), app.root) {
		for line := range strings.Lines(c.Example) {
			line, _, _ = strings.Cut(line, " > ")
			if args, ok := strings.CutPrefix(strings.TrimSpace(line), "kubectl gossip"); ok {
				app, _ := newApp()
				_, err := app.Parse(strings.Fields(args))
				assert.NoError(t, err, line)
				examples++
			}
		}
	}
	assert.Greater(t, examples, 8)
}

func TestReleasedCommandLines(t *testing.T) {
	file := filepath.Join(t.TempDir(), "args")
	require.NoError(t, os.WriteFile(file, []byte("# a comment\n-A\n--output=json\n"), 0o600))
	type parsed struct {
		command, output, sort, workload string
		all                             bool
		length                          time.Duration
	}
	for line, want := range map[string]parsed{
		"":                                {command: "list"},
		"--sort cost -A":                  {command: "list", sort: "cost", all: true},
		"-Ao json":                        {command: "list", output: "json", all: true},
		"-Aowide list":                    {command: "list", output: "wide", all: true},
		"--no-all-namespaces":             {command: "list"},
		"@" + file:                        {command: "list", output: "json", all: true},
		"-n shop -ojson show deploy web":  {command: "show", output: "json", workload: "deploy web"},
		"-A patch deploy/web -o markdown": {command: "patch", output: "markdown", workload: "deploy/web", all: true},
		"show -- deploy/web":              {command: "show", workload: "deploy/web"},
		"why pod/web --for 1d":            {command: "why", workload: "pod/web", length: 24 * time.Hour},
		"--insecure-skip-tls-verify why pod/web --no-disable-compression --for=1.5m": {command: "why", workload: "pod/web", length: 90 * time.Second},
	} {
		app, o := newApp()
		command, err := app.Parse(strings.Fields(line))
		require.NoError(t, err, line)
		want.output, want.sort = cmp.Or(want.output, "table"), cmp.Or(want.sort, "harm")
		assert.Equal(t, want, parsed{command, o.output, o.sort, strings.Join(o.workload, " "), o.all, o.why.Length}, line)
	}
}

// splitKubeconfig sets KUBECONFIG to a list of three files. The first file defines the contexts,
// the second does not exist, and the third defines the cluster.
func splitKubeconfig(t *testing.T, server string) {
	t.Helper()
	dir := t.TempDir()
	contexts, clusters := filepath.Join(dir, "contexts"), filepath.Join(dir, "clusters")
	require.NoError(t, os.WriteFile(contexts, []byte(`{"apiVersion": "v1", "kind": "Config", "current-context": "eu",
		"contexts": [{"name": "eu", "context": {"cluster": "c", "namespace": "shop"}}, {"name": "us", "context": {"cluster": "c"}}]}`), 0o600))
	require.NoError(t, os.WriteFile(clusters, []byte(`{"apiVersion": "v1", "kind": "Config", "clusters": [{"name": "c", "cluster": {"server": "`+server+`"}}]}`), 0o600))
	t.Setenv("KUBECONFIG", strings.Join([]string{contexts, filepath.Join(dir, "missing"), clusters}, string(filepath.ListSeparator)))
}

func TestKubeconfigList(t *testing.T) {
	splitKubeconfig(t, "https://api.test")
	_, o := newApp()
	config, err := o.clientConfig().ClientConfig()
	require.NoError(t, err)
	assert.Equal(t, "https://api.test", config.Host)
	namespace, _, err := o.clientConfig().Namespace()
	require.NoError(t, err)
	assert.Equal(t, "shop", namespace)
}

func TestCompletionThroughKubectl(t *testing.T) {
	splitKubeconfig(t, "https://api.test")
	for line, want := range map[string]string{
		"sh":             "show\t",
		"-o ":            "table\nwide\njson\nyaml\nmarkdown\n:4\n",
		"list --sort ":   "harm\nthrottling\ncost\n:4\n",
		"--context ":     "eu\nus\n:4\n",
		"show d":         "deployment/\ndaemonset/\n:6\n",
		"show pod/web x": ":4\n",
	} {
		stdout, _, code := runProgram(t, strings.Split("bin/kubectl_complete-gossip "+line, " ")...)
		assert.True(t, strings.HasPrefix(stdout, want), "%q completes to %q", line, stdout)
		assert.Zero(t, code, line)
	}
}

func TestBashCompletionIsValid(t *testing.T) {
	if testing.Short() {
		t.Skip("needs bash")
	}
	for _, args := range [][]string{{"kubectl-gossip", "completion", "bash"}, {"kubectl-gossip", "--completion-script-bash"}} {
		script, _, _ := runProgram(t, args...)
		bash := exec.CommandContext(t.Context(), "bash")
		bash.Stdin = strings.NewReader(script + "\ncomplete -p kubectl-gossip\n")
		out, err := bash.CombinedOutput()
		require.NoError(t, err, "%s", out)
		assert.Contains(t, string(out), "-F __start_kubectl-gossip kubectl-gossip")
	}
}

func TestYAMLOutput(t *testing.T) {
	assert.Contains(t, printed(t, "show", "deploy/web", "-o", "yaml"), "\nsetCPULimitTo: 1200m\n")
	assert.Contains(t, printed(t, "-o", "yaml"), "\n  setCPULimitTo: 1200m\n")
}
