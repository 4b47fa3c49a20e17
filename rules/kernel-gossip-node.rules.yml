# CPU and memory contention on nodes.
#
# Linux's pressure metrics also rise when a container reaches its own limit. These records exclude that, so they
# can be used to compare nodes. They are absent if the probe is not attached. Series without the label container
# belong to a whole pod, and would count its containers twice.
groups:
  - name: kernel-gossip-node-details
    interval: 3m # No alert reads these records.
    rules:
      # Seconds per second that threads waited while other threads, including those of their own container, used the CPU.
      - record: node:kernel_gossip_cpu_contention_seconds:rate5m
        expr: |
          sum by (cluster, instance) (rate(kernel_gossip_cpu_wait_by_seconds_total{exported_container="",exported_pod=""}[5m]))
            or
          max by (cluster, instance) (kernel_gossip_exporter_probe_attached{probe="runqueue"} == 1) * 0
      # The share of their runnable time in which threads waited for other threads.
      - record: node:kernel_gossip_cpu_contention:ratio
        expr: |
          node:kernel_gossip_cpu_contention_seconds:rate5m
            / on (cluster, instance)
          (node:kernel_gossip_cpu_contention_seconds:rate5m + on (cluster, instance) sum by (cluster, instance) (container:kernel_gossip_cpu_usage_cores:rate5m{container!=""}) > 0)

      # Seconds per second that threads spent reclaiming memory because the whole node was short of memory.
      - record: node:kernel_gossip_memory_contention_seconds:rate5m
        expr: |
          sum by (cluster, instance) (rate(kernel_gossip_memory_reclaim_stall_seconds_sum{kind="direct",exported_container="",exported_pod=""}[5m]))
            or
          sum by (cluster, instance) (container:kernel_gossip_memory_reclaim_stall_seconds_native:rate5m{kind="direct"})
            or
          max by (cluster, instance) (kernel_gossip_exporter_probe_attached{probe="reclaim"} == 1) * 0
      # The reclaim time that the node caused, divided by the sum of reclaim time and CPU time.
      - record: node:kernel_gossip_memory_contention:ratio
        expr: |
          node:kernel_gossip_memory_contention_seconds:rate5m
            / on (cluster, instance)
          (node:kernel_gossip_memory_contention_seconds:rate5m + on (cluster, instance) sum by (cluster, instance) (container:kernel_gossip_cpu_usage_cores:rate5m{container!=""}) > 0)
