apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  creationTimestamp: "2027-01-05T10:23:10Z"
  generation: 2
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: cpu_throttle
  name: mariadb-79cfd66bc5-b7gkj-kw
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:24:09Z"
  evidence:
    actualCPUCores: 0.0115
    cpuLimitCores: 0.1
    cpuRequestCores: 0.01
    kernelInstrumented: true
    nodeCPUs: 2
    periodSeconds: 60
    prediction:
      confidence: medium
      outcome: predicted
      peakCores: 0.1471
      periods: 863
      throttleRatio: 0.0161
      windowSeconds: 120
    qosClass: Burstable
    quotaUse:
      groups:
      - kind: threads
        name: mariadbd
        percent: 100
        threads: 4
      samples: 199
    recommendedCPULimitCores: 0.2
    reportedCPUCores: 0.0111
    reportedPercent: 11.1
    reportedPercentOfLimit: 11.1
    requests:
      perSecond: 6.33
      slowestSeconds: 0.0571
      slowestThrottledSeconds: 0.0423
    throttleDelayLowerBoundSeconds: 0
    throttlePercentage: 0.92
    throttledRequestSeconds: 0.084
    throttledRequestsPercent: 0.25
    throttledSeconds: 0.084
    whatIf:
    - high: 0.1809
      limitCores: 0.05
      low: 0.0186
      throttleRatio: 0.0808
    - high: 0.1094
      limitCores: 0.075
      low: 0
      throttleRatio: 0.0482
    - high: 0.041
      limitCores: 0.15
      low: 0
      throttleRatio: 0
    - high: 0.0331
      limitCores: 0.2
      low: 0
      throttleRatio: 0
    - high: 0.0331
      limitCores: 0.2
      low: 0
      throttleRatio: 0
  insights:
  - The CPU limit delayed 0.2% of requests, by 84 ms on average
  - 'CPU throttling detected: 0.9% throttled'
  - Metrics show 11% usage, kernel shows 1% throttled
  - Threads were throttled for 0.1 s in 60 s, summed over CPUs
  nodeName: node-1
  podName: mariadb-79cfd66bc5-b7gkj
  podUID: 417253ea-8e97-4034-803b-8495ae92ac4e
  severity: warning
  signalType: cpu_throttle
  source: ebpf
  workload: deployment/mariadb
status:
  columns:
    limit: 100m
    throttled: 1%
    usage: 10m
  conditions:
  - lastTransitionTime: "2027-01-05T10:26:49Z"
    message: all sources report that it has ended
    observedGeneration: 2
    reason: Recovered
    status: "False"
    type: Active
  - lastTransitionTime: "2027-01-05T10:23:10Z"
    message: the recommendations match the current spec
    observedGeneration: 2
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:23:10Z"
  lastSeen: "2027-01-05T10:24:10Z"
  observedGeneration: 2
  occurrences: 2
  phase: Resolved
  resolvedAt: "2027-01-05T10:26:49Z"
  sources:
  - active: false
    name: ebpf
    observedAt: "2027-01-05T10:26:49.444060Z"
