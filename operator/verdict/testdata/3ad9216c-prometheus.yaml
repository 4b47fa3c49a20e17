metadata:
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/workload-hash: 4b5e57f6eb
  name: deployment.web.app
  namespace: shop
  ownerReferences:
  - apiVersion: apps/v1
    kind: Deployment
    name: web
    uid: ""
spec:
  containerName: app
  detectedAt: "2026-03-01T12:00:00Z"
  evidence:
    budgetPercentage: 1
    cpuLimitCores: 0.2
    cpuRequestCores: 0.05
    neededCPULimitCores: 1.1
    neededCPULimitSource: replicas
    periodSeconds: 3600
    replicas: 1
    throttlePercentage: 70
  finding: LimitTooLow
  insights:
  - Throttled in 70.0% of periods in the last hour at a CPU limit of 200m
  - The CPU limit delays the slowest 1% of requests by 1.3 s
  severity: warning
  workloadKind: Deployment
  workloadName: web
status:
  columns:
    impact: requests +1.3s
    limit: 200m
    setTo: 1100m
    throttled: 70%
    usage: 88m
  conditions:
  - lastTransitionTime: "2026-03-01T12:00:00Z"
    message: the metrics in Prometheus show the problem
    reason: Measured
    status: "True"
    type: Active
  firstSeen: "2026-03-01T12:00:00Z"
  impact:
    delaySeconds: 1.3
    type: DelayedRequests
  lastSeen: "2026-03-01T12:02:00Z"
  observations:
  - evidence:
      budgetPercentage: 1
      cpuLimitCores: 0.2
      neededCPULimitCores: 1.1
      neededCPULimitSource: replicas
      periodSeconds: 3600
      replicas: 1
      throttlePercentage: 70
    finding: LimitTooLow
    observedAt: "2026-03-01T12:02:00Z"
    reporter: kernel-gossip-operator
    since: "2026-03-01T12:02:00Z"
    source: Prometheus
  - confidence: medium
    evidence:
      budgetPercentage: 1
      cpuLimitCores: 0.2
      cpuUsageCores: 0.088
      neededCPULimitCores: 1.1
      neededCPULimitSource: replicas
      requests:
        perSecond: 4
        slowestSeconds: 1.5
        slowestThrottledSeconds: 1.3
      throttlePercentage: 70
    finding: LimitTooLow
    observedAt: "2026-03-01T12:00:00Z"
    since: "2026-03-01T12:00:00Z"
    source: Pods
  patch: |
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: web
      namespace: shop
    spec:
      template:
        spec:
          containers:
          - name: app
            resources:
              limits:
                cpu: 1100m
  phase: Active
  recommendations:
  - action: increase_cpu_limits
    command: kubectl set resources deployment/web -n shop -c app --limits=cpu=1100m
    confidence: medium
    effect: Only the CPU limit changes, to 1100m. A rolling update replaces the pods,
      up to 1 at a time, and terminates each pod after its replacement is ready.
    limitKind: Enough
    predicted:
      afterRatio: 0.01
      beforeRatio: 0.7
    reason: This limit includes a margin. It is expected to be enough for all replicas,
      with at most 1% of CPU periods throttled. The recommendation can still rise
      during the first day of measurements.
    suggestedValue: 1100m
  reporter: kernel-gossip-operator
  requestWithoutLimitCores: 0.05
  templateLimitCores: 0.2
