# Generated from rules/kernel-gossip-birth.rules.yml by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/part-of: kernel-gossip
  name: kernel-gossip-birth
  namespace: kernel-gossip
spec:
  groups:
  - name: kernel-gossip-birth
    rules:
    - expr: |
        sum by (cluster, job, instance) (
          increase(kernel_gossip_pod_births_total{result="failed"}[1h])
            * (max_over_time(kernel_gossip_pod_births_total{result="failed"}[1h]) > bool min_over_time(kernel_gossip_pod_births_total{result="failed"}[1h]))
        )
      record: instance:kernel_gossip_pod_births_failed:increase1h
    - alert: KernelGossipPodBirthsFail
      annotations:
        dashboard_url: /d/kernel-gossip-births?var-cluster={{ .Labels.cluster | urlquery
          }}&var-instance={{ .Labels.instance | urlquery }}&viewPanel=2
        description: During the last hour, {{ $value | printf "%.0f" }} starts on
          {{ .Labels.instance }} failed, because a container never reached its entrypoint.
          Their PodBirthCertificates show the stage and the reason.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipPodBirthsFail.md
        summary: Containers on {{ .Labels.instance }} fail to start.
      expr: instance:kernel_gossip_pod_births_failed:increase1h >= 3
      for: 5m
      labels:
        severity: info
