# Healthy workloads, in the order in which they start. The type "app" in apps_test.go describes the fields and their defaults.
- name: postgresql
  kind: StatefulSet
  port: 5432
  containers:
    - args:
        - |
          cd "$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)"
          ./initdb --no-sync --auth trust --username app /tmp/data
          echo 'host all all samenet trust' >>/tmp/data/pg_hba.conf
          exec ./postgres -D /tmp/data -h '*' -k /tmp
      livenessProbe: &pg_isready {exec: {command: [pg_isready, -h, 127.0.0.1, -U, app, -d, postgres]}}
      readinessProbe: *pg_isready

- name: mariadb
  kind: StatefulSet
  port: 3306
  containers:
    - args:
        - |
          mariadb-install-db --no-defaults --datadir=/tmp/data --skip-name-resolve --skip-test-db
          exec mariadbd --no-defaults --datadir=/tmp/data --skip-name-resolve --socket=/tmp/socket --init-file=/config/mariadb.sql
      livenessProbe: &mariadb_status {exec: {command: [mariadb-admin, --socket=/tmp/socket, --user=app, status]}}
      readinessProbe: *mariadb_status

- name: rabbitmq
  kind: StatefulSet
  port: 5672
  containers:
    - args: [exec /usr/lib/rabbitmq/bin/rabbitmq-server]
      env:
        - {name: RABBITMQ_CONFIG_FILE, value: /config/rabbitmq.conf}
        - {name: RABBITMQ_MNESIA_BASE, value: /tmp/data}
        - {name: RABBITMQ_LOG_BASE, value: /tmp/log}
        - {name: RABBITMQ_LOGS, value: "-"}
        - {name: ERL_MAX_PORTS, value: "65536"}
      resources: &large {requests: {cpu: 100m, memory: 256Mi}, limits: {cpu: 1, memory: 1Gi}}
      readinessProbe: {tcpSocket: {port: 5672}}

