// Package cli contains the command-line code that the programs share.
package cli

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/alecthomas/kingpin/v2"
	"github.com/prometheus/common/version"
	"github.com/prometheus/exporter-toolkit/web"
	"go.yaml.in/yaml/v2"

	"github.com/kernel-gossip/kernel-gossip/internal/input"
)

// SetVersion sets version.Version to the module's version, which go install embeds in the program.
// A version that the linker has set takes precedence.
func SetVersion() {
	if info, ok := debug.ReadBuildInfo(); ok && version.Version == "" {
		version.Version = info.Main.Version
	}
}

// Parse is like app.Parse, but its errors include the name of the invalid flag. If a completion
// script has called the program, Parse prints the completions and exits.
func Parse(app *kingpin.Application, args []string) (command string, err error) {
	if len(args) > 0 && args[0] == completeFlag {
		var lines strings.Builder
		for _, word := range completeLastWord(app, args[1:]) {
			lines.WriteString(word + "\n")
		}
		printAndExit(lines.String())
	}

	command, err = app.Parse(args)
	if err == nil {
		return command, checkFileSizes(app)
	}

	context, syntaxErr := app.ParseContext(args)
	if syntaxErr != nil {
		return "", err
	}

	// Set each flag again, to find the flag that causes the same error.
	for _, e := range context.Elements {
		flag, ok := e.Clause.(*kingpin.FlagClause)
		if !ok || e.Value == nil {
			continue
		}
		if flagErr := flag.Model().Value.Set(*e.Value); flagErr != nil && flagErr.Error() == err.Error() {
			return "", fmt.Errorf("--%s=%s: %w", flag.Model().Name, *e.Value, err)
		}
	}

	return "", err
}

// checkFileSizes checks the files that libraries would read without a limit.
func checkFileSizes(app *kingpin.Application) error {
	model := app.Model()
	flags := model.Flags
	for _, command := range model.Commands {
		flags = append(flags, command.Flags...)
	}

	for _, flag := range flags {
		isReadByLibrary := strings.HasSuffix(flag.Name, "ca-file") || flag.Name == "web.config.file" || flag.Name == "kubeconfig"
		if !isReadByLibrary {
			continue
		}
		if err := input.CheckFile(flag.String()); err != nil {
			return fmt.Errorf("--%s: %w", flag.Name, err)
		}
	}

	return nil
}

// CheckWeb validates the file given by --web.config.file.
func CheckWeb(flags *web.FlagConfig) error {
	path := *flags.WebConfigFile
	err := web.Validate(path)
	if err == nil {
		return nil
	}
	if user := userWithPlainPassword(path); user != "" {
		err = fmt.Errorf("basic_auth_users: the password of %q is not a bcrypt hash; create one with htpasswd -nB %s", user, user)
	}

	var pathErr *os.PathError
	if errors.As(err, &pathErr) && pathErr.Path == path {
		err = pathErr.Err // The message below already has the path.
	}

	return fmt.Errorf("--web.config.file=%s: %w", path, err)
}

// userWithPlainPassword returns the first user whose password is not a bcrypt hash.
func userWithPlainPassword(path string) string {
	content, err := input.ReadFile(path)
	if err != nil {
		return ""
	}

	var file struct {
		Users map[string]string `yaml:"basic_auth_users"`
	}

	if yaml.Unmarshal(content, &file) != nil {
		return ""
	}

	for _, user := range slices.Sorted(maps.Keys(file.Users)) {
		if !strings.HasPrefix(file.Users[user], "$2") { // Every bcrypt hash starts with $2.
			return user
		}
	}

	return ""
}
