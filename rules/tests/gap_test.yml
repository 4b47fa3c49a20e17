rule_files:
  - ../kernel-gossip-cpu.rules.yml
evaluation_interval: 1m

tests:
  - name: the gap is the mean waiting time of five minutes
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_node_cpus{instance="n1"}', values: 2x6}
      - {series: 'kernel_gossip_cpu_throttled_seconds_total{container="healthy",instance="n1"}', values: 0x6}
      # These two containers have the same mean. Their wait for a CPU is not measured.
      - {series: 'kernel_gossip_cpu_throttled_seconds_total{container="steady",instance="n1"}', values: 0+12x6}
      - {series: 'kernel_gossip_cpu_throttled_seconds_total{container="periodic",instance="n1"}', values: 0 12 24 72 72 72 72}
      - {series: 'kernel_gossip_cpu_usage_seconds_total{container="both",instance="n1"}', values: 0+6x6}
      - {series: 'kernel_gossip_cpu_throttled_seconds_total{container="both",instance="n1"}', values: 0+12x6}
      - {series: 'kernel_gossip_cpu_wait_by_seconds_total{container="both",instance="n1",by_container="threads"}', values: 0+6x6}
      - {series: 'kernel_gossip_cpu_wait_by_seconds_total{container="both",instance="n1",by_container="other"}', values: 0+3x6}
      # Without a limit, 14 threads wait for the half CPU that they do not use.
      - {series: 'kernel_gossip_cpu_usage_seconds_total{container="threads",instance="n1"}', values: 0+90x6}
      - {series: 'kernel_gossip_cpu_wait_by_seconds_total{container="threads",instance="n1",by_container="threads"}', values: 0+840x6}
      - {series: 'kernel_gossip_cpu_usage_seconds_total{container="unmeasured",instance="n1"}', values: 0+6x6}
    promql_expr_test:
      - expr: round(1000 * sum by (container) (container:kernel_gossip_cpu_gap_cores:rate5m))
        eval_time: 6m
        exp_samples:
          - {labels: '{container="healthy"}', value: 0}
          - {labels: '{container="steady"}', value: 200}
          - {labels: '{container="periodic"}', value: 200}
          - {labels: '{container="both"}', value: 350}
          - {labels: '{container="threads"}', value: 500}
