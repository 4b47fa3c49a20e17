//go:build race

package operator

const (
	raceDetector = true
	// The alert storm is smaller under the race detector, which makes each read and write of the
	// store about twenty times slower. The full storm would take twelve minutes instead of half a
	// minute.
	stormContainers = 1_000
)
