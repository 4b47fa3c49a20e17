# Network errors, as shares of a container's traffic.
#
# Three kinds of drops are excluded. A drop without a reason may not be a loss. A packet for a port without a listener
# is the sender's mistake. A packet that a socket's own filter rejects is unwanted.
groups:
  - name: kernel-gossip-network
    interval: 1m
    rules:
      # TCP connections established per second.
      - record: container:kernel_gossip_network_connections:rate5m
        expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_tcp_connections_total{exported_container="",exported_pod=""}[5m]))
      # Connections dropped per second because the accept queue was full.
      - record: container:kernel_gossip_network_accept_overflows:rate5m
        expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_accept_queue_overflows_total{exported_container="",exported_pod=""}[5m]))
      # Accept queue overflows as a share of all connections, established or dropped.
      - record: container:kernel_gossip_network_accept_overflows:ratio_rate5m
        expr: |
          container:kernel_gossip_network_accept_overflows:rate5m
            / on (cluster, namespace, pod, container, instance)
          (container:kernel_gossip_network_accept_overflows:rate5m + on (cluster, namespace, pod, container, instance) container:kernel_gossip_network_connections:rate5m > 0)

  - name: kernel-gossip-network-details
    interval: 3m # No alert reads these records.
    rules:
      # TCP retransmissions per second.
      - record: container:kernel_gossip_network_retransmits:rate5m
        expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_tcp_retransmits_total{exported_container="",exported_pod=""}[5m]))
      # Retransmissions as a share of the sent TCP segments.
      - record: container:kernel_gossip_network_retransmits:ratio_rate5m
        expr: |
          container:kernel_gossip_network_retransmits:rate5m
            / on (cluster, namespace, pod, container, instance)
          (sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_tcp_segments_total{direction="sent",exported_container="",exported_pod=""}[5m])) > 0)

      # Outgoing connections refused per second.
      - record: container:kernel_gossip_network_refused:rate5m
        expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_tcp_resets_total{kind="refused",exported_container="",exported_pod=""}[5m]))
      # Refused connections as a share of all connections.
      - record: container:kernel_gossip_network_refused:ratio_rate5m
        expr: |
          container:kernel_gossip_network_refused:rate5m
            / on (cluster, namespace, pod, container, instance)
          (container:kernel_gossip_network_refused:rate5m + on (cluster, namespace, pod, container, instance) container:kernel_gossip_network_connections:rate5m > 0)

      # Packets dropped per second.
      - record: container:kernel_gossip_network_drops:rate5m
        expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_drops_total{reason!~"not_specified|no_socket|socket_filter|other",exported_container="",exported_pod=""}[5m]))
      # Dropped packets, divided by the sum of dropped packets and TCP segments.
      - record: container:kernel_gossip_network_drops:ratio_rate5m
        expr: |
          container:kernel_gossip_network_drops:rate5m
            / on (cluster, namespace, pod, container, instance)
          (container:kernel_gossip_network_drops:rate5m + on (cluster, namespace, pod, container, instance) sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_tcp_segments_total{exported_container="",exported_pod=""}[5m])) > 0)
