# Generated from rules/kernel-gossip-requests.rules.yml by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/part-of: kernel-gossip
  name: kernel-gossip-requests
  namespace: kernel-gossip
spec:
  groups:
  - interval: 1m
    name: kernel-gossip-requests
    rules:
    - expr: |
        max by (cluster, namespace, workload, workload_kind, team, container, kind) (
          kernel_gossip_harm{exported_pod=""} and last_over_time(kernel_gossip_harm[90s])
            unless (kernel_gossip_harm_outlier and on (cluster, namespace, workload, workload_kind, container)
              sum by (cluster, namespace, workload, workload_kind, container) (max_over_time(kernel_gossip_harm{kind="delay"}[5m]))
                < count by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_container_info))
        )
      record: workload:kernel_gossip_harm:max
    - expr: |
        topk by (cluster, namespace, workload, workload_kind, container) (1, max by (cluster, namespace, workload, workload_kind, team, container, evidence) (
          kernel_gossip_requests_harmful_delay_seconds > 0 or label_replace(kernel_gossip_harm_queue_seconds, "evidence", "work_queued", "", "")
        )) and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_harm:max{kind="delay"}
      record: workload:kernel_gossip_harmful_delay_seconds:max5m
