# The CPU limits of these servers delay their clients. client.py has the loads.

- name: puma
  harmedBy: limit
  containers:
    - args: ["exec ruby /usr/bin/puma -q -e production -b unix:///tmp/puma.sock /code/config.ru"]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 100m, memory: 1Gi}}
    - name: nginx
      args: [exec nginx -e stderr -c /code/nginx.conf]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 200m, memory: 1Gi}}
      readinessProbe: {httpGet: {port: 8080, path: /healthz}}

- name: mariadb
  harmedBy: limit
  containers:
    - args:
        - |
          exec mariadbd --no-defaults --user=root --datadir=/tmp --skip-grant-tables --skip-name-resolve --skip-innodb \
            --default-storage-engine=Aria --port=8080 --socket=/shared/$(hostname -i).sock
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 100m, memory: 1Gi}}
      readinessProbe: {tcpSocket: {port: 8080}}

- name: unbound
  harmedBy: limit
  containers:
    - args: [exec /node/usr/sbin/unbound -d -c /code/unbound.conf]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 10m, memory: 1Gi}}
      readinessProbe: {tcpSocket: {port: 8080}}

- name: webhook
  harmedBy: limit
  needsAnnotation: true
  containers:
    - args: [exec node /code/app.js http2]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 100m, memory: 1Gi}}
      readinessProbe: {httpGet: {port: 8081, path: /healthz}}

- name: node
  harmedBy: limit
  containers:
    - args: [exec node /code/app.js http]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 200m, memory: 1Gi}}
      readinessProbe: {httpGet: {port: 8081, path: /healthz}}

- name: java
  harmedBy: limit
  containers:
    - args: ["exec /usr/lib/jvm/default-java/bin/java -Xmx128m -XX:+UseParallelGC -XX:ParallelGCThreads=8 -Dsun.net.httpserver.nodelay=true -cp /shared Api"]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 150m, memory: 1Gi}}
      readinessProbe: {httpGet: {port: 8080, path: /healthz}}

# Every minute, a forked child writes a snapshot, and uses up the quota.
- name: redis
  harmedBy: limit
  containers:
    - args:
        - |
          (until redis-cli -p 8080 debug populate 300000 key 100; do sleep 2; done) &
          exec redis-server --port 8080 --protected-mode no --enable-debug-command local --dir /tmp --save 60 1
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 100m, memory: 1Gi}}
      readinessProbe: {tcpSocket: {port: 8080}}
