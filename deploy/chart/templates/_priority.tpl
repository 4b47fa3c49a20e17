{{- /* Returns the name of the PriorityClass. Kubernetes cannot change the settings of a class, so the default name gets
other settings as a suffix. The new name also replaces Pending pods. A name that the user chose is never changed. */ -}}
{{- define "kernel-gossip.priority-class" -}}
{{- $p := .Values.priorityClass }}
{{- $settings := include "kernel-gossip.priority-settings" $p }}
{{- $installed := lookup "scheduling.k8s.io/v1" "PriorityClass" "" $p.name }}
{{- $conflicts := and $installed (ne (include "kernel-gossip.priority-settings" $installed) $settings) }}
{{- if ne $p.name "kernel-gossip-exporter" }}
{{- if $conflicts }}
{{- fail (printf "priorityClass: Kubernetes cannot change the value or the preemptionPolicy of the existing class %s; also set another priorityClass.name" $p.name) }}
{{- end }}
{{- $p.name }}
{{- else if or $conflicts (ne $settings "1000000-never") }}
{{- $p.name }}-{{ $settings }}
{{- else }}
{{- $p.name }}
{{- end }}
{{- end }}

{{- /* Returns the immutable settings of a class, such as 1000000-never. */ -}}
{{- define "kernel-gossip.priority-settings" -}}
{{- int64 .value }}-{{ lower .preemptionPolicy }}
{{- end }}

{{- /* Returns a pod's priorityClassName. A reference to priorityClass.name follows the chart's class to its actual name.
Usage: include "kernel-gossip.priority-class-name" (list $ $name) */ -}}
{{- define "kernel-gossip.priority-class-name" -}}
{{- $root := index . 0 }}{{ $name := index . 1 }}
{{- $p := $root.Values.priorityClass }}
{{- if and $root.Values.exporter.enabled $p.create (eq $name $p.name) }}
{{- include "kernel-gossip.priority-class" $root }}
{{- else }}
{{- $name }}
{{- end }}
{{- end }}
