// Package docs checks the repository's Markdown files. Their link targets and their commands must
// exist.
package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
)

const root = ".."

// files returns the contents of all files whose names have the given suffix. The keys are paths
// relative to the repository's root.
func files(t *testing.T, suffix string) map[string]string {
	t.Helper()
	out := map[string]string{}
	require.NoError(t, fs.WalkDir(os.DirFS(root), ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && slices.Contains([]string{".git", "bin", ".cache", "testdata", "node_modules"}, d.Name()):
			return fs.SkipDir
		case d.IsDir() || !strings.HasSuffix(path, suffix):
			return nil
		}
		text, err := os.ReadFile(filepath.Join(root, path))
		out[path] = string(text)
		return err
	}))
	require.NotEmpty(t, out)
	return out
}

// captured returns the first group of each match.
func captured(re *regexp.Regexp, text string) (out []string) {
	for _, m := range re.FindAllStringSubmatch(text, -1) {
		out = append(out, m[1])
	}
	return out
}

var (
	fence     = regexp.MustCompile("(?ms)^ *```([a-z]*)\n(.*?)^ *```$")
	codeSpan  = regexp.MustCompile("`[^`\n]*`")
	inline    = regexp.MustCompile(`\]\(([^)\s]+)(?:\s+"[^"]*")?\)`)
	reference = regexp.MustCompile(`(?m)^ *\[[^\]]+\]: *(\S+)`)
	image     = regexp.MustCompile(`<img[^>]*\ssrc="([^"]+)"`)
	heading   = regexp.MustCompile(`(?m)^#{1,6} +(.+?) *#*$`)
	numbered  = regexp.MustCompile(`\[(\d+)\]`)
)

// links returns the link targets in a page, ignoring code.
func links(text string) []string {
	text = codeSpan.ReplaceAllString(fence.ReplaceAllString(text, ""), "")
	return slices.Concat(captured(inline, text), captured(reference, text), captured(image, text))
}

// anchors returns the URL fragments that GitHub generates from a page's headings. GitHub converts a
// heading to lowercase, replaces spaces with hyphens, and keeps only letters, digits, hyphens and
// underscores. Duplicate fragments get a number.
func anchors(text string) map[string]bool {
	out := map[string]bool{}
	for _, m := range heading.FindAllStringSubmatch(fence.ReplaceAllString(text, ""), -1) {
		title := inline.ReplaceAllString(m[1], "]")
		slug := strings.Map(func(r rune) rune {
			switch {
			case unicode.IsLetter(r), unicode.IsDigit(r), r == '-', r == '_':
				return unicode.ToLower(r)
			case r == ' ':
				return '-'
			}
			return -1
		}, title)
		name := slug
		for n := 1; out[name]; n++ {
			name = slug + "-" + string(rune('0'+n))
		}
		out[name] = true
	}
	return out
}

func TestAnchors(t *testing.T) {
	text := "# A `b` & c's\n## What [x](y.md) does\n## Twice\n## Twice\n```\n# no heading\n```\n"
	assert.Equal(t, map[string]bool{"a-b--cs": true, "what-x-does": true, "twice": true, "twice-1": true}, anchors(text))
	assert.ElementsMatch(t, []string{"a.md#b", "c.png", "d"},
		links("[a](a.md#b) `[no](x)` <img width=1 src=\"c.png\">\n\n[1]: d\n```\n[no](y)\n```\n"))
}

func TestInternalLinks(t *testing.T) {
	all := files(t, ".md")
	checked := 0
	for page, text := range all {
		for _, link := range links(text) {
			if strings.Contains(link, "://") || strings.HasPrefix(link, "mailto:") {
				continue
			}
			checked++
			path, fragment, _ := strings.Cut(link, "#")
			target := page
			if path != "" {
				target = filepath.Join(filepath.Dir(page), path)
				_, err := os.Stat(filepath.Join(root, target))
				assert.NoError(t, err, "%s links to %s", page, link)
			}
			if fragment != "" && filepath.Ext(target) == ".md" {
				assert.True(t, anchors(all[target])[fragment], "%s links to %s, and %s has no such heading", page, link, target)
			}
		}
		plain := codeSpan.ReplaceAllString(fence.ReplaceAllString(text, ""), "")
		for _, m := range numbered.FindAllStringSubmatch(plain, -1) {
			if strings.HasPrefix(page, "docs/") {
				assert.Contains(t, plain, "\n["+m[1]+"]: ", "%s cites [%s] and does not name it", page, m[1])
			}
		}
	}
	assert.Greater(t, checked, 50, "the pages link to each other")
}

// commands returns the command lines in a page's code blocks.
func commands(text string) []string {
	var out []string
	for _, m := range fence.FindAllStringSubmatch(text, -1) {
		if m[1] != "" && m[1] != "sh" && m[1] != "bash" {
			continue
		}
		for line := range strings.Lines(m[2]) {
			line, _, _ = strings.Cut(strings.TrimSpace(line), " #")
			line = strings.TrimPrefix(strings.TrimPrefix(line, "$ "), "sudo ")
			out = append(out, strings.TrimSpace(strings.TrimSuffix(line, "&")))
		}
	}
	return out
}

