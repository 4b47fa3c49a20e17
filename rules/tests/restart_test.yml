rule_files:
  - ../kernel-gossip-restart.rules.yml
evaluation_interval: 1m

tests:
  - name: the first restart counts, for ten minutes
    interval: 1m
    input_series:
      - series: kernel_gossip_operator_container_restarts_total{namespace="shop",cause="cpu_limit"}
        values: _x4 1x30
      - series: kernel_gossip_operator_container_restarts_total{namespace="shop",cause="exit"}
        values: 0+1x30
      - series: kernel_gossip_operator_last_cpu_limit_restart_timestamp_seconds{namespace="shop",pod="web-0",container="app"}
        values: _x4 240x30
    alert_rule_test:
      - eval_time: 3m
        alertname: KernelGossipRestartedByCPULimit
      - eval_time: 5m
        alertname: KernelGossipRestartedByCPULimit
        exp_alerts: &one
          - exp_labels: {severity: warning, namespace: shop, cause: cpu_limit}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-lying?var-cluster=&var-namespace=shop&viewPanel=17
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipRestartedByCPULimit.md
              summary: shop/web-0 (container app) was restarted, likely because of its CPU limit.
              description: "In namespace shop, liveness or startup probes failed while the container was throttled, so the kubelet restarted it. Restarts in the last 10m: 1. The KernelWhispers show the containers and the recommended limits."
      - eval_time: 13m
        alertname: KernelGossipRestartedByCPULimit
        exp_alerts: *one
      - eval_time: 14m
        alertname: KernelGossipRestartedByCPULimit

  # Both counters have been 40 for an hour. Then three scrapes fail, and one container restarts.
  - name: failed scrapes do not turn old restarts into new ones
    interval: 1m
    input_series:
      - series: kernel_gossip_operator_container_restarts_total{namespace="old",cause="cpu_limit"}
        values: 40x59 stale _x2 40x30
      - series: kernel_gossip_operator_container_restarts_total{namespace="new",cause="cpu_limit"}
        values: 40x59 stale _x2 40x5 41x25
      - series: process_start_time_seconds
        values: -86400x59 stale _x2 -86400x30
    promql_expr_test:
      - expr: round(namespace:kernel_gossip_container_restarts:increase10m)
        eval_time: 71m
        exp_samples:
          - {labels: '{namespace="old",cause="cpu_limit"}', value: 0}
          - {labels: '{namespace="new",cause="cpu_limit"}', value: 1}
