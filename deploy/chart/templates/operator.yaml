{{- if .Values.operator.enabled }}
{{- $o := .Values.operator }}
{{- $tls := .Values.tls.secretName }}
{{- $args := list "--exporter.token-file=/var/run/secrets/kernel-gossip/token" }}
{{- if $tls }}
{{- $args = concat $args (list "--web.config.file=/etc/kernel-gossip-tls/web.yml" "--exporter.ca-file=/etc/kernel-gossip-tls/ca.crt") }}
{{- end }}
{{- if $o.otlp.enabled }}
{{- $args = append $args "--otlp.listen-address=:4317" }}
{{- end }}
{{- if .Values.token.secretName }}
{{- $args = append $args "--web.bearer-token-file=/etc/kernel-gossip/token" }}
{{- end }}
{{- $args = concat $args (include "kernel-gossip.token-flags" . | splitList " ") }}
{{- if ne .Values.exporter.namespace.name "kernel-gossip-node" }}
{{- $args = append $args (printf "--exporter.namespace=%s" .Values.exporter.namespace.name) }}
{{- end }}
{{- with .Values.teamLabel }}
{{- $args = append $args (printf "--team-label=%s" .) }}
{{- end }}
{{- $prometheus := include "kernel-gossip.prometheus-url" . }}
{{- $settings := "" }}
{{- with $o.prometheus.cluster }}
{{- $args = append $args (printf "--prometheus.cluster=%s" .) }}
{{- end }}
{{- with .Values.monitoring.clusterLabel }}
{{- $args = append $args (printf "--prometheus.cluster-label=%s" .) }}
{{- end }}
{{- if $prometheus }}
{{- $args = append $args (printf "--prometheus.url=%s" $prometheus) }}
{{- with $o.prometheus.interval }}
{{- $args = append $args (printf "--prometheus.interval=%s" .) }}
{{- end }}
{{- range list "sigv4" "azuread" "google_iam" }}
{{- if hasKey ($o.prometheus.httpConfig | default dict) . }}
{{- fail (printf "operator.prometheus.httpConfig: %s is not supported; run a signing proxy in operator.extraContainers, as docs/stores.md describes" .) }}
{{- end }}
{{- end }}
{{- if or $o.prometheus.httpConfig $o.prometheus.secretName }}
{{- $settings = $o.prometheus.secretName | default "kernel-gossip-operator-prometheus" }}
{{- $args = append $args "--prometheus.http-config=/etc/kernel-gossip-prometheus/http_config.yml" }}
{{- end }}
{{- end }}
{{- if $o.resize.enabled }}
{{- $args = concat $args (list "--resize.enabled" (printf "--resize.max-cpu=%v" $o.resize.maxCPU) (printf "--resize.max-factor=%v" $o.resize.maxFactor) (printf "--resize.cool-down=%s" $o.resize.coolDown)) }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: kernel-gossip-operator
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "operator") | nindent 4 }}
spec:
  # All replicas accept events. The replica that holds the lease reconciles the objects.
  replicas: {{ toJson $o.replicas }}
  selector:
    matchLabels: {app.kubernetes.io/name: kernel-gossip-operator}
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  template:
    metadata:
      labels:
        {{- include "kernel-gossip.labels" (list $ "operator" $o.podLabels) | nindent 8 }}
      {{- with $o.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: kernel-gossip-operator
      automountServiceAccountToken: true
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . | quote }}
        {{- end }}
      {{- end }}
      {{- with $o.priorityClassName }}
      priorityClassName: {{ include "kernel-gossip.priority-class-name" (list $ .) | quote }}
      {{- end }}
      nodeSelector:
        {{- merge (dict) $o.nodeSelector (dict "kubernetes.io/os" "linux") | toYaml | nindent 8 }}
      affinity:
        {{- if $o.affinity }}
        {{- toYaml $o.affinity | nindent 8 }}
        {{- else }}
        {{- include "kernel-gossip.affinity" . | nindent 8 }}
        {{- end }}
      {{- with $o.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      # This is longer than a shutdown, which waits up to 15 s for requests in progress.
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app.kubernetes.io/name: kernel-gossip-operator}}
      securityContext:
        # The image sets the user, because OpenShift rejects a pod that chooses its own IDs.
        runAsNonRoot: true
        {{- if not (include "kernel-gossip.openshift" .) }}
        {{- if or .Values.token.secretName $settings $tls $o.extraVolumes }}
        fsGroup: 65532
        {{- end }}
        {{- end }}
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: operator
          image: {{ include "kernel-gossip.image" (list . $o.image) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            {{- include "kernel-gossip.args" (list . "operator" $args) | trim | nindent 12 }}
          env:
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: POD_UID
              valueFrom: {fieldRef: {fieldPath: metadata.uid}}
            {{- with $o.goMemLimit }}
            - {name: GOMEMLIMIT, value: {{ . | quote }}}
            {{- end }}
            {{- with $o.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: http, containerPort: 8080}
            {{- if $o.otlp.enabled }}
            - {name: otlp, containerPort: 4317}
            {{- end }}
          # The operator is ready if the API server responds and the CRDs are installed.
          readinessProbe:
            {{ include "kernel-gossip.http-get" (list . "/-/ready" "http") }}
            periodSeconds: 5
            timeoutSeconds: 6
          livenessProbe:
            {{ include "kernel-gossip.http-get" (list . "/-/healthy" "http") }}
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            {{- toYaml $o.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: identity, mountPath: /var/run/secrets/kernel-gossip, readOnly: true}
            {{- if .Values.token.secretName }}
            - {name: token, mountPath: /etc/kernel-gossip, readOnly: true}
            {{- end }}
            {{- if $settings }}
            - {name: prometheus, mountPath: /etc/kernel-gossip-prometheus, readOnly: true}
            {{- end }}
            {{- if $tls }}
            - {name: tls, mountPath: /etc/kernel-gossip-tls, readOnly: true}
            {{- end }}
            {{- with $o.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        {{- range $o.extraContainers }}
        {{- $restricted := dict "allowPrivilegeEscalation" false "capabilities" (dict "drop" (list "ALL")) }}
        {{- /* With runAsNonRoot, the kubelet rejects an image that has no numeric user. OpenShift assigns a user. */}}
        {{- if not (include "kernel-gossip.openshift" $) }}{{ $_ := set $restricted "runAsUser" 65532 }}{{ end }}
        {{- list (set (deepCopy .) "securityContext" (get . "securityContext" | default $restricted)) | toYaml | nindent 8 }}
        {{- end }}
      volumes:
        # This token identifies the operator to the exporters. The API server does not accept it.
        - name: identity
          projected:
            sources:
              - serviceAccountToken: {audience: kernel-gossip, expirationSeconds: 3600, path: token}
        {{- if .Values.token.secretName }}
        - name: token
          secret: {secretName: {{ .Values.token.secretName | quote }}, defaultMode: 0440}
        {{- end }}
        {{- if $settings }}
        - name: prometheus
          secret: {secretName: {{ $settings | quote }}, defaultMode: 0440}
        {{- end }}
        {{- if $tls }}
        {{- include "kernel-gossip.tls-volume" . | nindent 8 }}
        {{- end }}
        {{- with $o.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- if and $settings (not $o.prometheus.secretName) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $settings | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "operator") | nindent 4 }}
stringData:
  http_config.yml: {{ toYaml $o.prometheus.httpConfig | quote }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: kernel-gossip-operator
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "operator") | nindent 4 }}
spec:
  selector: {app.kubernetes.io/name: kernel-gossip-operator}
  ports:
    - {name: http, port: 8080, targetPort: http}
    {{- if $o.otlp.enabled }}
    # The scripts in pxl/configmaps export to this port.
    - {name: otlp, port: 4317, targetPort: otlp, appProtocol: grpc}
    {{- end }}
{{- if $o.podDisruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: kernel-gossip-operator
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "kernel-gossip.labels" (list $ "operator") | nindent 4 }}
spec:
  maxUnavailable: {{ toJson $o.podDisruptionBudget.maxUnavailable }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app.kubernetes.io/name: kernel-gossip-operator}
{{- end }}
{{- end }}
