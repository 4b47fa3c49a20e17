package manifest

import (
	"encoding/base64"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// IsMemory reports whether a path leads to a memory limit or request.
func IsMemory(path string) bool {
	return strings.HasSuffix(path, "limits.memory") || strings.HasSuffix(path, "requests.memory")
}

// decodeField decodes a Secret's data and any binaryData from base64. Other text is returned unchanged.
func (o *Object) decodeField(path, text string) string {
	isSecretData := o.Kind == "Secret" && strings.HasPrefix(path, "data.")
	if isSecretData || strings.HasPrefix(path, "binaryData.") {
		if plain, err := base64.StdEncoding.DecodeString(text); err == nil {
			return string(plain)
		}
	}
	return text
}

// lostSettings returns the settings that the first text has and the second text lacks. The settings
// of YAML and JSON are their keys. The settings of other formats are their words.
func lostSettings(before, after string) []string {
	oldTree := yamledit.Structure(before)
	newTree := yamledit.Structure(after)
	if oldTree != nil && newTree != nil && len(oldTree.Content) > 0 {
		return lostKeys(oldTree, newTree)
	}

	// A single value, such as a checksum, may be replaced without counting as lost.
	isSingleValue := !strings.ContainsAny(before, " \t\n,;=&") && !strings.HasPrefix(before, "-")
	if isSingleValue && after != "" {
		return nil
	}
	return missingFrom(wordsWithoutNumbers(after), wordsWithoutNumbers(before))
}

// lostKeys returns the paths that only the first tree has, and the settings that its values have
// lost. A changed memory limit or request counts as lost too.
func lostKeys(before, after *yaml.Node) []string {
	var lost []string
	newFields := flattenFields(after, false)
	for path, oldText := range flattenFields(before, false) {
		newText, remains := newFields[path]
		switch {
		case remains && newText == oldText:
			continue
		case !remains, IsMemory(path):
			lost = append(lost, path)
		default:
			for _, inner := range lostSettings(oldText, newText) {
				lost = append(lost, path+" "+inner)
			}
		}
	}
	return lost
}

var (
	comment = regexp.MustCompile(`(?m)^\s*#.*`)
	word    = regexp.MustCompile(`[\pL\pN_.]+`)
	hash    = regexp.MustCompile(`^([0-9a-f]{8,}|[bcdfghkmt24-9]{10})$`) // a checksum, or a suffix from Kustomize
)

// wordsWithoutNumbers returns the words of a text without their numbers, because a number may follow from the CPU
// limit. For example, Xmx6g becomes Xmx, and 200m becomes the empty word.
func wordsWithoutNumbers(text string) []string {
	const shortestName = 3 // A shorter prefix of a number is probably the start of a random string.
	all := word.FindAllString(comment.ReplaceAllString(text, ""), -1)
	for i, w := range all {
		switch digit := strings.IndexAny(w, "0123456789"); {
		case hash.MatchString(w), digit >= 0 && digit < shortestName:
			all[i] = ""
		case digit >= 0:
			all[i] = w[:digit]
		}
	}
	return all
}

// missingFrom returns the wanted items that are not among the present items. Repeated items count
// separately.
func missingFrom(present, wanted []string) []string {
	count := map[string]int{}
	for _, item := range present {
		count[item]++
	}
	var missing []string
	for _, item := range wanted {
		count[item]--
		if count[item] < 0 {
			missing = append(missing, item)
		}
	}
	return missing
}
