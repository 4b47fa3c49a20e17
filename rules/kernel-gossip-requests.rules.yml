# Generated from rules/requests.rules.tmpl by make generate. Do not edit.
#
# The latency that throttling adds for clients. With the exporter's --no-collector.requests, only the
# rules for the lower bound have results.
#
# The exporter decides which delay is harmful. To change its threshold, use the annotation kernel-gossip.dev/max-delay
# or the flag --max-delay.
#
# kernel_gossip_requests_slower_total counts the requests that took longer than the duration in the
# label "than". kernel_gossip_requests_slower_seconds_total adds up where those requests spent
# their time. The 99th percentile lies between two adjacent durations, so the rules for the slowest
# 1% interpolate between them.
groups:
  - name: kernel-gossip-requests
    interval: 1m # No alert reads these records more often.
    rules:
      # Measured requests per second.
      - record: container:kernel_gossip_requests_measured:rate5m
        expr: sum by (cluster, instance, namespace, pod, container) (rate(kernel_gossip_requests_slower_total{than="0",exported_container="",exported_pod=""}[5m]))
      # Requests per second that could not be measured.
      - record: container:kernel_gossip_requests_skipped:rate5m
        expr: sum by (cluster, instance, namespace, pod, container) (rate(kernel_gossip_requests_skipped_total{exported_container="",exported_pod=""}[5m]))
      # All requests per second, measured or skipped. Like the two rates above, this rate falls while the exporter samples.
      - record: container:kernel_gossip_requests:rate5m
        expr: |
          max by (cluster, instance, namespace, pod, container) (
            (container:kernel_gossip_requests_measured:rate5m + on (cluster, instance, namespace, pod, container) container:kernel_gossip_requests_skipped:rate5m)
              or on (cluster, instance, namespace, pod, container) container:kernel_gossip_requests_measured:rate5m
              or on (cluster, instance, namespace, pod, container) container:kernel_gossip_requests_skipped:rate5m
          )
      # The share of the time in which requests were traced. It is below 1 while the exporter samples requests.
      - record: container:kernel_gossip_requests_traced:ratio_rate5m
        expr: |
          1 - sum by (cluster, instance, namespace, pod, container) (rate(kernel_gossip_requests_gap_seconds_total{exported_container="",exported_pod=""}[5m])) > 0
            or
          group by (cluster, instance, namespace, pod, container) (container:kernel_gossip_requests:rate5m)
      # All requests per second of traced time. This rate does not fall while the exporter samples requests.
      - record: container:kernel_gossip_requests_received:rate5m
        expr: container:kernel_gossip_requests:rate5m / on (cluster, instance, namespace, pod, container) container:kernel_gossip_requests_traced:ratio_rate5m
      # 1 for a container that gets requests, with the labels of its workload. Joins with this record are cheap, because few
      # containers have it.
      - record: container:kernel_gossip_server:info
        expr: |
          max by (cluster, instance, namespace, pod, container, workload, workload_kind) (
            kernel_gossip_container_info{workload_kind!="",exported_container="",exported_pod=""}
              and on (cluster, instance, namespace, pod, container)
            container:kernel_gossip_requests:rate5m
          )
      # Health checks per second. Outside of pods, assume the highest
      # possible rate, which is one liveness and one readiness probe per second. A few measured requests beside
      # untraced work, which has a queue time, all count as health checks.
      - record: container:kernel_gossip_requests_health_checks:rate
        expr: |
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
      # 1 for a server, which gets more requests than health checks, scrapes and polls can explain. The exporter decides.
      - record: container:kernel_gossip_is_server:bool
        expr: group by (cluster, instance, namespace, pod, container) (kernel_gossip_requests_is_server{exported_container="",exported_pod=""} == 1)

      # The share of requests that could not be measured. If it is above 10%, the measured requests
      # are not representative, and the following rules have no result for the workload.
      - record: workload:kernel_gossip_requests_skipped:ratio_rate5m
        expr: |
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
      # Requests per second that took longer than the number of seconds in the label "than".
      - record: workload:kernel_gossip_requests_slower:rate5m
        expr: |
          sum by (cluster, namespace, workload, workload_kind, container, than) (
            rate(kernel_gossip_requests_slower_total{exported_container="",exported_pod=""}[5m])
              * on (cluster, instance, namespace, pod, container) group_left (workload, workload_kind)
              (container:kernel_gossip_server:info / on (cluster, instance, namespace, pod, container) group_left () container:kernel_gossip_requests_traced:ratio_rate5m)
          )
            unless on (cluster, namespace, workload, workload_kind, container)
          workload:kernel_gossip_requests_skipped:ratio_rate5m > 0.1
      # The share of requests that took longer than the number of seconds in the label "than".
      - record: workload:kernel_gossip_requests_slower:ratio_rate5m
        expr: |
          workload:kernel_gossip_requests_slower:rate5m
            / on (cluster, namespace, workload, workload_kind, container) group_left ()
          (workload:kernel_gossip_requests_slower:rate5m{than="0"} > 0)
      # Seconds per second spent in requests that took longer than the number of seconds in the label "than".
      - record: workload:kernel_gossip_requests_slower_seconds:rate5m
        expr: |
          sum by (cluster, namespace, workload, workload_kind, container, than, spent) (
            rate(kernel_gossip_requests_slower_seconds_total{exported_container="",exported_pod=""}[5m])
              * on (cluster, instance, namespace, pod, container) group_left (workload, workload_kind)
              (container:kernel_gossip_server:info / on (cluster, instance, namespace, pod, container) group_left () container:kernel_gossip_requests_traced:ratio_rate5m)
          )
            unless on (cluster, namespace, workload, workload_kind, container)
          workload:kernel_gossip_requests_skipped:ratio_rate5m > 0.1

      # A helper value for interpolating the 99th percentile of request duration. The percentile lies
      # between two thresholds of the label "than". The value is 0 at the longer threshold and 1 at
      # the shorter threshold.
      - record: workload:kernel_gossip_requests_slowest:place5m
        expr: |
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
      # The mean duration of the slowest 1% of requests (spent="all"), and the parts of it lost to
      # the CPU limit (throttled) and to other workloads (waiting).
      - record: workload:kernel_gossip_requests_slowest_seconds:mean5m
        expr: |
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

      # 1 for a server whose CPU limit was changed or removed within 5m. Its averages still include the earlier limit.
      - record: container:kernel_gossip_server_resized:info
        expr: |
          container:kernel_gossip_server:info
            and on (cluster, instance, namespace, pod, container)
          (
            last_over_time(kernel_gossip_cpu_limit_cores{exported_container="",exported_pod=""}[5m])
              unless on (cluster, instance, namespace, pod, container)
            (kernel_gossip_cpu_limit_cores{exported_container="",exported_pod=""} and max_over_time(kernel_gossip_cpu_limit_cores{exported_container="",exported_pod=""}[5m]) == min_over_time(kernel_gossip_cpu_limit_cores{exported_container="",exported_pod=""}[5m]))
          )

      # The throttled time of a server's slowest 1% of requests, while an exporter finds it harmful.
      # This record pools all replicas.
      - record: workload:kernel_gossip_requests_harmful_delay_seconds:mean5m
        expr: |
          max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_requests_slowest_seconds:mean5m{spent="throttled"})
            and on (cluster, namespace, workload, workload_kind, container)
          kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""} > 0
            unless on (cluster, namespace, workload, workload_kind, container)
          container:kernel_gossip_server_resized:info

      # A lower bound on the delay that throttling adds, for any protocol. The median ignores a
      # single bad minute.
      - record: container:kernel_gossip_cpu_throttle_delay_lower_bound_seconds:median5m
        expr: max by (cluster, instance, namespace, pod, container) (quantile_over_time(0.5, kernel_gossip_cpu_throttle_delay_lower_bound_seconds{exported_container="",exported_pod=""}[5m]))

      # The lower bound on the delay in the most affected pod that is a server, at its current limit.
      - record: workload:kernel_gossip_server_delay_lower_bound_seconds:median5m
        expr: |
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
      # Who is harmed, and by how much: the seconds that the CPU limit adds to 1% of the worst replica's requests.
      # The value is measured for the slowest 1% (evidence="requests_delayed"), or is a lower bound for the most affected 1% (work_delayed).
      - record: workload:kernel_gossip_harmful_delay_seconds:max5m
        expr: |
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

  # Mimir accepts at most 20 rules in a group. The rules above do not read these results.
  - name: kernel-gossip-requests-rest
    interval: 1m
    rules:
      # The lower bound on the delay in the workload's most affected pod.
      - record: workload:kernel_gossip_cpu_throttle_delay_lower_bound_seconds:median5m
        expr: |
          max by (cluster, namespace, workload, workload_kind, container) (
            container:kernel_gossip_cpu_throttle_delay_lower_bound_seconds:median5m
              * on (cluster, instance, namespace, pod, container) group_left (workload, workload_kind)
            max by (cluster, instance, namespace, pod, container, workload, workload_kind) (kernel_gossip_container_info{workload_kind!="",exported_container="",exported_pod=""})
          )

      # How long the slowest 1% of work queued behind the CPU limit in the workload's most affected pod.
      # The time can include background work, so it fires an alert only for a latency-sensitive workload.
      - record: workload:kernel_gossip_cpu_throttle_queue_seconds:max
        expr: |
          max by (cluster, namespace, workload, workload_kind, container) (
            kernel_gossip_cpu_throttle_queue_seconds{exported_container="",exported_pod=""}
              * on (cluster, instance, namespace, pod, container) group_left (workload, workload_kind)
            max by (cluster, instance, namespace, pod, container, workload, workload_kind) (kernel_gossip_container_info{workload_kind!="",exported_container="",exported_pod=""})
          )

      # Requests per second that the CPU limit delayed.
      - record: workload:kernel_gossip_requests_throttled:rate5m
        expr: |
          sum by (cluster, namespace, workload, workload_kind, container) (
            rate(kernel_gossip_requests_throttled_total{exported_container="",exported_pod=""}[5m])
              * on (cluster, instance, namespace, pod, container) group_left (workload, workload_kind)
              (container:kernel_gossip_server:info / on (cluster, instance, namespace, pod, container) group_left () container:kernel_gossip_requests_traced:ratio_rate5m)
          )
            unless on (cluster, namespace, workload, workload_kind, container)
          workload:kernel_gossip_requests_skipped:ratio_rate5m > 0.1
      # The share of requests that the CPU limit delayed.
      - record: workload:kernel_gossip_requests_throttled:ratio_rate5m
        expr: workload:kernel_gossip_requests_throttled:rate5m / on (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_requests_slower:rate5m{than="0"} > 0)
      # The mean throttled time of the requests that the CPU limit delayed.
      - record: workload:kernel_gossip_requests_throttled_seconds:mean5m
        expr: |
          sum by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_requests_slower_seconds:rate5m{than="0",spent="throttled"})
            / on (cluster, namespace, workload, workload_kind, container)
          (workload:kernel_gossip_requests_throttled:rate5m > 0)

      # 1 if the pod's quota is the limit that throttles the container. Alerts about such a container
      # are about the pod.
      - record: workload:kernel_gossip_cpu_limited_by_pod:bool
        expr: |
          group by (cluster, namespace, workload, workload_kind, container) (
            kernel_gossip_container_info{workload_kind!="",exported_container="",exported_pod=""}
              and on (cluster, instance, namespace, pod, container)
            group by (cluster, instance, namespace, pod, container) (
              kernel_gossip_cpu_limit_inherited{exported_container="",exported_pod=""}
                or
              last_over_time(kernel_gossip_cpu_throttled_by_pod{exported_container="",exported_pod=""}[5m])
            )
          )

      # The worst harm to a latency-sensitive workload that has no harmful delay, by the label evidence. The value is in seconds
      # (sensitive_rare_requests, sensitive_queued), or 1 (sensitive_saturated). The ranges end the harm soon after a fix,
      # even in a store without staleness markers.
      - record: workload:kernel_gossip_sensitive_harm:max
        expr: |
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

      # The lower bound on the delay of a server, while an exporter finds the delay harmful.
      # It also covers work that the measured requests miss. The real delay can be several times the lower bound.
      - record: container:kernel_gossip_work_harmful_delay_seconds:median5m
        expr: |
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

      # The threshold in seconds that a workload's delay exceeds, while it does.
      - record: workload:kernel_gossip_max_delay_exceeded_seconds:min
        expr: |
          min by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_max_delay_seconds{workload_kind!="",exported_container="",exported_pod=""})
            and on (cluster, namespace, workload, workload_kind, container)
          (kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""} > 0 or workload:kernel_gossip_sensitive_harm:max)
      # 1 if the threshold was raised after the last harmful delay, which then no longer counts. The threshold is
      # unknown while a workload is not throttled, so the previous result stays.
      - record: workload:kernel_gossip_max_delay_raised:bool
        expr: |
          group by (cluster, namespace, workload, workload_kind, container) (
            min by (cluster, namespace, workload, workload_kind, container) (kernel_gossip_max_delay_seconds{workload_kind!="",exported_container="",exported_pod=""}) > max by (cluster, namespace, workload, workload_kind, container) (last_over_time(workload:kernel_gossip_max_delay_exceeded_seconds:min[1d]))
              or
            (workload:kernel_gossip_max_delay_raised:bool unless on (cluster, namespace, workload, workload_kind, container) kernel_gossip_max_delay_seconds{workload_kind!="",exported_container="",exported_pod=""})
              and on (cluster, namespace, workload, workload_kind, container)
            last_over_time(workload:kernel_gossip_max_delay_exceeded_seconds:min[1d])
          )
            unless on (cluster, namespace, workload, workload_kind, container)
          kernel_gossip_requests_harmful_delay_seconds{workload_kind!="",exported_container="",exported_pod=""} > 0
