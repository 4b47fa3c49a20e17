{{- if .Values.namespace.create }}
apiVersion: v1
kind: Namespace
metadata:
  name: {{ .Release.Namespace | quote }}
  labels:
    # The operator complies with the level "restricted".
    {{- $levels := dict "pod-security.kubernetes.io/enforce" "restricted" "pod-security.kubernetes.io/warn" "restricted" }}
    {{- include "kernel-gossip.labels" (list $ "" $levels) | nindent 4 }}
{{- end }}
{{- if and .Values.exporter.enabled .Values.exporter.namespace.create (ne .Values.exporter.namespace.name .Release.Namespace) (not (include "kernel-gossip.existing-namespace" .)) }}
---
apiVersion: v1
kind: Namespace
metadata:
  name: {{ .Values.exporter.namespace.name | quote }}
  labels:
    # The exporter reads the node's cgroups (a hostPath) and loads BPF programs
    # (CAP_BPF, CAP_PERFMON), which "baseline" forbids. Nothing else runs in this namespace.
    # Violations of "baseline" are recorded in the audit log.
    {{- $levels := dict "pod-security.kubernetes.io/enforce" "privileged" "pod-security.kubernetes.io/audit" "baseline" }}
    {{- include "kernel-gossip.labels" (list $ "" $levels) | nindent 4 }}
{{- end }}
