package render

import (
	"fmt"
	"slices"
	"strings"
)

// command is a parsed command line of Helm or Kustomize. Parsing allows each path to be replaced
// with the path of the file's copy.
type command struct {
	program string
	// words are the subcommand and the positional arguments.
	words []string
	flags []flag
}

// flag is a command-line flag. Its name field holds the long form, except for an unknown short
// flag.
type flag struct {
	name, value string
	hasValue    bool
}

// parseCommand splits a command line. takesValue lists the flags whose value may be the next
// argument. The map translates short flags to their long names.
func parseCommand(args, takesValue []string, long map[string]string) (command, error) {
	c := command{program: args[0]}
	for i := 1; i < len(args); i++ {
		arg := args[i]
		isFlag := len(arg) >= 2 && arg[0] == '-'
		if !isFlag {
			c.words = append(c.words, arg)
			continue
		}

		var f flag
		if name, isShort := long[arg[:2]]; isShort {
			f = flag{name: name, value: strings.TrimPrefix(arg[2:], "="), hasValue: len(arg) > 2}
		} else {
			f.name, f.value, f.hasValue = strings.Cut(arg, "=")
		}

		if !f.hasValue && slices.Contains(takesValue, f.name) {
			i++
			if i == len(args) {
				return c, fmt.Errorf("the flag %s of %s needs a value", arg, c.program)
			}
			f.value = args[i]
			f.hasValue = true
		}
		if arg != "--" {
			c.flags = append(c.flags, f)
		}
	}
	return c, nil
}

// flagValues returns the values of all occurrences of a flag.
func (c command) flagValues(name string) []string {
	var all []string
	for _, f := range c.flags {
		if f.name == name {
			all = append(all, f.value)
		}
	}
	return all
}

// with returns the command with one more flag.
func (c command) with(name, value string) command {
	c.flags = append(slices.Clip(c.flags), flag{name: name, value: value, hasValue: true})
	return c
}

// withWord returns the command with one more positional argument.
func (c command) withWord(word string) command {
	c.words = append(slices.Clip(c.words), word)
	return c
}

// withFile returns the Helm command with the content of a file as the value of a key.
func (c command) withFile(key, path string) command {
	escaped := strings.NewReplacer(`\`, `\\`, ",", `\,`).Replace(path)
	return c.with("--set-file", key+"="+escaped)
}

// without returns the command without the named flags.
func (c command) without(names ...string) command {
	c.flags = slices.DeleteFunc(slices.Clone(c.flags), func(f flag) bool { return slices.Contains(names, f.name) })
	return c
}

// withOnly returns the command with the named flags, and drops all other flags.
func (c command) withOnly(names ...string) command {
	c.flags = slices.DeleteFunc(slices.Clone(c.flags), func(f flag) bool { return !slices.Contains(names, f.name) })
	return c
}

func (c command) args() []string {
	args := slices.Clone(c.words)
	for _, f := range c.flags {
		if f.hasValue {
			args = append(args, f.name+"="+f.value)
		} else {
			args = append(args, f.name)
		}
	}
	return args
}
