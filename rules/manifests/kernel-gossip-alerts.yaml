# Generated from rules/kernel-gossip-alerts.rules.yml by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/part-of: kernel-gossip
  name: kernel-gossip-alerts
  namespace: kernel-gossip
spec:
  groups:
  - interval: 1m
    name: kernel-gossip-harm
    rules:
    - expr: |
        group by (cluster, namespace, workload, workload_kind, team) (topk by (cluster, namespace, workload, workload_kind) (1,
          sum by (cluster, namespace, workload, workload_kind, team) (
            group by (cluster, namespace, workload, workload_kind, team) (
              label_replace(last_over_time(kernel_gossip_container_info{pod_team!="",workload_kind!="",exported_container="",exported_pod=""}[5m]), "team", "$1", "pod_team", "(.+)")
                or on (cluster, namespace, workload, workload_kind)
              # A workload without pods keeps its team while it has an alert or a recommended limit.
              (workload:kernel_gossip_team:info unless on (cluster, namespace, workload, workload_kind) last_over_time(kernel_gossip_container_info{workload_kind!="",exported_container="",exported_pod=""}[5m]))
                and on (cluster, namespace, workload, workload_kind)
              (ALERTS{alertname=~"KernelGossip.+"} or workload:kernel_gossip_cpu_limit_enough_cores:max7d)
                or on (cluster, namespace, workload, workload_kind)
              kernel_gossip_operator_workload_team
                or on (cluster, namespace, workload, workload_kind)
              last_over_time(kernel_gossip_operator_workload_team[15m])
                or on (cluster, namespace, workload, workload_kind)
              group by (cluster, namespace, workload, workload_kind) (last_over_time(kernel_gossip_container_info{workload_kind!="",exported_container="",exported_pod=""}[5m]))
                * on (cluster, namespace) group_left (team)
              topk by (cluster, namespace) (1,
                kernel_gossip_operator_namespace_team or on (cluster, namespace) last_over_time(kernel_gossip_operator_namespace_team[15m])
              )
                or on (cluster, namespace, workload, workload_kind)
              last_over_time(kernel_gossip_container_info{team!="",workload_kind!="",exported_container="",exported_pod=""}[5m])
            )
              or
            # The previous team wins a tie.
            label_replace(0.5 * group by (cluster, namespace, workload, workload_kind, team) (workload:kernel_gossip_team:info), "previous", "true", "", "")
          ) >= 1
        ))
      record: workload:kernel_gossip_team:info
    - expr: |
        max by (cluster, namespace, pod, container, evidence) (
          label_replace(
            (
              container:kernel_gossip_cpu_runqueue_wait:ratio_rate5m > 0.5
                and on (cluster, namespace, pod, container, instance)
              container:kernel_gossip_cpu_runqueue_wait_seconds:rate5m >= 0.1
                # Throttled threads wait too, so other causes must predominate. If their share is unknown, the throttle ratio decides.
                unless on (cluster, namespace, pod, container, instance)
              container:kernel_gossip_cpu_wait_by:ratio_rate5m <= 0.5
                unless on (cluster, namespace, pod, container, instance)
              (
                container:kernel_gossip_cpu_throttled_periods:ratio_rate5m > 0.25
                  unless on (cluster, namespace, pod, container, instance)
                container:kernel_gossip_cpu_wait_by:ratio_rate5m > 0.5
              )
                # The exporter reports threads that only wait for each other.
                unless on (cluster, namespace, pod, container, instance)
              last_over_time(kernel_gossip_cpu_wait_harmless{exported_container="",exported_pod=""}[2m])
            )
              # This factor removes the throttled time from the wait.
              * on (cluster, namespace, pod, container, instance) clamp_max(container:kernel_gossip_cpu_wait_by:ratio_rate5m, 1)
              and on (cluster, namespace, pod, container, instance)
            sum by (cluster, namespace, pod, container, instance) (rate(kernel_gossip_cpu_wait_by_seconds_total{exported_container="",exported_pod=""}[3m]))
              > on (cluster, namespace, pod, container, instance) 0.5 * container:kernel_gossip_cpu_usage_cores:rate5m
              # Batch work may wait. A pod of any kind is a service if it serves requests.
              unless on (cluster, namespace, pod, container)
            (
              last_over_time(kernel_gossip_container_info{workload_kind!~"DaemonSet|Deployment|ReplicaSet|ReplicationController|Rollout|StatefulSet|StaticPod",exported_container="",exported_pod=""}[3m])
                unless on (cluster, namespace, pod, container)
              container:kernel_gossip_is_server:bool
            )
              unless on (cluster, namespace, pod, container)
            last_over_time(container:kernel_gossip_cpu_throttle_budget_off:info[3m])
          , "evidence", "starved", "", "")
            or
          label_replace(
            container:kernel_gossip_network_accept_overflows:ratio_rate5m > 0.05
              and on (cluster, namespace, pod, container, instance)
            container:kernel_gossip_network_accept_overflows:rate5m > 0.05
              and on (cluster, namespace, pod, container)
            rate(kernel_gossip_network_accept_queue_overflows_total{exported_container="",exported_pod=""}[3m]) > 0.05
          , "evidence", "accept_queue_full", "", "")
            or
          label_replace(
            last_over_time(kernel_gossip_cpu_throttle_dropped_datagrams_per_second{exported_container="",exported_pod=""}[2m]) > 0
              unless on (cluster, namespace, pod, container)
            last_over_time(container:kernel_gossip_cpu_throttle_budget_off:info[3m])
          , "evidence", "datagrams_dropped", "", "")
            or
          label_replace(
            container:kernel_gossip_memory_stalled:ratio_rate5m > 0.1
              # A container only evicts unused file cache, as a backup does, if it is at its own limit, its working set is not,
              # and it rereads little. Direct reclaim means that the node is short of memory.
              unless on (cluster, namespace, pod, container, instance)
            (
              max_over_time(kernel_gossip_memory_usage_bytes{exported_container="",exported_pod=""}[5m])
                / kernel_gossip_memory_limit_bytes{exported_container="",exported_pod=""} >= 0.9
                and on (cluster, namespace, pod, container, instance)
              max_over_time(kernel_gossip_memory_working_set_bytes{exported_container="",exported_pod=""}[5m])
                / kernel_gossip_memory_limit_bytes{exported_container="",exported_pod=""} < 0.9
                and on (cluster, namespace, pod, container, instance)
              rate(kernel_gossip_memory_refaults_total{exported_container="",exported_pod=""}[5m]) < 10
                unless on (cluster, namespace, pod, container, instance)
              sum by (cluster, namespace, pod, container, instance) (
                rate(kernel_gossip_memory_reclaim_stall_seconds_sum{kind="direct",exported_container="",exported_pod=""}[5m])
                  or on (cluster, namespace, pod, container, instance)
                container:kernel_gossip_memory_reclaim_stall_seconds_native:rate5m{kind="direct"}
              )
                / sum by (cluster, namespace, pod, container, instance) (container:kernel_gossip_memory_reclaim_stall:ratio_rate5m) > 0.5
            )
              and on (cluster, namespace, pod, container)
            sum by (cluster, namespace, pod, container) (
              rate(kernel_gossip_pressure_seconds_total{resource="memory",kind="some",exported_container="",exported_pod=""}[3m])
                or on (cluster, namespace, pod, container)
              rate(kernel_gossip_memory_reclaim_stall_seconds_sum{exported_container="",exported_pod=""}[3m])
                or on (cluster, namespace, pod, container)
              container:kernel_gossip_memory_reclaim_stall_seconds_native:rate5m
            ) > 0.1
          , "evidence", "memory_stalled", "", "")
            or
          label_replace(
            last_over_time(container:kernel_gossip_oom_kills:increase10m[2m]) > 0
          , "evidence", "oom_killed", "", "")
            or
          label_replace(
            max_over_time(kernel_gossip_operator_last_cpu_limit_restart_timestamp_seconds[30m]) > time() - 1800
          , "evidence", "restarted", "", "")
            or
          label_replace(
            sum by (cluster, namespace, pod, container, instance) (container:kernel_gossip_security_events:increase10m{event=~"module_load|release_agent_write|core_pattern_write"}) > 0
          , "evidence", "host_tampering", "", "")
        )
          # The range covers containers that have ended or wait for a restart.
          * on (cluster, namespace, pod, container) group_left (workload, workload_kind)
        topk by (cluster, namespace, pod, container) (1, last_over_time(kernel_gossip_container_info{workload_kind!="",exported_container="",exported_pod=""}[30m]))
      record: container:kernel_gossip_harm:max
    - expr: |
        max by (cluster, namespace, workload, workload_kind, container, evidence) (
          container:kernel_gossip_harm:max
            or
          last_over_time(workload:kernel_gossip_sensitive_harm:max[100s])
            unless on (cluster, namespace, workload, workload_kind, container)
          workload:kernel_gossip_harmful_delay_seconds:max5m
            or
          workload:kernel_gossip_harmful_delay_seconds:max5m
            and on (cluster, namespace, workload, workload_kind, container)
          (
            (
              container:kernel_gossip_server:info
                and on (cluster, namespace, pod, container)
              (
                rate(kernel_gossip_requests_slower_seconds_total{than="0",spent="throttled",exported_container="",exported_pod=""}[3m]) > 0
                  or
                (
                  max_over_time(kernel_gossip_cpu_throttle_delay_lower_bound_seconds{exported_container="",exported_pod=""}[3m]) > 0.03
                    or
                  max_over_time(kernel_gossip_cpu_throttle_delay_lower_bound_seconds{exported_container="",exported_pod=""}[3m]) > on (cluster, instance, namespace, pod, container) group_left ()
                  0.6 * max by (cluster, instance, namespace, pod, container) (kernel_gossip_max_delay_seconds{exported_container="",exported_pod=""})
                )
              )
                or
              # If the tracing of a running server has just resumed, its counters have no rate yet.
              kernel_gossip_requests_harmful_delay_seconds{exported_container="",exported_pod=""} > 0
                and on (cluster, namespace, pod, container)
              (kernel_gossip_requests_is_server{exported_container="",exported_pod=""} unless kernel_gossip_requests_is_server{exported_container="",exported_pod=""} offset 2m)
                and on (cluster, namespace, pod, container)
              kernel_gossip_container_info{exported_container="",exported_pod=""} offset 2m
            )
              unless on (cluster, namespace, pod, container)
            last_over_time(container:kernel_gossip_cpu_throttle_budget_off:info[3m])
          )
        )
          * on (cluster, namespace, workload, workload_kind) group_left (team)
        group by (cluster, namespace, workload, workload_kind, team) (
          topk by (cluster, namespace, workload, workload_kind) (1, timestamp(workload:kernel_gossip_team:info))
            or on (cluster, namespace, workload, workload_kind)
          group by (cluster, namespace, workload, workload_kind) (container:kernel_gossip_harm:max or last_over_time(workload:kernel_gossip_sensitive_harm:max[100s]) or workload:kernel_gossip_harmful_delay_seconds:max5m)
        )
      record: workload:kernel_gossip_harm:max
    - alert: KernelGossipCPULimitHarmful
      annotations:
        dashboard_url: |-
          /d/kernel-gossip-workload?var-cluster={{ .Labels.cluster | urlquery }}&var-namespace={{ .Labels.namespace | urlquery }}&var-workload_kind={{ .Labels.workload_kind | urlquery }}&var-workload={{ .Labels.workload | urlquery }}&var-container={{ $values := printf "max by (container, evidence) (((quantile_over_time(0.5, workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[10m]) and topk by (container) (1, count_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[10m]) + max_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[10m]) / 1e6)) or on (container) (quantile_over_time(0.5, workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) and topk by (container) (1, count_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) + max_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) / 1e6))) or max_over_time(workload:kernel_gossip_harm:max{evidence=~\"datagrams_dropped|restarted\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) or workload:kernel_gossip_cpu_limit_evidence:max{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q} or label_replace(workload:kernel_gossip_cpu_limit_cores:recent{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}, \"evidence\", \"limit\", \"\", \"\") or label_replace(min_over_time(workload:kernel_gossip_cpu_limit_cores:recent{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[1h]), \"evidence\", \"lowest_limit\", \"\", \"\") or label_replace(last_over_time(workload:kernel_gossip_cpu_limited_by_pod:bool{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]), \"evidence\", \"limited_by_pod\", \"\", \"\") or label_replace(workload:kernel_gossip_impact:max{harm=\"now\",evidence=\"delayed_and_queued\",container=\"\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}, \"evidence\", \"queued\", \"\", \"\") or label_replace(topk by (container) (1, container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}), \"evidence\", \"hidden_throttled\", \"\", \"\") or label_replace(container:kernel_gossip_cpu_reported:ratio_limit_avg5m{cluster=%[1]q,namespace=%[2]q} and on (pod, container, instance) topk by (container) (1, container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}), \"evidence\", \"hidden_reported\", \"\", \"\"))" .Labels.cluster .Labels.namespace .Labels.workload .Labels.workload_kind | query | sortByLabel "evidence" | sortByLabel "container" }}
          {{- $name := "" }}{{ $worstRank := 1 }}{{ $worstValue := 0.0 }}{{ $hasPodLimit := false }}
          {{- range $values }}{{ $e := .Labels.evidence }}{{ $rank := 0 }}
            {{- if eq $e "restarted" }}{{ $rank = 7 }}{{ end }}
            {{- if eq $e "requests_delayed" "work_delayed" "sensitive_rare_requests" }}{{ $rank = 6 }}{{ end }}
            {{- if eq $e "datagrams_dropped" }}{{ $rank = 5 }}{{ end }}
            {{- if eq $e "sensitive_queued" }}{{ $rank = 4 }}{{ end }}
            {{- if eq $e "sensitive_saturated" }}{{ $rank = 3 }}{{ end }}
            {{- if and (eq $e "throttled") (gt .Value 0.0) }}{{ $rank = 2 }}{{ end }}
            {{- if eq $e "recommended" "step" }}{{ $rank = 1 }}{{ end }}
            {{- if or (gt $rank $worstRank) (and (eq $rank $worstRank) (gt .Value $worstValue)) }}
              {{- $name = .Labels.container }}{{ $worstRank = $rank }}{{ $worstValue = .Value }}
            {{- end }}
            {{- if not .Labels.container }}{{ $hasPodLimit = true }}{{ end }}
          {{- end }}
          {{- $limited := $name }}
          {{- range $values }}
            {{- if and $hasPodLimit (eq .Labels.container $name) (eq .Labels.evidence "limited_by_pod") }}{{ $limited = "" }}{{ end }}
          {{- end -}}
          {{ $limited | urlquery }}
        description: |-
          {{ $values := printf "max by (container, evidence) (((quantile_over_time(0.5, workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[10m]) and topk by (container) (1, count_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[10m]) + max_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[10m]) / 1e6)) or on (container) (quantile_over_time(0.5, workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) and topk by (container) (1, count_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) + max_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) / 1e6))) or max_over_time(workload:kernel_gossip_harm:max{evidence=~\"datagrams_dropped|restarted\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) or workload:kernel_gossip_cpu_limit_evidence:max{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q} or label_replace(workload:kernel_gossip_cpu_limit_cores:recent{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}, \"evidence\", \"limit\", \"\", \"\") or label_replace(min_over_time(workload:kernel_gossip_cpu_limit_cores:recent{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[1h]), \"evidence\", \"lowest_limit\", \"\", \"\") or label_replace(last_over_time(workload:kernel_gossip_cpu_limited_by_pod:bool{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]), \"evidence\", \"limited_by_pod\", \"\", \"\") or label_replace(workload:kernel_gossip_impact:max{harm=\"now\",evidence=\"delayed_and_queued\",container=\"\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}, \"evidence\", \"queued\", \"\", \"\") or label_replace(topk by (container) (1, container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}), \"evidence\", \"hidden_throttled\", \"\", \"\") or label_replace(container:kernel_gossip_cpu_reported:ratio_limit_avg5m{cluster=%[1]q,namespace=%[2]q} and on (pod, container, instance) topk by (container) (1, container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}), \"evidence\", \"hidden_reported\", \"\", \"\"))" .Labels.cluster .Labels.namespace .Labels.workload .Labels.workload_kind | query | sortByLabel "evidence" | sortByLabel "container" }}
          {{- $name := "" }}{{ $worstRank := 1 }}{{ $worstValue := 0.0 }}{{ $hasPodLimit := false }}
          {{- range $values }}{{ $e := .Labels.evidence }}{{ $rank := 0 }}
            {{- if eq $e "restarted" }}{{ $rank = 7 }}{{ end }}
            {{- if eq $e "requests_delayed" "work_delayed" "sensitive_rare_requests" }}{{ $rank = 6 }}{{ end }}
            {{- if eq $e "datagrams_dropped" }}{{ $rank = 5 }}{{ end }}
            {{- if eq $e "sensitive_queued" }}{{ $rank = 4 }}{{ end }}
            {{- if eq $e "sensitive_saturated" }}{{ $rank = 3 }}{{ end }}
            {{- if and (eq $e "throttled") (gt .Value 0.0) }}{{ $rank = 2 }}{{ end }}
            {{- if eq $e "recommended" "step" }}{{ $rank = 1 }}{{ end }}
            {{- if or (gt $rank $worstRank) (and (eq $rank $worstRank) (gt .Value $worstValue)) }}
              {{- $name = .Labels.container }}{{ $worstRank = $rank }}{{ $worstValue = .Value }}
            {{- end }}
            {{- if not .Labels.container }}{{ $hasPodLimit = true }}{{ end }}
          {{- end }}
          {{- $limited := $name }}
          {{- range $values }}
            {{- if and $hasPodLimit (eq .Labels.container $name) (eq .Labels.evidence "limited_by_pod") }}{{ $limited = "" }}{{ end }}
          {{- end -}}
          {{- if (eq $.Labels.workload_kind "Cgroup") }}{{ range $values }}{{ if ne .Labels.container $name }}{{ $limited = .Labels.container }}{{ end }}{{ end }}{{ end }}
          {{- $delay := 0.0 }}{{ $delayEvidence := "" }}{{ $queued := 0.0 }}{{ $dropped := 0.0 }}{{ $restarted := false }}{{ $throttled := 0.0 }}{{ $maxDelay := 0.0 }}
          {{- $limit := 0.0 }}{{ $lowestLimit := 0.0 }}{{ $recommended := 0.0 }}{{ $isStep := false }}{{ $hiddenThrottled := 0.0 }}{{ $hiddenReported := 0.0 }}
          {{- range $values }}{{ $e := .Labels.evidence }}
            {{- if eq .Labels.container $name $limited }}
              {{- if and (match "_delayed|^sensitive_" $e) (gt .Value $delay) }}{{ $delay = .Value }}{{ $delayEvidence = $e }}{{ end }}
              {{- if eq $e "max_delay" }}{{ $maxDelay = .Value }}{{ end }}
              {{- if eq $e "queued" }}{{ $queued = .Value }}{{ end }}
              {{- if eq $e "datagrams_dropped" }}{{ $dropped = .Value }}{{ end }}
              {{- if eq $e "restarted" }}{{ $restarted = true }}{{ end }}
              {{- if eq $e "throttled" }}{{ $throttled = .Value }}{{ end }}
            {{- end }}
            {{- if eq .Labels.container $limited }}
              {{- if eq $e "limit" }}{{ $limit = .Value }}{{ end }}
              {{- if eq $e "hidden_throttled" }}{{ $hiddenThrottled = .Value }}{{ end }}
              {{- if eq $e "hidden_reported" }}{{ $hiddenReported = .Value }}{{ end }}
              {{- if eq $e "lowest_limit" }}{{ $lowestLimit = .Value }}{{ end }}
              {{- if eq $e "recommended" "step" }}{{ $recommended = .Value }}{{ $isStep = eq $e "step" }}{{ end }}
            {{- end }}
          {{- end }}
          {{- $docker := `^/(?:docker/|(?:[A-Za-z0-9:_.@\\-]+[.]slice/)*(?:user@[0-9]+[.]service/(?:[A-Za-z0-9:_.@\\-]+[.]slice/)*)?docker-)([0-9a-f]{12})[0-9a-f]{52}(?:[.]scope)?$` }}
          {{- $isDocker := match $docker $limited }}{{ $machineCPUs := 0.0 }}
          {{- range $values }}{{ if eq .Labels.evidence "machine_cpus" }}{{ $machineCPUs = .Value }}{{ end }}{{ end }}
          {{- if and $isDocker (not $machineCPUs) (gt $recommended 1.0) }}{{ $recommended = 1.0 }}{{ $isStep = true }}{{ end }}
          {{- if and $isDocker (eq $recommended $machineCPUs) }}{{ $isStep = false }}{{ end }}
          {{- $isHarmed := or $delay $dropped $restarted }}
          {{- $wasRaised := and $lowestLimit (gt $limit $lowestLimit) }}
          {{- if $worstValue }}
            {{- if (eq $.Labels.workload_kind "Cgroup") }}{{ $name | reReplaceAll "^.*[/-]([0-9a-f]{12})[0-9a-f]{52}([.]scope)?$" "Container $1" | reReplaceAll "^.*/(.)" "$1" }}{{ else }}{{ with $name }}Container {{ . }}{{ else }}The pod{{ end }}{{ end }}
            {{- if $delay }}
              {{- if eq $delayEvidence "sensitive_saturated" }} kept using its whole CPU quota
              {{- else if eq $delayEvidence "sensitive_queued" }} had work queued for {{ if gt $delay 10.0 }}over 10 seconds{{ else }}about {{ printf "%.1g" $delay | humanizeDuration }}{{ end }}
              {{- else }} was delayed by {{ if eq $delayEvidence "work_delayed" }}at least {{ else }}about {{ end }}
                {{- if lt $delay 1.0 }}{{ printf "%.3f" $delay | humanizeDuration }}{{ else }}{{ printf "%.1fs" $delay }}{{ end }}
                {{- if eq $delayEvidence "sensitive_rare_requests" }} in its rare requests{{ else }} in the {{ if eq $delayEvidence "work_delayed" }}most affected{{ else }}slowest{{ end }} 1% of its requests
                  {{- if gt $queued $delay }} (work queued for {{ if gt $queued 10.0 }}over 10 seconds{{ else }}about {{ printf "%.1g" $queued | humanizeDuration }}{{ end }}, including background work){{ end }}
                {{- end }}
              {{- end }}
              {{- if or $dropped $restarted }}, and{{ end }}
            {{- end }}
            {{- if $dropped }} lost up to {{ if lt $dropped 1.5 }}1 incoming datagram{{ else }}{{ printf "%.0f" $dropped }} incoming datagrams{{ end }} per second
              {{- if $restarted }}, and{{ end }}
            {{- end }}
            {{- if $restarted }} was restarted after a failed probe{{ end }}
            {{- if not $isHarmed }} was throttled{{ with $throttled }} in {{ . | printf "%.2g" | humanizePercentage }} of CPU periods during the last 1h{{ end }}{{ end -}}
            .{{ if and $delay $maxDelay (ne $delayEvidence "sensitive_saturated") }} The threshold is {{ $maxDelay | humanizeDuration }}
              {{- if eq $delayEvidence "work_delayed" }}, or less for a lower bound{{ end }}.
            {{- end }} The cause was {{ if $isHarmed }}throttling by {{ end }}{{ if eq $limited $name }}its{{ else if $limited }}{{ $limited | reReplaceAll "^.*[/-]([0-9a-f]{12})[0-9a-f]{52}([.]scope)?$" "Container $1" | reReplaceAll "^.*/(.)" "$1" }}'s{{ else }}the pod's{{ end }} CPU limit
            {{- if $wasRaised }}, which has been raised from {{ $lowestLimit | printf "%.3f" | reReplaceAll "^0[.]0*|[.]" "" }}m to {{ $limit | printf "%.3f" | reReplaceAll "^0[.]0*|[.]" "" }}m
            {{- else }}{{ with or $limit $lowestLimit }} of {{ . | printf "%.3f" | reReplaceAll "^0[.]0*|[.]" "" }}m{{ end }}
            {{- end }}
            {{- $listed := "" }}
            {{- range $values }}
              {{- $isAffected := match "_delayed|^sensitive_|dropped|restarted|recommended|step" .Labels.evidence }}
              {{- if and $isAffected (not (eq .Labels.container "" $name $limited $listed)) }}
                {{- if $listed }} and{{ else }}, and throttling also affects{{ end }} container {{ .Labels.container }}
                {{- $listed = .Labels.container }}
              {{- end }}
            {{- end }}.
            {{- /* After a higher limit, the averages mix both limits. */}}
            {{- if and $hiddenThrottled (not $wasRaised) }} Metrics show {{ $hiddenReported | printf "%.2g" | humanizePercentage }} of the limit in use, but the kernel throttled {{ $hiddenThrottled | printf "%.2g" | humanizePercentage }} of the periods.
            {{- end }}
            {{- if gt $recommended $limit }} {{ if $isStep }}Try{{ else }}Set{{ end }} a CPU limit of about {{ $recommended | printf "%.3f" | reReplaceAll "^0[.]0*|[.]" "" }}m
              {{- if $isStep }}, and raise it again if the throttling continues{{ end }}.
            {{- else if and $isHarmed $wasRaised }} The alert ends 30m after the last harm.
            {{- end }}
            {{- if $dropped }} If bursts exceed the receive buffer, raise its size too (SO_RCVBUF).
            {{- end }} {{ end -}}
          {{ if (eq $.Labels.workload_kind "Cgroup") }}{{- if gt $recommended $limit }}
            {{- $cores := printf "%.2f" $recommended }}
            {{- $podman := `^/(?:libpod_parent/libpod-|(?:[A-Za-z0-9:_.@\\-]+[.]slice/)*(?:user@[0-9]+[.]service/(?:[A-Za-z0-9:_.@\\-]+[.]slice/)*)?(?:libpod-|[^/]+[.]service/libpod-payload-))([0-9a-f]{12})[0-9a-f]{52}(?:[.]scope)?$` }}
            {{- $unit := `^/(?:[A-Za-z0-9:_.@\\-]+[.]slice/)*([A-Za-z0-9:_.@][A-Za-z0-9:_.@-]*[.](?:service|slice|scope))$` }}
            {{- if $isDocker }}{{ printf "If Compose manages the container, also set cpus: %.2f in the Compose file." $recommended }} On {{ .Labels.namespace }}, run: docker update --cpus={{ $cores }} {{ reReplaceAll $docker "$1" $limited }}
            {{- else if match $podman $limited }}{{ printf "Recreate the container with --cpus=%.2[1]f, or set that limit in its Compose file or quadlet. Only with Podman 5.4 or newer, you can instead run `podman update --cpus=%.2[1]f %[2]s`." $recommended (reReplaceAll $podman "$1" $limited) }}
            {{- else if match $unit $limited }}On {{ .Labels.namespace }}, run: systemctl set-property {{ reReplaceAll $unit "$1" $limited }} CPUQuota={{ reReplaceAll "^0[.]0*|[.]" "" $cores }}%
            {{- end }}
          {{- else if and $isDocker $machineCPUs (ge $limit $machineCPUs) }}The limit already covers all CPUs of the machine, and Docker accepts no higher limit.
          {{- end }}{{ else }}{{ $target := printf "%s/%s -n %s" (toLower .Labels.workload_kind) .Labels.workload .Labels.namespace }}{{ if match "^[a-z0-9]+/[a-z0-9.-]+ -n [a-z0-9-]+$" $target }}For details, run: kubectl gossip show {{ $target }}{{ end }}{{ end }}
        evidence: '{{ range $i, $v := printf "max by (container, evidence) (max_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+|datagrams_dropped|restarted\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m])
          or workload:kernel_gossip_cpu_limit_evidence:max{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q})"
          .Labels.cluster .Labels.namespace .Labels.workload .Labels.workload_kind
          | query | sortByLabel "evidence" | sortByLabel "container" }}{{ if $i }}
          {{ end }}{{ .Labels.container }}/{{ .Labels.evidence }}={{ .Value | printf
          "%.3f" }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitHarmful.md
        summary: '{{ if (eq $.Labels.workload_kind "Cgroup") }}{{ .Labels.workload
          | reReplaceAll "^.*[/-]([0-9a-f]{12})[0-9a-f]{52}([.]scope)?$" "Container
          $1" | reReplaceAll "^.*/(.)" "$1" }} on {{ .Labels.namespace }}{{ else }}{{
          .Labels.workload_kind }} {{ .Labels.namespace }}/{{ .Labels.workload }}{{
          end }} was harmed by its CPU limit.'
      expr: |
        group by (cluster, namespace, workload, workload_kind) (
          (sum without (evidence, team) (
            # If a pause in the harm has ended the alert, only the minutes after that pause count.
            count_over_time(workload:kernel_gossip_harm:max{evidence=~"requests_delayed|work_delayed|sensitive_.+"}[30m])
              and count_over_time(last_over_time(workload:kernel_gossip_harm:max{evidence=~"requests_delayed|work_delayed|sensitive_.+"}[30m])[30m:1m]) < 30
              and on (cluster, namespace, workload, workload_kind) last_over_time(ALERTS{alertname="KernelGossipCPULimitHarmful",alertstate="firing"}[30m])
              or
            0 * last_over_time(workload:kernel_gossip_harm:max{evidence=~"requests_delayed|work_delayed|sensitive_.+"}[30m]) + count_over_time(workload:kernel_gossip_harm:max{evidence=~"requests_delayed|work_delayed|sensitive_.+"}[1h])) >= 15 # minutes to begin
            or
          sum without (evidence, team) (count_over_time(workload:kernel_gossip_harm:max{evidence=~"requests_delayed|work_delayed|sensitive_.+"}[1h]) and last_over_time(workload:kernel_gossip_harm:max{evidence=~"requests_delayed|work_delayed|sensitive_.+"}[30m])) >= 5 # minutes to continue
            and on (cluster, namespace, workload, workload_kind)
          ALERTS{alertname="KernelGossipCPULimitHarmful",alertstate="firing"})
            unless on (cluster, namespace, workload, workload_kind, container)
          workload:kernel_gossip_max_delay_raised:bool
            or
          sum without (evidence, team) (
            # If a pause in the harm has ended the alert, only the minutes after that pause count.
            count_over_time(container:kernel_gossip_harm:max{evidence="datagrams_dropped"}[30m])
              and count_over_time(last_over_time(container:kernel_gossip_harm:max{evidence="datagrams_dropped"}[30m])[30m:1m]) < 30
              and on (cluster, namespace, workload, workload_kind) last_over_time(ALERTS{alertname="KernelGossipCPULimitHarmful",alertstate="firing"}[30m])
              or
            0 * last_over_time(container:kernel_gossip_harm:max{evidence="datagrams_dropped"}[30m]) + count_over_time(container:kernel_gossip_harm:max{evidence="datagrams_dropped"}[1h])) >= 15 # minutes to begin
            or
          sum without (evidence, team) (count_over_time(container:kernel_gossip_harm:max{evidence="datagrams_dropped"}[1h]) and last_over_time(container:kernel_gossip_harm:max{evidence="datagrams_dropped"}[30m])) >= 5 # minutes to continue
            and on (cluster, namespace, workload, workload_kind)
          ALERTS{alertname="KernelGossipCPULimitHarmful",alertstate="firing"}
            or
          last_over_time(container:kernel_gossip_harm:max{evidence="restarted"}[2m])
        )
          * on (cluster, namespace, workload, workload_kind) group_left (team)
        group by (cluster, namespace, workload, workload_kind, team) (
          topk by (cluster, namespace, workload, workload_kind) (1, timestamp(workload:kernel_gossip_team:info))
            or on (cluster, namespace, workload, workload_kind)
          group by (cluster, namespace, workload, workload_kind) (last_over_time(workload:kernel_gossip_harm:max{evidence=~"requests_delayed|work_delayed|sensitive_.+"}[30m]) or last_over_time(container:kernel_gossip_harm:max{evidence=~"datagrams_dropped|restarted"}[30m]))
        )
      labels:
        severity: warning
    - alert: KernelGossipCPULimitLow
      annotations:
        dashboard_url: |-
          /d/kernel-gossip-workload?var-cluster={{ .Labels.cluster | urlquery }}&var-namespace={{ .Labels.namespace | urlquery }}&var-workload_kind={{ .Labels.workload_kind | urlquery }}&var-workload={{ .Labels.workload | urlquery }}&var-container={{ $values := printf "max by (container, evidence) (((quantile_over_time(0.5, workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[10m]) and topk by (container) (1, count_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[10m]) + max_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[10m]) / 1e6)) or on (container) (quantile_over_time(0.5, workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) and topk by (container) (1, count_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) + max_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) / 1e6))) or max_over_time(workload:kernel_gossip_harm:max{evidence=~\"datagrams_dropped|restarted\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) or workload:kernel_gossip_cpu_limit_evidence:max{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q} or label_replace(workload:kernel_gossip_cpu_limit_cores:recent{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}, \"evidence\", \"limit\", \"\", \"\") or label_replace(min_over_time(workload:kernel_gossip_cpu_limit_cores:recent{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[1h]), \"evidence\", \"lowest_limit\", \"\", \"\") or label_replace(last_over_time(workload:kernel_gossip_cpu_limited_by_pod:bool{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]), \"evidence\", \"limited_by_pod\", \"\", \"\") or label_replace(workload:kernel_gossip_impact:max{harm=\"now\",evidence=\"delayed_and_queued\",container=\"\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}, \"evidence\", \"queued\", \"\", \"\") or label_replace(topk by (container) (1, container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}), \"evidence\", \"hidden_throttled\", \"\", \"\") or label_replace(container:kernel_gossip_cpu_reported:ratio_limit_avg5m{cluster=%[1]q,namespace=%[2]q} and on (pod, container, instance) topk by (container) (1, container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}), \"evidence\", \"hidden_reported\", \"\", \"\"))" .Labels.cluster .Labels.namespace .Labels.workload .Labels.workload_kind | query | sortByLabel "evidence" | sortByLabel "container" }}
          {{- $name := "" }}{{ $worstRank := 1 }}{{ $worstValue := 0.0 }}{{ $hasPodLimit := false }}
          {{- range $values }}{{ $e := .Labels.evidence }}{{ $rank := 0 }}
            {{- if eq $e "restarted" }}{{ $rank = 7 }}{{ end }}
            {{- if eq $e "requests_delayed" "work_delayed" "sensitive_rare_requests" }}{{ $rank = 6 }}{{ end }}
            {{- if eq $e "datagrams_dropped" }}{{ $rank = 5 }}{{ end }}
            {{- if eq $e "sensitive_queued" }}{{ $rank = 4 }}{{ end }}
            {{- if eq $e "sensitive_saturated" }}{{ $rank = 3 }}{{ end }}
            {{- if and (eq $e "throttled") (gt .Value 0.0) }}{{ $rank = 2 }}{{ end }}
            {{- if eq $e "recommended" "step" }}{{ $rank = 1 }}{{ end }}
            {{- if or (gt $rank $worstRank) (and (eq $rank $worstRank) (gt .Value $worstValue)) }}
              {{- $name = .Labels.container }}{{ $worstRank = $rank }}{{ $worstValue = .Value }}
            {{- end }}
            {{- if not .Labels.container }}{{ $hasPodLimit = true }}{{ end }}
          {{- end }}
          {{- $limited := $name }}
          {{- range $values }}
            {{- if and $hasPodLimit (eq .Labels.container $name) (eq .Labels.evidence "limited_by_pod") }}{{ $limited = "" }}{{ end }}
          {{- end -}}
          {{ $limited | urlquery }}
        description: |-
          {{ $values := printf "max by (container, evidence) (((quantile_over_time(0.5, workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[10m]) and topk by (container) (1, count_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[10m]) + max_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[10m]) / 1e6)) or on (container) (quantile_over_time(0.5, workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) and topk by (container) (1, count_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) + max_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) / 1e6))) or max_over_time(workload:kernel_gossip_harm:max{evidence=~\"datagrams_dropped|restarted\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]) or workload:kernel_gossip_cpu_limit_evidence:max{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q} or label_replace(workload:kernel_gossip_cpu_limit_cores:recent{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}, \"evidence\", \"limit\", \"\", \"\") or label_replace(min_over_time(workload:kernel_gossip_cpu_limit_cores:recent{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[1h]), \"evidence\", \"lowest_limit\", \"\", \"\") or label_replace(last_over_time(workload:kernel_gossip_cpu_limited_by_pod:bool{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]), \"evidence\", \"limited_by_pod\", \"\", \"\") or label_replace(workload:kernel_gossip_impact:max{harm=\"now\",evidence=\"delayed_and_queued\",container=\"\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}, \"evidence\", \"queued\", \"\", \"\") or label_replace(topk by (container) (1, container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}), \"evidence\", \"hidden_throttled\", \"\", \"\") or label_replace(container:kernel_gossip_cpu_reported:ratio_limit_avg5m{cluster=%[1]q,namespace=%[2]q} and on (pod, container, instance) topk by (container) (1, container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}), \"evidence\", \"hidden_reported\", \"\", \"\"))" .Labels.cluster .Labels.namespace .Labels.workload .Labels.workload_kind | query | sortByLabel "evidence" | sortByLabel "container" }}
          {{- $name := "" }}{{ $worstRank := 1 }}{{ $worstValue := 0.0 }}{{ $hasPodLimit := false }}
          {{- range $values }}{{ $e := .Labels.evidence }}{{ $rank := 0 }}
            {{- if eq $e "restarted" }}{{ $rank = 7 }}{{ end }}
            {{- if eq $e "requests_delayed" "work_delayed" "sensitive_rare_requests" }}{{ $rank = 6 }}{{ end }}
            {{- if eq $e "datagrams_dropped" }}{{ $rank = 5 }}{{ end }}
            {{- if eq $e "sensitive_queued" }}{{ $rank = 4 }}{{ end }}
            {{- if eq $e "sensitive_saturated" }}{{ $rank = 3 }}{{ end }}
            {{- if and (eq $e "throttled") (gt .Value 0.0) }}{{ $rank = 2 }}{{ end }}
            {{- if eq $e "recommended" "step" }}{{ $rank = 1 }}{{ end }}
            {{- if or (gt $rank $worstRank) (and (eq $rank $worstRank) (gt .Value $worstValue)) }}
              {{- $name = .Labels.container }}{{ $worstRank = $rank }}{{ $worstValue = .Value }}
            {{- end }}
            {{- if not .Labels.container }}{{ $hasPodLimit = true }}{{ end }}
          {{- end }}
          {{- $limited := $name }}
          {{- range $values }}
            {{- if and $hasPodLimit (eq .Labels.container $name) (eq .Labels.evidence "limited_by_pod") }}{{ $limited = "" }}{{ end }}
          {{- end -}}
          {{- if (eq $.Labels.workload_kind "Cgroup") }}{{ range $values }}{{ if ne .Labels.container $name }}{{ $limited = .Labels.container }}{{ end }}{{ end }}{{ end }}
          {{- $delay := 0.0 }}{{ $delayEvidence := "" }}{{ $queued := 0.0 }}{{ $dropped := 0.0 }}{{ $restarted := false }}{{ $throttled := 0.0 }}{{ $maxDelay := 0.0 }}
          {{- $limit := 0.0 }}{{ $lowestLimit := 0.0 }}{{ $recommended := 0.0 }}{{ $isStep := false }}{{ $hiddenThrottled := 0.0 }}{{ $hiddenReported := 0.0 }}
          {{- range $values }}{{ $e := .Labels.evidence }}
            {{- if eq .Labels.container $name $limited }}
              {{- if and (match "_delayed|^sensitive_" $e) (gt .Value $delay) }}{{ $delay = .Value }}{{ $delayEvidence = $e }}{{ end }}
              {{- if eq $e "max_delay" }}{{ $maxDelay = .Value }}{{ end }}
              {{- if eq $e "queued" }}{{ $queued = .Value }}{{ end }}
              {{- if eq $e "datagrams_dropped" }}{{ $dropped = .Value }}{{ end }}
              {{- if eq $e "restarted" }}{{ $restarted = true }}{{ end }}
              {{- if eq $e "throttled" }}{{ $throttled = .Value }}{{ end }}
            {{- end }}
            {{- if eq .Labels.container $limited }}
              {{- if eq $e "limit" }}{{ $limit = .Value }}{{ end }}
              {{- if eq $e "hidden_throttled" }}{{ $hiddenThrottled = .Value }}{{ end }}
              {{- if eq $e "hidden_reported" }}{{ $hiddenReported = .Value }}{{ end }}
              {{- if eq $e "lowest_limit" }}{{ $lowestLimit = .Value }}{{ end }}
              {{- if eq $e "recommended" "step" }}{{ $recommended = .Value }}{{ $isStep = eq $e "step" }}{{ end }}
            {{- end }}
          {{- end }}
          {{- $docker := `^/(?:docker/|(?:[A-Za-z0-9:_.@\\-]+[.]slice/)*(?:user@[0-9]+[.]service/(?:[A-Za-z0-9:_.@\\-]+[.]slice/)*)?docker-)([0-9a-f]{12})[0-9a-f]{52}(?:[.]scope)?$` }}
          {{- $isDocker := match $docker $limited }}{{ $machineCPUs := 0.0 }}
          {{- range $values }}{{ if eq .Labels.evidence "machine_cpus" }}{{ $machineCPUs = .Value }}{{ end }}{{ end }}
          {{- if and $isDocker (not $machineCPUs) (gt $recommended 1.0) }}{{ $recommended = 1.0 }}{{ $isStep = true }}{{ end }}
          {{- if and $isDocker (eq $recommended $machineCPUs) }}{{ $isStep = false }}{{ end }}
          {{- $isHarmed := or $delay $dropped $restarted }}
          {{- $wasRaised := and $lowestLimit (gt $limit $lowestLimit) }}
          {{- if $worstValue }}
            {{- if (eq $.Labels.workload_kind "Cgroup") }}{{ $name | reReplaceAll "^.*[/-]([0-9a-f]{12})[0-9a-f]{52}([.]scope)?$" "Container $1" | reReplaceAll "^.*/(.)" "$1" }}{{ else }}{{ with $name }}Container {{ . }}{{ else }}The pod{{ end }}{{ end }}
            {{- if $delay }}
              {{- if eq $delayEvidence "sensitive_saturated" }} kept using its whole CPU quota
              {{- else if eq $delayEvidence "sensitive_queued" }} had work queued for {{ if gt $delay 10.0 }}over 10 seconds{{ else }}about {{ printf "%.1g" $delay | humanizeDuration }}{{ end }}
              {{- else }} was delayed by {{ if eq $delayEvidence "work_delayed" }}at least {{ else }}about {{ end }}
                {{- if lt $delay 1.0 }}{{ printf "%.3f" $delay | humanizeDuration }}{{ else }}{{ printf "%.1fs" $delay }}{{ end }}
                {{- if eq $delayEvidence "sensitive_rare_requests" }} in its rare requests{{ else }} in the {{ if eq $delayEvidence "work_delayed" }}most affected{{ else }}slowest{{ end }} 1% of its requests
                  {{- if gt $queued $delay }} (work queued for {{ if gt $queued 10.0 }}over 10 seconds{{ else }}about {{ printf "%.1g" $queued | humanizeDuration }}{{ end }}, including background work){{ end }}
                {{- end }}
              {{- end }}
              {{- if or $dropped $restarted }}, and{{ end }}
            {{- end }}
            {{- if $dropped }} lost up to {{ if lt $dropped 1.5 }}1 incoming datagram{{ else }}{{ printf "%.0f" $dropped }} incoming datagrams{{ end }} per second
              {{- if $restarted }}, and{{ end }}
            {{- end }}
            {{- if $restarted }} was restarted after a failed probe{{ end }}
            {{- if not $isHarmed }} was throttled{{ with $throttled }} in {{ . | printf "%.2g" | humanizePercentage }} of CPU periods during the last 1h{{ end }}{{ end -}}
            .{{ if and $delay $maxDelay (ne $delayEvidence "sensitive_saturated") }} The threshold is {{ $maxDelay | humanizeDuration }}
              {{- if eq $delayEvidence "work_delayed" }}, or less for a lower bound{{ end }}.
            {{- end }} The cause was {{ if $isHarmed }}throttling by {{ end }}{{ if eq $limited $name }}its{{ else if $limited }}{{ $limited | reReplaceAll "^.*[/-]([0-9a-f]{12})[0-9a-f]{52}([.]scope)?$" "Container $1" | reReplaceAll "^.*/(.)" "$1" }}'s{{ else }}the pod's{{ end }} CPU limit
            {{- if $wasRaised }}, which has been raised from {{ $lowestLimit | printf "%.3f" | reReplaceAll "^0[.]0*|[.]" "" }}m to {{ $limit | printf "%.3f" | reReplaceAll "^0[.]0*|[.]" "" }}m
            {{- else }}{{ with or $limit $lowestLimit }} of {{ . | printf "%.3f" | reReplaceAll "^0[.]0*|[.]" "" }}m{{ end }}
            {{- end }}
            {{- $listed := "" }}
            {{- range $values }}
              {{- $isAffected := match "_delayed|^sensitive_|dropped|restarted|recommended|step" .Labels.evidence }}
              {{- if and $isAffected (not (eq .Labels.container "" $name $limited $listed)) }}
                {{- if $listed }} and{{ else }}, and throttling also affects{{ end }} container {{ .Labels.container }}
                {{- $listed = .Labels.container }}
              {{- end }}
            {{- end }}.
            {{- /* After a higher limit, the averages mix both limits. */}}
            {{- if and $hiddenThrottled (not $wasRaised) }} Metrics show {{ $hiddenReported | printf "%.2g" | humanizePercentage }} of the limit in use, but the kernel throttled {{ $hiddenThrottled | printf "%.2g" | humanizePercentage }} of the periods.
            {{- end }}
            {{- if gt $recommended $limit }} {{ if $isStep }}Try{{ else }}Set{{ end }} a CPU limit of about {{ $recommended | printf "%.3f" | reReplaceAll "^0[.]0*|[.]" "" }}m
              {{- if $isStep }}, and raise it again if the throttling continues{{ end }}.
            {{- else if and $isHarmed $wasRaised }} The alert ends 30m after the last harm.
            {{- end }}
            {{- if $dropped }} If bursts exceed the receive buffer, raise its size too (SO_RCVBUF).
            {{- end }} {{ end -}}
          {{ if (eq $.Labels.workload_kind "Cgroup") }}{{- if gt $recommended $limit }}
            {{- $cores := printf "%.2f" $recommended }}
            {{- $podman := `^/(?:libpod_parent/libpod-|(?:[A-Za-z0-9:_.@\\-]+[.]slice/)*(?:user@[0-9]+[.]service/(?:[A-Za-z0-9:_.@\\-]+[.]slice/)*)?(?:libpod-|[^/]+[.]service/libpod-payload-))([0-9a-f]{12})[0-9a-f]{52}(?:[.]scope)?$` }}
            {{- $unit := `^/(?:[A-Za-z0-9:_.@\\-]+[.]slice/)*([A-Za-z0-9:_.@][A-Za-z0-9:_.@-]*[.](?:service|slice|scope))$` }}
            {{- if $isDocker }}{{ printf "If Compose manages the container, also set cpus: %.2f in the Compose file." $recommended }} On {{ .Labels.namespace }}, run: docker update --cpus={{ $cores }} {{ reReplaceAll $docker "$1" $limited }}
            {{- else if match $podman $limited }}{{ printf "Recreate the container with --cpus=%.2[1]f, or set that limit in its Compose file or quadlet. Only with Podman 5.4 or newer, you can instead run `podman update --cpus=%.2[1]f %[2]s`." $recommended (reReplaceAll $podman "$1" $limited) }}
            {{- else if match $unit $limited }}On {{ .Labels.namespace }}, run: systemctl set-property {{ reReplaceAll $unit "$1" $limited }} CPUQuota={{ reReplaceAll "^0[.]0*|[.]" "" $cores }}%
            {{- end }}
          {{- else if and $isDocker $machineCPUs (ge $limit $machineCPUs) }}The limit already covers all CPUs of the machine, and Docker accepts no higher limit.
          {{- end }}{{ else }}{{ $target := printf "%s/%s -n %s" (toLower .Labels.workload_kind) .Labels.workload .Labels.namespace }}{{ if match "^[a-z0-9]+/[a-z0-9.-]+ -n [a-z0-9-]+$" $target }}For details, run: kubectl gossip show {{ $target }}{{ end }}{{ end }}
        evidence: '{{ range $i, $v := printf "max by (container, evidence) (max_over_time(workload:kernel_gossip_harm:max{evidence=~\"requests_delayed|work_delayed|sensitive_.+|datagrams_dropped|restarted\",cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m])
          or workload:kernel_gossip_cpu_limit_evidence:max{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q})"
          .Labels.cluster .Labels.namespace .Labels.workload .Labels.workload_kind
          | query | sortByLabel "evidence" | sortByLabel "container" }}{{ if $i }}
          {{ end }}{{ .Labels.container }}/{{ .Labels.evidence }}={{ .Value | printf
          "%.3f" }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCPULimitLow.md
        summary: '{{ if (eq $.Labels.workload_kind "Cgroup") }}{{ .Labels.workload
          | reReplaceAll "^.*[/-]([0-9a-f]{12})[0-9a-f]{52}([.]scope)?$" "Container
          $1" | reReplaceAll "^.*/(.)" "$1" }} on {{ .Labels.namespace }}{{ else }}{{
          .Labels.workload_kind }} {{ .Labels.namespace }}/{{ .Labels.workload }}{{
          end }} has a CPU limit that is too low.'
      expr: |
        group by (cluster, namespace, workload, workload_kind) (workload:kernel_gossip_cpu_limit_to_raise_cores:max)
          * on (cluster, namespace, workload, workload_kind) group_left (team)
        group by (cluster, namespace, workload, workload_kind, team) (
          topk by (cluster, namespace, workload, workload_kind) (1, timestamp(workload:kernel_gossip_team:info))
            or on (cluster, namespace, workload, workload_kind)
          group by (cluster, namespace, workload, workload_kind) (workload:kernel_gossip_cpu_limit_to_raise_cores:max)
        )
          unless on (cluster, namespace, workload, workload_kind)
        ALERTS{alertname="KernelGossipCPULimitHarmful",alertstate="firing"}
      for: 1h
      labels:
        severity: info
    - alert: KernelGossipWaitingForCPU
      annotations:
        dashboard_url: /d/kernel-gossip-workload?var-cluster={{ .Labels.cluster |
          urlquery }}&var-namespace={{ .Labels.namespace | urlquery }}&var-workload_kind={{
          .Labels.workload_kind | urlquery }}&var-workload={{ .Labels.workload | urlquery
          }}&viewPanel=16
        description: '{{ range printf "max by (container, evidence) (max_over_time(workload:kernel_gossip_harm:max{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]))"
          .Labels.cluster .Labels.namespace .Labels.workload .Labels.workload_kind
          | query | sortByLabel "evidence" | sortByLabel "container" }} {{- if eq
          .Labels.evidence "starved" }}{{ if (eq $.Labels.workload_kind "Cgroup")
          }}{{ .Labels.container | reReplaceAll "^.*[/-]([0-9a-f]{12})[0-9a-f]{52}([.]scope)?$"
          "Container $1" | reReplaceAll "^.*/(.)" "$1" }}{{ else }}{{ with .Labels.container
          }}Container {{ . }}{{ else }}The pod{{ end }}{{ end }} waited for a CPU
          for up to {{ .Value | printf "%.2g" | humanizePercentage }} of the time
          in which it had work. {{ end }} {{- end -}} The main cause was competition
          for the {{ if (eq $.Labels.workload_kind "Cgroup") }}machine{{ else }}node{{
          end }}''s CPUs, not a CPU limit. {{ if (eq $.Labels.workload_kind "Cgroup")
          }}If other services use those CPUs, limit them or raise this service''s
          CPU weight. {{- else }}If other pods use those CPUs, raise the CPU request
          or move the pod.{{ end }} {{ $target := printf "%s/%s -n %s" (toLower .Labels.workload_kind)
          .Labels.workload .Labels.namespace }}{{ if match "^[a-z0-9]+/[a-z0-9.-]+
          -n [a-z0-9-]+$" $target }}For details, run: kubectl gossip show {{ $target
          }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipWaitingForCPU.md
        summary: '{{ if (eq $.Labels.workload_kind "Cgroup") }}{{ .Labels.workload
          | reReplaceAll "^.*[/-]([0-9a-f]{12})[0-9a-f]{52}([.]scope)?$" "Container
          $1" | reReplaceAll "^.*/(.)" "$1" }} on {{ .Labels.namespace }}{{ else }}{{
          .Labels.workload_kind }} {{ .Labels.namespace }}/{{ .Labels.workload }}{{
          end }} waited for a CPU.'
      expr: |
        group by (cluster, namespace, workload, workload_kind) (
          sum without (evidence, team) (
            # If a pause in the harm has ended the alert, only the minutes after that pause count.
            count_over_time(container:kernel_gossip_harm:max{evidence="starved"}[30m])
              and count_over_time(last_over_time(container:kernel_gossip_harm:max{evidence="starved"}[30m])[30m:1m]) < 30
              and on (cluster, namespace, workload, workload_kind) last_over_time(ALERTS{alertname="KernelGossipWaitingForCPU",alertstate="firing"}[30m])
              or
            0 * last_over_time(container:kernel_gossip_harm:max{evidence="starved"}[30m]) + count_over_time(container:kernel_gossip_harm:max{evidence="starved"}[1h])) >= 15 # minutes to begin
            or
          sum without (evidence, team) (count_over_time(container:kernel_gossip_harm:max{evidence="starved"}[1h]) and last_over_time(container:kernel_gossip_harm:max{evidence="starved"}[30m])) >= 5 # minutes to continue
            and on (cluster, namespace, workload, workload_kind)
          ALERTS{alertname="KernelGossipWaitingForCPU",alertstate="firing"}
        )
          * on (cluster, namespace, workload, workload_kind) group_left (team)
        group by (cluster, namespace, workload, workload_kind, team) (
          topk by (cluster, namespace, workload, workload_kind) (1, timestamp(workload:kernel_gossip_team:info))
            or on (cluster, namespace, workload, workload_kind)
          group by (cluster, namespace, workload, workload_kind) (last_over_time(container:kernel_gossip_harm:max{evidence=~"starved"}[30m]))
        )
      labels:
        severity: warning
    - alert: KernelGossipDroppingConnections
      annotations:
        dashboard_url: /d/kernel-gossip-workload?var-cluster={{ .Labels.cluster |
          urlquery }}&var-namespace={{ .Labels.namespace | urlquery }}&var-workload_kind={{
          .Labels.workload_kind | urlquery }}&var-workload={{ .Labels.workload | urlquery
          }}&viewPanel=17
        description: '{{ range printf "max by (container, evidence) (max_over_time(workload:kernel_gossip_harm:max{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]))"
          .Labels.cluster .Labels.namespace .Labels.workload .Labels.workload_kind
          | query | sortByLabel "evidence" | sortByLabel "container" }} {{- if eq
          .Labels.evidence "accept_queue_full" }}{{ if (eq $.Labels.workload_kind
          "Cgroup") }}{{ .Labels.container | reReplaceAll "^.*[/-]([0-9a-f]{12})[0-9a-f]{52}([.]scope)?$"
          "Container $1" | reReplaceAll "^.*/(.)" "$1" }}{{ else }}{{ with .Labels.container
          }}Container {{ . }}{{ else }}The pod{{ end }}{{ end }} dropped up to {{
          .Value | printf "%.2g" | humanizePercentage }} of its incoming connections.
          {{ end }} {{- end -}} Connections arrived faster than the server accepted
          them. Unless the workload is short of CPU or memory, raise its listen backlog{{
          if (eq $.Labels.workload_kind "Cgroup") }}{{ else }} or add replicas{{ end
          }}. {{ $target := printf "%s/%s -n %s" (toLower .Labels.workload_kind) .Labels.workload
          .Labels.namespace }}{{ if match "^[a-z0-9]+/[a-z0-9.-]+ -n [a-z0-9-]+$"
          $target }}For details, run: kubectl gossip show {{ $target }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipDroppingConnections.md
        summary: '{{ if (eq $.Labels.workload_kind "Cgroup") }}{{ .Labels.workload
          | reReplaceAll "^.*[/-]([0-9a-f]{12})[0-9a-f]{52}([.]scope)?$" "Container
          $1" | reReplaceAll "^.*/(.)" "$1" }} on {{ .Labels.namespace }}{{ else }}{{
          .Labels.workload_kind }} {{ .Labels.namespace }}/{{ .Labels.workload }}{{
          end }} dropped connections because its accept queue was full.'
      expr: |
        group by (cluster, namespace, workload, workload_kind) (
          sum without (evidence, team) (
            # If a pause in the harm has ended the alert, only the minutes after that pause count.
            count_over_time(container:kernel_gossip_harm:max{evidence="accept_queue_full"}[30m])
              and count_over_time(last_over_time(container:kernel_gossip_harm:max{evidence="accept_queue_full"}[30m])[30m:1m]) < 30
              and on (cluster, namespace, workload, workload_kind) last_over_time(ALERTS{alertname="KernelGossipDroppingConnections",alertstate="firing"}[30m])
              or
            0 * last_over_time(container:kernel_gossip_harm:max{evidence="accept_queue_full"}[30m]) + count_over_time(container:kernel_gossip_harm:max{evidence="accept_queue_full"}[1h])) >= 10 # minutes to begin
            or
          sum without (evidence, team) (count_over_time(container:kernel_gossip_harm:max{evidence="accept_queue_full"}[1h]) and last_over_time(container:kernel_gossip_harm:max{evidence="accept_queue_full"}[30m])) >= 5 # minutes to continue
            and on (cluster, namespace, workload, workload_kind)
          ALERTS{alertname="KernelGossipDroppingConnections",alertstate="firing"}
        )
          * on (cluster, namespace, workload, workload_kind) group_left (team)
        group by (cluster, namespace, workload, workload_kind, team) (
          topk by (cluster, namespace, workload, workload_kind) (1, timestamp(workload:kernel_gossip_team:info))
            or on (cluster, namespace, workload, workload_kind)
          group by (cluster, namespace, workload, workload_kind) (last_over_time(container:kernel_gossip_harm:max{evidence=~"accept_queue_full"}[30m]))
        )
      labels:
        severity: warning
    - alert: KernelGossipShortOfMemory
      annotations:
        dashboard_url: /d/kernel-gossip-workload?var-cluster={{ .Labels.cluster |
          urlquery }}&var-namespace={{ .Labels.namespace | urlquery }}&var-workload_kind={{
          .Labels.workload_kind | urlquery }}&var-workload={{ .Labels.workload | urlquery
          }}&viewPanel=18
        description: '{{ $stalled := "-" }} {{- range printf "max by (container, evidence)
          (max_over_time(workload:kernel_gossip_harm:max{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]))"
          .Labels.cluster .Labels.namespace .Labels.workload .Labels.workload_kind
          | query | sortByLabel "evidence" | sortByLabel "container" }} {{- if eq
          .Labels.evidence "memory_stalled" }}{{ $stalled = .Labels.container }}{{
          if (eq $.Labels.workload_kind "Cgroup") }}{{ .Labels.container | reReplaceAll
          "^.*[/-]([0-9a-f]{12})[0-9a-f]{52}([.]scope)?$" "Container $1" | reReplaceAll
          "^.*/(.)" "$1" }}{{ else }}{{ with .Labels.container }}Container {{ . }}{{
          else }}The pod{{ end }}{{ end }} waited for memory for up to {{ .Value |
          printf "%.2g" | humanizePercentage }} of the time. {{ end }} {{- if eq .Labels.evidence
          "oom_killed" }}{{ if eq .Labels.container $stalled }}It also{{ else }}{{
          if (eq $.Labels.workload_kind "Cgroup") }}{{ .Labels.container | reReplaceAll
          "^.*[/-]([0-9a-f]{12})[0-9a-f]{52}([.]scope)?$" "Container $1" | reReplaceAll
          "^.*/(.)" "$1" }}{{ else }}{{ with .Labels.container }}Container {{ . }}{{
          else }}The pod{{ end }}{{ end }}{{ end }} had a process killed by the OOM
          killer. {{ end }} {{- end -}} If the usage reached a memory limit, raise
          that limit or look for a leak. {{ $target := printf "%s/%s -n %s" (toLower
          .Labels.workload_kind) .Labels.workload .Labels.namespace }}{{ if match
          "^[a-z0-9]+/[a-z0-9.-]+ -n [a-z0-9-]+$" $target }}For details, run: kubectl
          gossip show {{ $target }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipShortOfMemory.md
        summary: '{{ if (eq $.Labels.workload_kind "Cgroup") }}{{ .Labels.workload
          | reReplaceAll "^.*[/-]([0-9a-f]{12})[0-9a-f]{52}([.]scope)?$" "Container
          $1" | reReplaceAll "^.*/(.)" "$1" }} on {{ .Labels.namespace }}{{ else }}{{
          .Labels.workload_kind }} {{ .Labels.namespace }}/{{ .Labels.workload }}{{
          end }} was stalled on memory or had an OOM kill.'
      expr: |
        group by (cluster, namespace, workload, workload_kind) (
          sum without (evidence, team) (
            # If a pause in the harm has ended the alert, only the minutes after that pause count.
            count_over_time(container:kernel_gossip_harm:max{evidence="memory_stalled"}[30m])
              and count_over_time(last_over_time(container:kernel_gossip_harm:max{evidence="memory_stalled"}[30m])[30m:1m]) < 30
              and on (cluster, namespace, workload, workload_kind) last_over_time(ALERTS{alertname="KernelGossipShortOfMemory",alertstate="firing"}[30m])
              or
            0 * last_over_time(container:kernel_gossip_harm:max{evidence="memory_stalled"}[30m]) + count_over_time(container:kernel_gossip_harm:max{evidence="memory_stalled"}[1h])) >= 5 # minutes to begin
            or
          sum without (evidence, team) (count_over_time(container:kernel_gossip_harm:max{evidence="memory_stalled"}[1h]) and last_over_time(container:kernel_gossip_harm:max{evidence="memory_stalled"}[30m])) >= 5 # minutes to continue
            and on (cluster, namespace, workload, workload_kind)
          ALERTS{alertname="KernelGossipShortOfMemory",alertstate="firing"}
            or
          last_over_time(container:kernel_gossip_harm:max{evidence="oom_killed"}[22m])
        )
          * on (cluster, namespace, workload, workload_kind) group_left (team)
        group by (cluster, namespace, workload, workload_kind, team) (
          topk by (cluster, namespace, workload, workload_kind) (1, timestamp(workload:kernel_gossip_team:info))
            or on (cluster, namespace, workload, workload_kind)
          group by (cluster, namespace, workload, workload_kind) (last_over_time(container:kernel_gossip_harm:max{evidence=~"memory_stalled|oom_killed"}[30m]))
        )
      labels:
        severity: warning
    - alert: KernelGossipHostTampering
      annotations:
        dashboard_url: /d/kernel-gossip-workload?var-cluster={{ .Labels.cluster |
          urlquery }}&var-namespace={{ .Labels.namespace | urlquery }}&var-workload_kind={{
          .Labels.workload_kind | urlquery }}&var-workload={{ .Labels.workload | urlquery
          }}&viewPanel=19
        description: '{{ range printf "max by (container, evidence) (max_over_time(workload:kernel_gossip_harm:max{cluster=%[1]q,namespace=%[2]q,workload=%[3]q,workload_kind=%[4]q}[30m]))"
          .Labels.cluster .Labels.namespace .Labels.workload .Labels.workload_kind
          | query | sortByLabel "evidence" | sortByLabel "container" }} {{- if eq
          .Labels.evidence "host_tampering" }}{{ if (eq $.Labels.workload_kind "Cgroup")
          }}{{ .Labels.container | reReplaceAll "^.*[/-]([0-9a-f]{12})[0-9a-f]{52}([.]scope)?$"
          "Container $1" | reReplaceAll "^.*/(.)" "$1" }}{{ else }}{{ with .Labels.container
          }}Container {{ . }}{{ else }}The pod{{ end }}{{ end }} tried to load a kernel
          module, or to write release_agent or core_pattern. {{ end }} {{- end -}}
          Such an action can take over the {{ if (eq $.Labels.workload_kind "Cgroup")
          }}machine{{ else }}node{{ end }}. If it is unexpected, isolate the {{ if
          (eq $.Labels.workload_kind "Cgroup") }}machine{{ else }}pod{{ end }} and
          follow the runbook. {{ $target := printf "%s/%s -n %s" (toLower .Labels.workload_kind)
          .Labels.workload .Labels.namespace }}{{ if match "^[a-z0-9]+/[a-z0-9.-]+
          -n [a-z0-9-]+$" $target }}For details, run: kubectl gossip show {{ $target
          }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipHostTampering.md
        summary: '{{ if (eq $.Labels.workload_kind "Cgroup") }}{{ .Labels.workload
          | reReplaceAll "^.*[/-]([0-9a-f]{12})[0-9a-f]{52}([.]scope)?$" "Container
          $1" | reReplaceAll "^.*/(.)" "$1" }} on {{ .Labels.namespace }}{{ else }}{{
          .Labels.workload_kind }} {{ .Labels.namespace }}/{{ .Labels.workload }}{{
          end }} tried to load a kernel module or to register a helper program on
          the host.'
      expr: |
        group by (cluster, namespace, workload, workload_kind) (container:kernel_gossip_harm:max{evidence="host_tampering"})
          * on (cluster, namespace, workload, workload_kind) group_left (team)
        group by (cluster, namespace, workload, workload_kind, team) (
          topk by (cluster, namespace, workload, workload_kind) (1, timestamp(workload:kernel_gossip_team:info))
            or on (cluster, namespace, workload, workload_kind)
          group by (cluster, namespace, workload, workload_kind) (container:kernel_gossip_harm:max{evidence="host_tampering"})
        )
      for: 1m
      labels:
        severity: warning
  - interval: 1m
    name: kernel-gossip-hidden
    rules:
    - alert: KernelGossipMetricsLie
      annotations:
        dashboard_url: /d/kernel-gossip-container?var-cluster={{ .Labels.cluster |
          urlquery }}&var-instance={{ .Labels.instance | urlquery }}&var-namespace={{
          .Labels.namespace | urlquery }}&var-pod={{ .Labels.pod | urlquery }}&var-container={{
          .Labels.container | urlquery }}&viewPanel=8
        description: The reported CPU usage is below 60% of the limit, but the {{
          if .Labels.container }}container{{ else }}pod{{ end }} was throttled in
          {{ $value | humanizePercentage }} of the periods in which it ran. The {{
          if .Labels.container }}container{{ else }}pod{{ end }} works in bursts that
          are shorter than the window over which usage is averaged. {{- with printf
          "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }} The recommended CPU limit is {{ . | first | value | printf "%.3f"
          | reReplaceAll "^0[.]0*|[.]" "" }}m.{{ end }}
        limit_cores: '{{ with printf "container:kernel_gossip_cpu_limit_cores:max{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        period_seconds: "300"
        recommended_limit_cores: '{{ with printf "max(kernel_gossip_cpu_recommended_limit_cores{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q})"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.3f" }}{{ end }}'
        reported_cores: '{{ with printf "container:kernel_gossip_cpu_reported_cores:avg5m{cluster=%q,namespace=%q,pod=%q,container=%q,instance=%q}"
          .Labels.cluster .Labels.namespace .Labels.pod .Labels.container .Labels.instance
          | query }}{{ . | first | value | printf "%.4f" }}{{ end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipMetricsLie.md
        signal_type: cpu_throttle
        summary: '{{ if .Labels.pod }}{{ .Labels.namespace }}/{{ .Labels.pod }} ({{
          with .Labels.container }}container {{ . }}{{ else }}pod level{{ end }}){{
          else }}{{ .Labels.container }} on {{ .Labels.instance }}{{ end }} is throttled
          in {{ $value | humanizePercentage }} of CPU periods despite low CPU usage.'
        throttle_percentage: '{{ $value | humanizePercentage | reReplaceAll "%" ""
          }}'
      expr: |
        container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m
          * on (cluster, namespace, workload, workload_kind) group_left (team)
        group by (cluster, namespace, workload, workload_kind, team) (
          topk by (cluster, namespace, workload, workload_kind) (1, timestamp(workload:kernel_gossip_team:info))
            or on (cluster, namespace, workload, workload_kind)
          group by (cluster, namespace, workload, workload_kind) (container:kernel_gossip_cpu_hidden_throttling:ratio_rate5m)
        )
      for: 10m
      labels:
        severity: info
  - interval: 3m
    name: kernel-gossip-limit
    rules:
    - expr: |
        group by (cluster, namespace, workload, workload_kind, container) (topk by (cluster, namespace, workload, workload_kind) (1,
          (
            group by (cluster, namespace, workload, workload_kind, container) (last_over_time(workload:kernel_gossip_harm:max{workload_kind="Cgroup",evidence=~"requests_delayed|work_delayed|sensitive_.+|datagrams_dropped|restarted"}[30m]))
              or
            label_replace(group by (cluster, namespace, workload, workload_kind, container) (last_over_time(workload:kernel_gossip_harm:max{workload_kind="Cgroup",evidence=~"requests_delayed|work_delayed|sensitive_.+|datagrams_dropped|restarted"}[30m])), "container", "$1", "workload", "(.+)(?:/[^/]+){1}")
              or
            label_replace(group by (cluster, namespace, workload, workload_kind, container) (last_over_time(workload:kernel_gossip_harm:max{workload_kind="Cgroup",evidence=~"requests_delayed|work_delayed|sensitive_.+|datagrams_dropped|restarted"}[30m])), "container", "$1", "workload", "(.+)(?:/[^/]+){2}")
              or
            label_replace(group by (cluster, namespace, workload, workload_kind, container) (last_over_time(workload:kernel_gossip_harm:max{workload_kind="Cgroup",evidence=~"requests_delayed|work_delayed|sensitive_.+|datagrams_dropped|restarted"}[30m])), "container", "$1", "workload", "(.+)(?:/[^/]+){3}")
              or
            label_replace(group by (cluster, namespace, workload, workload_kind, container) (last_over_time(workload:kernel_gossip_harm:max{workload_kind="Cgroup",evidence=~"requests_delayed|work_delayed|sensitive_.+|datagrams_dropped|restarted"}[30m])), "container", "$1", "workload", "(.+)(?:/[^/]+){4}")
          )
            * on (cluster, namespace, container) group_left ()
          max by (cluster, namespace, container) (workload:kernel_gossip_cpu_throttled_periods:ratio_rate1h{workload_kind="Cgroup"} > 0)
        ))
          unless on (cluster, namespace, workload, workload_kind, container)
        group by (cluster, namespace, workload, workload_kind, container) (last_over_time(workload:kernel_gossip_harm:max{workload_kind="Cgroup",evidence=~"requests_delayed|work_delayed|sensitive_.+|datagrams_dropped|restarted"}[30m]))
      record: workload:kernel_gossip_cpu_limiting_parent:info
    - expr: |
        (max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limit_enough_cores:max7d) > 1.1 * max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limit_cores:recent) + 0.000001
          and
        (
          max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limit_enough_by_phase_cores:max7d{phase="running"}) > 1.1 * max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limit_cores:recent) + 0.000001
            and
          max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limit_costly_cores:max7d) >= max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limit_cores:recent)
            or
          max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limit_costly_cores:max7d{run="short"}) >= max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limit_cores:recent)
        )
          or
        (
          max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limit_enough_cores:max7d) > 1.1 * max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limit_cores:recent) + 0.000001
            or
          max by (cluster, namespace, workload, workload_kind, container) (
            (kernel_gossip_cpu_recommended_limit_cores{exported_container="",exported_pod=""} > 1.1 * kernel_gossip_cpu_limit_cores{exported_container="",exported_pod=""} + 0.000001)
              * on (cluster, namespace, pod, container) group_left (workload, workload_kind)
            topk by (cluster, namespace, pod, container) (1, kernel_gossip_container_info{workload_kind=~"Pod|StaticPod",exported_container="",exported_pod=""})
          )
        )
          and on (cluster, namespace, workload, workload_kind)
        (last_over_time(workload:kernel_gossip_harm:max{evidence=~"requests_delayed|work_delayed|sensitive_.+|datagrams_dropped|restarted"}[30m]) or label_replace(workload:kernel_gossip_cpu_limiting_parent:info, "workload", "$1", "container", "(.+)")))
          * on (cluster, namespace, workload, workload_kind) group_left (team)
        group by (cluster, namespace, workload, workload_kind, team) (
          topk by (cluster, namespace, workload, workload_kind) (1, timestamp(workload:kernel_gossip_team:info))
            or on (cluster, namespace, workload, workload_kind)
          group by (cluster, namespace, workload, workload_kind) (workload:kernel_gossip_cpu_limit_enough_cores:max7d or kernel_gossip_container_info{workload_kind=~"Pod|StaticPod",exported_container="",exported_pod=""})
        )
      record: workload:kernel_gossip_cpu_limit_to_raise_cores:max
    - expr: |
        max by (cluster, namespace, workload, workload_kind, container, evidence) (
          label_replace(
            workload:kernel_gossip_cpu_limit_to_raise_cores:max
              and on (cluster, namespace, workload, workload_kind, container)
            max by (cluster, namespace, workload, workload_kind, container) (
              workload:kernel_gossip_cpu_limit_untold_periods:ratio_rate10m > 0.25
                or
              workload:kernel_gossip_cpu_limit_enough_by_phase_cores:max7d{step="true"} >= on (cluster, namespace, workload, workload_kind, container) group_left () max by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limit_to_raise_cores:max)
            )
          , "evidence", "step", "", "")
            or on (cluster, namespace, workload, workload_kind, container)
          label_replace(workload:kernel_gossip_cpu_limit_to_raise_cores:max, "evidence", "recommended", "", "")
            or
          round(
            label_replace(workload:kernel_gossip_cpu_throttled_periods:ratio_rate1h, "evidence", "throttled", "", "")
              or
            label_replace(avg by (cluster, namespace, workload, workload_kind, container) (
              avg_over_time(container:kernel_gossip_cpu_reported:ratio_limit_avg5m[1h])
                * on (cluster, namespace, pod, container) group_left (workload, workload_kind)
              topk by (cluster, namespace, pod, container) (1, kernel_gossip_container_info{exported_container="",exported_pod=""} or last_over_time(kernel_gossip_container_info{workload_kind=~"CronJob|Job",exported_container="",exported_pod=""}[1h]))
            ), "evidence", "reported", "", "")
              or
            (
              label_replace(container:kernel_gossip_cpu_limit_cores:max, "evidence", "limit", "", "")
                or
              label_replace(container:kernel_gossip_cpu_reported_cores:avg5m, "evidence", "reported_cores", "", "")
                or
              label_replace(container:kernel_gossip_cpu_throttled_periods:ratio_rate5m, "evidence", "throttled_5m", "", "")
            )
              * on (cluster, namespace, pod, container) group_left (workload, workload_kind)
            topk by (cluster, namespace, pod, container) (1, kernel_gossip_container_info{workload_kind=~"Pod|StaticPod|Cgroup",exported_container="",exported_pod=""})
          , 0.001)
            and on (cluster, namespace, workload, workload_kind, container)
          workload:kernel_gossip_cpu_limit_to_raise_cores:max
            or
          label_replace(round(
            workload:kernel_gossip_cpu_throttle_queue_seconds:max > 0.05
              > on (cluster, namespace, workload, workload_kind, container)
            min by (cluster, namespace, workload, workload_kind, container) (
              2 * max_over_time(workload:kernel_gossip_harm:max{evidence="requests_delayed"}[30m])
                or
              max_over_time(workload:kernel_gossip_harm:max{evidence="work_delayed"}[30m])
            )
          , 0.01), "evidence", "queued", "", "")
            or
          label_replace(last_over_time(workload:kernel_gossip_max_delay_exceeded_seconds:min[30m]), "evidence", "max_delay", "", "")
            or
          label_replace(max by (cluster, namespace, workload, workload_kind, container) (
            last_over_time(kernel_gossip_container_info{workload_kind="Cgroup",workload=~`^/(?:docker/|(?:[A-Za-z0-9:_.@\\-]+[.]slice/)*(?:user@[0-9]+[.]service/(?:[A-Za-z0-9:_.@\\-]+[.]slice/)*)?docker-)([0-9a-f]{12})[0-9a-f]{52}(?:[.]scope)?$`}[10m])
              * on (cluster, instance) group_left ()
            max by (cluster, instance) (last_over_time(kernel_gossip_node_cpus[10m]))
          ), "evidence", "machine_cpus", "", "")
        )
      record: workload:kernel_gossip_cpu_limit_evidence:max
    - expr: |
        group by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limiting_parent:info)
          * on (cluster, namespace, container) group_left ()
        max by (cluster, namespace, container) (
          workload:kernel_gossip_cpu_limit_evidence:max{workload_kind="Cgroup",evidence="recommended"} and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_cpu_limit_to_raise_cores:max{workload_kind="Cgroup"}
        )
      labels:
        evidence: recommended
      record: workload:kernel_gossip_cpu_limit_evidence:max
    - expr: |
        group by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limiting_parent:info)
          * on (cluster, namespace, container) group_left ()
        max by (cluster, namespace, container) (
          workload:kernel_gossip_cpu_limit_evidence:max{workload_kind="Cgroup",evidence="step"} and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_cpu_limit_to_raise_cores:max{workload_kind="Cgroup"}
        )
      labels:
        evidence: step
      record: workload:kernel_gossip_cpu_limit_evidence:max
    - expr: |
        group by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limiting_parent:info)
          * on (cluster, namespace, container) group_left ()
        max by (cluster, namespace, container) (
          workload:kernel_gossip_cpu_limit_evidence:max{workload_kind="Cgroup",evidence="limit"} and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_cpu_limit_to_raise_cores:max{workload_kind="Cgroup"}
        )
      labels:
        evidence: limit
      record: workload:kernel_gossip_cpu_limit_evidence:max
    - expr: |
        group by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limiting_parent:info)
          * on (cluster, namespace, container) group_left ()
        max by (cluster, namespace, container) (
          workload:kernel_gossip_cpu_limit_evidence:max{workload_kind="Cgroup",evidence="reported_cores"} and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_cpu_limit_to_raise_cores:max{workload_kind="Cgroup"}
        )
      labels:
        evidence: reported_cores
      record: workload:kernel_gossip_cpu_limit_evidence:max
    - expr: |
        group by (cluster, namespace, workload, workload_kind, container) (workload:kernel_gossip_cpu_limiting_parent:info)
          * on (cluster, namespace, container) group_left ()
        max by (cluster, namespace, container) (
          workload:kernel_gossip_cpu_limit_evidence:max{workload_kind="Cgroup",evidence="throttled_5m"} and on (cluster, namespace, workload, workload_kind, container) workload:kernel_gossip_cpu_limit_to_raise_cores:max{workload_kind="Cgroup"}
        )
      labels:
        evidence: throttled_5m
      record: workload:kernel_gossip_cpu_limit_evidence:max
  - interval: 1m
    name: kernel-gossip-health
    rules:
    - alert: KernelGossipExporterAbsent
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&viewPanel=1
        description: This Prometheus has had no sample of any kernel-gossip exporter
          for 10m. The other alerts can't fire until this is fixed. Check that the
          exporters run, and that Prometheus lists them as targets.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipExporterAbsent.md
        summary: No kernel-gossip exporter is scraped.
      expr: absent(kernel_gossip_exporter_build_info)
      for: 10m
      labels:
        severity: warning
    - alert: KernelGossipDelaysNotMeasured
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&viewPanel=11
        description: The eBPF probes that measure delays run on no node, so alerts
          about delayed requests can't fire. `kernel-gossip-exporter doctor` shows
          the reason.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipDelaysNotMeasured.md
        summary: No kernel-gossip exporter can measure delays.
      expr: |
        (
          max by (cluster) (kernel_gossip_exporter_probe_attached{probe="requests"})
            or
          max by (cluster) (kernel_gossip_exporter_probe_attached{probe=~"demand|runqueue"})
        ) == 0
      for: 15m
      labels:
        severity: warning
    - alert: KernelGossipContainersNotMeasured
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&var-instance={{ .Labels.instance | urlquery }}&viewPanel=17
        description: A BPF map on {{ .Labels.instance }} is full, so the delays of
          some containers are not measured, and no alert can report them. The runbook
          shows which flag enlarges the map.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipContainersNotMeasured.md
        summary: The kernel-gossip exporter at {{ .Labels.instance }} does not measure
          all containers.
      expr: group by (cluster, instance) (rate(kernel_gossip_exporter_events_lost_total{reason="map_full"}[5m])
        > 0)
      for: 15m
      labels:
        severity: warning
    - alert: KernelGossipCgroupsHidden
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&var-instance={{ .Labels.instance | urlquery }}&viewPanel=18
        description: No other container or service on {{ .Labels.instance }} is measured.
          Mount the host's /sys/fs/cgroup into the exporter's container. In Docker,
          add --volume=/sys/fs/cgroup:/sys/fs/cgroup:ro.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipCgroupsHidden.md
        summary: The kernel-gossip exporter at {{ .Labels.instance }} sees no cgroup
          but its own.
      expr: max by (cluster, instance) (kernel_gossip_exporter_cgroups_hidden)
      for: 5m
      labels:
        severity: warning
    - alert: KernelGossipLabelsOverwritten
      annotations:
        dashboard_url: /d/kernel-gossip-node?var-cluster={{ .Labels.cluster | urlquery
          }}&viewPanel=11
        description: 'Prometheus replaced the labels namespace, pod and container
          of {{ $value }} measured container(s) with the labels of the exporter''s
          pod. The rules ignore these series, so no alert fires for these containers.
          Set honor_labels: true for this job.'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipLabelsOverwritten.md
        summary: Job {{ .Labels.job }} scrapes the kernel-gossip exporters without
          honor_labels.
      expr: |
        count by (cluster, job) (
          kernel_gossip_cpu_usage_seconds_total{exported_pod!=""}
            or
          kernel_gossip_cpu_usage_seconds_total{exported_container!=""}
        )
      for: 15m
      labels:
        severity: warning
    - alert: KernelGossipDuplicateSeries
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&viewPanel=1
        description: 'Two scrape jobs or two replicas of Prometheus collect the same
          exporter, or two machines have the same name. Usage, gaps and request rates
          may be doubled. Keep one job, deduplicate the replicas, or rename one machine.
          {{- with printf "group by (job) (kernel_gossip_exporter_build_info{cluster=%q})"
          .Labels.cluster | query }} These jobs scrape exporters: {{- range $i, $v
          := sortByLabel "job" . }}{{ if $i }},{{ end }} {{ .Labels.job }}{{ end }}.{{
          end }}'
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipDuplicateSeries.md
        summary: The series of a kernel-gossip exporter are stored twice.
      expr: |
        group by (cluster) (
          count by (cluster, instance) (kernel_gossip_exporter_build_info) > 1
            and
          count by (cluster, instance) (kernel_gossip_exporter_build_info offset 10m) > 1
            or
          count by (cluster, namespace, pod, container, uid, container_id) (kernel_gossip_container_info{namespace!="",exported_container="",exported_pod=""}) > 1
            and
          count by (cluster, namespace, pod, container, uid, container_id) (kernel_gossip_container_info{namespace!="",exported_container="",exported_pod=""} offset 10m) > 1
        )
      for: 5m
      labels:
        severity: warning
    - alert: KernelGossipScrapeIntervalTooLong
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&viewPanel=1
        description: Each exporter was scraped at most {{ $value }} times in 15m.
          With a scrape interval above 60s, alerts about delayed requests and waiting
          for a CPU fire late or never. Shorten the scrape interval of this job.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipScrapeIntervalTooLong.md
        summary: Job {{ .Labels.job }} scrapes the kernel-gossip exporters too rarely.
      expr: |
        max by (cluster, job) (
          count_over_time(up[15m])
            and on (cluster, job, instance)
          last_over_time(kernel_gossip_exporter_build_info[15m])
        ) < 12
      for: 15m
      labels:
        severity: warning
    - alert: KernelGossipFindingsStale
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&viewPanel=34
        description: The operator is down, or has had no complete response from Prometheus
          for more than ten minutes. Findings may show old values, and new problems
          get no finding. Check that the operator runs, and read its log.
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipFindingsStale.md
        summary: The findings of kernel-gossip about workloads are not updated.
      expr: |
        time() - max by (cluster) (max_over_time(kernel_gossip_operator_prometheus_last_answer_timestamp_seconds[1d])) > 600
          unless on (cluster)
        (kernel_gossip_operator_build_info unless on (cluster) kernel_gossip_operator_prometheus_last_answer_timestamp_seconds)
      for: 15m
      labels:
        severity: warning
    - expr: |
        group by (cluster, instance) (
          up == 0
            and on (cluster, job, instance)
          last_over_time(kernel_gossip_exporter_build_info[1d])
            or
          up == 0
            and on (cluster, job)
          kernel_gossip_exporter_build_info
            unless on (cluster, job)
          (up == 1 unless on (cluster, job, instance) kernel_gossip_exporter_build_info)
        )
      labels:
        reason: ExporterDown
      record: instance:kernel_gossip_degraded:bool
    - expr: |
        group by (cluster, instance) (
          kernel_gossip_exporter_probe_attached == 0 unless kernel_gossip_exporter_probe_unsupported == 1
        )
      labels:
        reason: ProbeNotAttached
      record: instance:kernel_gossip_degraded:bool
    - expr: |
        group by (cluster, instance) (
          max_over_time(kernel_gossip_exporter_probe_paused[10m]) > 0
        )
      labels:
        reason: ProbePaused
      record: instance:kernel_gossip_degraded:bool
    - expr: |
        group by (cluster, instance) (
          kernel_gossip_exporter_collector_success == 0
        )
      labels:
        reason: CollectorFailing
      record: instance:kernel_gossip_degraded:bool
    - expr: |
        group by (cluster, instance) (
          kernel_gossip_exporter_map_entries / kernel_gossip_exporter_map_capacity > 0.9
        )
      labels:
        reason: MapFull
      record: instance:kernel_gossip_degraded:bool
    - expr: |
        group by (cluster, instance) (
          rate(kernel_gossip_exporter_events_lost_total{reason!="skipped"}[5m]) > 0
        )
      labels:
        reason: EventsLost
      record: instance:kernel_gossip_degraded:bool
    - expr: |
        group by (cluster, instance) (
          sum by (cluster, job, instance, result) (rate(kernel_gossip_exporter_reported_polls_total{result!~"success|unverified"}[10m])) > 0
            unless on (cluster, job, instance)
          sum by (cluster, job, instance) (rate(kernel_gossip_exporter_reported_polls_total{result="success"}[10m])) > 0
            and on (cluster, job, instance)
          kernel_gossip_exporter_build_info
        )
      labels:
        reason: ReportedUsageMissing
      record: instance:kernel_gossip_degraded:bool
    - expr: |
        group by (cluster, instance) (
          sum by (cluster, job, instance) (rate(kernel_gossip_whisper_events_dropped_total{reason!="shutdown"}[15m])) > 0
            or
          (
            sum by (cluster, job, instance) (rate(kernel_gossip_whisper_requests_total{outcome!="ok"}[15m])) > 0
              unless
            sum by (cluster, job, instance) (rate(kernel_gossip_whisper_requests_total{outcome="ok"}[15m])) > 0
          )
        )
      labels:
        reason: EventsNotAccepted
      record: instance:kernel_gossip_degraded:bool
    - alert: KernelGossipDegraded
      annotations:
        dashboard_url: /d/kernel-gossip-self?var-cluster={{ .Labels.cluster | urlquery
          }}&viewPanel=1
        description: The problem {{ .Labels.reason }} has lasted for 30m. Your services
          are not affected. See https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossip{{
          .Labels.reason }}.md
        runbook_url: https://github.com/kernel-gossip/kernel-gossip/blob/main/rules/runbooks/KernelGossipDegraded.md
        summary: 'Some measurements of kernel-gossip are missing: {{ .Labels.reason
          }}.'
      expr: count by (cluster, reason) (instance:kernel_gossip_degraded:bool and on
        (cluster, instance, reason) instance:kernel_gossip_degraded:bool offset 15m)
      for: 15m
      labels:
        severity: info
