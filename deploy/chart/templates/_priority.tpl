{{- /* Returns the name of the PriorityClass that has the configured settings. Kubernetes cannot change the settings of a
class, so the default name gets other settings as a suffix. The new name also replaces Pending pods. An installed class
with the right settings keeps its name, and a name that the user chose is never changed. */ -}}
{{- define "kernel-gossip.priority-class" -}}
{{- $p := .Values.priorityClass }}
{{- $settings := include "kernel-gossip.priority-settings" $p }}
{{- $suffixed := printf "%s-%s" $p.name $settings }}
{{- $installed := "" }}
{{- with lookup "scheduling.k8s.io/v1" "PriorityClass" "" $p.name }}
{{- $installed = include "kernel-gossip.priority-settings" . }}
{{- end }}

{{- if ne $p.name "kernel-gossip-exporter" }}
{{- if and $installed (ne $installed $settings) }}
{{- fail (printf "priorityClass: Kubernetes cannot change the value or the preemptionPolicy of the existing class %s; also set another priorityClass.name" $p.name) }}
{{- end }}
{{- $p.name }}
{{- else if lookup "scheduling.k8s.io/v1" "PriorityClass" "" $suffixed }}
{{- $suffixed }}
{{- else if eq ($installed | default "1000000-never") $settings }}
{{- $p.name }}
{{- else }}
{{- $suffixed }}
{{- end }}
{{- end }}

{{- /* Returns the chart's classes as JSON, with the settings of each. Other pods may use priorityClass.name, so that class
exists beside a class with a suffix. If it is already installed, it keeps its settings. */ -}}
{{- define "kernel-gossip.priority-classes" -}}
{{- $p := .Values.priorityClass }}
{{- $classes := dict }}

{{- $installed := lookup "scheduling.k8s.io/v1" "PriorityClass" "" $p.name }}
{{- if not $installed }}
{{- $_ := set $classes $p.name $p }}
{{- else if include "kernel-gossip.owns" (list . $installed) }}
{{- $_ := set $classes $p.name $installed }}
{{- end }}

{{- $_ := set $classes (include "kernel-gossip.priority-class" .) $p }}
{{- toJson $classes }}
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
