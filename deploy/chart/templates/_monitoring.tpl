{{- /* Returns the cluster's Prometheus objects, as {"items": […]}. The list is empty if the Prometheus
Operator is not installed, and under helm template, which cannot see the cluster. */ -}}
{{- define "kernel-gossip.prometheuses" -}}
{{- if .Capabilities.APIVersions.Has "monitoring.coreos.com/v1/Prometheus" }}
{{- toJson (dict "items" (dig "items" list (lookup "monitoring.coreos.com/v1" "Prometheus" "" ""))) }}
{{- else }}{"items": []}{{ end }}
{{- end }}

{{- /* Fails if the cluster lacks a CRD of the Prometheus Operator that the values need. Skipping the objects instead
would leave an installation without alerts. helm template and Argo CD cannot see the cluster, so they always pass. */ -}}
{{- define "kernel-gossip.check-monitoring-crds" -}}
{{- $m := .Values.monitoring }}
{{- $missing := list }}
{{- $settings := list }}
{{- range $kind, $applies := dict "PodMonitor" .Values.exporter.enabled "ServiceMonitor" .Values.operator.enabled "PrometheusRule" true }}
{{- $enabledAlone := (get $m (untitle $kind)).enabled }}
{{- $isWanted := and $applies (or $m.enabled $enabledAlone) }}
{{- if and $isWanted (include "kernel-gossip.lacks-crd" (list $ $kind)) }}
{{- $missing = append $missing $kind }}
{{- if $m.enabled }}{{ $settings = append $settings "monitoring.enabled=false" }}{{ end }}
{{- if $enabledAlone }}{{ $settings = append $settings (printf "monitoring.%s.enabled=false" (untitle $kind)) }}{{ end }}
{{- end }}
{{- end }}
{{- if $missing }}
{{- fail (printf "The cluster lacks CRDs of the Prometheus Operator (%s). Install that operator first, or add --set %s" (join ", " $missing) (join "," (uniq $settings))) }}
{{- end }}
{{- end }}

{{- /* Returns "true" if Helm can see the cluster, and the cluster lacks a kind of the Prometheus Operator.
Usage: include "kernel-gossip.lacks-crd" (list $ "PodMonitor") */ -}}
{{- define "kernel-gossip.lacks-crd" -}}
{{- $root := index . 0 }}{{ $kind := index . 1 }}
{{- if not ($root.Capabilities.APIVersions.Has (print "monitoring.coreos.com/v1/" $kind)) }}
{{- $seesCluster := lookup "v1" "Namespace" "" "kube-system" }}
{{- $crd := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" (printf "%ss.monitoring.coreos.com" (lower $kind)) }}
{{- if and $seesCluster (not $crd) }}true{{ end }}
{{- end }}
{{- end }}

{{- /* Returns, as YAML, the labels that an object of the given kind needs for Prometheus to select it.
They come from monitoring.labels or, if that is empty, from the selectors of the cluster's
Prometheus objects.
Usage: include "kernel-gossip.selected" (list $ "podMonitor") */ -}}
{{- define "kernel-gossip.selected" -}}
{{- $root := index . 0 }}{{ $kind := index . 1 }}
{{- $labels := deepCopy $root.Values.monitoring.labels }}
{{- if not $labels }}
{{- range (include "kernel-gossip.prometheuses" $root | fromJson).items }}
{{- $labels = merge $labels (dig "spec" (printf "%sSelector" $kind) "matchLabels" dict .) }}
{{- end }}
{{- end }}
{{- with $labels }}{{ toYaml . }}{{ end }}
{{- end }}

{{- /* Returns, as JSON, the first expression of a label selector that the labels do not match. Returns
nothing if all expressions match.
Usage: include "kernel-gossip.unmet" (list $labels $selector) */ -}}
{{- define "kernel-gossip.unmet" -}}
{{- $labels := index . 0 }}{{ $unmet := "" }}
{{- $expressions := dig "matchExpressions" list (index . 1) }}
{{- range $key, $value := dig "matchLabels" dict (index . 1) }}
{{- $expressions = append $expressions (dict "key" $key "operator" "In" "values" (list $value)) }}
{{- end }}
{{- range $expressions }}
{{- $there := hasKey $labels .key }}
{{- $in := and $there (has (get $labels .key) .values) }}
{{- $met := get (dict "In" $in "NotIn" (not $in) "Exists" $there "DoesNotExist" (not $there)) .operator }}
{{- if not (or $met $unmet) }}{{ $unmet = toJson . }}{{ end }}
{{- end }}
{{- $unmet }}
{{- end }}

{{- /* Returns one line for each reason why a Prometheus object does not select the chart's objects of the
given kind.
Usage: include "kernel-gossip.unselected" (list $ "podMonitor" "PodMonitor") */ -}}
{{- define "kernel-gossip.unselected" -}}
{{- $root := index . 0 }}{{ $kind := index . 1 }}{{ $name := index . 2 }}
{{- $labels := include "kernel-gossip.labels" (list $root "" (include "kernel-gossip.selected" (list $root $kind) | fromYaml)) | fromYaml }}
{{- $namespace := ternary $root.Values.exporter.namespace.name $root.Release.Namespace (eq $kind "podMonitor") }}
{{- $there := merge (dict "kubernetes.io/metadata.name" $namespace) (dig "metadata" "labels" dict (lookup "v1" "Namespace" "" $namespace)) }}
{{- range (include "kernel-gossip.prometheuses" $root | fromJson).items }}
{{- $where := printf "%s/%s" .metadata.namespace .metadata.name }}
{{- $selector := get .spec (printf "%sSelector" $kind) }}
{{- if not (hasKey .spec (printf "%sSelector" $kind)) }}
  {{ $where }} selects no {{ $name }}: its {{ $kind }}Selector is not set.
{{- else }}
{{- range $key, $value := dig "matchLabels" dict $selector }}
{{- if ne (toString (get $labels $key)) $value }}
  {{ $where }} selects each {{ $name }} with the label {{ $key }}={{ $value }}: --set monitoring.labels.{{ $key }}={{ $value }}
{{- end }}
{{- end }}
{{- with include "kernel-gossip.unmet" (list $labels (omit $selector "matchLabels")) }}
  {{ $where }} selects each {{ $name }} by {{ . }}: set monitoring.labels accordingly.
{{- end }}
{{- $namespaces := get .spec (printf "%sNamespaceSelector" $kind) }}
{{- if not (hasKey .spec (printf "%sNamespaceSelector" $kind)) }}
  {{ $where }} reads each {{ $name }} of its own namespace alone: its {{ $kind }}NamespaceSelector is not set.
{{- else if include "kernel-gossip.unmet" (list $there $namespaces) }}
  {{ $where }} reads each {{ $name }} of namespaces that match {{ toJson $namespaces }}: label the namespace {{ $namespace }} accordingly.
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Returns "true" if the PodMonitor should scrape native histograms. With "auto", that is the case if
the cluster's PodMonitor CRD has the field scrapeNativeHistograms. */ -}}
{{- define "kernel-gossip.native-histograms" -}}
{{- $ask := toString .Values.monitoring.podMonitor.scrapeNativeHistograms }}
{{- if eq $ask "auto" }}
{{- $crd := dict }}
{{- if .Capabilities.APIVersions.Has "monitoring.coreos.com/v1/PodMonitor" }}
{{- $crd = lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "podmonitors.monitoring.coreos.com" }}
{{- end }}
{{- range dig "spec" "versions" list $crd }}
{{- if hasKey (dig "schema" "openAPIV3Schema" "properties" "spec" "properties" dict .) "scrapeNativeHistograms" }}true{{ end }}
{{- end }}
{{- else if eq $ask "true" }}true{{ end }}
{{- end }}

{{- /* Returns the URL of each Prometheus object, one per line. A Prometheus is skipped if it listens only
inside its pod, has a custom Service, requires TLS or is sharded. */ -}}
{{- define "kernel-gossip.prometheus-addresses" -}}
{{- range (include "kernel-gossip.prometheuses" . | fromJson).items }}
{{- if not (or .spec.listenLocal .spec.serviceName (dig "web" "tlsConfig" dict .spec) (gt (int (dig "shards" 1 .spec)) 1)) }}
http://prometheus-operated.{{ .metadata.namespace }}.svc:9090{{ dig "routePrefix" "" .spec | trimSuffix "/" }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Returns the Prometheus URL for the operator, or nothing if no URL is set or known for certain.
Anybody could create a Service, so the chart detects the URL only from a Prometheus object, and only
if there is exactly one. */ -}}
{{- define "kernel-gossip.prometheus-url" -}}
{{- $p := .Values.operator.prometheus }}{{ $m := .Values.monitoring }}
{{- if not $p.enabled }}
{{- else if $p.url }}{{ $p.url }}
{{- else if and (or $m.enabled $m.podMonitor.enabled) (eq 1 (len (include "kernel-gossip.prometheuses" . | fromJson).items)) }}
{{- include "kernel-gossip.prometheus-addresses" . | trim }}
{{- end }}
{{- end }}

