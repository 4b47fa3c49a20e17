// Package scenario tests kernel-gossip on a cluster as its users see it. The scenarios create pods,
// run kubectl, and check the responses of the API server, Prometheus and Alertmanager. No scenario
// reads the programs' logs. Only "make e2e" starts the cluster.
package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// Commands returns the command lines in the code blocks below a heading of a page. If no heading is
// given, it reads the whole page. It removes comments and joins lines that end with a backslash.
func Commands(root, page, heading string) ([]string, error) {
	blocks, err := Blocks(root, page, heading, "") // A block with a language is YAML or a diagram.
	if err != nil {
		return nil, err
	}

	var lines []string
	for _, block := range blocks {
		for line := range strings.Lines(strings.ReplaceAll(block, "\\\n", "")) {
			command, _, _ := strings.Cut(line, "  #")
			if command = strings.TrimSpace(command); command != "" {
				lines = append(lines, command)
			}
		}
	}
	if len(lines) == 0 {
		return nil, fmt.Errorf("%s has no commands below %q", page, heading)
	}
	return lines, nil
}

// Blocks returns the code blocks of one language below a heading, or on the whole page if the heading is empty.
func Blocks(root, page, heading, language string) ([]string, error) {
	text, err := os.ReadFile(filepath.Join(root, page))
	if err != nil {
		return nil, err
	}

	section := string(text)
	if heading != "" {
		_, rest, found := strings.Cut(section, "\n## "+heading+"\n")
		if !found {
			return nil, fmt.Errorf("%s has no heading %q", page, heading)
		}
		section, _, _ = strings.Cut(rest, "\n## ")
	}

	var blocks []string
	for _, block := range regexp.MustCompile("(?sm)^```([a-z]*)\n(.*?)^```$").FindAllStringSubmatch(section, -1) {
		if block[1] == language {
			blocks = append(blocks, block[2])
		}
	}
	return blocks, nil
}
