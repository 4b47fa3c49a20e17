apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  creationTimestamp: "2027-01-05T10:12:58Z"
  generation: 16
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: cpu_throttle
  name: crash-loop-c99cd8bbc-lz9d4-kw
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:33:09Z"
  evidence:
    actualCPUCores: 0.1001
    cpuLimitCores: 0.1
    cpuRequestCores: 0.01
    kernelInstrumented: true
    nodeCPUs: 2
    periodSeconds: 16.273
    prediction:
      outcome: too_short
      periods: 140
      throttleRatio: 0.9214
      windowSeconds: 14
    qosClass: Burstable
    quotaUse:
      groups:
      - kind: threads
        name: python3
        percent: 99
        threads: 1
      - kind: threads
        name: runc:[2:INIT]
        percent: 1
        threads: 3
      samples: 619
    reportedCPUCores: 0.1
    reportedPercent: 100
    reportedPercentOfLimit: 100
    throttlePercentage: 99.38
    throttledIdlePercent: 69.2
    throttledSeconds: 14.132
  insights:
  - 'CPU throttling detected: 99.4% throttled'
  - Threads were throttled for 14.1 s in 16 s, summed over CPUs
  - The CPU was idle for 69% of the throttled time
  nodeName: node-1
  podName: crash-loop-c99cd8bbc-lz9d4
  podUID: 55b6df0b-7e45-4835-8e52-c021d08ad3c9
  severity: info
  signalType: cpu_throttle
  source: ebpf
  workload: deployment/crash-loop
status:
  columns:
    impact: none measured
    limit: 100m
    throttled: 99%
    usage: 100m
  conditions:
  - lastTransitionTime: "2027-01-05T10:26:24Z"
    message: reported by at least one source and not resolved
    observedGeneration: 16
    reason: Signalled
    status: "True"
    type: Active
  - lastTransitionTime: "2027-01-05T10:12:58Z"
    message: the recommendations match the current spec
    observedGeneration: 16
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:12:58Z"
  impact:
    type: NoMeasuredHarm
  lastSeen: "2027-01-05T10:33:12Z"
  observedGeneration: 16
  occurrences: 16
  phase: Active
  recommendations:
  - action: increase_cpu_limits
    confidence: low
    reason: The recommended limit is not known yet. A recommendation usually needs
      60 to 90 seconds of measurements at the current limit.
  - action: review_resource_requests
    confidence: medium
    reason: The CPU request determines where the pod is scheduled, and how much CPU
      it gets on a busy node. Request at least 150m, because the container uses 100m
      while it is throttled.
    suggestedValue: 150m
  sources:
  - active: true
    name: ebpf
    observedAt: "2027-01-05T10:33:09.442960Z"
