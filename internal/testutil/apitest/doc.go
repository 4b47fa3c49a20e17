// Package apitest has two fake API servers: one for the core API group, and one for tests that write
// thousands of findings.
package apitest
