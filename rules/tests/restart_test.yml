rule_files:
  - ../kernel-gossip-restart.rules.yml
evaluation_interval: 1m

tests:
  - name: the first restart counts, for ten minutes
    interval: 1m
    input_series:
      - series: kernel_gossip_operator_container_restarts_total{namespace="shop",cause="cpu_limit"}
        values: _x4 1x30
      - series: kernel_gossip_operator_container_restarts_total{namespace="shop",cause="exit"}
        values: 0+1x30
    promql_expr_test:
      - expr: sum(namespace:kernel_gossip_container_restarts:increase10m{cause="cpu_limit"} > 0)
        eval_time: 3m
        exp_samples: []
      - expr: sum(namespace:kernel_gossip_container_restarts:increase10m{cause="cpu_limit"} > 0)
        eval_time: 5m
        exp_samples:
          - {labels: '{}', value: 1}
      - expr: sum(namespace:kernel_gossip_container_restarts:increase10m{cause="cpu_limit"} > 0)
        eval_time: 13m
        exp_samples:
          - {labels: '{}', value: 1}
      - expr: sum(namespace:kernel_gossip_container_restarts:increase10m{cause="cpu_limit"} > 0)
        eval_time: 14m
        exp_samples: []

  # Both counters have been 40 for an hour. Then three scrapes fail, and one container restarts.
  - name: failed scrapes do not turn old restarts into new ones
    interval: 1m
    input_series:
      - series: kernel_gossip_operator_container_restarts_total{namespace="old",cause="cpu_limit"}
        values: 40x59 stale _x2 40x30
      - series: kernel_gossip_operator_container_restarts_total{namespace="new",cause="cpu_limit"}
        values: 40x59 stale _x2 40x5 41x25
      - series: process_start_time_seconds
        values: -86400x59 stale _x2 -86400x30
    promql_expr_test:
      - expr: round(namespace:kernel_gossip_container_restarts:increase10m)
        eval_time: 71m
        exp_samples:
          - {labels: '{namespace="old",cause="cpu_limit"}', value: 0}
          - {labels: '{namespace="new",cause="cpu_limit"}', value: 1}
