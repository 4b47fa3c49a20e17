# Harmed workloads on which nothing was tuned. client.py has the loads.

# This pod is Guaranteed.
- name: postgres
  harmedBy: limit
  kind: StatefulSet
  containers:
    - args:
        - |
          cp -r /shared/pg /tmp/pg
          chmod 700 /tmp/pg
          exec /usr/lib/postgresql/*/bin/postgres -D /tmp/pg -p 8080 -k /tmp -c 'listen_addresses=*' -c fsync=off -c jit=off \
            -c shared_buffers=32MB -c autovacuum_naptime=20
      resources: {requests: {cpu: 150m, memory: 768Mi}, limits: {cpu: 150m, memory: 768Mi}}
      readinessProbe: {tcpSocket: {port: 8080}}
      securityContext: {runAsUser: 65534}

- name: login
  harmedBy: limit
  containers:
    - args: [exec python3 /code/login.py]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 200m, memory: 768Mi}}
      readinessProbe: {httpGet: {port: 8080, path: /healthz}}

- name: slow-boot
  harmedBy: limit
  containers:
    - args: [exec /usr/lib/jvm/default-java/bin/java -Xmx128m -Dsun.net.httpserver.nodelay=true -cp /shared Slow]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 200m, memory: 768Mi}}
      readinessProbe: {httpGet: {port: 8080, path: /healthz}}

# At its limit, the boot outlasts the liveness probe.
- name: crash-loop
  harmedBy: limit
  restarts: true
  containers:
    - args: [exec python3 /code/booting.py 4000 8080]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 100m, memory: 768Mi}}
      readinessProbe: {httpGet: {port: 8080, path: /healthz}}
      livenessProbe: {httpGet: {port: 8080, path: /healthz}, initialDelaySeconds: 5, periodSeconds: 5, timeoutSeconds: 1}

# On cgroup v1, the exporter needs a TCP socket to find the owner of a dropped datagram.
- name: syslog-ng
  harmedBy: limit
  containers:
    - args:
        - |
          export LD_LIBRARY_PATH=/shared/syslog-ng/lib
          exec /shared/syslog-ng/syslog-ng -F --no-caps --module-path /shared/syslog-ng/lib/modules -f /code/syslog-ng.conf -R /tmp/persist -p /tmp/pid -c /tmp/ctl
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 20m, memory: 768Mi}}
      readinessProbe: {tcpSocket: {port: 8080}}

- name: consumer
  harmedBy: limit
  needsAnnotation: true
  containers:
    - args: [exec python3 /code/consumer.py]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 100m, memory: 768Mi}}

- name: broker
  hasService: true
  isHelper: true
  containers:
    - args: [exec redis-server --port 8080 --protected-mode no --save 3600 1]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 768Mi}}
      readinessProbe: {tcpSocket: {port: 8080}}

- name: tls
  harmedBy: limit
  limited: stunnel
  containers:
    - args: [exec python3 /code/booting.py 0 8081]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 768Mi}}
      readinessProbe: {httpGet: {port: 8081, path: /healthz}}
    - name: stunnel
      args: [exec stunnel4 /code/stunnel.conf]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 50m, memory: 768Mi}}

- name: bind
  harmedBy: limit
  containers:
    - args: [exec /node/usr/sbin/named -f -n 2 -c /code/named.conf]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 10m, memory: 768Mi}}
      readinessProbe: {tcpSocket: {port: 8080}}

- name: grpc
  harmedBy: limit
  containers:
    - args: [exec python3 /code/rpc.py]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 100m, memory: 768Mi}}
      readinessProbe: {tcpSocket: {port: 8080}}

- name: starman
  harmedBy: limit
  containers:
    - args: [exec perl /usr/bin/starman --workers 4 --disable-keepalive --port 8080 /code/app.psgi]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 100m, memory: 768Mi}}
      readinessProbe: {httpGet: {port: 8080, path: /healthz}}

- name: influxdb
  harmedBy: limit
  containers:
    - args:
        - |
          cp -r /shared/influx/* /tmp/
          exec influxd -config /code/influx.conf
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 100m, memory: 768Mi}}
      readinessProbe: {httpGet: {port: 8080, path: /ping}}
