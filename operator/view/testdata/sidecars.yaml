apiVersion: kernel-gossip.dev/v1alpha1
kind: PodBirthCertificate
metadata: {name: web-0-birth, namespace: shop}
spec:
  podName: web-0
  podUID: 6f0f4f4e-0f0a-4bd6-9a3b-0d8a7c1f0b11
  nodeName: node-1
  detectedAt: "2026-03-01T12:00:05Z"
  complete: true
  failed: false
  duration: 1.412s
  totalSyscalls: 27816
  setupSyscalls: 15203
  namespaceOperations: 31
  cgroupWrites: 118
  mounts: 152
  execs: 21
  insights:
  - 'Pod start took 1.412s: 27816 syscalls (15203 of them for setup), 31 namespace operations, 118 cgroup writes'
  - Before the start, the pod waited about 3s for a node
  - 'The longest stage was runc create (runtime). It took 273ms of 1.412s (19%)'
  - Daemons made 5120 more syscalls meanwhile, for 2 pods that were starting
  sharedWork: {syscalls: 5120, births: 2}
  stages:
  - {offset: -3.5s, precision: 1s, duration: 3s, actor: scheduler, action: find a node, details: bound to node-1}
  - {offset: -500ms, precision: 1s, actor: kubelet, action: pod accepted, details: status.startTime}
  - {offset: 0s, actor: kubelet, action: pod cgroup made}
  - {offset: 198ms, actor: kubelet, action: token volume mounted}
  - {offset: 307ms, actor: runtime, action: network namespace made}
  - {offset: 311ms, duration: 4ms, actor: cni, action: loopback ADD}
  - {offset: 316ms, duration: 42ms, actor: cni, action: bridge ADD, details: 'eth0 10.0.0.2/24'}
  - {offset: 330ms, duration: 11ms, actor: cni, action: host-local ADD}
  - {offset: 369ms, actor: runtime, action: shim started}
  - {offset: 430ms, duration: 273ms, actor: runtime, action: runc create sandbox}
  - {offset: 725ms, duration: 18ms, actor: runtime, action: runc start sandbox}
  - {offset: 742ms, actor: kernel, action: '/pause executed'}
  - {offset: 500ms, precision: 1s, actor: kubelet, action: sandbox ready}
  - {offset: 791ms, duration: 112ms, actor: runtime, action: runc create, container: migrate}
  - {offset: 912ms, duration: 11ms, actor: runtime, action: runc start, container: migrate}
  - {offset: 1030ms, duration: 98ms, actor: runtime, action: runc create, container: app}
  - {offset: 1135ms, duration: 14ms, actor: runtime, action: runc start, container: app}
  - {offset: 1281ms, duration: 104ms, actor: runtime, action: runc create, container: log-shipper}
  - {offset: 1396ms, duration: 12ms, actor: runtime, action: runc start, container: log-shipper}
  - {offset: 1500ms, precision: 1s, actor: kubelet, action: container started, container: app}
  - {offset: 2500ms, precision: 1s, actor: kubelet, action: ready}
  containers:
  - {name: migrate, init: true, createdOffset: 791ms, startedOffset: 912ms, entrypointOffset: 924ms, entrypoint: /bin/migrate, syscalls: 6120, setupSyscalls: 3100}
  - {name: app, createdOffset: 1030ms, startedOffset: 1135ms, entrypointOffset: 1149ms, entrypoint: /usr/local/bin/app, syscalls: 6033, setupSyscalls: 3081}
  - {name: log-shipper, createdOffset: 1281ms, startedOffset: 1396ms, entrypointOffset: 1412ms, entrypoint: /fluent-bit/bin/fluent-bit, syscalls: 6047, setupSyscalls: 3092}
  roles:
  - {role: runc init, container: app, syscalls: 3484}
  - {role: runc init, container: migrate, syscalls: 3470}
  - {role: runc init, container: log-shipper, syscalls: 3466}
  - {role: shim, syscalls: 4210}
  - {role: runc init, syscalls: 2004}
  - {role: runc create, container: app, syscalls: 1552}
  - {role: runc create, container: migrate, syscalls: 1549}
  - {role: runc create, syscalls: 1527}
  - {role: cni bridge, syscalls: 827}
  - {role: cni host-local, syscalls: 370}
  - {role: cni loopback, syscalls: 353}
  syscallTimeline:
  - {name: rt_sigaction, count: 3888}
  - {name: fcntl, count: 3084}
  - {name: close, count: 2852}
  - {name: futex, count: 2640}
  - {name: nanosleep, count: 2424}
  - {name: openat, count: 1608}
  - {name: read, count: 1509}
  - {name: mount, count: 152}
  - {name: clone3, count: 31}
  namespaces:
  - {kind: mnt, created: 4, entered: 0}
  - {kind: net, created: 1, entered: 9}
  - {kind: pid, created: 4, entered: 0}
  network:
    interfaces: [eth0, lo]
    addresses: [10.0.0.2/24]
    routes: [default via 10.0.0.1 dev eth0]
    firewallRules: 3
