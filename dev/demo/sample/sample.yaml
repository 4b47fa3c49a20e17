# An HTTP server that uses half of its CPU limit and is slow, and a client that logs the latency.
# make try builds the image from dev/demo/cmd/sample, and fills in its name.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: sample
spec:
  selector:
    matchLabels: {app: sample}
  template:
    metadata:
      labels: {app: sample}
    spec:
      nodeSelector: {kubernetes.io/os: linux}
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: server
          image: $IMAGE
          args: [server]
          resources:
            requests: {cpu: 200m, memory: 32Mi}
            limits: {cpu: 250m, memory: 64Mi}
          securityContext: &restricted
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
        - name: client
          image: $IMAGE
          args: [client]
          resources:
            requests: {cpu: 100m, memory: 32Mi}
            limits: {memory: 64Mi}
          securityContext: *restricted
