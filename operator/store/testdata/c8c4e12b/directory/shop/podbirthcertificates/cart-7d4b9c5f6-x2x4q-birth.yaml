apiVersion: kernel-gossip.dev/v1alpha1
kind: PodBirthCertificate
metadata:
  creationTimestamp: "2027-01-05T10:34:47Z"
  generation: 1
  labels:
    app.kubernetes.io/managed-by: kernel-gossip
    kernel-gossip.dev/signal-type: pod_creation
  name: cart-7d4b9c5f6-x2x4q-birth
  namespace: shop
spec:
  cgroupWrites: 64
  complete: false
  containers:
  - containerID: 0f3a
    createdOffset: 791ms
    entrypoint: /bin/app
    entrypointOffset: 924.1ms
    name: app
    setupSyscalls: 3000
    startedOffset: 912ms
    syscalls: 6000
  - init: true
    name: setup
  detectedAt: "2027-01-05T10:34:46Z"
  duration: 924ms
  execs: 12
  failed: true
  failure: app never reached its entrypoint
  incompleteReasons:
  - the shim is older than the exporter
  insights:
  - 'Pod start took 924ms: 14918 syscalls (8473 of them for setup), 15 namespace operations,
    64 cgroup writes'
  - 'The start failed: app never reached its entrypoint'
  - The longest stage was bridge of container app (cni). It took 47ms of 924ms (5%)
  - Beginning 358ms into the start, the kernel recorded no activity of the pod for
    433ms (47% of the start). Check image pulls, volume mounts and delays in the kubelet
  - 'The start was only partly recorded: the shim is older than the exporter'
  - Daemons made 5120 more syscalls during the start, on behalf of 2 pods that were
    starting at the same time
  longestStage: image pull or other wait, 433ms
  mounts: 91
  namespaceOperations: 15
  namespaces:
  - created: 1
    entered: 2
    kind: net
  network:
    addresses:
    - 10.0.0.2/24
    firewallRules: 0
    interfaces:
    - eth0
    routes:
    - default via 10.0.0.1 dev eth0
  nodeName: node-1
  podName: cart-7d4b9c5f6-x2x4q
  podUID: da84c1dc-3fed-465f-ac64-1a8a1b3365d0
  roles:
  - container: app
    role: runc init
    syscalls: 3484
  - role: containerd-shim
    syscalls: 10
  setupSyscalls: 8473
  sharedWork:
    births: 2
    syscalls: 5120
  stages:
  - action: bind
    actor: scheduler
    duration: 0s
    offset: -2s
    precision: 1s
  - action: bridge
    actor: cni
    container: app
    duration: 47ms
    offset: 311ms
  totalSyscalls: 14918
