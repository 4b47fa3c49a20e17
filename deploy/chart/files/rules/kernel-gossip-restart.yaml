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
  - name: kernel-gossip-restart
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
    - alert: KernelGossipRestartedByCPULimit
      annotations:
        dashboard_url: /d/kernel-gossip-lying?var-cluster={{ .Labels.cluster | urlquery
          }}&var-namespace={{ .Labels.namespace | urlquery }}&viewPanel=17
        description: 'In namespace {{ .Labels.namespace }}, liveness or startup probes
          failed while the container was throttled, so the kubelet restarted it. Restarts
          in the last 10m: {{ $value | printf "%.0f" }}. The KernelWhispers show the
          containers and the recommended limits.'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipRestartedByCPULimit.md
        summary: '{{ with printf "topk(1, kernel_gossip_operator_last_cpu_limit_restart_timestamp_seconds{cluster=%q,namespace=%q})"
          .Labels.cluster .Labels.namespace | query }}{{ with first . }}{{ .Labels.namespace
          }}/{{ .Labels.pod }} (container {{ .Labels.container }}){{ end }}{{ else
          }}A container in {{ .Labels.namespace }}{{ end }} was restarted, likely
          because of its CPU limit.'
      expr: namespace:kernel_gossip_container_restarts:increase10m{cause="cpu_limit"}
        > 0
      for: 1m
      labels:
        severity: warning
