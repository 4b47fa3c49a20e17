{{- if .Values.crds.install }}
{{- $metadata := "\n  annotations:\n    helm.sh/resource-policy: keep\n" }}
{{- with .Values.commonLabels }}
{{- $metadata = print "\n  labels:" (toYaml . | nindent 4) $metadata }}
{{- end }}
{{- range $path, $_ := .Files.Glob "files/crds/*.yaml" }}
{{ $.Files.Get $path | replace "\n  annotations:\n" $metadata }}
{{- end }}
{{- end }}
