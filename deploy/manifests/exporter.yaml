# Rendered from deploy/chart by make generate. Do not edit.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kernel-gossip-exporter
  namespace: "kernel-gossip-node"
  labels:
    app.kubernetes.io/name: kernel-gossip-exporter
    app.kubernetes.io/part-of: kernel-gossip
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: kernel-gossip-exporter}
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: "33%"}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: kernel-gossip-exporter
        app.kubernetes.io/part-of: kernel-gossip
    spec:
      serviceAccountName: kernel-gossip-exporter
      automountServiceAccountToken: true
      priorityClassName: "kernel-gossip-exporter"
      nodeSelector:
        kubernetes.io/os: linux
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - {key: kubernetes.io/arch, operator: In, values: [amd64, arm64]}
                  # AWS Fargate and Azure's virtual nodes cannot run these pods. The pods would stay Pending
                  # and block every rollout.
                  - {key: eks.amazonaws.com/compute-type, operator: NotIn, values: [fargate]}
                  - {key: type, operator: NotIn, values: [virtual-kubelet]}
      tolerations:
        - operator: Exists
      terminationGracePeriodSeconds: 30
      securityContext:
        # RuntimeDefault allows bpf and perf_event_open in containers that have the capabilities.
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: exporter
          image: "kernel-gossip-exporter:dev"
          imagePullPolicy: IfNotPresent
          args:
            - "--kubernetes=on"
            - "--cgroup.root=/host/sys/fs/cgroup"
            - "--whisper.url=http://kernel-gossip-operator.kernel-gossip.svc:8080"
            - "--whisper.namespace=kernel-gossip"
            - "--web.require-token"
            - "--web.require-token-for-metrics"
            - "--profile=production"
          env:
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            # The flag --whisper.token-file overrides this variable.
            - {name: WHISPER_TOKEN_FILE, value: /var/run/secrets/kernel-gossip/token}
          ports:
            - {name: metrics, containerPort: 9955}
          # The exporter responds once its BPF probes are attached. That usually takes a second, but
          # can take minutes on an overloaded node, where a restart would only delay it further.
          startupProbe:
            httpGet: {path: /-/healthy, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          readinessProbe:
            httpGet: {path: /-/ready, port: metrics}
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {path: /-/healthy, port: metrics}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 15
          resources:
            limits:
              memory: 384Mi
            requests:
              cpu: 50m
              memory: 128Mi
          securityContext:
            # The exporter runs as root because Kubernetes gives added capabilities only to root.
            runAsUser: 0
            privileged: false
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              # BPF: load programs, create maps. PERFMON: attach them to tracepoints and
              # functions, and read kernel memory in them. Probes need both capabilities.
              add: [BPF, PERFMON]
          volumeMounts:
            - name: cgroup
              mountPath: /host/sys/fs/cgroup
              readOnly: true
            - name: identity
              mountPath: /var/run/secrets/kernel-gossip
              readOnly: true
      volumes:
        - name: cgroup
          hostPath: {path: /sys/fs/cgroup, type: Directory}
        # This token identifies the exporter to the operator. The API server does not accept it.
        - name: identity
          projected:
            defaultMode: 0400
            sources:
              - serviceAccountToken: {audience: kernel-gossip, expirationSeconds: 3600, path: token}
