{{- if include "kernel-gossip.metrics-need-token" . }}
{{- $namespaces := list .Release.Namespace }}
{{- if .Values.exporter.enabled }}{{ $namespaces = prepend $namespaces .Values.exporter.namespace.name | uniq }}{{ end }}
# The role for scrapers. The subresource is virtual, so the permission gives access to no object.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: kernel-gossip-metrics
  labels:
    {{- include "kernel-gossip.labels" (list $ "metrics") | nindent 4 }}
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
    {{- include "kernel-gossip.labels" (list $ "metrics") | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: kernel-gossip-metrics}
subjects:
  {{- range $namespaces }}
  - {kind: ServiceAccount, name: kernel-gossip-metrics, namespace: {{ . | quote }}}
  {{- end }}
{{- range $namespaces }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: kernel-gossip-metrics
  namespace: {{ . | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "metrics") | nindent 4 }}
automountServiceAccountToken: false
---
# PodMonitors and ServiceMonitors can read a token only from a Secret.
apiVersion: v1
kind: Secret
metadata:
  name: kernel-gossip-metrics
  namespace: {{ . | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "metrics") | nindent 4 }}
  annotations: {kubernetes.io/service-account.name: kernel-gossip-metrics}
type: kubernetes.io/service-account-token
{{- end }}
{{- end }}
