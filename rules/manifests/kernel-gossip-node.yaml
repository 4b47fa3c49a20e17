# Generated from rules/kernel-gossip-node.rules.yml by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/part-of: kernel-gossip
  name: kernel-gossip-node
  namespace: kernel-gossip
spec:
  groups:
  - interval: 3m
    name: kernel-gossip-node-details
    rules:
    - expr: |
        sum by (cluster, instance) (rate(kernel_gossip_cpu_wait_by_seconds_total{exported_container="",exported_pod=""}[5m]))
          or
        max by (cluster, instance) (kernel_gossip_exporter_probe_attached{probe="runqueue"} == 1) * 0
      record: node:kernel_gossip_cpu_contention_seconds:rate5m
    - expr: |
        node:kernel_gossip_cpu_contention_seconds:rate5m
          / on (cluster, instance)
        (node:kernel_gossip_cpu_contention_seconds:rate5m + on (cluster, instance) sum by (cluster, instance) (container:kernel_gossip_cpu_usage_cores:rate5m{container!=""}) > 0)
      record: node:kernel_gossip_cpu_contention:ratio
    - expr: |
        sum by (cluster, instance) (rate(kernel_gossip_memory_reclaim_stall_seconds_sum{kind="direct",exported_container="",exported_pod=""}[5m]))
          or
        sum by (cluster, instance) (container:kernel_gossip_memory_reclaim_stall_seconds_native:rate5m{kind="direct"})
          or
        max by (cluster, instance) (kernel_gossip_exporter_probe_attached{probe="reclaim"} == 1) * 0
      record: node:kernel_gossip_memory_contention_seconds:rate5m
    - expr: |
        node:kernel_gossip_memory_contention_seconds:rate5m
          / on (cluster, instance)
        (node:kernel_gossip_memory_contention_seconds:rate5m + on (cluster, instance) sum by (cluster, instance) (container:kernel_gossip_cpu_usage_cores:rate5m{container!=""}) > 0)
      record: node:kernel_gossip_memory_contention:ratio
