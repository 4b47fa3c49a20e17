package cli

import (
	"fmt"
	"strings"

	"github.com/alecthomas/kingpin/v2"
)

// manPage renders a man page in roff. It contains no version or date, so that packages are reproducible.
func manPage(app *kingpin.ApplicationModel, summary string, groups []FlagGroup) string {
	var b strings.Builder
	fmt.Fprintf(&b, ".TH %s 1 \"\" kernel\\-gossip \"User Commands\"\n.nh\n.ad l\n", escapeRoff(strings.ToUpper(app.Name)))
	fmt.Fprintf(&b, ".SH NAME\n%s \\- %s\n", escapeRoff(app.Name), escapeRoff(summary))
	fmt.Fprintf(&b, ".SH SYNOPSIS\n\\fB%s\\fR [\\fIflags\\fR] [\\fIcommand\\fR]\n", escapeRoff(app.Name))
	fmt.Fprintf(&b, ".SH DESCRIPTION\n%s\n.SH COMMANDS\n", escapeRoff(app.Help))

	for _, c := range app.FlattenedCommands() {
		if !c.Hidden {
			fmt.Fprintf(&b, ".SS \"%s\"\n%s\n", escapeRoff(c.FullCommand), escapeRoff(c.Help))
			writeManFlags(&b, c.Flags)
		}
	}

	b.WriteString(".SH OPTIONS\n")
	for _, s := range groupFlags(app.Flags, groups) {
		fmt.Fprintf(&b, ".SS \"%s\"\n", escapeRoff(s.Title))
		writeManFlags(&b, s.Flags)
	}

	fmt.Fprintf(&b, ".SH \"SEE ALSO\"\n%s\n", escapeRoff(DocsURL+"README.md"))
	return b.String()
}

func writeManFlags(b *strings.Builder, flags []*kingpin.FlagModel) {
	for _, f := range flags {
		if f.Hidden {
			continue
		}

		name := "--" + f.Name + "=" + f.FormatPlaceHolder()
		if f.IsBoolFlag() {
			name = "--[no-]" + f.Name
		}
		if f.Short != 0 {
			name = fmt.Sprintf("-%c, %s", f.Short, name)
		}

		// \: allows a line break in a long list of default values.
		fmt.Fprintf(b, ".TP\n\\fB%s\\fR\n%s\n", strings.ReplaceAll(escapeRoff(name), ",", `,\:`), escapeRoff(f.HelpWithEnvar()))
	}
}

// escapeRoff escapes text, so that none of it is interpreted as a roff command or an escape sequence.
func escapeRoff(text string) string {
	// A URL may be longer than a line, so a break is allowed after each slash.
	escaper := strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, "`", `\(ga`, "/", `/\:`)
	lines := strings.Split(escaper.Replace(text), "\n")
	for i, line := range lines {
		switch {
		case line == "":
			lines[i] = ".PP" // a new paragraph
		case line[0] == '.':
			lines[i] = `\&` + line // A zero-width character keeps the dot from starting a command.
		}
	}

	return strings.Join(lines, "\n")
}
