package cli

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"text/template"

	"github.com/alecthomas/kingpin/v2"
	"github.com/prometheus/common/version"
)

// DocsURL is the base URL of the manual. Help texts link to it, because an installed program has no docs directory.
const DocsURL = "https://github.com/kernel-gossip/kernel-gossip/blob/main/docs/"

// FlagGroup is a section of the help. It contains the flags whose names start with one of the prefixes.
type FlagGroup struct {
	Title    string
	Prefixes []string
}

// usage is a kingpin template. For a command, it shows only that command's flags.
const usage = `{{define "Arguments"}}{{if .FlagSummary}} {{.FlagSummary}}{{end}}{{end -}}
{{with .Context.SelectedCommand -}}
usage: {{$.App.Name}} {{.FullCommand}}{{template "Arguments" .}}

{{.Help|Wrap 0}}
{{if .Flags -}}
Flags:
{{.Flags|FlagsToTwoColumns|FormatTwoColumns}}
{{end -}}
The flags that {{$.App.Name}} --help lists also apply.
{{else -}}
usage: {{.App.Name}}{{template "Arguments" .App}} [<command>]

{{.App.Help|Wrap 0}}
Commands:
{{range .App.FlattenedCommands}}{{if not .Hidden}}  {{.FullCommand}}{{if .Default}}*{{end}}{{template "Arguments" .}}
{{.Help|Wrap 4}}
{{end}}{{end -}}
{{range .Context.Flags|Sections -}}
{{.Title}}:
{{.Flags|FlagsToTwoColumns|FormatTwoColumns}}
{{end -}}
Shell completion (for zsh, use --completion-script-zsh):
  source <({{.App.Name}} --completion-script-bash)

Documentation: ` + DocsURL + `README.md
{{end -}}
`

// SetUpHelp configures -h, --help, --help-man and --version, which all print to standard output. The
// summary is the one-line description in the NAME section of the man page.
func SetUpHelp(app *kingpin.Application, summary string, groups ...FlagGroup) {
	app.Version(version.Print(app.Name))
	app.HelpFlag.Short('h')
	app.UsageWriter(os.Stdout).UsageTemplate(usage).UsageFuncs(template.FuncMap{
		"Sections": func(flags []*kingpin.FlagModel) []section { return groupFlags(flags, groups) },
	})

	// This action runs before the actions of kingpin's hidden flags, and replaces their output.
	// Kingpin's own man page is unusable, because it puts the multi-line version into the title.
	app.PreAction(func(c *kingpin.ParseContext) error {
		for _, e := range c.Elements {
			switch e.Clause {
			case app.GetFlag("help-man"):
				printAndExit(manPage(app.Model(), summary, groups))
			case app.GetFlag("completion-script-bash"):
				printAndExit(fmt.Sprintf(bashScript, app.Name))
			}
		}

		return nil
	})
}

func printAndExit(text string) {
	fmt.Print(text)
	os.Exit(0)
}

type section struct {
	Title string
	Flags []*kingpin.FlagModel
}

// groupFlags sorts the visible flags into their groups. The first section has the flags that belong to no group.
func groupFlags(flags []*kingpin.FlagModel, groups []FlagGroup) []section {
	all := []section{{Title: "Flags"}}
	for _, g := range groups {
		all = append(all, section{Title: g.Title})
	}

	for _, f := range flags {
		if f.Hidden {
			continue
		}

		groupIndex := slices.IndexFunc(groups, func(g FlagGroup) bool {
			return slices.ContainsFunc(g.Prefixes, func(prefix string) bool { return strings.HasPrefix(f.Name, prefix) })
		})
		i := groupIndex + 1 // If no group matches, groupIndex is -1, which selects the first section.
		all[i].Flags = append(all[i].Flags, f)
	}

	return slices.DeleteFunc(all, func(s section) bool { return len(s.Flags) == 0 })
}

// DescribeVersion returns the version for a page's footer. Unlike version.Info, it omits what the build has not set.
func DescribeVersion() string {
	text := cmp.Or(version.Version, "development build")
	if revision := version.GetRevision(); revision != "unknown" {
		text += " (revision " + revision + ")"
	}
	return text
}
