# A neighbor keeps all CPUs busy beside two servers without a CPU limit.

- name: neighbor
  containers:
    - args: [exec stress-ng --temp-path /tmp --cpu $((2 * $(nproc))) --timeout 30m]
      resources: {requests: {cpu: 800m, memory: 64Mi}, limits: {memory: 1Gi}}

- name: fanout
  harmedBy: neighbors
  containers:
    - args: [GOMAXPROCS=16 exec /shared/fanout]
      resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 1Gi}}
      readinessProbe: {httpGet: {port: 8080, path: /healthz}}

- name: victim
  harmedBy: neighbors
  containers:
    - args: [exec python3 /code/app.py]
      resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 1Gi}}
      readinessProbe: {httpGet: {port: 8080, path: /healthz}}
