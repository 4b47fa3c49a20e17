# The records about the limits of a workload.
rule_files: [../kernel-gossip-workload.rules.yml, ../kernel-gossip-alerts.rules.yml]
evaluation_interval: 1m
group_eval_order: [kernel-gossip-workload-hour, kernel-gossip-workload]

tests:
  - name: the largest recommendation of all replicas and phases counts
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment"}', values: 1x9}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="slow-start-0",container="app",workload="slow-start",workload_kind="Deployment"}', values: 1x9}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",phase="running",budget="0.01"}', values: 0.5x9}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="web-1",container="app",workload="web",workload_kind="Deployment",phase="running",budget="0.01"}', values: 0.9 stale}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="slow-start-0",container="app",workload="slow-start",workload_kind="Deployment",phase="running",budget="0.01"}', values: 0.3x9}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="slow-start-0",container="app",workload="slow-start",workload_kind="Deployment",phase="startup",budget="0.01"}', values: 2x9}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="bare-0",container="app",workload="bare",workload_kind="Pod",phase="running",budget="0.01"}', values: 1x9}
    promql_expr_test:
      - expr: max by (workload) (workload:kernel_gossip_cpu_limit_enough_cores:max7d)
        eval_time: 9m
        exp_samples:
          - {labels: '{workload="web"}', value: 0.9}
          - {labels: '{workload="slow-start"}', value: 2}
      - expr: max by (workload) (workload:kernel_gossip_cpu_limit_enough_by_phase_cores:max7d{phase="running",budget="0.01"})
        eval_time: 9m
        exp_samples:
          - {labels: '{workload="web"}', value: 0.9}
          - {labels: '{workload="slow-start"}', value: 0.3}

  # Both budgets change in minute 3.
  - name: only the current budget counts
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="looser-0",container="app",workload="looser",workload_kind="Deployment"}', values: 1x9}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="off-0",container="app",workload="off",workload_kind="Deployment"}', values: 1x9}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="looser-0",container="app",workload="looser",workload_kind="Deployment",phase="running",budget="0.01"}', values: 2x2 stale}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="looser-0",container="app",workload="looser",workload_kind="Deployment",phase="running",budget="0.05"}', values: _x3 0.5x6}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="off-0",container="app",workload="off",workload_kind="Deployment",phase="running",budget="0.01"}', values: 2x2 stale}
      - {series: 'kernel_gossip_container_settings_info{namespace="shop",pod="off-0",container="app",workload="off",workload_kind="Deployment",budget="off"}', values: _x3 1x6}
    promql_expr_test:
      - expr: max by (workload, budget) (workload:kernel_gossip_cpu_limit_enough_cores:max7d)
        eval_time: 9m
        exp_samples:
          - {labels: '{workload="looser",budget="0.05"}', value: 0.5}

  - name: the limit of a run that has ended
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="nightly-0",container="app",workload="nightly",workload_kind="CronJob"}', values: 1x2 stale}
      - {series: 'kernel_gossip_cpu_limit_cores{namespace="shop",pod="nightly-0",container="app"}', values: 0.2x2 stale}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="unlimited-0",container="app",workload="unlimited",workload_kind="CronJob"}', values: 1x2 stale}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment"}', values: 1x9}
      - {series: 'kernel_gossip_cpu_limit_cores{namespace="shop",pod="web-0",container="app"}', values: 0.5x9}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="web-1",container="app",workload="web",workload_kind="Deployment"}', values: 1x9}
      - {series: 'kernel_gossip_cpu_limit_cores{namespace="shop",pod="web-1",container="app"}', values: 0.8x9}
    promql_expr_test:
      - expr: max by (workload) (workload:kernel_gossip_cpu_limit_cores:min)
        eval_time: 9m
        exp_samples:
          - {labels: '{workload="web"}', value: 0.5}
      - expr: max by (workload) (last_over_time(workload:kernel_gossip_cpu_limit_cores:ended[1h]))
        eval_time: 9m
        exp_samples:
          - {labels: '{workload="nightly"}', value: 0.2}
          - {labels: '{workload="unlimited"}', value: 0}

  - name: a CronJob keeps its limit to raise between runs, until a run has another limit
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="low-0",container="app",workload="low",workload_kind="CronJob"}', values: 1x2 stale}
      - {series: 'kernel_gossip_cpu_limit_cores{namespace="shop",pod="low-0",container="app"}', values: 0.2x2 stale}
      - {series: 'kernel_gossip_cpu_limit_to_raise_cores{namespace="shop",pod="low-0",container="app",workload="low",workload_kind="CronJob"}', values: 1.1x2 stale}
      - {series: 'kernel_gossip_cpu_limit_too_low_cores{namespace="shop",pod="low-0",container="app",workload="low",workload_kind="CronJob"}', values: 0.2x2 stale}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="fixed-0",container="app",workload="fixed",workload_kind="CronJob"}', values: 1x2 stale}
      - {series: 'kernel_gossip_cpu_limit_cores{namespace="shop",pod="fixed-0",container="app"}', values: 0.2x2 stale}
      - {series: 'kernel_gossip_cpu_limit_to_raise_cores{namespace="shop",pod="fixed-0",container="app",workload="fixed",workload_kind="CronJob"}', values: 1.1x2 stale}
      - {series: 'kernel_gossip_cpu_limit_too_low_cores{namespace="shop",pod="fixed-0",container="app",workload="fixed",workload_kind="CronJob"}', values: 0.2x2 stale}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="fixed-1",container="app",workload="fixed",workload_kind="CronJob"}', values: _x10 1x2 stale}
      - {series: 'kernel_gossip_cpu_limit_cores{namespace="shop",pod="fixed-1",container="app"}', values: _x10 1.1x2 stale}
    promql_expr_test:
      - expr: max by (workload) (workload:kernel_gossip_cpu_limit_to_raise_cores:max)
        eval_time: 9m
        exp_samples:
          - {labels: '{workload="low"}', value: 1.1}
          - {labels: '{workload="fixed"}', value: 1.1}
      - expr: max by (workload) (workload:kernel_gossip_cpu_limit_to_raise_cores:max)
        eval_time: 11m
        exp_samples:
          - {labels: '{workload="low"}', value: 1.1}
      - expr: max by (workload) (workload:kernel_gossip_cpu_limit_costly_cores:max7d)
        eval_time: 20m
        exp_samples:
          - {labels: '{workload="low"}', value: 0.2}
          - {labels: '{workload="fixed"}', value: 0.2}

  - name: a team comes from the exporter, the pods, the workload, the namespace or the target, in that order
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_settings_info{namespace="shop",pod="a-0",container="app",workload="a",workload_kind="Deployment",team="exporter"}', values: 1}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="a-0",container="app",workload="a",workload_kind="Deployment",pod_team="pod"}', values: 1}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="b-0",container="app",workload="b",workload_kind="Deployment",pod_team="pod"}', values: 1}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="c-0",container="app",workload="c",workload_kind="Deployment"}', values: 1}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="d-0",container="app",workload="d",workload_kind="Deployment",team="target"}', values: 1}
      - {series: 'kernel_gossip_container_info{namespace="machine",pod="e-0",container="app",workload="e",workload_kind="Deployment",team="target"}', values: 1}
      - {series: 'kernel_gossip_container_info{namespace="other",pod="f-0",container="app",workload="f",workload_kind="Deployment"}', values: 1}
      - {series: 'kernel_gossip_operator_workload_team{namespace="shop",workload="b",workload_kind="Deployment",team="workload"}', values: 1}
      - {series: 'kernel_gossip_operator_workload_team{namespace="shop",workload="c",workload_kind="Deployment",team="workload"}', values: 1}
      - {series: 'kernel_gossip_operator_namespace_team{namespace="shop",team="namespace"}', values: 1}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="b-0",container="app",workload="b",workload_kind="Deployment",phase="running",budget="0.01"}', values: 1}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="other",pod="f-0",container="app",workload="f",workload_kind="Deployment",phase="running",budget="0.01"}', values: 1}
    promql_expr_test:
      - expr: count by (workload, team) (workload:kernel_gossip_team:info)
        eval_time: 0m
        exp_samples:
          - {labels: '{workload="a",team="exporter"}', value: 1}
          - {labels: '{workload="b",team="pod"}', value: 1}
          - {labels: '{workload="c",team="workload"}', value: 1}
          - {labels: '{workload="d",team="namespace"}', value: 1}
          - {labels: '{workload="e",team="target"}', value: 1}
      - expr: count by (workload, team) (workload:kernel_gossip_cpu_limit_enough_cores:max7d)
        eval_time: 0m
        exp_samples:
          - {labels: '{workload="b",team="pod"}', value: 1}
          - {labels: '{workload="f"}', value: 1}

  - name: a final limit replaces a step and an estimate in the week's record
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="final-0",container="app",workload="final",workload_kind="Deployment"}', values: 1x20}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="final-0",container="app",workload="final",workload_kind="Deployment",phase="running",budget="0.01",step="true"}', values: 0.65x20}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="final-0",container="app",workload="final",workload_kind="Deployment",phase="running",budget="0.01",step="estimate"}', values: 0.6x20}
      - {series: 'kernel_gossip_operator_final_cpu_limit_cores{namespace="shop",container="app",workload="final",workload_kind="Deployment"}', values: 0.35x20}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="step-0",container="app",workload="step",workload_kind="Deployment"}', values: 1x20}
      - {series: 'kernel_gossip_cpu_recommended_limit_by_phase_cores{namespace="shop",pod="step-0",container="app",workload="step",workload_kind="Deployment",phase="running",budget="0.01",step="true"}', values: 0.65x20}
    promql_expr_test:
      - expr: max by (workload) (workload:kernel_gossip_cpu_limit_enough_cores:max7d)
        eval_time: 20m
        exp_samples:
          - {labels: '{workload="final"}', value: 0.35}
          - {labels: '{workload="step"}', value: 0.65}
