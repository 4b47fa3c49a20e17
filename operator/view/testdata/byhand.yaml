apiVersion: kernel-gossip.dev/v1alpha1
kind: PodBirthCertificate
metadata: {name: live-demo-birth, namespace: kernel-gossip}
spec:
  podName: live-demo
  failed: false
  totalSyscalls: 847
  namespaceOperations: 15
  cgroupWrites: 23
  duration: 1.5s
