# What the alerts about workloads say.
rule_files: [../*.rules.yml]
evaluation_interval: 1m
group_eval_order: [kernel-gossip-waits, kernel-gossip-cpu, kernel-gossip-requests, kernel-gossip-workload, kernel-gossip-sentences, kernel-gossip-harm, kernel-gossip-hidden]

tests:
  # The first delay is from a warm-up. The limit is fixed in minute 10.
  - name: a delay, and its fix
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",kind="delay",team="payments"}', values: 5x9 stale}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",team="payments",evidence="requests_delayed"}', values: 2 0.25x8 0x9}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",team="payments",evidence="work_delayed"}', values: 0x19}
      - {series: 'kernel_gossip_cpu_limit_to_raise_cores{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",team="payments"}', values: 1.1x9 stale}
      - {series: 'kernel_gossip_container_settings_info{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",team="payments",budget="0.01"}', values: 1x19}
      - {series: 'kernel_gossip_cpu_limit_cores{namespace="shop",pod="web-0",container="app",instance="n1"}', values: 0.5x19}
      - {series: 'kernel_gossip_cpu_reported_cores{namespace="shop",pod="web-0",container="app",instance="n1"}', values: 0.15x19}
      - {series: 'kernel_gossip_cpu_periods_total{namespace="shop",pod="web-0",container="app",instance="n1"}', values: 0+600x19}
      - {series: 'kernel_gossip_cpu_throttled_periods_total{namespace="shop",pod="web-0",container="app",instance="n1"}', values: 0+432x19}
    alert_rule_test:
      - eval_time: 3m
        alertname: KernelGossipCPULimitHarmful
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: web, workload_kind: Deployment, team: payments}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=web
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/web was harmed by its CPU limit.
              description: 'Throttling delayed the slowest requests of app by 250ms. Metrics show 30% of the limit in use, but the kernel throttled 72% of the periods. Set a CPU limit of about 1100m for app. For details, run: kubectl gossip show deployment/web -n shop'
      - eval_time: 11m
        alertname: KernelGossipCPULimitHarmful
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: web, workload_kind: Deployment, team: payments}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=web
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/web was harmed by its CPU limit.
              description: 'Throttling delayed the slowest requests of app by 2000ms. For details, run: kubectl gossip show deployment/web -n shop'

  - name: the text about a restart is complete at once, and lasts as long as the alert
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",kind="restart"}', values: 1 stale}
      - {series: 'kernel_gossip_cpu_limit_to_raise_cores{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment"}', values: 0.65 stale}
    alert_rule_test:
      - eval_time: 0m
        alertname: KernelGossipCPULimitHarmful
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: web, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=web
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/web was harmed by its CPU limit.
              description: 'The CPU limit caused a restart of app after a failed probe. Set a CPU limit of about 650m for app. For details, run: kubectl gossip show deployment/web -n shop'
      - eval_time: 11m
        alertname: KernelGossipCPULimitHarmful
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: web, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=web
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/web was harmed by its CPU limit.
              description: 'The CPU limit caused a restart of app after a failed probe. For details, run: kubectl gossip show deployment/web -n shop'

  - name: a consumer, and a sidecar that loses datagrams
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",kind="delay"}', values: 12x3}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",container="statsd",workload="web",workload_kind="Deployment",kind="datagrams"}', values: 15x3}
      - {series: 'kernel_gossip_cpu_throttle_dropped_datagrams_per_second{namespace="shop",pod="web-0",container="statsd",workload="web",workload_kind="Deployment"}', values: 150x3}
    alert_rule_test:
      - eval_time: 3m
        alertname: KernelGossipCPULimitHarmful
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: web, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=web
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/web was harmed by its CPU limit.
              description: 'Throttling made the work of app queue up. Throttling made statsd lose up to 150 incoming datagrams per second. For details, run: kubectl gossip show deployment/web -n shop'

  - name: a pod-level limit
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",workload="web",workload_kind="Deployment",kind="restart"}', values: 1}
      - {series: 'kernel_gossip_cpu_limit_to_raise_cores{namespace="shop",pod="web-0",workload="web",workload_kind="Deployment"}', values: 2}
    alert_rule_test:
      - eval_time: 0m
        alertname: KernelGossipCPULimitHarmful
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: web, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=web
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/web was harmed by its CPU limit.
              description: 'The CPU limit caused a restart of the pod after a failed probe. Set a CPU limit of about 2000m for the pod. For details, run: kubectl gossip show deployment/web -n shop'

  - name: other harm
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="waiting-0",container="app",workload="waiting",workload_kind="Deployment",kind="cpu_wait"}', values: 1.6x14}
      - {series: 'kernel_gossip_harm_ratio{namespace="shop",pod="waiting-0",container="app",workload="waiting",workload_kind="Deployment",kind="cpu_wait"}', values: 0.8x14}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="dropping-0",container="app",workload="dropping",workload_kind="Deployment",kind="connections"}', values: 5x14}
      - {series: 'kernel_gossip_harm_ratio{namespace="shop",pod="dropping-0",container="app",workload="dropping",workload_kind="Deployment",kind="connections"}', values: 0.25x14}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="leaking-0",container="app",workload="leaking",workload_kind="Deployment",kind="memory_stall"}', values: 3x14}
      - {series: 'kernel_gossip_harm_ratio{namespace="shop",pod="leaking-0",container="app",workload="leaking",workload_kind="Deployment",kind="memory_stall"}', values: 0.3x14}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="leaking-0",container="app",workload="leaking",workload_kind="Deployment",kind="oom_kill"}', values: _x12 1 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="tampering-0",container="app",workload="tampering",workload_kind="Deployment",kind="host_tampering"}', values: _x12 1 stale}
    alert_rule_test:
      - eval_time: 14m
        alertname: KernelGossipWaitingForCPU
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: waiting, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=waiting
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipWaitingForCPU.md
              summary: Deployment shop/waiting waited for a CPU.
              description: 'Competition for CPUs, not a CPU limit, made app wait for up to 80% of the time in which it had work. For details, run: kubectl gossip show deployment/waiting -n shop'
      - eval_time: 14m
        alertname: KernelGossipDroppingConnections
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: dropping, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=dropping
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipDroppingConnections.md
              summary: Deployment shop/dropping dropped connections because its accept queue was full.
              description: 'Up to 25% of the connections to app were dropped, because it accepted them too slowly. For details, run: kubectl gossip show deployment/dropping -n shop'
      - eval_time: 14m
        alertname: KernelGossipShortOfMemory
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: leaking, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=leaking
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipShortOfMemory.md
              summary: Deployment shop/leaking was stalled on memory or had an OOM kill.
              description: 'The OOM killer killed a process of app. Check its memory limit, or look for a leak. A lack of memory stalled app for up to 30% of the time. For details, run: kubectl gossip show deployment/leaking -n shop'
      - eval_time: 14m
        alertname: KernelGossipHostTampering
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: tampering, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=tampering
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipHostTampering.md
              summary: Deployment shop/tampering tried to load a kernel module or to register a helper program on the host.
              description: 'A process of app tried an action that can take over the host. If that is unexpected, isolate it. For details, run: kubectl gossip show deployment/tampering -n shop'

  - name: a low limit is info, and harm replaces it
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_cpu_limit_to_raise_cores{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment"}', values: 1.1x65}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",kind="restart"}', values: _x62 1 stale}
    alert_rule_test:
      - {eval_time: 59m, alertname: KernelGossipCPULimitLow}
      - eval_time: 60m
        alertname: KernelGossipCPULimitLow
        exp_alerts:
          - exp_labels: {severity: info, namespace: shop, workload: web, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=web
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitLow.md
              summary: Deployment shop/web has a CPU limit that is too low.
              description: 'Set a CPU limit of about 1100m for app. For details, run: kubectl gossip show deployment/web -n shop'
      - {eval_time: 62m, alertname: KernelGossipCPULimitLow}

  - name: a delay has its mark, and is never below its threshold
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="queued-0",container="app",workload="queued",workload_kind="Deployment",kind="delay"}', values: 4.5x16}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="queued-0",container="app",workload="queued",workload_kind="Deployment",evidence="work_delayed"}', values: 0.085x16}
      - {series: 'kernel_gossip_harm_queue_seconds{namespace="shop",pod="queued-0",container="app",workload="queued",workload_kind="Deployment"}', values: 0.9x16}
      - {series: 'kernel_gossip_max_delay_seconds{namespace="shop",pod="queued-0",container="app",workload="queued",workload_kind="Deployment"}', values: 0.2x16}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="streamed-0",container="app",workload="streamed",workload_kind="Deployment",kind="delay"}', values: 12x16}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="streamed-0",container="app",workload="streamed",workload_kind="Deployment",evidence="work_delayed"}', values: 0.6x16}
      - {series: 'kernel_gossip_max_delay_seconds{namespace="shop",pod="streamed-0",container="app",workload="streamed",workload_kind="Deployment"}', values: 0.05x16}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="saturated-0",container="app",workload="saturated",workload_kind="Deployment",kind="delay"}', values: 4x16}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="saturated-0",container="app",workload="saturated",workload_kind="Deployment",evidence="work_delayed"}', values: 0.1x16}
      - {series: 'kernel_gossip_max_delay_seconds{namespace="shop",pod="saturated-0",container="app",workload="saturated",workload_kind="Deployment"}', values: 0.2x16}
      - {series: 'kernel_gossip_cpu_saturated{namespace="shop",pod="saturated-0",container="app"}', values: 1x16}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="ending-0",container="app",workload="ending",workload_kind="Deployment",kind="delay"}', values: 1.2x9 1x6}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="ending-0",container="app",workload="ending",workload_kind="Deployment",evidence="requests_delayed"}', values: 0.06x9 0.04x6}
      - {series: 'kernel_gossip_max_delay_seconds{namespace="shop",pod="ending-0",container="app",workload="ending",workload_kind="Deployment"}', values: 0.05x16}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="eased-0",container="app",workload="eased",workload_kind="Deployment",kind="delay"}', values: 40x9 2x6}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="eased-0",container="app",workload="eased",workload_kind="Deployment",evidence="requests_delayed"}', values: 2x9 0.1x6}
      - {series: 'kernel_gossip_max_delay_seconds{namespace="shop",pod="eased-0",container="app",workload="eased",workload_kind="Deployment"}', values: 0.05x16}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="starved-0",container="app",workload="starved",workload_kind="Deployment",kind="cpu_wait"}', values: 24x16}
      - {series: 'kernel_gossip_harm_ratio{namespace="shop",pod="starved-0",container="app",workload="starved",workload_kind="Deployment",kind="cpu_wait"}', values: 0.9x16}
      - {series: 'kernel_gossip_harm_wait_seconds{namespace="shop",pod="starved-0",container="app",workload="starved",workload_kind="Deployment"}', values: 1.2x16}
    alert_rule_test:
      - eval_time: 16m
        alertname: KernelGossipCPULimitHarmful
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: queued, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=queued
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/queued was harmed by its CPU limit.
              description: 'Throttling delayed the slowest requests of app by about 900ms. For details, run: kubectl gossip show deployment/queued -n shop'
          - exp_labels: {severity: warning, namespace: shop, workload: streamed, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=streamed
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/streamed was harmed by its CPU limit.
              description: 'Throttling delayed the slowest requests of app by 600ms or more. For details, run: kubectl gossip show deployment/streamed -n shop'
          - exp_labels: {severity: warning, namespace: shop, workload: saturated, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=saturated
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/saturated was harmed by its CPU limit.
              description: 'Throttling made the work of app queue up. The CPU limit of app was saturated, so a backlog may have grown. For details, run: kubectl gossip show deployment/saturated -n shop'
          - exp_labels: {severity: warning, namespace: shop, workload: ending, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=ending
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/ending was harmed by its CPU limit.
              description: 'Throttling delayed the slowest requests of app by 60ms. For details, run: kubectl gossip show deployment/ending -n shop'
          - exp_labels: {severity: warning, namespace: shop, workload: eased, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=eased
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
              summary: Deployment shop/eased was harmed by its CPU limit.
              description: 'Throttling delayed the slowest requests of app by 100ms. For details, run: kubectl gossip show deployment/eased -n shop'
      - eval_time: 16m
        alertname: KernelGossipWaitingForCPU
        exp_alerts:
          - exp_labels: {severity: warning, namespace: shop, workload: starved, workload_kind: Deployment}
            exp_annotations:
              dashboard_url: /d/kernel-gossip-workload?var-cluster=&var-namespace=shop&var-workload_kind=Deployment&var-workload=starved
              runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipWaitingForCPU.md
              summary: Deployment shop/starved waited for a CPU.
              description: 'Competition for CPUs, not a CPU limit, made app wait for up to 90% of the time in which it had work. The slowest requests of app waited 1200ms for a CPU. For details, run: kubectl gossip show deployment/starved -n shop'
