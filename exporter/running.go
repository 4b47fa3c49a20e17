package exporter

import (
	"path/filepath"
	"strings"

	"github.com/alecthomas/kingpin/v2"
)

// pid1Cmdline is the file that holds the command line of the container's first process.
const pid1Cmdline = "/proc/1/cmdline"

// inheritRunningFlags lets "kubectl exec ... doctor" and "top" use the configuration of the running exporter.
// It prepends the flags in cmdline, the content of /proc/1/cmdline, unless args already sets them. For the
// subcommand "run", or if cmdline belongs to another program, it returns args unchanged.
func inheritRunningFlags(args []string, cmdline string) []string {
	running := strings.Split(strings.TrimSuffix(cmdline, "\x00"), "\x00")
	if filepath.Base(running[0]) != programName {
		return args
	}

	app, _ := newApp()
	given, err := app.ParseContext(args)
	if err != nil || given.SelectedCommand == nil || given.SelectedCommand.FullCommand() == "run" {
		return args // the caller parses args again and reports any error
	}

	inherited, err := app.ParseContext(running[1:])
	if err != nil {
		return args
	}

	isGiven := map[string]bool{}
	for _, e := range given.Elements {
		if flag, ok := e.Clause.(*kingpin.FlagClause); ok {
			isGiven[flag.Model().Name] = true
		}
	}

	var merged []string
	for _, e := range inherited.Elements {
		flag, ok := e.Clause.(*kingpin.FlagClause)
		if !ok || e.Value == nil {
			continue
		}

		model := flag.Model()
		// Log flags are not inherited, because the other subcommands log only errors by default.
		isGlobal := app.GetFlag(model.Name) != nil
		if isGiven[model.Name] || !isGlobal || strings.HasPrefix(model.Name, "log.") {
			continue
		}

		switch {
		case !model.IsBoolFlag():
			merged = append(merged, "--"+model.Name+"="+*e.Value)
		case *e.Value == "false":
			merged = append(merged, "--no-"+model.Name)
		default:
			merged = append(merged, "--"+model.Name)
		}
	}

	return append(merged, args...)
}
