package docs

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// testedCommands lists the commands in the README and the tutorial. Each entry gives the file and
// the test function that run those commands.
var testedCommands = []struct {
	file, function string
	commands       []string
}{
	{"dev/tests/install/source_test.go", "TestInstallFromSource", []string{
		"make try",
		"make try INSTALL_ONLY=1",
		"make try REGISTRY=registry.example/team",
		"make try-clean",
		"make install-plugin",
		`export PATH="$PATH:$(go env GOPATH)/bin"`,
	}},
	{"dev/tests/install/install_test.go", "TestCommands", []string{
		"helm install kernel-gossip ./deploy/chart -n kernel-gossip --create-namespace " +
			"  -f deploy/chart/values-recommended.yaml --set image.registry=REGISTRY,image.tag=v0.0.1",
	}},
	// The make target only builds and starts the demo program. These two tests run that program.
	{"dev/demo/demo_test.go", "TestLiveDemo", []string{"make demo"}},
	{"dev/demo/demo_test.go", "TestReplay", []string{"make demo REPLAY=1"}},
	{"dev/tests/readme/exporter_linux_test.go", "TestOnlyTheExporter", []string{
		"make run-exporter",
		"make run-sample",
		"curl -s localhost:9955/metrics | grep ^kernel_gossip",
	}},
	{".ci/run", "", []string{"make test"}},
	{"dev/tests/scenario/estimate_test.go", "testWithoutInstallation", []string{"kubectl gossip -A"}},
	{"dev/tests/scenario/tutorial_test.go", "testTutorial", []string{
		"kubectl gossip -n kernel-gossip-try",
		"kubectl gossip show deployment/sample -n kernel-gossip-try",
		"kubectl logs deployment/sample -n kernel-gossip-try -c client --tail=3",
	}},
}

// inlineCommand matches a command within a sentence. It skips link texts, because a link only
// refers to a command.
var inlineCommand = regexp.MustCompile("[^[]`((?:make|kubectl|helm|go|git|sudo) [^`\n]+)`")

// commandsToTest returns the commands in a page's code blocks and sentences.
func commandsToTest(page string) []string {
	page = strings.ReplaceAll(page, "\\\n", "") // A backslash continues a command on the next line.
	all := slices.Concat(commands(page), captured(inlineCommand, fence.ReplaceAllString(page, "")))
	return slices.DeleteFunc(all, func(command string) bool { return command == "" })
}

func TestCommandsToTest(t *testing.T) {
	page := "Run `make a`, not [`make b`](b.md).\n```\nkubectl c  # why\nhelm d \\\n--e\n```\n```text\noutput\n```\n"
	assert.Equal(t, []string{"kubectl c", "helm d --e", "make a"}, commandsToTest(page))
}

func TestEachCommandOfReadmeAndTutorialIsTested(t *testing.T) {
	shown := map[string]bool{}
	for _, page := range []string{"README.md", "docs/tutorial.md"} {
		text, err := os.ReadFile(filepath.Join(root, page))
		require.NoError(t, err)
		for _, command := range commandsToTest(string(text)) {
			shown[command] = true
		}
	}
	for _, test := range testedCommands {
		code, err := os.ReadFile(filepath.Join(root, test.file))
		require.NoError(t, err)
		assert.True(t, test.function == "" || strings.Contains(string(code), "\nfunc "+test.function+"("), "%s has no function %s", test.file, test.function)
		for _, command := range test.commands {
			assert.True(t, shown[command], "testedCommands lists %q, but neither page shows it", command)
			delete(shown, command)
		}
	}
	assert.Empty(t, slices.Sorted(maps.Keys(shown)), "run these commands in a test and add them to testedCommands")
}

func TestOnlyTheInstallationGuideNeedsARelease(t *testing.T) {
	for page, text := range files(t, ".md") {
		if page == "docs/install.md" {
			continue
		}
		for _, command := range commandsToTest(text) {
			assert.NotRegexp(t, `github.com/kernel-gossip/kernel-gossip|ghcr.io/kernel-gossip`, command, page)
		}
	}
}

func TestEachHelmInstallationUsesTheRecommendedValues(t *testing.T) {
	checked := 0
	for page, text := range files(t, ".md") {
		for _, command := range commandsToTest(text) {
			if strings.HasPrefix(command, "helm install kernel-gossip ") {
				assert.Regexp(t, ` -f \S+/values-recommended\.yaml`, command, page)
				checked++
			}
		}
	}
	assert.Positive(t, checked)
}

func TestExamplesUseTheChartsVersion(t *testing.T) {
	chart := files(t, "Chart.yaml")["deploy/chart/Chart.yaml"]
	want := captured(regexp.MustCompile(`(?m)^version: (\S+)`), chart)
	require.Len(t, want, 1)

	pinned := regexp.MustCompile(`(?:(?:exporter|operator):v|refs/tags/v|--version |targetRevision: |tag: )(\d+\.\d+\.\d+)`)
	pages := files(t, ".md")
	for _, page := range []string{"docs/install.md", "docs/production.md"} {
		assert.Equal(t, want, slices.Compact(captured(pinned, pages[page])), page)
	}
}
