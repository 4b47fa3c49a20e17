apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  creationTimestamp: "2027-01-05T10:34:42Z"
  generation: 1
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: cpu_throttle
  name: cart-7d4b9c5f6-x2x4q-kw
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:34:11Z"
  evidence:
    actualCPUCores: 0.256
    cpuLimitCores: 0.5
    periodSeconds: 300
    reportedCPUCores: 0.24
    reportedPercent: 48
    reportedPercentOfLimit: 48
    throttlePercentage: 92.3
  insights:
  - 'CPU throttling detected: 92.3% throttled'
  - Metrics show 48% usage, kernel shows 92% throttled
  podName: cart-7d4b9c5f6-x2x4q
  severity: warning
  signalType: cpu_throttle
  source: alertmanager
status:
  columns:
    impact: none measured
    limit: 500m
    setTo: 1100m
    throttled: 92%
    usage: 256m
  conditions:
  - lastTransitionTime: "2027-01-05T10:34:42Z"
    message: reported by at least one source and not resolved
    observedGeneration: 1
    reason: Signalled
    status: "True"
    type: Active
  - lastTransitionTime: "2027-01-05T10:34:42Z"
    message: the recommendations match the current spec
    observedGeneration: 1
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:34:42Z"
  impact:
    type: NoMeasuredHarm
  lastSeen: "2027-01-05T10:34:42Z"
  observedGeneration: 1
  occurrences: 1
  phase: Active
  recommendations:
  - action: increase_cpu_limits
    confidence: low
    limitKind: Step
    reason: The container is throttled in 92.3% of periods at a limit of 500m. This
      limit is a step that may be too low or too high, because throttling hides the
      demand.
    suggestedValue: 1100m
  - action: allow_burst
    confidence: medium
    reason: On Linux 5.14 or newer, cpu.max.burst (cgroup v2) or cpu.cfs_burst_us
      (v1) lets busy periods use the quota that quiet periods left over. Kubernetes
      has no field for this setting, so use the container runtime to set it.
  - action: remove_cpu_limit
    confidence: low
    reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
      sets the container's share, but a small request can still mean long waits. Keep
      the limit if neighbors need strict isolation. A LimitRange or a ResourceQuota
      may require a limit. A Guaranteed pod becomes Burstable. A limit can't be removed
      in place, so change the pod template. kernel-gossip gives no CPU limit advice
      for a container without a limit.
  - action: review_resource_requests
    confidence: medium
    reason: The CPU request determines where the pod is scheduled, and how much CPU
      it gets on a busy node. Request at least 300m, because the container uses 256m
      while it is throttled.
    suggestedValue: 300m
  sources:
  - active: true
    name: alertmanager
    observedAt: "2027-01-05T10:34:42.941531Z"
