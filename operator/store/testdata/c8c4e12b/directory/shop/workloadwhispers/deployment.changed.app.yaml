apiVersion: kernel-gossip.dev/v1alpha1
kind: WorkloadWhisper
metadata:
  creationTimestamp: "2027-01-05T10:12:55Z"
  generation: 1
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
  name: deployment.changed.app
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:12:25Z"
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
    worstPod: changed-7d4b9c5f6-x2x4q
    worstThrottlePercentage: 44
  finding: LimitTooLow
  insights:
  - Throttled in 40.0% of periods within the last hour at a CPU limit of 500m
  - The needed limit is likely between 1000m and 1200m
  severity: info
  workloadKind: Deployment
  workloadName: changed
status:
  changes:
  - beforePercentage: 40
    fromCores: 0.5
    limitCores: 1.1
    measuredPercentage: 0.4
    observedAt: "2027-01-05T10:21:38Z"
    predictedPercentage: 0.8
    recommendedCores: 1.1
  columns:
    limit: 1100m
    setTo: 1100m
    throttled: 0%
  conditions:
  - lastTransitionTime: "2027-01-05T10:21:38Z"
    message: the CPU limit was changed
    observedGeneration: 1
    reason: Recovered
    status: "False"
    type: Active
  firstSeen: "2027-01-05T10:12:55Z"
  lastSeen: "2027-01-05T10:12:55Z"
  limitCores: 1.1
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
      worstPod: changed-7d4b9c5f6-x2x4q
      worstThrottlePercentage: 44
    finding: LimitTooLow
    observedAt: "2027-01-05T10:12:55Z"
    since: "2027-01-05T10:12:25Z"
    source: Alert
  observedGeneration: 1
  peaks:
  - impact:
      lastSeen: "2027-01-05T10:21:38Z"
      type: NoMeasuredHarm
    limitCores: 0.5
    pod: changed-7d4b9c5f6-x2x4q
    replicas: 1
    throttlePercentage: 44
  phase: Resolved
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
  resolvedAt: "2027-01-05T10:21:38Z"
