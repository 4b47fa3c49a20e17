package advice

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
)

func TestNetwork(t *testing.T) {
	for _, tc := range []struct {
		name     string
		values   map[string]float64
		insights []string
		severity Severity
		actions  []string
	}{
		{
			name:     "loss, as the exporter reports it",
			values:   map[string]float64{"segments_sent": 1000, "tcp_retransmits": 73, "period_seconds": 60, "resets_received": 4, "drops": 0, "connections": 10},
			insights: []string{"TCP retransmits 7.3% of the segments (73 in 60 s)", "Peers reset 4 connections"},
			severity: Warning, actions: []string{CheckNetworkPath},
		},
		{
			name:     "a full accept queue, as an alert reports it",
			values:   map[string]float64{"accept_overflow_percent": 45, "retransmit_percent": 0, "period_seconds": 300},
			insights: []string{"The accept queue overflows for 45.0% of the connections"},
			severity: Critical, actions: []string{AcceptFaster},
		},
		{
			name:     "the worst issue comes first",
			values:   map[string]float64{"retransmit_percent": 6, "connections_refused": 300, "connections": 700},
			insights: []string{"30.0% of the connection attempts are refused (300 in total)", "TCP retransmits 6.0% of the segments"},
			severity: Warning, actions: []string{CheckRefusedService, CheckNetworkPath},
		},
		{
			name:     "refused",
			values:   map[string]float64{"connections_refused": 5, "connections": 95, "period_seconds": 60},
			insights: []string{"5.0% of the connection attempts are refused (5 in 60 s)"},
			severity: Info, actions: []string{CheckRefusedService},
		},
		{
			name:     "a full receive buffer",
			values:   map[string]float64{"drops": 100, "drops_socket_rcvbuff": 90, "drops_qdisc_drop": 10, "segments_sent": 50, "segments_received": 50},
			insights: []string{"The kernel drops packets (100 in total): socket_rcvbuff 90, qdisc_drop 10"},
			severity: Warning, actions: []string{RaiseReceiveBuffer},
		},
		{
			name:     "a UDP server drops a few datagrams",
			values:   map[string]float64{"drops": 10, "drops_socket_rcvbuff": 10, "segments_sent": 0, "period_seconds": 30},
			insights: []string{"The kernel drops packets (10 in 30 s): socket_rcvbuff 10"},
			severity: Info, actions: []string{RaiseReceiveBuffer},
		},
		{
			name:     "a UDP server is flooded",
			values:   map[string]float64{"drops": 9000, "drops_socket_rcvbuff": 9000, "segments_sent": 0, "period_seconds": 30},
			insights: []string{"The kernel drops 300 packets per second (9000 in 30 s): socket_rcvbuff 9000"},
			severity: Warning, actions: []string{RaiseReceiveBuffer},
		},
		{
			name:     "a client with a connection pool retries an optional peer",
			values:   map[string]float64{"connections_refused": 30, "connections": 0, "period_seconds": 30},
			insights: []string{"100.0% of the connection attempts are refused (30 in 30 s)"},
			severity: Info, actions: []string{CheckRefusedService},
		},
		{
			name: "a policy and a queue", severity: Warning,
			values:   map[string]float64{"drop_percent": 6, "drops_netfilter_drop": 3},
			insights: []string{"The kernel drops packets: netfilter_drop 3"}, actions: []string{ReviewNetworkPolicy},
		},
		{
			name: "a queue", severity: Warning,
			values:   map[string]float64{"drop_percent": 6, "drops_qdisc_drop": 3},
			insights: []string{"The kernel drops packets: qdisc_drop 3"}, actions: []string{RaiseSendLimits},
		},
		{
			name: "a reason without advice of its own", severity: Warning,
			values:   map[string]float64{"drop_percent": 6, "drops_tcp_csum": 3},
			insights: []string{"The kernel drops packets: tcp_csum 3"}, actions: []string{CheckNetworkPath},
		},
		{
			name:     "a low share is reported without advice",
			values:   map[string]float64{"retransmit_percent": 1},
			insights: []string{"TCP retransmits 1.0% of the segments"}, severity: Info,
		},
		{
			name:     "counts without traffic, as Pixie has them",
			values:   map[string]float64{"tcp_retransmits": 120},
			insights: []string{"Network issue: tcp retransmits 120"}, severity: Warning,
		},
		{
			name:     "drops without traffic",
			values:   map[string]float64{"drops": 3},
			insights: []string{"Network issue: drops 3"}, severity: Warning,
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			a := adviceOnValues(event.TypeNetworkIssue, tc.values)
			assert.Equal(t, tc.insights, a.Insights)
			assert.Equal(t, tc.severity, a.Severity)
			assert.Equal(t, tc.actions, actions(t, a))
		})
	}
}
