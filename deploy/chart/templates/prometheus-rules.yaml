{{- include "kernel-gossip.check-alerts" . }}
{{- if or .Values.monitoring.enabled .Values.monitoring.prometheusRule.enabled }}
{{- $labels := include "kernel-gossip.selected" (list . "rule") }}
{{- $set := (include "kernel-gossip.alerts" . | fromJson).set }}
{{- $folders := list "rules" }}
{{- if include "kernel-gossip.native-rules" . }}{{ $folders = append $folders "native-rules" }}{{ end }}
{{- $files := dict }}
{{- range $folders }}
{{- range $path, $_ := $.Files.Glob (printf "files/%s/*.yaml" .) }}{{ $_ := set $files (base $path | trimSuffix ".yaml") $path }}{{ end }}
{{- end }}
{{- if eq $set "none" }}{{ $_ := unset $files "kernel-gossip-alerts" }}{{ end }}
{{- range $name, $path := $files }}
{{- $spec := include "kernel-gossip.with-cluster-label" (list $ (toJson ($.Files.Get $path | fromYaml).spec)) | fromJson }}
{{- $spec = include "kernel-gossip.with-alert-values" (list $ $spec) | fromJson }}
{{- if $spec.groups }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "" ($labels | fromYaml)) | nindent 4 }}
spec:
  {{- toYaml $spec | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
