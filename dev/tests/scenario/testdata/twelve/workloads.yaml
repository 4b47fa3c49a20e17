# Eleven ordinary workloads for testOneAnswer. The twelfth is the chart in web/.
apiVersion: apps/v1
kind: Deployment
metadata: {name: ledger, namespace: front}
spec:
  replicas: 1
  selector:
    matchLabels: {app: ledger}
  template:
    metadata:
      labels: {app: ledger}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: app
        image: bed.test/load:1
        imagePullPolicy: Never
        args: [-busy=500ms, -idle=6s, -threads=1]
        resources:
          requests: {cpu: 100m, memory: 64Mi}
          limits: {memory: 64Mi, cpu: 100m}
  strategy: {type: Recreate}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: slowstart, namespace: front}
spec:
  replicas: 1
  selector:
    matchLabels: {app: slowstart}
  template:
    metadata:
      labels: {app: slowstart}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: app
        image: docker.io/library/busybox:1.37
        imagePullPolicy: Never
        args: [-c, 'i=0; while [ $i -lt 3000000 ]; do i=$((i+1)); done; echo >/ready; sleep 100000']
        resources:
          requests: {cpu: 10m, memory: 64Mi}
          limits: {memory: 64Mi, cpu: 50m}
        startupProbe:
          exec:
            command: [/bin/sh, -c, '[ -e /ready ]']
          periodSeconds: 10
          failureThreshold: 4
          timeoutSeconds: 5
        command: [/bin/sh]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: probed, namespace: front}
spec:
  replicas: 1
  selector:
    matchLabels: {app: probed}
  template:
    metadata:
      labels: {app: probed}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: app
        image: bed.test/load:1
        imagePullPolicy: Never
        args: [-threads=1, -busy=60s, -idle=1ms, -wake=40s, '-serve=:8080', -answer=60ms]
        resources:
          requests: {cpu: 10m, memory: 64Mi}
          limits: {memory: 64Mi, cpu: 60m}
        livenessProbe:
          httpGet: {path: /, port: 8080}
          periodSeconds: 5
          timeoutSeconds: 1
          failureThreshold: 3
          initialDelaySeconds: 8
        readinessProbe:
          httpGet: {path: /, port: 8080}
          periodSeconds: 5
          timeoutSeconds: 1
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: nolimit, namespace: front}
spec:
  replicas: 1
  selector:
    matchLabels: {app: nolimit}
  template:
    metadata:
      labels: {app: nolimit}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: app
        image: bed.test/load:1
        imagePullPolicy: Never
        args: [-busy=300ms, -idle=3s, -threads=1]
        resources:
          requests: {cpu: 5m, memory: 64Mi}
          limits: {memory: 64Mi}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: roomy, namespace: front}
spec:
  replicas: 1
  selector:
    matchLabels: {app: roomy}
  template:
    metadata:
      labels: {app: roomy}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: app
        image: bed.test/load:1
        imagePullPolicy: Never
        args: [-calm]
        resources:
          requests: {cpu: 200m, memory: 64Mi}
          limits: {memory: 64Mi, cpu: '2'}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: back}
spec:
  replicas: 1
  selector:
    matchLabels: {app: db}
  template:
    metadata:
      labels: {app: db}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: db
        image: bed.test/load:1
        imagePullPolicy: Never
        args: [-threads=1, -busy=600ms, -idle=5s]
        resources:
          requests: {cpu: 20m, memory: 64Mi}
          limits: {memory: 64Mi, cpu: 150m}
  serviceName: db
  updateStrategy: {type: OnDelete}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: meshed, namespace: back}
spec:
  replicas: 1
  selector:
    matchLabels: {app: meshed}
  template:
    metadata:
      labels: {app: meshed}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: app
        image: bed.test/load:1
        imagePullPolicy: Never
        args: [-calm]
        resources:
          requests: {cpu: 20m, memory: 64Mi}
          limits: {memory: 64Mi, cpu: 500m}
      initContainers:
      - name: proxy
        image: bed.test/load:1
        imagePullPolicy: Never
        args: [-threads=1, -busy=500ms, -idle=4s]
        resources:
          requests: {cpu: 10m, memory: 64Mi}
          limits: {memory: 64Mi, cpu: 50m}
        restartPolicy: Always
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: scaled, namespace: back}
spec:
  replicas: 1
  selector:
    matchLabels: {app: scaled}
  template:
    metadata:
      labels: {app: scaled}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: app
        image: bed.test/load:1
        imagePullPolicy: Never
        args: [-threads=1, -busy=800ms, -idle=4s]
        resources:
          requests: {cpu: 100m, memory: 64Mi}
          limits: {memory: 64Mi, cpu: 100m}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: scaled, namespace: back}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: scaled}
  minReplicas: 1
  maxReplicas: 3
  metrics:
  - type: Resource
    resource:
      name: cpu
      target: {type: Utilization, averageUtilization: 70}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: podlevel, namespace: back}
spec:
  replicas: 1
  selector:
    matchLabels: {app: podlevel}
  template:
    metadata:
      labels: {app: podlevel}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: app
        image: bed.test/load:1
        imagePullPolicy: Never
        args: [-threads=1, -busy=800ms, -idle=4s]
      - name: log
        image: bed.test/load:1
        imagePullPolicy: Never
        args: [-calm]
      resources:
        requests: {cpu: 20m, memory: 96Mi}
        limits: {cpu: 150m, memory: 96Mi}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: mild, namespace: back}
spec:
  replicas: 1
  selector:
    matchLabels: {app: mild}
  template:
    metadata:
      labels: {app: mild}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: app
        image: bed.test/load:1
        imagePullPolicy: Never
        args: [-threads=1, -busy=300ms, -idle=2s]
        resources:
          requests: {cpu: 20m, memory: 64Mi}
          limits: {memory: 64Mi, cpu: 300m}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: report, namespace: back}
spec:
  schedule: '*/3 * * * *'
  jobTemplate:
    spec:
      template:
        metadata:
          labels: {app: report}
        spec:
          terminationGracePeriodSeconds: 1
          containers:
          - name: job
            image: docker.io/library/busybox:1.37
            imagePullPolicy: Never
            command: [/bin/sh, -c, 'i=0; while [ $i -lt 1500000 ]; do i=$((i+1)); done']
            resources:
              requests: {cpu: 20m}
              limits: {cpu: 100m}
          restartPolicy: Never
