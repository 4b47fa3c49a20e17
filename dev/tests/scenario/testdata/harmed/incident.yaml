# Three equal servers get cheap requests. From minute 3, two of them also get requests that need the quota of 15 periods.
- name: outage # for ten minutes
  harmedBy: limit
  recovers: true
  containers:
    - args: [exec python3 -S /code/app.py]
      resources: {requests: {cpu: 200m, memory: 64Mi}, limits: {cpu: 200m, memory: 1Gi}}

- name: spike # for two minutes
  harmedBy: limit
  recovers: true
  containers:
    - args: [exec python3 -S /code/app.py]
      resources: {requests: {cpu: 200m, memory: 64Mi}, limits: {cpu: 200m, memory: 1Gi}}

- name: calm
  containers:
    - args: [exec python3 -S /code/app.py]
      resources: {requests: {cpu: 200m, memory: 64Mi}, limits: {cpu: 200m, memory: 1Gi}}

# The neighbor keeps the first CPU busy. The strict server, the collapsed server and its twin share that CPU with it.
- name: neighbor
  containers:
    - args: [exec stress-ng --temp-path /tmp --cpu 1 --taskset 0 --timeout 30m]
      resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {memory: 1Gi}}

# A request needs 90 ms of CPU time, and a period has 65 ms.
- name: strict
  harmedBy: limit
  annotations: {kernel-gossip.dev/max-delay: 20ms}
  containers:
    - args: [exec taskset -c 0 python3 -S /code/app.py]
      resources: {requests: {cpu: 600m, memory: 64Mi}, limits: {cpu: 650m, memory: 1Gi}}

# Its limit does no harm, but it shares the second CPU. Its client's fastest requests take 95 ms, and the slowest 1% over 300 ms.
- name: ample-strict
  harmedBy: neighbors
  annotations: {kernel-gossip.dev/max-delay: 20ms}
  containers:
    - args: [exec python3 -S /code/app.py]
      resources: {requests: {cpu: 200m, memory: 64Mi}, limits: {cpu: 1500m, memory: 1Gi}}

# The requests need three times the limit, so nearly all of them time out.
- name: collapsed
  harmedBy: limit
  containers:
    - args: ["exec taskset -c 0 python3 -m gunicorn --threads 2 --bind :8080 --chdir /code wsgi"]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 25m, memory: 1Gi}}

# The same server, CPU and limit. Its responses take about as long, but on purpose.
- name: long-polls
  containers:
    - args: ["exec taskset -c 0 python3 -m gunicorn --threads 32 --bind :8080 --chdir /code polls"]
      resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {cpu: 25m, memory: 1Gi}}

# Its limit does no harm, but all programs that are not pinned share the second CPU with it. Without them, its client's
# median is 7 ms, and the slowest 1% take 14 ms.
- name: ample-gunicorn
  harmedBy: neighbors
  containers:
    - args: ["exec python3 -m gunicorn --threads 2 --bind :8080 --chdir /code wsgi"]
      resources: {requests: {cpu: 200m, memory: 64Mi}, limits: {cpu: 1, memory: 1Gi}}
