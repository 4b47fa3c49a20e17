# Rendered from deploy/chart by make generate. Do not edit.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: "kernel-gossip-exporter"
  labels:
    app.kubernetes.io/name: kernel-gossip-exporter
    app.kubernetes.io/part-of: kernel-gossip
value: 1000000
preemptionPolicy: Never
description: Exporters of kernel-gossip, above workloads that name no class.
