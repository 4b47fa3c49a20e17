{{- if include "kernel-gossip.openshift" . }}
{{- $e := .Values.exporter }}
{{- if $e.enabled }}
# No other built-in SCC allows both a hostPath and CAP_BPF. The container itself stays unprivileged.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: kernel-gossip-exporter-scc
  namespace: {{ $e.namespace.name | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "exporter") | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:openshift:scc:privileged"}
subjects:
  - {kind: ServiceAccount, name: kernel-gossip-exporter, namespace: {{ $e.namespace.name | quote }}}
{{- end }}
{{- end }}
