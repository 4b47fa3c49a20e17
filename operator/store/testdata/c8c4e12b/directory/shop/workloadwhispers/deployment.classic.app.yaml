apiVersion: kernel-gossip.dev/v1alpha1
kind: WorkloadWhisper
metadata:
  creationTimestamp: "2027-01-05T10:34:37Z"
  generation: 2
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
  name: deployment.classic.app
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:34:06Z"
  evidence:
    budgetPercentage: 1
    cpuLimitCores: 0.5
    cpuRequestCores: 0.01
    curve:
    - limitCores: 0.8
      throttlePercentage: 12
    - limitCores: 1.1
      throttlePercentage: 0.8
    neededCPULimitCores: 1.1
    neededCPULimitHighCores: 1.2
    neededCPULimitLowCores: 1
    neededCPURequestCores: 0.2
    observedHours: 30
    periodSeconds: 3600
    replicas: 1
    throttlePercentage: 40
    worstPod: classic-7d4b9c5f6-x2x4q
    worstThrottlePercentage: 44
  finding: LimitTooLow
  insights:
  - Throttled in 40.0% of periods within the last hour at a CPU limit of 500m
  - The alert KernelGossipRequestsThrottled fires
  - The CPU limit delays the slowest 1% of requests by 150 ms
  - The needed limit is likely between 1000m and 1200m
  severity: warning
  workloadKind: Deployment
  workloadName: classic
status:
  columns:
    impact: latency +150ms
    limit: 500m
    setTo: 1100m
    throttled: 40%
    usage: 200m
  conditions:
  - lastTransitionTime: "2027-01-05T10:34:37Z"
    message: an alert fires
    observedGeneration: 2
    reason: Signalled
    status: "True"
    type: Active
  firstSeen: "2027-01-05T10:34:37Z"
  impact:
    delaySeconds: 0.15
    type: DelayedRequests
  lastSeen: "2027-01-05T10:34:37Z"
  limitCores: 0.5
  observations:
  - evidence:
      budgetPercentage: 1
      cpuLimitCores: 0.5
      cpuRequestCores: 0.01
      curve:
      - limitCores: 0.8
        throttlePercentage: 12
      - limitCores: 1.1
        throttlePercentage: 0.8
      neededCPULimitCores: 1.1
      neededCPULimitHighCores: 1.2
      neededCPULimitLowCores: 1
      neededCPURequestCores: 0.2
      observedHours: 30
      periodSeconds: 3600
      replicas: 1
      throttlePercentage: 40
      worstPod: classic-7d4b9c5f6-x2x4q
      worstThrottlePercentage: 44
    finding: LimitTooLow
    observedAt: "2027-01-05T10:34:37Z"
    since: "2027-01-05T10:34:06Z"
    source: Alert
  - alert: KernelGossipRequestsThrottled
    evidence:
      alertImpact:
        delaySeconds: 0.15
        type: DelayedRequests
      cpuLimitCores: 0.5
      cpuUsageCores: 0.2
      neededCPULimitCores: 1.1
      periodSeconds: 300
      throttlePercentage: 40
    finding: LimitTooLow
    observedAt: "2027-01-05T10:34:41Z"
    since: "2027-01-05T10:34:10Z"
    source: Alert
  observedGeneration: 2
  phase: Active
  recommendations:
  - action: increase_cpu_limits
    confidence: high
    explanation: This limit is expected to be enough for all replicas.
    limitKind: Enough
    predicted:
      afterRatio: 0.008
      beforeRatio: 0.4
    reason: 'This limit is expected to be enough for all replicas. There is no command,
      because it is unknown whether the change is safe: the operator runs without
      access to the cluster.'
    suggestedValue: 1100m
    warnings: 'There is no command, because it is unknown whether the change is safe:
      the operator runs without access to the cluster.'
  - action: set_cpu_requests
    confidence: medium
    reason: This request covers the busiest ten minutes of any replica. The CPU request
      grows from 10m to 200m. The workload will reserve 0.19 more cores in total.
    suggestedValue: 200m
  worstReplica:
    cpuUsageCores: 0.2
    impact:
      delaySeconds: 0.15
      type: DelayedRequests
    limitCores: 0.5
    periodSeconds: 300
    throttlePercentage: 40
