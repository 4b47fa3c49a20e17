apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata:
  creationTimestamp: "2027-01-05T10:34:46Z"
  generation: 1
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: security_event
  name: leaky-7d4b9c5f6-x2x4q-security-event-kw
  namespace: shop
spec:
  containerName: app
  detectedAt: "2027-01-05T10:34:45Z"
  evidence:
    process:
      ancestry:
      - sh
      - containerd-shim
      binary: /bin/mount
      comm: mount
      detail: tmpfs on /mnt
      event: mount
      pid: 4711
      uid: 0
    values:
      bpf: 5
      mount: 2
      period_seconds: 60
  insights:
  - Suspicious activity was detected during a window of 60 s
  - The container used BPF, or tried to (bpf, 5 times)
  - The container mounted a filesystem, or tried to (mount, 2 times)
  - 'The last mount event was caused by /bin/mount (mount, pid 4711, uid 0), child
    of sh, child of containerd-shim: tmpfs on /mnt'
  nodeName: node-1
  podName: leaky-7d4b9c5f6-x2x4q
  podUID: 46f85ac2-3656-4b77-984d-2a01ce00781f
  severity: warning
  signalType: security_event
  source: ebpf
  workload: deployment/leaky
status:
  columns:
    impact: none measured
  conditions:
  - lastTransitionTime: "2027-01-05T10:34:46Z"
    message: reported by at least one source and not resolved
    observedGeneration: 1
    reason: Signalled
    status: "True"
    type: Active
  - lastTransitionTime: "2027-01-05T10:34:46Z"
    message: the recommendations match the current spec
    observedGeneration: 1
    reason: AdviceGiven
    status: "True"
    type: Analysed
  firstSeen: "2027-01-05T10:34:46Z"
  impact:
    type: NoMeasuredHarm
  lastSeen: "2027-01-05T10:34:46Z"
  observedGeneration: 1
  occurrences: 1
  phase: Active
  recommendations:
  - action: investigate_process
    confidence: high
    reason: First find out who started this process. Keep the pod running, and check
      the process and its parents, the image, and who has permission to exec into
      the pod.
    suggestedValue: mount
  - action: drop_capabilities
    confidence: medium
    reason: Most BPF operations need CAP_BPF or CAP_SYS_ADMIN. BPF programs can observe
      and change what other containers do. Drop the capability in securityContext.capabilities,
      or drop ALL and add only those that the container needs. A privileged container
      always has every capability.
    suggestedValue: BPF
  - action: apply_seccomp_profile
    confidence: high
    reason: Set securityContext.seccompProfile.type. The runtime's default seccomp
      profile blocks these system calls unless the container has the capability for
      them.
    suggestedValue: RuntimeDefault
  - action: drop_capabilities
    confidence: medium
    reason: This system call needs CAP_SYS_ADMIN, which allows many kinds of container
      escape. Drop the capability in securityContext.capabilities, or drop ALL and
      add only those that the container needs. A privileged container always has every
      capability.
    suggestedValue: SYS_ADMIN
  - action: allow_security_event
    confidence: low
    reason: If this activity is expected, add the pod's namespace and labels to the
      exporter's --security.allow-file. Allowed events are still counted, but they
      create no finding.
    suggestedValue: bpf,mount
  sources:
  - active: true
    name: ebpf
    observedAt: "2027-01-05T10:34:45.661560Z"
