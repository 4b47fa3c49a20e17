package cli

import (
	"slices"
	"strings"

	"github.com/alecthomas/kingpin/v2"
)

// completeFlag is the first argument when a completion script calls the program.
const completeFlag = "--completion-bash"

// bashScript is the completion script for bash. The placeholder %[1]s stands for the program's
// name. Without a match, bash completes file names.
const bashScript = `_%[1]s() {
    mapfile -t COMPREPLY < <("${COMP_WORDS[0]}" ` + completeFlag + ` "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
}
complete -F _%[1]s -o default %[1]s
`

// completeLastWord returns the completions of the last word. It replaces kingpin's completion, which omits
// --no-NAME flags and the values after --NAME=. If there is a default command, kingpin also omits
// the commands.
func completeLastWord(app *kingpin.Application, words []string) []string {
	if len(words) == 0 {
		words = []string{""}
	}

	before := words[:len(words)-1]
	typed := words[len(words)-1]
	// bash passes --NAME=VALUE as three words.
	if typed == "=" {
		typed = ""
	} else if len(before) > 0 && before[len(before)-1] == "=" {
		before = before[:len(before)-1]
	}

	flags := app.Model().Flags
	var command *kingpin.CmdClause
	for _, word := range before {
		command = app.GetCommand(word)
		if command != nil {
			flags = append(flags, command.Model().Flags...)
			break
		}
	}

	// flagValues returns the allowed values of a flag. It also reports whether the word is a flag that
	// takes a value.
	flagValues := func(word string) ([]string, bool) {
		i := slices.IndexFunc(flags, func(f *kingpin.FlagModel) bool {
			isShortForm := f.Short != 0 && word == "-"+string(f.Short)
			return word == "--"+f.Name || isShortForm
		})
		if i < 0 || flags[i].IsBoolFlag() {
			return nil, false
		}
		choices, found, _ := app.FlagCompletion(flags[i].Name, "")
		if !found && command != nil {
			choices, _, _ = command.FlagCompletion(flags[i].Name, "")
		}
		return choices, true
	}

	if len(before) > 0 {
		if choices, ok := flagValues(before[len(before)-1]); ok {
			return withPrefix(choices, typed)
		}
	}

	var candidates []string
	switch name, _, hasValue := strings.Cut(typed, "="); {
	case hasValue: // zsh passes --NAME=VALUE as one word
		choices, _ := flagValues(name)
		for _, choice := range choices {
			candidates = append(candidates, name+"="+choice)
		}
	case strings.HasPrefix(typed, "-") || command != nil:
		// The --no-NAME forms are offered only after the user has typed --n.
		candidates = flagNames(flags, strings.HasPrefix(typed, "--n"))
	default:
		for _, c := range app.Model().Commands {
			if !c.Hidden {
				candidates = append(candidates, c.Name)
			}
		}
	}

	return withPrefix(candidates, typed)
}

func flagNames(flags []*kingpin.FlagModel, includeNegated bool) (names []string) {
	for _, f := range flags {
		if f.Hidden {
			continue
		}
		names = append(names, "--"+f.Name)
		if includeNegated && f.IsBoolFlag() {
			names = append(names, "--no-"+f.Name)
		}
	}

	return names
}

func withPrefix(words []string, prefix string) []string {
	return slices.DeleteFunc(slices.Clone(words), func(word string) bool { return !strings.HasPrefix(word, prefix) })
}
