apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  creationTimestamp: "2027-01-05T10:34:48Z"
  generation: 1
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: cpu_throttle
  name: pixie-7d4b9c5f6-x2x4q-kw
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:34:47Z"
  evidence:
    actualCPUCores: 0.45
    periodSeconds: 60
    reportedCPUCores: 0.2
    reportedPercent: 20
    throttlePercentage: 78.5
  insights:
  - 'CPU throttling detected: 78.5% throttled'
  - Metrics show 20% usage, kernel shows 78% throttled
  podName: pixie-7d4b9c5f6-x2x4q
  severity: warning
  signalType: cpu_throttle
  source: pixie
status:
  columns:
    impact: none measured
    setTo: 1100m
    throttled: 78%
    usage: 450m
  conditions:
  - lastTransitionTime: "2027-01-05T10:34:48Z"
    message: reported by at least one source and not resolved
    observedGeneration: 1
    reason: Signalled
    status: "True"
    type: Active
  - lastTransitionTime: "2027-01-05T10:34:48Z"
    message: the recommendations match the current spec
    observedGeneration: 1
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:34:48Z"
  impact:
    type: NoMeasuredHarm
  lastSeen: "2027-01-05T10:34:48Z"
  observedGeneration: 1
  occurrences: 1
  phase: Active
  recommendations:
  - action: increase_cpu_limits
    confidence: low
    limitKind: Step
    reason: The container is throttled in 78.5% of periods. Its limit is not known,
      but its usage shows that the limit is at most 573m. This limit is a step that
      may be too low or too high, because throttling hides the demand.
    suggestedValue: 1100m
  - action: review_resource_requests
    confidence: medium
    reason: The CPU request determines where the pod is scheduled, and how much CPU
      it gets on a busy node. Request at least 450m, because the container uses 450m
      while it is throttled.
    suggestedValue: 450m
  sources:
  - active: true
    name: pixie
    observedAt: "2027-01-05T10:34:47.722834Z"
