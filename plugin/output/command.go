package output

import (
	"encoding/json"
	"regexp"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// Selection holds the flags with which the user selected the cluster. The printer adds them to every command,
// because the operator can't know them.
type Selection struct {
	// Kubectl are the flags for kubectl's own subcommands, and Plugin are the flags for kubectl gossip.
	Kubectl, Plugin []string
}

// AddTo adds the flags to a kubectl command. It returns any other command unchanged.
func (s Selection) AddTo(command string) string {
	var flags []string
	switch {
	case strings.HasPrefix(command, "kubectl gossip "):
		flags = s.Plugin
	case strings.HasPrefix(command, "kubectl "):
		flags = s.Kubectl
	}
	if len(flags) == 0 {
		return command
	}

	// The words after -- belong to another program, such as helm template.
	own, _, _ := strings.Cut(command, " -- ")
	return own + " " + printable.Command(flags...) + command[len(own):]
}

var inlineCommand = regexp.MustCompile("`kubectl [^`]*`")

// AddToText adds the flags to each command in backticks.
func (s Selection) AddToText(text string) string {
	return inlineCommand.ReplaceAllStringFunc(text, func(code string) string {
		return printable.Code(s.AddTo(strings.Trim(code, "`")))
	})
}

// jsonString matches a string in indented JSON, together with the name of its field if that is a command.
var jsonString = regexp.MustCompile(`("(?:command|sourceCommand)": )?("(?:[^"\\]|\\.)*")`)

// addToJSON adds the flags to the commands in indented JSON. Working on the encoded form reaches every nested
// recommendation, and keeps the order of the fields.
func (s Selection) addToJSON(document string) string {
	if len(s.Plugin) == 0 {
		return document
	}

	return jsonString.ReplaceAllStringFunc(document, func(match string) string {
		if !strings.Contains(match, "kubectl ") {
			return match
		}

		parts := jsonString.FindStringSubmatch(match)
		commandField, literal := parts[1], parts[2]
		var text string
		_ = json.Unmarshal([]byte(literal), &text) // The literal comes from the encoder.

		if commandField != "" {
			text = s.AddTo(text)
		} else {
			text = s.AddToText(text)
		}

		encoded, _ := json.Marshal(text) // Encoding a string can't fail.
		return commandField + string(encoded)
	})
}

// Command returns the command line that runs a subcommand of kubectl gossip on a workload.
func (s Selection) Command(subcommand string, w *source.Workload) string {
	return s.AddTo(commandFor(subcommand, w))
}

// commandFor is like Selection.Command, but for a fact, which gets the flags when it is formatted. It names
// the container if the subcommand might otherwise choose another container, or refuse to choose.
func commandFor(subcommand string, w *source.Workload) string {
	words := []string{"kubectl", "gossip", subcommand, w.Ref(), "-n", w.Namespace}
	isAmbiguous := subcommand == "patch" && len(w.OtherContainers) > 0
	if w.Selected || isAmbiguous {
		words = append(words, "-c", w.ContainerName())
	}
	return printable.Command(words...)
}
