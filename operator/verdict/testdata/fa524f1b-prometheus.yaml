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
    measuredReplicas: 1
    neededCPULimitCores: 1.1
    neededCPULimitSource: replicas
    periodSeconds: 3600
    replicas: 1
    throttlePercentage: 0
  finding: LimitTooLow
  insights:
  - Throttled in 0.0% of periods in the last hour at a CPU limit of 200m
  - The CPU limit delayed the slowest 1% of requests by 900 ms on Mar 1 at 12:10 UTC
  severity: warning
  workloadKind: Deployment
  workloadName: web
status:
  columns:
    impact: latency +900ms (past)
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
    delaySeconds: 0.9
    lastSeen: "2026-03-01T12:10:00Z"
    type: DelayedRequests
  lastSeen: "2026-03-01T13:02:00Z"
  limitCores: 0.2
  observations:
  - evidence:
      budgetPercentage: 1
      cpuLimitCores: 0.2
      measuredReplicas: 1
      neededCPULimitCores: 1.1
      neededCPULimitSource: replicas
      periodSeconds: 3600
      replicas: 1
      throttlePercentage: 0
    finding: LimitTooLow
    observedAt: "2026-03-01T13:02:00Z"
    reporter: kernel-gossip-operator
    since: "2026-03-01T12:02:00Z"
    source: Prometheus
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
  peaks:
  - affectedReplicas: 1
    cpuUsageCores: 0.088
    impact:
      delaySeconds: 0.9
      lastSeen: "2026-03-01T12:10:00Z"
      type: DelayedRequests
    limitCores: 0.2
    pod: web-1
    replicas: 1
    requestsPerSecond: 4
    slowestRequestsSeconds: 1.1
    throttlePercentage: 70
  phase: Active
  recommendations:
  - action: increase_cpu_limits
    command: kubectl set resources deployment/web -n shop -c app --limits=cpu=1100m
    confidence: medium
    effect: Only the CPU limit changes, to 1100m. A rolling update replaces the pods,
      up to 1 at a time, and terminates each pod after its replacement is ready.
    limitKind: Enough
    predicted:
      afterRatio: 0
      beforeRatio: 0
    reason: This limit is expected to be enough for the load so far, with at most
      1% of CPU periods throttled.
    suggestedValue: 1100m
  reporter: kernel-gossip-operator
  requestWithoutLimitCores: 0.05
  templateLimitCores: 0.2
  worstReplica:
    affectedReplicas: 1
    cpuUsageCores: 0.088
    impact:
      delaySeconds: 0.9
      lastSeen: "2026-03-01T12:10:00Z"
      type: DelayedRequests
    limitCores: 0.2
    pod: web-1
    replicas: 1
    requestsPerSecond: 4
    slowestRequestsSeconds: 1.1
    throttlePercentage: 70
