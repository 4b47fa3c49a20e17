# Generated from rules/kernel-gossip-security.rules.yml by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/part-of: kernel-gossip
  name: kernel-gossip-security
  namespace: kernel-gossip
spec:
  groups:
  - name: kernel-gossip-security
    rules:
    - expr: |
        sum by (cluster, namespace, pod, container, instance, event) (
          (
            last_over_time(kernel_gossip_security_events_total{allowed="false",exported_container="",exported_pod=""}[10m])
              unless
            kernel_gossip_security_events_total{allowed="false",exported_container="",exported_pod=""} offset 10m
              unless
            (last_over_time(kernel_gossip_security_events_total{allowed="false",exported_container="",exported_pod=""}[10m]) <= last_over_time(kernel_gossip_security_events_total{allowed="false",exported_container="",exported_pod=""}[1h] offset 10m)
              unless on (cluster, job, instance)
              # After the exporter's restart, a series is new if a complete scrape lacked it.
              (time() - process_start_time_seconds < 600
                or
              time() - process_start_time_seconds < 4200
                and on (cluster, job, instance) kernel_gossip_exporter_collector_success{collector="security"} offset 10m == 1))
              unless on (cluster, job, instance)
            (time() - process_start_time_seconds > 600
              unless on (cluster, job, instance) kernel_gossip_exporter_build_info offset 10m)
          )
            or
          increase(kernel_gossip_security_events_total{allowed="false",exported_container="",exported_pod=""}[10m])
            * (max_over_time(kernel_gossip_security_events_total{allowed="false",exported_container="",exported_pod=""}[10m]) > bool min_over_time(kernel_gossip_security_events_total{allowed="false",exported_container="",exported_pod=""}[10m]))
        )
      record: container:kernel_gossip_security_events:increase10m
    - alert: KernelGossipSecurityEvent
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=50
        description: 'The container performed or attempted one of these actions: loading
          a kernel module, or opening release_agent or core_pattern for writing. Events
          during the last 10m: {{ $value | printf "%.0f" }}. The KernelWhisper and
          the exporter''s page list the processes.'
        events: '{{ range $i, $event := printf "container:kernel_gossip_security_events:increase10m{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}
          > 0" .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query | sortByLabel "event" }}{{ if $i }} {{ end }}{{ .Labels.event }}={{
          .Value | printf "%.0f" }}{{ end }}'
        period_seconds: "600"
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipSecurityEvent.md
        signal_type: security_event
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} (container
          {{ .Labels.container }}){{ else }}{{ .Labels.container }} on {{ .Labels.instance
          }}{{ end }} tried to load a kernel module or to register a helper program
          on the host.'
      expr: |
        sum by (cluster, namespace, pod, container, instance) (container:kernel_gossip_security_events:increase10m{event=~"module_load|release_agent_write|core_pattern_write"}) > 0
      for: 1m
      labels:
        severity: critical
    - alert: KernelGossipSecurityEvent
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=50
        description: 'The container performed or attempted one of these actions: entering
          a namespace, mounting a file system, tracing a process, using BPF, executing
          a file that is not in its image, or gaining privileges. Events during the
          last 10m: {{ $value | printf "%.0f" }}. The KernelWhisper and the exporter''s
          page list the processes.'
        events: '{{ range $i, $event := printf "container:kernel_gossip_security_events:increase10m{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}
          > 0" .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query | sortByLabel "event" }}{{ if $i }} {{ end }}{{ .Labels.event }}={{
          .Value | printf "%.0f" }}{{ end }}'
        period_seconds: "600"
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipSecurityEvent.md
        signal_type: security_event
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} (container
          {{ .Labels.container }}){{ else }}{{ .Labels.container }} on {{ .Labels.instance
          }}{{ end }} performed an unusual security-related action.'
      expr: |
        sum by (cluster, namespace, pod, container, instance) (container:kernel_gossip_security_events:increase10m{event=~"setns|mount|ptrace|bpf|exec_outside_image|privilege_gain"}) > 0
      for: 1m
      labels:
        severity: warning
    - alert: KernelGossipSecurityEvent
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=50
        description: 'The container created Linux namespaces, or tried to. This may
          be a sandbox, or the first step of a container escape. Events during the
          last 10m: {{ $value | printf "%.0f" }}.'
        events: '{{ range $i, $event := printf "container:kernel_gossip_security_events:increase10m{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}
          > 0" .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query | sortByLabel "event" }}{{ if $i }} {{ end }}{{ .Labels.event }}={{
          .Value | printf "%.0f" }}{{ end }}'
        period_seconds: "600"
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipSecurityEvent.md
        signal_type: security_event
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} (container
          {{ .Labels.container }}){{ else }}{{ .Labels.container }} on {{ .Labels.instance
          }}{{ end }} creates Linux namespaces.'
      expr: |
        sum by (cluster, namespace, pod, container, instance) (container:kernel_gossip_security_events:increase10m{event=~"unshare|clone"}) > 0
      for: 1m
      labels:
        severity: info
