# Rendered from deploy/chart by make generate. Do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: kernel-gossip-exporter
  namespace: "kernel-gossip-node"
  labels:
    app.kubernetes.io/name: kernel-gossip-exporter
    app.kubernetes.io/part-of: kernel-gossip
spec:
  selector: {matchLabels: {app.kubernetes.io/name: kernel-gossip-exporter}}
  podMetricsEndpoints:
    - port: metrics
      interval: "15s"
      # The labels namespace, pod and container identify the measured container, not the exporter.
      honorLabels: true
      authorization: {credentials: {name: kernel-gossip-metrics, key: token}}
      relabelings:
        # Use the node's name, so that a restarted exporter continues its series.
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: instance}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: kernel-gossip-operator
  namespace: "kernel-gossip"
  labels:
    app.kubernetes.io/name: kernel-gossip-operator
    app.kubernetes.io/part-of: kernel-gossip
spec:
  selector: {matchLabels: {app.kubernetes.io/name: kernel-gossip-operator}}
  endpoints:
    # honorLabels keeps the namespace, pod and container labels of the measured container.
    - port: http
      honorLabels: true
      interval: "30s"
      authorization: {credentials: {name: kernel-gossip-metrics, key: token}}
