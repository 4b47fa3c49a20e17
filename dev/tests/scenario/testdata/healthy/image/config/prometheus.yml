global:
  scrape_interval: 15s
scrape_configs:
  - job_name: servers
    static_configs:
      - targets: ["localhost:9090", "etcd:2379", "idle-mesh:15020"]
