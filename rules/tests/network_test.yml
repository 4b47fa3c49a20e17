# These tests cover both sides of every threshold.
rule_files:
  - ../kernel-gossip-network.rules.yml
  - ../kernel-gossip-alerts.rules.yml
evaluation_interval: 1m
group_eval_order: [kernel-gossip-network, kernel-gossip-harm]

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
    promql_expr_test:
      - expr: round(100 * sum(container:kernel_gossip_network_retransmits:ratio_rate5m))
        eval_time: 20m
        exp_samples:
          - {labels: '{}', value: 10}
      - expr: round(100 * sum(container:kernel_gossip_network_refused:ratio_rate5m))
        eval_time: 20m
        exp_samples:
          - {labels: '{}', value: 1}
      - expr: round(100 * sum(container:kernel_gossip_network_accept_overflows:ratio_rate5m))
        eval_time: 20m
        exp_samples:
          - {labels: '{}', value: 0}
      - expr: container:kernel_gossip_network_drops:rate5m
        eval_time: 20m
        exp_samples: []

  # The container "at" is exactly at a threshold, and "above" exceeds both thresholds. The
  # container "rare" has a high share of failures, but too few failures.
  - name: thresholds
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{container="at",workload="web",workload_kind="Deployment"}', values: 1x40}
      - {series: 'kernel_gossip_container_info{container="above",workload="web",workload_kind="Deployment"}', values: 1x40}
      - {series: 'kernel_gossip_container_info{container="rare",workload="web",workload_kind="Deployment"}', values: 1x40}
      # Failed connections are 5% for "at", 6% for "above", and half for "rare".
      - series: kernel_gossip_network_tcp_connections_total{container="at"}
        values: 0+95x30
      - series: kernel_gossip_network_accept_queue_overflows_total{container="at"}
        values: 0+5x30
      - series: kernel_gossip_network_tcp_connections_total{container="above"}
        values: 0+94x30
      - series: kernel_gossip_network_accept_queue_overflows_total{container="above"}
        values: 0+6x30
      - series: kernel_gossip_network_tcp_connections_total{container="rare"}
        values: 0+1x30
      - series: kernel_gossip_network_accept_queue_overflows_total{container="rare"}
        values: 0+1x30
    promql_expr_test:
      - expr: count by (container) (container:kernel_gossip_harm:max{evidence="accept_queue_full"})
        eval_time: 20m
        exp_samples:
          - {labels: '{container="above"}', value: 1}

  - name: the harm ends when the failures end
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{container="app",workload="web",workload_kind="Deployment"}', values: 1x40}
      - series: kernel_gossip_network_tcp_connections_total{container="app"}
        values: 0+10x40
      - series: kernel_gossip_network_accept_queue_overflows_total{container="app"}
        values: 0+10x15 150x25
    promql_expr_test:
      - expr: sum(container:kernel_gossip_harm:max{evidence="accept_queue_full"})
        eval_time: 15m
        exp_samples:
          - {labels: '{}', value: 0.5}
      - expr: container:kernel_gossip_harm:max{evidence="accept_queue_full"}
        eval_time: 19m
        exp_samples: []

  - name: an idle container has no ratio, and drops add up
    interval: 1m
    input_series:
      - series: kernel_gossip_network_tcp_segments_total{container="idle",direction="sent"}
        values: 0x30
      - series: kernel_gossip_network_tcp_retransmits_total{container="idle"}
        values: 0x30
      - {series: 'kernel_gossip_network_tcp_segments_total{container="lossy",direction="received"}', values: 0+400x30}
      - {series: 'kernel_gossip_network_drops_total{container="lossy",reason="qdisc_drop"}', values: 0+50x30}
      - {series: 'kernel_gossip_network_drops_total{container="lossy",reason="socket_rcvbuff"}', values: 0+50x30}
    promql_expr_test:
      - expr: round(100 * sum by (container) (container:kernel_gossip_network_drops:ratio_rate5m))
        eval_time: 10m
        exp_samples:
          - {labels: '{container="lossy"}', value: 20}
      - expr: container:kernel_gossip_network_retransmits:ratio_rate5m
        eval_time: 10m
        exp_samples: []
