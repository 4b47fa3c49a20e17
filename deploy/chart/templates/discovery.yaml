{{- $monitored := list }}
{{- if and .Values.exporter.enabled (include "kernel-gossip.installs" (list . "podMonitor")) }}
{{- $monitored = append $monitored .Values.exporter.namespace.name }}
{{- end }}
{{- if and .Values.operator.enabled (include "kernel-gossip.installs" (list . "serviceMonitor")) }}
{{- $monitored = append $monitored .Release.Namespace }}
{{- end }}
{{- range $namespace := uniq $monitored }}
{{- with (include "kernel-gossip.scrapers" $ | fromJson).items }}
---
# In kube-prometheus and OpenShift, Prometheus can discover targets only in namespaces that permit it.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: kernel-gossip-discovery
  namespace: {{ $namespace | quote }}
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
  namespace: {{ $namespace | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "") | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: kernel-gossip-discovery}
subjects:
  {{- range . }}
  - {kind: ServiceAccount, name: {{ .name | quote }}, namespace: {{ .namespace | quote }}}
  {{- end }}
{{- end }}
{{- end }}
