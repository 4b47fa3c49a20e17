# The recommended installation. Pass this file to Helm with -f.
# The defaults in values.yaml differ, so that an upgrade keeps its metrics and alerts.
exporter:
  # All findings and alerts, without a hook on every system call.
  profile: production
monitoring:
  # Monitors, rules and dashboards. If you do not run the Prometheus Operator, set this to false.
  enabled: true
  alerts:
    # One alert for each problem of a workload.
    set: workload
