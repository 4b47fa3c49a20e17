# Rendered from deploy/chart by make generate. Do not edit.
apiVersion: v1
kind: Namespace
metadata:
  name: "kernel-gossip"
  labels:
    # The operator complies with the level "restricted".
    app.kubernetes.io/part-of: kernel-gossip
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
---
apiVersion: v1
kind: Namespace
metadata:
  name: "kernel-gossip-node"
  labels:
    # The exporter reads the node's cgroups (a hostPath) and loads BPF programs
    # (CAP_BPF, CAP_PERFMON), which "baseline" forbids. Nothing else runs in this namespace.
    # Violations of "baseline" are recorded in the audit log.
    app.kubernetes.io/part-of: kernel-gossip
    pod-security.kubernetes.io/audit: baseline
    pod-security.kubernetes.io/enforce: privileged
