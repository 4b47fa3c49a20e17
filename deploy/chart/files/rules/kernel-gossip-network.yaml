# Generated from rules/kernel-gossip-network.rules.yml by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/part-of: kernel-gossip
  name: kernel-gossip-network
  namespace: kernel-gossip
spec:
  groups:
  - interval: 1m
    name: kernel-gossip-network
    rules:
    - expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_tcp_connections_total{exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_network_connections:rate5m
    - expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_accept_queue_overflows_total{exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_network_accept_overflows:rate5m
    - expr: |
        container:kernel_gossip_network_accept_overflows:rate5m
          / on (cluster, namespace, pod, container, instance)
        (container:kernel_gossip_network_accept_overflows:rate5m + on (cluster, namespace, pod, container, instance) container:kernel_gossip_network_connections:rate5m > 0)
      record: container:kernel_gossip_network_accept_overflows:ratio_rate5m
  - interval: 3m
    name: kernel-gossip-network-details
    rules:
    - expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_tcp_retransmits_total{exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_network_retransmits:rate5m
    - expr: |
        container:kernel_gossip_network_retransmits:rate5m
          / on (cluster, namespace, pod, container, instance)
        (sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_tcp_segments_total{direction="sent",exported_container="",exported_pod=""}[5m])) > 0)
      record: container:kernel_gossip_network_retransmits:ratio_rate5m
    - expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_tcp_resets_total{kind="refused",exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_network_refused:rate5m
    - expr: |
        container:kernel_gossip_network_refused:rate5m
          / on (cluster, namespace, pod, container, instance)
        (container:kernel_gossip_network_refused:rate5m + on (cluster, namespace, pod, container, instance) container:kernel_gossip_network_connections:rate5m > 0)
      record: container:kernel_gossip_network_refused:ratio_rate5m
    - expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_drops_total{reason!~"not_specified|no_socket|socket_filter|other",exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_network_drops:rate5m
    - expr: |
        container:kernel_gossip_network_drops:rate5m
          / on (cluster, namespace, pod, container, instance)
        (container:kernel_gossip_network_drops:rate5m + on (cluster, namespace, pod, container, instance) sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_tcp_segments_total{exported_container="",exported_pod=""}[5m])) > 0)
      record: container:kernel_gossip_network_drops:ratio_rate5m
