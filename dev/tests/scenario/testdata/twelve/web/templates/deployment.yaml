apiVersion: apps/v1
kind: Deployment
metadata: {name: checkout, namespace: front}
spec:
  replicas: 2
  selector:
    matchLabels: {app: checkout}
  template:
    metadata:
      labels: {app: checkout}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: app
        image: bed.test/load:1
        imagePullPolicy: Never
        args: [-busy=1s, -idle=3s, -threads=1]
        resources:
          requests: {cpu: 50m, memory: '{{ .Values.memory }}'}
          limits: {memory: '{{ .Values.memory }}', cpu: '{{ .Values.resources.limits.cpu }}'}
