rule_files: [../*.rules.yml]
evaluation_interval: 1m
tests:
  - name: a team comes from the pods, the workload, the namespace or the target, in that order
    interval: 1m
    input_series:
      - {values: 1x5, series: 'kernel_gossip_container_info{namespace="shop",pod="a",container="app",workload="a",workload_kind="Deployment",pod_team="pods",team="target"}'}
      - {values: 1x5, series: 'kernel_gossip_container_info{namespace="shop",pod="b",container="app",workload="b",workload_kind="Deployment",team="target"}'}
      - {values: 1x5, series: 'kernel_gossip_container_info{namespace="shop",pod="c",container="app",workload="c",workload_kind="Deployment",team="target"}'}
      - {values: 1x5, series: 'kernel_gossip_container_info{namespace="web1",container="/d",workload="/d",workload_kind="Cgroup",team="target"}'}
      - {values: 1x5, series: 'kernel_gossip_container_info{namespace="other",pod="e",container="app",workload="e",workload_kind="Deployment"}'}
      - {values: 1x5, series: 'kernel_gossip_operator_workload_team{namespace="shop",workload="a",workload_kind="Deployment",team="workload"}'}
      - {values: 1x5, series: 'kernel_gossip_operator_workload_team{namespace="shop",workload="b",workload_kind="Deployment",team="workload"}'}
      - {values: 1x5, series: 'kernel_gossip_operator_namespace_team{namespace="shop",team="namespace"}'}
    promql_expr_test:
      - expr: count by (workload, team) (workload:kernel_gossip_impact:rank)
        eval_time: 5m
        exp_samples:
          - {labels: '{workload="a",team="pods"}', value: 1}
          - {labels: '{workload="b",team="workload"}', value: 1}
          - {labels: '{workload="c",team="namespace"}', value: 1}
          - {labels: '{workload="/d",team="target"}', value: 1}
          - {labels: '{workload="e"}', value: 1}

  - name: an alert moves once in a rollout, and keeps its team after the last pod
    interval: 1m
    input_series:
      - {values: 1x20 stale, series: 'kernel_gossip_container_info{namespace="shop",pod="old",container="app",workload="web",workload_kind="Deployment",pod_team="search"}'}
      - {values: _x10 1x18 stale, series: 'kernel_gossip_container_info{namespace="shop",pod="new",container="app",workload="web",workload_kind="Deployment",pod_team="payments"}'}
      - {values: 0 1+1x19 stale, series: 'kernel_gossip_oom_kills_total{namespace="shop",pod="old",container="app"}'}
      - {values: 1x50, series: 'kernel_gossip_operator_namespace_team{namespace="shop",team="namespace"}'}
    promql_expr_test:
      - expr: count by (team) (ALERTS{alertname="KernelGossipShortOfMemory"})
        eval_time: 19m
        exp_samples: [{labels: '{team="search"}', value: 1}]
      - expr: count by (team) (ALERTS{alertname="KernelGossipShortOfMemory"})
        eval_time: 45m
        exp_samples: [{labels: '{team="payments"}', value: 1}]
      - expr: max_over_time(count(ALERTS{alertname="KernelGossipShortOfMemory"})[45m:1m])
        eval_time: 45m
        exp_samples: [{labels: '{}', value: 1}]
      - expr: count_over_time(count(ALERTS{alertname="KernelGossipShortOfMemory"})[2399s:1m])
        eval_time: 45m
        exp_samples: [{labels: '{}', value: 40}]

  - name: a team outlasts a restart of the operator, but not the removal of its label
    interval: 1m
    input_series:
      - {values: 1x40, series: 'kernel_gossip_container_info{namespace="shop",pod="web-1",container="app",workload="web",workload_kind="Deployment"}'}
      - {values: 1x10 stale, series: 'kernel_gossip_operator_namespace_team{namespace="shop",team="payments"}'}
    promql_expr_test:
      - expr: count by (team) (workload:kernel_gossip_team:info)
        eval_time: 20m
        exp_samples: [{labels: '{team="payments"}', value: 1}]
      - expr: workload:kernel_gossip_team:info
        eval_time: 30m
        exp_samples: []
