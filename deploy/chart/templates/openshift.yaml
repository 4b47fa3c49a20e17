{{- if include "kernel-gossip.openshift" . }}
{{- $e := .Values.exporter }}
{{- $m := .Values.monitoring }}
{{- if $e.enabled }}
# No other built-in SCC allows both a hostPath and CAP_BPF. The container itself stays unprivileged.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: kernel-gossip-exporter-scc
  namespace: {{ $e.namespace.name | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "exporter") | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:openshift:scc:privileged"}
subjects:
  - {kind: ServiceAccount, name: kernel-gossip-exporter, namespace: {{ $e.namespace.name | quote }}}
{{- end }}
{{- $monitored := list }}
{{- if and $e.enabled (or $m.enabled $m.podMonitor.enabled) }}
{{- $monitored = append $monitored $e.namespace.name }}
{{- end }}
{{- if and .Values.operator.enabled (or $m.enabled $m.serviceMonitor.enabled) }}
{{- $monitored = append $monitored .Release.Namespace }}
{{- end }}
{{- range uniq $monitored }}
---
# OpenShift's Prometheus can discover targets only in namespaces that permit it.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: kernel-gossip-discovery
  namespace: {{ . | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "") | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [pods, services, endpoints], verbs: [get, list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: kernel-gossip-discovery
  namespace: {{ . | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "") | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: kernel-gossip-discovery}
subjects:
  - {kind: ServiceAccount, name: prometheus-k8s, namespace: openshift-monitoring}
{{- end }}
{{- end }}
