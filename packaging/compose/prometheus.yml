rule_files:
  - /usr/share/kernel-gossip/rules/*.rules.yml
scrape_configs:
  - job_name: kernel-gossip-exporter
    scrape_interval: 15s
    static_configs:
      - targets: ["exporter:9955"]
        labels: {instance: localhost}
