apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  annotations:
    kernel-gossip.dev/analysis: spec=dc9007469d insights=- severity=-
    note: seen on call
  creationTimestamp: "2027-01-05T10:35:02Z"
  generation: 1
  labels:
    team: payments
  name: by-user
  namespace: shop
spec:
  containerName: app
  evidence:
    actualCPUCores: 0.4
    throttleDelayLowerBoundSeconds: 0.3
    throttlePercentage: 70
    throttledRequestsPercent: 12
  insights:
  - The nightly import causes it
  podName: api-7d4b9c5f6-x2x4q
  severity: critical
  signalType: cpu_throttle
  source: manual
status:
  columns:
    impact: latency +300ms or more
    setTo: 1100m
    throttled: 70%
    usage: 400m
  conditions:
  - lastTransitionTime: "2027-01-05T10:35:01Z"
    message: reported by a user
    observedGeneration: 1
    reason: Signalled
    status: "True"
    type: Active
  - lastTransitionTime: "2027-01-05T10:35:01Z"
    message: the recommendations match the current spec
    observedGeneration: 1
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:35:01Z"
  impact:
    delaySeconds: 0.3
    lowerBound: true
    type: DelayedRequests
  lastSeen: "2027-01-05T10:35:01Z"
  observedGeneration: 1
  occurrences: 1
  phase: Active
  recommendations:
  - action: increase_cpu_limits
    confidence: low
    limitKind: Step
    reason: The container is throttled in 70.0% of periods. Its limit is not known,
      but its usage shows that the limit is at most 571m. This limit is a step that
      may be too low or too high, because throttling hides the demand.
    suggestedValue: 1100m
  - action: review_resource_requests
    confidence: medium
    reason: The CPU request determines where the pod is scheduled, and how much CPU
      it gets on a busy node. Request at least 400m, because the container uses 400m
      while it is throttled.
    suggestedValue: 400m
  sources:
  - active: true
    name: manual
    observedAt: "2027-01-05T10:35:01.729910Z"
