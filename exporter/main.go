// Package exporter is the command kernel-gossip-exporter: its flags, its wiring and its server.
package exporter

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/alecthomas/kingpin/v2"
	"github.com/prometheus/common/promslog"

	"github.com/kernel-gossip/kernel-gossip/exporter/doctor"
	"github.com/kernel-gossip/kernel-gossip/internal/cli"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// Main runs the command and exits if it fails.
func Main() {
	cli.SetVersion()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)

	app, opts := newApp()
	cmdline, _ := os.ReadFile(pid1Cmdline) // if the file is unreadable, no flags are inherited
	command, err := cli.Parse(app, inheritRunningFlags(os.Args[1:], string(cmdline)))
	if err != nil {
		kingpin.Fatalf("%s. See %s --help.", err, app.Name)
	}

	if command != "run" && !opts.levelSet {
		// The other subcommands print their own output, so they log only errors.
		if err := opts.logging.Level.Set("error"); err != nil {
			kingpin.Fatalf("%s", err)
		}
	}

	opts.log = promslog.New(&opts.logging)
	err = runCommand(ctx, command, opts)
	stop()
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %s\n", app.Name, printable.Text(err.Error()))
		os.Exit(exitCode(err))
	}
}

func runCommand(ctx context.Context, command string, opts *options) error {
	if err := opts.validate(); err != nil {
		return err
	}

	switch command {
	case "run":
		return runExporter(ctx, opts)
	case "top":
		return opts.showTop(ctx, os.Stdout)
	case "doctor":
		return doctor.Run(ctx, opts.doctorConfig(), opts.doctorJSON, os.Stdout)
	}
	return nil
}

// exitCode returns the exit code for an error, as documented in the help of doctor.
func exitCode(err error) int {
	if errors.Is(err, doctor.ErrChecksFailed) {
		return 2
	}
	return cli.ExitCode(err)
}
