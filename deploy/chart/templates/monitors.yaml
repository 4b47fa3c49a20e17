{{- include "kernel-gossip.check-monitoring-crds" . }}
{{- $m := .Values.monitoring }}
{{- if and .Values.exporter.enabled (include "kernel-gossip.installs" (list . "podMonitor")) }}
{{- with $m.podMonitor.scrapeTimeout }}
{{- /* The Prometheus Operator would ignore such a PodMonitor. */}}
{{- if gt (include "kernel-gossip.milliseconds" . | int64) (include "kernel-gossip.milliseconds" $m.podMonitor.interval | int64) }}
{{- fail (printf "monitoring.podMonitor.scrapeTimeout: %s is longer than the interval of %s; lower it, or raise monitoring.podMonitor.interval" . $m.podMonitor.interval) }}
{{- end }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: kernel-gossip-exporter
  namespace: {{ .Values.exporter.namespace.name | quote }}
  labels:
    {{- include "kernel-gossip.selected" (list . "podMonitor") | nindent 4 }}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: kernel-gossip-exporter}}
  {{- if include "kernel-gossip.native-histograms" . }}
  scrapeNativeHistograms: true
  # Remote write sends native histograms only if sendNativeHistograms is set.
  scrapeClassicHistograms: {{ $m.podMonitor.scrapeClassicHistograms }}
  {{- end }}
  {{- with $m.podMonitor.sampleLimit }}
  sampleLimit: {{ int64 . }}
  {{- end }}
  podMetricsEndpoints:
    - port: metrics
      interval: {{ $m.podMonitor.interval | quote }}
      {{- with $m.podMonitor.scrapeTimeout }}
      scrapeTimeout: {{ quote . }}
      {{- end }}
      # The labels namespace, pod and container identify the measured container, not the exporter.
      honorLabels: true
      {{- if include "kernel-gossip.metrics-need-token" . }}
      authorization: {credentials: {name: kernel-gossip-metrics, key: token}}
      {{- end }}
      {{- if .Values.tls.secretName }}
      {{- include "kernel-gossip.tls-endpoint" (list . "exporter" .Values.exporter.namespace.name) | nindent 6 }}
      {{- end }}
      {{- with $m.podMonitor.metricRelabelings }}
      metricRelabelings:
        {{- include "kernel-gossip.relabelings" . | nindent 8 }}
      {{- end }}
      relabelings:
        # Use the node's name, so that a restarted exporter continues its series.
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: instance}
        {{- with $m.podMonitor.relabelings }}
        {{- include "kernel-gossip.relabelings" . | nindent 8 }}
        {{- end }}
{{- end }}
{{- if and .Values.operator.enabled (include "kernel-gossip.installs" (list . "serviceMonitor")) }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: kernel-gossip-operator
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "kernel-gossip.selected" (list . "serviceMonitor") | nindent 4 }}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: kernel-gossip-operator}}
  endpoints:
    # honorLabels keeps the namespace, pod and container labels of the measured container.
    - port: http
      honorLabels: true
      interval: {{ $m.serviceMonitor.interval | quote }}
      {{- if include "kernel-gossip.metrics-need-token" . }}
      authorization: {credentials: {name: kernel-gossip-metrics, key: token}}
      {{- end }}
      {{- if .Values.tls.secretName }}
      {{- include "kernel-gossip.tls-endpoint" (list . "operator" .Release.Namespace) | nindent 6 }}
      {{- end }}
      {{- with $m.serviceMonitor.metricRelabelings }}
      metricRelabelings:
        {{- include "kernel-gossip.relabelings" . | nindent 8 }}
      {{- end }}
{{- end }}
