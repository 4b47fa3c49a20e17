apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  creationTimestamp: "2027-01-05T10:12:55Z"
  generation: 10
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: cpu_throttle
  name: encoder-6cc97dff8d-gz5nb-kw
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:34:22Z"
  evidence:
    actualCPUCores: 0.0565
    cpuLimitCores: 0.1
    cpuRequestCores: 0.01
    kernelInstrumented: true
    nodeCPUs: 2
    periodSeconds: 60
    prediction:
      nextCPULimitCores: 1.1
      outcome: saturated
      peakCores: 1
      periods: 612
      readyCPUs: 2
      throttleRatio: 0.9853
      windowSeconds: 120
    qosClass: Burstable
    queueSeconds: 60
    quotaUse:
      groups:
      - kind: threads
        name: x264
        percent: 100
        threads: 7
      samples: 12252
    recommendedCPULimitCores: 1.1
    recommendedIsStep: true
    reportedCPUCores: 0.0381
    reportedPercent: 38.1
    reportedPercentOfLimit: 38.1
    saturated: true
    throttlePercentage: 98.27
    throttledIdlePercent: 64.83
    throttledSeconds: 51.16
  insights:
  - 'CPU throttling detected: 98.3% throttled'
  - Metrics show 38% usage, kernel shows 98% throttled
  - Threads were throttled for 51.2 s in 60 s, summed over CPUs
  - The CPU was idle for 65% of the throttled time
  nodeName: node-1
  podName: encoder-6cc97dff8d-gz5nb
  podUID: f2c5a128-411d-4209-b6d8-4761d3ade06c
  severity: warning
  signalType: cpu_throttle
  source: ebpf
  workload: deployment/encoder
status:
  columns:
    impact: saturated
    limit: 100m
    setTo: 1100m
    throttled: 98%
    usage: 56m
  conditions:
  - lastTransitionTime: "2027-01-05T10:12:55Z"
    message: reported by at least one source and not resolved
    observedGeneration: 10
    reason: Signalled
    status: "True"
    type: Active
  - lastTransitionTime: "2027-01-05T10:12:55Z"
    message: the recommendations match the current spec
    observedGeneration: 10
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:12:55Z"
  impact:
    queueSeconds: 60
    saturated: true
    type: QueuedWork
  lastSeen: "2027-01-05T10:34:22Z"
  observedGeneration: 10
  occurrences: 10
  phase: Active
  recommendations:
  - action: raise_and_remeasure
    command: kubectl patch pod encoder-6cc97dff8d-gz5nb --namespace shop --subresource
      resize --patch '{"spec":{"containers":[{"name":"app","resources":{"limits":{"cpu":"1100m"}}}]}}'
    confidence: medium
    limitKind: Step
    reason: This limit is a step that may be too low or too high, because throttling
      hides the demand.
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
      it gets on a busy node. Request at least 60m, because the container uses 56m
      while it is throttled.
    suggestedValue: 60m
  sources:
  - active: true
    name: ebpf
    observedAt: "2027-01-05T10:34:22.443260Z"
