// Package pixie accepts Pixie's data, over OTLP or from px run, and combines that data with the kernel's
// measurements.
package pixie
