# These tests cover both sides of every threshold.
rule_files:
  - ../kernel-gossip-memory.rules.yml
  - ../kernel-gossip-alerts.rules.yml
evaluation_interval: 1m
group_eval_order: [kernel-gossip-memory, kernel-gossip-harm]

tests:
  # The container's reported usage is 61% of its limit, and it is stalled for 34% of the time.
  - name: stalled below its limit
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="cart-1",container="cart",instance="node-1",workload="web",workload_kind="Deployment"}', values: 1x40}
      - series: kernel_gossip_pressure_seconds_total{namespace="shop",pod="cart-1",container="cart",instance="node-1",resource="memory",kind="some"}
        values: 0+20.4x30
      - series: kernel_gossip_pressure_seconds_total{namespace="shop",pod="cart-1",container="cart",instance="node-1",resource="memory",kind="full"}
        values: 0+50x30
      - series: kernel_gossip_pressure_seconds_total{namespace="shop",pod="cart-1",container="cart",instance="node-1",resource="io",kind="some"}
        values: 0+50x30
      # Four threads stall at once, which inflates the reclaim time. The rule prefers PSI.
      - series: kernel_gossip_memory_reclaim_stall_seconds_sum{namespace="shop",pod="cart-1",container="cart",instance="node-1",kind="memcg"}
        values: 0+240x30
      - series: kernel_gossip_memory_working_set_bytes{namespace="shop",pod="cart-1",container="cart",instance="node-1"}
        values: 60000000x30
      - series: kernel_gossip_memory_reported_bytes{namespace="shop",pod="cart-1",container="cart",instance="node-1",source="kubelet"}
        values: 61000000x30
      - series: kernel_gossip_memory_limit_bytes{namespace="shop",pod="cart-1",container="cart",instance="node-1"}
        values: 100000000x30
      - series: kernel_gossip_oom_kills_total{namespace="shop",pod="cart-1",container="cart",instance="node-1"}
        values: 0x30
    promql_expr_test:
      - expr: round(100 * max by (evidence) (container:kernel_gossip_harm:max))
        eval_time: 7m
        exp_samples:
          - {labels: '{evidence="memory_stalled"}', value: 34}

  - name: threshold, and the stalls of cgroup v1
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{container="at",workload="web",workload_kind="Deployment"}', values: 1x40}
      - {series: 'kernel_gossip_container_info{container="above",workload="web",workload_kind="Deployment"}', values: 1x40}
      - {series: 'kernel_gossip_container_info{container="old",workload="web",workload_kind="Deployment"}', values: 1x40}
      - series: kernel_gossip_pressure_seconds_total{container="at",resource="memory",kind="some"}
        values: 0+6x30
      - series: kernel_gossip_pressure_seconds_total{container="above",resource="memory",kind="some"}
        values: 0+6.6x30
      - series: kernel_gossip_memory_reclaim_stall_seconds_sum{container="old",kind="memcg"}
        values: 0+300x30
      - series: kernel_gossip_memory_reclaim_stall_seconds_sum{container="old",kind="direct"}
        values: 0+60x30
    promql_expr_test:
      - expr: container:kernel_gossip_memory_stalled:ratio_rate5m{container="old"}
        eval_time: 10m
        exp_samples:
          - labels: container:kernel_gossip_memory_stalled:ratio_rate5m{container="old"}
            value: 1
      - expr: container:kernel_gossip_memory_reclaim_stall:ratio_rate5m
        eval_time: 10m
        exp_samples:
          - labels: container:kernel_gossip_memory_reclaim_stall:ratio_rate5m{container="old"}
            value: 6
      - expr: count(container:kernel_gossip_harm:max{evidence="memory_stalled"}) by (container)
        eval_time: 20m
        exp_samples:
          - labels: '{container="above"}'
            value: 1
          - labels: '{container="old"}'
            value: 1

  - name: a backup that fills the page cache
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{container="backup",workload="web",workload_kind="Deployment"}', values: 1x40}
      - {series: 'kernel_gossip_container_info{container="heap",workload="web",workload_kind="Deployment"}', values: 1x40}
      - {series: 'kernel_gossip_container_info{container="rereads",workload="web",workload_kind="Deployment"}', values: 1x40}
      - {series: 'kernel_gossip_container_info{container="tight",workload="web",workload_kind="Deployment"}', values: 1x40}
      - {series: 'kernel_gossip_container_info{container="below its limit",workload="web",workload_kind="Deployment"}', values: 1x40}
      - {series: 'kernel_gossip_container_info{container="full node",workload="web",workload_kind="Deployment"}', values: 1x40}
      - {series: 'kernel_gossip_pressure_seconds_total{container="backup",resource="memory",kind="some"}', values: 0+12x30}
      - {series: 'kernel_gossip_memory_limit_bytes{container="backup"}', values: 100x30}
      - {series: 'kernel_gossip_memory_usage_bytes{container="backup"}', values: 99x30}
      - {series: 'kernel_gossip_memory_working_set_bytes{container="backup"}', values: 3x30}
      - {series: 'kernel_gossip_memory_refaults_total{container="backup"}', values: 0+60x30}
      - {series: 'kernel_gossip_pressure_seconds_total{container="heap",resource="memory",kind="some"}', values: 0+12x30}
      - {series: 'kernel_gossip_memory_limit_bytes{container="heap"}', values: 100x30}
      - {series: 'kernel_gossip_memory_usage_bytes{container="heap"}', values: 99x30}
      - {series: 'kernel_gossip_memory_working_set_bytes{container="heap"}', values: 50x30}
      - {series: 'kernel_gossip_memory_refaults_total{container="heap"}', values: 0+60x30}
      - {series: 'kernel_gossip_pressure_seconds_total{container="rereads",resource="memory",kind="some"}', values: 0+12x30}
      - {series: 'kernel_gossip_memory_limit_bytes{container="rereads"}', values: 100x30}
      - {series: 'kernel_gossip_memory_usage_bytes{container="rereads"}', values: 99x30}
      - {series: 'kernel_gossip_memory_working_set_bytes{container="rereads"}', values: 3x30}
      - {series: 'kernel_gossip_memory_refaults_total{container="rereads"}', values: 0+6000x30}
      - {series: 'kernel_gossip_pressure_seconds_total{container="tight",resource="memory",kind="some"}', values: 0+12x30}
      - {series: 'kernel_gossip_memory_limit_bytes{container="tight"}', values: 100x30}
      - {series: 'kernel_gossip_memory_usage_bytes{container="tight"}', values: 99x30}
      - {series: 'kernel_gossip_memory_working_set_bytes{container="tight"}', values: 90x30}
      - {series: 'kernel_gossip_memory_refaults_total{container="tight"}', values: 0+60x30}
      - {series: 'kernel_gossip_pressure_seconds_total{container="below its limit",resource="memory",kind="some"}', values: 0+12x30}
      - {series: 'kernel_gossip_memory_limit_bytes{container="below its limit"}', values: 100x30}
      - {series: 'kernel_gossip_memory_usage_bytes{container="below its limit"}', values: 25x30}
      - {series: 'kernel_gossip_memory_working_set_bytes{container="below its limit"}', values: 20x30}
      - {series: 'kernel_gossip_memory_refaults_total{container="below its limit"}', values: 0+60x30}
      - {series: 'kernel_gossip_pressure_seconds_total{container="full node",resource="memory",kind="some"}', values: 0+12x30}
      - {series: 'kernel_gossip_memory_limit_bytes{container="full node"}', values: 100x30}
      - {series: 'kernel_gossip_memory_usage_bytes{container="full node"}', values: 99x30}
      - {series: 'kernel_gossip_memory_working_set_bytes{container="full node"}', values: 3x30}
      - {series: 'kernel_gossip_memory_refaults_total{container="full node"}', values: 0+60x30}
      - {series: 'kernel_gossip_memory_reclaim_stall_seconds_sum{container="full node",kind="direct"}', values: 0+12x30}
    promql_expr_test:
      - expr: count(container:kernel_gossip_harm:max{evidence="memory_stalled"}) by (container)
        eval_time: 20m
        exp_samples:
          - labels: '{container="rereads"}'
            value: 1
          - labels: '{container="below its limit"}'
            value: 1
          - labels: '{container="full node"}'
            value: 1
          - labels: '{container="tight"}'
            value: 1

  - name: a kill before the first scrape
    interval: 1m
    input_series:
      - series: kernel_gossip_oom_kills_total{container="young",instance="node-1"}
        values: _x4 2x40
      # The exporter was restarted, and no OOM kill has happened since.
      - series: kernel_gossip_oom_kills_total{container="old",instance="node-1"}
        values: 3x20 0x20
    promql_expr_test:
      - expr: container:kernel_gossip_oom_kills:increase10m
        eval_time: 10m
        exp_samples:
          - labels: container:kernel_gossip_oom_kills:increase10m{container="young",instance="node-1"}
            value: 2
          - labels: container:kernel_gossip_oom_kills:increase10m{container="old",instance="node-1"}
            value: 0
      - expr: sum by (container) (container:kernel_gossip_oom_kills:increase10m)
        eval_time: 25m
        exp_samples:
          - labels: '{container="young"}'
            value: 0
          - labels: '{container="old"}'
            value: 0

  - name: a kill
    interval: 1m
    input_series:
      - series: kernel_gossip_oom_kills_total{namespace="shop",pod="cart-1",container="cart",instance="node-1"}
        values: 0x4 1x40
      # Without the probe, the rule uses the kernel's counter. The two scopes report the same kill.
      - series: kernel_gossip_memory_events_total{namespace="shop",pod="old-1",container="old",instance="node-2",event="oom_kill",scope="own"}
        values: 0x4 1x40
      - series: kernel_gossip_memory_events_total{namespace="shop",pod="old-1",container="old",instance="node-2",event="oom_kill",scope="group"}
        values: 0x4 1x40
      - series: kernel_gossip_memory_events_total{namespace="shop",pod="old-1",container="old",instance="node-2",event="max",scope="own"}
        values: 0+100x40
    promql_expr_test:
      - expr: container:kernel_gossip_oom_kills:increase10m > 0
        eval_time: 4m
        exp_samples: []
      - expr: round(sum by (pod) (container:kernel_gossip_oom_kills:increase10m))
        eval_time: 6m
        exp_samples:
          - {labels: '{pod="cart-1"}', value: 1}
          - {labels: '{pod="old-1"}', value: 1}
      - expr: container:kernel_gossip_oom_kills:increase10m > 0
        eval_time: 16m
        exp_samples: []

  # Old OOM kills must not count. A series is not new if it returns after a gap in the scrapes, or
  # if Prometheus has only just begun to scrape a long-running exporter.
  - name: gaps in the scrapes
    interval: 1m
    input_series:
      - series: kernel_gossip_oom_kills_total{container="two minutes"}
        values: 1x20 stale stale 1x40
      - series: kernel_gossip_oom_kills_total{container="killed in the gap"}
        values: 1x20 stale stale 2x40
      - series: kernel_gossip_oom_kills_total{container="long ago",job="kernel-gossip",instance="node-1"}
        values: _x10 3x60
      - series: kernel_gossip_exporter_build_info{job="kernel-gossip",instance="node-1"}
        values: _x10 1x60
      - series: process_start_time_seconds{job="kernel-gossip",instance="node-1"}
        values: _x10 -86400x60
      # A new series does count if its exporter was scraped all the time, or has only just started.
      - series: kernel_gossip_oom_kills_total{container="now",job="kernel-gossip",instance="node-2"}
        values: _x20 1x60
      - series: kernel_gossip_exporter_build_info{job="kernel-gossip",instance="node-2"}
        values: 1x80
      - series: process_start_time_seconds{job="kernel-gossip",instance="node-2"}
        values: -86400x80
      - series: kernel_gossip_oom_kills_total{container="young",job="kernel-gossip",instance="node-3"}
        values: _x20 1x60
      - series: kernel_gossip_exporter_build_info{job="kernel-gossip",instance="node-3"}
        values: _x20 1x60
      - series: process_start_time_seconds{job="kernel-gossip",instance="node-3"}
        values: _x20 1180x60
    promql_expr_test:
      - expr: count by (container) (container:kernel_gossip_oom_kills:increase10m > 0)
        eval_time: 13m
        exp_samples: []
      - expr: count by (container) (container:kernel_gossip_oom_kills:increase10m > 0)
        eval_time: 24m
        exp_samples:
          - {labels: '{container="killed in the gap"}', value: 1}
          - {labels: '{container="now"}', value: 1}
          - {labels: '{container="young"}', value: 1}
      - expr: count by (container) (container:kernel_gossip_oom_kills:increase10m > 0)
        eval_time: 45m
        exp_samples: []

  # A service without a pod, killed and restarted three times within ten minutes.
  - name: each kill of a service counts
    interval: 1m
    input_series:
      - series: kernel_gossip_oom_kills_total{container="/system.slice/web.service",instance="db-1"}
        values: 0x11 1 1 2 2 3x20
    promql_expr_test:
      - expr: container:kernel_gossip_oom_kills:increase10m
        eval_time: 18m
        exp_samples:
          - {labels: 'container:kernel_gossip_oom_kills:increase10m{container="/system.slice/web.service",instance="db-1"}', value: 3}

  # An overloaded exporter omits the containers' series, or its scrapes fail. This exporter started at minute 0.
  - name: one kill counts once on an overloaded node
    interval: 1m
    input_series:
      - series: kernel_gossip_oom_kills_total{container="before the gaps",instance="node-1"}
        values: 0x14 1x4 stale stale stale 1x12 stale stale stale 1x30
      - series: kernel_gossip_oom_kills_total{container="in a gap",instance="node-1"}
        values: 0x19 stale stale stale 1x12 stale stale stale 1x30
      - series: kernel_gossip_oom_kills_total{container="new",instance="node-1"}
        values: _x40 1x30
      - series: kernel_gossip_exporter_build_info{instance="node-1"}
        values: 1x35 stale stale stale 1x30
      - series: process_start_time_seconds{instance="node-1"}
        values: 0x35 stale stale stale 0x30
    promql_expr_test:
      # This counts how often the record becomes positive.
      - expr: sum by (container) (count_over_time((container:kernel_gossip_oom_kills:increase10m > 0 unless container:kernel_gossip_oom_kills:increase10m offset 1m > 0)[1h:1m]))
        eval_time: 1h
        exp_samples:
          - {labels: '{container="before the gaps"}', value: 1}
          - {labels: '{container="in a gap"}', value: 1}
          - {labels: '{container="new"}', value: 1}
