# Generated from rules/kernel-gossip-exporter.rules.yml by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/part-of: kernel-gossip
  name: kernel-gossip-exporter
  namespace: kernel-gossip
spec:
  groups:
  - name: kernel-gossip-exporter
    rules:
    - alert: KernelGossipExporterAbsent
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&viewPanel=1
        description: This Prometheus has had no sample of any kernel-gossip exporter
          for 10m. The other alerts can't fire until this is fixed.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipExporterAbsent.md
        summary: No kernel-gossip exporter is scraped.
      expr: absent(kernel_gossip_exporter_build_info)
      for: 10m
      labels:
        severity: warning
    - alert: KernelGossipDelaysNotMeasured
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&viewPanel=11
        description: The eBPF probes that measure delays run on no node, so alerts
          about delayed requests can't fire. `kernel-gossip-exporter doctor` shows
          the reason.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipDelaysNotMeasured.md
        summary: No kernel-gossip exporter can measure delays.
      expr: |
        (
          max by (cluster) (kernel_gossip_exporter_probe_attached{probe="requests"})
            or
          max by (cluster) (kernel_gossip_exporter_probe_attached{probe=~"demand|runqueue"})
        ) == 0
      for: 15m
      labels:
        severity: warning
    - alert: KernelGossipCgroupsHidden
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&var-instance={{ .Labels.instance | urlquery }}&viewPanel=18
        description: No other container or service on {{ .Labels.instance }} is measured.
          Mount the host's /sys/fs/cgroup into the exporter's container. In Docker,
          add --volume=/sys/fs/cgroup:/sys/fs/cgroup:ro.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCgroupsHidden.md
        summary: The kernel-gossip exporter at {{ .Labels.instance }} sees no cgroup
          but its own.
      expr: max by (cluster, instance) (kernel_gossip_exporter_cgroups_hidden)
      for: 5m
      labels:
        severity: warning
    - alert: KernelGossipExporterDown
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&var-instance={{ .Labels.instance | urlquery }}&viewPanel=1
        description: Throttling on {{ .Labels.instance }} has not been measured for
          10m.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipExporterDown.md
        summary: The kernel-gossip exporter at {{ .Labels.instance }} cannot be scraped.
      expr: |
        up == 0
          and on (cluster, job, instance)
        last_over_time(kernel_gossip_exporter_build_info[1d])
          or
        up == 0
          and on (cluster, job)
        kernel_gossip_exporter_build_info
          unless on (cluster, job)
        (up == 1 unless on (cluster, job, instance) kernel_gossip_exporter_build_info)
      for: 10m
      labels:
        severity: warning
    - alert: KernelGossipProbeNotAttached
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&viewPanel=11
        description: The kernels of {{ $value }} node(s) reject the {{ .Labels.probe
          }} probe, so its metrics are absent there. The exporter's log and `kernel-gossip-exporter
          doctor` show the reason.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipProbeNotAttached.md
        summary: The kernel-gossip probe {{ .Labels.probe }} is not attached on {{
          $value }} node(s).
      expr: count by (cluster, probe) (kernel_gossip_exporter_probe_attached == 0
        unless kernel_gossip_exporter_probe_unsupported == 1)
      for: 15m
      labels:
        severity: info
    - alert: KernelGossipProbePaused
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&var-instance={{ .Labels.instance | urlquery }}&viewPanel=11
        description: A BPF program of the {{ .Labels.probe }} probe took too long
          on {{ .Labels.instance }}. The probe's metrics are absent during each pause.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipProbePaused.md
        summary: The kernel-gossip probe {{ .Labels.probe }} slowed down {{ .Labels.instance
          }} and was paused.
      expr: max_over_time(kernel_gossip_exporter_probe_paused[10m]) > 0
      for: 1m
      labels:
        severity: warning
    - alert: KernelGossipCollectorFailing
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&var-instance={{ .Labels.instance | urlquery }}&viewPanel=3
        description: The collector {{ .Labels.collector }} has failed in every scrape
          of {{ .Labels.instance }} for 10m, so its metrics are absent.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCollectorFailing.md
        summary: The kernel-gossip collector {{ .Labels.collector }} fails on {{ .Labels.instance
          }}.
      expr: kernel_gossip_exporter_collector_success == 0
      for: 10m
      labels:
        severity: warning
    - alert: KernelGossipMapFull
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&var-instance={{ .Labels.instance | urlquery }}&viewPanel=16
        description: Once the map is full, BPF programs do not count new containers
          on {{ .Labels.instance }}. Counters from cpu.stat are not affected.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipMapFull.md
        summary: The kernel-gossip BPF map {{ .Labels.map }} on {{ .Labels.instance
          }} is {{ $value | humanizePercentage }} full.
      expr: kernel_gossip_exporter_map_entries / kernel_gossip_exporter_map_capacity
        > 0.9
      for: 15m
      labels:
        severity: warning
    - alert: KernelGossipEventsLost
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&var-instance={{ .Labels.instance | urlquery }}&viewPanel=17
        description: During the last 5m, {{ $value | printf "%.3f" }} events per second
          were lost on {{ .Labels.instance }}. Metrics that count these events are
          too low.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipEventsLost.md
        summary: The kernel-gossip exporter at {{ .Labels.instance }} loses events.
      expr: rate(kernel_gossip_exporter_events_lost_total{reason!="skipped"}[5m])
        > 0
      for: 15m
      labels:
        severity: warning
    - alert: KernelGossipReportedUsageMissing
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&viewPanel=1
        description: Every request for the CPU usage that the kubelet reports fails
          ({{ .Labels.result }}) on {{ $value }} node(s). KernelGossipMetricsLie and
          KernelGossipMetricsLieBurn can't fire for the containers on these nodes.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipReportedUsageMissing.md
        summary: The kernel-gossip exporters on {{ $value }} node(s) can't read the
          reported CPU usage.
      expr: |
        count by (cluster, result) (
          sum by (cluster, job, instance, result) (rate(kernel_gossip_exporter_reported_polls_total{result!="success"}[10m])) > 0
            unless on (cluster, job, instance)
          sum by (cluster, job, instance) (rate(kernel_gossip_exporter_reported_polls_total{result="success"}[10m])) > 0
            and on (cluster, job, instance)
          kernel_gossip_exporter_build_info
        )
      for: 15m
      labels:
        severity: warning
    - alert: KernelGossipEventsNotAccepted
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&var-instance={{ .Labels.instance | urlquery }}&viewPanel=23
        description: Events from {{ .Labels.instance }} have been rejected or have
          not reached the operator for 10m. Their KernelWhispers and PodBirthCertificates
          are missing.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipEventsNotAccepted.md
        summary: The kernel-gossip operator does not accept events from the exporter
          at {{ .Labels.instance }}.
      expr: |
        sum by (cluster, job, instance) (rate(kernel_gossip_whisper_events_dropped_total{reason!="shutdown"}[15m])) > 0
          or
        (
          sum by (cluster, job, instance) (rate(kernel_gossip_whisper_requests_total{outcome!="ok"}[15m])) > 0
            unless
          sum by (cluster, job, instance) (rate(kernel_gossip_whisper_requests_total{outcome="ok"}[15m])) > 0
        )
      for: 10m
      labels:
        severity: warning
    - alert: KernelGossipLabelsOverwritten
      annotations:
        dashboard_url: /d/kernel-gossip-node?var-cluster={{ .Labels.cluster | urlquery
          }}&viewPanel=11
        description: Prometheus replaced the labels namespace, pod and container of
          {{ $value }} measured container(s) with the labels of the exporter's pod.
          The rules ignore these series, so no alert fires for these containers.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipLabelsOverwritten.md
        summary: Job {{ .Labels.job }} scrapes the kernel-gossip exporters without
          honor_labels.
      expr: |
        count by (cluster, job) (
          kernel_gossip_cpu_usage_seconds_total{exported_pod!=""}
            or
          kernel_gossip_cpu_usage_seconds_total{exported_container!=""}
        )
      for: 15m
      labels:
        severity: warning
    - alert: KernelGossipScrapeIntervalTooLong
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&viewPanel=1
        description: Each exporter was scraped at most {{ $value }} times in 15m.
          With a scrape interval above 60s, alerts about delayed requests and waiting
          for a CPU fire late or never.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipScrapeIntervalTooLong.md
        summary: Job {{ .Labels.job }} scrapes the kernel-gossip exporters too rarely.
      expr: |
        max by (cluster, job) (
          count_over_time(up[15m])
            and on (cluster, job, instance)
          last_over_time(kernel_gossip_exporter_build_info[15m])
        ) < 12
      for: 15m
      labels:
        severity: warning
