# Three equal servers with eight workers use one CPU, each in its own second out of three.

- name: alone
  containers:
    - args: [exec python3 -S /code/prefork.py 8080 8]
      resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {memory: 1Gi}}

# The pod "small" and a service of the node take over half of the CPU.
- name: beside-two
  harmedBy: neighbors
  containers:
    - args: [exec python3 -S /code/prefork.py 8080 8]
      resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {memory: 1Gi}}

# The pod "hog" takes three quarters of the CPU.
- name: beside-hog
  harmedBy: neighbors
  containers:
    - args: [exec python3 -S /code/prefork.py 8080 8]
      resources: {requests: {cpu: 100m, memory: 64Mi}, limits: {memory: 1Gi}}

- name: small
  containers:
    - args: [exec python3 -S /code/busy.py 300 1]
      resources: {requests: {cpu: 80m, memory: 64Mi}, limits: {memory: 1Gi}}

- name: hog
  containers:
    - args: [exec python3 -S /code/busy.py 400 2]
      resources: {requests: {cpu: 300m, memory: 64Mi}, limits: {memory: 1Gi}}
