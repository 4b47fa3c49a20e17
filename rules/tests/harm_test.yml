# When each warning begins and ends. "1x14 stale" is a harm that the exporter reports in the minutes 0 to 14.
rule_files: [../*.rules.yml]
evaluation_interval: 1m
group_eval_order: [kernel-gossip-waits, kernel-gossip-cpu, kernel-gossip-requests, kernel-gossip-workload, kernel-gossip-sentences, kernel-gossip-harm, kernel-gossip-hidden]

tests:
  # The exporter reports a spike of two minutes for three minutes.
  - name: severe harm notifies in its fourth minute
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="severe-0",container="app",workload="severe",workload_kind="Deployment",kind="delay"}', values: 4x9 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="almost-0",container="app",workload="almost",workload_kind="Deployment",kind="delay"}', values: 3.9x9 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="spike-0",container="app",workload="spike",workload_kind="Deployment",kind="delay"}', values: 80x2 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="rising-0",container="app",workload="rising",workload_kind="Deployment",kind="delay"}', values: 3 20x8 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="spike-in-mild-harm-0",container="app",workload="spike-in-mild-harm",workload_kind="Deployment",kind="delay"}', values: 1x3 80x2 1x2 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="lossy-0",container="app",workload="lossy",workload_kind="Deployment",kind="datagrams"}', values: 4x9 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="dropping-0",container="app",workload="dropping",workload_kind="Deployment",kind="connections"}', values: 4x9 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="stalled-0",container="app",workload="stalled",workload_kind="Deployment",kind="memory_stall"}', values: 4x9 stale}
    promql_expr_test:
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 2m
        exp_samples: []
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 3m
        exp_samples:
          - {labels: '{workload="severe"}', value: 1}
          - {labels: '{workload="lossy"}', value: 1}
          - {labels: '{workload="dropping"}', value: 1}
          - {labels: '{workload="stalled"}', value: 1}
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 12m
        exp_samples:
          - {labels: '{workload="severe"}', value: 1}
          - {labels: '{workload="rising"}', value: 1}
          - {labels: '{workload="lossy"}', value: 1}
          - {labels: '{workload="dropping"}', value: 1}
          - {labels: '{workload="stalled"}', value: 1}
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 20m
        exp_samples:
          - {labels: '{workload="severe"}', value: 1}
          - {labels: '{workload="rising"}', value: 1}
          - {labels: '{workload="lossy"}', value: 1}
          - {labels: '{workload="dropping"}', value: 1}
          - {labels: '{workload="stalled"}', value: 1}
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 22m
        exp_samples: []

  - name: other harm needs its minutes within an hour
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="delayed-0",container="app",workload="delayed",workload_kind="Deployment",kind="delay"}', values: 1x14 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="brief-0",container="app",workload="brief",workload_kind="Deployment",kind="delay"}', values: 1x13 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="lossy-0",container="app",workload="lossy",workload_kind="Deployment",kind="datagrams"}', values: 1x14 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="waiting-0",container="app",workload="waiting",workload_kind="Deployment",kind="cpu_wait"}', values: 2x14 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="dropping-0",container="app",workload="dropping",workload_kind="Deployment",kind="connections"}', values: 1x9 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="stalled-0",container="app",workload="stalled",workload_kind="Deployment",kind="memory_stall"}', values: 1x4 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="paused-0",container="app",workload="paused",workload_kind="Deployment",kind="delay"}', values: 1x7 stale _x21 1x6 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="hourly-0",container="app",workload="hourly",workload_kind="Deployment",kind="delay"}', values: 1x9 stale _x49 1x9 stale}
    promql_expr_test:
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 3m
        exp_samples: []
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 4m
        exp_samples:
          - {labels: '{workload="stalled"}', value: 1}
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 8m
        exp_samples:
          - {labels: '{workload="stalled"}', value: 1}
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 9m
        exp_samples:
          - {labels: '{workload="stalled"}', value: 1}
          - {labels: '{workload="dropping"}', value: 1}
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 13m
        exp_samples:
          - {labels: '{workload="stalled"}', value: 1}
          - {labels: '{workload="dropping"}', value: 1}
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 14m
        exp_samples:
          - {labels: '{workload="stalled"}', value: 1}
          - {labels: '{workload="dropping"}', value: 1}
          - {labels: '{workload="delayed"}', value: 1}
          - {labels: '{workload="lossy"}', value: 1}
          - {labels: '{workload="waiting"}', value: 1}
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 35m
        exp_samples: []
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 36m
        exp_samples:
          - {labels: '{workload="paused"}', value: 1}
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 69m
        exp_samples: []

  - name: events notify at once
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="restarted-0",container="app",workload="restarted",workload_kind="Deployment",kind="restart"}', values: _ 1 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="killed-0",container="app",workload="killed",workload_kind="Deployment",kind="oom_kill"}', values: _ 1 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="tampering-0",container="app",workload="tampering",workload_kind="Deployment",kind="host_tampering"}', values: _ 1 stale}
    promql_expr_test:
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 0m
        exp_samples: []
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 1m
        exp_samples:
          - {labels: '{workload="restarted"}', value: 1}
          - {labels: '{workload="killed"}', value: 1}
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 2m
        exp_samples:
          - {labels: '{workload="restarted"}', value: 1}
          - {labels: '{workload="killed"}', value: 1}
          - {labels: '{workload="tampering"}', value: 1}
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 12m
        exp_samples:
          - {labels: '{workload="restarted"}', value: 1}
          - {labels: '{workload="killed"}', value: 1}
          - {labels: '{workload="tampering"}', value: 1}
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 14m
        exp_samples: []

  # Two replicas and two containers meet all conditions.
  - name: one incident is one alert
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",kind="delay"}', values: 9x20}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-1",container="app",workload="web",workload_kind="Deployment",kind="delay"}', values: 2x20}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",container="proxy",workload="web",workload_kind="Deployment",kind="datagrams"}', values: 9x20}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",kind="restart"}', values: _x5 1 stale}
    promql_expr_test:
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 3m
        exp_samples:
          - {labels: '{workload="web"}', value: 1}
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 20m
        exp_samples:
          - {labels: '{workload="web"}', value: 1}

  # A rollout replaces the pod after eight minutes.
  - name: the minutes of replicas add up only for the CPU limit
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="delayed-0",container="app",workload="delayed",workload_kind="Deployment",kind="delay"}', values: 1x7 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="delayed-1",container="app",workload="delayed",workload_kind="Deployment",kind="delay"}', values: _x8 1x7}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="waiting-0",container="app",workload="waiting",workload_kind="Deployment",kind="cpu_wait"}', values: 1x7 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="waiting-1",container="app",workload="waiting",workload_kind="Deployment",kind="cpu_wait"}', values: _x8 1x7}
    promql_expr_test:
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 15m
        exp_samples:
          - {labels: '{workload="delayed"}', value: 1}

  - name: a rollout does not end a warning
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",kind="cpu_wait"}', values: 1x14 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-1",container="app",workload="web",workload_kind="Deployment",kind="cpu_wait"}', values: _x15 1x15}
    promql_expr_test:
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 28m
        exp_samples:
          - {labels: '{workload="web"}', value: 1}

  - name: a delay and lost datagrams in the same minutes count once
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",kind="delay"}', values: 1x9 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",kind="datagrams"}', values: 1x9 stale}
    promql_expr_test:
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 9m
        exp_samples: []

  - name: a spike after an incident does not notify again
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="spike-0",container="app",workload="spike",workload_kind="Deployment",kind="delay"}', values: 1x19 stale _x19 80x2 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="relapse-0",container="app",workload="relapse",workload_kind="Deployment",kind="delay"}', values: 1x19 stale _x19 1x5 stale}
    promql_expr_test:
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 30m
        exp_samples:
          - {labels: '{workload="spike"}', value: 1}
          - {labels: '{workload="relapse"}', value: 1}
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 32m
        exp_samples: []
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 42m
        exp_samples: []
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 43m
        exp_samples:
          - {labels: '{workload="relapse"}', value: 1}

  # Each workload has two replicas, of which the first is harmed.
  - name: outliers count only if the mean of all replicas is harmful
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="outlier-0",container="app",workload="outlier",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="outlier-1",container="app",workload="outlier",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="outlier-0",container="app",workload="outlier",workload_kind="Deployment",kind="delay"}', values: 1.9x15}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="outlier-0",container="app",workload="outlier",workload_kind="Deployment",evidence="requests_delayed"}', values: 0.1x15}
      - {series: 'kernel_gossip_harm_outlier{namespace="shop",pod="outlier-0",container="app",workload="outlier",workload_kind="Deployment",kind="delay"}', values: 1x15}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="mean-0",container="app",workload="mean",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="mean-1",container="app",workload="mean",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="mean-0",container="app",workload="mean",workload_kind="Deployment",kind="delay"}', values: 2x15}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="mean-0",container="app",workload="mean",workload_kind="Deployment",evidence="requests_delayed"}', values: 0.1x15}
      - {series: 'kernel_gossip_harm_outlier{namespace="shop",pod="mean-0",container="app",workload="mean",workload_kind="Deployment",kind="delay"}', values: 1x15}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="hot-replica-0",container="app",workload="hot-replica",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_container_info{namespace="shop",pod="hot-replica-1",container="app",workload="hot-replica",workload_kind="Deployment"}', values: 1x15}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="hot-replica-0",container="app",workload="hot-replica",workload_kind="Deployment",kind="delay"}', values: 1.9x15}
      - {series: 'kernel_gossip_requests_harmful_delay_seconds{namespace="shop",pod="hot-replica-0",container="app",workload="hot-replica",workload_kind="Deployment",evidence="requests_delayed"}', values: 0.1x15}
    promql_expr_test:
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 15m
        exp_samples:
          - {labels: '{workload="mean"}', value: 1}
          - {labels: '{workload="hot-replica"}', value: 1}
      - expr: count by (workload) (workload:kernel_gossip_harm:max)
        eval_time: 15m
        exp_samples:
          - {labels: '{workload="mean"}', value: 1}
          - {labels: '{workload="hot-replica"}', value: 1}
      - expr: count by (workload) (workload:kernel_gossip_harmful_delay_seconds:max5m)
        eval_time: 15m
        exp_samples:
          - {labels: '{workload="mean"}', value: 1}
          - {labels: '{workload="hot-replica"}', value: 1}

  # The samples of a spike stay visible for five minutes.
  - name: a store without staleness markers
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="spike-0",container="app",workload="spike",workload_kind="Deployment",kind="delay"}', values: 80x1}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="severe-0",container="app",workload="severe",workload_kind="Deployment",kind="delay"}', values: 80x5}
    promql_expr_test:
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 6m
        exp_samples:
          - {labels: '{workload="severe"}', value: 1}

  - name: an alert follows its team without a new wait
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",kind="delay",team="old"}', values: 1x19 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",kind="delay",team="new"}', values: _x20 1x20}
    promql_expr_test:
      - expr: count by (team) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 19m
        exp_samples:
          - {labels: '{team="old"}', value: 1}
      - expr: count by (team) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 20m
        exp_samples:
          - {labels: '{team="old"}', value: 1}
          - {labels: '{team="new"}', value: 1}
      - expr: count by (team) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 33m
        exp_samples:
          - {labels: '{team="new"}', value: 1}

  - name: series without honor_labels fire nothing
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",kind="delay",exported_pod="web-0"}', values: 80x5}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="web-0",container="app",workload="web",workload_kind="Deployment",kind="oom_kill",exported_pod="web-0"}', values: 1x5}
    promql_expr_test:
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 5m
        exp_samples: []

  # ALERTS_FOR_STATE is the time at which an alert began, so it changes if the alert flaps.
  - name: stalls that recur are one incident
    interval: 1m
    input_series:
      - {series: 'kernel_gossip_harm{namespace="shop",pod="three-stalls-0",container="app",workload="three-stalls",workload_kind="Deployment",kind="delay"}', values: 40 stale _x3 40 stale _x3 40 stale _x3}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="absorbed-spike-0",container="app",workload="absorbed-spike",workload_kind="Deployment",kind="delay"}', values: 40 40 40 1 stale}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="too-rare-0",container="app",workload="too-rare",workload_kind="Deployment",kind="delay"}', values: 40 stale _x9 40 stale _x9 40 stale _x9 40 stale _x9 40 stale _x9 40 stale _x9}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="every-5m-0",container="app",workload="every-5m",workload_kind="Deployment",kind="delay"}', values: 40 stale _x3 40 stale _x3 40 stale _x3 40 stale _x3 40 stale _x3 40 stale _x3 40 stale _x3 40 stale _x3}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="every-15m-0",container="app",workload="every-15m",workload_kind="Deployment",kind="delay"}', values: 40 40 stale _x12 40 40 stale _x12 40 40 stale _x12 40 40 stale _x12}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="every-28m-0",container="app",workload="every-28m",workload_kind="Deployment",kind="delay"}', values: 40 40 40 stale _x24 40 40 40 stale _x24 40 40 40 stale _x24}
      - {series: 'kernel_gossip_harm{namespace="shop",pod="starved-0",container="app",workload="starved",workload_kind="Deployment",kind="cpu_wait"}', values: 40 stale _x3 40 stale _x3 40 stale _x3 40 stale _x3 40 stale _x3 40 stale _x3 40 stale _x3 40 stale _x3}
    promql_expr_test:
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 14m
        exp_samples: []
      - expr: min by (workload) (min_over_time(timestamp(ALERTS{alertstate="firing",severity="warning",workload!=""})[2h:1m])) / 60
        eval_time: 100m
        exp_samples:
          - {labels: '{workload="every-5m"}', value: 15}
          - {labels: '{workload="starved"}', value: 15}
          - {labels: '{workload="every-15m"}', value: 16}
          - {labels: '{workload="every-28m"}', value: 28}
      - expr: sum by (workload) (changes(ALERTS_FOR_STATE{severity="warning",workload!=""}[2h])) > 0
        eval_time: 100m
        exp_samples: []
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 60m
        exp_samples:
          - {labels: '{workload="every-5m"}', value: 1}
          - {labels: '{workload="starved"}', value: 1}
          - {labels: '{workload="every-15m"}', value: 1}
          - {labels: '{workload="every-28m"}', value: 1}
      - expr: count by (workload) (ALERTS{alertstate="firing",severity="warning",workload!=""})
        eval_time: 90m
        exp_samples: []