- name: tomcat
  port: 8080
  containers:
    - args:
        - |
          mkdir -p /tmp/conf /tmp/temp /tmp/webapps
          cp /config/tomcat/* /tmp/conf
          CATALINA_BASE=/tmp exec /usr/share/tomcat10/bin/catalina.sh run
      resources: *large
      livenessProbe: {tcpSocket: {port: 8080}}
      readinessProbe: {httpGet: {port: 8080, path: /index.html}}

- name: pgbouncer
  port: 6432
  containers:
    - args: [exec pgbouncer /config/pgbouncer.ini]
      livenessProbe: {tcpSocket: {port: 6432}}
      readinessProbe: {tcpSocket: {port: 6432}}

- name: apache
  port: 8081
  replicas: 2
  containers:
    - args: [exec apache2 -d /tmp -f /config/apache.conf -DFOREGROUND]
      securityContext: &root {runAsUser: 0, runAsGroup: 0}
      lifecycle: &drain {preStop: {sleep: {seconds: 10}}}
      livenessProbe: {tcpSocket: {port: 8081}}
      readinessProbe: {httpGet: {port: 8081, path: /index.html}}

- name: nginx
  port: 8082
  containers:
    - args: [exec nginx -e stderr -c /config/nginx.conf]
      securityContext: *root
      lifecycle: *drain
      livenessProbe: {tcpSocket: {port: 8082}}
      readinessProbe: {httpGet: {port: 8082}}

# The load balancer checks nginx with a handshake, and Apache with a request.
- name: haproxy
  port: 8083
  containers:
    - args: [exec haproxy -f /config/haproxy.cfg]
      livenessProbe: {tcpSocket: {port: 8083}}
      readinessProbe: {httpGet: {port: 8083, path: /healthz}}

# The server listens only on IPv4, and wget tries ::1 first.
- name: lighttpd
  port: 8084
  containers:
    - args: [exec lighttpd -D -f /config/lighttpd.conf]
      livenessProbe: &wget {exec: {command: [wget, -q, -O, /dev/null, "http://localhost:8084/index.html"]}}
      readinessProbe: *wget

- name: caddy
  port: 8443
  initContainers:
    - name: certificate
      args: [openssl req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=caddy -addext subjectAltName=DNS:caddy -keyout /tmp/key -out /tmp/cert]
  containers:
    - args: [exec caddy run --config /config/Caddyfile --adapter caddyfile]
      livenessProbe: {tcpSocket: {port: 8443}}
      readinessProbe: {httpGet: {port: 8443, scheme: HTTPS}}

- name: uwsgi
  port: 8085
  containers:
    - args: ["exec uwsgi-core --plugin python3 --http-socket :8085 --wsgi-file /srv/app.py --master --processes 2 --die-on-term"]
      livenessProbe: {httpGet: {port: 8085}}
      readinessProbe: {httpGet: {port: 8085}}

- name: php-fpm
  port: 8086
  containers:
    - args: [exec "$(ls /node/usr/sbin/php-fpm* | tail -n 1)" --nodaemonize --fpm-config /config/php-fpm.conf]
      securityContext: *root
      livenessProbe: {tcpSocket: {port: 9000}}
    - name: nginx
      args: [exec nginx -e stderr -c /config/nginx-php.conf]
      readinessProbe: {httpGet: {port: 8086}}

# As in a mesh, the clients and the application's probes pass through a sidecar.
- name: nodejs
  port: 15001
  initContainers:
    - name: proxy
      restartPolicy: Always
      args: [exec haproxy -f /config/haproxy-sidecar.cfg]
      readinessProbe: {tcpSocket: {port: 15001}}
  containers:
    - args: [exec node /srv/server.js]
      livenessProbe: {httpGet: {port: 15001}}
      readinessProbe: {httpGet: {port: 15001}}

- name: gunicorn
  port: 8087
  containers:
    - args: ["exec gunicorn --chdir /srv --bind :8087 --workers 2 app"]
      livenessProbe: {httpGet: {port: 8087}}
      readinessProbe: {httpGet: {port: 8087}}

# This pod has no clients. Its sidecar is throttled whenever it compresses its metrics for Prometheus.
- name: idle-mesh
  port: 15020
  containers:
    - args: ["exec gunicorn --chdir /srv --bind 127.0.0.1:8088 app"]
      livenessProbe: {httpGet: {port: 15020}, periodSeconds: 5}
      readinessProbe: {httpGet: {port: 15020}, periodSeconds: 5}
    - name: proxy
      args:
        - |
          seq -f 'upstream_requests_total{cluster="outbound-%g"} 0' 20000 >/tmp/metrics
          exec nginx -e stderr -c /config/nginx-sidecar.conf
      resources: {requests: {cpu: 20m, memory: 64Mi}, limits: {cpu: 100m, memory: 128Mi}}

# As in the official image, the entrypoint drops its privileges.
- name: redis
  kind: StatefulSet
  port: 6379
  containers:
    - args: [exec setpriv --reuid nobody --regid nogroup --clear-groups redis-server --dir /tmp --protected-mode no --appendonly yes --save 60 1]
      securityContext: *root
      livenessProbe: &redis_ping {exec: {command: [redis-cli, -h, localhost, ping]}}
      readinessProbe: *redis_ping

- name: memcached
  port: 11211
  containers:
    - args: [exec memcached]
      livenessProbe: {tcpSocket: {port: 11211}}
      readinessProbe: {tcpSocket: {port: 11211}, periodSeconds: 5}

- name: mosquitto
  port: 1883
  containers:
    - args: [exec mosquitto -c /config/mosquitto.conf]
      livenessProbe: {tcpSocket: {port: 1883}}
      readinessProbe: {tcpSocket: {port: 1883}}

- name: nats
  kind: StatefulSet
  port: 4222
  containers:
    - args: [exec nats-server --http_port 8222]
      livenessProbe: {httpGet: {port: 8222, path: /healthz}}
      readinessProbe: {httpGet: {port: 8222, path: /healthz}}

- name: dnsmasq
  port: 5353
  containers:
    - args: [exec dnsmasq --keep-in-foreground --port 5353 --no-resolv --pid-file=/tmp/pid --address=/shop.test/192.0.2.1]
      livenessProbe: {tcpSocket: {port: 5353}}

- name: unbound
  port: 5354
  containers:
    - args: [exec unbound -d -c /config/unbound.conf]
      livenessProbe: {tcpSocket: {port: 5354}}

- name: etcd
  kind: StatefulSet
  port: 2379
  containers:
    - args: ["exec etcd --data-dir /tmp/data --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379"]
      livenessProbe: {grpc: {port: 2379}}
      readinessProbe: {httpGet: {port: 2379, path: /health}}

- name: prometheus
  kind: StatefulSet
  port: 9090
  containers:
    - args: [exec prometheus --config.file /config/prometheus.yml --storage.tsdb.path /tmp/data]
      resources: *large
      livenessProbe: {httpGet: {port: 9090, path: /-/healthy}, periodSeconds: 5}
      readinessProbe: {httpGet: {port: 9090, path: /-/ready}, periodSeconds: 5}

# In a user namespace, root calls su and stays root.
- name: busybox
  port: 8089
  hostUsers: false
  containers:
    - args: [exec busybox su root -c 'busybox httpd -f -p 8089 -h /srv']
      securityContext: *root
      readinessProbe: {httpGet: {port: 8089}}

# The next two workloads run more threads at once than the node has CPUs.
- name: fanout
  port: 8090
  containers:
    - args: [exec node /srv/fanout.js]
      env: [{name: UV_THREADPOOL_SIZE, value: "16"}]
      resources: &no_cpu_limit {requests: {cpu: 30m, memory: 64Mi}, limits: {memory: 1Gi}}
      readinessProbe: {tcpSocket: {port: 8090}}

- name: build
  containers:
    - args:
        - |
          while sleep 20; do
            seq 8 | xargs -P 8 -I JOB sh -c 'head -c 400000 /usr/bin/python3 | xz >/tmp/JOB.xz'
          done
      resources: *no_cpu_limit

- name: client
  isHelper: true
  containers:
    - args: [exec python3 /srv/client.py]

- name: backup
  kind: CronJob
  schedule: "*/3 * * * *"
  containers:
    - args:
        - |
          pg_dump --host postgresql --username app --file /tmp/postgresql.sql postgres
          mariadb-dump --host mariadb --user app --single-transaction --result-file /tmp/mariadb.sql shop
          redis-cli -h redis --rdb /tmp/redis.rdb
          tar -czf /tmp/backup.tar.gz -C /tmp postgresql.sql mariadb.sql redis.rdb

- name: cron
  kind: CronJob
  schedule: "* * * * *"
  containers:
    - args: ["exec wget -q -O - http://php-fpm:8086/"]
