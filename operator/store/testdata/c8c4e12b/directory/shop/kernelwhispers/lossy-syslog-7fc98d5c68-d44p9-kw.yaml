apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  creationTimestamp: "2027-01-05T10:13:47Z"
  generation: 7
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: cpu_throttle
  name: lossy-syslog-7fc98d5c68-d44p9-kw
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:29:49Z"
  evidence:
    actualCPUCores: 0.0022
    cpuLimitCores: 0.02
    cpuRequestCores: 0.01
    droppedDatagramsPerSecond: 134.41
    kernelInstrumented: true
    nodeCPUs: 2
    periodSeconds: 60.001
    prediction:
      confidence: medium
      outcome: predicted
      peakCores: 0.0577
      periods: 231
      readyCPUs: 1
      throttleRatio: 0.4956
      windowSeconds: 118.6
    qosClass: Burstable
    queueSeconds: 0.1085
    quotaUse:
      groups:
      - kind: threads
        name: imudp(w*)
        percent: 55
        threads: 1
      - kind: threads
        name: rs:main Q:Reg
        percent: 43
        threads: 1
      - kind: threads
        name: in:imtcp
        percent: 2
        threads: 1
      samples: 551
    recommendedCPULimitCores: 0.15
    recommendedIsStep: true
    reportedCPUCores: 0.0022
    reportedPercent: 11
    reportedPercentOfLimit: 11
    throttlePercentage: 47.27
    throttledIdlePercent: 61.06
    throttledSeconds: 3.363
    whatIf:
    - high: 0.7885
      limitCores: 0.01
      low: 0.5031
      throttleRatio: 0.6646
    - high: 0.6836
      limitCores: 0.015
      low: 0.3792
      throttleRatio: 0.5223
  insights:
  - 'CPU throttling detected: 47.3% throttled'
  - Metrics show 11% usage, kernel shows 47% throttled
  - Threads were throttled for 3.4 s in 60 s, summed over CPUs
  - The CPU was idle for 61% of the throttled time
  nodeName: node-1
  podName: lossy-syslog-7fc98d5c68-d44p9
  podUID: 9c50a07c-ab29-40e5-94a4-9d76efa5c006
  severity: warning
  signalType: cpu_throttle
  source: ebpf
  workload: deployment/lossy-syslog
status:
  columns:
    impact: drops 134 datagrams/s
    limit: 20m
    setTo: 150m
    throttled: 47%
    usage: 2m
  conditions:
  - lastTransitionTime: "2027-01-05T10:13:47Z"
    message: reported by at least one source and not resolved
    observedGeneration: 7
    reason: Signalled
    status: "True"
    type: Active
  - lastTransitionTime: "2027-01-05T10:13:47Z"
    message: the recommendations match the current spec
    observedGeneration: 7
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:13:47Z"
  impact:
    droppedDatagramsPerSecond: 134
    type: DroppedDatagrams
  lastSeen: "2027-01-05T10:29:50Z"
  observedGeneration: 7
  occurrences: 7
  phase: Active
  recommendations:
  - action: raise_and_remeasure
    command: kubectl patch pod lossy-syslog-7fc98d5c68-d44p9 --namespace shop --subresource
      resize --patch '{"spec":{"containers":[{"name":"app","resources":{"limits":{"cpu":"150m"}}}]}}'
    confidence: medium
    limitKind: Step
    reason: This limit is a step that may be too low or too high, because throttling
      hides the demand.
    suggestedValue: 150m
  - action: remove_cpu_limit
    confidence: low
    reason: Without a limit, bursts can use idle CPU. On a busy node, the CPU request
      sets the container's share, but a small request can still mean long waits. The
      container may then use about 58m instead of 20m in its busiest period, which
      can delay neighbors on a full node. A LimitRange or a ResourceQuota may require
      a limit. A Guaranteed pod becomes Burstable. A limit can't be removed in place,
      so change the pod template. kernel-gossip gives no CPU limit advice for a container
      without a limit.
  - action: review_resource_requests
    confidence: medium
    reason: The CPU request determines where the pod is scheduled, and how much CPU
      it gets on a busy node. Request at least 10m, because the container uses 2m
      while it is throttled.
    suggestedValue: 10m
  sources:
  - active: true
    name: ebpf
    observedAt: "2027-01-05T10:29:49.443160Z"
