package evidence

import (
	"cmp"
	"slices"
	"strings"
)

// Window is the evidence about a pod over a time range. It is used for findings about the user's
// own alerts, and for kubectl gossip why.
type Window struct {
	Seconds Number `key:"window_seconds"`
	// CoveredSeconds is the part of the range in which the exporter observed the node.
	CoveredSeconds Number `key:"covered_seconds"`
	// RunningSeconds is the part of the range in which the container ran. If a pod has several
	// containers, the value refers to the container that CPUWait describes.
	RunningSeconds Number `key:"running_seconds"`

	// Limited is Yes if a container has a CPU limit. In that case, a missing throttle ratio means
	// that throttling is unknown, not that there was none.
	Limited Truth `key:"cpu_limited"`
	// ThrottledByPod is Yes if the container has its own CPU limit, but mostly its pod's quota
	// throttled it.
	ThrottledByPod Truth `key:"throttled_by_pod"`

	CPUSeconds           Number `key:"cpu_seconds"`
	ThrottledIdlePercent Number `key:"throttled_idle_percent"`
	IOPressurePercent    Number `key:"io_pressure_percent"`

	CPUWait CPUWait
	Memory  Memory
	Network Network
}

// DecodeWindow reads the values of an alert's finding.
func DecodeWindow(values map[string]float64) Window {
	w := decodeFields[Window](values)
	w.Network = DecodeNetwork(values)
	return w
}

// Values returns the evidence in its stored form.
func (w Window) Values() map[string]float64 {
	values := map[string]float64{}
	encodeFields(w, values)
	return values
}

// Recorded reports whether an exporter has a record of any part of the range.
func (w Window) Recorded() bool { return w.CoveredSeconds.value > 0 }

// CPUWaitPerSecond returns the time that the container's threads waited for a CPU, divided by
// RunningSeconds. If a finding lacks that value, as a user's own finding may, CoveredSeconds
// stands in.
func (w Window) CPUWaitPerSecond() Number {
	return w.CPUWait.Seconds.Over(w.RunningSeconds.Else(w.CoveredSeconds))
}

// DiskWaitPercent returns the share of the time spent waiting for a disk. It excludes the time
// spent reading back pages that were evicted for lack of memory.
func (w Window) DiskWaitPercent() Number {
	if !w.IOPressurePercent.known {
		return Number{}
	}
	return Measured(max(0, w.IOPressurePercent.value-w.Memory.SomePressurePercent.value))
}

// CPUWait is the evidence of a cpu_starvation finding. See event.CPUStarvation.
type CPUWait struct {
	Percent  Number `key:"runqueue_wait_percent"`
	Seconds  Number `key:"runqueue_wait_seconds"` // summed over threads
	Server   Truth  `key:"server"`
	Harmless Truth  `key:"wait_is_harmless"`
}

// DecodeCPUWait reads the values of a cpu_starvation finding.
func DecodeCPUWait(values map[string]float64) CPUWait { return decodeFields[CPUWait](values) }

// Network is the evidence of a network_issue finding. See event.NetworkIssue.
type Network struct {
	PeriodSeconds    Number `key:"period_seconds"`
	SegmentsSent     Number `key:"segments_sent"`
	SegmentsReceived Number `key:"segments_received"`
	Retransmits      Number `key:"tcp_retransmits"`
	Connections      Number `key:"connections"`
	AcceptOverflows  Number `key:"accept_queue_overflows"`
	Refused          Number `key:"connections_refused"`
	ResetsReceived   Number `key:"resets_received"`
	Drops            Number `key:"drops"`

	// These percentages come from senders that can't report counts.
	RetransmitPercent     Number `key:"retransmit_percent"`
	AcceptOverflowPercent Number `key:"accept_overflow_percent"`
	RefusedPercent        Number `key:"refused_percent"`
	DropPercent           Number `key:"drop_percent"`

	// DropReasons splits Drops by the kernel's reason, the most frequent first.
	DropReasons []DropReason
}

// OverflowPercent returns the share of connections that the accept queue dropped. It prefers the sender's
// own percentage. Otherwise it computes dropped / (accepted + dropped), if both counts are known.
func (n Network) OverflowPercent() Number {
	if !n.Connections.Known() {
		return n.AcceptOverflowPercent
	}

	attempts := n.Connections.Plus(n.AcceptOverflows)
	computedPercent := n.AcceptOverflows.Over(attempts).Times(100)
	return n.AcceptOverflowPercent.Else(computedPercent)
}

// DropReason is the number of packets that the kernel dropped for one reason.
type DropReason struct {
	Name  string
	Count float64
}

// DecodeNetwork reads the values of a network_issue finding.
func DecodeNetwork(values map[string]float64) Network {
	n := decodeFields[Network](values)
	for key, count := range values {
		if name, ok := strings.CutPrefix(key, "drops_"); ok && count > 0 {
			n.DropReasons = append(n.DropReasons, DropReason{name, count})
		}
	}

	slices.SortFunc(n.DropReasons, func(a, b DropReason) int {
		return cmp.Or(cmp.Compare(b.Count, a.Count), strings.Compare(a.Name, b.Name))
	})

	return n
}
