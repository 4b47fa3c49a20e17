# Pods that failed to start because the entrypoint of a container was never executed. The API server reports many
# of these failures, too, but later.
groups:
  - name: kernel-gossip-birth
    rules:
      # The number of failed pod starts on a node.
      # The factor is needed because VictoriaMetrics counts the first value of a series as an increase.
      - record: instance:kernel_gossip_pod_births_failed:increase1h
        expr: |
          sum by (cluster, job, instance) (
            increase(kernel_gossip_pod_births_total{result="failed"}[1h])
              * (max_over_time(kernel_gossip_pod_births_total{result="failed"}[1h]) > bool min_over_time(kernel_gossip_pod_births_total{result="failed"}[1h]))
          )

      # A single failure may be a wrong image. Several in an hour suggest a problem with the node.
      - alert: KernelGossipPodBirthsFail
        expr: instance:kernel_gossip_pod_births_failed:increase1h >= 3
        for: 5m
        labels:
          severity: info
        annotations:
          dashboard_url: '/d/kernel-gossip-births?var-cluster={{ .Labels.cluster | urlquery }}&var-instance={{ .Labels.instance | urlquery }}&viewPanel=2'
          runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipPodBirthsFail.md
          summary: 'Containers on {{ .Labels.instance }} fail to start.'
          description: 'During the last hour, {{ $value | printf "%.0f" }} starts on {{ .Labels.instance }} failed, because a container never reached its entrypoint. Their PodBirthCertificates show the stage and the reason.'
