{{- /* Returns the scheme of both programs' URLs. */ -}}
{{- define "kernel-gossip.scheme" -}}
http{{ if .Values.tls.secretName }}s{{ end }}
{{- end }}

{{- /* Returns the action of a probe. The kubelet does not verify certificates.
Usage: include "kernel-gossip.http-get" (list $ "/-/ready" "metrics") */ -}}
{{- define "kernel-gossip.http-get" -}}
httpGet: {path: {{ index . 1 }}, port: {{ index . 2 }}{{ if (index . 0).Values.tls.secretName }}, scheme: HTTPS{{ end }}}
{{- end }}

{{- /* Returns the volume that holds the Secret's files and web.yml, which refers to them. */ -}}
{{- define "kernel-gossip.tls-volume" -}}
- name: tls
  projected:
    defaultMode: 0440
    sources:
      - configMap: {name: kernel-gossip-web}
      # With these items, the pod's Events report a missing key.
      - secret:
          name: {{ .Values.tls.secretName | quote }}
          items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}, {key: ca.crt, path: ca.crt}]
{{- end }}

{{- /* Returns the TLS settings of a monitor's endpoint. Prometheus connects to a pod's address, so the
name in the certificate must be given.
Usage: include "kernel-gossip.tls-endpoint" (list $ "exporter" $namespace) */ -}}
{{- define "kernel-gossip.tls-endpoint" -}}
scheme: https
tlsConfig:
  ca: {secret: {name: {{ (index . 0).Values.tls.secretName | quote }}, key: ca.crt}}
  serverName: kernel-gossip-{{ index . 1 }}.{{ index . 2 }}.svc
{{- end }}
