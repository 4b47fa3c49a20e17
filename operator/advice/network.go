package advice

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

// Actions on the network.
const (
	CheckNetworkPath    = "check_network_path"
	AcceptFaster        = "accept_faster"
	CheckRefusedService = "check_refused_service"
	RaiseReceiveBuffer  = "raise_receive_buffer"
	ReviewNetworkPolicy = "review_network_policy"
	RaiseSendLimits     = "raise_send_limits"
)

// These thresholds apply to the percentage of the traffic that is affected.
const (
	criticalTrafficPercent = harm.CriticalTrafficPercent
	warningTrafficPercent  = 5
)

// networkIssue is one way in which traffic fails.
type networkIssue struct {
	percent, count evidence.Number
	format, detail string
	// text replaces format if the percentage is only an upper bound.
	text        string
	fix         Recommendation
	maxSeverity Severity
}

// adviseOnNetwork interprets the evidence of network_issue. The issue that affects the largest share of the
// traffic comes first. The most severe issue determines the severity.
func adviseOnNetwork(f Finding) Advice {
	n := evidence.DecodeNetwork(f.Evidence.Values)
	issues := f.networkIssues(n)
	slices.SortStableFunc(issues, func(a, b networkIssue) int { return cmp.Compare(b.percent.Or(0), a.percent.Or(0)) })

	a := Advice{Severity: Info}
	for _, issue := range issues {
		percent := issue.percent.Clamp(0, 100).Or(0)
		if percent < 0.05 { // The text would say 0.0%.
			continue
		}

		line := issue.text
		if line == "" {
			line = fmt.Sprintf(issue.format, percent)
		}
		if count, ok := issue.count.Positive(); ok {
			if period, ok := n.PeriodSeconds.Positive(); ok {
				line += fmt.Sprintf(" (%.0f in %.0f s)", count, period)
			} else {
				line += fmt.Sprintf(" (%.0f in total)", count)
			}
		}

		a.Insights = append(a.Insights, line+issue.detail)
		if percent < warningTrafficPercent {
			continue // Report the issue, but recommend nothing.
		}

		a.Recommendations = append(a.Recommendations, issue.fix)
		severity := issue.maxSeverity
		if severity == Critical && percent < criticalTrafficPercent {
			severity = Warning
		}
		if rank(severity) > rank(a.Severity) {
			a.Severity = severity
		}
	}

	if len(a.Insights) == 0 {
		return listValues("Network issue", f.Evidence.Values)
	}
	if resets, ok := n.ResetsReceived.Positive(); ok {
		a.Insights = append(a.Insights, "Peers reset "+formatCount(resets, "connection", "connections"))
	}

	return a
}

// networkIssues returns every kind of issue, even if the issue did not occur. A percentage that was not reported
// is computed from the counts.
func (f *Finding) networkIssues(n evidence.Network) []networkIssue {
	// percent returns count in percent of succeeded+restOfTotal. The result is unknown if succeeded is unknown.
	percent := func(count, succeeded, restOfTotal evidence.Number) evidence.Number {
		if !succeeded.Known() {
			return evidence.Number{}
		}
		return count.Over(succeeded.Plus(restOfTotal)).Times(100)
	}

	return []networkIssue{{
		percent:     n.RetransmitPercent.Else(percent(n.Retransmits, n.SegmentsSent, evidence.Number{})),
		count:       n.Retransmits,
		format:      "TCP retransmits %.1f%% of the segments",
		maxSeverity: Critical,
		fix: Recommendation{
			Action:     CheckNetworkPath,
			Confidence: Medium,
			Reason: "Segments or their acknowledgments are lost or arrive late. Look for drops on this " +
				f.wording("node (node_network_*, tc -s qdisc)", "machine (ip -s link, tc -s qdisc)") +
				", at the peer, and in between. An MTU that is too large for an overlay network loses only large packets. A throttled peer responds late, which also causes retransmits, so check the peer's findings too.",
		},
	}, {
		percent:     n.OverflowPercent(),
		count:       n.AcceptOverflows,
		format:      "The accept queue overflows for %.1f%% of the connections",
		maxSeverity: Critical,
		fix: Recommendation{
			Action:     AcceptFaster,
			Confidence: Medium,
			Reason:     "If the process is stuck or short of CPU, fix that. Otherwise add " + f.wording("replicas", "workers") + ", or raise the listen() backlog.",
		},
	}, {
		percent: n.RefusedPercent.Else(percent(n.Refused, n.Connections, n.Refused)),
		count:   n.Refused,
		format:  "%.1f%% of the connection attempts are refused",
		// If a client keeps its working connections open, retries to one optional peer are all of its attempts.
		maxSeverity: Info,
		fix: Recommendation{
			Action:     CheckRefusedService,
			Confidence: Medium,
			Reason: "Nothing is listening at the destination, or a policy rejects the connection. Look for " +
				f.wording("a Service without ready endpoints", "a server that is down") + ", a wrong port, or a dependency that is still starting.",
		},
	}, {
		percent:     n.DropPercent.Else(percent(n.Drops, n.SegmentsSent, n.SegmentsReceived.Plus(n.Drops))),
		count:       n.Drops,
		text:        describeDropRate(n),
		maxSeverity: maxDropSeverity(n),
		detail:      listDropReasons(n.DropReasons),
		fix:         f.recommendAgainstDrops(n.DropReasons),
	}}
}

