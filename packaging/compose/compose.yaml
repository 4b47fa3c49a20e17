# The exporter, and Prometheus with the rules, for one machine with Docker.
services:
  exporter:
    image: ghcr.io/kernel-gossip/kernel-gossip-exporter:v0.1.0
    build: {context: ../.., dockerfile: deploy/Dockerfile.exporter} # if the image can't be pulled
    # Requests to a published port do not come from 127.0.0.1, so the exporter would reject them. The port is published only to this machine.
    command: [--no-web.require-token]
    environment: {NODE_NAME: localhost} # the machine's name in alerts
    restart: unless-stopped
    # CAP_BPF loads programs and creates maps. CAP_PERFMON attaches the programs and lets them read kernel memory.
    # Docker 20 knows neither, and needs SYS_ADMIN instead.
    cap_drop: [ALL]
    cap_add: [BPF, PERFMON]
    security_opt: ["no-new-privileges:true"]
    read_only: true
    volumes:
      - /sys/fs/cgroup:/sys/fs/cgroup:ro # Without this volume, the exporter sees only its own cgroup.
    ports: ["127.0.0.1:9955:9955"]

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../../rules:/usr/share/kernel-gossip/rules:ro
      - metrics:/prometheus
    ports: ["127.0.0.1:9090:9090"]

volumes:
  metrics:
