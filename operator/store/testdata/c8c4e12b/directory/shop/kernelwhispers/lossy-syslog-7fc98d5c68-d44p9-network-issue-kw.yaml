apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  creationTimestamp: "2027-01-05T10:13:16Z"
  generation: 5
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: network_issue
  name: lossy-syslog-7fc98d5c68-d44p9-network-issue-kw
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:33:19Z"
  evidence:
    values:
      accept_queue_overflows: 0
      connections: 6
      connections_refused: 0
      drops: 8008
      drops_socket_rcvbuff: 8008
      period_seconds: 59.0001
      resets_received: 0
      segments_received: 6
      segments_sent: 12
      tcp_retransmits: 0
  insights:
  - 'The kernel drops 136 packets per second (8008 in 59 s): socket_rcvbuff 8008'
  nodeName: node-1
  podName: lossy-syslog-7fc98d5c68-d44p9
  podUID: 9c50a07c-ab29-40e5-94a4-9d76efa5c006
  severity: warning
  signalType: network_issue
  source: ebpf
  workload: deployment/lossy-syslog
status:
  columns:
    impact: none measured
  conditions:
  - lastTransitionTime: "2027-01-05T10:13:16Z"
    message: reported by at least one source and not resolved
    observedGeneration: 5
    reason: Signalled
    status: "True"
    type: Active
  - lastTransitionTime: "2027-01-05T10:13:16Z"
    message: the recommendations match the current spec
    observedGeneration: 5
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:13:16Z"
  impact:
    type: NoMeasuredHarm
  lastSeen: "2027-01-05T10:33:19Z"
  observedGeneration: 5
  occurrences: 5
  phase: Active
  recommendations:
  - action: raise_receive_buffer
    confidence: medium
    reason: The socket's receive buffer is full, because the process reads more slowly
      than packets arrive. If the process is throttled, fix that first. Otherwise
      read faster, or raise SO_RCVBUF and net.core.rmem_max.
  sources:
  - active: true
    name: ebpf
    observedAt: "2027-01-05T10:33:19.443060Z"
