# These tests cover both sides of the thresholds and the budgets. The hourly records
# are given as input series, because promtool 2.42 cannot read native histograms.
rule_files:
  - ../kernel-gossip-workload.rules.yml
  - ../kernel-gossip-alerts.rules.yml
evaluation_interval: 1m

tests:
  # The workload "at" lacks only the safety margin, "batch" stays within its budget, and "boot"
  # needs a higher limit only during startup.
  - name: a limit that is too low
    interval: 1m
    input_series:
      - series: kernel_gossip_container_info{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",workload="web",workload_kind="Deployment"}
        values: 1x300
      - series: kernel_gossip_cpu_limit_cores{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app"}
        values: 0.5x300
      - series: kernel_gossip_cpu_periods_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app"}
        values: 0+600x300
      - series: kernel_gossip_cpu_throttled_periods_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app"}
        values: 0+120x300
      - series: workload:kernel_gossip_cpu_limit_needed_cores:quantile1h{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",container="app",phase="running",budget="0.01"}
        values: 1x300
      - series: workload:kernel_gossip_cpu_limit_needed_cores:quantile1h{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",container="app",phase="running",budget="0.05"}
        values: 0.4x300
      - series: kernel_gossip_container_info{cluster="a",instance="node-1",namespace="shop",pod="at-1",container="app",workload="at",workload_kind="Deployment"}
        values: 1x300
      - series: kernel_gossip_cpu_limit_cores{cluster="a",instance="node-1",namespace="shop",pod="at-1",container="app"}
        values: 1x300
      - series: kernel_gossip_cpu_periods_total{cluster="a",instance="node-1",namespace="shop",pod="at-1",container="app"}
        values: 0+600x300
      - series: kernel_gossip_cpu_throttled_periods_total{cluster="a",instance="node-1",namespace="shop",pod="at-1",container="app"}
        values: 0+120x300
      - series: workload:kernel_gossip_cpu_limit_needed_cores:quantile1h{cluster="a",namespace="shop",workload="at",workload_kind="Deployment",container="app",phase="running",budget="0.01"}
        values: 1x300
      - series: kernel_gossip_container_info{cluster="a",instance="node-1",namespace="shop",pod="batch-1",container="app",workload="batch",workload_kind="Deployment"}
        values: 1x300
      - series: kernel_gossip_cpu_limit_cores{cluster="a",instance="node-1",namespace="shop",pod="batch-1",container="app"}
        values: 0.5x300
      - series: kernel_gossip_cpu_periods_total{cluster="a",instance="node-1",namespace="shop",pod="batch-1",container="app"}
        values: 0+600x300
      - series: kernel_gossip_cpu_throttled_periods_total{cluster="a",instance="node-1",namespace="shop",pod="batch-1",container="app"}
        values: 0+30x300
      - series: workload:kernel_gossip_cpu_limit_needed_cores:quantile1h{cluster="a",namespace="shop",workload="batch",workload_kind="Deployment",container="app",phase="running",budget="0.01"}
        values: 1x300
      - series: workload:kernel_gossip_cpu_limit_needed_cores:quantile1h{cluster="a",namespace="shop",workload="batch",workload_kind="Deployment",container="app",phase="running",budget="0.05"}
        values: 0.4x300
      - series: kernel_gossip_operator_workload_throttle_budget{cluster="a",namespace="shop",workload="batch",workload_kind="Deployment",budget="0.05",pod="operator-1"}
        values: 1x300
      - series: kernel_gossip_container_info{cluster="a",instance="node-1",namespace="shop",pod="boot-1",container="app",workload="boot",workload_kind="Deployment"}
        values: 1x300
      - series: kernel_gossip_cpu_limit_cores{cluster="a",instance="node-1",namespace="shop",pod="boot-1",container="app"}
        values: 0.5x300
      - series: kernel_gossip_cpu_periods_total{cluster="a",instance="node-1",namespace="shop",pod="boot-1",container="app"}
        values: 0+600x300
      - series: kernel_gossip_cpu_throttled_periods_total{cluster="a",instance="node-1",namespace="shop",pod="boot-1",container="app"}
        values: 0+0x300
      - series: workload:kernel_gossip_cpu_limit_needed_cores:quantile1h{cluster="a",namespace="shop",workload="boot",workload_kind="Deployment",container="app",phase="running",budget="0.01"}
        values: 0.2x300
      - series: workload:kernel_gossip_cpu_limit_needed_cores:quantile1h{cluster="a",namespace="shop",workload="boot",workload_kind="Deployment",container="app",phase="startup",budget="0.01"}
        values: 0.85x300
    promql_expr_test:
      - expr: count by (workload) (workload:kernel_gossip_cpu_limit_to_raise_cores:max)
        eval_time: 20m
        exp_samples:
          - {labels: '{workload="web"}', value: 1}

  # The worst hour counts, not the mean of the week.
  - name: one bad hour
    interval: 1m
    input_series:
      - series: kernel_gossip_container_info{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",workload="web",workload_kind="Deployment"}
        values: 1x300
      - series: kernel_gossip_cpu_limit_cores{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app"}
        values: 0.5x300
      - series: kernel_gossip_cpu_periods_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app"}
        values: 0+600x300
      - series: kernel_gossip_cpu_throttled_periods_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app"}
        values: 0+120x300
      - series: workload:kernel_gossip_cpu_limit_needed_cores:quantile1h{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",container="app",phase="running",budget="0.001"}
        values: 2x60 0.3x240
      - series: workload:kernel_gossip_cpu_limit_needed_cores:quantile1h{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",container="app",phase="running",budget="0.01"}
        values: 1x60 0.3x240
      - series: kernel_gossip_cpu_request_cores{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app"}
        values: 0.25x300
      - series: kernel_gossip_operator_workload_throttle_budget{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",budget="0.001",pod="operator-1"}
        values: 1x300
    promql_expr_test:
      - expr: sum by (workload) (workload:kernel_gossip_cpu_limit_to_raise_cores:max)
        eval_time: 2h
        exp_samples:
          - {labels: '{workload="web"}', value: 2}

  - name: the largest recommendation of the replicas counts
    interval: 1m
    input_series:
      - series: kernel_gossip_operator_workload_throttle_budget{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",budget="0.001",pod="operator-1"}
        values: 1x300
      - series: kernel_gossip_container_info{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",workload="web",workload_kind="Deployment"}
        values: 1x300
      - series: kernel_gossip_cpu_limit_cores{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app"}
        values: 0.5x300
      - series: kernel_gossip_cpu_periods_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app"}
        values: 0+600x300
      - series: kernel_gossip_cpu_throttled_periods_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app"}
        values: 0+120x300
      - series: kernel_gossip_container_info{cluster="a",instance="node-1",namespace="shop",pod="web-2",container="app",workload="web",workload_kind="Deployment"}
        values: 1x300
      - series: kernel_gossip_cpu_limit_cores{cluster="a",instance="node-1",namespace="shop",pod="web-2",container="app"}
        values: 0.5x300
      - series: kernel_gossip_cpu_periods_total{cluster="a",instance="node-1",namespace="shop",pod="web-2",container="app"}
        values: 0+600x300
      - series: kernel_gossip_cpu_throttled_periods_total{cluster="a",instance="node-1",namespace="shop",pod="web-2",container="app"}
        values: 0+120x300
      - series: kernel_gossip_cpu_recommended_limit_cores{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app"}
        values: 0.7x300
      - series: kernel_gossip_cpu_recommended_limit_cores{cluster="a",instance="node-1",namespace="shop",pod="web-2",container="app"}
        values: 0.9x300
    promql_expr_test:
      - expr: workload:kernel_gossip_cpu_limit_needed_cores:max7d
        eval_time: 10m
        exp_samples:
          - {labels: 'workload:kernel_gossip_cpu_limit_needed_cores:max7d{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",container="app",budget="0.01",source="replicas"}', value: 0.9}
      # The same applies to a workload with a different budget.
      - expr: count by (source) (workload:kernel_gossip_cpu_limit_enough_cores:max7d == 0.9)
        eval_time: 10m
        exp_samples:
          - {labels: '{source="replicas"}', value: 1}

  - name: saturated
    interval: 1m
    input_series:
      # This value covers only the few periods whose demand is known, so it must not lead to a
      # recommendation.
      - series: workload:kernel_gossip_cpu_limit_needed_cores:quantile1h{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",container="app",phase="running",budget="0.01"}
        values: 1x120
      - series: kernel_gossip_container_info{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",workload="web",workload_kind="Deployment"}
        values: 1x120
      - series: kernel_gossip_cpu_limit_cores{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app"}
        values: 0.5x120
      - series: kernel_gossip_cpu_periods_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app"}
        values: 0+600x120
      - series: kernel_gossip_cpu_throttled_periods_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app"}
        values: 0+600x120
      - series: kernel_gossip_cpu_limit_untold_periods_total{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",container="app",phase="running"}
        values: 0+300x120
      - series: kernel_gossip_cpu_limit_needed_cores_count{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",container="app",phase="running"}
        values: 0+300x120
      - series: kernel_gossip_container_info{cluster="a",instance="node-1",namespace="shop",pod="at-1",container="app",workload="at",workload_kind="Deployment"}
        values: 1x120
      - series: kernel_gossip_cpu_limit_cores{cluster="a",instance="node-1",namespace="shop",pod="at-1",container="app"}
        values: 0.5x120
      - series: kernel_gossip_cpu_periods_total{cluster="a",instance="node-1",namespace="shop",pod="at-1",container="app"}
        values: 0+600x120
      - series: kernel_gossip_cpu_throttled_periods_total{cluster="a",instance="node-1",namespace="shop",pod="at-1",container="app"}
        values: 0+600x120
      - series: kernel_gossip_cpu_limit_untold_periods_total{cluster="a",namespace="shop",workload="at",workload_kind="Deployment",container="app",phase="running"}
        values: 0+100x120
      - series: kernel_gossip_cpu_limit_needed_cores_count{cluster="a",namespace="shop",workload="at",workload_kind="Deployment",container="app",phase="running"}
        values: 0+300x120
      - series: kernel_gossip_container_info{cluster="a",instance="node-1",namespace="shop",pod="raised-1",container="app",workload="raised",workload_kind="Deployment"}
        values: 1x120
      - series: kernel_gossip_cpu_limit_cores{cluster="a",instance="node-1",namespace="shop",pod="raised-1",container="app"}
        values: 0.5x30 1x90
      - series: kernel_gossip_cpu_recommended_limit_cores{cluster="a",instance="node-1",namespace="shop",pod="raised-1",container="app"}
        values: 2x120
      - series: kernel_gossip_cpu_periods_total{cluster="a",instance="node-1",namespace="shop",pod="raised-1",container="app"}
        values: 0+600x120
      - series: kernel_gossip_cpu_throttled_periods_total{cluster="a",instance="node-1",namespace="shop",pod="raised-1",container="app"}
        values: 0+600x120
      - series: kernel_gossip_cpu_limit_untold_periods_total{cluster="a",namespace="shop",workload="raised",workload_kind="Deployment",container="app",phase="running"}
        values: 0+300x120
      - series: kernel_gossip_cpu_limit_needed_cores_count{cluster="a",namespace="shop",workload="raised",workload_kind="Deployment",container="app",phase="running"}
        values: 0+300x120
    promql_expr_test:
      - expr: count by (workload) (workload:kernel_gossip_cpu_limit_evidence:max{evidence="step"})
        eval_time: 52m
        exp_samples:
          - {labels: '{workload="web"}', value: 1}
          - {labels: '{workload="raised"}', value: 1}

  # The exporter drops the series of the startup once the running phase needs as much.
  - name: the running phase counts at once, but not for a replica that ended during its startup
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="stays-0",container="app",workload="stays",workload_kind="Deployment"}', values: 1x7}
      - {series: 'kernel_gossip_cpu_recommended_limit_cores{namespace="shop",pod="stays-0",container="app"}', values: 2x7}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="stays-0",container="app",phase="startup"}', values: 2x4 stale}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="ends-0",container="app",workload="ends",workload_kind="Deployment"}', values: 1x4 stale}
      - {series: 'kernel_gossip_cpu_recommended_limit_cores{namespace="shop",pod="ends-0",container="app"}', values: 2x4 stale}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="ends-0",container="app",phase="startup"}', values: 2x4 stale}
    promql_expr_test:
      - expr: max by (workload) (workload:kernel_gossip_cpu_recommended_limit_by_phase_cores:max4m{phase="running"})
        eval_time: 6m
        exp_samples:
          - {labels: '{workload="stays"}', value: 2}

  - name: a higher need counts at once, but a limit that the exporter only retains does not
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="rises-0",container="app",workload="rises",workload_kind="Deployment"}', values: 1x7}
      - {series: 'kernel_gossip_cpu_recommended_limit_cores{namespace="shop",pod="rises-0",container="app"}', values: 1x4 3x2}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="rises-0",container="app",phase="running"}', values: 0.5x4 stale}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="retains-0",container="app",workload="retains",workload_kind="Deployment"}', values: 1x7}
      - {series: 'kernel_gossip_cpu_recommended_limit_cores{namespace="shop",pod="retains-0",container="app"}', values: 1x7}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="retains-0",container="app",phase="running"}', values: 0.5x7}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="ends-0",container="app",workload="ends",workload_kind="Deployment"}', values: 1x4 stale}
      - {series: 'kernel_gossip_cpu_recommended_limit_cores{namespace="shop",pod="ends-0",container="app"}', values: 1x4 stale}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="ends-0",container="app",phase="running"}', values: 0.5x4 stale}
    promql_expr_test:
      - expr: max by (workload) (workload:kernel_gossip_cpu_recommended_limit_by_phase_cores:max4m{phase="running"})
        eval_time: 6m
        exp_samples:
          - {labels: '{workload="rises"}', value: 3}
          - {labels: '{workload="retains"}', value: 0.5}
          - {labels: '{workload="ends"}', value: 0.5}