{{- /* Returns "true" if Prometheus stores native histograms, which need additional rules. The rules are
needed even with scrapeClassicHistograms, because the histogram of needed limits has no classic
buckets. The PodMonitor CRD alone does not prove that Prometheus is installed, because clusters with
VictoriaMetrics have that CRD too. */ -}}
{{- define "kernel-gossip.native-rules" -}}
{{- $wanted := toString (dig "nativeHistograms" "auto" .Values.monitoring.prometheusRule) }}
{{- if ne $wanted "auto" }}
{{- if eq $wanted "true" }}true{{ end }}
{{- else if include "kernel-gossip.native-histograms" . }}
{{- $p := .Values.monitoring.podMonitor }}
{{- if or (not $p.scrapeClassicHistograms) (eq (toString $p.scrapeNativeHistograms) "true") (include "kernel-gossip.prometheuses" . | fromJson).items }}true{{ end }}
{{- else }}
{{- range (include "kernel-gossip.prometheuses" . | fromJson).items }}
{{- if or .spec.scrapeNativeHistograms (has "native-histograms" (dig "enableFeatures" list .spec)) }}true{{ end }}
{{- end }}
{{- end }}
{{- end }}

{{- /* Renames the label cluster in the queries and templates of rules or a dashboard.
include "kernel-gossip.with-cluster-label" (list $ $text) */ -}}
{{- define "kernel-gossip.with-cluster-label" -}}
{{- $label := (index . 0).Values.monitoring.clusterLabel | default "cluster" }}
{{- $text := regexReplaceAll "([({,] ?)cluster([,)=])" (index . 1) (printf "${1}%s${2}" $label) }}
{{- regexReplaceAll "[.]Labels[.]cluster\\b" $text (printf ".Labels.%s" $label) }}
{{- end }}

{{- /* Returns a list of relabelings in which each has an action. The API server would add the default action,
and Argo CD would then report a difference. */ -}}
{{- define "kernel-gossip.relabelings" -}}
{{- $all := deepCopy . }}
{{- range $all }}{{ $_ := set . "action" (get . "action" | default "replace") }}{{ end }}
{{- toYaml $all }}
{{- end }}
