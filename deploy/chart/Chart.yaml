apiVersion: v2
name: kernel-gossip
description: Finds containers that are throttled although their CPU usage looks low, and recommends CPU limits.
type: application
version: 0.1.0
# The default tag of the images.
appVersion: dev
# The chart uses Pod Security Admission, named ports in NetworkPolicies, and unhealthyPodEvictionPolicy.
kubeVersion: ">=1.27.0-0"
home: https://github.com/kernel-gossip/kernel-gossip
icon: https://github.com/kernel-gossip/kernel-gossip/raw/main/docs/images/icon.svg
sources: [https://github.com/kernel-gossip/kernel-gossip]
keywords: [ebpf, throttling, cfs, prometheus]
maintainers:
  - {name: kernel-gossip, url: https://github.com/kernel-gossip/kernel-gossip}
# See https://artifacthub.io/docs/topics/annotations/helm. The release script adds the images.
annotations:
  artifacthub.io/license: Apache-2.0
  artifacthub.io/category: monitoring-logging
  artifacthub.io/operator: "true"
  artifacthub.io/links: |
    - name: Documentation
      url: https://github.com/kernel-gossip/kernel-gossip/tree/main/docs
  artifacthub.io/changes: |
    - kind: changed
      description: The changelog lists the changes and the upgrade steps.
      links: [{name: Changelog, url: "https://github.com/kernel-gossip/kernel-gossip/blob/main/CHANGELOG.md"}]
  artifacthub.io/crds: |
    - kind: KernelWhisper
      version: v1alpha1
      name: kernelwhispers.kernel-gossip.dev
      displayName: KernelWhisper
      description: A finding about one container, with its evidence and recommendations
    - kind: WorkloadWhisper
      version: v1alpha1
      name: workloadwhispers.kernel-gossip.dev
      displayName: WorkloadWhisper
      description: A finding about a container of a workload, over all of its replicas
    - kind: PodBirthCertificate
      version: v1alpha1
      name: podbirthcertificates.kernel-gossip.dev
      displayName: PodBirthCertificate
      description: The timeline of a pod's start
