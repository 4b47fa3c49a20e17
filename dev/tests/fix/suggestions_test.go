package fix

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

var (
	suggestedFlag = regexp.MustCompile(`(?m)(?:add (--shared)|use (--(?:limit|request) \w+)|^  (--release \S+)$)`)
	suggestedPath = regexp.MustCompile(`(?:pass the (?:path|directory)[\w ]*, such as|\n  \S+ deploys) ([\w/.-]*\w)`)
)

// followSuggestions runs each command that a message suggests. That command must find an edit, or
// suggest a further step that does.
func (b tools) followSuggestions(t *testing.T, dir, line, message string, stepsLeft int) {
	for _, next := range suggestedCommands(dir, line, message) {
		stdout, stderr, _ := b.run(t, dir, next)
		if stdout != "" {
			continue
		}

		leadsFurther := stepsLeft > 1 && len(suggestedCommands(dir, next, stderr)) > 0
		if assert.True(t, leadsFurther, "%s\n%s\n%s\n%s", line, message, next, stderr) {
			b.followSuggestions(t, dir, next, stderr, stepsLeft-1)
		}
	}
}

func suggestedCommands(dir, line, message string) []string {
	own, _, _ := strings.Cut(strings.TrimSpace(line), " -- ")

	var all []string
	for _, match := range suggestedFlag.FindAllStringSubmatch(message, -1) {
		flag := strings.Replace(strings.Join(match[1:], ""), " ", "=", 1)
		all = append(all, strings.Replace(line, own, own+" "+flag, 1))
	}
	if strings.Contains(message, "add --chart") {
		all = append(all, own+" --chart ./chart")
	}
	if strings.Contains(message, "remove --file") {
		all = append(all, regexp.MustCompile(`--file \S+`).ReplaceAllString(line, ""))
	}
	if match := suggestedPath.FindStringSubmatch(message); match != nil {
		all = append(all, withoutPath(dir, own)+" "+match[1])
	}
	return all
}

// withoutPath removes the argument PATH from a command.
func withoutPath(dir, line string) string {
	words := strings.Fields(line)
	for i := 1; i < len(words); i++ {
		_, err := os.Stat(filepath.Join(dir, words[i]))
		if err == nil && !slices.Contains([]string{"--chart", "--file", "-c", "-n"}, words[i-1]) {
			return strings.Join(slices.Delete(words, i, i+1), " ")
		}
	}
	return line
}
