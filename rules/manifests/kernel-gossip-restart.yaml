# Generated from rules/kernel-gossip-restart.rules.yml by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/part-of: kernel-gossip
  name: kernel-gossip-restart
  namespace: kernel-gossip
spec:
  groups:
  - interval: 1m
    name: kernel-gossip-restart
    rules:
    - expr: |
        sum by (cluster, namespace, cause) (
          (
            kernel_gossip_operator_container_restarts_total
              unless
            kernel_gossip_operator_container_restarts_total offset 10m
              unless
            (kernel_gossip_operator_container_restarts_total <= last_over_time(kernel_gossip_operator_container_restarts_total[1h] offset 10m)
              unless on (cluster, job, instance) time() - process_start_time_seconds < 4200)
              unless on (cluster, job, instance)
            (time() - process_start_time_seconds > 600
              unless on (cluster, job, instance) process_start_time_seconds offset 10m)
          )
            or
          increase(kernel_gossip_operator_container_restarts_total[10m])
            * (max_over_time(kernel_gossip_operator_container_restarts_total[10m]) > bool min_over_time(kernel_gossip_operator_container_restarts_total[10m]))
        )
      record: namespace:kernel_gossip_container_restarts:increase10m
