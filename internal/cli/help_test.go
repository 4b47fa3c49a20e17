package cli

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func help(args ...string) string {
	var out bytes.Buffer
	_, _ = Parse(application().UsageWriter(&out), args)
	return out.String()
}

func TestCommandHelpShowsOnlyItsFlags(t *testing.T) {
	out := help("look", "--help")
	assert.Contains(t, out, "usage: program look [<flags>]\n\nLook at it.\n\nFlags:\n  --rows=ROWS  How many.\n")
	assert.NotContains(t, out, "--share")
}

func TestHelpGroupsFlags(t *testing.T) {
	out := help("--help")
	assert.Regexp(t, `(?s)Commands:.*look.*\nFlags:\n.*--share.*\nTiming flags:\n  --wait=1s  A duration.\n`, out)
	assert.NotContains(t, out, "Unused flags")
}

func TestComplete(t *testing.T) {
	app := application()
	app.Flag("probe", "").Bool()
	app.Flag("mode", "").Enum("auto", "on", "off")
	app.GetCommand("look").Flag("output", "").Short('o').Enum("table", "json")
	for line, want := range map[string]string{
		"":                 "run look",
		"l":                "look",
		"--probe l":        "look",
		"--mode on l":      "look",
		"--mode = on l":    "look",
		"--w":              "--wait",
		"--r":              "",
		"look --r":         "--rows",
		"look --s":         "--share",
		"--no-p":           "--no-probe",
		"--mode ":          "auto on off",
		"--mode =":         "auto on off",
		"--mode = o":       "on off",
		"--mode=o":         "--mode=on --mode=off",
		"look -o ":         "table json",
		"look --output j":  "json",
		"--wait ":          "",
		"--completion-scr": "",
	} {
		assert.Equal(t, want, strings.Join(completeLastWord(app, strings.Split(line, " ")), " "), "%q", line)
	}
}

func TestManPage(t *testing.T) {
	app := application()
	app.Flag("path", ".hidden files match '\\.*'.").Short('p').Envar("FILES").String()
	page := manPage(app.Model(), "do something", nil)
	for _, want := range []string{
		".TH PROGRAM 1 \"\" kernel\\-gossip \"User Commands\"\n",
		".SH NAME\nprogram \\- do something\n",
		".SS \"look\"\nLook at it.\n.TP\n\\fB\\-\\-rows=ROWS\\fR\nHow many.\n",
		"\\fB\\-p,\\: \\-\\-path=PATH\\fR\n\\&.hidden files match \\(aq\\e.*\\(aq. ($FILES)\n",
	} {
		assert.Contains(t, page, want)
	}
	assert.NotContains(t, page, "go version")
	assert.NotContains(t, page, "completion")
}
