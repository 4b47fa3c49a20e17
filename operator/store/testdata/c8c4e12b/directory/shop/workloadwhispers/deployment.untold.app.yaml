apiVersion: kernel-gossip.dev/v1alpha1
kind: WorkloadWhisper
metadata:
  creationTimestamp: "2027-01-05T10:34:38Z"
  generation: 1
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
  name: deployment.untold.app
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:34:07Z"
  evidence:
    cpuLimitCores: 0.5
    nextCPULimitCores: 1
    recommendedIsStep: true
    replicas: 1
    throttlePercentage: 97
  finding: LimitUntold
  insights:
  - Throttled in 97.0% of periods at a CPU limit of 500m
  - The container often has more work than its limit allows, so its CPU demand is
    not known yet
  severity: warning
  workloadKind: Deployment
  workloadName: untold
status:
  columns:
    impact: none measured
    limit: 500m
    setTo: 1000m
    throttled: 97%
  conditions:
  - lastTransitionTime: "2027-01-05T10:34:38Z"
    message: an alert fires
    observedGeneration: 1
    reason: Signalled
    status: "True"
    type: Active
  firstSeen: "2027-01-05T10:34:38Z"
  impact:
    type: NoMeasuredHarm
  lastSeen: "2027-01-05T10:34:38Z"
  limitCores: 0.5
  observations:
  - evidence:
      cpuLimitCores: 0.5
      nextCPULimitCores: 1
      recommendedIsStep: true
      replicas: 1
      throttlePercentage: 97
    finding: LimitUntold
    observedAt: "2027-01-05T10:34:38Z"
    since: "2027-01-05T10:34:07Z"
    source: Alert
  observedGeneration: 1
  phase: Active
  recommendations:
  - action: raise_and_remeasure
    confidence: medium
    explanation: This limit is a step that may be too low or too high, because throttling
      hides the demand.
    limitKind: Step
    reason: 'This limit is a step that may be too low or too high, because throttling
      hides the demand. There is no command, because it is unknown whether the change
      is safe: the operator runs without access to the cluster.'
    suggestedValue: 1000m
    warnings: 'There is no command, because it is unknown whether the change is safe:
      the operator runs without access to the cluster.'
  worstReplica:
    impact:
      type: NoMeasuredHarm
    limitCores: 0.5
    replicas: 1
    throttlePercentage: 97
