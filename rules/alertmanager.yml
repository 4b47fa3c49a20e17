# A route that turns the alerts of both sets into findings, and inhibitions between the classic alerts.
# The route is only needed if the operator cannot read from Prometheus. The set "workload" needs no
# inhibit_rules. This file is a complete, valid configuration. To notify a team, see docs/prometheus.md.
#
# To add it to your own configuration, copy the receivers, the inhibit_rules and all four routes.
# Put the first three routes before your own routes, and the last route after them. Replace "default"
# with the name of your root receiver. WITHOUT THE LAST ROUTE, THESE ALERTS REACH ONLY THE OPERATOR,
# because Alertmanager uses the root receiver only for alerts that match no other route. The routing
# of other alerts does not change.
#
# If Prometheus sends its alerts directly to the operator, only the routes to "nobody" are needed.
# See prometheus.yml.
#
# Alertmanager reports neither the beginning nor the end of an alert that is silenced, muted by a
# time interval or inhibited. By default, kube-prometheus-stack inhibits:
#  - every alert of severity "info", by its alert InfoInhibitor, while its namespace has no warning.
#    So KernelGossipCPULimitLow, KernelGossipCPUThrottled and others of severity "info"
#    don't reach the operator this way;
#  - a warning, while the same alert is critical for another pod of the namespace.
# The exporters report directly to the operator, but they do not report throttling in less than half
# of the periods, or KernelGossipWorkloadLimitTooHigh. To get these findings despite the inhibitions,
# let Prometheus send its alerts directly to the operator. See prometheus.yml.
route:
  receiver: default
  routes:
    # The operator writes a finding for each workload or container. Alerts are grouped the same way, so
    # that a resolved alert never hides an alert that still fires.
    - receiver: kernel-gossip-operator
      matchers: &for-the-operator
        # make generate fills this list from the rules. Add the names of your own alerts here.
        - alertname =~ "KernelGossipCPULimitHarmful|KernelGossipCPULimitLow|KernelGossipWaitingForCPU|KernelGossipDroppingConnections|KernelGossipShortOfMemory|KernelGossipHostTampering|KernelGossipCPUThrottled|KernelGossipCPUThrottledNeedlessly|KernelGossipCPUStarved|KernelGossipMetricsLie|KernelGossipMetricsLieBurn|KernelGossipMemoryStalled|KernelGossipOOMKilled|KernelGossipTCPRetransmits|KernelGossipAcceptQueueFull|KernelGossipConnectionsRefused|KernelGossipPacketsDropped|KernelGossipRequestsThrottled|KernelGossipIncomingWorkDelayed|KernelGossipSecurityEvent|KernelGossipWorkloadLimitTooLow|KernelGossipWorkloadLimitUntold|KernelGossipWorkloadLimitTooHigh|KernelGossipWorkloadLimitChanged|CPUThrottlingHigh"
      group_by: [cluster, namespace, workload, workload_kind, pod, container]
      group_wait: 5s
      group_interval: 30s
      # A new recommended limit arrives only with a repetition, because Alertmanager ignores changed
      # annotations. Keep the interval below half of --whisper.alert-silence (2h15m).
      repeat_interval: 5m
      continue: true
    # This alert only tells the operator that a limit was changed. Nobody needs to be notified.
    - receiver: nobody
      matchers: [alertname = "KernelGossipWorkloadLimitChanged"]
    # These alerts show no harm.
    - receiver: nobody
      matchers: [alertname =~ "KernelGossip.+", severity = "info"]
    # Your own routes stand here.
    # Also send the alerts that the operator receives to the root receiver.
    - receiver: default
      matchers: *for-the-operator

receivers:
  - name: default
  - name: nobody
  - name: kernel-gossip-operator
    webhook_configs:
      - url: http://kernel-gossip-operator.kernel-gossip.svc:8080/webhook/alertmanager
        # Without this setting, a finding stays Active until --whisper.alert-silence has passed.
        send_resolved: true
        max_alerts: 100
        # A token of Alertmanager's ServiceAccount that is only valid for the operator. The API server
        # rejects it. Mount it in Alertmanager's pod, as docs/prometheus.md shows.
        # Outside of the cluster, use a file with the operator's own token (--web.bearer-token-file),
        # or omit http_config if the operator requires no token.
        http_config:
          authorization:
            credentials_file: /var/run/secrets/kernel-gossip/token

# Of the alerts about one container's throttling, only the most severe alert is sent. If the alert about the
# workload's limit fires, it replaces the alerts about all replicas, unless they are critical. Alerts that report
# harm, such as delayed requests or restarts, are never inhibited.
inhibit_rules:
  - source_matchers: [alertname =~ "KernelGossipWorkloadLimitTooLow|KernelGossipWorkloadLimitUntold"]
    target_matchers:
      - &throttling alertname =~ "KernelGossipCPUThrottled|KernelGossipCPUThrottledNeedlessly|KernelGossipMetricsLie|KernelGossipMetricsLieBurn"
      - severity != "critical"
    equal: [cluster, namespace, workload, workload_kind, container]
  - source_matchers: [alertname = "KernelGossipMetricsLieBurn", window = "1h"]
    target_matchers: [*throttling, window != "1h"]
    equal: [cluster, namespace, pod, container, instance]
  - source_matchers: [alertname = "KernelGossipMetricsLieBurn", window = "6h"]
    target_matchers: [*throttling, window !~ "1h|6h"]
    equal: [cluster, namespace, pod, container, instance]
  - source_matchers: [alertname = "KernelGossipMetricsLie"]
    target_matchers: [*throttling, window !~ "1h|6h", alertname != "KernelGossipMetricsLie"]
    equal: [cluster, namespace, pod, container, instance]
  - source_matchers: [alertname = "KernelGossipCPUThrottledNeedlessly"]
    target_matchers: [alertname =~ "KernelGossipCPUThrottled|KernelGossipMetricsLieBurn", window !~ "1h|6h"]
    equal: [cluster, namespace, pod, container, instance]
  - source_matchers: [alertname = "KernelGossipMetricsLieBurn", window = "1d"]
    target_matchers: [alertname =~ "KernelGossipCPUThrottled|KernelGossipMetricsLieBurn", window !~ "1h|6h|1d"]
    equal: [cluster, namespace, pod, container, instance]
  - source_matchers: [alertname = "KernelGossipCPUThrottled"]
    target_matchers: [alertname = "KernelGossipMetricsLieBurn", window = "3d"]
    equal: [cluster, namespace, pod, container, instance]
  # Of the security alerts about one container, only the most severe alert is sent.
  - source_matchers:
      - alertname = "KernelGossipSecurityEvent"
      - severity = "critical"
    target_matchers:
      - alertname = "KernelGossipSecurityEvent"
      - severity =~ "warning|info"
    equal: [cluster, namespace, pod, container, instance]
  - source_matchers:
      - alertname = "KernelGossipSecurityEvent"
      - severity = "warning"
    target_matchers:
      - alertname = "KernelGossipSecurityEvent"
      - severity = "info"
    equal: [cluster, namespace, pod, container, instance]
