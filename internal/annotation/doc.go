// Package annotation reads the annotations with which owners describe their workloads and namespaces. It
// also finds annotations that are misspelled, or that are in places where they have no effect.
package annotation
