package plugin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/kernel-gossip/kernel-gossip/internal/cli"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// Main runs the command line of this process, and exits.
func Main() {
	cli.SetVersion()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := execute(ctx, os.Args, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// execute runs a command line, which starts with the program's name, and returns the exit code.
func execute(ctx context.Context, argv []string, stdout, stderr io.Writer) int {
	o := &options{cluster: source.Cluster{Stderr: stderr}}
	root := o.rootCommand()
	root.SetOut(stdout)
	root.SetErr(stderr)

	var err error
	args := argv[1:]
	if strings.HasPrefix(filepath.Base(argv[0]), completionProgram) {
		args = append([]string{cobra.ShellCompRequestCmd}, args...)
	} else {
		args, err = translateArgs(args)
	}

	if err == nil {
		root.SetArgs(args)
		err = root.ExecuteContext(ctx)
	}
	if err != nil && ctx.Err() != nil {
		err = errors.New("interrupted")
	}
	if err != nil {
		fmt.Fprintln(stderr, "error:", printable.Text(err.Error()))
		return 1
	}

	return 0
}
