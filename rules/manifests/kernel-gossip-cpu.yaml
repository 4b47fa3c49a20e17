# Generated from rules/kernel-gossip-cpu.rules.yml by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/part-of: kernel-gossip
  name: kernel-gossip-cpu
  namespace: kernel-gossip
spec:
  groups:
  - interval: 1m
    name: kernel-gossip-cpu
    rules:
    - expr: |
        sum by (cluster, namespace, pod, container, instance) (
          rate(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[5m])
            or
          rate(kernel_gossip_cpu_periods_total{exported_container="",exported_pod=""}[5m])
        )
      record: container:kernel_gossip_cpu_periods:rate5m
    - expr: |
        clamp_max(
          sum by (cluster, namespace, pod, container, instance) (
            max without (counter) (
              label_replace(rate(kernel_gossip_cpu_effective_throttled_periods_total{exported_container="",exported_pod=""}[5m]), "counter", "effective", "", "")
                or
              rate(kernel_gossip_cpu_throttled_periods_total{exported_container="",exported_pod=""}[5m])
                unless
              rate(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[5m])
            )
          )
            /
          (sum by (cluster, namespace, pod, container, instance) (
            rate(kernel_gossip_cpu_effective_periods_total{exported_container="",exported_pod=""}[5m])
              or
            rate(kernel_gossip_cpu_periods_total{exported_container="",exported_pod=""}[5m])
          ) > 0)
        , 1)
      record: container:kernel_gossip_cpu_throttled_periods:ratio_rate5m
    - expr: sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_usage_seconds_total{exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_cpu_usage_cores:rate5m
    - expr: max by (cluster, namespace, pod, container, instance) (kernel_gossip_cpu_limit_cores{exported_container="",exported_pod=""})
      record: container:kernel_gossip_cpu_limit_cores:max
    - expr: |
        max by (cluster, namespace, pod, container, instance) (
          avg_over_time(kernel_gossip_cpu_reported_cores{exported_container="",exported_pod=""}[5m])
            unless
          kernel_gossip_cpu_reported_age_seconds{exported_container="",exported_pod=""} > 120
        )
      record: container:kernel_gossip_cpu_reported_cores:avg5m
    - expr: container:kernel_gossip_cpu_reported_cores:avg5m / on (cluster, namespace,
        pod, container, instance) container:kernel_gossip_cpu_limit_cores:max
      record: container:kernel_gossip_cpu_reported:ratio_limit_avg5m
    - expr: |
        sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_runqueue_wait_seconds_sum{exported_container="",exported_pod=""}[5m]))
          or on (cluster, namespace, pod, container, instance)
        container:kernel_gossip_cpu_runqueue_wait_seconds_native:rate5m
      record: container:kernel_gossip_cpu_runqueue_wait_seconds:rate5m
    - expr: |
        container:kernel_gossip_cpu_runqueue_wait_seconds:rate5m
          / on (cluster, namespace, pod, container, instance)
        (container:kernel_gossip_cpu_runqueue_wait_seconds:rate5m + on (cluster, namespace, pod, container, instance) container:kernel_gossip_cpu_usage_cores:rate5m > 0)
      record: container:kernel_gossip_cpu_runqueue_wait:ratio_rate5m
    - expr: |
        sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_wait_by_seconds_total{exported_container="",exported_pod=""}[5m]))
          / on (cluster, namespace, pod, container, instance)
        (container:kernel_gossip_cpu_runqueue_wait_seconds:rate5m > 0)
      record: container:kernel_gossip_cpu_wait_by:ratio_rate5m
    - expr: |
        sum by (cluster, namespace, pod, container, instance) (
          label_replace(rate(kernel_gossip_cpu_throttled_seconds_total{exported_container="",exported_pod=""}[5m]), "kind", "throttled", "", "")
            or
          clamp_min(max by (cluster, instance) (kernel_gossip_node_cpus) - on (cluster, instance) group_right () container:kernel_gossip_cpu_usage_cores:rate5m, 0)
            < on (cluster, namespace, pod, container, instance)
          sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_wait_by_seconds_total{exported_container="",exported_pod=""}[5m]))
            or
          sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_wait_by_seconds_total{exported_container="",exported_pod=""}[5m]))
        )
      record: container:kernel_gossip_cpu_gap_cores:rate5m
  - interval: 1m
    name: kernel-gossip-cpu-throttled
    rules:
    - expr: |
        group by (cluster, namespace, pod, container) (
          kernel_gossip_container_info{exported_container="",exported_pod=""}
            and on (cluster, namespace, workload, workload_kind)
          kernel_gossip_operator_workload_throttle_budget{budget="off"}
            or
          kernel_gossip_container_info{exported_container="",exported_pod=""}
            and on (cluster, namespace)
          kernel_gossip_operator_namespace_throttle_budget{budget="off"}
            unless on (cluster, namespace, workload, workload_kind)
          kernel_gossip_operator_workload_throttle_budget
        )
      record: container:kernel_gossip_cpu_throttle_budget_off:info
    - expr: |
        group by (cluster, namespace, pod, container, workload, workload_kind) (
          label_replace(label_join(
            kernel_gossip_container_info{exported_container="",exported_pod=""}
              * on (cluster, namespace, workload, workload_kind) group_left (entry)
            (
              group by (cluster, namespace, workload, workload_kind, entry) (label_replace(kernel_gossip_operator_workload_latency_sensitive == 1, "entry", "*", "", ""))
                or on (cluster, namespace, workload, workload_kind)
              group by (cluster, namespace, workload, workload_kind) (kernel_gossip_operator_workload_container_latency_sensitive)
            )
          , "entry", "", "entry", "container"), "entry", "*", "entry", "[*].*")
            and on (cluster, namespace, workload, workload_kind, entry)
          (
            group by (cluster, namespace, workload, workload_kind, entry) (label_replace(kernel_gossip_operator_workload_latency_sensitive == 1, "entry", "*", "", ""))
              or
            group by (cluster, namespace, workload, workload_kind, entry) (label_replace(kernel_gossip_operator_workload_container_latency_sensitive, "entry", "$1", "container", "(.+)"))
          )
            or
          label_replace(label_join(
            kernel_gossip_container_info{workload_kind!~"|CronJob|EphemeralRunner|Job|TaskRun|Workflow",exported_container="",exported_pod=""}
              * on (cluster, namespace) group_left (entry)
            (
              group by (cluster, namespace, entry) (label_replace(kernel_gossip_operator_namespace_latency_sensitive, "entry", "*", "", ""))
                or on (cluster, namespace)
              group by (cluster, namespace) (kernel_gossip_operator_namespace_container_latency_sensitive)
            )
          , "entry", "", "entry", "container"), "entry", "*", "entry", "[*].*")
            and on (cluster, namespace, entry)
          (
            group by (cluster, namespace, entry) (label_replace(kernel_gossip_operator_namespace_latency_sensitive, "entry", "*", "", ""))
              or
            group by (cluster, namespace, entry) (label_replace(kernel_gossip_operator_namespace_container_latency_sensitive, "entry", "$1", "container", "(.+)"))
          )
            unless on (cluster, namespace, workload, workload_kind)
          kernel_gossip_operator_workload_latency_sensitive
        )
          unless on (cluster, namespace, pod, container)
        container:kernel_gossip_cpu_throttle_budget_off:info
      record: container:kernel_gossip_latency_sensitive:info
    - expr: |
        (
          container:kernel_gossip_cpu_throttled_periods:ratio_rate5m > 0.25
            and on (cluster, namespace, pod, container, instance)
          container:kernel_gossip_cpu_reported:ratio_limit_avg5m < 0.6
            and on (cluster, namespace, pod, container, instance)
          container:kernel_gossip_cpu_periods:rate5m >= 1
        )
          * on (cluster, namespace, pod, container, instance) group_left (workload, workload_kind)
        (
          topk by (cluster, namespace, pod, container, instance) (1, group by (cluster, namespace, pod, container, instance, workload, workload_kind) (
            last_over_time(kernel_gossip_container_info{exported_container="",exported_pod=""}[5m])
          ))
            or on (cluster, namespace, pod, container, instance)
          group by (cluster, namespace, pod, container, instance) (container:kernel_gossip_cpu_periods:rate5m)
        )
          unless on (cluster, namespace, pod, container)
        container:kernel_gossip_cpu_throttle_budget_off:info
          unless on (cluster, namespace, pod, container)
        kernel_gossip_cpu_limit_inherited{exported_container="",exported_pod=""}
          unless on (cluster, namespace, pod, container)
        last_over_time(kernel_gossip_cpu_throttled_by_pod{exported_container="",exported_pod=""}[5m])
      record: container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m
