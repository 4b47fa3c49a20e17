# This pod stalls all others while it runs.

- name: hog
  containers:
    - args: [exec stress-ng --temp-path /tmp --cpu $(nproc) --timeout 5m]
      resources: {requests: {cpu: 800m, memory: 64Mi}, limits: {memory: 1Gi}}
