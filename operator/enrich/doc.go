// Package enrich completes a signal before it is stored. It adds what the sender can't know: the
// exporters' records, and the kubelet's Events about restarts and image pulls.
package enrich
