# Restarts of containers, as the operator counts them.
groups:
  - name: kernel-gossip-restart
    interval: 1m
    rules:
      # The number of container restarts in a namespace, by cause.
      # A series starts at its first restart, which increase() misses, so the whole value of a new series counts. After a
      # gap in the scrapes, a series is not new if it had the same value an hour ago, or if the operator has run for longer
      # than it has been scraped. The factor after increase() is needed because VictoriaMetrics counts a first value from 0.
      - record: namespace:kernel_gossip_container_restarts:increase10m
        expr: |
          sum by (cluster, namespace, cause) (
            (
              kernel_gossip_operator_container_restarts_total
                unless
              kernel_gossip_operator_container_restarts_total offset 10m
                unless
              (kernel_gossip_operator_container_restarts_total <= last_over_time(kernel_gossip_operator_container_restarts_total[1h] offset 10m)
                unless on (cluster, job, instance) time() - process_start_time_seconds < 4200)
                unless on (cluster, job, instance)
              (time() - process_start_time_seconds > 600
                unless on (cluster, job, instance) process_start_time_seconds offset 10m)
            )
              or
            increase(kernel_gossip_operator_container_restarts_total[10m])
              * (max_over_time(kernel_gossip_operator_container_restarts_total[10m]) > bool min_over_time(kernel_gossip_operator_container_restarts_total[10m]))
          )
