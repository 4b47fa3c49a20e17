package view

import "regexp"

var containerID = regexp.MustCompile(`\b([0-9a-f]{12})[0-9a-f]{52}\b`)

// ShortName shortens container IDs in a cgroup's path to the usual 12 digits.
func ShortName(path string) string { return containerID.ReplaceAllString(path, "$1") }
