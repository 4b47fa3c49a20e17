# Real faults, which run beside the healthy workloads as controls. slow_replica_test.go has the throttled server.
- name: full-queue
  port: 8000
  containers:
    - args: ["exec gunicorn --chdir /srv --bind :8000 --backlog 2 app:slow"]

# uWSGI uses TCP_DEFER_ACCEPT.
- name: full-deferred-queue
  port: 8000
  containers:
    - args: ["exec uwsgi-core --plugin python3 --http-socket :8000 --listen 2 --wsgi-file /srv/app.py --callable slow --die-on-term"]

- name: crowd
  containers:
    - args: ["exec python3 /srv/crowd.py full-queue full-deferred-queue"]

# Only a child is killed, so the container keeps its cgroup and the kernel's count.
- name: out-of-memory
  containers:
    - args:
        - |
          sleep 60
          python3 -c 'b"x" * (256 << 20)' || exec sleep infinity
      resources: {requests: {cpu: 10m}, limits: {memory: 64Mi}}
