// Package view serves the operator's web pages: the cluster's findings, and the timelines of pod starts.
package view
