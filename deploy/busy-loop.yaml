# A container that is throttled by its CPU limit, although kubectl top shows it below the limit. It
# does a fixed amount of computation, sleeps for three seconds, and repeats. kernel-gossip
# finds it within a minute.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: busy-loop
spec:
  selector:
    matchLabels: {app: busy-loop}
  template:
    metadata:
      labels: {app: busy-loop}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: app
          image: busybox:1.37
          command: [sh, -c, 'while :; do i=0; while [ $i -lt 1000000 ]; do i=$((i+1)); done; sleep 3; done']
          resources:
            requests: {cpu: 50m, memory: 16Mi}
            limits: {cpu: 200m, memory: 16Mi}
