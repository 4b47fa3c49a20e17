rule_files:
  - ../kernel-gossip-requests.rules.yml
evaluation_interval: 1m

tests:
  - name: a delayed service without a workload gets one alert
    interval: 1m
    input_series:
      - series: kernel_gossip_requests_harmful_delay_seconds{container="/measured.service",instance="n1",evidence="requests_delayed"}
        values: 0.2x20
      - series: kernel_gossip_requests_harmful_delay_seconds{container="/measured.service",instance="n1",evidence="work_delayed"}
        values: 0x20
      - series: kernel_gossip_requests_harmful_delay_seconds{container="/bounded.service",instance="n1",evidence="requests_delayed"}
        values: 0x20
      - series: kernel_gossip_requests_harmful_delay_seconds{container="/bounded.service",instance="n1",evidence="work_delayed"}
        values: 0.08x20
      - series: kernel_gossip_requests_harmful_delay_seconds{container="/alternating.service",instance="n1",evidence="requests_delayed"}
        values: 0.2x3 0x8 0.2x7
      - series: kernel_gossip_requests_harmful_delay_seconds{container="/alternating.service",instance="n1",evidence="work_delayed"}
        values: 0x3 0.08x8 0x7
      - series: kernel_gossip_requests_harmful_delay_seconds{container="/healthy.service",instance="n1",evidence="requests_delayed"}
        values: 0x20
      - series: kernel_gossip_requests_harmful_delay_seconds{container="/healthy.service",instance="n1",evidence="work_delayed"}
        values: 0x20
      - series: kernel_gossip_requests_harmful_delay_seconds{container="/fixed.service",instance="n1",evidence="requests_delayed"}
        values: 0.2x9 0x10
      - series: kernel_gossip_requests_harmful_delay_seconds{container="/fixed.service",instance="n1",evidence="work_delayed"}
        values: 0x20
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 14m
        exp_samples: []
      - expr: count by (alertname, container) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="KernelGossipRequestsThrottled",container="/measured.service"}', value: 1}
          - {labels: '{alertname="KernelGossipRequestsThrottled",container="/alternating.service"}', value: 1}
          - {labels: '{alertname="KernelGossipIncomingWorkDelayed",container="/bounded.service"}', value: 1}
    alert_rule_test:
      - alertname: KernelGossipIncomingWorkDelayed
        eval_time: 16m
        exp_alerts:
          - exp_labels: {container: /bounded.service, instance: n1, severity: warning}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-lying?var-cluster=&viewPanel=21
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipIncomingWorkDelayed.md
              evidence: work_delayed=0.0800
              summary: /bounded.service on n1 has a CPU limit that delays the most affected 1% of incoming work by at least 80ms.
              description: 'The CPU limit of /bounded.service on n1 delays the most affected 1% of incoming work by at least 80ms. This is a lower bound, because the slowest requests cannot be measured, as with gRPC, or are slow for another reason. The real delay can be five times as long or more.'
