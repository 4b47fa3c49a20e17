# These tests cover both sides of every threshold and every `for`.
rule_files:
  - ../kernel-gossip-network.rules.yml
evaluation_interval: 1m

tests:
  # One in ten segments is retransmitted. The other values are below their thresholds, and there
  # are no drops that count.
  - name: a lossy network path
    interval: 1m
    input_series:
      - series: kernel_gossip_network_tcp_segments_total{namespace="shop",pod="cart-1",container="cart",instance="node-1",direction="sent"}
        values: 0+600x30
      - series: kernel_gossip_network_tcp_segments_total{namespace="shop",pod="cart-1",container="cart",instance="node-1",direction="received"}
        values: 0+600x30
      - series: kernel_gossip_network_tcp_retransmits_total{namespace="shop",pod="cart-1",container="cart",instance="node-1"}
        values: 0+60x30
      - series: kernel_gossip_network_tcp_connections_total{namespace="shop",pod="cart-1",container="cart",instance="node-1"}
        values: 0+99x30
      - series: kernel_gossip_network_accept_queue_overflows_total{namespace="shop",pod="cart-1",container="cart",instance="node-1"}
        values: 0x30
      - series: kernel_gossip_network_tcp_resets_total{namespace="shop",pod="cart-1",container="cart",instance="node-1",kind="refused"}
        values: 0+1x30
      - series: kernel_gossip_network_tcp_resets_total{namespace="shop",pod="cart-1",container="cart",instance="node-1",kind="received"}
        values: 0+500x30
      # None of these drop reasons counts as a loss for the container.
      - series: kernel_gossip_network_drops_total{namespace="shop",pod="cart-1",container="cart",instance="node-1",reason="socket_filter"}
        values: 0+5000x30
      - series: kernel_gossip_network_drops_total{namespace="shop",pod="cart-1",container="cart",instance="node-1",reason="not_specified"}
        values: 0+5000x30
      - series: kernel_gossip_network_drops_total{namespace="shop",pod="cart-1",container="cart",instance="node-1",reason="no_socket"}
        values: 0+5000x30
      - series: kernel_gossip_network_drops_total{namespace="shop",pod="cart-1",container="cart",instance="node-1",reason="other"}
        values: 0+5000x30
    alert_rule_test:
      - eval_time: 5m
        alertname: KernelGossipTCPRetransmits
      - eval_time: 6m
        alertname: KernelGossipTCPRetransmits
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, pod: cart-1, container: cart, instance: node-1}
            exp_annotations:
              signal_type: network_issue
              period_seconds: "300"
              retransmit_percent: "10"
              dashboard_url: /d/kernel-gossip-container?var-cluster=&var-instance=node-1&var-namespace=shop&var-pod=cart-1&var-container=cart&viewPanel=40
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipTCPRetransmits.md
              summary: 'shop/cart-1 (container cart) retransmits 10% of its TCP segments.'
              description: 'The container retransmitted 10% of its TCP segments during the last 5m, because segments or acknowledgments were lost or late. A retransmission timeout delays a request by 0.2 s or more.'
      - eval_time: 20m
        alertname: KernelGossipAcceptQueueFull
      - eval_time: 20m
        alertname: KernelGossipConnectionsRefused
      - eval_time: 20m
        alertname: KernelGossipPacketsDropped

  # The container "at" is exactly at a threshold, and "above" exceeds both thresholds. The
  # container "rare" has a high share of failures, but too few failures.
  - name: thresholds
    interval: 1m
    input_series:
      - series: kernel_gossip_network_tcp_segments_total{container="at",direction="sent"}
        values: 0+1200x30
      - series: kernel_gossip_network_tcp_retransmits_total{container="at"}
        values: 0+60x30
      - series: kernel_gossip_network_tcp_segments_total{container="above",direction="sent"}
        values: 0+1200x30
      - series: kernel_gossip_network_tcp_retransmits_total{container="above"}
        values: 0+72x30
      - series: kernel_gossip_network_tcp_segments_total{container="rare",direction="sent"}
        values: 0+2x30
      - series: kernel_gossip_network_tcp_retransmits_total{container="rare"}
        values: 0+1x30
      # Failed connections are 5% for "at", 6% for "above", and half for "rare".
      - series: kernel_gossip_network_tcp_connections_total{container="at"}
        values: 0+95x30
      - series: kernel_gossip_network_accept_queue_overflows_total{container="at"}
        values: 0+5x30
      - series: kernel_gossip_network_tcp_resets_total{container="at",kind="refused"}
        values: 0+5x30
      - series: kernel_gossip_network_tcp_connections_total{container="above"}
        values: 0+94x30
      - series: kernel_gossip_network_accept_queue_overflows_total{container="above"}
        values: 0+6x30
      - series: kernel_gossip_network_tcp_resets_total{container="above",kind="refused"}
        values: 0+6x30
      - series: kernel_gossip_network_tcp_connections_total{container="rare"}
        values: 0+1x30
      - series: kernel_gossip_network_accept_queue_overflows_total{container="rare"}
        values: 0+1x30
      - series: kernel_gossip_network_tcp_resets_total{container="rare",kind="refused"}
        values: 0+1x30
      # Drops are below the threshold for "at" and exceed it for "above". The container "rare" drops
      # only one packet per minute.
      - series: kernel_gossip_network_drops_total{container="at",reason="qdisc_drop"}
        values: 0+50x30
      - series: kernel_gossip_network_drops_total{container="above",reason="qdisc_drop"}
        values: 0+50x30
      - series: kernel_gossip_network_drops_total{container="above",reason="socket_rcvbuff"}
        values: 0+50x30
      - series: kernel_gossip_network_drops_total{container="rare",reason="qdisc_drop"}
        values: 0+1x30
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"}) by (alertname, container)
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="KernelGossipTCPRetransmits", container="above"}'
            value: 1
          - labels: '{alertname="KernelGossipAcceptQueueFull", container="above"}'
            value: 1
          - labels: '{alertname="KernelGossipConnectionsRefused", container="above"}'
            value: 1
          - labels: '{alertname="KernelGossipPacketsDropped", container="above"}'
            value: 1
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []

  - name: alerts resolve when the failures end
    interval: 1m
    input_series:
      - series: kernel_gossip_network_tcp_connections_total{container="app"}
        values: 0+10x40
      - series: kernel_gossip_network_accept_queue_overflows_total{container="app"}
        values: 0+10x15 150x25
    alert_rule_test:
      - eval_time: 15m
        alertname: KernelGossipAcceptQueueFull
        exp_alerts:
          - exp_labels: {severity: warning, container: app}
            exp_annotations:
              signal_type: network_issue
              period_seconds: "300"
              retransmit_percent: ""
              accept_overflow_percent: "50"
              dashboard_url: /d/kernel-gossip-container?var-cluster=&var-instance=&var-namespace=&var-pod=&var-container=app&viewPanel=40
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipAcceptQueueFull.md
              summary: 'app on  drops 50% of its connections because its accept queue is full.'
              description: 'The kernel dropped 50% of the connections during the last 5m because the accept queue of the container was full. Clients retry after a second. The server sees no error.'
      - eval_time: 21m
        alertname: KernelGossipAcceptQueueFull
  - name: nothing goes on
    interval: 1m
    input_series:
      - series: kernel_gossip_network_tcp_segments_total{container="idle",direction="sent"}
        values: 0x30
      - series: kernel_gossip_network_tcp_retransmits_total{container="idle"}
        values: 0x30
    promql_expr_test:
      - expr: container:kernel_gossip_network_retransmits:ratio_rate5m
        eval_time: 10m
        exp_samples: []
