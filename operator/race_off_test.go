//go:build !race

package operator

const (
	raceDetector    = false
	stormContainers = 10_000
)
