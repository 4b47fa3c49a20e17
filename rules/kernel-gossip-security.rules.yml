# Unusual actions of running containers. Events that --security.allow-file
# expects are counted, but raise no alert.
groups:
  - name: kernel-gossip-security
    interval: 1m
    rules:
      # The number of security events that are not allowed, by event.
      # A series begins with its first event, so a new series counts in full. After a gap in the scrapes, a series is
      # not new if it had the same value an hour ago, or if its exporter has run for longer than it has been scraped.
      # The factor after increase() is needed because VictoriaMetrics counts a first value from 0.
      - record: container:kernel_gossip_security_events:increase10m
        expr: |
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
