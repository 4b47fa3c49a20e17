# Memory stalls and OOM kills.
#
# On cgroup v2, the stalled time is "some" in memory.pressure. On cgroup v1, it is the time that threads spent in
# reclaim, capped at the elapsed time.
#
# A pod with a pod-level CPU limit has its own series, which repeat the stalls and kills of its containers. Only such a
# pod has effective periods.
groups:
  - name: kernel-gossip-memory
    interval: 1m
    rules:
      # The share of the time in which some task was stalled on memory (cgroup v2).
      - record: container:kernel_gossip_memory_pressure:ratio_rate5m
        expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_pressure_seconds_total{resource="memory",kind="some",exported_container="",exported_pod=""}[5m]))
      # Seconds per second that threads spent reclaiming memory.
      - record: container:kernel_gossip_memory_reclaim_stall:ratio_rate5m
        expr: |
          sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_memory_reclaim_stall_seconds_sum{exported_container="",exported_pod=""}[5m]))
            or
          sum by (cluster, namespace, pod, container, instance) (container:kernel_gossip_memory_reclaim_stall_seconds_native:rate5m)
      # The share of the time in which the container was stalled on memory (cgroup v1 or v2).
      - record: container:kernel_gossip_memory_stalled:ratio_rate5m
        expr: |
          max by (cluster, namespace, pod, container, instance) (
            container:kernel_gossip_memory_pressure:ratio_rate5m
              or on (cluster, namespace, pod, container, instance)
            clamp_max(container:kernel_gossip_memory_reclaim_stall:ratio_rate5m, 1)
          )
            unless on (cluster, namespace, pod, container, instance)
          last_over_time(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[5m])

      # The number of OOM kills.
      # The exporter's counter outlives the killed cgroup. The kernel's counter does not, and is the fallback for nodes
      # without the probe. The counter is compared with its last value before the range, so that a gap in the scrapes
      # neither hides nor repeats a kill. A new series counts in full, unless its exporter has run for longer than it has
      # been scraped. increase() covers resets. Its factor is needed because VictoriaMetrics counts a first value from 0.
      - record: container:kernel_gossip_oom_kills:increase10m
        expr: |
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