// describeDropRate states no share, because delivered UDP datagrams are not counted. A DNS server that drops ten
// of a million queries would have a share of 100%.
func describeDropRate(n evidence.Network) string {
	if perSecond := n.Drops.Over(n.PeriodSeconds).Or(0); perSecond >= 2 {
		return fmt.Sprintf("The kernel drops %.0f packets per second", perSecond)
	}
	return "The kernel drops packets"
}

// maxDropSeverity limits the severity of drops, because their share is only an upper bound.
func maxDropSeverity(n evidence.Network) Severity {
	perSecond, known := n.Drops.Over(n.PeriodSeconds).Get()
	if known && perSecond < delay.HarmfulDropsPerSecond {
		return Info
	}
	return Warning
}

func listDropReasons(reasons []evidence.DropReason) string {
	if len(reasons) == 0 {
		return ""
	}

	const maxListed = 4
	var counts []string
	for _, r := range reasons[:min(len(reasons), maxListed)] {
		counts = append(counts, fmt.Sprintf("%s %.0f", r.Name, r.Count))
	}

	return ": " + strings.Join(counts, ", ")
}

// recommendAgainstDrops returns the recommendation for the most frequent drop reason, which is the first.
func (f *Finding) recommendAgainstDrops(reasons []evidence.DropReason) Recommendation {
	if len(reasons) > 0 {
		switch reasons[0].Name {
		case "socket_rcvbuff", "socket_backlog", "proto_mem":
			return Recommendation{
				Action:     RaiseReceiveBuffer,
				Confidence: Medium,
				Reason:     "The socket's receive buffer is full, because the process reads more slowly than packets arrive. If the process is throttled, fix that first. Otherwise read faster, or raise SO_RCVBUF and net.core.rmem_max.",
			}
		case "netfilter_drop", "bpf_cgroup_egress", "tc_ingress", "tc_egress", "xfrm_policy", "ip_rpfilter":
			return Recommendation{
				Action:     ReviewNetworkPolicy,
				Confidence: Medium,
				Reason: "A filter drops the packets, which may be intended. Check the " +
					f.wording("NetworkPolicies, iptables rules and CNI programs that apply to this pod.", "machine's firewall rules, and IPAddressDeny in systemd."),
			}
		case "qdisc_drop", "full_ring", "cpu_backlog":
			return Recommendation{
				Action:     RaiseSendLimits,
				Confidence: Medium,
				Reason: "A queue on the path is full. Look for a bandwidth limit" + f.wording(" (kubernetes.io/egress-bandwidth)", "") +
					", a qdisc that is too short (tc -s qdisc), or a " + f.wording("node", "machine") + " that receives more than its CPUs can process (net.core.netdev_max_backlog).",
			}
		}
	}

	return Recommendation{
		Action:     CheckNetworkPath,
		Confidence: Low,
		Reason:     "The drop reason shows where the kernel dropped the packets. The names are those of enum skb_drop_reason (include/net/dropreason-core.h).",
	}
}
