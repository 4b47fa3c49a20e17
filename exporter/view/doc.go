// Package view shows one node's containers, with the worst impact first: on the exporter's web pages, in
// the top command, and as JSON. All three show the same rows.
package view
