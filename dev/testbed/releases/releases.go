// Package releases has the commits from which the tests upgrade.
package releases

// The commits of the oldest and the latest release.
const (
	Oldest = "3c5cdba"
	Latest = "e7185f16"
)
