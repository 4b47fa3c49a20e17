# This is the default value of alertmanager.config in kube-prometheus-stack 88.5.3, without its
# templates. The examples in docs/tutorial.md and docs/prometheus.md are merged into it.
global: {resolve_timeout: 5m}
inhibit_rules:
  - {source_matchers: [severity = critical], target_matchers: [severity =~ warning|info], equal: [namespace, alertname]}
  - {source_matchers: [severity = warning], target_matchers: [severity = info], equal: [namespace, alertname]}
  - {source_matchers: [alertname = InfoInhibitor], target_matchers: [severity = info], equal: [namespace]}
  - {target_matchers: [alertname = InfoInhibitor]}
route:
  receiver: "null"
  group_by: [namespace]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 12h
  routes:
    - {receiver: "null", matchers: [alertname = "Watchdog"]}
receivers:
  - name: "null"
