// Package app implements the command kernel-gossip-exporter: its flags and subcommands.
package app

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
	cmdline, _ := os.ReadFile(processOne) // if the file is unreadable, no flags are inherited
	command, err := cli.Parse(app, withRunning(os.Args[1:], string(cmdline)))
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
	if err = opts.validate(); err == nil {
		switch command {
		case "run":
			err = run(ctx, opts)
		case "top":
			err = opts.showTop(ctx, os.Stdout)
		case "doctor":
			err = doctor.Run(ctx, opts.doctor(), opts.doctorJSON, os.Stdout)
		}
	}
	stop()
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %s\n", app.Name, printable.Text(err.Error()))
		os.Exit(exitCode(err))
	}
}

// exitCode returns the exit code for an error, as documented in the help of doctor.
func exitCode(err error) int {
	if errors.Is(err, doctor.ErrChecksFailed) {
		return 2
	}
	return 1
}
