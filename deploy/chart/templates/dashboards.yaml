{{- if include "kernel-gossip.installs" (list . "dashboards") }}
{{- include "kernel-gossip.require-namespace" (list $ "dashboards.namespace" .Values.dashboards.namespace) }}
{{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $name := base $path | trimSuffix ".json" | trimPrefix "kernel-gossip-" }}
  name: kernel-gossip-dashboard-{{ $name }}
  namespace: {{ $.Values.dashboards.namespace | default $.Release.Namespace | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "" $.Values.dashboards.labels) | nindent 4 }}
  {{- with $.Values.dashboards.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{ base $path }}: |
    {{- include "kernel-gossip.with-cluster-label" (list $ ($.Files.Get $path)) | nindent 4 }}
{{- end }}
{{- end }}
