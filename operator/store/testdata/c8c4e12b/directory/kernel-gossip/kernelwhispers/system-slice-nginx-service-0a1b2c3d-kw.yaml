apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  creationTimestamp: "2027-01-05T10:34:49Z"
  generation: 1
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: cpu_throttle
  name: system-slice-nginx-service-0a1b2c3d-kw
  namespace: kernel-gossip
spec:
  cgroupPath: /system.slice/nginx.service
  detectedAt: "2027-01-05T10:34:48Z"
  evidence:
    actualCPUCores: 1
    cpuLimitCores: 1
    periodSeconds: 60
    throttlePercentage: 80
  insights:
  - 'CPU throttling detected: 80.0% throttled'
  nodeName: node-1
  podName: system-slice-nginx-service-0a1b2c3d
  severity: warning
  signalType: cpu_throttle
  source: ebpf
status:
  columns:
    impact: none measured
    limit: 1000m
    setTo: 2100m
    throttled: 80%
    usage: 1000m
  conditions:
  - lastTransitionTime: "2027-01-05T10:34:49Z"
    message: reported by at least one source and not resolved
    observedGeneration: 1
    reason: Signalled
    status: "True"
    type: Active
  - lastTransitionTime: "2027-01-05T10:34:49Z"
    message: the recommendations match the current spec
    observedGeneration: 1
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:34:49Z"
  impact:
    type: NoMeasuredHarm
  lastSeen: "2027-01-05T10:34:49Z"
  observedGeneration: 1
  occurrences: 1
  phase: Active
  recommendations:
  - action: increase_cpu_limits
    command: systemctl set-property nginx.service CPUQuota=210%
    confidence: low
    limitKind: Step
    reason: The container is throttled in 80.0% of periods at a limit of 1000m. This
      limit is a step that may be too low or too high, because throttling hides the
      demand.
    suggestedValue: 2100m
  sources:
  - active: true
    name: ebpf
    observedAt: "2027-01-05T10:34:48.743161Z"
