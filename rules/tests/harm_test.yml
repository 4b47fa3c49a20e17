# When each alert begins and ends, and what it says.
rule_files:
  - ../*.rules.yml
evaluation_interval: 1m
group_eval_order: [kernel-gossip-cpu, kernel-gossip-cpu-throttled, kernel-gossip-memory, kernel-gossip-network, kernel-gossip-requests, kernel-gossip-security, kernel-gossip-workload, kernel-gossip-harm, kernel-gossip-limit]

tests:
  # The container "log" is healthy. The pod "shared" has a pod-level limit, and the recommendation for its container
  # is from before that was so.
  - name: throttling alone is info
    interval: 1m
    input_series:
      - series: kernel_gossip_container_info{namespace="shop",pod="web-1",container="app",workload="web",workload_kind="Deployment"}
        values: 1x130
      - series: kernel_gossip_cpu_limit_cores{namespace="shop",pod="web-1",container="app"}
        values: 0.5x130
      - series: kernel_gossip_cpu_periods_total{namespace="shop",pod="web-1",container="app"}
        values: 0+600x130
      - series: kernel_gossip_cpu_effective_throttled_periods_total{namespace="shop",pod="web-1",container="app"}
        values: 0+210x130
      - series: kernel_gossip_cpu_reported_cores{namespace="shop",pod="web-1",container="app"}
        values: 0.2x130
      - series: kernel_gossip_cpu_recommended_limit_cores{namespace="shop",pod="web-1",container="app"}
        values: 1.1x130
      - series: kernel_gossip_container_info{namespace="shop",pod="web-1",container="log",workload="web",workload_kind="Deployment"}
        values: 1x130
      - series: kernel_gossip_cpu_limit_cores{namespace="shop",pod="web-1",container="log"}
        values: 0.1x130
      - series: kernel_gossip_cpu_periods_total{namespace="shop",pod="web-1",container="log"}
        values: 0+600x130
      - series: kernel_gossip_cpu_effective_throttled_periods_total{namespace="shop",pod="web-1",container="log"}
        values: 0x130
      - series: kernel_gossip_cpu_recommended_limit_cores{namespace="shop",pod="web-1",container="log"}
        values: 0.05x130
      - series: kernel_gossip_container_info{namespace="shop",pod="shared-1",workload="shared",workload_kind="Deployment"}
        values: 1x130
      - series: kernel_gossip_cpu_limit_cores{namespace="shop",pod="shared-1"}
        values: 0.5x130
      - series: kernel_gossip_cpu_periods_total{namespace="shop",pod="shared-1"}
        values: 0+900x130
      - series: kernel_gossip_cpu_effective_throttled_periods_total{namespace="shop",pod="shared-1"}
        values: 0+210x130
      - series: kernel_gossip_cpu_reported_cores{namespace="shop",pod="shared-1"}
        values: 0.2x130
      - series: kernel_gossip_cpu_recommended_limit_cores{namespace="shop",pod="shared-1"}
        values: 1.1x130
      - series: kernel_gossip_cpu_throttled_periods_total{namespace="shop",pod="shared-1"}
        values: 0+450x130
      - series: kernel_gossip_cpu_effective_periods_total{namespace="shop",pod="shared-1"}
        values: 0+600x130
      - series: kernel_gossip_cpu_recommended_limit_is_step{namespace="shop",pod="shared-1"}
        values: 1x130
      - series: kernel_gossip_container_info{namespace="shop",pod="shared-1",container="app",workload="shared",workload_kind="Deployment"}
        values: 1x130
      - series: kernel_gossip_cpu_limit_cores{namespace="shop",pod="shared-1",container="app"}
        values: 0.5x130
      - series: kernel_gossip_cpu_periods_total{namespace="shop",pod="shared-1",container="app"}
        values: 0+600x130
      - series: kernel_gossip_cpu_effective_throttled_periods_total{namespace="shop",pod="shared-1",container="app"}
        values: 0+210x130
      - series: kernel_gossip_cpu_reported_cores{namespace="shop",pod="shared-1",container="app"}
        values: 0.2x130
      - series: kernel_gossip_cpu_recommended_limit_cores{namespace="shop",pod="shared-1",container="app"}
        values: 1.1x130
      - series: kernel_gossip_cpu_limit_inherited{namespace="shop",pod="shared-1",container="app"}
        values: 1x130
      - series: kernel_gossip_exporter_build_info{}
        values: 1x130
    promql_expr_test:
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing",alertname!="KernelGossipMetricsLie"})
        eval_time: 60m
        exp_samples: []
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing",alertname!="KernelGossipMetricsLie"})
        eval_time: 62m
        exp_samples:
          - {labels: '{alertname="KernelGossipCPULimitLow",workload="web"}', value: 1}
          - {labels: '{alertname="KernelGossipCPULimitLow",workload="shared"}', value: 1}
    alert_rule_test:
      - eval_time: 62m
        alertname: KernelGossipCPULimitLow
        exp_alerts:
          - exp_labels: {severity: info, namespace: shop, workload: web, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=web&var-container=app
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitLow.md
              summary: Deployment shop/web has a CPU limit that is too low.
              description: 'Container app was throttled in 35% of CPU periods during the last 1h. The cause was its CPU limit of 500m. Metrics show 40% of the limit in use, but the kernel throttled 35% of the periods. Set a CPU limit of about 1100m. For details, run: kubectl gossip show deployment/web -n shop'
              evidence: app/recommended=1.100 app/reported=0.400 app/throttled=0.350
          - exp_labels: {severity: info, namespace: shop, workload: shared, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=shared&var-container=
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitLow.md
              summary: Deployment shop/shared has a CPU limit that is too low.
              description: 'The pod was throttled in 35% of CPU periods during the last 1h. The cause was its CPU limit of 500m. Metrics show 40% of the limit in use, but the kernel throttled 35% of the periods. Try a CPU limit of about 1100m, and raise it again if the throttling continues. For details, run: kubectl gossip show deployment/shared -n shop'
              evidence: /reported=0.400 /step=1.100 /throttled=0.350

  # "web" has four problems, and its delay ends after 70 minutes. "bare" has no owner, and "batch" accepts throttling.
  - name: harm by the limit replaces only the info alert
    interval: 1m
    input_series:
      - series: kernel_gossip_container_info{namespace="shop",pod="web-1",container="app",workload="web",workload_kind="Deployment"}
        values: 1x130
      - series: kernel_gossip_cpu_limit_cores{namespace="shop",pod="web-1",container="app"}
        values: 0.5x130
      - series: kernel_gossip_cpu_periods_total{namespace="shop",pod="web-1",container="app"}
        values: 0+600x130
      - series: kernel_gossip_cpu_effective_throttled_periods_total{namespace="shop",pod="web-1",container="app"}
        values: 0+210x130
      - series: kernel_gossip_cpu_reported_cores{namespace="shop",pod="web-1",container="app"}
        values: 0.2x130
      - series: kernel_gossip_cpu_recommended_limit_cores{namespace="shop",pod="web-1",container="app"}
        values: 1.1x130
      - series: kernel_gossip_requests_skipped_total{namespace="shop",pod="web-1",container="app"}
        values: 0+6000x130
      - series: kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="web-1",container="app"}
        values: 0.05x70 0x60
      - series: kernel_gossip_requests_is_server{namespace="shop",pod="web-1",container="app"}
        values: 1x130
      - series: kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="web-1",container="app",workload="web",workload_kind="Deployment",evidence="work_delayed"}
        values: 0.05x70 0x60
      - series: kernel_gossip_cpu_throttle_queue_seconds{namespace="shop",pod="web-1",container="app"}
        values: 1.8x70
      - series: kernel_gossip_cpu_usage_seconds_total{namespace="shop",pod="web-1",container="app"}
        values: 0+12x130
      - series: kernel_gossip_cpu_runqueue_wait_seconds_sum{namespace="shop",pod="web-1",container="app"}
        values: 0+36x130
      - series: kernel_gossip_cpu_wait_by_seconds_total{namespace="shop",pod="web-1",container="app"}
        values: 0+30x130
      - series: kernel_gossip_network_accept_queue_overflows_total{namespace="shop",pod="web-1",container="app"}
        values: 0+60x130
      - series: kernel_gossip_network_tcp_connections_total{namespace="shop",pod="web-1",container="app"}
        values: 0+540x130
      - series: kernel_gossip_container_info{namespace="shop",pod="bare-1",container="app",workload="bare",workload_kind="Pod"}
        values: 1x30
      - series: kernel_gossip_cpu_limit_cores{namespace="shop",pod="bare-1",container="app"}
        values: 0.5x30
      - series: kernel_gossip_cpu_periods_total{namespace="shop",pod="bare-1",container="app"}
        values: 0+600x30
      - series: kernel_gossip_cpu_effective_throttled_periods_total{namespace="shop",pod="bare-1",container="app"}
        values: 0+210x30
      - series: kernel_gossip_cpu_reported_cores{namespace="shop",pod="bare-1",container="app"}
        values: 0.2x30
      - series: kernel_gossip_cpu_recommended_limit_cores{namespace="shop",pod="bare-1",container="app"}
        values: 1.1x30
      - series: kernel_gossip_requests_skipped_total{namespace="shop",pod="bare-1",container="app"}
        values: 0+6000x30
      - series: kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="bare-1",container="app"}
        values: 0.05x30
      - series: kernel_gossip_requests_is_server{namespace="shop",pod="bare-1",container="app"}
        values: 1x30
      - series: kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="bare-1",container="app",workload="bare",workload_kind="Pod",evidence="work_delayed"}
        values: 0.05x30
      - series: kernel_gossip_cpu_saturated{namespace="shop",pod="bare-1",container="app"}
        values: 1x30
      - series: kernel_gossip_container_info{namespace="shop",pod="batch-1",container="app",workload="batch",workload_kind="Deployment"}
        values: 1x130
      - series: kernel_gossip_cpu_limit_cores{namespace="shop",pod="batch-1",container="app"}
        values: 0.5x130
      - series: kernel_gossip_cpu_periods_total{namespace="shop",pod="batch-1",container="app"}
        values: 0+600x130
      - series: kernel_gossip_cpu_effective_throttled_periods_total{namespace="shop",pod="batch-1",container="app"}
        values: 0+210x130
      - series: kernel_gossip_cpu_reported_cores{namespace="shop",pod="batch-1",container="app"}
        values: 0.2x130
      - series: kernel_gossip_cpu_recommended_limit_cores{namespace="shop",pod="batch-1",container="app"}
        values: 1.1x130
      - series: kernel_gossip_requests_skipped_total{namespace="shop",pod="batch-1",container="app"}
        values: 0+6000x130
      - series: kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="batch-1",container="app"}
        values: 0.05x130
      - series: kernel_gossip_requests_is_server{namespace="shop",pod="batch-1",container="app"}
        values: 1x130
      - series: kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="batch-1",container="app",workload="batch",workload_kind="Deployment",evidence="work_delayed"}
        values: 0.05x130
      - series: kernel_gossip_operator_workload_throttle_budget{namespace="shop",workload="batch",workload_kind="Deployment",budget="off"}
        values: 1x130
      - series: kernel_gossip_exporter_build_info{}
        values: 1x130
    promql_expr_test:
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing",alertname!="KernelGossipMetricsLie"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="KernelGossipDroppingConnections",workload="web"}', value: 1}
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing",alertname!="KernelGossipMetricsLie"})
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="KernelGossipDroppingConnections",workload="web"}', value: 1}
          - {labels: '{alertname="KernelGossipWaitingForCPU",workload="web"}', value: 1}
          - {labels: '{alertname="KernelGossipCPULimitHarmful",workload="web"}', value: 1}
          - {labels: '{alertname="KernelGossipCPULimitHarmful",workload="bare"}', value: 1}
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing",alertname!="KernelGossipMetricsLie"})
        eval_time: 99m
        exp_samples:
          - {labels: '{alertname="KernelGossipDroppingConnections",workload="web"}', value: 1}
          - {labels: '{alertname="KernelGossipWaitingForCPU",workload="web"}', value: 1}
          - {labels: '{alertname="KernelGossipCPULimitHarmful",workload="web"}', value: 1}
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing",alertname!="KernelGossipMetricsLie"})
        eval_time: 125m
        exp_samples:
          - {labels: '{alertname="KernelGossipDroppingConnections",workload="web"}', value: 1}
          - {labels: '{alertname="KernelGossipWaitingForCPU",workload="web"}', value: 1}
    alert_rule_test:
      - eval_time: 20m
        alertname: KernelGossipCPULimitHarmful
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: web, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=web&var-container=app
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/web was harmed by its CPU limit.
              description: 'Container app was delayed by at least 50ms in the most affected 1% of its requests (work queued for about 2s, including background work). The cause was throttling by its CPU limit of 500m. Metrics show 40% of the limit in use, but the kernel throttled 35% of the periods. Set a CPU limit of about 1100m. For details, run: kubectl gossip show deployment/web -n shop'
              evidence: app/queued=1.800 app/recommended=1.100 app/reported=0.400 app/throttled=0.350 app/work_delayed=0.050
          - exp_labels: {severity: warning, namespace: shop, workload: bare, workload_kind: Pod}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Pod&var-workload=bare&var-container=app
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Pod shop/bare was harmed by its CPU limit.
              description: 'Container app was delayed by at least 50ms in the most affected 1% of its requests. The cause was throttling by its CPU limit of 500m. Metrics show 40% of the limit in use, but the kernel throttled 35% of the periods. Set a CPU limit of about 1100m. For details, run: kubectl gossip show pod/bare -n shop'
              evidence: app/limit=0.500 app/recommended=1.100 app/reported=0.400 app/reported_cores=0.200 app/throttled_5m=0.350 app/work_delayed=0.050

  # "at" stays below both alerts' thresholds.
  - name: starvation and dropped connections
    interval: 1m
    input_series:
      - series: kernel_gossip_container_info{namespace="shop",pod="starved-1",container="app",workload="starved",workload_kind="Deployment"}
        values: 1x130
      - series: kernel_gossip_cpu_usage_seconds_total{namespace="shop",pod="starved-1",container="app"}
        values: 0+12x130
      - series: kernel_gossip_cpu_runqueue_wait_seconds_sum{namespace="shop",pod="starved-1",container="app"}
        values: 0+36x130
      - series: kernel_gossip_cpu_wait_by_seconds_total{namespace="shop",pod="starved-1",container="app"}
        values: 0+36x130
      - series: kernel_gossip_container_info{namespace="shop",pod="full-1",container="app",workload="full",workload_kind="Deployment"}
        values: 1x130
      - series: kernel_gossip_network_accept_queue_overflows_total{namespace="shop",pod="full-1",container="app"}
        values: 0+60x130
      - series: kernel_gossip_network_tcp_connections_total{namespace="shop",pod="full-1",container="app"}
        values: 0+540x130
      - series: kernel_gossip_container_info{namespace="shop",pod="at-1",container="app",workload="at",workload_kind="Deployment"}
        values: 1x130
      - series: kernel_gossip_cpu_usage_seconds_total{namespace="shop",pod="at-1",container="app"}
        values: 0+12x130
      - series: kernel_gossip_cpu_runqueue_wait_seconds_sum{namespace="shop",pod="at-1",container="app"}
        values: 0+12x130
      - series: kernel_gossip_cpu_wait_by_seconds_total{namespace="shop",pod="at-1",container="app"}
        values: 0+12x130
      - series: kernel_gossip_network_accept_queue_overflows_total{namespace="shop",pod="at-1",container="app"}
        values: 0+24x130
      - series: kernel_gossip_network_tcp_connections_total{namespace="shop",pod="at-1",container="app"}
        values: 0+576x130
      - series: kernel_gossip_exporter_build_info{}
        values: 1x130
    promql_expr_test:
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing",alertname!="KernelGossipMetricsLie"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing",alertname!="KernelGossipMetricsLie"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="KernelGossipDroppingConnections",workload="full"}', value: 1}
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing",alertname!="KernelGossipMetricsLie"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="KernelGossipDroppingConnections",workload="full"}', value: 1}
          - {labels: '{alertname="KernelGossipWaitingForCPU",workload="starved"}', value: 1}
    alert_rule_test:
      - eval_time: 16m
        alertname: KernelGossipWaitingForCPU
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: starved, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=starved&viewPanel=16
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipWaitingForCPU.md
              summary: Deployment shop/starved waited for a CPU.
              description: 'Container app waited for a CPU for up to 75% of the time in which it had work. The main cause was competition for the node''s CPUs, not a CPU limit. If other pods use those CPUs, raise the CPU request or move the pod. For details, run: kubectl gossip show deployment/starved -n shop'
      - eval_time: 16m
        alertname: KernelGossipDroppingConnections
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: full, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=full&viewPanel=17
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipDroppingConnections.md
              summary: Deployment shop/full dropped connections because its accept queue was full.
              description: 'Container app dropped up to 10% of its incoming connections. Connections arrived faster than the server accepted them. Unless the workload is short of CPU or memory, raise its listen backlog or add replicas. For details, run: kubectl gossip show deployment/full -n shop'

  # The OOM kills are 20 minutes apart, and give one alert without a break.
  - name: memory and security
    interval: 1m
    input_series:
      - series: kernel_gossip_container_info{namespace="shop",pod="killed-1",container="app",workload="killed",workload_kind="Deployment"}
        values: 1x130
      - series: kernel_gossip_oom_kills_total{namespace="shop",pod="killed-1",container="app"}
        values: _x15 1x19 2x19 3x70
      - series: kernel_gossip_container_info{namespace="shop",pod="stalled-1",container="app",workload="stalled",workload_kind="Deployment"}
        values: 1x30
      - series: kernel_gossip_pressure_seconds_total{namespace="shop",pod="stalled-1",container="app",resource="memory",kind="some"}
        values: 0+12x30
      - series: kernel_gossip_container_info{namespace="shop",pod="rooted-1",container="app",workload="rooted",workload_kind="Deployment"}
        values: 1x130
      - series: kernel_gossip_security_events_total{namespace="shop",pod="rooted-1",container="app",allowed="false",event="module_load"}
        values: _x15 1x110
      - series: kernel_gossip_container_info{namespace="shop",pod="mounted-1",container="app",workload="mounted",workload_kind="Deployment"}
        values: 1x130
      - series: kernel_gossip_security_events_total{namespace="shop",pod="mounted-1",container="app",allowed="false",event="mount"}
        values: _x15 1x110
      - series: kernel_gossip_exporter_build_info{}
        values: 1x130
    promql_expr_test:
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing",alertname!="KernelGossipMetricsLie"})
        eval_time: 6m
        exp_samples: []
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing",alertname!="KernelGossipMetricsLie"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="KernelGossipShortOfMemory",workload="stalled"}', value: 1}
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing",alertname!="KernelGossipMetricsLie"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="KernelGossipShortOfMemory",workload="stalled"}', value: 1}
          - {labels: '{alertname="KernelGossipShortOfMemory",workload="killed"}', value: 1}
          - {labels: '{alertname="KernelGossipHostTampering",workload="rooted"}', value: 1}
      - expr: count_over_time(ALERTS{alertstate="firing",workload="killed"}[70m]) >= bool 70
        eval_time: 85m
        exp_samples:
          - {labels: '{alertname="KernelGossipShortOfMemory",alertstate="firing",severity="warning",namespace="shop",workload="killed",workload_kind="Deployment"}', value: 1}
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing",alertname!="KernelGossipMetricsLie"})
        eval_time: 100m
        exp_samples: []
    alert_rule_test:
      - eval_time: 20m
        alertname: KernelGossipShortOfMemory
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: killed, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=killed&viewPanel=18
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipShortOfMemory.md
              summary: Deployment shop/killed was stalled on memory or had an OOM kill.
              description: 'Container app had a process killed by the OOM killer. If the usage reached a memory limit, raise that limit or look for a leak. For details, run: kubectl gossip show deployment/killed -n shop'
          - exp_labels: {severity: warning, namespace: shop, workload: stalled, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=stalled&viewPanel=18
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipShortOfMemory.md
              summary: Deployment shop/stalled was stalled on memory or had an OOM kill.
              description: 'Container app waited for memory for up to 20% of the time. If the usage reached a memory limit, raise that limit or look for a leak. For details, run: kubectl gossip show deployment/stalled -n shop'
      - eval_time: 20m
        alertname: KernelGossipHostTampering
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: rooted, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=rooted&viewPanel=19
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipHostTampering.md
              summary: Deployment shop/rooted tried to load a kernel module or to register a helper program on the host.
              description: 'Container app tried to load a kernel module, or to write release_agent or core_pattern. Such an action can take over the node. If it is unexpected, isolate the pod and follow the runbook. For details, run: kubectl gossip show deployment/rooted -n shop'

  # After ten minutes, one workload's pod is replaced by a pod without a limit, and the other workload is scaled to zero.
  - name: a removed limit is not remembered
    interval: 1m
    input_series:
      - series: kernel_gossip_container_info{namespace="shop",pod="removed-1",container="app",workload="removed",workload_kind="Deployment"}
        values: 1x10 stale
      - series: kernel_gossip_cpu_limit_cores{namespace="shop",pod="removed-1",container="app"}
        values: 0.5x10 stale
      - series: kernel_gossip_container_info{namespace="shop",pod="removed-2",container="app",workload="removed",workload_kind="Deployment"}
        values: _x10 1x10
      - series: kernel_gossip_container_info{namespace="shop",pod="idle-1",container="app",workload="idle",workload_kind="Deployment"}
        values: 1x10 stale
      - series: kernel_gossip_cpu_limit_cores{namespace="shop",pod="idle-1",container="app"}
        values: 0.5x10 stale
    promql_expr_test:
      - expr: max by (workload) (workload:kernel_gossip_cpu_limit_cores:recent)
        eval_time: 15m
        exp_samples:
          - {labels: '{workload="idle"}', value: 0.5}

  # Throttling causes 60% of the wait of "limited", and 40% of the wait of "crowded".
  - name: throttled time is not starvation
    interval: 1m
    input_series:
      - series: kernel_gossip_container_info{namespace="shop",pod="limited-1",container="app",workload="limited",workload_kind="Deployment"}
        values: 1x40
      - series: kernel_gossip_cpu_usage_seconds_total{namespace="shop",pod="limited-1",container="app"}
        values: 0+12x40
      - series: kernel_gossip_cpu_runqueue_wait_seconds_sum{namespace="shop",pod="limited-1",container="app"}
        values: 0+60x40
      - series: kernel_gossip_cpu_wait_by_seconds_total{namespace="shop",pod="limited-1",container="app"}
        values: 0+24x40
      - series: kernel_gossip_container_info{namespace="shop",pod="crowded-1",container="app",workload="crowded",workload_kind="Deployment"}
        values: 1x40
      - series: kernel_gossip_cpu_usage_seconds_total{namespace="shop",pod="crowded-1",container="app"}
        values: 0+12x40
      - series: kernel_gossip_cpu_runqueue_wait_seconds_sum{namespace="shop",pod="crowded-1",container="app"}
        values: 0+60x40
      - series: kernel_gossip_cpu_wait_by_seconds_total{namespace="shop",pod="crowded-1",container="app"}
        values: 0+36x40
      - series: kernel_gossip_exporter_build_info{job="exporter",instance="a"}
        values: 1x40
    promql_expr_test:
      - expr: round(100 * max by (workload) (workload:kernel_gossip_harm:max))
        eval_time: 20m
        exp_samples:
          - {labels: '{workload="crowded"}', value: 50}

  # The run is scraped once.
  - name: an OOM kill before the first scrape
    interval: 1m
    input_series:
      - series: kernel_gossip_container_info{namespace="shop",pod="early-1",container="app",workload="early",workload_kind="CronJob"}
        values: _x10 1 stale
      - series: kernel_gossip_oom_kills_total{namespace="shop",pod="early-1",container="app"}
        values: _x10 1 stale
      - series: kernel_gossip_exporter_build_info{job="exporter",instance="a"}
        values: 1x40
    promql_expr_test:
      - expr: count by (alertname, workload, reason) (ALERTS{alertstate="firing",alertname!="KernelGossipMetricsLie"})
        eval_time: 39m
        exp_samples:
          - {labels: '{alertname="KernelGossipShortOfMemory",workload="early"}', value: 1}

  # After ten minutes, search-2 waits for a neighbor.
  - name: threads that wait for each other
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="build-1",container="app",workload="build",workload_kind="Deployment"}', values: 1x40}
      - {series: 'kernel_gossip_cpu_usage_seconds_total{namespace="shop",pod="build-1",container="app"}', values: 0+12x40}
      - {series: 'kernel_gossip_cpu_runqueue_wait_seconds_sum{namespace="shop",pod="build-1",container="app"}', values: 0+60x40}
      - {series: 'kernel_gossip_cpu_wait_by_seconds_total{namespace="shop",pod="build-1",container="app"}', values: 0+60x40}
      - {series: 'kernel_gossip_cpu_wait_harmless{namespace="shop",pod="build-1",container="app"}', values: 1x40}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="search-1",container="app",workload="search",workload_kind="Deployment"}', values: 1x40}
      - {series: 'kernel_gossip_cpu_usage_seconds_total{namespace="shop",pod="search-1",container="app"}', values: 0+12x40}
      - {series: 'kernel_gossip_cpu_runqueue_wait_seconds_sum{namespace="shop",pod="search-1",container="app"}', values: 0+60x40}
      - {series: 'kernel_gossip_cpu_wait_by_seconds_total{namespace="shop",pod="search-1",container="app"}', values: 0+60x40}
      - {series: 'kernel_gossip_cpu_wait_harmless{namespace="shop",pod="search-1",container="app"}', values: 1x40}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="search-2",container="app",workload="search",workload_kind="Deployment"}', values: 1x40}
      - {series: 'kernel_gossip_cpu_usage_seconds_total{namespace="shop",pod="search-2",container="app"}', values: 0+12x40}
      - {series: 'kernel_gossip_cpu_runqueue_wait_seconds_sum{namespace="shop",pod="search-2",container="app"}', values: 0+60x40}
      - {series: 'kernel_gossip_cpu_wait_by_seconds_total{namespace="shop",pod="search-2",container="app"}', values: 0+60x40}
      - {series: 'kernel_gossip_cpu_wait_harmless{namespace="shop",pod="search-2",container="app"}', values: 1x10 stale}
    promql_expr_test:
      - expr: count by (workload) (ALERTS{alertname="KernelGossipWaitingForCPU",alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{workload="search"}', value: 1}

  # "brief" loses datagrams for five minutes, and "accepted" has turned its budget off.
  - name: lost datagrams
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="syslog-1",container="app",workload="syslog",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_cpu_throttle_dropped_datagrams_per_second{namespace="shop",pod="syslog-1",container="app"}', values: 149.6x15}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="brief-1",container="app",workload="brief",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_cpu_throttle_dropped_datagrams_per_second{namespace="shop",pod="brief-1",container="app"}', values: 900x5 stale}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="accepted-1",container="app",workload="accepted",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_cpu_throttle_dropped_datagrams_per_second{namespace="shop",pod="accepted-1",container="app"}', values: 150x15}
      - {series: 'kernel_gossip_cpu_limit_cores{namespace="shop",pod="syslog-1",container="app"}', values: 0.02x15}
      - {series: 'kernel_gossip_cpu_recommended_limit_cores{namespace="shop",pod="syslog-1",container="app"}', values: 0.15x15}
      - {series: 'kernel_gossip_operator_workload_throttle_budget{namespace="shop",workload="accepted",workload_kind="Deployment",budget="off"}', values: 1x15}
    promql_expr_test:
      - expr: count by (workload) (ALERTS{alertname="KernelGossipCPULimitHarmful"})
        eval_time: 13m
        exp_samples: []
      - expr: max by (workload) (workload:kernel_gossip_impact:max{harm="now",evidence="datagrams_dropped"})
        eval_time: 15m
        exp_samples:
          - {labels: '{workload="syslog"}', value: 149.6}
    alert_rule_test:
      - eval_time: 15m
        alertname: KernelGossipCPULimitHarmful
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: syslog, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=syslog&var-container=app
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/syslog was harmed by its CPU limit.
              description: 'Container app lost up to 150 incoming datagrams per second. The cause was throttling by its CPU limit of 20m. Set a CPU limit of about 150m. If bursts exceed the receive buffer, raise its size too (SO_RCVBUF). For details, run: kubectl gossip show deployment/syslog -n shop'
              evidence: app/datagrams_dropped=149.600 app/recommended=0.150
