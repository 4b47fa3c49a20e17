# Generated from rules/kernel-gossip-network.rules.yml by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/part-of: kernel-gossip
  name: kernel-gossip-network
  namespace: kernel-gossip
spec:
  groups:
  - name: kernel-gossip-network
    rules:
    - expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_tcp_retransmits_total{exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_network_retransmits:rate5m
    - expr: |
        container:kernel_gossip_network_retransmits:rate5m
          / on (cluster, namespace, pod, container, instance)
        (sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_tcp_segments_total{direction="sent",exported_container="",exported_pod=""}[5m])) > 0)
      record: container:kernel_gossip_network_retransmits:ratio_rate5m
    - expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_tcp_connections_total{exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_network_connections:rate5m
    - expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_accept_queue_overflows_total{exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_network_accept_overflows:rate5m
    - expr: |
        container:kernel_gossip_network_accept_overflows:rate5m
          / on (cluster, namespace, pod, container, instance)
        (container:kernel_gossip_network_accept_overflows:rate5m + on (cluster, namespace, pod, container, instance) container:kernel_gossip_network_connections:rate5m > 0)
      record: container:kernel_gossip_network_accept_overflows:ratio_rate5m
    - expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_tcp_resets_total{kind="refused",exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_network_refused:rate5m
    - expr: |
        container:kernel_gossip_network_refused:rate5m
          / on (cluster, namespace, pod, container, instance)
        (container:kernel_gossip_network_refused:rate5m + on (cluster, namespace, pod, container, instance) container:kernel_gossip_network_connections:rate5m > 0)
      record: container:kernel_gossip_network_refused:ratio_rate5m
    - expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_drops_total{reason!~"not_specified|no_socket|socket_filter|other",exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_network_drops:rate5m
    - expr: |
        container:kernel_gossip_network_drops:rate5m
          / on (cluster, namespace, pod, container, instance)
        (container:kernel_gossip_network_drops:rate5m + on (cluster, namespace, pod, container, instance) sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_network_tcp_segments_total{exported_container="",exported_pod=""}[5m])) > 0)
      record: container:kernel_gossip_network_drops:ratio_rate5m
    - alert: KernelGossipTCPRetransmits
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=40
        description: The container retransmitted {{ $value | humanizePercentage }}
          of its TCP segments during the last 5m, because segments or acknowledgments
          were lost or late. A retransmission timeout delays a request by 0.2 s or
          more.
        period_seconds: "300"
        retransmit_percent: '{{ $value | humanizePercentage | reReplaceAll "%" ""
          }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipTCPRetransmits.md
        signal_type: network_issue
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} (container
          {{ .Labels.container }}){{ else }}{{ .Labels.container }} on {{ .Labels.instance
          }}{{ end }} retransmits {{ $value | humanizePercentage }} of its TCP segments.'
      expr: |
        container:kernel_gossip_network_retransmits:ratio_rate5m > 0.05
          and on (cluster, namespace, pod, container, instance)
        container:kernel_gossip_network_retransmits:rate5m > 0.05
      for: 5m
      labels:
        severity: warning
    - alert: KernelGossipAcceptQueueFull
      annotations:
        accept_overflow_percent: '{{ $value | humanizePercentage | reReplaceAll "%"
          "" }}'
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=40
        description: The kernel dropped {{ $value | humanizePercentage }} of the connections
          during the last 5m because the accept queue of the container was full. Clients
          retry after a second. The server sees no error.
        period_seconds: "300"
        retransmit_percent: ""
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipAcceptQueueFull.md
        signal_type: network_issue
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} (container
          {{ .Labels.container }}){{ else }}{{ .Labels.container }} on {{ .Labels.instance
          }}{{ end }} drops {{ $value | humanizePercentage }} of its connections because
          its accept queue is full.'
      expr: |
        container:kernel_gossip_network_accept_overflows:ratio_rate5m > 0.05
          and on (cluster, namespace, pod, container, instance)
        container:kernel_gossip_network_accept_overflows:rate5m > 0.05
      for: 5m
      labels:
        severity: warning
    - alert: KernelGossipConnectionsRefused
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=40
        description: During the last 5m, {{ $value | humanizePercentage }} of the
          connections of the container were answered with a reset. Probably nothing
          listens at the destination.
        period_seconds: "300"
        refused_percent: '{{ $value | humanizePercentage | reReplaceAll "%" "" }}'
        retransmit_percent: ""
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipConnectionsRefused.md
        signal_type: network_issue
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} (container
          {{ .Labels.container }}){{ else }}{{ .Labels.container }} on {{ .Labels.instance
          }}{{ end }} has {{ $value | humanizePercentage }} of its connections refused.'
      expr: |
        container:kernel_gossip_network_refused:ratio_rate5m > 0.05
          and on (cluster, namespace, pod, container, instance)
        container:kernel_gossip_network_refused:rate5m > 0.05
      for: 5m
      labels:
        severity: info
    - alert: KernelGossipPacketsDropped
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=41
        description: The kernel dropped {{ with printf "container:kernel_gossip_network_drops:rate5m{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | humanize }} packets per second{{ else }}packets{{
          end }} of the container during the last 5m. To see why, group kernel_gossip_network_drops_total
          by the label "reason".
        drop_percent: '{{ $value | humanizePercentage | reReplaceAll "%" "" }}'
        drops: '{{ with printf "300 * container:kernel_gossip_network_drops:rate5m{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.0f" }}{{ end }}'
        period_seconds: "300"
        retransmit_percent: ""
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipPacketsDropped.md
        signal_type: network_issue
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} (container
          {{ .Labels.container }}){{ else }}{{ .Labels.container }} on {{ .Labels.instance
          }}{{ end }} has packets dropped by the kernel.'
      expr: |
        container:kernel_gossip_network_drops:ratio_rate5m > 0.05
          and on (cluster, namespace, pod, container, instance)
        container:kernel_gossip_network_drops:rate5m > 0.05
      for: 5m
      labels:
        severity: warning
