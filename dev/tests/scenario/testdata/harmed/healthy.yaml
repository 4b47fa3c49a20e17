# Nobody waits for these workloads, or their limits are sufficient. client.py has the loads.

- name: syslog
  containers:
    - args: [exec /node/usr/sbin/rsyslogd -n -iNONE -f /code/rsyslog.conf]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 10m, memory: 1Gi}}

- name: statsd
  containers:
    - args: [exec collectd -f -C /code/collectd.conf]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 10m, memory: 1Gi}}

- name: node-exporter
  containers:
    - args: ["exec prometheus-node-exporter --web.listen-address=:8080 --no-collector.systemd"]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 100m, memory: 1Gi}}
      readinessProbe: {httpGet: {port: 8080, path: /}}

- name: slow-exporter
  containers:
    - args: [exec python3 /code/app.py]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 100m, memory: 1Gi}}
      readinessProbe: {httpGet: {port: 8080, path: /healthz}}

- name: encoder
  containers:
    - args:
        - |
          while :; do
            x264 --quiet --threads 4 --input-res 320x240 --frames 40 -o /dev/null /dev/urandom 2>/dev/null
            sleep 10
          done
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 100m, memory: 1Gi}}

- name: jvm
  containers:
    - args: ["exec /usr/lib/jvm/default-java/bin/java -Xmx128m -XX:+UseParallelGC -XX:ParallelGCThreads=8 -Dsun.net.httpserver.nodelay=true -cp /shared Api"]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 1500m, memory: 1Gi}}
      readinessProbe: {httpGet: {port: 8080, path: /healthz}}

- name: memcached
  containers:
    - args: [exec memcached -u root -p 8080]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 200m, memory: 1Gi}}
      readinessProbe: {tcpSocket: {port: 8080}}

- name: idle-node
  containers:
    - args: [exec node /code/app.js http]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 100m, memory: 1Gi}}
      readinessProbe: {httpGet: {port: 8081, path: /healthz}}
