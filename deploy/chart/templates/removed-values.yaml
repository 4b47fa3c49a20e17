{{- /* Fails if a value no longer exists. The schema accepts such values, because its errors can't say what to do. */}}
{{- $m := .Values.monitoring }}
{{- if not (pick $m.podMonitor "scrapeTimeout" "sampleLimit" "relabelings") }}
{{- fail "--reuse-values keeps the defaults of the earlier chart, which are unsafe or no longer exist. Use --reset-then-reuse-values, which keeps only your own values." }}
{{- end }}

{{- $reasons := list }}
{{- $options := list }}
{{- if eq (toString .Values.token.required) "auto" }}
{{- $reasons = append $reasons "token.required=auto no longer exists, because every installation requires a token by default." }}
{{- $options = append $options "token.required=true" }}
{{- end }}

{{- with get $m.alerts "set" }}
{{- $reasons = append $reasons "monitoring.alerts.set no longer exists, because the chart has only the alerts of the former set workload." }}
{{- $options = append $options "monitoring.alerts.set=null" }}
{{- if eq (toString .) "classic" }}
{{- $reasons = append $reasons "Check your routes and silences, because CHANGELOG.md lists other names for the classic alerts." }}
{{- else if eq (toString .) "none" }}
{{- $reasons = append $reasons "To install no alerts, list them in monitoring.alerts.disabled." }}
{{- range include "kernel-gossip.alert-names" $ | splitList " " }}
{{- $options = append $options (printf "monitoring.alerts.disabled.%s=true" .) }}
{{- end }}
{{- end }}
{{- end }}

{{- if $reasons }}
{{- fail (printf "%s Remove the old value from your files. If the release has stored it, upgrade with: --reset-then-reuse-values --set %s" (join " " $reasons) (join "," $options)) }}
{{- end }}
