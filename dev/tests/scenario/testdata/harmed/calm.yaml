# Healthy workloads on which nothing was tuned. client.py has the loads.

- name: postfix
  containers:
    - args:
        - |
          cp -r /shared/postfix /etc/postfix
          mkdir -p /tmp/spool /tmp/data
          chown postfix /tmp/data
          exec postfix start-fg
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 300m, memory: 768Mi}}
      readinessProbe: {tcpSocket: {port: 8080}}

- name: chrony
  containers:
    - args: [exec /node/usr/sbin/chronyd -d -x -U -u root -f /code/chrony.conf]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 10m, memory: 768Mi}}

- name: logrotate
  containers:
    - args:
        - |
          mkdir -p /tmp/tabs
          echo '*/2 * * * * /usr/bin/cp /shared/big.log /tmp/a.log; /node/usr/sbin/logrotate -f -s /tmp/state /code/logrotate.conf' >/tmp/tabs/root
          exec busybox crond -f -c /tmp/tabs
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 50m, memory: 768Mi}}

# This receiver loses datagrams because it sleeps.
- name: sleepy-receiver
  containers:
    - args: [exec python3 /code/sleepy.py]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 50m, memory: 768Mi}}
      readinessProbe: {tcpSocket: {port: 8080}}

- name: squid
  containers:
    - args: [exec /node/usr/sbin/squid -N -f /code/squid.conf]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 200m, memory: 768Mi}}
      readinessProbe: {tcpSocket: {port: 8080}}

- name: blackbox
  containers:
    - args: ["exec prometheus-blackbox-exporter --config.file=/code/blackbox.yml --web.listen-address=:8080"]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 20m, memory: 768Mi}}
      readinessProbe: {httpGet: {port: 8080, path: /-/healthy}}

- name: pushgateway
  containers:
    - args: ["exec prometheus-pushgateway --web.listen-address=:8080 --persistence.file="]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 200m, memory: 768Mi}}
      readinessProbe: {httpGet: {port: 8080, path: /-/healthy}}

- name: zookeeper
  kind: StatefulSet
  containers:
    - args: [exec /usr/lib/jvm/default-java/bin/java -Xmx128m -cp /usr/share/java/zookeeper.jar org.apache.zookeeper.server.ZooKeeperServerMain /code/zoo.cfg]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 1, memory: 768Mi}}
      readinessProbe: {tcpSocket: {port: 8080}}

- name: registry
  containers:
    - args: [exec docker-registry serve /code/registry.yml]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 300m, memory: 768Mi}}
      readinessProbe: {httpGet: {port: 8080, path: /}}

- name: h3-server
  hasService: true
  containers:
    - args: [exec gtlsserver -q -d /shared 0.0.0.0 8080 /shared/key.pem /shared/cert.pem]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 500m, memory: 768Mi}}

- name: h3-client
  containers:
    - args:
        - |
          until server=$(getent hosts h3-server); do sleep 5; done
          while :; do
            gtlsclient -q --exit-on-all-streams-close ${server%% *} 8080 https://a/small.log >/dev/null 2>&1 || true
            sleep 5
          done
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 20m, memory: 768Mi}}

- name: backup
  kind: CronJob
  schedule: "*/4 * * * *"
  containers:
    - args: [xz -1 </shared/big.log >/dev/null]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 100m, memory: 768Mi}}
