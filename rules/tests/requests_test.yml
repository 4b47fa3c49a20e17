# The workload has two replicas and gets 6000 requests per minute, of which the limit delays 480.
# 40 requests take 150 ms, including 100 ms throttled. 80 requests take 75 ms, including 45 ms
# throttled. The slowest 1% (60 requests) are therefore the first 40, plus 20 of the 80.
rule_files:
  - ../kernel-gossip-requests.rules.yml
evaluation_interval: 1m
group_eval_order: [kernel-gossip-requests, kernel-gossip-requests-rest]

tests:
  - name: the slowest requests of a workload
    interval: 1m
    input_series:
      - series: kernel_gossip_container_info{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",workload="web",workload_kind="Deployment"}
        values: 1x60
      - series: kernel_gossip_requests_throttled_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app"}
        values: 0+360x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0"}
        values: 0+4500.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0",spent="all"}
        values: 0+9.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0",spent="throttled"}
        values: 0+6.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0",spent="waiting"}
        values: 0+0.675x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0.0625"}
        values: 0+90.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0.0625",spent="all"}
        values: 0+9.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0.0625",spent="throttled"}
        values: 0+5.7x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0.0625",spent="waiting"}
        values: 0+0.675x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0.125"}
        values: 0+30.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0.125",spent="all"}
        values: 0+4.5x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0.125",spent="throttled"}
        values: 0+3.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0.125",spent="waiting"}
        values: 0+0.3x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0.25"}
        values: 0+0.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0.25",spent="all"}
        values: 0+0.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0.25",spent="throttled"}
        values: 0+0.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="web-1",container="app",than="0.25",spent="waiting"}
        values: 0+0.0x60
      - series: kernel_gossip_container_info{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",workload="web",workload_kind="Deployment"}
        values: 1x60
      - series: kernel_gossip_requests_throttled_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app"}
        values: 0+120x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0"}
        values: 0+1500.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0",spent="all"}
        values: 0+3.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0",spent="throttled"}
        values: 0+2.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0",spent="waiting"}
        values: 0+0.225x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0.0625"}
        values: 0+30.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0.0625",spent="all"}
        values: 0+3.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0.0625",spent="throttled"}
        values: 0+1.9x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0.0625",spent="waiting"}
        values: 0+0.225x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0.125"}
        values: 0+10.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0.125",spent="all"}
        values: 0+1.5x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0.125",spent="throttled"}
        values: 0+1.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0.125",spent="waiting"}
        values: 0+0.1x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0.25"}
        values: 0+0.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0.25",spent="all"}
        values: 0+0.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0.25",spent="throttled"}
        values: 0+0.0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-2",namespace="shop",pod="web-2",container="app",than="0.25",spent="waiting"}
        values: 0+0.0x60
    promql_expr_test:
      - expr: workload:kernel_gossip_requests_slower:ratio_rate5m{than="0.0625"}
        eval_time: 20m
        exp_samples:
          - {labels: 'workload:kernel_gossip_requests_slower:ratio_rate5m{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",container="app",than="0.0625"}', value: 0.02}
      - expr: round(workload:kernel_gossip_requests_slowest_seconds:mean5m, 0.0001)
        eval_time: 20m
        exp_samples:
          - {labels: '{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",container="app",spent="all"}', value: 0.125}
          - {labels: '{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",container="app",spent="throttled"}', value: 0.0817}
          - {labels: '{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",container="app",spent="waiting"}', value: 0.0088}
      - expr: workload:kernel_gossip_requests_throttled:ratio_rate5m
        eval_time: 20m
        exp_samples:
          - {labels: 'workload:kernel_gossip_requests_throttled:ratio_rate5m{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",container="app"}', value: 0.08}
      - expr: round(workload:kernel_gossip_requests_throttled_seconds:mean5m, 0.0001)
        eval_time: 20m
        exp_samples:
          - {labels: '{cluster="a",namespace="shop",workload="web",workload_kind="Deployment",container="app"}', value: 0.0167}

  # In "slow", 2% of requests take over 8 s. In "brief", requests are throttled for 49 ms. In
  # "patient", they are throttled for 24% of their duration. "rare" gets 17 requests per minute.
  - name: the other side of each threshold
    interval: 1m
    input_series:
      - series: kernel_gossip_container_info{cluster="a",instance="node-1",namespace="shop",pod="slow-1",container="app",workload="slow",workload_kind="Deployment"}
        values: 1x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="slow-1",container="app",than="0"}
        values: 0+1000x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="slow-1",container="app",than="0",spent="all"}
        values: 0+300x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="slow-1",container="app",than="0",spent="throttled"}
        values: 0+250x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="slow-1",container="app",than="4"}
        values: 0+20x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="slow-1",container="app",than="4",spent="all"}
        values: 0+200x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="slow-1",container="app",than="4",spent="throttled"}
        values: 0+180x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="slow-1",container="app",than="8"}
        values: 0+20x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="slow-1",container="app",than="8",spent="all"}
        values: 0+200x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="slow-1",container="app",than="8",spent="throttled"}
        values: 0+180x60
      - series: kernel_gossip_container_info{cluster="a",instance="node-1",namespace="shop",pod="brief-1",container="app",workload="brief",workload_kind="Deployment"}
        values: 1x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="brief-1",container="app",than="0"}
        values: 0+1000x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="brief-1",container="app",than="0",spent="all"}
        values: 0+10x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="brief-1",container="app",than="0",spent="throttled"}
        values: 0+0.49x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="brief-1",container="app",than="0.0625"}
        values: 0+10x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="brief-1",container="app",than="0.0625",spent="all"}
        values: 0+1x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="brief-1",container="app",than="0.0625",spent="throttled"}
        values: 0+0.49x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="brief-1",container="app",than="0.125"}
        values: 0+0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="brief-1",container="app",than="0.125",spent="all"}
        values: 0+0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="brief-1",container="app",than="0.125",spent="throttled"}
        values: 0+0x60
      - series: kernel_gossip_container_info{cluster="a",instance="node-1",namespace="shop",pod="patient-1",container="app",workload="patient",workload_kind="Deployment"}
        values: 1x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="patient-1",container="app",than="0"}
        values: 0+1000x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="patient-1",container="app",than="0",spent="all"}
        values: 0+100x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="patient-1",container="app",than="0",spent="throttled"}
        values: 0+2.4x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="patient-1",container="app",than="0.5"}
        values: 0+10x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="patient-1",container="app",than="0.5",spent="all"}
        values: 0+10x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="patient-1",container="app",than="0.5",spent="throttled"}
        values: 0+2.4x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="patient-1",container="app",than="1"}
        values: 0+0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="patient-1",container="app",than="1",spent="all"}
        values: 0+0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="patient-1",container="app",than="1",spent="throttled"}
        values: 0+0x60
      - series: kernel_gossip_container_info{cluster="a",instance="node-1",namespace="shop",pod="rare-1",container="app",workload="rare",workload_kind="Deployment"}
        values: 1x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="rare-1",container="app",than="0"}
        values: 0+17x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="rare-1",container="app",than="0",spent="all"}
        values: 0+3x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="rare-1",container="app",than="0",spent="throttled"}
        values: 0+1.5x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="rare-1",container="app",than="0.125"}
        values: 0+1x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="rare-1",container="app",than="0.125",spent="all"}
        values: 0+2x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="rare-1",container="app",than="0.125",spent="throttled"}
        values: 0+1.5x60
      - series: kernel_gossip_requests_slower_total{cluster="a",instance="node-1",namespace="shop",pod="rare-1",container="app",than="2"}
        values: 0+0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="rare-1",container="app",than="2",spent="all"}
        values: 0+0x60
      - series: kernel_gossip_requests_slower_seconds_total{cluster="a",instance="node-1",namespace="shop",pod="rare-1",container="app",than="2",spent="throttled"}
        values: 0+0x60
      - {series: 'kernel_gossip_requests_is_server{cluster="a",instance="node-1",namespace="shop",pod="slow-1",container="app"}', values: 1x60}
      - {series: 'kernel_gossip_requests_is_server{cluster="a",instance="node-1",namespace="shop",pod="brief-1",container="app"}', values: 1x60}
      - {series: 'kernel_gossip_requests_is_server{cluster="a",instance="node-1",namespace="shop",pod="patient-1",container="app"}', values: 1x60}
      - {series: 'kernel_gossip_requests_is_server{cluster="a",instance="node-1",namespace="shop",pod="rare-1",container="app"}', values: 0x60}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{cluster="a",instance="node-1",namespace="shop",pod="slow-1",container="app",workload="slow",workload_kind="Deployment"}', values: 9x60}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{cluster="a",instance="node-1",namespace="shop",pod="brief-1",container="app",workload="brief",workload_kind="Deployment"}', values: 0x60}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{cluster="a",instance="node-1",namespace="shop",pod="patient-1",container="app",workload="patient",workload_kind="Deployment"}', values: 0x60}
    promql_expr_test:
      - expr: count by (workload) (workload:kernel_gossip_requests_harmful_delay_seconds:mean5m)
        eval_time: 30m
        exp_samples:
          - {labels: '{workload="slow"}', value: 1}
      - expr: round(workload:kernel_gossip_requests_slowest_seconds:mean5m{spent="throttled"}, 0.001)
        eval_time: 30m
        exp_samples:
          - {labels: '{cluster="a",namespace="shop",workload="slow",workload_kind="Deployment",container="app",spent="throttled"}', value: 9}
          - {labels: '{cluster="a",namespace="shop",workload="brief",workload_kind="Deployment",container="app",spent="throttled"}', value: 0.049}
          - {labels: '{cluster="a",namespace="shop",workload="patient",workload_kind="Deployment",container="app",spent="throttled"}', value: 0.24}
          - {labels: '{cluster="a",namespace="shop",workload="rare",workload_kind="Deployment",container="app",spent="throttled"}', value: 1.5}

  - name: the lower bound replaces the measurements if more than 10% of requests are skipped
    interval: 1m
    input_series:
      # 9% are skipped.
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="few-1",container="app",workload="few",workload_kind="Deployment"}', values: 1x30}
      - {series: 'kernel_gossip_requests_slower_total{namespace="shop",pod="few-1",container="app",than="0"}', values: 0+910x30}
      - {series: 'kernel_gossip_requests_slower_seconds_total{namespace="shop",pod="few-1",container="app",than="0",spent="all"}', values: 0+182x30}
      - {series: 'kernel_gossip_requests_slower_seconds_total{namespace="shop",pod="few-1",container="app",than="0",spent="throttled"}', values: 0+91x30}
      - {series: 'kernel_gossip_requests_skipped_total{namespace="shop",pod="few-1",container="app"}', values: 0+90x30}
      - {series: 'kernel_gossip_requests_health_checks_per_second{namespace="shop",pod="few-1",container="app"}', values: 0x30}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="few-1",container="app"}', values: 0.07x30}
      # The exporter withholds one replica, which has 11% of the traffic.
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="mixed-1",container="app",workload="mixed",workload_kind="Deployment"}', values: 1x30}
      - {series: 'kernel_gossip_requests_slower_total{namespace="shop",pod="mixed-1",container="app",than="0"}', values: 0+890x30}
      - {series: 'kernel_gossip_requests_slower_seconds_total{namespace="shop",pod="mixed-1",container="app",than="0",spent="all"}', values: 0+178x30}
      - {series: 'kernel_gossip_requests_slower_seconds_total{namespace="shop",pod="mixed-1",container="app",than="0",spent="throttled"}', values: 0+89x30}
      - {series: 'kernel_gossip_requests_health_checks_per_second{namespace="shop",pod="mixed-1",container="app"}', values: 0x30}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="mixed-1",container="app"}', values: 0.01x30}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="mixed-2",container="app",workload="mixed",workload_kind="Deployment"}', values: 1x30}
      - {series: 'kernel_gossip_requests_skipped_total{namespace="shop",pod="mixed-2",container="app"}', values: 0+110x30}
      - {series: 'kernel_gossip_requests_health_checks_per_second{namespace="shop",pod="mixed-2",container="app"}', values: 0x30}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="mixed-2",container="app"}', values: 0.07x30}
      - {series: 'kernel_gossip_cpu_throttle_queue_seconds{namespace="shop",pod="mixed-2",container="app"}', values: 1.804x30}
      # The bound is below the threshold.
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="mild-1",container="app",workload="mild",workload_kind="Deployment"}', values: 1x30}
      - {series: 'kernel_gossip_requests_slower_total{namespace="shop",pod="mild-1",container="app",than="0"}', values: 0+556x30}
      - {series: 'kernel_gossip_requests_slower_seconds_total{namespace="shop",pod="mild-1",container="app",than="0",spent="all"}', values: 0+111.2x30}
      - {series: 'kernel_gossip_requests_slower_seconds_total{namespace="shop",pod="mild-1",container="app",than="0",spent="throttled"}', values: 0+55.6x30}
      - {series: 'kernel_gossip_requests_skipped_total{namespace="shop",pod="mild-1",container="app"}', values: 0+2199x30}
      - {series: 'kernel_gossip_requests_health_checks_per_second{namespace="shop",pod="mild-1",container="app"}', values: 0x30}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="mild-1",container="app"}', values: 0.029x30}
      # Only gRPC health checks.
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="idle-1",container="app",workload="idle",workload_kind="Deployment"}', values: 1x30}
      - {series: 'kernel_gossip_requests_skipped_total{namespace="shop",pod="idle-1",container="app"}', values: 0+72x30}
      - {series: 'kernel_gossip_requests_health_checks_per_second{namespace="shop",pod="idle-1",container="app"}', values: 0.2x30}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="idle-1",container="app"}', values: 0.07x30}
      # A container that is not known to be a server.
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="batch-1",container="app",workload="batch",workload_kind="Deployment"}', values: 1x30}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="batch-1",container="app"}', values: 0.08x30}
    promql_expr_test:
      - expr: count by (workload) ({__name__=~"workload:kernel_gossip_requests_(slower|slowest|throttled).*"}) > bool 0
        eval_time: 30m
        exp_samples:
          - {labels: '{workload="few"}', value: 1}
      - expr: sum by (workload) (workload:kernel_gossip_cpu_throttle_delay_lower_bound_seconds:median5m{workload=~"mixed|batch"})
        eval_time: 30m
        exp_samples:
          - {labels: '{workload="mixed"}', value: 0.07}
          - {labels: '{workload="batch"}', value: 0.08}

  - name: the bound counts only for servers at their current limit
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="traced-1",container="app",workload="traced",workload_kind="Deployment"}', values: 1x20}
      - {series: 'kernel_gossip_cpu_limit_cores{namespace="shop",pod="traced-1",container="app"}', values: 0.2x20}
      - {series: 'kernel_gossip_requests_slower_total{namespace="shop",pod="traced-1",container="app",than="0"}', values: 0+600x20}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="traced-1",container="app"}', values: 0.04x20}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="missed-1",container="app",workload="missed",workload_kind="Deployment"}', values: 1x20}
      - {series: 'kernel_gossip_cpu_limit_cores{namespace="shop",pod="missed-1",container="app"}', values: 0.2x20}
      - {series: 'kernel_gossip_requests_slower_total{namespace="shop",pod="missed-1",container="app",than="0"}', values: 0+600x20}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="missed-1",container="app"}', values: 0.08x20}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="scraped-1",container="app",workload="scraped",workload_kind="Deployment"}', values: 1x20}
      - {series: 'kernel_gossip_cpu_limit_cores{namespace="shop",pod="scraped-1",container="app"}', values: 0.2x20}
      - {series: 'kernel_gossip_requests_slower_total{namespace="shop",pod="scraped-1",container="app",than="0"}', values: 0+4x20}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="scraped-1",container="app"}', values: 0.08x20}
      - {series: 'kernel_gossip_requests_health_checks_per_second{namespace="shop",pod="scraped-1",container="app"}', values: 0x20}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="resized-1",container="app",workload="resized",workload_kind="Deployment"}', values: 1x20}
      - {series: 'kernel_gossip_cpu_limit_cores{namespace="shop",pod="resized-1",container="app"}', values: 0.2x8 0.3x11}
      - {series: 'kernel_gossip_requests_slower_total{namespace="shop",pod="resized-1",container="app",than="0"}', values: 0+600x20}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="resized-1",container="app"}', values: 0.08x20}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="unlimited-1",container="app",workload="unlimited",workload_kind="Deployment"}', values: 1x11 stale}
      - {series: 'kernel_gossip_cpu_limit_cores{namespace="shop",pod="unlimited-1",container="app"}', values: 0.2x8 stale}
      - {series: 'kernel_gossip_requests_slower_total{namespace="shop",pod="unlimited-1",container="app",than="0"}', values: 0+600x20}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="unlimited-1",container="app"}', values: 0.08x20}
      - {series: 'kernel_gossip_requests_is_server{namespace="shop",pod="traced-1",container="app"}', values: 1x60}
      - {series: 'kernel_gossip_requests_is_server{namespace="shop",pod="missed-1",container="app"}', values: 1x60}
      - {series: 'kernel_gossip_requests_is_server{namespace="shop",pod="resized-1",container="app"}', values: 1x60}
      - {series: 'kernel_gossip_requests_is_server{namespace="shop",pod="unlimited-1",container="app"}', values: 1x60}
    promql_expr_test:
      - expr: count by (workload) (workload:kernel_gossip_server_delay_lower_bound_seconds:median5m)
        eval_time: 10m
        exp_samples:
          - {labels: '{workload="traced"}', value: 1}
          - {labels: '{workload="missed"}', value: 1}
      - expr: sum by (workload) (workload:kernel_gossip_server_delay_lower_bound_seconds:median5m)
        eval_time: 15m
        exp_samples:
          - {labels: '{workload="traced"}', value: 0.04}
          - {labels: '{workload="missed"}', value: 0.08}
          - {labels: '{workload="resized"}', value: 0.08}

  - name: slow backends, polls and queued work have no harmful bound
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="gateway-1",container="app",workload="gateway",workload_kind="Deployment"}', values: 1x20}
      - {series: 'kernel_gossip_requests_health_checks_per_second{namespace="shop",pod="gateway-1",container="app"}', values: 0.2x20}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="gateway-1",container="app"}', values: 0.056x20}
      - {series: 'kernel_gossip_requests_slower_total{namespace="shop",pod="gateway-1",container="app",than="0"}', values: 0+600x20}
      - {series: 'kernel_gossip_requests_slower_seconds_total{namespace="shop",pod="gateway-1",container="app",than="0",spent="all"}', values: 0+270x20}
      - {series: 'kernel_gossip_requests_slower_seconds_total{namespace="shop",pod="gateway-1",container="app",than="0",spent="throttled"}', values: 0+18x20}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="slow-gateway-1",container="app",workload="slow-gateway",workload_kind="Deployment"}', values: 1x20}
      - {series: 'kernel_gossip_requests_health_checks_per_second{namespace="shop",pod="slow-gateway-1",container="app"}', values: 0.2x20}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="slow-gateway-1",container="app"}', values: 0.056x20}
      - {series: 'kernel_gossip_requests_skipped_total{namespace="shop",pod="slow-gateway-1",container="app"}', values: 0+600x20}
      - {series: 'kernel_gossip_requests_withheld{namespace="shop",pod="slow-gateway-1",container="app",reason="held"}', values: 1x20}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="dns-1",container="app",workload="dns",workload_kind="Deployment"}', values: 1x20}
      - {series: 'kernel_gossip_requests_health_checks_per_second{namespace="shop",pod="dns-1",container="app"}', values: 0.2x20}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="dns-1",container="app"}', values: 0.056x20}
      - {series: 'kernel_gossip_requests_slower_total{namespace="shop",pod="dns-1",container="app",than="0"}', values: 0+72x20}
      - {series: 'kernel_gossip_requests_slower_seconds_total{namespace="shop",pod="dns-1",container="app",than="0",spent="all"}', values: 0+6x20}
      - {series: 'kernel_gossip_requests_slower_seconds_total{namespace="shop",pod="dns-1",container="app",than="0",spent="throttled"}', values: 0+5x20}
      - {series: 'kernel_gossip_cpu_throttle_queue_seconds{namespace="shop",pod="dns-1",container="app"}', values: 0.7x20}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="grpc-1",container="app",workload="grpc",workload_kind="Deployment"}', values: 1x20}
      - {series: 'kernel_gossip_requests_health_checks_per_second{namespace="shop",pod="grpc-1",container="app"}', values: 0.2x20}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{namespace="shop",pod="grpc-1",container="app"}', values: 0.056x20}
      - {series: 'kernel_gossip_requests_skipped_total{namespace="shop",pod="grpc-1",container="app"}', values: 0+150x20}
      - {series: 'kernel_gossip_requests_withheld{namespace="shop",pod="grpc-1",container="app",reason="multiplexed"}', values: 1x20}
      - {series: 'kernel_gossip_cpu_throttle_queue_seconds{namespace="shop",pod="grpc-1",container="app"}', values: 0.33x20}
      - {series: 'kernel_gossip_requests_is_server{namespace="shop",pod="gateway-1",container="app"}', values: 1x60}
      - {series: 'kernel_gossip_requests_is_server{namespace="shop",pod="slow-gateway-1",container="app"}', values: 1x60}
      - {series: 'kernel_gossip_requests_is_server{namespace="shop",pod="grpc-1",container="app"}', values: 1x60}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="gateway-1",container="app",workload="gateway",workload_kind="Deployment"}', values: 0x20}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="slow-gateway-1",container="app",workload="slow-gateway",workload_kind="Deployment"}', values: 0x20}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="grpc-1",container="app",workload="grpc",workload_kind="Deployment"}', values: 0.056x20}
    promql_expr_test:
      - expr: count by (workload) (container:kernel_gossip_work_harmful_delay_seconds:median5m)
        eval_time: 20m
        exp_samples:
          - {labels: '{workload="grpc"}', value: 1}
      - expr: sum by (workload) (workload:kernel_gossip_cpu_throttle_queue_seconds:max)
        eval_time: 20m
        exp_samples:
          - {labels: '{workload="dns"}', value: 0.7}
          - {labels: '{workload="grpc"}', value: 0.33}

  - name: sampling does not change the rate of requests
    interval: 1m
    input_series:
      - series: kernel_gossip_requests_slower_total{pod="whole",than="0"}
        values: 0+6000x10
      - series: kernel_gossip_requests_slower_total{pod="sampled",than="0"}
        values: 0+1500x10
      - series: kernel_gossip_requests_gap_seconds_total{pod="sampled"}
        values: 0+45x10
    promql_expr_test:
      - expr: round(container:kernel_gossip_requests_received:rate5m)
        eval_time: 10m
        exp_samples:
          - {labels: '{pod="whole"}', value: 100}
          - {labels: '{pod="sampled"}', value: 100}

  # The limit delays each request by 80 ms until minute 20. The exporters find that harmful until minute 15.
  - name: the pooled delay ends with the exporters' verdict
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="rare-1",container="app",workload="rare",workload_kind="Deployment"}', values: 1x30}
      - {series: 'kernel_gossip_requests_is_server{namespace="shop",pod="rare-1",container="app"}', values: 1x30}
      - {series: 'kernel_gossip_requests_slower_total{namespace="shop",pod="rare-1",container="app",than="0"}', values: 0+30x30}
      - {series: 'kernel_gossip_requests_slower_seconds_total{namespace="shop",pod="rare-1",container="app",than="0",spent="all"}', values: 0+6x9 60+15x20}
      - {series: 'kernel_gossip_requests_slower_seconds_total{namespace="shop",pod="rare-1",container="app",than="0",spent="throttled"}', values: 0+2.4x19 48x10}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="frequent-1",container="app",workload="frequent",workload_kind="Deployment"}', values: 1x30}
      - {series: 'kernel_gossip_requests_is_server{namespace="shop",pod="frequent-1",container="app"}', values: 1x30}
      - {series: 'kernel_gossip_requests_slower_total{namespace="shop",pod="frequent-1",container="app",than="0"}', values: 0+600x30}
      - {series: 'kernel_gossip_requests_slower_seconds_total{namespace="shop",pod="frequent-1",container="app",than="0",spent="all"}', values: 0+120x9 1200+300x20}
      - {series: 'kernel_gossip_requests_slower_seconds_total{namespace="shop",pod="frequent-1",container="app",than="0",spent="throttled"}', values: 0+48x19 960x10}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="rare-1",container="app",workload="rare",workload_kind="Deployment"}', values: 0.08x14 0x15}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="frequent-1",container="app",workload="frequent",workload_kind="Deployment"}', values: 0.08x14 0x15}
    promql_expr_test:
      - expr: count(workload:kernel_gossip_requests_harmful_delay_seconds:mean5m)
        eval_time: 10m
        exp_samples:
          - {labels: '{}', value: 2}
      - expr: workload:kernel_gossip_requests_harmful_delay_seconds:mean5m
        eval_time: 20m
        exp_samples: []

  - name: the exporter's decision overrides the rates
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_requests_slower_total{pod="polled",than="0"}', values: 0+170x10}
      - {series: 'kernel_gossip_requests_is_server{pod="polled"}', values: 0x10}
      - {series: 'kernel_gossip_requests_slower_total{pod="slow",than="0"}', values: 0+18x10}
      - {series: 'kernel_gossip_requests_is_server{pod="slow"}', values: 1x10}
    promql_expr_test:
      - expr: container:kernel_gossip_is_server:bool
        eval_time: 10m
        exp_samples:
          - {labels: 'container:kernel_gossip_is_server:bool{pod="slow"}', value: 1}

  # Both replicas get the same load. Only the replica whose node samples is slow.
  - name: a sampled replica counts as much as the others
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{pod="whole",workload="web",workload_kind="Deployment"}', values: 1x10}
      - {series: 'kernel_gossip_requests_slower_total{pod="whole",than="0"}', values: 0+6000x10}
      - {series: 'kernel_gossip_container_info{pod="sampled",workload="web",workload_kind="Deployment"}', values: 1x10}
      - {series: 'kernel_gossip_requests_slower_total{pod="sampled",than="0"}', values: 0+1500x10}
      - {series: 'kernel_gossip_requests_slower_total{pod="sampled",than="0.5"}', values: 0+1500x10}
      - {series: 'kernel_gossip_requests_gap_seconds_total{pod="sampled"}', values: 0+45x10}
    promql_expr_test:
      - expr: sum(workload:kernel_gossip_requests_slower:ratio_rate5m{than="0.5"})
        eval_time: 10m
        exp_samples:
          - {labels: '{}', value: 0.5}

  - name: the worst replica counts, unless it has only outliers
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{pod="alone-0",workload="alone",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{pod="alone-0",workload="alone",workload_kind="Deployment",evidence="requests_delayed"}', values: 0.0625x15}
      - {series: 'kernel_gossip_requests_throttled_total{pod="alone-0"}', values: 0x13 1 1}
      - {series: 'kernel_gossip_requests_slower_total{pod="alone-0",than="0"}', values: 0+60x15}
      - {series: 'kernel_gossip_container_info{pod="outlier-0",workload="outlier",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{pod="outlier-0",workload="outlier",workload_kind="Deployment",evidence="requests_delayed"}', values: 0.0625x15}
      - {series: 'kernel_gossip_requests_throttled_total{pod="outlier-0"}', values: 0x13 1 1}
      - {series: 'kernel_gossip_requests_slower_total{pod="outlier-0",than="0"}', values: 0+60x15}
      - {series: 'kernel_gossip_container_info{pod="outlier-1",workload="outlier",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_container_info{pod="mean-0",workload="mean",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{pod="mean-0",workload="mean",workload_kind="Deployment",evidence="requests_delayed"}', values: 0.125x15}
      - {series: 'kernel_gossip_requests_throttled_total{pod="mean-0"}', values: 0x13 1 1}
      - {series: 'kernel_gossip_requests_slower_total{pod="mean-0",than="0"}', values: 0+60x15}
      - {series: 'kernel_gossip_container_info{pod="mean-1",workload="mean",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_container_info{pod="several-0",workload="several",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{pod="several-0",workload="several",workload_kind="Deployment",evidence="requests_delayed"}', values: 0.0625x15}
      - {series: 'kernel_gossip_requests_throttled_total{pod="several-0"}', values: 0+1x15}
      - {series: 'kernel_gossip_requests_slower_total{pod="several-0",than="0"}', values: 0+60x15}
      - {series: 'kernel_gossip_container_info{pod="several-1",workload="several",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_container_info{pod="small-share-0",workload="small-share",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{pod="small-share-0",workload="small-share",workload_kind="Deployment",evidence="requests_delayed"}', values: 0.0625x15}
      - {series: 'kernel_gossip_requests_throttled_total{pod="small-share-0"}', values: 0+1x15}
      - {series: 'kernel_gossip_requests_slower_total{pod="small-share-0",than="0"}', values: 0+300x15}
      - {series: 'kernel_gossip_container_info{pod="small-share-1",workload="small-share",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_container_info{pod="many-0",workload="many",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{pod="many-0",workload="many",workload_kind="Deployment",evidence="requests_delayed"}', values: 0.0625x15}
      - {series: 'kernel_gossip_requests_throttled_total{pod="many-0"}', values: 0+7x15}
      - {series: 'kernel_gossip_requests_slower_total{pod="many-0",than="0"}', values: 0+6000x15}
      - {series: 'kernel_gossip_container_info{pod="many-1",workload="many",workload_kind="Deployment"}', values: 1x15}
    promql_expr_test:
      - expr: sum by (workload) (workload:kernel_gossip_harmful_delay_seconds:max5m)
        eval_time: 15m
        exp_samples:
          - {labels: '{workload="alone"}', value: 0.0625}
          - {labels: '{workload="mean"}', value: 0.125}
          - {labels: '{workload="several"}', value: 0.0625}
          - {labels: '{workload="many"}', value: 0.0625}

  - name: the delay follows the exporter's verdict
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{pod="route-0",workload="route",workload_kind="Deployment"}', values: 1x25}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{pod="route-0",workload="route",workload_kind="Deployment",evidence="work_delayed"}', values: 0.625x25}
      - {series: 'kernel_gossip_container_info{pod="stall-0",workload="stall",workload_kind="Deployment"}', values: 1x25}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{pod="stall-0",workload="stall",workload_kind="Deployment",evidence="requests_delayed"}', values: 0.5x9 0x5 0.5x9}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{pod="stall-0",workload="stall",workload_kind="Deployment",evidence="work_delayed"}', values: 0x9 0.25x5 0x9}
      - {series: 'kernel_gossip_container_info{pod="calm-0",workload="calm",workload_kind="Deployment"}', values: 1x25}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{pod="calm-0",workload="calm",workload_kind="Deployment",evidence="work_delayed"}', values: 0x25}
      - {series: 'kernel_gossip_requests_is_server{pod="calm-0"}', values: 1x25}
      - {series: 'kernel_gossip_requests_skipped_total{pod="calm-0"}', values: 0+600x25}
      - {series: 'kernel_gossip_cpu_throttle_delay_lower_bound_seconds{pod="calm-0"}', values: 0.0625x25}
    promql_expr_test:
      - expr: count by (workload, evidence) (workload:kernel_gossip_harmful_delay_seconds:max5m)
        eval_time: 12m
        exp_samples:
          - {labels: '{workload="route",evidence="work_delayed"}', value: 1}
          - {labels: '{workload="stall",evidence="work_delayed"}', value: 1}
      - expr: count by (workload, evidence) (workload:kernel_gossip_harmful_delay_seconds:max5m)
        eval_time: 20m
        exp_samples:
          - {labels: '{workload="route",evidence="work_delayed"}', value: 1}
          - {labels: '{workload="stall",evidence="requests_delayed"}', value: 1}
