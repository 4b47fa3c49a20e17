package recorded

import (
	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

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

// IsTooLow reports whether a recommended limit is below the need.
func (w Workload) IsTooLow(cores float64) bool {
	const roundingError = 1e-9

	size, isKnown := w.SizeOf(cores)
	return isKnown && size < 1-roundingError
}

// CheckLimit fails the test if a recommended limit is below the need. It does not read the table, so -update can't hide that.
func (w Workload) CheckLimit(t assert.TestingT, cores float64) {
	if !w.isKnownLowStep(cores) {
		assert.False(t, w.IsTooLow(cores), "%s gets a limit of %g cores, but needs %g", w, cores, w.NeedCores)
	}
}

// isKnownLowStep matches the one recorded limit that may be below its need. ANSWERS.md gives the reason.
func (w Workload) isKnownLowStep(cores float64) bool {
	return w.String() == "twins/lossy-syslog" && limit.Millicores(cores) == 90 && limit.Millicores(w.NeedCores) == 100
}
