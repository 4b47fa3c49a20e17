# Generated from rules/kernel-gossip-memory.rules.yml by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/part-of: kernel-gossip
  name: kernel-gossip-memory
  namespace: kernel-gossip
spec:
  groups:
  - interval: 1m
    name: kernel-gossip-memory
    rules:
    - expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_pressure_seconds_total{resource="memory",kind="some",exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_memory_pressure:ratio_rate5m
    - expr: |
        sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_memory_reclaim_stall_seconds_sum{exported_container="",exported_pod=""}[5m]))
          or
        sum by (cluster, namespace, pod, container, instance) (container:kernel_gossip_memory_reclaim_stall_seconds_native:rate5m)
      record: container:kernel_gossip_memory_reclaim_stall:ratio_rate5m
    - expr: |
        max by (cluster, namespace, pod, container, instance) (
          container:kernel_gossip_memory_pressure:ratio_rate5m
            or on (cluster, namespace, pod, container, instance)
          clamp_max(container:kernel_gossip_memory_reclaim_stall:ratio_rate5m, 1)
        )
          unless on (cluster, namespace, pod, container, instance)
        last_over_time(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[5m])
      record: container:kernel_gossip_memory_stalled:ratio_rate5m
    - expr: |
        (
          sum by (cluster, namespace, pod, container, instance) (
            last_over_time(kernel_gossip_oom_kills_total{exported_container="",exported_pod=""}[10m])
              -
            (
              1 * last_over_time(kernel_gossip_oom_kills_total{exported_container="",exported_pod=""}[1h] offset 10m)
                or
              0 * last_over_time(kernel_gossip_oom_kills_total{exported_container="",exported_pod=""}[10m])
                unless on (cluster, job, instance)
              (time() - last_over_time(process_start_time_seconds[10m]) > 600
                unless on (cluster, job, instance) last_over_time(kernel_gossip_exporter_build_info[10m] offset 10m))
            ) > 0
              or
            increase(kernel_gossip_oom_kills_total{exported_container="",exported_pod=""}[10m])
              * (stddev_over_time(kernel_gossip_oom_kills_total{exported_container="",exported_pod=""}[10m]) > bool 0)
          )
            or
          max by (cluster, namespace, pod, container, instance) (
            increase(kernel_gossip_memory_events_total{event="oom_kill",exported_container="",exported_pod=""}[10m])
              * (stddev_over_time(kernel_gossip_memory_events_total{event="oom_kill",exported_container="",exported_pod=""}[10m]) > bool 0)
          )
        )
          unless on (cluster, namespace, pod, container, instance)
        last_over_time(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[10m])
      record: container:kernel_gossip_oom_kills:increase10m
