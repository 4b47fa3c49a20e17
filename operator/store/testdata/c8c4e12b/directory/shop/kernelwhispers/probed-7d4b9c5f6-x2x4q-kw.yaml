apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  creationTimestamp: "2027-01-05T10:34:44Z"
  generation: 1
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: cpu_throttle
  name: probed-7d4b9c5f6-x2x4q-kw
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:34:43Z"
  evidence:
    actualCPUCores: 0.26
    cpuLimitCores: 0.5
    kernelInstrumented: true
    periodSeconds: 60
    prediction:
      burstThrottleRatio: 0.4
      confidence: high
      nextCPULimitCores: 2
      outcome: predicted
      peakCores: 3.5
      periods: 600
      threads: 4
      threadsThrottleRatio: 0.1
      throttleRatio: 0.923
      windowSeconds: 60
    qosClass: Burstable
    quotaUse:
      groups:
      - kind: exec_probe
        name: python3
        percent: 88
        threads: 1
      probePercent: 88
      probes:
      - liveness
      samples: 900
    recommendedCPULimitCores: 1.9
    reportedCPUCores: 0.24
    reportedPercent: 48
    reportedPercentOfLimit: 48
    runqueueWaitPercent: 12.5
    throttlePercentage: 92.3
    throttledSeconds: 12.5
    whatIf:
    - limitCores: 1.5
      throttleRatio: 0.25
    - high: 0.04
      limitCores: 1.9
      low: 0
      throttleRatio: 0.01
  insights:
  - 'Try first: The liveness probe''s command used 88% of the CPU time. Use a cheaper
    command, or a TCP, HTTP or gRPC probe'
  - 'CPU throttling detected: 92.3% throttled'
  - Metrics show 48% usage, kernel shows 92% throttled
  - 'The limit went from 250m to 500m: 100.0% of periods were throttled before, and
    92.0% after. The prediction was 90.0% (likely 80.0% to 100.0%)'
  - Threads were throttled for 12.5 s in 60 s, summed over CPUs
  nodeName: node-1
  podName: probed-7d4b9c5f6-x2x4q
  podUID: bfa8f224-4c13-42ce-83fd-4ea22453507c
  severity: warning
  signalType: cpu_throttle
  source: ebpf
  workload: deployment/probed
status:
  columns:
    impact: none measured
    limit: 500m
    setTo: 1900m
    throttled: 92%
    usage: 260m
  conditions:
  - lastTransitionTime: "2027-01-05T10:34:44Z"
    message: reported by at least one source and not resolved
    observedGeneration: 1
    reason: Signalled
    status: "True"
    type: Active
  - lastTransitionTime: "2027-01-05T10:34:44Z"
    message: the recommendations match the current spec
    observedGeneration: 1
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:34:44Z"
  impact:
    type: NoMeasuredHarm
  lastSeen: "2027-01-05T10:34:44Z"
  limitChanges:
  - after:
      cpuUsageCores: 0.26
    beforeRatio: 1
    fromCores: 0.25
    high: 1
    limitCores: 0.5
    low: 0.8
    measuredRatio: 0.92
    observedAt: "2027-01-05T10:24:43Z"
    predictedRatio: 0.9
  observedGeneration: 1
  occurrences: 1
  phase: Active
  recommendations:
  - action: increase_cpu_limits
    command: kubectl patch pod probed-7d4b9c5f6-x2x4q --namespace shop --subresource
      resize --patch '{"spec":{"containers":[{"name":"app","resources":{"limits":{"cpu":"1900m"}}}]}}'
    confidence: high
    limitKind: Enough
    predicted:
      afterRatio: 0.01
      beforeRatio: 0.923
      high: 0.04
      low: 0
    reason: The container is throttled in 92.3% of 600 periods at 500m. At 1900m,
      the prediction is 1.0% (likely 0.0% to 4.0%).
    suggestedValue: 1900m
  - action: remove_cpu_limit
    confidence: low
    reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
      sets the container's share, but a small request can still mean long waits. The
      container may then use about 3500m instead of 500m in its busiest period, which
      can delay neighbors on a full node. A LimitRange or a ResourceQuota may require
      a limit. A Guaranteed pod becomes Burstable. A limit can't be removed in place,
      so change the pod template. kernel-gossip gives no CPU limit advice for a container
      without a limit.
  - action: review_resource_requests
    confidence: medium
    reason: The CPU request determines where the pod is scheduled, and how much CPU
      it gets on a busy node. Request at least 300m, because the container uses 260m
      while it is throttled.
    suggestedValue: 300m
  - action: use_cheaper_probe
    confidence: medium
    reason: The liveness probe's command used 88% of the CPU time. Use a cheaper command,
      or a TCP, HTTP or gRPC probe.
  sources:
  - active: true
    name: ebpf
    observedAt: "2027-01-05T10:34:43.156438Z"
