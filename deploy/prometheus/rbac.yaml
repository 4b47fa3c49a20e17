# The permissions that Prometheus needs to discover and scrape the exporters and the operator.
# The ServiceAccount in the namespace monitoring is an example; replace it with yours.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: kernel-gossip-scrape
  namespace: kernel-gossip
  labels: {app.kubernetes.io/part-of: kernel-gossip}
rules:
  - apiGroups: [""]
    resources: [pods, services, endpoints] # Only the ServiceMonitor needs more than pods.
    verbs: [get, list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: kernel-gossip-scrape
  namespace: kernel-gossip
  labels: {app.kubernetes.io/part-of: kernel-gossip}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: kernel-gossip-scrape}
subjects:
  - {kind: ServiceAccount, name: prometheus, namespace: monitoring}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: kernel-gossip-scrape
  namespace: kernel-gossip-node
  labels: {app.kubernetes.io/part-of: kernel-gossip}
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: kernel-gossip-scrape
  namespace: kernel-gossip-node
  labels: {app.kubernetes.io/part-of: kernel-gossip}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: kernel-gossip-scrape}
subjects:
  - {kind: ServiceAccount, name: prometheus, namespace: monitoring}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: kernel-gossip-scrape
  labels: {app.kubernetes.io/part-of: kernel-gossip}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: kernel-gossip-metrics}
subjects:
  - {kind: ServiceAccount, name: prometheus, namespace: monitoring}
