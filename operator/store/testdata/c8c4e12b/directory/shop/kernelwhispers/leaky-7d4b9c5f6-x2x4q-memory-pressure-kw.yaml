apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  creationTimestamp: "2027-01-05T10:34:45Z"
  generation: 1
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: memory_pressure
  name: leaky-7d4b9c5f6-x2x4q-memory-pressure-kw
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:34:44Z"
  evidence:
    reportedPercent: 100
    reportedPercentOfLimit: 100
    values:
      full_pressure_percent: 12
      memory_limit_bytes: 268435456
      oom_kills: 2
      oom_node: 0
      oom_victim_pid: 4711
      period_seconds: 60
      reclaim_stall_seconds: 3.5
      some_pressure_percent: 43.5
      working_set_bytes: 268435456
  insights:
  - 'Memory pressure detected: stalled 43.5% of the time while reclaiming memory'
  - Reported usage is 100% of the limit, but the container spent 44% of the time reclaiming
    memory
  - The kernel killed 2 processes because the container reached its memory limit
  nodeName: node-1
  podName: leaky-7d4b9c5f6-x2x4q
  podUID: 46f85ac2-3656-4b77-984d-2a01ce00781f
  severity: critical
  signalType: memory_pressure
  source: ebpf
  workload: deployment/leaky
status:
  columns:
    impact: OOM kills
    limit: 256Mi
    setTo: 384Mi
  conditions:
  - lastTransitionTime: "2027-01-05T10:34:45Z"
    message: reported by at least one source and not resolved
    observedGeneration: 1
    reason: Signalled
    status: "True"
    type: Active
  - lastTransitionTime: "2027-01-05T10:34:45Z"
    message: the recommendations match the current spec
    observedGeneration: 1
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:34:45Z"
  impact:
    count: 2
    type: OOMKills
  lastSeen: "2027-01-05T10:34:45Z"
  observedGeneration: 1
  occurrences: 1
  phase: Active
  recommendations:
  - action: increase_memory_limits
    confidence: low
    reason: The container needed more than its limit of 256 MiB, by an unknown amount.
      Raise the limit, then measure again.
    suggestedValue: 384Mi
  - action: review_resource_requests
    confidence: medium
    reason: Requests decide where the pod is scheduled and which pods are evicted
      first when the node runs out of memory. Request at least the container's peak
      usage.
    suggestedValue: 256Mi
  sources:
  - active: true
    name: ebpf
    observedAt: "2027-01-05T10:34:44.686648Z"
