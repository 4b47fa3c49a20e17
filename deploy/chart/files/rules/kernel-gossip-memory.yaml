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
  - name: kernel-gossip-memory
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
    - expr: max by (cluster, namespace, pod, container, instance) (kernel_gossip_memory_limit_bytes{exported_container="",exported_pod=""})
      record: container:kernel_gossip_memory_limit_bytes:max
    - expr: max by (cluster, namespace, pod, container, instance) (max_over_time(kernel_gossip_memory_working_set_bytes{exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_memory_working_set_bytes:max5m
    - expr: max by (cluster, namespace, pod, container, instance) (kernel_gossip_memory_reported_bytes{exported_container="",exported_pod=""})
      record: container:kernel_gossip_memory_reported_bytes:max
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
    - alert: KernelGossipMemoryStalled
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=35
        description: The container spent {{ $value | humanizePercentage }} of the
          last 5m reclaiming memory or waiting for evicted pages. This can happen
          while memory usage is below the limit.
        memory_limit_bytes: '{{ with printf "container:kernel_gossip_memory_limit_bytes:max{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.0f" }}{{ end }}'
        period_seconds: "300"
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipMemoryStalled.md
        signal_type: memory_pressure
        some_pressure_percent: '{{ $value | humanizePercentage | reReplaceAll "%"
          "" }}'
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} (container
          {{ .Labels.container }}){{ else }}{{ .Labels.container }} on {{ .Labels.instance
          }}{{ end }} is stalled on memory for {{ $value | humanizePercentage }} of
          the time.'
      expr: |
        container:kernel_gossip_memory_stalled:ratio_rate5m > 0.1
          unless on (cluster, namespace, pod, container, instance)
        (
          max_over_time(kernel_gossip_memory_usage_bytes{exported_container="",exported_pod=""}[5m])
            / kernel_gossip_memory_limit_bytes{exported_container="",exported_pod=""} >= 0.9
            and on (cluster, namespace, pod, container, instance)
          max_over_time(kernel_gossip_memory_working_set_bytes{exported_container="",exported_pod=""}[5m])
            / kernel_gossip_memory_limit_bytes{exported_container="",exported_pod=""} < 0.9
            and on (cluster, namespace, pod, container, instance)
          rate(kernel_gossip_memory_refaults_total{exported_container="",exported_pod=""}[5m]) < 10
            unless on (cluster, namespace, pod, container, instance)
          sum by (cluster, namespace, pod, container, instance) (
            rate(kernel_gossip_memory_reclaim_stall_seconds_sum{kind="direct",exported_container="",exported_pod=""}[5m])
              or on (cluster, namespace, pod, container, instance)
            container:kernel_gossip_memory_reclaim_stall_seconds_native:rate5m{kind="direct"}
          )
            / sum by (cluster, namespace, pod, container, instance) (container:kernel_gossip_memory_reclaim_stall:ratio_rate5m) > 0.5
        )
      for: 5m
      labels:
        severity: warning
    - alert: KernelGossipOOMKilled
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=31
        description: The OOM killer killed a process of the container during the last
          10m. If that was a child process, the container does not restart, and {{
          if .Labels.pod }}the pod {{ end }}may look healthy.
        memory_limit_bytes: '{{ with printf "container:kernel_gossip_memory_limit_bytes:max{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.0f" }}{{ end }}'
        oom_kills: '{{ $value | printf "%.0f" }}'
        period_seconds: "300"
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipOOMKilled.md
        signal_type: memory_pressure
        some_pressure_percent: ""
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} (container
          {{ .Labels.container }}){{ else }}{{ .Labels.container }} on {{ .Labels.instance
          }}{{ end }} had a process killed by the OOM killer.'
      expr: container:kernel_gossip_oom_kills:increase10m > 0
      for: 1m
      labels:
        severity: critical
