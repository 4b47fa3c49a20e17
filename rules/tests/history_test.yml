# A lower limit is recommended only with a week of history. The rules are evaluated hourly, so that a
# week takes little time.
rule_files:
  - ../kernel-gossip-workload.rules.yml
evaluation_interval: 1h
group_eval_order: [kernel-gossip-workload-hour, kernel-gossip-workload, kernel-gossip-workload-summary-days]

tests:
  # Each workload needs 450m. Unless stated otherwise, its limit is 2200m.
  - name: the history behind a recommendation
    interval: 1h
    input_series:
      # Eight days of data.
      - series: kernel_gossip_container_info{pod="week-1",workload="week",workload_kind="Deployment"}
        values: 1x191
      - series: kernel_gossip_cpu_limit_cores{pod="week-1"}
        values: 2.2x191
      - series: kernel_gossip_cpu_recommended_limit_cores{pod="week-1"}
        values: 0.45x191
      - series: workload:kernel_gossip_cpu_usage_cores:max1h{workload="week",workload_kind="Deployment"}
        values: 0.2x191
      - series: workload:kernel_gossip_cpu_limit_known_periods:increase1h{workload="week",workload_kind="Deployment"}
        values: 36000x191
      # One day of data, as with a retention of 24 hours.
      - series: kernel_gossip_container_info{pod="day-1",workload="day",workload_kind="Deployment"}
        values: _x166 1x25
      - series: kernel_gossip_cpu_limit_cores{pod="day-1"}
        values: _x166 2.2x25
      - series: kernel_gossip_cpu_recommended_limit_cores{pod="day-1"}
        values: _x166 0.45x25
      - series: workload:kernel_gossip_cpu_usage_cores:max1h{workload="day",workload_kind="Deployment"}
        values: _x166 0.2x25
      - series: workload:kernel_gossip_cpu_limit_known_periods:increase1h{workload="day",workload_kind="Deployment"}
        values: _x166 36000x25
      # Five days are missing.
      - series: kernel_gossip_container_info{pod="gap-1",workload="gap",workload_kind="Deployment"}
        values: 1x35 _x120 1x35
      - series: kernel_gossip_cpu_limit_cores{pod="gap-1"}
        values: 2.2x35 _x120 2.2x35
      - series: kernel_gossip_cpu_recommended_limit_cores{pod="gap-1"}
        values: 0.45x35 _x120 0.45x35
      - series: workload:kernel_gossip_cpu_usage_cores:max1h{workload="gap",workload_kind="Deployment"}
        values: 0.2x35 _x120 0.2x35
      - series: workload:kernel_gossip_cpu_limit_known_periods:increase1h{workload="gap",workload_kind="Deployment"}
        values: 36000x35 _x120 36000x35
      # The limit was raised three days ago, when the demand was unknown.
      - series: kernel_gossip_container_info{pod="raised-1",workload="raised",workload_kind="Deployment"}
        values: 1x191
      - series: kernel_gossip_cpu_limit_cores{pod="raised-1"}
        values: 0.2x119 2.2x71
      - series: kernel_gossip_cpu_recommended_limit_cores{pod="raised-1"}
        values: 0.45x191
      - series: workload:kernel_gossip_cpu_usage_cores:max1h{workload="raised",workload_kind="Deployment"}
        values: 0.2x191
      - series: workload:kernel_gossip_cpu_limit_known_periods:increase1h{workload="raised",workload_kind="Deployment"}
        values: 36000x191
      - series: workload:kernel_gossip_cpu_limit_untold_periods:increase1h{workload="raised",workload_kind="Deployment"}
        values: 9000x119 0x71
      # The limit is exactly twice the recommended limit.
      - series: kernel_gossip_container_info{pod="at-1",workload="at",workload_kind="Deployment"}
        values: 1x191
      - series: kernel_gossip_cpu_limit_cores{pod="at-1"}
        values: 0.9x191
      - series: kernel_gossip_cpu_recommended_limit_cores{pod="at-1"}
        values: 0.45x191
      - series: workload:kernel_gossip_cpu_usage_cores:max1h{workload="at",workload_kind="Deployment"}
        values: 0.2x191
      - series: workload:kernel_gossip_cpu_limit_known_periods:increase1h{workload="at",workload_kind="Deployment"}
        values: 36000x191
      # The limit was added two days ago, so the demand is known only since then.
      - series: kernel_gossip_container_info{pod="added-1",workload="added",workload_kind="Deployment"}
        values: 1x191
      - series: kernel_gossip_cpu_limit_cores{pod="added-1"}
        values: _x143 2.2x48
      - series: kernel_gossip_cpu_recommended_limit_cores{pod="added-1"}
        values: _x143 0.45x48
      - series: workload:kernel_gossip_cpu_usage_cores:max1h{workload="added",workload_kind="Deployment"}
        values: 0.2x191
      - series: workload:kernel_gossip_cpu_limit_known_periods:increase1h{workload="added",workload_kind="Deployment"}
        values: _x143 36000x48
      # The demand was unknown for a moment, ten hours ago.
      - series: kernel_gossip_container_info{pod="saturated-1",workload="saturated",workload_kind="Deployment"}
        values: 1x191
      - series: kernel_gossip_cpu_limit_cores{pod="saturated-1"}
        values: 2.2x191
      - series: kernel_gossip_cpu_recommended_limit_cores{pod="saturated-1"}
        values: 0.45x191
      - series: workload:kernel_gossip_cpu_usage_cores:max1h{workload="saturated",workload_kind="Deployment"}
        values: 0.2x191
      - series: workload:kernel_gossip_cpu_limit_known_periods:increase1h{workload="saturated",workload_kind="Deployment"}
        values: 36000x191
      - series: workload:kernel_gossip_cpu_limit_untold_periods:increase1h{workload="saturated",workload_kind="Deployment"}
        values: 0x180 10 0x9
    promql_expr_test:
      # Prometheus 2 includes the sample at the start of a range, and Prometheus 3 does not.
      - expr: round(sum by (workload) (workload:kernel_gossip_observed_hours:count7d{workload=~"week|day|gap|raised"}) / 24)
        eval_time: 191h
        exp_samples:
          - {labels: '{workload="week"}', value: 7}
          - {labels: '{workload="day"}', value: 1}
          - {labels: '{workload="gap"}', value: 2}
          - {labels: '{workload="raised"}', value: 1}
      - expr: sum by (workload) (workload:kernel_gossip_week_covered:bool{workload=~"week|day|gap|raised"})
        eval_time: 191h
        exp_samples:
          - {labels: '{workload="week"}', value: 1}
          - {labels: '{workload="gap"}', value: 1}
      - {expr: 'count(workload:kernel_gossip_cpu_limit_advice_cores:max{change="lower"})', eval_time: 155h, exp_samples: []}
      - expr: count by (workload) (workload:kernel_gossip_cpu_limit_advice_cores:max{change="lower"})
        eval_time: 191h
        exp_samples:
          - {labels: '{workload="week"}', value: 1}
