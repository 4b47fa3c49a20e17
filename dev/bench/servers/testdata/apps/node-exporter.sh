exec prometheus-node-exporter --no-collector.systemd --web.listen-address="$ADDRESS"
