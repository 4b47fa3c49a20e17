rule_files: [/usr/share/kernel-gossip/rules/*.rules.yml]
scrape_configs:
  - job_name: kernel-gossip-exporter
    scrape_interval: 15s
    honor_labels: true
    static_configs:
      - targets: ["exporter:9955"]
        labels: {instance: localhost} # the machine's name in alerts
    metric_relabel_configs: # Each container or service is a workload, and its machine is the namespace.
      - {source_labels: [container], regex: "(/.*)", target_label: workload}
      - {source_labels: [container], regex: "/.*", target_label: workload_kind, replacement: Cgroup}
      - {source_labels: [container, instance], regex: "/.*;(.+?)(:[0-9]+)?", target_label: namespace}
