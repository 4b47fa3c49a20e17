apiVersion: kernel-gossip.dev/v1alpha1
kind: PodBirthCertificate
metadata: {name: web-0-birth, namespace: shop}
spec:
  podName: web-0
  detectedAt: "2026-03-01T12:00:05Z"
  complete: false
  incompleteReasons: [3 events were lost]
  failed: true
  failure: app never reached its entrypoint
  duration: 903ms
  totalSyscalls: 13002
  setupSyscalls: 7105
  namespaceOperations: 15
  cgroupWrites: 64
  insights:
  - 'Pod start took 903ms: 13002 syscalls (7105 of them for setup), 15 namespace operations, 64 cgroup writes'
  - 'Container app never reached its entrypoint: exec: "/bin/nope": stat /bin/nope: no such file or directory'
  - 'The longest stage was runc create (runtime). It took 273ms of 903ms (30%)'
  - 'The start was only partly recorded: 3 events were lost'
  stages:
  - {offset: 0s, actor: kubelet, action: pod cgroup made}
  - {offset: 311ms, duration: 47ms, actor: cni, action: bridge}
  - {offset: 430ms, duration: 273ms, actor: runtime, action: runc create}
  - {offset: 791ms, duration: 112ms, actor: runtime, action: runc create, container: app}
  containers:
  - {name: app, createdOffset: 791ms, failure: 'exec: "/bin/nope": stat /bin/nope: no such file or directory'}
