# Generated from rules/lean/kernel-gossip-cpu.rules.yml by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/part-of: kernel-gossip
  name: kernel-gossip-cpu
  namespace: kernel-gossip
spec:
  groups:
  - interval: 1m
    name: kernel-gossip-cpu
    rules:
    - expr: |
        sum by (cluster, namespace, pod, container, instance) (
          rate(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[5m])
            or
          rate(kernel_gossip_cpu_periods_total{exported_container="",exported_pod=""}[5m])
        )
      record: container:kernel_gossip_cpu_periods:rate5m
    - expr: |
        clamp_max(
          sum by (cluster, namespace, pod, container, instance) (
            max without (counter) (
              label_replace(rate(kernel_gossip_cpu_effective_throttled_periods_total{exported_container="",exported_pod=""}[5m]), "counter", "effective", "", "")
                or
              rate(kernel_gossip_cpu_throttled_periods_total{exported_container="",exported_pod=""}[5m])
                unless
              rate(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[5m])
            )
          )
            /
          (sum by (cluster, namespace, pod, container, instance) (
            rate(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[5m])
              or
            rate(kernel_gossip_cpu_periods_total{exported_container="",exported_pod=""}[5m])
          ) > 0)
        , 1)
      record: container:kernel_gossip_cpu_throttled_periods:ratio_rate5m
    - expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_usage_seconds_total{exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_cpu_usage_cores:rate5m
    - expr: max by (cluster, namespace, pod, container, instance) (kernel_gossip_cpu_limit_cores{exported_container="",exported_pod=""})
      record: container:kernel_gossip_cpu_limit_cores:max
    - expr: |
        max by (cluster, namespace, pod, container, instance) (
          avg_over_time(kernel_gossip_cpu_reported_cores{exported_container="",exported_pod=""}[5m])
            unless
          kernel_gossip_cpu_reported_age_seconds{exported_container="",exported_pod=""} > 120
        )
      record: container:kernel_gossip_cpu_reported_cores:avg5m
    - expr: container:kernel_gossip_cpu_reported_cores:avg5m / on (cluster, namespace,
        pod, container, instance) container:kernel_gossip_cpu_limit_cores:max
      record: container:kernel_gossip_cpu_reported:ratio_limit_avg5m
    - expr: |
        sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_runqueue_wait_seconds_sum{exported_container="",exported_pod=""}[5m]))
          or on (cluster, namespace, pod, container, instance)
        container:kernel_gossip_cpu_runqueue_wait_seconds_native:rate5m
      record: container:kernel_gossip_cpu_runqueue_wait_seconds:rate5m
    - expr: |
        sum by (cluster, namespace, pod, container, instance) (
          label_replace(rate(kernel_gossip_cpu_throttled_seconds_total{exported_container="",exported_pod=""}[5m]), "kind", "throttled", "", "")
            or
          clamp_min(max by (cluster, instance) (kernel_gossip_node_cpus) - on (cluster, instance) group_right () container:kernel_gossip_cpu_usage_cores:rate5m, 0)
            < on (cluster, namespace, pod, container, instance)
          sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_wait_by_seconds_total{exported_container="",exported_pod=""}[5m]))
            or
          sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_wait_by_seconds_total{exported_container="",exported_pod=""}[5m]))
        )
      record: container:kernel_gossip_cpu_gap_cores:rate5m
  - interval: 1m
    name: kernel-gossip-cpu-throttled
    rules:
    - expr: |
        group by (cluster, namespace, pod, container) (
          kernel_gossip_container_info{exported_container="",exported_pod=""}
            and on (cluster, namespace, workload, workload_kind)
          kernel_gossip_operator_workload_throttle_budget{budget="off"}
            or
          kernel_gossip_container_info{exported_container="",exported_pod=""}
            and on (cluster, namespace)
          kernel_gossip_operator_namespace_throttle_budget{budget="off"}
            unless on (cluster, namespace, workload, workload_kind)
          kernel_gossip_operator_workload_throttle_budget
        )
      record: container:kernel_gossip_cpu_throttle_budget_off:info
    - expr: |
        group by (cluster, namespace, pod, container, workload, workload_kind) (
          label_replace(label_join(
            kernel_gossip_container_info{exported_container="",exported_pod=""}
              * on (cluster, namespace, workload, workload_kind) group_left (entry)
            (
              group by (cluster, namespace, workload, workload_kind, entry) (label_replace(kernel_gossip_operator_workload_latency_sensitive == 1, "entry", "*", "", ""))
                or on (cluster, namespace, workload, workload_kind)
              group by (cluster, namespace, workload, workload_kind) (kernel_gossip_operator_workload_container_latency_sensitive)
            )
          , "entry", "", "entry", "container"), "entry", "*", "entry", "[*].*")
            and on (cluster, namespace, workload, workload_kind, entry)
          (
            group by (cluster, namespace, workload, workload_kind, entry) (label_replace(kernel_gossip_operator_workload_latency_sensitive == 1, "entry", "*", "", ""))
              or
            group by (cluster, namespace, workload, workload_kind, entry) (label_replace(kernel_gossip_operator_workload_container_latency_sensitive, "entry", "$1", "container", "(.+)"))
          )
            or
          label_replace(label_join(
            kernel_gossip_container_info{workload_kind!~"|CronJob|EphemeralRunner|Job|TaskRun|Workflow",exported_container="",exported_pod=""}
              * on (cluster, namespace) group_left (entry)
            (
              group by (cluster, namespace, entry) (label_replace(kernel_gossip_operator_namespace_latency_sensitive, "entry", "*", "", ""))
                or on (cluster, namespace)
              group by (cluster, namespace) (kernel_gossip_operator_namespace_container_latency_sensitive)
            )
          , "entry", "", "entry", "container"), "entry", "*", "entry", "[*].*")
            and on (cluster, namespace, entry)
          (
            group by (cluster, namespace, entry) (label_replace(kernel_gossip_operator_namespace_latency_sensitive, "entry", "*", "", ""))
              or
            group by (cluster, namespace, entry) (label_replace(kernel_gossip_operator_namespace_container_latency_sensitive, "entry", "$1", "container", "(.+)"))
          )
            unless on (cluster, namespace, workload, workload_kind)
          kernel_gossip_operator_workload_latency_sensitive
        )
          unless on (cluster, namespace, pod, container)
        container:kernel_gossip_cpu_throttle_budget_off:info
      record: container:kernel_gossip_latency_sensitive:info
    - alert: KernelGossipCPUThrottled
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=8
        description: The {{ if .Labels.container }}container{{ else }}pod{{ end }}
          used up its CPU quota in {{ $value | humanizePercentage }} of the periods
          in which it ran during the last 5m. Throttling alone is not an incident.
          Check whether latency is affected.{{ with printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }} The recommended CPU limit is {{ . | first | value | printf "%.3f"
          | reReplaceAll "^0[.]0*|[.]" "" }}m.{{ end }}
        limit_cores: '{{ with printf "container:kernel_gossip_cpu_limit_cores:max{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        period_seconds: "300"
        recommended_limit_cores: '{{ with printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.3f" }}{{ end }}'
        reported_cores: '{{ with printf "container:kernel_gossip_cpu_reported_cores:avg5m{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPUThrottled.md
        signal_type: cpu_throttle
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} ({{
          with .Labels.container }}container {{ . }}{{ else }}pod level{{ end }}){{
          else }}{{ .Labels.container }} on {{ .Labels.instance }}{{ end }} is throttled
          in {{ $value | humanizePercentage }} of CPU periods.'
        throttle_percentage: '{{ $value | humanizePercentage | reReplaceAll "%" ""
          }}'
      expr: |
        (
          container:kernel_gossip_cpu_throttled_periods:ratio_rate5m > 0.25
            and on (cluster, namespace, pod, container, instance)
          container:kernel_gossip_cpu_periods:rate5m >= 1
        )
          * on (cluster, namespace, pod, container, instance) group_left (workload, workload_kind)
        (
          topk by (cluster, namespace, pod, container, instance) (1, group by (cluster, namespace, pod, container, instance, workload, workload_kind) (
            last_over_time(kernel_gossip_container_info{exported_container="",exported_pod=""}[5m])
          ))
            or on (cluster, namespace, pod, container, instance)
          group by (cluster, namespace, pod, container, instance) (container:kernel_gossip_cpu_periods:rate5m or container:kernel_gossip_cpu_limit_cores:max)
        )
          unless on (cluster, namespace, pod, container)
        container:kernel_gossip_cpu_throttle_budget_off:info
          unless on (cluster, namespace, pod, container)
        kernel_gossip_cpu_limit_inherited{exported_container="",exported_pod=""}
          unless on (cluster, namespace, pod, container)
        last_over_time(kernel_gossip_cpu_throttled_by_pod{exported_container="",exported_pod=""}[5m])
      for: 15m
      labels:
        severity: info
  - interval: 1m
    name: kernel-gossip-cpu-needless
    rules:
    - alert: KernelGossipCPUThrottledNeedlessly
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=8
        description: The {{ if .Labels.container }}container{{ else }}pod{{ end }}
          was throttled in {{ $value | humanizePercentage }} of the periods in which
          it ran during the last 1h. The CPU was idle for most of the throttled time,
          so the limit protects no other container. Raise or remove the limit.{{ with
          printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }} The recommended CPU limit is {{ . | first | value | printf "%.3f"
          | reReplaceAll "^0[.]0*|[.]" "" }}m.{{ end }}
        limit_cores: '{{ with printf "container:kernel_gossip_cpu_limit_cores:max{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        period_seconds: "3600"
        recommended_limit_cores: '{{ with printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.3f" }}{{ end }}'
        reported_cores: '{{ with printf "max(avg_over_time(kernel_gossip_cpu_reported_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}[1h]))"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPUThrottledNeedlessly.md
        signal_type: cpu_throttle
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} ({{
          with .Labels.container }}container {{ . }}{{ else }}pod level{{ end }}){{
          else }}{{ .Labels.container }} on {{ .Labels.instance }}{{ end }} is throttled
          in {{ $value | humanizePercentage }} of CPU periods, mostly while the CPU
          is idle.'
        throttle_percentage: '{{ $value | humanizePercentage | reReplaceAll "%" ""
          }}'
      expr: |
        (
          (clamp_max( sum by (cluster, namespace, pod, container, instance) ( max without (counter) ( label_replace(rate(kernel_gossip_cpu_effective_throttled_periods_total{exported_container="",exported_pod=""}[1h]), "counter", "effective", "", "") or rate(kernel_gossip_cpu_throttled_periods_total{exported_container="",exported_pod=""}[1h]) unless rate(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[1h]) ) ) / (sum by (cluster, namespace, pod, container, instance) ( rate(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[1h]) or rate(kernel_gossip_cpu_periods_total{exported_container="",exported_pod=""}[1h]) ) > 0) , 1)) > 0.25
            and on (cluster, namespace, pod, container, instance)
          container:kernel_gossip_cpu_throttled_periods:ratio_rate5m > 0.25
            and on (cluster, namespace, pod, container, instance)
          (sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_throttled_idle_seconds_total{exported_container="",exported_pod=""}[1h])) / (sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_throttled_seconds_total{exported_container="",exported_pod=""}[1h])) > 0)) >= 0.5
            and on (cluster, namespace, pod, container, instance)
          (sum by (cluster, namespace, pod, container, instance) ( increase(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[1h]) or increase(kernel_gossip_cpu_periods_total{exported_container="",exported_pod=""}[1h]) ) / 3600) >= 1
        )
          * on (cluster, namespace, pod, container, instance) group_left (workload, workload_kind)
        (
          topk by (cluster, namespace, pod, container, instance) (1, group by (cluster, namespace, pod, container, instance, workload, workload_kind) (
            last_over_time(kernel_gossip_container_info{exported_container="",exported_pod=""}[5m])
          ))
            or on (cluster, namespace, pod, container, instance)
          group by (cluster, namespace, pod, container, instance) (container:kernel_gossip_cpu_periods:rate5m or container:kernel_gossip_cpu_limit_cores:max)
        )
          unless on (cluster, namespace, pod, container)
        container:kernel_gossip_cpu_throttle_budget_off:info
          unless on (cluster, namespace, pod, container)
        kernel_gossip_cpu_limit_inherited{exported_container="",exported_pod=""}
          unless on (cluster, namespace, pod, container)
        last_over_time(kernel_gossip_cpu_throttled_by_pod{exported_container="",exported_pod=""}[5m])
      for: 30m
      labels:
        severity: warning
  - interval: 1m
    name: kernel-gossip-cpu-neighbours
    rules:
    - expr: |
        topk by (cluster, namespace, pod, container, instance) (1,
          sum by (cluster, namespace, pod, container, instance, by_namespace, by_pod, by_container) (rate(kernel_gossip_cpu_wait_by_seconds_total{by_container!="other",exported_container="",exported_pod=""}[5m]))
            / ignoring (by_namespace, by_pod, by_container) group_left ()
          (
            sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_wait_by_seconds_total{exported_container="",exported_pod=""}[5m])) > 0
              and on (cluster, namespace, pod, container, instance)
            container:kernel_gossip_cpu_runqueue_wait_seconds:rate5m >= 0.1
          )
        )
      record: container:kernel_gossip_cpu_wait_by_most:ratio_rate5m
    - alert: KernelGossipCPUStarved
      annotations:
        cpu_taken_by: '{{ with printf "100 * container:kernel_gossip_cpu_wait_by_most:ratio_rate5m{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ with first . }}{{ if .Labels.by_pod }}{{ .Labels.by_namespace
          }}/{{ .Labels.by_pod }}/{{ end }}{{ .Labels.by_container }}{{ end }}{{ end
          }}'
        cpu_taken_by_percent: '{{ with printf "100 * container:kernel_gossip_cpu_wait_by_most:ratio_rate5m{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.0f" }}{{ end }}'
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=14
        description: Threads of the container waited for a CPU for {{ $value | humanizePercentage
          }} of the time in which they were runnable during the last 5m. The CPU limit
          is not the main cause. The {{ if .Labels.pod }}node{{ else }}machine{{ end
          }} probably has more work than CPUs.{{ with printf "100 * container:kernel_gossip_cpu_wait_by_most:ratio_rate5m{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }} The largest CPU consumer during the waits was {{ with first .
          }}{{ if .Labels.by_pod }}{{ .Labels.by_namespace }}/{{ .Labels.by_pod }}/{{
          end }}{{ .Labels.by_container }}{{ end }}.{{ end }}
        period_seconds: "300"
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPUStarved.md
        runqueue_wait_percent: '{{ $value | humanizePercentage | reReplaceAll "%"
          "" }}'
        signal_type: cpu_starvation
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} ({{
          with .Labels.container }}container {{ . }}{{ else }}pod level{{ end }}){{
          else }}{{ .Labels.container }} on {{ .Labels.instance }}{{ end }} waits
          for a CPU for {{ $value | humanizePercentage }} of its runnable time.'
      expr: |
        (container:kernel_gossip_cpu_runqueue_wait_seconds:rate5m / on (cluster, namespace, pod, container, instance) (container:kernel_gossip_cpu_runqueue_wait_seconds:rate5m + on (cluster, namespace, pod, container, instance) container:kernel_gossip_cpu_usage_cores:rate5m > 0)) > 0.5
          and on (cluster, namespace, pod, container, instance)
        container:kernel_gossip_cpu_runqueue_wait_seconds:rate5m >= 0.1
          unless on (cluster, namespace, pod, container, instance)
        (sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_wait_by_seconds_total{exported_container="",exported_pod=""}[5m])) / on (cluster, namespace, pod, container, instance) (container:kernel_gossip_cpu_runqueue_wait_seconds:rate5m > 0)) <= 0.5
          unless on (cluster, namespace, pod, container, instance)
        (
          container:kernel_gossip_cpu_throttled_periods:ratio_rate5m > 0.25
            unless on (cluster, namespace, pod, container, instance)
          (sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_wait_by_seconds_total{exported_container="",exported_pod=""}[5m])) / on (cluster, namespace, pod, container, instance) (container:kernel_gossip_cpu_runqueue_wait_seconds:rate5m > 0)) > 0.5
        )
          unless on (cluster, namespace, pod, container, instance)
        last_over_time(kernel_gossip_cpu_wait_harmless{exported_container="",exported_pod=""}[2m])
      for: 10m
      labels:
        severity: warning
  - interval: 1m
    name: kernel-gossip-cpu-hidden
    rules:
    - alert: KernelGossipMetricsLie
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=8
        description: The reported CPU usage is below 60% of the limit, but the {{
          if .Labels.container }}container{{ else }}pod{{ end }} was throttled in
          {{ $value | humanizePercentage }} of the periods in which it ran. The {{
          if .Labels.container }}container{{ else }}pod{{ end }} works in bursts that
          are shorter than the window over which usage is averaged.{{ with printf
          "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }} The recommended CPU limit is {{ . | first | value | printf "%.3f"
          | reReplaceAll "^0[.]0*|[.]" "" }}m.{{ end }}
        limit_cores: '{{ with printf "container:kernel_gossip_cpu_limit_cores:max{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        period_seconds: "300"
        recommended_limit_cores: '{{ with printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.3f" }}{{ end }}'
        reported_cores: '{{ with printf "container:kernel_gossip_cpu_reported_cores:avg5m{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipMetricsLie.md
        signal_type: cpu_throttle
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} ({{
          with .Labels.container }}container {{ . }}{{ else }}pod level{{ end }}){{
          else }}{{ .Labels.container }} on {{ .Labels.instance }}{{ end }} is throttled
          in {{ $value | humanizePercentage }} of CPU periods despite low CPU usage.'
        throttle_percentage: '{{ $value | humanizePercentage | reReplaceAll "%" ""
          }}'
      expr: |
        (
          container:kernel_gossip_cpu_throttled_periods:ratio_rate5m > 0.25
            and on (cluster, namespace, pod, container, instance)
          container:kernel_gossip_cpu_reported:ratio_limit_avg5m < 0.6
            and on (cluster, namespace, pod, container, instance)
          container:kernel_gossip_cpu_periods:rate5m >= 1
        )
          * on (cluster, namespace, pod, container, instance) group_left (workload, workload_kind)
        (
          topk by (cluster, namespace, pod, container, instance) (1, group by (cluster, namespace, pod, container, instance, workload, workload_kind) (
            last_over_time(kernel_gossip_container_info{exported_container="",exported_pod=""}[5m])
          ))
            or on (cluster, namespace, pod, container, instance)
          group by (cluster, namespace, pod, container, instance) (container:kernel_gossip_cpu_periods:rate5m or container:kernel_gossip_cpu_limit_cores:max)
        )
          unless on (cluster, namespace, pod, container)
        container:kernel_gossip_cpu_throttle_budget_off:info
          unless on (cluster, namespace, pod, container)
        kernel_gossip_cpu_limit_inherited{exported_container="",exported_pod=""}
          unless on (cluster, namespace, pod, container)
        last_over_time(kernel_gossip_cpu_throttled_by_pod{exported_container="",exported_pod=""}[5m])
      for: 10m
      labels:
        severity: warning
  - interval: 1m
    name: kernel-gossip-cpu-budget
    rules:
    - alert: KernelGossipMetricsLieBurn
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=8
        description: The {{ if .Labels.container }}container{{ else }}pod{{ end }}
          is throttled in {{ $value | humanizePercentage }} of the periods in which
          it runs, against a budget of 5%, and the throttling continues. Usage dashboards
          do not show this, because the reported CPU usage averages less than 60%
          of the limit.{{ with printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }} The recommended CPU limit is {{ . | first | value | printf "%.3f"
          | reReplaceAll "^0[.]0*|[.]" "" }}m.{{ end }}
        limit_cores: '{{ with printf "container:kernel_gossip_cpu_limit_cores:max{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        period_seconds: "3600"
        recommended_limit_cores: '{{ with printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.3f" }}{{ end }}'
        reported_cores: '{{ with printf "max(avg_over_time(kernel_gossip_cpu_reported_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}[1h]))"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipMetricsLieBurn.md
        signal_type: cpu_throttle
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} ({{
          with .Labels.container }}container {{ . }}{{ else }}pod level{{ end }}){{
          else }}{{ .Labels.container }} on {{ .Labels.instance }}{{ end }} was throttled
          in {{ $value | humanizePercentage }} of CPU periods during the last 1h despite
          low CPU usage.'
        throttle_percentage: '{{ $value | humanizePercentage | reReplaceAll "%" ""
          }}'
      expr: |
        (
          (clamp_max( sum by (cluster, namespace, pod, container, instance) ( max without (counter) ( label_replace(rate(kernel_gossip_cpu_effective_throttled_periods_total{exported_container="",exported_pod=""}[1h]), "counter", "effective", "", "") or rate(kernel_gossip_cpu_throttled_periods_total{exported_container="",exported_pod=""}[1h]) unless rate(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[1h]) ) ) / (sum by (cluster, namespace, pod, container, instance) ( rate(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[1h]) or rate(kernel_gossip_cpu_periods_total{exported_container="",exported_pod=""}[1h]) ) > 0) , 1)) > 14.4 * 0.05
            and on (cluster, namespace, pod, container, instance)
          container:kernel_gossip_cpu_throttled_periods:ratio_rate5m > 14.4 * 0.05
            and on (cluster, namespace, pod, container, instance)
          (max by (cluster, namespace, pod, container, instance) (avg_over_time(kernel_gossip_cpu_reported_cores{exported_container="",exported_pod=""}[1h])) / on (cluster, namespace, pod, container, instance) container:kernel_gossip_cpu_limit_cores:max) < 0.6
            and on (cluster, namespace, pod, container, instance)
          (sum by (cluster, namespace, pod, container, instance) ( increase(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[1h]) or increase(kernel_gossip_cpu_periods_total{exported_container="",exported_pod=""}[1h]) ) / 3600) >= 1
            unless on (cluster, namespace, pod, container, instance)
          (sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_throttled_idle_seconds_total{exported_container="",exported_pod=""}[1h])) / (sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_throttled_seconds_total{exported_container="",exported_pod=""}[1h])) > 0)) < 0.5
        )
          * on (cluster, namespace, pod, container, instance) group_left (workload, workload_kind)
        (
          topk by (cluster, namespace, pod, container, instance) (1, group by (cluster, namespace, pod, container, instance, workload, workload_kind) (
            last_over_time(kernel_gossip_container_info{exported_container="",exported_pod=""}[5m])
          ))
            or on (cluster, namespace, pod, container, instance)
          group by (cluster, namespace, pod, container, instance) (container:kernel_gossip_cpu_periods:rate5m or container:kernel_gossip_cpu_limit_cores:max)
        )
          unless on (cluster, namespace, pod, container)
        container:kernel_gossip_cpu_throttle_budget_off:info
          unless on (cluster, namespace, pod, container)
        kernel_gossip_cpu_limit_inherited{exported_container="",exported_pod=""}
          unless on (cluster, namespace, pod, container)
        last_over_time(kernel_gossip_cpu_throttled_by_pod{exported_container="",exported_pod=""}[5m])
      for: 2m
      labels:
        severity: critical
        window: 1h
  - interval: 1h
    name: kernel-gossip-cpu-hour
    rules:
    - expr: |
        sum by (cluster, namespace, pod, container, instance) (
          increase(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[1h])
            or
          increase(kernel_gossip_cpu_periods_total{exported_container="",exported_pod=""}[1h])
        )
      record: container:kernel_gossip_cpu_periods:increase1h
    - expr: |
        sum by (cluster, namespace, pod, container, instance) (
          max without (counter) (
            label_replace(increase(kernel_gossip_cpu_effective_throttled_periods_total{exported_container="",exported_pod=""}[1h]), "counter", "effective", "", "")
              or
            increase(kernel_gossip_cpu_throttled_periods_total{exported_container="",exported_pod=""}[1h])
              unless
            increase(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[1h])
          )
        )
      record: container:kernel_gossip_cpu_throttled_periods:increase1h
    - expr: max by (cluster, namespace, pod, container, instance) (avg_over_time(kernel_gossip_cpu_reported_cores{exported_container="",exported_pod=""}[1h]))
      record: container:kernel_gossip_cpu_reported_cores:avg1h
  - interval: 3m
    name: kernel-gossip-cpu-slow
    rules:
    - expr: sum by (cluster, namespace, pod, container, instance) (sum_over_time(container:kernel_gossip_cpu_periods:increase1h[1d]))
        / 86400
      record: container:kernel_gossip_cpu_periods:rate1d
    - expr: sum by (cluster, namespace, pod, container, instance) (sum_over_time(container:kernel_gossip_cpu_periods:increase1h[3d]))
        / 259200
      record: container:kernel_gossip_cpu_periods:rate3d
    - alert: KernelGossipMetricsLieBurn
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=8
        description: The {{ if .Labels.container }}container{{ else }}pod{{ end }}
          is throttled in {{ $value | humanizePercentage }} of the periods in which
          it runs, against a budget of 5%, and the throttling continues. Usage dashboards
          do not show this, because the reported CPU usage averages less than 60%
          of the limit.{{ with printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }} The recommended CPU limit is {{ . | first | value | printf "%.3f"
          | reReplaceAll "^0[.]0*|[.]" "" }}m.{{ end }}
        limit_cores: '{{ with printf "container:kernel_gossip_cpu_limit_cores:max{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        period_seconds: "21600"
        recommended_limit_cores: '{{ with printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.3f" }}{{ end }}'
        reported_cores: '{{ with printf "max(avg_over_time(kernel_gossip_cpu_reported_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}[6h]))"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipMetricsLieBurn.md
        signal_type: cpu_throttle
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} ({{
          with .Labels.container }}container {{ . }}{{ else }}pod level{{ end }}){{
          else }}{{ .Labels.container }} on {{ .Labels.instance }}{{ end }} was throttled
          in {{ $value | humanizePercentage }} of CPU periods during the last 6h despite
          low CPU usage.'
        throttle_percentage: '{{ $value | humanizePercentage | reReplaceAll "%" ""
          }}'
      expr: |
        (
          (clamp_max( sum by (cluster, namespace, pod, container, instance) ( max without (counter) ( label_replace(increase(kernel_gossip_cpu_effective_throttled_periods_total{exported_container="",exported_pod=""}[6h]), "counter", "effective", "", "") or increase(kernel_gossip_cpu_throttled_periods_total{exported_container="",exported_pod=""}[6h]) unless increase(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[6h]) ) ) / 21600 / on (cluster, namespace, pod, container, instance) ((sum by (cluster, namespace, pod, container, instance) ( increase(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[6h]) or increase(kernel_gossip_cpu_periods_total{exported_container="",exported_pod=""}[6h]) ) / 21600) > 0) , 1)) > 6 * 0.05
            and on (cluster, namespace, pod, container, instance)
          (clamp_max( sum by (cluster, namespace, pod, container, instance) ( max without (counter) ( label_replace(rate(kernel_gossip_cpu_effective_throttled_periods_total{exported_container="",exported_pod=""}[30m]), "counter", "effective", "", "") or rate(kernel_gossip_cpu_throttled_periods_total{exported_container="",exported_pod=""}[30m]) unless rate(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[30m]) ) ) / (sum by (cluster, namespace, pod, container, instance) ( rate(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[30m]) or rate(kernel_gossip_cpu_periods_total{exported_container="",exported_pod=""}[30m]) ) > 0) , 1)) > 6 * 0.05
            and on (cluster, namespace, pod, container, instance)
          (max by (cluster, namespace, pod, container, instance) (avg_over_time(kernel_gossip_cpu_reported_cores{exported_container="",exported_pod=""}[6h])) / on (cluster, namespace, pod, container, instance) container:kernel_gossip_cpu_limit_cores:max) < 0.6
            and on (cluster, namespace, pod, container, instance)
          (sum by (cluster, namespace, pod, container, instance) ( increase(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[6h]) or increase(kernel_gossip_cpu_periods_total{exported_container="",exported_pod=""}[6h]) ) / 21600) >= 1
            unless on (cluster, namespace, pod, container, instance)
          (sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_throttled_idle_seconds_total{exported_container="",exported_pod=""}[1h])) / (sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_throttled_seconds_total{exported_container="",exported_pod=""}[1h])) > 0)) < 0.5
        )
          * on (cluster, namespace, pod, container, instance) group_left (workload, workload_kind)
        (
          topk by (cluster, namespace, pod, container, instance) (1, group by (cluster, namespace, pod, container, instance, workload, workload_kind) (
            last_over_time(kernel_gossip_container_info{exported_container="",exported_pod=""}[5m])
          ))
            or on (cluster, namespace, pod, container, instance)
          group by (cluster, namespace, pod, container, instance) (container:kernel_gossip_cpu_periods:rate5m or container:kernel_gossip_cpu_limit_cores:max)
        )
          unless on (cluster, namespace, pod, container)
        container:kernel_gossip_cpu_throttle_budget_off:info
          unless on (cluster, namespace, pod, container)
        kernel_gossip_cpu_limit_inherited{exported_container="",exported_pod=""}
          unless on (cluster, namespace, pod, container)
        last_over_time(kernel_gossip_cpu_throttled_by_pod{exported_container="",exported_pod=""}[30m])
      for: 15m
      labels:
        severity: critical
        window: 6h
    - alert: KernelGossipMetricsLieBurn
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=8
        description: The {{ if .Labels.container }}container{{ else }}pod{{ end }}
          is throttled in {{ $value | humanizePercentage }} of the periods in which
          it runs, against a budget of 5%, and the throttling continues. Usage dashboards
          do not show this, because the reported CPU usage averages less than 60%
          of the limit.{{ with printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }} The recommended CPU limit is {{ . | first | value | printf "%.3f"
          | reReplaceAll "^0[.]0*|[.]" "" }}m.{{ end }}
        limit_cores: '{{ with printf "container:kernel_gossip_cpu_limit_cores:max{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        period_seconds: "86400"
        recommended_limit_cores: '{{ with printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.3f" }}{{ end }}'
        reported_cores: '{{ with printf "avg_over_time(container:kernel_gossip_cpu_reported_cores:avg1h{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}[1d])"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipMetricsLieBurn.md
        signal_type: cpu_throttle
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} ({{
          with .Labels.container }}container {{ . }}{{ else }}pod level{{ end }}){{
          else }}{{ .Labels.container }} on {{ .Labels.instance }}{{ end }} was throttled
          in {{ $value | humanizePercentage }} of CPU periods during the last 1d despite
          low CPU usage.'
        throttle_percentage: '{{ $value | humanizePercentage | reReplaceAll "%" ""
          }}'
      expr: |
        (
          (clamp_max( sum by (cluster, namespace, pod, container, instance) (sum_over_time(container:kernel_gossip_cpu_throttled_periods:increase1h[1d])) / (sum by (cluster, namespace, pod, container, instance) (sum_over_time(container:kernel_gossip_cpu_periods:increase1h[1d])) > 0) , 1)) > 3 * 0.05
            and on (cluster, namespace, pod, container, instance)
          (clamp_max( sum by (cluster, namespace, pod, container, instance) ( max without (counter) ( label_replace(rate(kernel_gossip_cpu_effective_throttled_periods_total{exported_container="",exported_pod=""}[2h]), "counter", "effective", "", "") or rate(kernel_gossip_cpu_throttled_periods_total{exported_container="",exported_pod=""}[2h]) unless rate(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[2h]) ) ) / (sum by (cluster, namespace, pod, container, instance) ( rate(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[2h]) or rate(kernel_gossip_cpu_periods_total{exported_container="",exported_pod=""}[2h]) ) > 0) , 1)) > 3 * 0.05
            and on (cluster, namespace, pod, container, instance)
          (max by (cluster, namespace, pod, container, instance) (avg_over_time(container:kernel_gossip_cpu_reported_cores:avg1h[1d])) / on (cluster, namespace, pod, container, instance) container:kernel_gossip_cpu_limit_cores:max) < 0.6
            and on (cluster, namespace, pod, container, instance)
          container:kernel_gossip_cpu_periods:rate1d >= 1
        )
          * on (cluster, namespace, pod, container, instance) group_left (workload, workload_kind)
        (
          topk by (cluster, namespace, pod, container, instance) (1, group by (cluster, namespace, pod, container, instance, workload, workload_kind) (
            last_over_time(kernel_gossip_container_info{exported_container="",exported_pod=""}[5m])
          ))
            or on (cluster, namespace, pod, container, instance)
          group by (cluster, namespace, pod, container, instance) (container:kernel_gossip_cpu_periods:rate5m or container:kernel_gossip_cpu_limit_cores:max)
        )
          unless on (cluster, namespace, pod, container)
        container:kernel_gossip_cpu_throttle_budget_off:info
          unless on (cluster, namespace, pod, container)
        kernel_gossip_cpu_limit_inherited{exported_container="",exported_pod=""}
          unless on (cluster, namespace, pod, container)
        last_over_time(kernel_gossip_cpu_throttled_by_pod{exported_container="",exported_pod=""}[2h])
      for: 1h
      labels:
        severity: warning
        window: 1d
    - alert: KernelGossipMetricsLieBurn
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=8
        description: The {{ if .Labels.container }}container{{ else }}pod{{ end }}
          is throttled in {{ $value | humanizePercentage }} of the periods in which
          it runs, against a budget of 5%, and the throttling continues. Usage dashboards
          do not show this, because the reported CPU usage averages less than 60%
          of the limit.{{ with printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }} The recommended CPU limit is {{ . | first | value | printf "%.3f"
          | reReplaceAll "^0[.]0*|[.]" "" }}m.{{ end }}
        limit_cores: '{{ with printf "container:kernel_gossip_cpu_limit_cores:max{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        period_seconds: "259200"
        recommended_limit_cores: '{{ with printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.3f" }}{{ end }}'
        reported_cores: '{{ with printf "avg_over_time(container:kernel_gossip_cpu_reported_cores:avg1h{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}[3d])"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipMetricsLieBurn.md
        signal_type: cpu_throttle
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} ({{
          with .Labels.container }}container {{ . }}{{ else }}pod level{{ end }}){{
          else }}{{ .Labels.container }} on {{ .Labels.instance }}{{ end }} was throttled
          in {{ $value | humanizePercentage }} of CPU periods during the last 3d despite
          low CPU usage.'
        throttle_percentage: '{{ $value | humanizePercentage | reReplaceAll "%" ""
          }}'
      expr: |
        (
          (clamp_max( sum by (cluster, namespace, pod, container, instance) (sum_over_time(container:kernel_gossip_cpu_throttled_periods:increase1h[3d])) / (sum by (cluster, namespace, pod, container, instance) (sum_over_time(container:kernel_gossip_cpu_periods:increase1h[3d])) > 0) , 1)) > 1 * 0.05
            and on (cluster, namespace, pod, container, instance)
          (clamp_max( sum by (cluster, namespace, pod, container, instance) ( max without (counter) ( label_replace(increase(kernel_gossip_cpu_effective_throttled_periods_total{exported_container="",exported_pod=""}[6h]), "counter", "effective", "", "") or increase(kernel_gossip_cpu_throttled_periods_total{exported_container="",exported_pod=""}[6h]) unless increase(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[6h]) ) ) / 21600 / on (cluster, namespace, pod, container, instance) ((sum by (cluster, namespace, pod, container, instance) ( increase(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[6h]) or increase(kernel_gossip_cpu_periods_total{exported_container="",exported_pod=""}[6h]) ) / 21600) > 0) , 1)) > 1 * 0.05
            and on (cluster, namespace, pod, container, instance)
          (max by (cluster, namespace, pod, container, instance) (avg_over_time(container:kernel_gossip_cpu_reported_cores:avg1h[3d])) / on (cluster, namespace, pod, container, instance) container:kernel_gossip_cpu_limit_cores:max) < 0.6
            and on (cluster, namespace, pod, container, instance)
          container:kernel_gossip_cpu_periods:rate3d >= 1
        )
          * on (cluster, namespace, pod, container, instance) group_left (workload, workload_kind)
        (
          topk by (cluster, namespace, pod, container, instance) (1, group by (cluster, namespace, pod, container, instance, workload, workload_kind) (
            last_over_time(kernel_gossip_container_info{exported_container="",exported_pod=""}[5m])
          ))
            or on (cluster, namespace, pod, container, instance)
          group by (cluster, namespace, pod, container, instance) (container:kernel_gossip_cpu_periods:rate5m or container:kernel_gossip_cpu_limit_cores:max)
        )
          unless on (cluster, namespace, pod, container)
        container:kernel_gossip_cpu_throttle_budget_off:info
          unless on (cluster, namespace, pod, container)
        kernel_gossip_cpu_limit_inherited{exported_container="",exported_pod=""}
          unless on (cluster, namespace, pod, container)
        last_over_time(kernel_gossip_cpu_throttled_by_pod{exported_container="",exported_pod=""}[6h])
      for: 3h
      labels:
        severity: info
        window: 3d
