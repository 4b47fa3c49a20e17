# Rendered from deploy/chart by make generate. Do not edit.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: kernel-gossip-operator
  namespace: "kernel-gossip"
  labels:
    app.kubernetes.io/name: kernel-gossip-operator
    app.kubernetes.io/part-of: kernel-gossip
spec:
  # All replicas accept events. The replica that holds the lease reconciles the objects.
  replicas: 2
  selector:
    matchLabels: {app.kubernetes.io/name: kernel-gossip-operator}
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kernel-gossip-operator
        app.kubernetes.io/part-of: kernel-gossip
    spec:
      serviceAccountName: kernel-gossip-operator
      automountServiceAccountToken: true
      nodeSelector:
        kubernetes.io/os: linux
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - {key: kubernetes.io/arch, operator: In, values: [amd64, arm64]}
      # This is longer than a shutdown, which waits up to 15 s for requests in progress.
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app.kubernetes.io/name: kernel-gossip-operator}}
      securityContext:
        # The image sets the user, because OpenShift rejects a pod that chooses its own IDs.
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: operator
          image: "kernel-gossip-operator:dev"
          imagePullPolicy: IfNotPresent
          args:
            - "--exporter.token-file=/var/run/secrets/kernel-gossip/token"
            - "--otlp.listen-address=:4317"
            - "--web.require-token"
            - "--web.require-token-for-metrics"
          env:
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: POD_UID
              valueFrom: {fieldRef: {fieldPath: metadata.uid}}
          ports:
            - {name: http, containerPort: 8080}
            - {name: otlp, containerPort: 4317}
          # The operator is ready if the API server responds and the CRDs are installed.
          readinessProbe:
            httpGet: {path: /-/ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 6
          livenessProbe:
            httpGet: {path: /-/healthy, port: http}
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 20m
              memory: 48Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: identity, mountPath: /var/run/secrets/kernel-gossip, readOnly: true}
      volumes:
        # This token identifies the operator to the exporters. The API server does not accept it.
        - name: identity
          projected:
            sources:
              - serviceAccountToken: {audience: kernel-gossip, expirationSeconds: 3600, path: token}
---
apiVersion: v1
kind: Service
metadata:
  name: kernel-gossip-operator
  namespace: "kernel-gossip"
  labels:
    app.kubernetes.io/name: kernel-gossip-operator
    app.kubernetes.io/part-of: kernel-gossip
spec:
  selector: {app.kubernetes.io/name: kernel-gossip-operator}
  ports:
    - {name: http, port: 8080, targetPort: http}
    # The scripts in pxl/configmaps export to this port.
    - {name: otlp, port: 4317, targetPort: otlp, appProtocol: grpc}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: kernel-gossip-operator
  namespace: "kernel-gossip"
  labels:
    app.kubernetes.io/name: kernel-gossip-operator
    app.kubernetes.io/part-of: kernel-gossip
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app.kubernetes.io/name: kernel-gossip-operator}
