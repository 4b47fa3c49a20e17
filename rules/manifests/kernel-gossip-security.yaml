# Generated from rules/kernel-gossip-security.rules.yml by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/part-of: kernel-gossip
  name: kernel-gossip-security
  namespace: kernel-gossip
spec:
  groups:
  - interval: 1m
    name: kernel-gossip-security
    rules:
    - expr: |
        sum by (cluster, namespace, pod, container, instance, event) (
          (
            last_over_time(kernel_gossip_security_events_total{allowed="false",exported_container="",exported_pod=""}[10m])
              unless
            kernel_gossip_security_events_total{allowed="false",exported_container="",exported_pod=""} offset 10m
              unless
            (last_over_time(kernel_gossip_security_events_total{allowed="false",exported_container="",exported_pod=""}[10m]) <= last_over_time(kernel_gossip_security_events_total{allowed="false",exported_container="",exported_pod=""}[1h] offset 10m)
              unless on (cluster, job, instance)
              # After the exporter's restart, a series is new if a complete scrape lacked it.
              (time() - process_start_time_seconds < 600
                or
              time() - process_start_time_seconds < 4200
                and on (cluster, job, instance) kernel_gossip_exporter_collector_success{collector="security"} offset 10m == 1))
              unless on (cluster, job, instance)
            (time() - process_start_time_seconds > 600
              unless on (cluster, job, instance) kernel_gossip_exporter_build_info offset 10m)
          )
            or
          increase(kernel_gossip_security_events_total{allowed="false",exported_container="",exported_pod=""}[10m])
            * (max_over_time(kernel_gossip_security_events_total{allowed="false",exported_container="",exported_pod=""}[10m]) > bool min_over_time(kernel_gossip_security_events_total{allowed="false",exported_container="",exported_pod=""}[10m]))
        )
      record: container:kernel_gossip_security_events:increase10m
