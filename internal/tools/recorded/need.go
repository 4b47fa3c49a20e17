package recorded

import "github.com/stretchr/testify/assert"

// maxLimitSize is the highest multiple of the need that fits.
const maxLimitSize = 2.5

// SizeOf returns a recommended limit as a multiple of the need, or false if either is 0.
func (w Workload) SizeOf(cores float64) (float64, bool) {
	if cores == 0 || w.NeedCores == 0 {
		return 0, false
	}
	return cores / w.NeedCores, true
}

// IsTooHigh reports whether a recommended limit is too far above the need.
func (w Workload) IsTooHigh(cores float64) bool {
	size, isKnown := w.SizeOf(cores)
	return isKnown && size > maxLimitSize
}

// CheckLimit fails the test if a recommended limit is below the need. It does not read the table, so -update can't hide that.
func (w Workload) CheckLimit(t assert.TestingT, cores float64) {
	const roundingError = 1e-9

	if size, isKnown := w.SizeOf(cores); isKnown {
		assert.GreaterOrEqual(t, size, 1-roundingError, "%s gets a limit of %g cores, but needs %g", w, cores, w.NeedCores)
	}
}
