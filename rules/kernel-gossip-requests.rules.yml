# Who is harmed, and by how much. The annotation kernel-gossip.dev/max-delay or the flag --max-delay sets the threshold of a delay.
groups:
- name: kernel-gossip-requests
  interval: 1m
  rules:
  # The harm to the worst replica as a multiple of its threshold, by kind. Among many replicas, some replica always has an
  # outlier, so outliers count only if the mean of all replicas was harmful within 5m. The range is for stores without staleness markers.
  - record: workload:kernel_gossip_harm:max
    expr: |
      max by (cluster, namespace, workload, workload_kind, team, container, kind) (
        kernel_gossip_harm{exported_pod=""} and last_over_time(kernel_gossip_harm[90s])
          unless (kernel_gossip_harm_outlier and on (cluster, namespace, workload, workload_kind, container)
            sum by (cluster, namespace, workload, workload_kind, container) (max_over_time(kernel_gossip_harm{kind="delay"}[5m]))
              < count by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_container_info))
      )
  # The seconds that the CPU limit adds to the slowest 1% of the worst replica's requests, while that is harm.
  # The value is measured (evidence="requests_delayed"), an estimated queue time (work_queued) or a lower bound (work_delayed).
  - record: workload:kernel_gossip_harmful_delay_seconds:max5m
    expr: |
      topk by (cluster, namespace, workload, workload_kind, container) (1, max by (cluster, namespace, workload, workload_kind, team, container, evidence) (
        kernel_gossip_requests_harmful_delay_seconds > 0 or label_replace(kernel_gossip_harm_queue_seconds, "evidence", "work_queued", "", "")
      )) and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_harm:max{kind="delay"}
