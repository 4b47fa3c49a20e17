{{- /* Returns "true" if scrapes need a token. */ -}}
{{- define "kernel-gossip.metrics-need-token" -}}
{{- if and .Values.token.required .Values.token.metrics }}true{{ end }}
{{- end }}

{{- /* Returns both programs' flags for authentication, separated by a space. */ -}}
{{- define "kernel-gossip.token-flags" -}}
--{{ if not .Values.token.required }}no-{{ end }}web.require-token --{{ if not (include "kernel-gossip.metrics-need-token" .) }}no-{{ end }}web.require-token-for-metrics
{{- end }}

{{- /* Returns the ServiceAccounts of the Prometheus Operator's objects of some kinds, as {"items": […]}.
An object without a serviceAccountName is skipped, because it runs as "default", which other pods use too.
Usage: include "kernel-gossip.accounts-of" (list $ "v1/Prometheus" "v1/Alertmanager") */ -}}
{{- define "kernel-gossip.accounts-of" -}}
{{- $root := first . }}{{ $found := list }}
{{- range rest . }}
{{- $type := print "monitoring.coreos.com/" . }}
{{- if $root.Capabilities.APIVersions.Has $type }}
{{- range $o := dig "items" list (lookup (dir $type) (base $type) "" "") }}
{{- with $o.spec.serviceAccountName }}
{{- $found = append $found (dict "namespace" $o.metadata.namespace "name" .) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson (dict "items" (uniq $found)) }}
{{- end }}

{{- /* Returns the ServiceAccounts that may report in addition to the exporters, as {"items": […]}. They
come from token.reporters or, if that is empty, from the cluster's Alertmanager and Prometheus objects. */ -}}
{{- define "kernel-gossip.reporters" -}}
{{- if .Values.token.reporters }}
{{- toJson (dict "items" (uniq .Values.token.reporters)) }}
{{- else }}
{{- include "kernel-gossip.accounts-of" (list . "v1/Alertmanager" "v1/Prometheus") }}
{{- end }}
{{- end }}

{{- /* Returns the ServiceAccounts that may discover the exporters and the operator, as {"items": […]}. */ -}}
{{- define "kernel-gossip.scrapers" -}}
{{- $found := (include "kernel-gossip.accounts-of" (list . "v1/Prometheus" "v1alpha1/PrometheusAgent") | fromJson).items }}
{{- if include "kernel-gossip.openshift" . }}
{{- $found = append $found (dict "namespace" "openshift-monitoring" "name" "prometheus-k8s") }}
{{- end }}
{{- toJson (dict "items" (uniq $found)) }}
{{- end }}
