apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  creationTimestamp: "2027-01-05T10:33:11Z"
  generation: 1
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: cpu_starvation
  name: victim-5cf9dff747-2lm82-cpu-starvation-kw
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:33:09Z"
  evidence:
    cpuTakenBy:
    - name: crowded/neighbor-6dbdf4b878-p9j6l/app
      waitPercent: 88.35
    - name: /kernel-gossip-e2e/control
      waitPercent: 5.72
    - name: crowded/victim-5cf9dff747-2lm82/app
      waitPercent: 2.03
    cpuWait:
      culprit: crowded/neighbor-6dbdf4b878-p9j6l/app
      group: other_pods
      ownPercent: 2.03
      podsPercent: 89.83
      systemPercent: 6.78
    values:
      period_seconds: 60.0003
      runqueue_wait_percent: 94.1883686193012
      server: 1
  insights:
  - 'CPU starvation: threads waited for a CPU 94.2% of the time that they were runnable'
  - Most of the waiting (88%) was caused by crowded/neighbor-6dbdf4b878-p9j6l/app
  - Application experiencing severe resource starvation
  nodeName: node-1
  podName: victim-5cf9dff747-2lm82
  podUID: d36215c9-4f78-4fa7-a5d8-562824c97b80
  severity: critical
  signalType: cpu_starvation
  source: ebpf
  workload: deployment/victim
status:
  columns:
    impact: stalled 94%
  conditions:
  - lastTransitionTime: "2027-01-05T10:33:11Z"
    message: reported by at least one source and not resolved
    observedGeneration: 1
    reason: Signalled
    status: "True"
    type: Active
  - lastTransitionTime: "2027-01-05T10:33:11Z"
    message: the recommendations match the current spec
    observedGeneration: 1
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:33:11Z"
  impact:
    percentage: 94
    type: Stalled
  lastSeen: "2027-01-05T10:33:11Z"
  observedGeneration: 1
  occurrences: 1
  phase: Active
  recommendations:
  - action: review_resource_requests
    confidence: medium
    reason: Other pods use the CPU. The CPU request, not the limit, sets the container's
      share of a busy node, so compare it with their requests.
  - action: spread_load
    confidence: medium
    reason: Other workloads on the node use the CPU. Spread the load with topology
      spread constraints, pod anti-affinity, more replicas or more nodes.
  sources:
  - active: true
    name: ebpf
    observedAt: "2027-01-05T10:33:09.442860Z"
