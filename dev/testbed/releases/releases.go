// Package releases has the commit from which the tests upgrade.
package releases

// Baseline is the only commit from which an upgrade is supported.
const Baseline = "16d62357"
