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
    - expr: |
        group by (cluster, instance, namespace, pod, container) (
          kernel_gossip_requests_is_server{exported_container="",exported_pod=""} == 1
            or on (cluster, instance, namespace, pod, container)
          (
            (
              container:kernel_gossip_requests_received:rate5m - on (cluster, instance, namespace, pod, container) 6 * container:kernel_gossip_requests_health_checks:rate
                and on (cluster, instance, namespace, pod, container)
              container:kernel_gossip_requests_skipped:rate5m > on (cluster, instance, namespace, pod, container) 0.1 * container:kernel_gossip_requests:rate5m
                or
              container:kernel_gossip_requests_received:rate5m - on (cluster, instance, namespace, pod, container) container:kernel_gossip_requests_health_checks:rate
            ) >= 0.5
              or
            (
              container:kernel_gossip_requests_received:rate5m - on (cluster, instance, namespace, pod, container) 6 * container:kernel_gossip_requests_health_checks:rate
                and on (cluster, instance, namespace, pod, container)
              container:kernel_gossip_requests_skipped:rate5m > on (cluster, instance, namespace, pod, container) 0.1 * container:kernel_gossip_requests:rate5m
                or
              container:kernel_gossip_requests_received:rate5m - on (cluster, instance, namespace, pod, container) container:kernel_gossip_requests_health_checks:rate
            ) >= 0.25
              and on (cluster, instance, namespace, pod, container)
            last_over_time(container:kernel_gossip_is_server:bool[5m])
          )
            unless on (cluster, instance, namespace, pod, container)
          kernel_gossip_requests_is_server{exported_container="",exported_pod=""}
        )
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
        max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_requests_slowest_seconds:mean5m{spent="throttled"}) > 0.05
          and
        max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_requests_slowest_seconds:mean5m{spent="throttled"}) > 0.25 * max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_requests_slowest_seconds:mean5m{spent="all"})
          and on (cluster, namespace, workload, workload_kind, container)
        (container:kernel_gossip_server:info and on (cluster, instance, namespace, pod, container) container:kernel_gossip_is_server:bool)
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
            sum by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""} > 0)
              <= 0.05 * (count by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_container_info{workload_kind!="",exported_container="",exported_pod=""}) > 1)
          )
            or
          # If a server's exporter is too old to report a verdict, the pooled requests of the workload count too.
          (
            label_replace(max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_requests_slowest_seconds:mean5m{spent="throttled"}) > 0 unless on (cluster, namespace, workload, workload_kind, container) container:kernel_gossip_server_resized:info, "evidence", "requests_delayed", "", "")
              or
            label_replace(workload:kernel_gossip_server_delay_lower_bound_seconds:median5m, "evidence", "work_delayed", "", "")
          )
            and on (cluster, namespace, workload, workload_kind, container)
          (
            workload:kernel_gossip_requests_harmful_delay_seconds:mean5m
              or
            workload:kernel_gossip_server_delay_lower_bound_seconds:median5m > 0.03
              unless on (cluster, namespace, workload, workload_kind, container)
            workload:kernel_gossip_server_delay_lower_bound_seconds:median5m <= on (cluster, namespace, workload, workload_kind, container) 0.25 * max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_requests_slowest_seconds:mean5m{spent="all"})
          )
            and on (cluster, namespace, workload, workload_kind, container)
          (container:kernel_gossip_server:info and on (cluster, instance, namespace, pod, container) container:kernel_gossip_is_server:bool unless on (cluster, instance, namespace, pod, container) last_over_time(kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""}[5m]))
        ))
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
            last_over_time(kernel_gossip_requests_rare_delay_seconds{exported_container="",exported_pod=""}[2m]) > 0.05
              unless on (cluster, instance, namespace, pod, container)
            last_over_time(kernel_gossip_requests_rare_delay_harmless{exported_container="",exported_pod=""}[2m])
              unless on (cluster, instance, namespace, pod, container)
            (last_over_time(kernel_gossip_cpu_throttle_queue_seconds{exported_container="",exported_pod=""}[2m]) > 0.05 or last_over_time(kernel_gossip_cpu_saturated{exported_container="",exported_pod=""}[2m]) == 1 or sgn(last_over_time(kernel_gossip_cpu_throttle_queue_seconds{exported_container="",exported_pod=""}[2m]) > 30))
          , "evidence", "sensitive_rare_requests", "", "")
            * on (cluster, namespace, pod, container) group_left (workload, workload_kind)
            topk by (cluster, namespace, pod, container) (1, container:kernel_gossip_latency_sensitive:info or group without (container) (container:kernel_gossip_latency_sensitive:info))
            or on (cluster, namespace, workload, workload_kind, container)
          label_replace(last_over_time(kernel_gossip_cpu_throttle_queue_seconds{exported_container="",exported_pod=""}[2m]) > 0.05 <= 30, "evidence", "sensitive_queued", "", "")
            * on (cluster, namespace, pod, container) group_left (workload, workload_kind)
            topk by (cluster, namespace, pod, container) (1, container:kernel_gossip_latency_sensitive:info or group without (container) (container:kernel_gossip_latency_sensitive:info))
            or on (cluster, namespace, workload, workload_kind, container)
          label_replace(last_over_time(kernel_gossip_cpu_saturated{exported_container="",exported_pod=""}[2m]) == 1 or sgn(last_over_time(kernel_gossip_cpu_throttle_queue_seconds{exported_container="",exported_pod=""}[2m]) > 30), "evidence", "sensitive_saturated", "", "")
            * on (cluster, namespace, pod, container) group_left (workload, workload_kind)
            topk by (cluster, namespace, pod, container) (1, container:kernel_gossip_latency_sensitive:info or group without (container) (container:kernel_gossip_latency_sensitive:info))
        )
          unless on (cluster, namespace, workload, workload_kind, container)
        workload:kernel_gossip_harmful_delay_seconds:max5m
      record: workload:kernel_gossip_sensitive_harm:max
    - alert: KernelGossipRequestsThrottled
      annotations:
        dashboard_url: /d/kernel-gossip-{{ if .Labels.workload }}workload?var-cluster={{
          .Labels.cluster | urlquery }}&var-namespace={{ .Labels.namespace | urlquery
          }}&var-workload_kind={{ .Labels.workload_kind | urlquery }}&var-workload={{
          .Labels.workload | urlquery }}&var-container={{ .Labels.container | urlquery
          }}&viewPanel=14{{ else }}lying?var-cluster={{ .Labels.cluster | urlquery
          }}&viewPanel=21{{ end }}
        description: The most affected 1% of requests to {{ if .Labels.workload }}{{
          .Labels.workload_kind }} {{ .Labels.namespace }}/{{ .Labels.workload }}
          ({{ with .Labels.container }}container {{ . }}{{ else }}pod level{{ end
          }}){{ else }}{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod
          }} ({{ with .Labels.container }}container {{ . }}{{ else }}pod level{{ end
          }}){{ else }}{{ .Labels.container }} on {{ .Labels.instance }}{{ end }}{{
          end }} are throttled for {{ $value | humanizeDuration }} on average, not
          counting any wait in a client's connection pool. A sufficient CPU limit
          is likely to make them that much faster.
        evidence: '{{ $own := printf "{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          }}{{ $filter := "" }} {{- if .Labels.workload }} {{- $own = printf "{cluster=%q,namespace=%q,container=%q}"
          .Labels.cluster .Labels.namespace .Labels.container }} {{- $filter = printf
          "and on (pod) kernel_gossip_container_info{cluster=%q,namespace=%q,workload=%q,workload_kind=%q}"
          .Labels.cluster .Labels.namespace .Labels.workload .Labels.workload_kind
          }} {{- end -}} requests_delayed={{ $value | printf "%.4f" }}{{ range printf
          `max by (evidence) (( label_replace(container:kernel_gossip_cpu_throttled_periods:ratio_rate5m%[1]s,
          "evidence", "throttled_5m", "", "") or label_replace(container:kernel_gossip_cpu_reported_cores:avg5m%[1]s,
          "evidence", "reported_cores", "", "") or label_replace(bottomk(1, kernel_gossip_cpu_limit_cores%[1]s
          %[2]s), "evidence", "limit", "", "") or label_replace(kernel_gossip_cpu_recommended_limit_cores%[1]s,
          "evidence", "recommended", "", "") or label_replace(kernel_gossip_cpu_recommended_limit_cores%[1]s
          and kernel_gossip_cpu_recommended_limit_is_step%[1]s, "evidence", "step",
          "", "") or label_replace(kernel_gossip_cpu_throttle_queue_seconds%[1]s >
          0.05 <= 30, "evidence", "queued", "", "") ) %[2]s)` $own $filter | query
          | sortByLabel "evidence" }} {{ .Labels.evidence }}={{ .Value | printf "%.4f"
          }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipRequestsThrottled.md
        summary: '{{ if .Labels.workload }}{{ .Labels.workload_kind }} {{ .Labels.namespace
          }}/{{ .Labels.workload }} ({{ with .Labels.container }}container {{ . }}{{
          else }}pod level{{ end }}){{ else }}{{ if .Labels.pod }}{{ .Labels.namespace
          }}/{{ .Labels.pod }} ({{ with .Labels.container }}container {{ . }}{{ else
          }}pod level{{ end }}){{ else }}{{ .Labels.container }} on {{ .Labels.instance
          }}{{ end }}{{ end }} has a CPU limit that delays its slowest requests by
          {{ $value | humanizeDuration }}.'
      expr: |
        max by (cluster, namespace, workload, workload_kind, container) (
          (
            (max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_harmful_delay_seconds:max5m{evidence="requests_delayed"}) > 0.05 or on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_requests_harmful_delay_seconds:mean5m and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_harmful_delay_seconds:max5m
            or on (cluster, namespace, workload, workload_kind, container) max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_harmful_delay_seconds:max5m) and on (cluster, namespace, workload, workload_kind, container) max_over_time(workload:kernel_gossip_harmful_delay_seconds:max5m{evidence="requests_delayed"}[15m]) > 0.05)
              or on (cluster, namespace, workload, workload_kind, container)
            last_over_time(workload:kernel_gossip_requests_harmful_delay_seconds:mean5m[5m])
              and on (cluster, namespace, workload, workload_kind, container)
            (container:kernel_gossip_server:info and on (cluster, instance, namespace, pod, container) container:kernel_gossip_requests_traced:ratio_rate5m < 1)
              unless on (cluster, namespace, workload, workload_kind, container)
            container:kernel_gossip_server_resized:info
          ) unless on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_cpu_limited_by_pod:bool
            or
          max by (cluster, namespace, workload, workload_kind) (
            (
              (max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_harmful_delay_seconds:max5m{evidence="requests_delayed"}) > 0.05 or on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_requests_harmful_delay_seconds:mean5m and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_harmful_delay_seconds:max5m
              or on (cluster, namespace, workload, workload_kind, container) max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_harmful_delay_seconds:max5m) and on (cluster, namespace, workload, workload_kind, container) max_over_time(workload:kernel_gossip_harmful_delay_seconds:max5m{evidence="requests_delayed"}[15m]) > 0.05)
                or on (cluster, namespace, workload, workload_kind, container)
              last_over_time(workload:kernel_gossip_requests_harmful_delay_seconds:mean5m[5m])
                and on (cluster, namespace, workload, workload_kind, container)
              (container:kernel_gossip_server:info and on (cluster, instance, namespace, pod, container) container:kernel_gossip_requests_traced:ratio_rate5m < 1)
                unless on (cluster, namespace, workload, workload_kind, container)
              container:kernel_gossip_server_resized:info
            ) and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_cpu_limited_by_pod:bool
          )
        )
          or
        max by (cluster, instance, namespace, pod, container) (kernel_gossip_requests_harmful_delay_seconds{workload_kind="",exported_container="",exported_pod=""} > 0)
          and on (cluster, instance, namespace, pod, container)
        max_over_time(kernel_gossip_requests_harmful_delay_seconds{evidence="requests_delayed",workload_kind="",exported_container="",exported_pod=""}[15m]) > 0
      for: 15m
      labels:
        severity: warning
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
        (container:kernel_gossip_server:info unless on (cluster, instance, namespace, pod, container) container:kernel_gossip_server_resized:info) > 0.03
          unless on (cluster, instance, namespace, pod, container)
        container:kernel_gossip_cpu_throttle_delay_lower_bound_seconds:median5m
          * on (cluster, instance, namespace, pod, container) group_left (workload, workload_kind)
        container:kernel_gossip_server:info
          <= on (cluster, namespace, workload, workload_kind, container) group_left ()
        0.25 * max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_requests_slowest_seconds:mean5m{spent="all"})
      record: container:kernel_gossip_work_harmful_delay_seconds:median5m
    - alert: KernelGossipIncomingWorkDelayed
      annotations:
        dashboard_url: /d/kernel-gossip-{{ if .Labels.workload }}workload?var-cluster={{
          .Labels.cluster | urlquery }}&var-namespace={{ .Labels.namespace | urlquery
          }}&var-workload_kind={{ .Labels.workload_kind | urlquery }}&var-workload={{
          .Labels.workload | urlquery }}&var-container={{ .Labels.container | urlquery
          }}&viewPanel=14{{ else }}lying?var-cluster={{ .Labels.cluster | urlquery
          }}&viewPanel=21{{ end }}
        description: The CPU limit of {{ if .Labels.pod }}{{ .Labels.namespace }}/{{
          .Labels.pod }} ({{ with .Labels.container }}container {{ . }}{{ else }}pod
          level{{ end }}){{ else }}{{ .Labels.container }} on {{ .Labels.instance
          }}{{ end }} delays the most affected 1% of incoming work by at least {{
          $value | humanizeDuration }}. This is a lower bound, because the slowest
          requests cannot be measured, as with gRPC, or are slow for another reason.
          The real delay can be five times as long or more.{{ with printf "round(kernel_gossip_cpu_throttle_queue_seconds%[1]s
          > 0.05 <= 30 > %[2]f, 0.01)" (printf "{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance)
          $value | query }} Work queued behind the CPU limit for about {{ . | first
          | value | humanizeDuration }}, including any background work.{{ end }}
        evidence: '{{ $own := printf "{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          }}{{ $filter := "" -}} work_delayed={{ $value | printf "%.4f" }}{{ range
          printf `max by (evidence) (( label_replace(container:kernel_gossip_cpu_throttled_periods:ratio_rate5m%[1]s,
          "evidence", "throttled_5m", "", "") or label_replace(container:kernel_gossip_cpu_reported_cores:avg5m%[1]s,
          "evidence", "reported_cores", "", "") or label_replace(bottomk(1, kernel_gossip_cpu_limit_cores%[1]s
          %[2]s), "evidence", "limit", "", "") or label_replace(kernel_gossip_cpu_recommended_limit_cores%[1]s,
          "evidence", "recommended", "", "") or label_replace(kernel_gossip_cpu_recommended_limit_cores%[1]s
          and kernel_gossip_cpu_recommended_limit_is_step%[1]s, "evidence", "step",
          "", "") or label_replace(kernel_gossip_cpu_throttle_queue_seconds%[1]s >
          0.05 <= 30, "evidence", "queued", "", "") ) %[2]s)` $own $filter | query
          | sortByLabel "evidence" }} {{ .Labels.evidence }}={{ .Value | printf "%.4f"
          }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipIncomingWorkDelayed.md
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} ({{
          with .Labels.container }}container {{ . }}{{ else }}pod level{{ end }}){{
          else }}{{ .Labels.container }} on {{ .Labels.instance }}{{ end }} has a
          CPU limit that delays the most affected 1% of incoming work by at least
          {{ $value | humanizeDuration }}.'
      expr: |
        max by (cluster, instance, namespace, pod, workload, workload_kind, container) (
          (
            kernel_gossip_requests_harmful_delay_seconds{evidence="work_delayed",workload_kind!="",exported_container="",exported_pod=""} > 0 and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_harmful_delay_seconds:max5m
              or on (cluster, instance, namespace, pod, container)
            container:kernel_gossip_work_harmful_delay_seconds:median5m unless on (cluster, instance, namespace, pod, container) max by (cluster, instance, namespace, pod, container) (kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""}) == 0
          ) unless on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_cpu_limited_by_pod:bool
            unless on (cluster, namespace, workload, workload_kind, container) (max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_harmful_delay_seconds:max5m{evidence="requests_delayed"}) > 0.05 or on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_requests_harmful_delay_seconds:mean5m and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_harmful_delay_seconds:max5m
              or on (cluster, namespace, workload, workload_kind, container) max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_harmful_delay_seconds:max5m) and on (cluster, namespace, workload, workload_kind, container) max_over_time(workload:kernel_gossip_harmful_delay_seconds:max5m{evidence="requests_delayed"}[15m]) > 0.05)
            or
          max by (cluster, instance, namespace, pod, workload, workload_kind) (
            (
              kernel_gossip_requests_harmful_delay_seconds{evidence="work_delayed",workload_kind!="",exported_container="",exported_pod=""} > 0 and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_harmful_delay_seconds:max5m
                or on (cluster, instance, namespace, pod, container)
              container:kernel_gossip_work_harmful_delay_seconds:median5m unless on (cluster, instance, namespace, pod, container) max by (cluster, instance, namespace, pod, container) (kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""}) == 0
            ) and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_cpu_limited_by_pod:bool
              unless on (cluster, namespace, workload, workload_kind, container) (max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_harmful_delay_seconds:max5m{evidence="requests_delayed"}) > 0.05 or on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_requests_harmful_delay_seconds:mean5m and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_harmful_delay_seconds:max5m
                or on (cluster, namespace, workload, workload_kind, container) max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_harmful_delay_seconds:max5m) and on (cluster, namespace, workload, workload_kind, container) max_over_time(workload:kernel_gossip_harmful_delay_seconds:max5m{evidence="requests_delayed"}[15m]) > 0.05)
          )
        )
          or
        max by (cluster, instance, namespace, pod, container) (kernel_gossip_requests_harmful_delay_seconds{workload_kind="",exported_container="",exported_pod=""} > 0)
          unless on (cluster, instance, namespace, pod, container)
        max_over_time(kernel_gossip_requests_harmful_delay_seconds{evidence="requests_delayed",workload_kind="",exported_container="",exported_pod=""}[15m]) > 0
      for: 15m
      labels:
        severity: warning
