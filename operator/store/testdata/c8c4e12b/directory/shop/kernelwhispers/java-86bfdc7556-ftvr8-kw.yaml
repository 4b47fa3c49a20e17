apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  creationTimestamp: "2027-01-05T10:13:47Z"
  generation: 10
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: cpu_throttle
  name: java-86bfdc7556-ftvr8-kw
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:32:11Z"
  evidence:
    actualCPUCores: 0.0483
    cpuLimitCores: 0.15
    cpuRequestCores: 0.01
    kernelInstrumented: true
    nodeCPUs: 2
    periodSeconds: 60.002
    prediction:
      confidence: medium
      outcome: predicted
      peakCores: 0.6451
      periods: 1200
      readyCPUs: 1.97
      throttleRatio: 0.1208
      windowSeconds: 120
    qosClass: Burstable
    quotaUse:
      gcPercent: 11
      groups:
      - kind: threads
        name: pool-*-thread-*
        percent: 78
        threads: 16
      - kind: jvm_gc
        percent: 12
        threads: 9
      - kind: jvm_compiler
        percent: 8
        threads: 2
      samples: 2681
    recommendedCPULimitCores: 1.1
    recommendedIsStep: true
    reportedCPUCores: 0.0449
    reportedPercent: 29.93
    reportedPercentOfLimit: 29.93
    requests:
      perSecond: 6.04
      slowestSeconds: 0.4595
      slowestThrottledSeconds: 0.3869
    runningCPULimitCores: 0.7
    startupCPULimitCores: 0.8
    throttleDelayLowerBoundSeconds: 0.0605
    throttlePercentage: 18
    throttledIdlePercent: 65.68
    throttledRequestSeconds: 0.1026
    throttledRequestsPercent: 18.16
    throttledSeconds: 6.60219
    whatIf:
    - high: 0.435
      limitCores: 0.1125
      low: 0.0995
      throttleRatio: 0.2545
    - high: 0.1246
      limitCores: 0.225
      low: 0
      throttleRatio: 0.0515
    - high: 0.0847
      limitCores: 0.3
      low: 0
      throttleRatio: 0.0276
  insights:
  - The CPU limit delayed 18.2% of requests, by 103 ms on average
  - 'CPU throttling detected: 18.0% throttled'
  - Metrics show 30% usage, kernel shows 18% throttled
  - Threads were throttled for 6.6 s in 60 s, summed over CPUs
  - The CPU was idle for 66% of the throttled time
  nodeName: node-1
  podName: java-86bfdc7556-ftvr8
  podUID: 74ede6e9-00f8-4b9b-897a-811d421f8eee
  severity: warning
  signalType: cpu_throttle
  source: ebpf
  workload: deployment/java
status:
  columns:
    impact: latency +387ms
    limit: 150m
    setTo: 1100m
    throttled: 18%
    usage: 48m
  conditions:
  - lastTransitionTime: "2027-01-05T10:13:47Z"
    message: reported by at least one source and not resolved
    observedGeneration: 10
    reason: Signalled
    status: "True"
    type: Active
  - lastTransitionTime: "2027-01-05T10:13:47Z"
    message: the recommendations match the current spec
    observedGeneration: 10
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:13:47Z"
  impact:
    delaySeconds: 0.3869
    type: DelayedRequests
  lastSeen: "2027-01-05T10:32:12Z"
  observedGeneration: 10
  occurrences: 10
  phase: Active
  recommendations:
  - action: raise_and_remeasure
    command: kubectl patch pod java-86bfdc7556-ftvr8 --namespace shop --subresource
      resize --patch '{"spec":{"containers":[{"name":"app","resources":{"limits":{"cpu":"1100m"}}}]}}'
    confidence: medium
    limitKind: Step
    reason: This limit is a step that may be too low or too high, because throttling
      hides the demand.
    suggestedValue: 1100m
  - action: remove_cpu_limit
    confidence: low
    reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
      sets the container's share, but a small request can still mean long waits. The
      container may then use about 645m instead of 150m in its busiest period, which
      can delay neighbors on a full node. A LimitRange or a ResourceQuota may require
      a limit. A Guaranteed pod becomes Burstable. A limit can't be removed in place,
      so change the pod template. kernel-gossip gives no CPU limit advice for a container
      without a limit.
  - action: review_resource_requests
    confidence: medium
    reason: The CPU request determines where the pod is scheduled, and how much CPU
      it gets on a busy node. Request at least 50m, because the container uses 48m
      while it is throttled.
    suggestedValue: 50m
  sources:
  - active: true
    name: ebpf
    observedAt: "2027-01-05T10:32:11.445660Z"
