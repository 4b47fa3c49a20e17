# Rendered from deploy/chart by make generate. Do not edit.
# The role for scrapers. The subresource is virtual, so the permission gives access to no object.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: kernel-gossip-metrics
  labels:
    app.kubernetes.io/name: kernel-gossip-metrics
    app.kubernetes.io/part-of: kernel-gossip
rules:
  - apiGroups: [kernel-gossip.dev]
    resources: [kernelwhispers/metrics]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: kernel-gossip-metrics
  labels:
    app.kubernetes.io/name: kernel-gossip-metrics
    app.kubernetes.io/part-of: kernel-gossip
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: kernel-gossip-metrics}
subjects:
  - {kind: ServiceAccount, name: kernel-gossip-metrics, namespace: "kernel-gossip-node"}
  - {kind: ServiceAccount, name: kernel-gossip-metrics, namespace: "kernel-gossip"}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: kernel-gossip-metrics
  namespace: "kernel-gossip-node"
  labels:
    app.kubernetes.io/name: kernel-gossip-metrics
    app.kubernetes.io/part-of: kernel-gossip
automountServiceAccountToken: false
---
# PodMonitors and ServiceMonitors can read a token only from a Secret.
apiVersion: v1
kind: Secret
metadata:
  name: kernel-gossip-metrics
  namespace: "kernel-gossip-node"
  labels:
    app.kubernetes.io/name: kernel-gossip-metrics
    app.kubernetes.io/part-of: kernel-gossip
  annotations: {kubernetes.io/service-account.name: kernel-gossip-metrics}
type: kubernetes.io/service-account-token
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: kernel-gossip-metrics
  namespace: "kernel-gossip"
  labels:
    app.kubernetes.io/name: kernel-gossip-metrics
    app.kubernetes.io/part-of: kernel-gossip
automountServiceAccountToken: false
---
# PodMonitors and ServiceMonitors can read a token only from a Secret.
apiVersion: v1
kind: Secret
metadata:
  name: kernel-gossip-metrics
  namespace: "kernel-gossip"
  labels:
    app.kubernetes.io/name: kernel-gossip-metrics
    app.kubernetes.io/part-of: kernel-gossip
  annotations: {kubernetes.io/service-account.name: kernel-gossip-metrics}
type: kubernetes.io/service-account-token
