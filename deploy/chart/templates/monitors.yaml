{{- include "kernel-gossip.check-monitoring-crds" . }}
{{- $m := .Values.monitoring }}
{{- if and .Values.exporter.enabled (or $m.enabled $m.podMonitor.enabled) }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: kernel-gossip-exporter
  namespace: {{ .Values.exporter.namespace.name | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "exporter" (include "kernel-gossip.selected" (list . "podMonitor") | fromYaml)) | nindent 4 }}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: kernel-gossip-exporter}}
  {{- if include "kernel-gossip.native-histograms" . }}
  scrapeNativeHistograms: true
  # Remote write sends native histograms only if sendNativeHistograms is set.
  scrapeClassicHistograms: {{ $m.podMonitor.scrapeClassicHistograms }}
  {{- end }}
  podMetricsEndpoints:
    - port: metrics
      interval: {{ $m.podMonitor.interval | quote }}
      # The labels namespace, pod and container identify the measured container, not the exporter.
      honorLabels: true
      {{- if .Values.token.metrics }}
      authorization: {credentials: {name: kernel-gossip-metrics, key: token}}
      {{- end }}
      {{- if include "kernel-gossip.tls" . }}
      {{- include "kernel-gossip.tls-endpoint" (list . "exporter" .Values.exporter.namespace.name) | nindent 6 }}
      {{- end }}
      {{- with $m.podMonitor.metricRelabelings }}
      metricRelabelings:
        {{- include "kernel-gossip.relabelings" . | nindent 8 }}
      {{- end }}
      relabelings:
        # Use the node's name, so that a restarted exporter continues its series.
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: instance}
{{- end }}
{{- if and .Values.operator.enabled (or $m.enabled $m.serviceMonitor.enabled) }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: kernel-gossip-operator
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "operator" (include "kernel-gossip.selected" (list . "serviceMonitor") | fromYaml)) | nindent 4 }}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: kernel-gossip-operator}}
  endpoints:
    # honorLabels keeps the namespace, pod and container labels of the measured container.
    - port: http
      honorLabels: true
      interval: {{ $m.serviceMonitor.interval | quote }}
      {{- if .Values.token.metrics }}
      authorization: {credentials: {name: kernel-gossip-metrics, key: token}}
      {{- end }}
      {{- if include "kernel-gossip.tls" . }}
      {{- include "kernel-gossip.tls-endpoint" (list . "operator" .Release.Namespace) | nindent 6 }}
      {{- end }}
      {{- with $m.serviceMonitor.metricRelabelings }}
      metricRelabelings:
        {{- include "kernel-gossip.relabelings" . | nindent 8 }}
      {{- end }}
{{- end }}
