# Generated from rules/kernel-gossip-alerts.rules.yml by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/part-of: kernel-gossip
  name: kernel-gossip-alerts
  namespace: kernel-gossip
spec:
  groups:
  - interval: 1m
    name: kernel-gossip-waits
    rules:
    - expr: vector(15)
      labels:
        alert: KernelGossipCPULimitHarmful
        kind: delay
      record: alert:kernel_gossip_wait_minutes:info
    - expr: vector(15)
      labels:
        alert: KernelGossipCPULimitHarmful
        kind: datagrams
      record: alert:kernel_gossip_wait_minutes:info
    - expr: vector(15)
      labels:
        alert: KernelGossipWaitingForCPU
        kind: cpu_wait
      record: alert:kernel_gossip_wait_minutes:info
    - expr: vector(10)
      labels:
        alert: KernelGossipDroppingConnections
        kind: connections
      record: alert:kernel_gossip_wait_minutes:info
    - expr: vector(5)
      labels:
        alert: KernelGossipShortOfMemory
        kind: memory_stall
      record: alert:kernel_gossip_wait_minutes:info
  - interval: 1m
    name: kernel-gossip-harm
    rules:
    - expr: |
        max by (cluster, namespace, workload, workload_kind, team, container, kind) (
          kernel_gossip_harm{kind=~"delay|datagrams",exported_pod=""} and last_over_time(kernel_gossip_harm[90s])
            unless (kernel_gossip_harm_outlier and on (cluster, namespace, workload, workload_kind, container)
              sum by (cluster, namespace, workload, workload_kind, container) (max_over_time(kernel_gossip_harm{kind="delay"}[5m]))
                < count by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_container_info))
        ) >= bool 4
          or
        max by (cluster, namespace, workload, workload_kind, team, container, kind, pod) (
          kernel_gossip_harm{kind!~"delay|datagrams",exported_pod=""} and last_over_time(kernel_gossip_harm[90s])
        ) >= bool 4
      record: workload:kernel_gossip_harm_is_severe:bool
    - expr: |
        group by (cluster, namespace, workload, workload_kind, team, kind) (
          workload:kernel_gossip_harm_is_severe:bool == 1 and sum_over_time(workload:kernel_gossip_harm_is_severe:bool[30m30s]) >= 4
        )
      labels:
        reason: severe
      record: workload:kernel_gossip_harm_due:bool
    - expr: |
        group by (cluster, namespace, workload, workload_kind, team, kind) (last_over_time((
          workload:kernel_gossip_harm_is_severe:bool == 1
            and sum_over_time(workload:kernel_gossip_harm_is_severe:bool[30m30s]) >= 4
            and count_over_time(workload:kernel_gossip_harm_is_severe:bool[12m30s]) < 4
        )[18m30s:1m]))
      labels:
        reason: recurring
      record: workload:kernel_gossip_harm_due:bool
    - expr: |
        group by (cluster, namespace, workload, workload_kind, team, kind) (
          workload:kernel_gossip_harm_is_severe:bool
            and on (cluster, namespace, workload, workload_kind, container, kind)
          sum by (cluster, namespace, workload, workload_kind, container, kind, pod) (count_over_time(workload:kernel_gossip_harm_is_severe:bool[1h]))
            >= on (kind) group_left () max by (kind) (alert:kernel_gossip_wait_minutes:info)
            and on (cluster, namespace, workload, workload_kind, container, kind)
          count_over_time(workload:kernel_gossip_harm_is_severe:bool[15m])
            >= on (kind) group_left () max by (kind) (clamp_max(alert:kernel_gossip_wait_minutes:info, 4))
        )
      labels:
        reason: lasting
      record: workload:kernel_gossip_harm_due:bool
    - expr: group by (cluster, namespace, workload, workload_kind, team, kind) (workload:kernel_gossip_harm_is_severe:bool{kind=~"restart|oom_kill|host_tampering"})
      labels:
        reason: event
      record: workload:kernel_gossip_harm_due:bool
    - expr: |
        max by (cluster, namespace, workload, workload_kind, team, container) (
          kernel_gossip_cpu_limit_to_raise_cores{exported_pod=""}
            or last_over_time(kernel_gossip_cpu_limit_to_raise_cores{workload_kind="CronJob",exported_pod=""}[1h])
            and last_over_time(kernel_gossip_cpu_limit_too_low_cores[1h])
              == on (cluster, namespace, workload, workload_kind, container) group_left ()
            min by (cluster, namespace, workload, workload_kind, container) (last_over_time(workload:kernel_gossip_cpu_limit_cores:min4m{workload_kind="CronJob"}[1h]))
        )
      record: workload:kernel_gossip_cpu_limit_to_raise_cores:max
    - expr: max by (cluster, namespace, workload, workload_kind, container) (last_over_time(workload:kernel_gossip_harm_is_severe:bool{kind="restart"}[15m]))
      labels:
        about: limit
        order: "1"
        text: The CPU limit caused a restart of %[1]s after a failed probe.
      record: workload:kernel_gossip_sentence:max
    - expr: 1000 * max by (cluster, namespace, workload, workload_kind, container)
        (workload:kernel_gossip_cpu_limit_to_raise_cores:max)
      labels:
        about: limit
        order: "6"
        text: Set a CPU limit of about %.0[2]fm for %[1]s.
      record: workload:kernel_gossip_sentence:max
    - expr: 100 * max by (cluster, namespace, workload, workload_kind, container)
        (workload:kernel_gossip_cpu_limit_to_raise_cores:max{container=~`/([^/]+[.]slice/)*\w[\w.@-]*[.](service|slice)`})
      labels:
        about: limit
        command: "true"
        text: 'On %[3]s, run: systemctl set-property %[1]s CPUQuota=%.0[2]f%%'
      record: workload:kernel_gossip_sentence:max
    - expr: max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limit_to_raise_cores:max{container=~`/(docker/|system.slice/docker-)[0-9a-f]{64}([.]scope)?`})
      labels:
        about: limit
        command: "true"
        text: 'On %[3]s, run: docker update --cpus=%.2[2]f %[1]s'
      record: workload:kernel_gossip_sentence:max
    - expr: max by (cluster, namespace, workload, workload_kind, container) (last_over_time(workload:kernel_gossip_harm_is_severe:bool{kind="oom_kill"}[15m]))
      labels:
        about: other
        order: "2"
        text: The OOM killer killed a process of %[1]s. Check its memory limit, or
          look for a leak.
      record: workload:kernel_gossip_sentence:max
    - expr: max by (cluster, namespace, workload, workload_kind, container) (last_over_time(workload:kernel_gossip_harm_is_severe:bool{kind="host_tampering"}[15m]))
      labels:
        about: other
        order: "1"
        text: A process of %[1]s tried an action that can take over the host. If that
          is unexpected, isolate it.
      record: workload:kernel_gossip_sentence:max
    - alert: KernelGossipCPULimitHarmful
      annotations:
        dashboard_url: /d/kernel-gossip-workload?var-cluster={{ .Labels.cluster |
          urlquery }}&var-namespace={{ .Labels.namespace | urlquery }}&var-workload_kind={{
          .Labels.workload_kind | urlquery }}&var-workload={{ .Labels.workload | urlquery
          }}
        description: '{{ with .Labels }}{{ range printf "workload:kernel_gossip_sentence:max{about=''limit'',cluster=%q,namespace=%q,workload=%q,workload_kind=%q}"
          $.Labels.cluster .namespace .workload .workload_kind | query | sortByLabel
          "order" | sortByLabel "container" | sortByLabel "command" -}} {{ printf
          .Labels.text (or .Labels.container "the pod" | reReplaceAll "^/(.*/)?(docker-)?|[0-9a-f]{52}(.scope)?$"
          "") .Value .Labels.namespace }} {{ end -}} {{ $w := printf "%s/%s -n %s"
          (toLower .workload_kind) .workload .namespace -}} {{ if match `^\w+/\w[\w.-]*
          -n [\w-]+$` $w }}For details, run: kubectl gossip show {{ $w }}{{ end }}{{
          end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
        summary: '{{ .Labels.workload_kind }} {{ .Labels.namespace }}/{{ .Labels.workload
          | reReplaceAll "^/(.*/)?|[0-9a-f]{52}(.scope)?$" "" }} was harmed by its
          CPU limit.'
      expr: group by (cluster, namespace, workload, workload_kind, team) (last_over_time(workload:kernel_gossip_harm_due:bool{kind=~"delay|datagrams|restart"}[12m]))
      labels:
        severity: warning
    - alert: KernelGossipWaitingForCPU
      annotations:
        dashboard_url: /d/kernel-gossip-workload?var-cluster={{ .Labels.cluster |
          urlquery }}&var-namespace={{ .Labels.namespace | urlquery }}&var-workload_kind={{
          .Labels.workload_kind | urlquery }}&var-workload={{ .Labels.workload | urlquery
          }}
        description: '{{ with .Labels }}{{ range printf "workload:kernel_gossip_sentence:max{about=''other'',cluster=%q,namespace=%q,workload=%q,workload_kind=%q}"
          $.Labels.cluster .namespace .workload .workload_kind | query | sortByLabel
          "order" | sortByLabel "container" -}} {{ printf .Labels.text (or .Labels.container
          "the pod" | reReplaceAll "^/(.*/)?(docker-)?|[0-9a-f]{52}(.scope)?$" "")
          .Value }} {{ end -}} {{ $w := printf "%s/%s -n %s" (toLower .workload_kind)
          .workload .namespace -}} {{ if match `^\w+/\w[\w.-]* -n [\w-]+$` $w }}For
          details, run: kubectl gossip show {{ $w }} {{- else if eq .workload_kind
          "Cgroup" }}The machine is {{ .namespace }}.{{ end }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipWaitingForCPU.md
        summary: '{{ .Labels.workload_kind }} {{ .Labels.namespace }}/{{ .Labels.workload
          | reReplaceAll "^/(.*/)?|[0-9a-f]{52}(.scope)?$" "" }} waited for a CPU.'
      expr: group by (cluster, namespace, workload, workload_kind, team) (last_over_time(workload:kernel_gossip_harm_due:bool{kind="cpu_wait"}[12m]))
      labels:
        severity: warning
    - alert: KernelGossipDroppingConnections
      annotations:
        dashboard_url: /d/kernel-gossip-workload?var-cluster={{ .Labels.cluster |
          urlquery }}&var-namespace={{ .Labels.namespace | urlquery }}&var-workload_kind={{
          .Labels.workload_kind | urlquery }}&var-workload={{ .Labels.workload | urlquery
          }}
        description: '{{ with .Labels }}{{ range printf "workload:kernel_gossip_sentence:max{about=''other'',cluster=%q,namespace=%q,workload=%q,workload_kind=%q}"
          $.Labels.cluster .namespace .workload .workload_kind | query | sortByLabel
          "order" | sortByLabel "container" -}} {{ printf .Labels.text (or .Labels.container
          "the pod" | reReplaceAll "^/(.*/)?(docker-)?|[0-9a-f]{52}(.scope)?$" "")
          .Value }} {{ end -}} {{ $w := printf "%s/%s -n %s" (toLower .workload_kind)
          .workload .namespace -}} {{ if match `^\w+/\w[\w.-]* -n [\w-]+$` $w }}For
          details, run: kubectl gossip show {{ $w }} {{- else if eq .workload_kind
          "Cgroup" }}The machine is {{ .namespace }}.{{ end }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipDroppingConnections.md
        summary: '{{ .Labels.workload_kind }} {{ .Labels.namespace }}/{{ .Labels.workload
          | reReplaceAll "^/(.*/)?|[0-9a-f]{52}(.scope)?$" "" }} dropped connections
          because its accept queue was full.'
      expr: group by (cluster, namespace, workload, workload_kind, team) (last_over_time(workload:kernel_gossip_harm_due:bool{kind="connections"}[12m]))
      labels:
        severity: warning
    - alert: KernelGossipShortOfMemory
      annotations:
        dashboard_url: /d/kernel-gossip-workload?var-cluster={{ .Labels.cluster |
          urlquery }}&var-namespace={{ .Labels.namespace | urlquery }}&var-workload_kind={{
          .Labels.workload_kind | urlquery }}&var-workload={{ .Labels.workload | urlquery
          }}
        description: '{{ with .Labels }}{{ range printf "workload:kernel_gossip_sentence:max{about=''other'',cluster=%q,namespace=%q,workload=%q,workload_kind=%q}"
          $.Labels.cluster .namespace .workload .workload_kind | query | sortByLabel
          "order" | sortByLabel "container" -}} {{ printf .Labels.text (or .Labels.container
          "the pod" | reReplaceAll "^/(.*/)?(docker-)?|[0-9a-f]{52}(.scope)?$" "")
          .Value }} {{ end -}} {{ $w := printf "%s/%s -n %s" (toLower .workload_kind)
          .workload .namespace -}} {{ if match `^\w+/\w[\w.-]* -n [\w-]+$` $w }}For
          details, run: kubectl gossip show {{ $w }} {{- else if eq .workload_kind
          "Cgroup" }}The machine is {{ .namespace }}.{{ end }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipShortOfMemory.md
        summary: '{{ .Labels.workload_kind }} {{ .Labels.namespace }}/{{ .Labels.workload
          | reReplaceAll "^/(.*/)?|[0-9a-f]{52}(.scope)?$" "" }} was stalled on memory
          or had an OOM kill.'
      expr: group by (cluster, namespace, workload, workload_kind, team) (last_over_time(workload:kernel_gossip_harm_due:bool{kind=~"memory_stall|oom_kill"}[12m]))
      labels:
        severity: warning
    - alert: KernelGossipHostTampering
      annotations:
        dashboard_url: /d/kernel-gossip-workload?var-cluster={{ .Labels.cluster |
          urlquery }}&var-namespace={{ .Labels.namespace | urlquery }}&var-workload_kind={{
          .Labels.workload_kind | urlquery }}&var-workload={{ .Labels.workload | urlquery
          }}
        description: '{{ with .Labels }}{{ range printf "workload:kernel_gossip_sentence:max{about=''other'',cluster=%q,namespace=%q,workload=%q,workload_kind=%q}"
          $.Labels.cluster .namespace .workload .workload_kind | query | sortByLabel
          "order" | sortByLabel "container" -}} {{ printf .Labels.text (or .Labels.container
          "the pod" | reReplaceAll "^/(.*/)?(docker-)?|[0-9a-f]{52}(.scope)?$" "")
          .Value }} {{ end -}} {{ $w := printf "%s/%s -n %s" (toLower .workload_kind)
          .workload .namespace -}} {{ if match `^\w+/\w[\w.-]* -n [\w-]+$` $w }}For
          details, run: kubectl gossip show {{ $w }} {{- else if eq .workload_kind
          "Cgroup" }}The machine is {{ .namespace }}.{{ end }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipHostTampering.md
        summary: '{{ .Labels.workload_kind }} {{ .Labels.namespace }}/{{ .Labels.workload
          | reReplaceAll "^/(.*/)?|[0-9a-f]{52}(.scope)?$" "" }} tried to load a kernel
          module or to register a helper program on the host.'
      expr: group by (cluster, namespace, workload, workload_kind, team) (last_over_time(workload:kernel_gossip_harm_due:bool{kind="host_tampering"}[12m]))
      for: 1m
      labels:
        severity: warning
  - interval: 1m
    name: kernel-gossip-sentences
    rules:
    - expr: |
        workload:kernel_gossip_harmful_delay_seconds:max5m
          unless on (cluster, namespace, workload, workload_kind, container)
        workload:kernel_gossip_harmful_delay_seconds:max5m
          < on (cluster, namespace, workload, workload_kind, container) group_left ()
        max by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_max_delay_seconds)
      record: workload:kernel_gossip_delay_above_threshold_seconds:max5m
    - expr: |
        topk by (cluster, namespace, workload, workload_kind, container) (1,
          workload:kernel_gossip_delay_above_threshold_seconds:max5m
            or on (cluster, namespace, workload, workload_kind, container)
          max_over_time(workload:kernel_gossip_delay_above_threshold_seconds:max5m[35m])
        )
      record: workload:kernel_gossip_stated_delay_seconds:max35m
    - expr: 1000 * max by (cluster, namespace, workload, workload_kind, container)
        (workload:kernel_gossip_stated_delay_seconds:max35m{evidence="requests_delayed"})
      labels:
        about: limit
        order: "2"
        text: Throttling delayed the slowest requests of %[1]s by %.0[2]fms.
      record: workload:kernel_gossip_sentence:max
    - expr: 1000 * max by (cluster, namespace, workload, workload_kind, container)
        (workload:kernel_gossip_stated_delay_seconds:max35m{evidence="work_queued"})
      labels:
        about: limit
        order: "2"
        text: Throttling delayed the slowest requests of %[1]s by about %.0[2]fms.
      record: workload:kernel_gossip_sentence:max
    - expr: 1000 * max by (cluster, namespace, workload, workload_kind, container)
        (workload:kernel_gossip_stated_delay_seconds:max35m{evidence="work_delayed"})
      labels:
        about: limit
        order: "2"
        text: Throttling delayed the slowest requests of %[1]s by %.0[2]fms or more.
      record: workload:kernel_gossip_sentence:max
    - expr: |
        max by (cluster, namespace, workload, workload_kind, container) (last_over_time(workload:kernel_gossip_harm:max{kind="delay"}[33m]))
          unless on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_stated_delay_seconds:max35m
      labels:
        about: limit
        order: "2"
        text: Throttling made the work of %[1]s queue up.
      record: workload:kernel_gossip_sentence:max
    - expr: |
        max by (cluster, namespace, workload, workload_kind, container) (
          last_over_time(kernel_gossip_harm{kind="delay"}[15m]) and on (cluster, namespace, pod, container) max_over_time(kernel_gossip_cpu_saturated[15m]) == 1
        )
      labels:
        about: limit
        order: 2a
        text: The CPU limit of %[1]s was saturated, so a backlog may have grown.
      record: workload:kernel_gossip_sentence:max
    - expr: max by (cluster, namespace, workload, workload_kind, container) (max_over_time(kernel_gossip_cpu_throttle_dropped_datagrams_per_second[33m])
        > 0)
      labels:
        about: limit
        order: "3"
        text: Throttling made %[1]s lose up to %.0[2]f incoming datagrams per second.
      record: workload:kernel_gossip_sentence:max
    - expr: |
        100 * max by (cluster, namespace, workload, workload_kind, container) (
          0 * topk by (cluster, namespace, workload, workload_kind, container) (1, container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m)
            + on (cluster, namespace, pod, container, instance) group_left () container:kernel_gossip_cpu_reported:ratio_limit_avg5m
        ) and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_cpu_limit_to_raise_cores:max
      labels:
        about: limit
        order: "4"
        text: Metrics show %.0[2]f%% of the limit in use,
      record: workload:kernel_gossip_sentence:max
    - expr: |
        100 * max by (cluster, namespace, workload, workload_kind, container) (container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m)
          and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_cpu_limit_to_raise_cores:max
      labels:
        about: limit
        order: "5"
        text: but the kernel throttled %.0[2]f%% of the periods.
      record: workload:kernel_gossip_sentence:max
    - expr: 100 * max by (cluster, namespace, workload, workload_kind, container)
        (max_over_time(kernel_gossip_harm_ratio{kind="memory_stall"}[33m]))
      labels:
        about: other
        order: "3"
        text: A lack of memory stalled %[1]s for up to %.0[2]f%% of the time.
      record: workload:kernel_gossip_sentence:max
    - expr: 100 * max by (cluster, namespace, workload, workload_kind, container)
        (max_over_time(kernel_gossip_harm_ratio{kind="cpu_wait"}[33m]))
      labels:
        about: other
        order: "4"
        text: Competition for CPUs, not a CPU limit, made %[1]s wait for up to %.0[2]f%%
          of the time in which it had work.
      record: workload:kernel_gossip_sentence:max
    - expr: |
        1000 * max by (cluster, namespace, workload, workload_kind, container) (
          kernel_gossip_harm_wait_seconds or on (cluster, namespace, workload, workload_kind, container) max_over_time(kernel_gossip_harm_wait_seconds[33m])
        )
      labels:
        about: other
        order: 4a
        text: The slowest requests of %[1]s waited %.0[2]fms for a CPU.
      record: workload:kernel_gossip_sentence:max
    - expr: 100 * max by (cluster, namespace, workload, workload_kind, container)
        (max_over_time(kernel_gossip_harm_ratio{kind="connections"}[33m]))
      labels:
        about: other
        order: "5"
        text: Up to %.0[2]f%% of the connections to %[1]s were dropped, because it
          accepted them too slowly.
      record: workload:kernel_gossip_sentence:max
  - interval: 3m
    name: kernel-gossip-hidden
    rules:
    - expr: group by (cluster, namespace, workload, workload_kind) (last_over_time(workload:kernel_gossip_harm_due:bool{kind=~"delay|datagrams|restart"}[12m]))
      record: workload:kernel_gossip_cpu_limit_harmful:bool
    - alert: KernelGossipCPULimitLow
      annotations:
        dashboard_url: /d/kernel-gossip-workload?var-cluster={{ .Labels.cluster |
          urlquery }}&var-namespace={{ .Labels.namespace | urlquery }}&var-workload_kind={{
          .Labels.workload_kind | urlquery }}&var-workload={{ .Labels.workload | urlquery
          }}
        description: '{{ with .Labels }}{{ range printf "workload:kernel_gossip_sentence:max{about=''limit'',cluster=%q,namespace=%q,workload=%q,workload_kind=%q}"
          $.Labels.cluster .namespace .workload .workload_kind | query | sortByLabel
          "order" | sortByLabel "container" | sortByLabel "command" -}} {{ printf
          .Labels.text (or .Labels.container "the pod" | reReplaceAll "^/(.*/)?(docker-)?|[0-9a-f]{52}(.scope)?$"
          "") .Value .Labels.namespace }} {{ end -}} {{ $w := printf "%s/%s -n %s"
          (toLower .workload_kind) .workload .namespace -}} {{ if match `^\w+/\w[\w.-]*
          -n [\w-]+$` $w }}For details, run: kubectl gossip show {{ $w }}{{ end }}{{
          end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitLow.md
        summary: '{{ .Labels.workload_kind }} {{ .Labels.namespace }}/{{ .Labels.workload
          | reReplaceAll "^/(.*/)?|[0-9a-f]{52}(.scope)?$" "" }} has a CPU limit that
          is too low.'
      expr: |
        group by (cluster, namespace, workload, workload_kind, team) (workload:kernel_gossip_cpu_limit_to_raise_cores:max)
          unless on (cluster, namespace, workload, workload_kind) workload:kernel_gossip_cpu_limit_harmful:bool
      for: 1h
      labels:
        severity: info
    - alert: KernelGossipMetricsLie
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=8
        description: The reported CPU usage is below 60% of the limit, because the
          work comes in bursts that are shorter than the window over which usage is
          averaged. {{- with printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container | query
          }} The recommended CPU limit is {{ . | first | value | printf "%.3f" | reReplaceAll
          "^0[.]0*|[.]" "" }}m.{{ end }}
        limit_cores: '{{ with printf "max(container:kernel_gossip_cpu_limit_cores:max{cluster=%q,namespace=%q,pod=%q,container=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container | query
          }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        period_seconds: "300"
        recommended_limit_cores: '{{ with printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container | query
          }}{{ . | first | value | printf "%.3f" }}{{ end }}'
        reported_cores: '{{ with printf "max(container:kernel_gossip_cpu_reported_cores:avg5m{cluster=%q,namespace=%q,pod=%q,container=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container | query
          }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipMetricsLie.md
        signal_type: cpu_throttle
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} ({{
          with .Labels.container }}container {{ . }}{{ else }}pod level{{ end }})
          {{- else }}{{ .Labels.container }} on {{ .Labels.instance }}{{ end }} is
          throttled in {{ $value | humanizePercentage }} of CPU periods despite low
          CPU usage.'
        throttle_percentage: '{{ $value | humanizePercentage | reReplaceAll "%" ""
          }}'
      expr: container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m
      for: 10m
      labels:
        severity: info
  - interval: 1m
    name: kernel-gossip-health
    rules:
    - expr: |
        group by (cluster, instance) (
          up == 0 and on (cluster, job, instance) last_over_time(kernel_gossip_exporter_build_info[1d])
            or
          up == 0 and on (cluster, job) kernel_gossip_exporter_build_info
            unless on (cluster, job) (up == 1 unless on (cluster, job, instance) kernel_gossip_exporter_build_info)
        )
      labels:
        reason: ExporterDown
      record: instance:kernel_gossip_degraded:bool
    - expr: group by (cluster, instance) (kernel_gossip_exporter_probe_attached ==
        0 unless kernel_gossip_exporter_probe_unsupported == 1)
      labels:
        reason: ProbeNotAttached
      record: instance:kernel_gossip_degraded:bool
    - expr: group by (cluster, instance) (max_over_time(kernel_gossip_exporter_probe_paused[10m])
        > 0)
      labels:
        reason: ProbePaused
      record: instance:kernel_gossip_degraded:bool
    - expr: group by (cluster, instance) (kernel_gossip_exporter_collector_success
        == 0)
      labels:
        reason: CollectorFailing
      record: instance:kernel_gossip_degraded:bool
    - expr: group by (cluster, instance) (kernel_gossip_exporter_settings_readable
        == 0)
      labels:
        reason: SettingsUnreadable
      record: instance:kernel_gossip_degraded:bool
    - expr: group by (cluster, instance) (kernel_gossip_exporter_map_entries / kernel_gossip_exporter_map_capacity
        > 0.9)
      labels:
        reason: MapFull
      record: instance:kernel_gossip_degraded:bool
    - expr: group by (cluster, instance) (rate(kernel_gossip_exporter_events_lost_total{reason!="skipped"}[5m])
        > 0)
      labels:
        reason: EventsLost
      record: instance:kernel_gossip_degraded:bool
    - expr: |
        group by (cluster, instance) (
          rate(kernel_gossip_exporter_reported_polls_total{result!~"success|unverified"}[10m]) > 0
            unless on (cluster, job, instance) rate(kernel_gossip_exporter_reported_polls_total{result="success"}[10m]) > 0
            and on (cluster, job, instance) kernel_gossip_exporter_build_info
        )
      labels:
        reason: ReportedUsageMissing
      record: instance:kernel_gossip_degraded:bool
    - expr: |
        group by (cluster, instance) (
          rate(kernel_gossip_whisper_events_dropped_total{reason!="shutdown"}[15m]) > 0
            or rate(kernel_gossip_whisper_requests_total{outcome!="ok"}[15m]) > 0
            unless on (cluster, job, instance) rate(kernel_gossip_whisper_requests_total{outcome="ok"}[15m]) > 0
        )
      labels:
        reason: EventsNotAccepted
      record: instance:kernel_gossip_degraded:bool
    - alert: KernelGossipDegraded
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}
        description: The problem has lasted for 30m. Your services are not affected.
          The runbook has the steps for each reason.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipDegraded.md
        summary: 'Some measurements of kernel-gossip are missing: {{ .Labels.reason
          }}.'
      expr: count by (cluster, reason) (instance:kernel_gossip_degraded:bool and on
        (cluster, instance, reason) instance:kernel_gossip_degraded:bool offset 15m)
      for: 15m
      labels:
        severity: info
    - expr: |
        1 - count by (cluster) (kernel_gossip_exporter_build_info) / max by (cluster) (
          count by (cluster) (kernel_gossip_exporter_build_info or on (cluster, instance) instance:kernel_gossip_degraded:bool{reason="ExporterDown"})
            or kube_daemonset_status_desired_number_scheduled{daemonset="kernel-gossip-exporter"}
        )
      record: cluster:kernel_gossip_missing_exporters:ratio
    - alert: KernelGossipExporterAbsent
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}
        description: No alert can report harm on their nodes. Check that the exporters
          run, and that Prometheus lists them as healthy targets.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipExporterAbsent.md
        summary: At least a quarter of the kernel-gossip exporters{{ with .Labels.cluster
          }} of cluster {{ . }}{{ end }} are not scraped.
      expr: |
        group by (cluster) (cluster:kernel_gossip_missing_exporters:ratio > 0.5)
          or group by (cluster) (min_over_time(cluster:kernel_gossip_missing_exporters:ratio[5m30s]) >= 0.25)
          or (group by (cluster) (last_over_time(kernel_gossip_exporter_build_info[1d])) unless on (cluster) kernel_gossip_exporter_build_info)
          or on () absent(kernel_gossip_exporter_build_info)
      for: 10m
      labels:
        severity: warning
    - alert: KernelGossipDelaysNotMeasured
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}
        description: The eBPF probes that measure delays run on no node, so alerts
          about delayed requests can't fire. `kernel-gossip-exporter doctor` shows
          the reason.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipDelaysNotMeasured.md
        summary: No kernel-gossip exporter can measure delays.
      expr: |
        (max by (cluster) (kernel_gossip_exporter_probe_attached{probe="requests"})
          or max by (cluster) (kernel_gossip_exporter_probe_attached{probe=~"demand|runqueue"})) == 0
      for: 15m
      labels:
        severity: warning
    - alert: KernelGossipContainersNotMeasured
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&var-instance={{ .Labels.instance | urlquery }}
        description: A BPF map is full, so no alert can report the delays of some
          containers. The runbook shows which flag enlarges the map.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipContainersNotMeasured.md
        summary: The kernel-gossip exporter at {{ .Labels.instance }} does not measure
          all containers.
      expr: group by (cluster, instance) (rate(kernel_gossip_exporter_events_lost_total{reason="map_full"}[5m])
        > 0)
      for: 15m
      labels:
        severity: warning
    - alert: KernelGossipCgroupsHidden
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&var-instance={{ .Labels.instance | urlquery }}
        description: No other container or service is measured. Mount the host's /sys/fs/cgroup
          into the exporter's container.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCgroupsHidden.md
        summary: The kernel-gossip exporter at {{ .Labels.instance }} sees no cgroup
          but its own.
      expr: max by (cluster, instance) (kernel_gossip_exporter_cgroups_hidden)
      for: 5m
      labels:
        severity: warning
    - alert: KernelGossipLabelsOverwritten
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}
        description: 'Prometheus replaced the labels of {{ $value }} measured container(s)
          with those of the exporter, so their alerts are missing or wrong. Set honor_labels:
          true for this job.'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipLabelsOverwritten.md
        summary: Job {{ .Labels.job }} scrapes the kernel-gossip exporters without
          honor_labels.
      expr: count by (cluster, job) (kernel_gossip_cpu_usage_seconds_total{exported_pod!=""}
        or kernel_gossip_cpu_usage_seconds_total{exported_container!=""})
      for: 15m
      labels:
        severity: warning
    - alert: KernelGossipDuplicateSeries
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}
        description: Two scrape jobs or two replicas of Prometheus collect the same
          exporter, or two machines have the same name. Usage and gaps may be doubled.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipDuplicateSeries.md
        summary: The series of a kernel-gossip exporter are stored twice.
      expr: |
        group by (cluster) (
          count by (cluster, instance) (kernel_gossip_exporter_build_info) > 1
            and count by (cluster, instance) (kernel_gossip_exporter_build_info offset 10m) > 1
            or count by (cluster, namespace, pod, container, uid, container_id) (kernel_gossip_container_info{namespace!="",exported_pod=""}) > 1
            and count by (cluster, namespace, pod, container, uid, container_id) (kernel_gossip_container_info{namespace!="",exported_pod=""} offset 10m) > 1
        )
      for: 5m
      labels:
        severity: warning
    - alert: KernelGossipScrapeIntervalTooLong
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}
        description: Each exporter was scraped at most {{ $value }} times in 15m.
          With a scrape interval above 60s, alerts about harm fire late or never.
          Shorten the interval of this job.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipScrapeIntervalTooLong.md
        summary: Job {{ .Labels.job }} scrapes the kernel-gossip exporters too rarely.
      expr: max by (cluster, job) (count_over_time(up[15m]) and on (cluster, job,
        instance) last_over_time(kernel_gossip_exporter_build_info[15m])) < 12
      for: 15m
      labels:
        severity: warning
    - alert: KernelGossipFindingsStale
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}
        description: The operator is down, or has had no complete response from Prometheus
          for more than ten minutes. Findings may show old values. Check that the
          operator runs, and read its log.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipFindingsStale.md
        summary: The findings of kernel-gossip about workloads are not updated.
      expr: |
        time() - max by (cluster) (max_over_time(kernel_gossip_operator_prometheus_last_answer_timestamp_seconds[1d])) > 600
          unless on (cluster)
        (kernel_gossip_operator_build_info unless on (cluster) kernel_gossip_operator_prometheus_last_answer_timestamp_seconds)
      for: 15m
      labels:
        severity: warning
