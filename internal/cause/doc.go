// Package cause decides why a container was restarted, and who made a container wait for a CPU. It performs
// no I/O.
package cause
