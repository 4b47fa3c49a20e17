{{- if .Values.networkPolicy.enabled }}
# Only the peers in networkPolicy.from, the exporters and the operator can reach these ports. Egress
# is not restricted, because no selector matches the addresses of the API server and the kubelets.
{{- if .Values.operator.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: kernel-gossip-operator
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "operator") | nindent 4 }}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: kernel-gossip-operator}}
  policyTypes: [Ingress]
  ingress:
    - from:
        {{- toYaml .Values.networkPolicy.from | nindent 8 }}
        {{- if .Values.exporter.enabled }}
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ .Values.exporter.namespace.name | quote }}}}
          podSelector: {matchLabels: {app.kubernetes.io/name: kernel-gossip-exporter}}
        {{- end }}
      ports:
        - {port: http, protocol: TCP}
        {{- if .Values.operator.otlp.enabled }}
        - {port: otlp, protocol: TCP}
        {{- end }}
{{- end }}
{{- if .Values.exporter.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: kernel-gossip-exporter
  namespace: {{ .Values.exporter.namespace.name | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "exporter") | nindent 4 }}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: kernel-gossip-exporter}}
  policyTypes: [Ingress]
  ingress:
    - from:
        {{- toYaml .Values.networkPolicy.from | nindent 8 }}
        {{- if .Values.operator.enabled }}
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ .Release.Namespace | quote }}}}
          podSelector: {matchLabels: {app.kubernetes.io/name: kernel-gossip-operator}}
        {{- end }}
      ports:
        - {port: metrics, protocol: TCP}
{{- end }}
{{- end }}
