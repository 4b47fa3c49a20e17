apiVersion: kernel-gossip.dev/v1alpha1
kind: WorkloadWhisper
metadata:
  creationTimestamp: "2027-01-05T10:34:40Z"
  generation: 1
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
  name: deployment.oversized.app
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:34:09Z"
  evidence:
    cpuLimitCores: 2
    memoryLimitBytes: 268435456
    memoryRequestBytes: 67108864
    neededCPULimitCores: 0.4
    neededMemoryLimitBytes: 134217728
    neededMemoryRequestBytes: 100663296
    observedHours: 168
    replicas: 1
    throttlePercentage: 0
    weekCovered: true
  finding: LimitTooHigh
  insights:
  - Throttled in 0.0% of periods at a CPU limit of 2000m
  severity: info
  workloadKind: Deployment
  workloadName: oversized
status:
  columns:
    impact: none measured
    limit: 2000m
    setTo: 400m
    throttled: 0%
  conditions:
  - lastTransitionTime: "2027-01-05T10:34:40Z"
    message: an alert fires
    observedGeneration: 1
    reason: Signalled
    status: "True"
    type: Active
  firstSeen: "2027-01-05T10:34:40Z"
  impact:
    type: NoMeasuredHarm
  lastSeen: "2027-01-05T10:34:40Z"
  limitCores: 2
  observations:
  - evidence:
      cpuLimitCores: 2
      memoryLimitBytes: 268435456
      memoryRequestBytes: 67108864
      neededCPULimitCores: 0.4
      neededMemoryLimitBytes: 134217728
      neededMemoryRequestBytes: 100663296
      observedHours: 168
      replicas: 1
      throttlePercentage: 0
      weekCovered: true
    finding: LimitTooHigh
    observedAt: "2027-01-05T10:34:40Z"
    since: "2027-01-05T10:34:09Z"
    source: Alert
  observedGeneration: 1
  phase: Active
  recommendations:
  - action: decrease_cpu_limits
    confidence: medium
    explanation: The alert recommends this limit for all replicas.
    limitKind: Enough
    reason: 'The alert recommends this limit for all replicas. Warning: Runtimes such
      as the JVM, .NET and Go size their thread pools from the CPU limit, so their
      CPU count falls from 2 to 1. With one CPU, the JVM may switch to the serial
      garbage collector. There is no command, because it is unknown whether the change
      is safe: the operator runs without access to the cluster.'
    suggestedValue: 400m
    warnings: |-
      Warning: Runtimes such as the JVM, .NET and Go size their thread pools from the CPU limit, so their CPU count falls from 2 to 1. With one CPU, the JVM may switch to the serial garbage collector.
      There is no command, because it is unknown whether the change is safe: the operator runs without access to the cluster.
  - action: set_memory_requests
    confidence: medium
    reason: This request covers the largest working set of any replica, with room
      for the container runtime. The memory request grows from 64Mi to 108Mi. The
      workload will reserve 44Mi more memory in total.
    suggestedValue: 108Mi
  worstReplica:
    impact:
      type: NoMeasuredHarm
    limitCores: 2
    replicas: 1
    throttlePercentage: 0
