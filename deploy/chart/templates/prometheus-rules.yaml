{{- include "kernel-gossip.check-alerts" . }}
{{- if include "kernel-gossip.installs" (list . "prometheusRule") }}
{{- $labels := include "kernel-gossip.selected" (list . "rule") }}
{{- $files := ternary "files/{rules,native-rules}/*.yaml" "files/rules/*.yaml" (eq (include "kernel-gossip.native-rules" .) "true") }}
{{- range $path, $_ := .Files.Glob $files }}
{{- $spec := include "kernel-gossip.with-cluster-label" (list $ (toJson ($.Files.Get $path | fromYaml).spec)) | fromJson }}
{{- $spec = include "kernel-gossip.with-alert-values" (list $ $spec) | fromJson }}
{{- if $spec.groups }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ base $path | trimSuffix ".yaml" }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  {{- toYaml $spec | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
