# These tests cover both sides of the ten-minute window.
rule_files:
  - ../kernel-gossip-security.rules.yml
evaluation_interval: 1m

tests:
  # The first event of a kind counts immediately, and stops counting ten minutes later.
  - name: the first ptrace
    interval: 1m
    input_series:
      - series: kernel_gossip_security_events_total{namespace="shop",pod="cart-1",container="cart",instance="node-1",event="ptrace",allowed="false"}
        values: _x4 2x30
    promql_expr_test:
      - expr: container:kernel_gossip_security_events:increase10m > 0
        eval_time: 3m
        exp_samples: []
      - expr: sum by (event) (container:kernel_gossip_security_events:increase10m > 0)
        eval_time: 5m
        exp_samples:
          - {labels: '{event="ptrace"}', value: 2}
      - expr: sum by (event) (container:kernel_gossip_security_events:increase10m > 0)
        eval_time: 13m
        exp_samples:
          - {labels: '{event="ptrace"}', value: 2}
      - expr: container:kernel_gossip_security_events:increase10m > 0
        eval_time: 14m
        exp_samples: []

  # Allowed events and counters that do not increase are not reported.
  - name: allowed and old
    interval: 1m
    input_series:
      - series: kernel_gossip_security_events_total{namespace="kube-system",pod="cni-1",container="agent",instance="node-1",event="module_load",allowed="true"}
        values: 0+10x40
      - series: kernel_gossip_security_events_total{namespace="shop",pod="old-1",container="cart",instance="node-1",event="module_load",allowed="false"}
        values: 7x40
    promql_expr_test:
      - expr: container:kernel_gossip_security_events:increase10m > 0
        eval_time: 30m
        exp_samples: []

  - name: a further event of an old series counts
    interval: 1m
    input_series:
      - series: kernel_gossip_security_events_total{namespace="shop",pod="worst-1",container="cart",instance="node-1",event="module_load",allowed="false"}
        values: 1x20 2x10
      - series: kernel_gossip_security_events_total{namespace="shop",pod="least-1",container="cart",instance="node-1",event="unshare",allowed="false"}
        values: 1x20 2x10
    promql_expr_test:
      - expr: container:kernel_gossip_security_events:increase10m > 0
        eval_time: 20m
        exp_samples: []
      - expr: count by (event) (container:kernel_gossip_security_events:increase10m > 0)
        eval_time: 23m
        exp_samples:
          - {labels: '{event="module_load"}', value: 1}
          - {labels: '{event="unshare"}', value: 1}

  - name: events from before a gap in the scrapes
    interval: 1m
    input_series:
      - series: kernel_gossip_security_events_total{container="cart",event="module_load",allowed="false"}
        values: 1x20 stale stale 1x40
      - series: kernel_gossip_security_events_total{container="old",job="kernel-gossip",instance="node-1",event="module_load",allowed="false"}
        values: _x10 3x60
      - series: kernel_gossip_exporter_build_info{job="kernel-gossip",instance="node-1"}
        values: _x10 1x60
      - series: process_start_time_seconds{job="kernel-gossip",instance="node-1"}
        values: _x10 -86400x60
    promql_expr_test:
      - expr: count by (container) (container:kernel_gossip_security_events:increase10m > 0)
        eval_time: 9m
        exp_samples:
          - {labels: '{container="cart"}', value: 1}
      - {expr: 'count(container:kernel_gossip_security_events:increase10m > 0)', eval_time: 14m, exp_samples: []}
      - {expr: 'count(container:kernel_gossip_security_events:increase10m > 0)', eval_time: 32m, exp_samples: []}

  # An overloaded exporter omits the containers' series. A restarted exporter omits them until the next event.
  - name: a series returns in an exporter's first hour
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_security_events_total{instance="overloaded",event="module_load",allowed="false"}', values: 1x19 stale _x14 1x20}
      - {series: 'kernel_gossip_exporter_collector_success{instance="overloaded",collector="security"}', values: 1x19 0x14 1x20}
      - {series: 'kernel_gossip_exporter_build_info{instance="overloaded"}', values: 1x60}
      - {series: 'process_start_time_seconds{instance="overloaded"}', values: 0+0x60}
      - {series: 'kernel_gossip_security_events_total{instance="restarted",event="module_load",allowed="false"}', values: 1x19 stale _x14 1x20}
      - {series: 'kernel_gossip_exporter_collector_success{instance="restarted",collector="security"}', values: 1x60}
      - {series: 'kernel_gossip_exporter_build_info{instance="restarted"}', values: 1x60}
      - {series: 'process_start_time_seconds{instance="restarted"}', values: 0x19 1200x40}
    promql_expr_test:
      - expr: count by (instance) (container:kernel_gossip_security_events:increase10m > 0)
        eval_time: 40m
        exp_samples:
          - {labels: '{instance="restarted"}', value: 1}
