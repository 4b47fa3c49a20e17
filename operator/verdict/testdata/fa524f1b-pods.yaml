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
    affectedReplicas: 1
    budgetPercentage: 1
    cpuLimitCores: 0.2
    cpuRequestCores: 0.05
    cpuUsageCores: 0.088
    neededCPULimitCores: 1.1
    neededCPULimitSource: replicas
    replicas: 1
    requests:
      perSecond: 4
      slowestSeconds: 1.1
      slowestThrottledSeconds: 0.9
    throttlePercentage: 70
    worstPod: web-1
  finding: LimitTooLow
  insights:
  - Throttled in 70.0% of periods on 2026-03-01 12:00 UTC at a CPU limit of 200m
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
    message: the findings of the pods showed harm in the last day
    reason: PodFindings
    status: "True"
    type: Active
  firstSeen: "2026-03-01T12:00:00Z"
  impact:
    delaySeconds: 0.9
    lastSeen: "2026-03-01T12:10:00Z"
    type: DelayedRequests
  lastSeen: "2026-03-01T12:00:00Z"
  limitCores: 0.2
  observations:
  - confidence: medium
    endsAt: "2026-03-01T12:20:00Z"
    evidence:
      affectedReplicas: 1
      budgetPercentage: 1
      cpuLimitCores: 0.2
      cpuUsageCores: 0.088
      neededCPULimitCores: 1.1
      neededCPULimitSource: replicas
      requests:
        perSecond: 4
        slowestSeconds: 1.1
        slowestThrottledSeconds: 0.9
      throttlePercentage: 70
      worstPod: web-1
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
      afterRatio: 0.01
      beforeRatio: 0.7
    reason: This limit is expected to be enough for the load so far, with at most
      1% of CPU periods throttled.
    suggestedValue: 1100m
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
