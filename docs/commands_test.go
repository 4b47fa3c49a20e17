package docs

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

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

// TestOnlyTheExporter compares the guide's samples with a running exporter.
func TestTheReadmesSamplesAreFromTheGuide(t *testing.T) {
	pages := files(t, ".md")
	sample := regexp.MustCompile(`(?m)^(kernel_gossip_.*)$`)

	shown := captured(sample, pages["README.md"])
	require.NotEmpty(t, shown)
	assert.Subset(t, captured(sample, pages["docs/machine.md"]), shown)
}

// The tests of the installation run only the first page's copy of a command.
func TestTheReadmeInstallsLikeTheGuide(t *testing.T) {
	pages := files(t, ".md")
	_, section, _ := strings.Cut(pages["README.md"], "\n## Install\n")
	section, _, _ = strings.Cut(section, "\n## ")

	shown := commandsToTest(section)
	require.NotEmpty(t, shown)
	assert.Subset(t, commandsToTest(pages["docs/install.md"]), shown)
}

func TestExamplesUseTheChartsVersion(t *testing.T) {
	chart := files(t, "Chart.yaml")["deploy/chart/Chart.yaml"]
	want := captured(regexp.MustCompile(`(?m)^version: (\S+)`), chart)
	require.Len(t, want, 1)

	pinned := regexp.MustCompile(`(?:(?:exporter|operator):v|refs/tags/v|--version |release VERSION=v|targetRevision: |tag: )(\d+\.\d+\.\d+)`)
	pages := files(t, ".md")
	for _, page := range []string{"docs/install.md", "docs/production.md"} {
		assert.Equal(t, want, slices.Compact(captured(pinned, pages[page])), page)
	}
}