// The commands in a page must use only make targets, flags and kubectl input files that exist.
func TestCommandsExist(t *testing.T) {
	all := files(t, ".md")
	targets := captured(regexp.MustCompile(`(?m)^([a-z0-9-]+):`), files(t, "Makefile")["Makefile"]+files(t, ".mk")["dev/bench.mk"])
	known := map[string][]string{}
	for _, program := range []string{"exporter", "operator"} {
		table, err := markdown.Section(all["docs/flags.md"], program+" flags") // generated from the program
		require.NoError(t, err)
		known[program] = append(captured(regexp.MustCompile("(?m)^\\| `([^`]+)` \\|"), table), "--help", "--version")
	}
	seen := map[string]int{}
	for page, text := range all {
		for _, command := range commands(text) {
			words := strings.Fields(command)
			if len(words) == 0 {
				continue
			}
			switch tool := filepath.Base(words[0]); tool {
			case "make":
				for _, target := range words[1:] {
					if !strings.Contains(target, "=") {
						assert.Contains(t, targets, target, "%s: %q", page, command)
						seen["make"]++
					}
				}
			case "kernel-gossip-exporter", "kernel-gossip-operator":
				checkFlags(t, page, command, known[strings.TrimPrefix(tool, "kernel-gossip-")], words[1:])
				seen[tool]++
			case "kubectl":
				if at := slices.Index(words, "--"); at > 0 {
					if strings.HasSuffix(words[at+1], "/kernel-gossip-exporter") {
						checkFlags(t, page, command, known["exporter"], words[at+2:])
						seen["kernel-gossip-exporter"]++
					}
					words = words[:at]
				}
				for i, w := range words[:len(words)-1] {
					if file := words[i+1]; (w == "-f" || w == "-k") && !strings.Contains(file, "://") && !regexp.MustCompile(`[A-Z-]{4}|^-`).MatchString(file) {
						_, err := os.Stat(filepath.Join(root, file))
						assert.NoError(t, err, "%s: %q", page, command)
						seen[tool]++
					}
				}
			}
		}
	}
	for _, tool := range []string{"make", "kernel-gossip-exporter", "kernel-gossip-operator", "kubectl"} {
		assert.Positive(t, seen[tool], "no page shows a command of %s: the test looks in the wrong place", tool)
	}
}

func checkFlags(t *testing.T, page, command string, known, words []string) {
	t.Helper()
	sub := ""
	for _, w := range words {
		name, _, _ := strings.Cut(w, "=")
		if !strings.HasPrefix(w, "-") {
			if sub == "" {
				sub = w + " "
			}
			continue
		}
		plain := "--" + strings.TrimPrefix(strings.TrimPrefix(name, "--"), "no-")
		assert.True(t, slices.Contains(known, name) || slices.Contains(known, plain) || slices.Contains(known, sub+name),
			"%s: %q: there is no flag %s", page, command, name)
	}
}

// Each BPF source file must declare both licenses. The GPL is needed because the kernel allows
// helpers marked gpl_only only in GPL-compatible programs (kernel/bpf/verifier.c).
func TestBPFLicences(t *testing.T) {
	for _, pattern := range []string{"bpf/*.bpf.c", "bpf/headers/*.h", "bpf/headers/*/*.h"} {
		files, err := filepath.Glob(filepath.Join(root, pattern))
		require.NoError(t, err)
		require.NotEmpty(t, files)
		for _, file := range files {
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			head, _, _ := strings.Cut(string(text), "#include")
			assert.Contains(t, head, "SPDX-License-Identifier: GPL-2.0 OR BSD-2-Clause", file)
		}
	}
	for _, file := range []string{"LICENSE", "bpf/LICENSE.GPL-2.0", "bpf/LICENSE.BSD-2-Clause"} {
		assert.FileExists(t, filepath.Join(root, file))
	}
}

// Every test that a page mentions must exist.
func TestNamedTestsExist(t *testing.T) {
	have := map[string]bool{}
	declared := regexp.MustCompile(`(?m)^func ((?:Test|Fuzz|Benchmark)[A-Za-z0-9_]+)\(`)
	for _, code := range files(t, "_test.go") {
		for _, name := range captured(declared, code) {
			have[name] = true
		}
	}
	named := regexp.MustCompile("`((?:Test|Fuzz|Benchmark)[A-Z][A-Za-z0-9_]+)`")
	checked := 0
	for page, text := range files(t, ".md") {
		for _, m := range named.FindAllStringSubmatch(text, -1) {
			checked++
			assert.True(t, have[m[1]], "%s names %s, which is no test", page, m[1])
		}
	}
	assert.Positive(t, checked)
}
