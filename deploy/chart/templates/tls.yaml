{{- if .Values.tls.secretName }}
{{- $namespaces := list }}
{{- if .Values.exporter.enabled }}{{ $namespaces = append $namespaces .Values.exporter.namespace.name }}{{ end }}
{{- if .Values.operator.enabled }}{{ $namespaces = append $namespaces .Release.Namespace }}{{ end }}
{{- range uniq $namespaces }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: kernel-gossip-web
  namespace: {{ . | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "") | nindent 4 }}
data:
  # The programs read the certificate for each connection, so a renewal needs no restart.
  web.yml: |
    tls_server_config: {cert_file: tls.crt, key_file: tls.key}
{{- end }}
{{- end }}
