apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  creationTimestamp: "2027-01-05T10:13:15Z"
  generation: 65
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: container_restart
  name: crash-loop-c99cd8bbc-lz9d4-container-restart-kw
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:34:33Z"
  evidence:
    process:
      comm: runc
      event: kill
      pid: 22567
    values:
      cpu_limit: 0.1
      ended_seconds: 0.468690992
      exit_code: 137
      final_throttled_percent: 78.4446123537304
      lived_seconds: 20
      period_seconds: 18
      probe_failures: 3
      probe_timeout_seconds: 1
      recommended_cpu_limit: 1.1
      restarts: 65
      runqueue_wait_seconds: 0.4900000000000001
      runtime_signal: 1
      signal: 9
      stopped_percent: 89.99999999999999
  insights:
  - 'Stopped, likely because its liveness probe (1 s) failed 3 times. The container
    was throttled 90% of the time while the probe failed, so the CPU limit is the
    likely cause: raise the CPU limit.'
  - The container may have started so slowly that the probe never passed. If the restarts
    continue at the higher limit, look for a hang in the application.
  - The probe failure is inferred from how the container was stopped. The kubelet's
    Event is missing, which is normal in a crash loop because Events are rate-limited.
  - The container had run for 20s. This is restart 65 of the container.
  nodeName: node-1
  podName: crash-loop-c99cd8bbc-lz9d4
  podUID: 55b6df0b-7e45-4835-8e52-c021d08ad3c9
  severity: critical
  signalType: container_restart
  source: ebpf
  workload: deployment/crash-loop
status:
  columns:
    impact: 65 restarts
    limit: 100m
    setTo: 1100m
  conditions:
  - lastTransitionTime: "2027-01-05T10:13:15Z"
    message: reported by at least one source and not resolved
    observedGeneration: 65
    reason: Signalled
    status: "True"
    type: Active
  - lastTransitionTime: "2027-01-05T10:13:15Z"
    message: the recommendations match the current spec
    observedGeneration: 65
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:13:15Z"
  impact:
    count: 65
    type: Restarts
  lastSeen: "2027-01-05T10:34:34Z"
  observedGeneration: 65
  occurrences: 65
  phase: Active
  recommendations:
  - action: increase_cpu_limits
    command: kubectl patch pod crash-loop-c99cd8bbc-lz9d4 --namespace shop --subresource
      resize --patch '{"spec":{"containers":[{"name":"app","resources":{"limits":{"cpu":"1100m"}}}]}}'
    confidence: medium
    limitKind: Step
    reason: This limit is a step that may be too low or too high, because throttling
      hides the demand. A longer probe timeout would keep the container running, but
      its users would still get slow responses.
    suggestedValue: 1100m
  sources:
  - active: true
    name: ebpf
    observedAt: "2027-01-05T10:34:33.442560Z"
