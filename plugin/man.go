package plugin

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// manCommand implements --help-man. It avoids cobra's man page generator, which would add a
// Markdown renderer to the module's dependencies.
func manCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "man",
		Hidden: true,
		RunE: func(c *cobra.Command, _ []string) error {
			_, err := io.WriteString(c.OutOrStdout(), manPage(c.Root()))
			return err
		},
	}
}

func manPage(root *cobra.Command) string {
	var b strings.Builder
	// In roff, \& keeps a line that begins with a dot from being read as a command.
	escape := func(s string) string {
		return `\&` + strings.NewReplacer(`\`, `\e`, "-", `\-`, "\n", "\n"+`\&`).Replace(s)
	}

	writeFlags := func(set *pflag.FlagSet) {
		set.VisitAll(func(f *pflag.Flag) {
			if !f.Hidden {
				fmt.Fprintf(&b, ".TP\n.B %s\n%s\n", escape("--"+f.Name), escape(f.Usage))
			}
		})
	}

	fmt.Fprintf(&b, ".TH %s 1\n.SH NAME\n%[1]s\n.SH DESCRIPTION\n%s\n.SH OPTIONS\n", root.Name(), escape(root.Long))
	writeFlags(root.PersistentFlags())
	b.WriteString(".SH COMMANDS\n")
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() {
			fmt.Fprintf(&b, ".SS %s\n%s\n", escape(c.Use), escape(cmp.Or(c.Long, c.Short)))
			writeFlags(c.LocalFlags())
		}
	}

	return b.String()
}
