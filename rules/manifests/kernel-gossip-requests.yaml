# Generated from rules/kernel-gossip-requests.rules.yml by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/part-of: kernel-gossip
  name: kernel-gossip-requests
  namespace: kernel-gossip
spec:
  groups:
  - interval: 1m
    name: kernel-gossip-requests
    rules:
    - expr: sum by (cluster, instance, namespace, pod, container) (rate(kernel_gossip_requests_slower_total{than="0",exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_requests_measured:rate5m
    - expr: sum by (cluster, instance, namespace, pod, container) (rate(kernel_gossip_requests_skipped_total{exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_requests_skipped:rate5m
    - expr: |
        max by (cluster, instance, namespace, pod, container) (
          (container:kernel_gossip_requests_measured:rate5m + on (cluster, instance, namespace, pod, container) container:kernel_gossip_requests_skipped:rate5m)
            or on (cluster, instance, namespace, pod, container) container:kernel_gossip_requests_measured:rate5m
            or on (cluster, instance, namespace, pod, container) container:kernel_gossip_requests_skipped:rate5m
        )
      record: container:kernel_gossip_requests:rate5m
    - expr: |
        1 - sum by (cluster, instance, namespace, pod, container) (rate(kernel_gossip_requests_gap_seconds_total{exported_container="",exported_pod=""}[5m])) > 0
          or
        group by (cluster, instance, namespace, pod, container) (container:kernel_gossip_requests:rate5m)
      record: container:kernel_gossip_requests_traced:ratio_rate5m
    - expr: container:kernel_gossip_requests:rate5m / on (cluster, instance, namespace,
        pod, container) container:kernel_gossip_requests_traced:ratio_rate5m
      record: container:kernel_gossip_requests_received:rate5m
    - expr: |
        max by (cluster, instance, namespace, pod, container, workload, workload_kind) (
          kernel_gossip_container_info{workload_kind!="",exported_container="",exported_pod=""}
            and on (cluster, instance, namespace, pod, container)
          container:kernel_gossip_requests:rate5m
        )
      record: container:kernel_gossip_server:info
    - expr: |
        max by (cluster, instance, namespace, pod, container) (
          container:kernel_gossip_requests_received:rate5m
            < on (cluster, instance, namespace, pod, container)
          max by (cluster, instance, namespace, pod, container) (kernel_gossip_requests_health_checks_per_second{exported_container="",exported_pod=""}) + 3
            and on (cluster, instance, namespace, pod, container)
          kernel_gossip_cpu_throttle_queue_seconds{exported_container="",exported_pod=""}
            unless on (cluster, instance, namespace, pod, container)
          container:kernel_gossip_requests_skipped:rate5m > on (cluster, instance, namespace, pod, container) 0.1 * container:kernel_gossip_requests:rate5m
        )
          or
        max by (cluster, instance, namespace, pod, container) (kernel_gossip_requests_health_checks_per_second{exported_container="",exported_pod=""})
          or on (cluster, instance, namespace, pod, container)
        0 * container:kernel_gossip_requests:rate5m + 2
      record: container:kernel_gossip_requests_health_checks:rate
    - expr: group by (cluster, instance, namespace, pod, container) (kernel_gossip_requests_is_server{exported_container="",exported_pod=""}
        == 1)
      record: container:kernel_gossip_is_server:bool
    - expr: |
        sum by (cluster, namespace, workload, workload_kind, container) (
          container:kernel_gossip_requests_skipped:rate5m
            * on (cluster, instance, namespace, pod, container) group_left (workload, workload_kind)
          (container:kernel_gossip_server:info / on (cluster, instance, namespace, pod, container) group_left () container:kernel_gossip_requests_traced:ratio_rate5m)
        )
          /
        (sum by (cluster, namespace, workload, workload_kind, container) (
          container:kernel_gossip_requests:rate5m
            * on (cluster, instance, namespace, pod, container) group_left (workload, workload_kind)
          (container:kernel_gossip_server:info / on (cluster, instance, namespace, pod, container) group_left () container:kernel_gossip_requests_traced:ratio_rate5m)
        ) > 0)
      record: workload:kernel_gossip_requests_skipped:ratio_rate5m
    - expr: |
        sum by (cluster, namespace, workload, workload_kind, container, than) (
          rate(kernel_gossip_requests_slower_total{exported_container="",exported_pod=""}[5m])
            * on (cluster, instance, namespace, pod, container) group_left (workload, workload_kind)
            (container:kernel_gossip_server:info / on (cluster, instance, namespace, pod, container) group_left () container:kernel_gossip_requests_traced:ratio_rate5m)
        )
          unless on (cluster, namespace, workload, workload_kind, container)
        workload:kernel_gossip_requests_skipped:ratio_rate5m > 0.1
      record: workload:kernel_gossip_requests_slower:rate5m
    - expr: |
        workload:kernel_gossip_requests_slower:rate5m
          / on (cluster, namespace, workload, workload_kind, container) group_left ()
        (workload:kernel_gossip_requests_slower:rate5m{than="0"} > 0)
      record: workload:kernel_gossip_requests_slower:ratio_rate5m
    - expr: |
        sum by (cluster, namespace, workload, workload_kind, container, than, spent) (
          rate(kernel_gossip_requests_slower_seconds_total{exported_container="",exported_pod=""}[5m])
            * on (cluster, instance, namespace, pod, container) group_left (workload, workload_kind)
            (container:kernel_gossip_server:info / on (cluster, instance, namespace, pod, container) group_left () container:kernel_gossip_requests_traced:ratio_rate5m)
        )
          unless on (cluster, namespace, workload, workload_kind, container)
        workload:kernel_gossip_requests_skipped:ratio_rate5m > 0.1
      record: workload:kernel_gossip_requests_slower_seconds:rate5m
    - expr: |
        (0.01 - (
          max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_requests_slower:ratio_rate5m < 0.01)
            or
          sum by (cluster, namespace, workload, workload_kind, container) (0 * workload:kernel_gossip_requests_slower:ratio_rate5m{than="0"})
        ))
          /
        (min by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_requests_slower:ratio_rate5m >= 0.01) - (
          max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_requests_slower:ratio_rate5m < 0.01)
            or
          sum by (cluster, namespace, workload, workload_kind, container) (0 * workload:kernel_gossip_requests_slower:ratio_rate5m{than="0"})
        ))
      record: workload:kernel_gossip_requests_slowest:place5m
    - expr: |
        (
          min by (cluster, namespace, workload, workload_kind, container, spent) (
            workload:kernel_gossip_requests_slower_seconds:rate5m
              and on (cluster, namespace, workload, workload_kind, container, than)
            workload:kernel_gossip_requests_slower:ratio_rate5m >= 0.01
          )
            * on (cluster, namespace, workload, workload_kind, container) group_left ()
          workload:kernel_gossip_requests_slowest:place5m
            +
          (
            max by (cluster, namespace, workload, workload_kind, container, spent) (
              workload:kernel_gossip_requests_slower_seconds:rate5m
                and on (cluster, namespace, workload, workload_kind, container, than)
              workload:kernel_gossip_requests_slower:ratio_rate5m < 0.01
            )
              or
            sum by (cluster, namespace, workload, workload_kind, container, spent) (0 * workload:kernel_gossip_requests_slower_seconds:rate5m{than="0"})
          )
            * on (cluster, namespace, workload, workload_kind, container) group_left ()
          (1 - workload:kernel_gossip_requests_slowest:place5m)
        )
          / on (cluster, namespace, workload, workload_kind, container) group_left ()
        (0.01 * workload:kernel_gossip_requests_slower:rate5m{than="0"})
      record: workload:kernel_gossip_requests_slowest_seconds:mean5m
    - expr: |
        container:kernel_gossip_server:info
          and on (cluster, instance, namespace, pod, container)
        (
          last_over_time(kernel_gossip_cpu_limit_cores{exported_container="",exported_pod=""}[5m])
            unless on (cluster, instance, namespace, pod, container)
          (kernel_gossip_cpu_limit_cores{exported_container="",exported_pod=""} and max_over_time(kernel_gossip_cpu_limit_cores{exported_container="",exported_pod=""}[5m]) == min_over_time(kernel_gossip_cpu_limit_cores{exported_container="",exported_pod=""}[5m]))
        )
      record: container:kernel_gossip_server_resized:info
    - expr: |
        max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_requests_slowest_seconds:mean5m{spent="throttled"})
          and on (cluster, namespace, workload, workload_kind, container)
        kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""} > 0
          unless on (cluster, namespace, workload, workload_kind, container)
        container:kernel_gossip_server_resized:info
      record: workload:kernel_gossip_requests_harmful_delay_seconds:mean5m
    - expr: max by (cluster, instance, namespace, pod, container) (quantile_over_time(0.5,
        kernel_gossip_cpu_throttle_delay_lower_bound_seconds{exported_container="",exported_pod=""}[5m]))
      record: container:kernel_gossip_cpu_throttle_delay_lower_bound_seconds:median5m
    - expr: |
        max by (cluster, namespace, workload, workload_kind, container) (
          (
            container:kernel_gossip_cpu_throttle_delay_lower_bound_seconds:median5m
              and on (cluster, instance, namespace, pod, container)
            container:kernel_gossip_is_server:bool
              unless on (cluster, instance, namespace, pod, container)
            (
              last_over_time(kernel_gossip_requests_withheld{reason="held",exported_container="",exported_pod=""}[5m])
                unless on (cluster, instance, namespace, pod, container)
              kernel_gossip_requests_withheld{reason="multiplexed",exported_container="",exported_pod=""}
            )
          )
            * on (cluster, instance, namespace, pod, container) group_left (workload, workload_kind)
          (container:kernel_gossip_server:info unless on (cluster, instance, namespace, pod, container) container:kernel_gossip_server_resized:info)
        )
      record: workload:kernel_gossip_server_delay_lower_bound_seconds:median5m
    - expr: |
        topk by (cluster, namespace, workload, workload_kind, container) (1, max by (cluster, namespace, workload, workload_kind, container, evidence) (
          kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""} > 0
            and on (cluster, namespace, workload, workload_kind, container)
          (
            # Among many replicas, some replica always has an outlier. Either a replica has more than a few delayed requests,
            kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""} > 0
              unless on (cluster, instance, namespace, pod, container)
            (
              kernel_gossip_requests_throttled_total{exported_container="",exported_pod=""}
                unless
              increase(kernel_gossip_requests_throttled_total{exported_container="",exported_pod=""}[5m]) >= 30
                unless on (cluster, instance, namespace, pod, container)
              max by (cluster, instance, namespace, pod, container) (increase(kernel_gossip_requests_throttled_total{exported_container="",exported_pod=""}[15m]))
                >= clamp_min(0.01 * 15 * 60 * max by (cluster, instance, namespace, pod, container) (container:kernel_gossip_requests_measured:rate5m), 10)
                unless on (cluster, instance, namespace, pod, container)
              container:kernel_gossip_cpu_throttle_delay_lower_bound_seconds:median5m > 0.03
            )
              or
            # or its requests keep losing over 5 s,
            kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""} > 5
              or
            # or it is the only replica, or the mean of all replicas is harmful.
            sum by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""} > 0)
              unless
            (
              sum by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""} > 0) / (count by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_container_info{workload_kind!="",exported_container="",exported_pod=""}) > 1) <= 0.05
                unless
              sum by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""} > 0) / (count by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_container_info{workload_kind!="",exported_container="",exported_pod=""}) > 1) > min by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_max_delay_seconds{workload_kind!="",exported_container="",exported_pod=""})
            )
          )
        ))
          * on (cluster, namespace, workload, workload_kind) group_left (team)
        group by (cluster, namespace, workload, workload_kind, team) (
          topk by (cluster, namespace, workload, workload_kind) (1, timestamp(workload:kernel_gossip_team:info))
            or on (cluster, namespace, workload, workload_kind)
          group by (cluster, namespace, workload, workload_kind) (kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""})
        )
      record: workload:kernel_gossip_harmful_delay_seconds:max5m
  - interval: 1m
    name: kernel-gossip-requests-rest
    rules:
    - expr: |
        max by (cluster, namespace, workload, workload_kind, container) (
          container:kernel_gossip_cpu_throttle_delay_lower_bound_seconds:median5m
            * on (cluster, instance, namespace, pod, container) group_left (workload, workload_kind)
          max by (cluster, instance, namespace, pod, container, workload, workload_kind) (kernel_gossip_container_info{workload_kind!="",exported_container="",exported_pod=""})
        )
      record: workload:kernel_gossip_cpu_throttle_delay_lower_bound_seconds:median5m
    - expr: |
        max by (cluster, namespace, workload, workload_kind, container) (
          kernel_gossip_cpu_throttle_queue_seconds{exported_container="",exported_pod=""}
            * on (cluster, instance, namespace, pod, container) group_left (workload, workload_kind)
          max by (cluster, instance, namespace, pod, container, workload, workload_kind) (kernel_gossip_container_info{workload_kind!="",exported_container="",exported_pod=""})
        )
      record: workload:kernel_gossip_cpu_throttle_queue_seconds:max
    - expr: |
        sum by (cluster, namespace, workload, workload_kind, container) (
          rate(kernel_gossip_requests_throttled_total{exported_container="",exported_pod=""}[5m])
            * on (cluster, instance, namespace, pod, container) group_left (workload, workload_kind)
            (container:kernel_gossip_server:info / on (cluster, instance, namespace, pod, container) group_left () container:kernel_gossip_requests_traced:ratio_rate5m)
        )
          unless on (cluster, namespace, workload, workload_kind, container)
        workload:kernel_gossip_requests_skipped:ratio_rate5m > 0.1
      record: workload:kernel_gossip_requests_throttled:rate5m
    - expr: workload:kernel_gossip_requests_throttled:rate5m / on (cluster, namespace,
        workload, workload_kind, container) (workload:kernel_gossip_requests_slower:rate5m{than="0"}
        > 0)
      record: workload:kernel_gossip_requests_throttled:ratio_rate5m
    - expr: |
        sum by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_requests_slower_seconds:rate5m{than="0",spent="throttled"})
          / on (cluster, namespace, workload, workload_kind, container)
        (workload:kernel_gossip_requests_throttled:rate5m > 0)
      record: workload:kernel_gossip_requests_throttled_seconds:mean5m
    - expr: |
        group by (cluster, namespace, workload, workload_kind, container) (
          kernel_gossip_container_info{workload_kind!="",exported_container="",exported_pod=""}
            and on (cluster, instance, namespace, pod, container)
          group by (cluster, instance, namespace, pod, container) (
            kernel_gossip_cpu_limit_inherited{exported_container="",exported_pod=""}
              or
            last_over_time(kernel_gossip_cpu_throttled_by_pod{exported_container="",exported_pod=""}[5m])
          )
        )
      record: workload:kernel_gossip_cpu_limited_by_pod:bool
    - expr: |
        max by (cluster, namespace, workload, workload_kind, container, evidence) (
          label_replace(
            last_over_time(kernel_gossip_requests_rare_delay_seconds{exported_container="",exported_pod=""}[2m])
              unless on (cluster, instance, namespace, pod, container)
            last_over_time(kernel_gossip_requests_rare_delay_harmless{exported_container="",exported_pod=""}[2m])
              unless on (cluster, instance, namespace, pod, container)
            ((
              (
                last_over_time(kernel_gossip_cpu_throttle_queue_seconds{exported_container="",exported_pod=""}[2m]) > 0.05
                  or
                last_over_time(kernel_gossip_cpu_throttle_queue_seconds{exported_container="",exported_pod=""}[2m]) > on (cluster, instance, namespace, pod, container) group_left ()
                max by (cluster, instance, namespace, pod, container) (kernel_gossip_max_delay_seconds{exported_container="",exported_pod=""})
              )
                unless
              last_over_time(kernel_gossip_cpu_throttle_queue_seconds{exported_container="",exported_pod=""}[2m]) <= on (cluster, instance, namespace, pod, container) group_left ()
              max by (cluster, instance, namespace, pod, container) (kernel_gossip_max_delay_seconds{exported_container="",exported_pod=""})
            ) or last_over_time(kernel_gossip_cpu_saturated{exported_container="",exported_pod=""}[2m]) == 1)
          , "evidence", "sensitive_rare_requests", "", "")
            * on (cluster, namespace, pod, container) group_left (workload, workload_kind)
            topk by (cluster, namespace, pod, container) (1, container:kernel_gossip_latency_sensitive:info or group without (container) (container:kernel_gossip_latency_sensitive:info))
            or on (cluster, namespace, workload, workload_kind, container)
          label_replace((
            (
              last_over_time(kernel_gossip_cpu_throttle_queue_seconds{exported_container="",exported_pod=""}[2m]) > 0.05
                or
              last_over_time(kernel_gossip_cpu_throttle_queue_seconds{exported_container="",exported_pod=""}[2m]) > on (cluster, instance, namespace, pod, container) group_left ()
              max by (cluster, instance, namespace, pod, container) (kernel_gossip_max_delay_seconds{exported_container="",exported_pod=""})
            )
              unless
            last_over_time(kernel_gossip_cpu_throttle_queue_seconds{exported_container="",exported_pod=""}[2m]) <= on (cluster, instance, namespace, pod, container) group_left ()
            max by (cluster, instance, namespace, pod, container) (kernel_gossip_max_delay_seconds{exported_container="",exported_pod=""})
          ), "evidence", "sensitive_queued", "", "")
            * on (cluster, namespace, pod, container) group_left (workload, workload_kind)
            topk by (cluster, namespace, pod, container) (1, container:kernel_gossip_latency_sensitive:info or group without (container) (container:kernel_gossip_latency_sensitive:info))
            or on (cluster, namespace, workload, workload_kind, container)
          label_replace(last_over_time(kernel_gossip_cpu_saturated{exported_container="",exported_pod=""}[2m]) == 1, "evidence", "sensitive_saturated", "", "")
            * on (cluster, namespace, pod, container) group_left (workload, workload_kind)
            topk by (cluster, namespace, pod, container) (1, container:kernel_gossip_latency_sensitive:info or group without (container) (container:kernel_gossip_latency_sensitive:info))
        )
          unless on (cluster, namespace, workload, workload_kind, container)
        workload:kernel_gossip_harmful_delay_seconds:max5m
      record: workload:kernel_gossip_sensitive_harm:max
    - expr: |
        (
          container:kernel_gossip_cpu_throttle_delay_lower_bound_seconds:median5m
            and on (cluster, instance, namespace, pod, container)
          container:kernel_gossip_is_server:bool
            unless on (cluster, instance, namespace, pod, container)
          (
            last_over_time(kernel_gossip_requests_withheld{reason="held",exported_container="",exported_pod=""}[5m])
              unless on (cluster, instance, namespace, pod, container)
            kernel_gossip_requests_withheld{reason="multiplexed",exported_container="",exported_pod=""}
          )
        )
          * on (cluster, instance, namespace, pod, container) group_left (workload, workload_kind)
        (container:kernel_gossip_server:info unless on (cluster, instance, namespace, pod, container) container:kernel_gossip_server_resized:info) > 0
          and on (cluster, instance, namespace, pod, container)
        kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""} > 0
      record: container:kernel_gossip_work_harmful_delay_seconds:median5m
    - expr: |
        min by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_max_delay_seconds{workload_kind!="",exported_container="",exported_pod=""})
          and on (cluster, namespace, workload, workload_kind, container)
        (kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""} > 0 or workload:kernel_gossip_sensitive_harm:max)
      record: workload:kernel_gossip_max_delay_exceeded_seconds:min
    - expr: |
        group by (cluster, namespace, workload, workload_kind, container) (
          min by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_max_delay_seconds{workload_kind!="",exported_container="",exported_pod=""}) > max by (cluster, namespace, workload, workload_kind, container) (last_over_time(workload:kernel_gossip_max_delay_exceeded_seconds:min[1d]))
            or
          (workload:kernel_gossip_max_delay_raised:bool unless on (cluster, namespace, workload, workload_kind, container) kernel_gossip_max_delay_seconds{workload_kind!="",exported_container="",exported_pod=""})
            and on (cluster, namespace, workload, workload_kind, container)
          last_over_time(workload:kernel_gossip_max_delay_exceeded_seconds:min[1d])
        )
          unless on (cluster, namespace, workload, workload_kind, container)
        kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""} > 0
      record: workload:kernel_gossip_max_delay_raised:bool
