# The recommended installation. Pass this file to Helm with -f.
# The defaults in values.yaml differ, so that an upgrade keeps its metrics and alerts.
exporter:
  # All findings and alerts. If the kernel has fentry or kprobes, this profile needs no hook on every system call.
  profile: production
monitoring:
  # Monitors, rules and dashboards. If you do not run the Prometheus Operator, set this to false.
  enabled: true
  alerts:
    # One alert for each problem of a workload.
    set: workload
