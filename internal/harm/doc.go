// Package harm decides which harm the evidence of a finding shows, how severe that harm is, and which
// replica and which peak speak for a workload. It also describes that harm. The package does no I/O.
package harm
