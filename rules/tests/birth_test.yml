rule_files:
  - ../kernel-gossip-birth.rules.yml

evaluation_interval: 1m

tests:
  # With three failures in an hour, the alert fires after five minutes. It keeps firing until the
  # failures are an hour old.
  - interval: 1m
    input_series:
      - series: 'kernel_gossip_pod_births_total{job="kernel-gossip-exporter", instance="node-1", result="failed"}'
        values: '0x9 3x120'
      - series: 'kernel_gossip_pod_births_total{job="kernel-gossip-exporter", instance="node-1", result="complete"}'
        values: '0+10x129'
    alert_rule_test:
      - {eval_time: 14m, alertname: KernelGossipPodBirthsFail, exp_alerts: []}
      - eval_time: 16m
        alertname: KernelGossipPodBirthsFail
        exp_alerts:
          - exp_labels: {severity: info, job: kernel-gossip-exporter, instance: node-1}
            exp_annotations:
              dashboard_url: '/d/kernel-gossip-births?var-cluster=&var-instance=node-1&viewPanel=2'
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipPodBirthsFail.md
              summary: 'Containers on node-1 fail to start.'
              description: 'During the last hour, 3 starts on node-1 failed, because a container never reached its entrypoint. Their PodBirthCertificates show the stage and the reason.'
      - {eval_time: 75m, alertname: KernelGossipPodBirthsFail, exp_alerts: []}

  # Two failures are below the threshold, and successful starts do not count.
  - interval: 1m
    input_series:
      - series: 'kernel_gossip_pod_births_total{job="kernel-gossip-exporter", instance="node-1", result="failed"}'
        values: '0x9 2x60'
      - series: 'kernel_gossip_pod_births_total{job="kernel-gossip-exporter", instance="node-1", result="complete"}'
        values: '0+10x69'
    alert_rule_test:
      - {eval_time: 30m, alertname: KernelGossipPodBirthsFail, exp_alerts: []}
