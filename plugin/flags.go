package plugin

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/xhit/go-str2duration/v2"
)

// choiceFlag is a flag with a fixed list of values.
type choiceFlag struct {
	value   *string
	allowed []string
}

// choice returns a flag whose default is the first allowed value.
func choice(value *string, allowed ...string) *choiceFlag {
	*value = allowed[0]
	return &choiceFlag{value, allowed}
}

func (c *choiceFlag) String() string { return *c.value }
func (*choiceFlag) Type() string     { return "string" }

func (c *choiceFlag) Set(value string) error {
	if !slices.Contains(c.allowed, value) {
		return fmt.Errorf("must be one of %s", strings.Join(c.allowed, ", "))
	}
	*c.value = value
	return nil
}

// durationFlag is a duration that also accepts days and weeks.
type durationFlag time.Duration

func (*durationFlag) Type() string { return "duration" }

func (d *durationFlag) String() string {
	if *d == 0 {
		return "0" // pflag omits this default from the help
	}
	return time.Duration(*d).String()
}

func (d *durationFlag) Set(value string) error {
	parsed, err := str2duration.ParseDuration(value)
	*d = durationFlag(parsed)
	return err
}

// translateArgs rewrites syntax that cobra does not support: @FILE, --no-FLAG, and the flags for
// help and completion. The plugin accepts this syntax because the exporter and the operator accept
// it.
func translateArgs(args []string) ([]string, error) {
	aliases := map[string][]string{
		"--no-all-namespaces":           {"--all-namespaces=false"},
		"--no-insecure-skip-tls-verify": {"--insecure-skip-tls-verify=false"},
		"--no-disable-compression":      {"--disable-compression=false"},
		"--help-long":                   {"--help"},
		"--help-man":                    {"man"},
		"--completion-script-bash":      {"completion", "bash"},
		"--completion-script-zsh":       {"completion", "zsh"},
	}

	translated := []string{} // cobra reads os.Args if it is given nil
	for i, arg := range args {
		if arg == "--" {
			return append(translated, args[i:]...), nil
		}

		words := []string{arg}
		if file, ok := strings.CutPrefix(arg, "@"); ok {
			var err error
			words, err = kingpin.ExpandArgsFromFile(file)
			if err != nil {
				return nil, err
			}
		}

		for _, word := range words {
			switch {
			case aliases[word] != nil:
				translated = append(translated, aliases[word]...)
			case word == "-Ao" || word == "-An" || word == "-As": // cobra would mistake the flag's value for a subcommand
				translated = append(translated, "-A", "-"+word[2:])
			default:
				translated = append(translated, word)
			}
		}
	}

	return translated, nil
}
