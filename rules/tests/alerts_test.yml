# The cases that need only the file of alerts, which is much quicker to evaluate.
rule_files:
  - ../kernel-gossip-alerts.rules.yml
evaluation_interval: 1m
group_eval_order: [kernel-gossip-harm, kernel-gossip-limit]

tests:
  # The container is absent while it waits for a restart. Its last restart is at 9m.
  - name: a crash loop
    interval: 1m
    input_series:
      - series: kernel_gossip_container_info{namespace="shop",pod="web-1",container="app",workload="web",workload_kind="Deployment"}
        values: 1x2 stale _x4 1 stale _x4 1 stale
      - series: kernel_gossip_operator_last_cpu_limit_restart_timestamp_seconds{namespace="shop",pod="web-1",container="app",instance="operator"}
        values: _x3 180x5 540x120
      - series: kernel_gossip_exporter_build_info{}
        values: 1x130
    promql_expr_test:
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="KernelGossipCPULimitHarmful",workload="web"}', value: 1}
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 39m
        exp_samples:
          - {labels: '{alertname="KernelGossipCPULimitHarmful",workload="web"}', value: 1}
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 41m
        exp_samples: []
    alert_rule_test:
      - eval_time: 20m
        alertname: KernelGossipCPULimitHarmful
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: web, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=web&var-container=app
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/web was harmed by its CPU limit.
              description: 'Container app was restarted after a failed probe. The cause was throttling by its CPU limit. For details, run: kubectl gossip show deployment/web -n shop'
              evidence: app/restarted=540.000

  # The operator's leader disappears after 20 minutes.
  - name: problems of kernel-gossip
    interval: 1m
    input_series:
      - series: kernel_gossip_operator_prometheus_last_answer_timestamp_seconds{instance="leader"}
        values: 0+60x20 stale
      - series: kernel_gossip_operator_prometheus_last_answer_timestamp_seconds{instance="standby"}
        values: 0x130
      - series: kernel_gossip_exporter_collector_success{instance="a",collector="cpu"}
        values: 0x130
      - series: kernel_gossip_exporter_collector_success{instance="b",collector="cpu"}
        values: 0x130
      - series: kernel_gossip_cpu_usage_seconds_total{exported_pod="web-1"}
        values: 1x130
    promql_expr_test:
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 29m
        exp_samples:
          - {labels: '{alertname="KernelGossipExporterAbsent"}', value: 1}
          - {labels: '{alertname="KernelGossipLabelsOverwritten"}', value: 1}
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{alertname="KernelGossipExporterAbsent"}', value: 1}
          - {labels: '{alertname="KernelGossipLabelsOverwritten"}', value: 1}
          - {labels: '{alertname="KernelGossipDegraded",reason="CollectorFailing"}', value: 1}
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 46m
        exp_samples:
          - {labels: '{alertname="KernelGossipExporterAbsent"}', value: 1}
          - {labels: '{alertname="KernelGossipLabelsOverwritten"}', value: 1}
          - {labels: '{alertname="KernelGossipDegraded",reason="CollectorFailing"}', value: 1}
          - {labels: '{alertname="KernelGossipFindingsStale"}', value: 1}

  # After 20 minutes, the operator of cluster "off" is configured to use no Prometheus, and the other's queries fail.
  - name: findings are not stale without Prometheus
    interval: 1m
    input_series:
      - series: kernel_gossip_operator_prometheus_last_answer_timestamp_seconds{cluster="off",instance="old"}
        values: 0+60x20 stale
      - series: kernel_gossip_operator_build_info{cluster="off",instance="new"}
        values: _x20 1x30
      - series: kernel_gossip_operator_prometheus_last_answer_timestamp_seconds{cluster="failing",instance="leader"}
        values: 0+60x20 1200x30
      - series: kernel_gossip_operator_build_info{cluster="failing",instance="leader"}
        values: 1x50
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname="KernelGossipFindingsStale",alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="failing"}', value: 1}

  # All responding targets of the job are exporters.
  - name: an exporter that never starts
    interval: 1m
    input_series:
      - series: up{job="exporter",instance="a"}
        values: 1x40
      - series: up{job="exporter",instance="new"}
        values: 0x40
      - series: kernel_gossip_exporter_build_info{job="exporter",instance="a"}
        values: 1x40
    promql_expr_test:
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="KernelGossipDegraded",reason="ExporterDown"}', value: 1}

  # The job also scrapes other programs, the kernel lacks a feature, and the kernel skips events.
  - name: nothing to fix in kernel-gossip
    interval: 1m
    input_series:
      - series: up{job="exporter",instance="database-1"}
        values: 1x40
      - series: up{job="exporter",instance="database-2"}
        values: 0x40
      - series: kernel_gossip_exporter_probe_attached{probe="oom"}
        values: 0x40
      - series: kernel_gossip_exporter_probe_unsupported{probe="oom"}
        values: 1x40
      - series: kernel_gossip_exporter_events_lost_total{reason="skipped"}
        values: 0+60x40
      - series: kernel_gossip_exporter_build_info{job="exporter",instance="a"}
        values: 1x40
    promql_expr_test:
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: []

  # Behind a connection pool, the measured delay and the lower bound are both near one period.
  - name: the minutes of both kinds of delay add up
    interval: 1m
    input_series:
      - series: workload:kernel_gossip_harm:max{namespace="shop",workload="cache",workload_kind="Deployment",container="app",evidence="requests_delayed"}
        values: 0.061x7
      - series: workload:kernel_gossip_harm:max{namespace="shop",workload="cache",workload_kind="Deployment",container="app",evidence="work_delayed"}
        values: _x8 0.066x7
    promql_expr_test:
      - expr: count(ALERTS{alertname="KernelGossipCPULimitHarmful"})
        eval_time: 13m
        exp_samples: []
      - expr: count(ALERTS{alertname="KernelGossipCPULimitHarmful"})
        eval_time: 14m
        exp_samples:
          - value: 1

  - name: a minute with a delay and lost datagrams counts once
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="dns-1",container="app",workload="dns",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_cpu_throttle_dropped_datagrams_per_second{namespace="shop",pod="dns-1",container="app"}', values: 0.3x15}
      - {series: 'workload:kernel_gossip_harm:max{namespace="shop",workload="dns",workload_kind="Deployment",container="app",evidence="work_delayed"}', values: 0.06x15}
    promql_expr_test:
      - expr: count by (workload) (ALERTS{alertname="KernelGossipCPULimitHarmful"})
        eval_time: 13m
        exp_samples: []
    alert_rule_test:
      - eval_time: 15m
        alertname: KernelGossipCPULimitHarmful
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: dns, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=dns&var-container=app
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/dns was harmed by its CPU limit.
              description: 'Container app was delayed by at least 60ms in the most affected 1% of its requests, and lost up to 1 incoming datagram per second. The cause was throttling by its CPU limit. If bursts exceed the receive buffer, raise its size too (SO_RCVBUF). For details, run: kubectl gossip show deployment/dns -n shop'
              evidence: app/datagrams_dropped=0.300 app/work_delayed=0.060

  - name: the description has the harm, its cause and the limit to set
    interval: 1m
    input_series:
      # The most harmed container is the last in alphabetical order.
      - {series: 'workload:kernel_gossip_harm:max{namespace="shop",workload="mesh",workload_kind="Deployment",container="web",evidence="requests_delayed"}', values: 0.7147x15}
      - {series: 'workload:kernel_gossip_harm:max{namespace="shop",workload="mesh",workload_kind="Deployment",container="web",evidence="work_delayed"}', values: 0.09x15}
      - {series: 'workload:kernel_gossip_cpu_limit_cores:recent{namespace="shop",workload="mesh",workload_kind="Deployment",container="web"}', values: 0.15x15}
      - {series: 'workload:kernel_gossip_cpu_limit_enough_cores:max7d{namespace="shop",workload="mesh",workload_kind="Deployment",container="web"}', values: 0.55x15}
      - {series: 'workload:kernel_gossip_harm:max{namespace="shop",workload="mesh",workload_kind="Deployment",container="proxy",evidence="requests_delayed"}', values: 0.08x15}
      - {series: 'workload:kernel_gossip_cpu_limit_cores:recent{namespace="shop",workload="mesh",workload_kind="Deployment",container="proxy"}', values: 0.1x15}
      - {series: 'workload:kernel_gossip_cpu_limit_enough_cores:max7d{namespace="shop",workload="mesh",workload_kind="Deployment",container="proxy"}', values: 2x15}
      - {series: 'workload:kernel_gossip_cpu_limit_cores:recent{namespace="shop",workload="mesh",workload_kind="Deployment",container="log"}', values: 0.1x15}
      - {series: 'workload:kernel_gossip_harm:max{namespace="shop",workload="redis",workload_kind="Deployment",container="app",evidence="requests_delayed"}', values: 0.074x15}
      - {series: 'workload:kernel_gossip_cpu_throttle_queue_seconds:max{namespace="shop",workload="redis",workload_kind="Deployment",container="app"}', values: 6.3x15}
      - {series: 'workload:kernel_gossip_cpu_limit_cores:recent{namespace="shop",workload="redis",workload_kind="Deployment",container="app"}', values: 0.1x15}
      - {series: 'workload:kernel_gossip_harm:max{namespace="shop",workload="fixed",workload_kind="Deployment",container="app",evidence="requests_delayed"}', values: 1.234x14 stale}
      - {series: 'workload:kernel_gossip_cpu_throttle_queue_seconds:max{namespace="shop",workload="fixed",workload_kind="Deployment",container="app"}', values: 2x15}
      - {series: 'workload:kernel_gossip_cpu_limit_cores:recent{namespace="shop",workload="fixed",workload_kind="Deployment",container="app"}', values: 0.5x14 1.1}
      - {series: 'workload:kernel_gossip_cpu_limit_enough_cores:max7d{namespace="shop",workload="fixed",workload_kind="Deployment",container="app"}', values: 1.1x15}
      - {series: 'workload:kernel_gossip_harm:max{namespace="shop",workload="shared",workload_kind="Deployment",container="app",evidence="requests_delayed"}', values: 0.2x15}
      - {series: 'workload:kernel_gossip_cpu_limited_by_pod:bool{namespace="shop",workload="shared",workload_kind="Deployment",container="app"}', values: 1x15}
      - {series: 'workload:kernel_gossip_cpu_limit_cores:recent{namespace="shop",workload="shared",workload_kind="Deployment"}', values: 1x15}
      - {series: 'workload:kernel_gossip_cpu_limit_enough_cores:max7d{namespace="shop",workload="shared",workload_kind="Deployment"}', values: 2x15}
      - {series: 'workload:kernel_gossip_impact:max{namespace="shop",workload="shared",workload_kind="Deployment",evidence="delayed_and_queued",harm="now"}', values: 14x15}
    alert_rule_test:
      - eval_time: 15m
        alertname: KernelGossipCPULimitHarmful
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: mesh, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=mesh&var-container=web
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/mesh was harmed by its CPU limit.
              description: 'Container web was delayed by about 715ms in the slowest 1% of its requests. The cause was throttling by its CPU limit of 150m, and throttling also affects container proxy. Set a CPU limit of about 550m. For details, run: kubectl gossip show deployment/mesh -n shop'
              evidence: proxy/recommended=2.000 proxy/requests_delayed=0.080 web/recommended=0.550 web/requests_delayed=0.715 web/work_delayed=0.090
          - exp_labels: {severity: warning, namespace: shop, workload: redis, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=redis&var-container=app
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/redis was harmed by its CPU limit.
              description: 'Container app was delayed by about 74ms in the slowest 1% of its requests (work queued for about 6s, including background work). The cause was throttling by its CPU limit of 100m. For details, run: kubectl gossip show deployment/redis -n shop'
              evidence: app/queued=6.300 app/requests_delayed=0.074
          - exp_labels: {severity: warning, namespace: shop, workload: fixed, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=fixed&var-container=app
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/fixed was harmed by its CPU limit.
              description: 'Container app was delayed by about 1.2s in the slowest 1% of its requests. The cause was throttling by its CPU limit, which has been raised from 500m to 1100m. The alert ends 30m after the last harm. For details, run: kubectl gossip show deployment/fixed -n shop'
              evidence: app/recommended=1.100 app/requests_delayed=1.234
          - exp_labels: {severity: warning, namespace: shop, workload: shared, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=shared&var-container=
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/shared was harmed by its CPU limit.
              description: 'Container app was delayed by about 200ms in the slowest 1% of its requests (work queued for over 10 seconds, including background work). The cause was throttling by the pod''s CPU limit of 1000m. Set a CPU limit of about 2000m. For details, run: kubectl gossip show deployment/shared -n shop'
              evidence: /recommended=2.000 app/requests_delayed=0.200

  # The throttle ratio covers only the current replicas.
  - name: the usage omits a replaced pod
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="old",container="app",workload="web",workload_kind="Deployment"}', values: 1x2 stale}
      - {series: 'container:kernel_gossip_cpu_reported:ratio_limit_avg5m{namespace="shop",pod="old",container="app"}', values: 0.01x2 stale}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="new",container="app",workload="web",workload_kind="Deployment"}', values: _x3 1x2}
      - {series: 'container:kernel_gossip_cpu_reported:ratio_limit_avg5m{namespace="shop",pod="new",container="app"}', values: _x3 0.8x2}
      - {series: 'workload:kernel_gossip_cpu_limit_to_raise_cores:max{namespace="shop",workload="web",workload_kind="Deployment",container="app"}', values: 1.1x15}
    promql_expr_test:
      - expr: max by (workload) (workload:kernel_gossip_cpu_limit_evidence:max{evidence="reported"})
        eval_time: 5m
        exp_samples:
          - {labels: '{workload="web"}', value: 0.8}

  # Both values come from the most throttled replica of "hidden". The usage of "busy" shows its problem.
  - name: the description shows hidden throttling
    interval: 1m
    input_series:
      - {series: 'workload:kernel_gossip_harm:max{namespace="shop",container="app",workload="hidden",workload_kind="Deployment",evidence="requests_delayed"}', values: 0.2x15}
      - {series: 'workload:kernel_gossip_harm:max{namespace="shop",container="app",workload="busy",workload_kind="Deployment",evidence="requests_delayed"}', values: 0.2x15}
      - {series: 'container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m{namespace="shop",container="app",workload="hidden",workload_kind="Deployment",pod="hidden-0"}', values: 0.95x15}
      - {series: 'container:kernel_gossip_cpu_reported:ratio_limit_avg5m{namespace="shop",container="app",pod="hidden-0"}', values: 0.48x15}
      - {series: 'container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m{namespace="shop",container="app",workload="hidden",workload_kind="Deployment",pod="hidden-1"}', values: 0.3x15}
      - {series: 'container:kernel_gossip_cpu_reported:ratio_limit_avg5m{namespace="shop",container="app",pod="hidden-1"}', values: 0.55x15}
      - {series: 'container:kernel_gossip_cpu_reported:ratio_limit_avg5m{namespace="shop",container="app",pod="busy-0"}', values: 0.9x15}
    alert_rule_test:
      - eval_time: 15m
        alertname: KernelGossipCPULimitHarmful
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: hidden, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=hidden&var-container=app
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/hidden was harmed by its CPU limit.
              description: 'Container app was delayed by about 200ms in the slowest 1% of its requests. The cause was throttling by its CPU limit. Metrics show 48% of the limit in use, but the kernel throttled 95% of the periods. For details, run: kubectl gossip show deployment/hidden -n shop'
              evidence: app/requests_delayed=0.200
          - exp_labels: {severity: warning, namespace: shop, workload: busy, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=busy&var-container=app
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/busy was harmed by its CPU limit.
              description: 'Container app was delayed by about 200ms in the slowest 1% of its requests. The cause was throttling by its CPU limit. For details, run: kubectl gossip show deployment/busy -n shop'
              evidence: app/requests_delayed=0.200
