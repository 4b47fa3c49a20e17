apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  creationTimestamp: "2027-01-05T10:13:21Z"
  generation: 17
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: cpu_throttle
  name: webhook-86cd46888-qczx8-kw
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:33:10Z"
  evidence:
    actualCPUCores: 0.0087
    cpuLimitCores: 0.1
    cpuRequestCores: 0.01
    kernelInstrumented: true
    nodeCPUs: 2
    periodSeconds: 60
    prediction:
      confidence: medium
      outcome: predicted
      peakCores: 1.035
      periods: 181
      readyCPUs: 1
      throttleRatio: 0.6854
      windowSeconds: 110.3
    qosClass: Burstable
    quotaUse:
      groups:
      - kind: threads
        name: node
        percent: 100
        threads: 3
      samples: 2969
    rareRequestDelaySeconds: 0.9686
    recommendedCPULimitCores: 1.1
    reportedCPUCores: 0.0082
    reportedPercent: 8.2
    reportedPercentOfLimit: 8.2
    throttlePercentage: 75
    throttledIdlePercent: 61.57
    throttledSeconds: 4.306
    throttlingExplained: true
    whatIf:
    - high: 0.9529
      limitCores: 0.05
      low: 0.7499
      throttleRatio: 0.867
    - high: 0.9066
      limitCores: 0.075
      low: 0.6615
      throttleRatio: 0.8034
    - high: 0.1742
      limitCores: 1.1
      low: 0
      throttleRatio: 0
  insights:
  - 'CPU throttling detected: 75.0% throttled'
  - Metrics show 8% usage, kernel shows 75% throttled
  - The container is nearly idle, and the kernel counts only the few periods in which
    it runs
  - Threads were throttled for 4.3 s in 60 s, summed over CPUs
  - The CPU was idle for 62% of the throttled time
  nodeName: node-1
  podName: webhook-86cd46888-qczx8
  podUID: b11a51f8-94d8-4115-ab2c-7bdf010e571d
  severity: info
  signalType: cpu_throttle
  source: ebpf
  workload: deployment/webhook
status:
  columns:
    impact: rare requests +969ms
    limit: 100m
    setTo: 1100m
    throttled: 75%
    usage: 9m
  conditions:
  - lastTransitionTime: "2027-01-05T10:13:21Z"
    message: reported by at least one source and not resolved
    observedGeneration: 17
    reason: Signalled
    status: "True"
    type: Active
  - lastTransitionTime: "2027-01-05T10:13:21Z"
    message: the recommendations match the current spec
    observedGeneration: 17
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:13:21Z"
  impact:
    rareRequestDelaySeconds: 0.9686
    type: NoMeasuredHarm
  lastSeen: "2027-01-05T10:33:13Z"
  observedGeneration: 17
  occurrences: 17
  phase: Active
  recommendations:
  - action: increase_cpu_limits
    command: kubectl patch pod webhook-86cd46888-qczx8 --namespace shop --subresource
      resize --patch '{"spec":{"containers":[{"name":"app","resources":{"limits":{"cpu":"1100m"}}}]}}'
    confidence: medium
    limitKind: Enough
    predicted:
      afterRatio: 0
      beforeRatio: 0.6854
      high: 0.1742
      low: 0
    reason: The container is throttled in 68.5% of 181 periods at 100m. At 1100m,
      the prediction is 0.0% (likely 0.0% to 17.4%).
    suggestedValue: 1100m
  - action: remove_cpu_limit
    confidence: low
    reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
      sets the container's share, but a small request can still mean long waits. The
      container may then use about 1035m instead of 100m in its busiest period, which
      can delay neighbors on a full node. A LimitRange or a ResourceQuota may require
      a limit. A Guaranteed pod becomes Burstable. A limit can't be removed in place,
      so change the pod template. kernel-gossip gives no CPU limit advice for a container
      without a limit.
  - action: review_resource_requests
    confidence: medium
    reason: The CPU request determines where the pod is scheduled, and how much CPU
      it gets on a busy node. Request at least 10m, because the container uses 9m
      while it is throttled.
    suggestedValue: 10m
  sources:
  - active: true
    name: ebpf
    observedAt: "2027-01-05T10:33:10.442860Z"
