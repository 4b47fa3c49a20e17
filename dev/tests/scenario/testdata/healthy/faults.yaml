# Real faults, which run beside the healthy workloads as controls. slow_replica_test.go has the throttled server.
- name: full-queue
  harmedBy: backlog
  port: 8000
  containers:
    - args: ["exec gunicorn --chdir /srv --bind :8000 --backlog 2 app:slow"]

# uWSGI uses TCP_DEFER_ACCEPT.
- name: full-deferred-queue
  harmedBy: backlog
  port: 8000
  containers:
    - args: ["exec uwsgi-core --plugin python3 --http-socket :8000 --listen 2 --wsgi-file /srv/app.py --callable slow --die-on-term"]

- name: crowd
  isHelper: true
  containers:
    - args: ["exec python3 /srv/crowd.py full-queue full-deferred-queue"]

# Only a child is killed, so the container keeps its cgroup and the kernel's count.
- name: out-of-memory
  harmedBy: memory
  containers:
    - args:
        - |
          sleep 60
          python3 -c 'b"x" * (256 << 20)' || exec sleep infinity
      resources: {requests: {cpu: 10m}, limits: {memory: 64Mi}}

# PHP-FPM listens on a Unix socket. Its twin has no CPU limit, which shows what the client would gain.
- name: throttled-php
  harmedBy: limit
  port: 8000
  containers:
    - args: &php [exec "$(ls /node/usr/sbin/php-fpm* | tail -n 1)" --no-php-ini --nodaemonize --fpm-config /config/php-fpm-unix.conf]
      resources: {requests: {cpu: 25m}, limits: {cpu: 50m, memory: 128Mi}}
    - &nginx {name: nginx, args: [exec nginx -e stderr -c /config/nginx-php-unix.conf]}

- name: unlimited-php
  port: 8000
  containers:
    - args: *php
      resources: {requests: {cpu: 25m}, limits: {memory: 128Mi}}
    - *nginx

- name: throttled-dns
  harmedBy: limit
  port: 5353
  containers:
    - args: [exec dnsmasq --keep-in-foreground --port 5353 --no-resolv --pid-file=/tmp/pid --address=/shop.test/192.0.2.1 --log-queries --log-facility=/dev/null]
      resources: {requests: {cpu: 20m}, limits: {cpu: 20m, memory: 128Mi}}

- name: visitors
  isHelper: true
  containers:
    - args: [exec python3 /srv/visitors.py]
