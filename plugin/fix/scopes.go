package fix

import (
	"regexp"
	"strings"
)

var (
	valueInTemplate = regexp.MustCompile(`\.Values\)?((?:\.\w+\)?)+)`)
	templateAction  = regexp.MustCompile(`(?s)\{\{-?\s*(\w*)(.*?)-?\}\}`)
	// relativeField matches a field that is relative to the template's dot, such as .resources.
	relativeField = regexp.MustCompile(`(?:^|[\s(])((?:\.\w+)+)`)
	// plainField matches a pipeline that consists of one field. The first capture group matches
	// only if the field is below .Values.
	plainField = regexp.MustCompile(`^\s*(\$?\.Values)?((?:\.\w+)+)\s*$`)
)

// valuesRead returns the keys of the values that a template reads, such as ".server.resources". It includes
// the keys that are relative to the value of a "with" action. The result is a guess, because the template
// is not executed.
func valuesRead(template string) []string {
	var keys []string
	for _, match := range valueInTemplate.FindAllStringSubmatch(template, -1) {
		keys = append(keys, strings.ReplaceAll(match[1], ")", ""))
	}

	dots := []string{""} // for each open action, the key that the dot refers to; "" if that key is unknown
	for _, action := range templateAction.FindAllStringSubmatch(template, -1) {
		keyword := action[1]
		pipeline := action[2]
		last := len(dots) - 1
		for _, field := range relativeField.FindAllStringSubmatch(pipeline, -1) {
			if dots[last] != "" {
				keys = append(keys, dots[last]+field[1])
			}
		}

		switch {
		case keyword == "if":
			dots = append(dots, dots[last])
		case keyword == "with":
			dots = append(dots, keyOf(pipeline, dots[last]))
		case keyword == "range", keyword == "define", keyword == "block":
			dots = append(dots, "")
		case keyword == "else" && last > 0:
			dots[last] = dots[last-1]
		case keyword == "end" && last > 0:
			dots = dots[:last]
		}
	}

	return keys
}

// keyOf returns the key that a template pipeline selects, or "" if that is unknown. The argument dot is the
// key of the enclosing "with" action. With the dot ".server", ".resources" yields ".server.resources".
func keyOf(pipeline, dot string) string {
	match := plainField.FindStringSubmatch(pipeline)
	if match == nil {
		return ""
	}

	startsAtValues := match[1] != ""
	field := match[2]
	switch {
	case startsAtValues:
		return field
	case dot != "":
		return dot + field
	}

	return ""
}
