{{- /* Returns the names of all alerts, separated by spaces. */ -}}
{{- define "kernel-gossip.alert-names" -}}
{{- $names := list }}
{{- range $path, $_ := .Files.Glob "files/rules/*.yaml" }}
{{- range regexFindAll "- alert: \\w+" ($.Files.Get $path) -1 }}{{ $names = append $names (trimPrefix "- alert: " .) }}{{ end }}
{{- end }}
{{- uniq $names | sortAlpha | join " " }}
{{- end }}

{{- /* Fails if monitoring.alerts refers to an unknown alert, or replaces a label that tells alerts apart. */ -}}
{{- define "kernel-gossip.check-alerts" -}}
{{- $v := .Values.monitoring.alerts }}
{{- $names := include "kernel-gossip.alert-names" . | splitList " " }}
{{- $unknown := list }}
{{- range $field := list "disabled" "overrides" }}
{{- range $name, $value := get $v $field }}
{{- if not (or (has $name $names) (kindIs "invalid" $value)) }}{{ $unknown = append $unknown (printf "monitoring.alerts.%s.%s" $field $name) }}{{ end }}
{{- end }}
{{- end }}
{{- if $unknown }}
{{- fail (printf "%s: there is no such alert. The alerts are %s. CHANGELOG.md lists what replaces a classic alert. Remove the value from your files. If the release has stored it, upgrade with: --reset-then-reuse-values --set %s=null" (join ", " $unknown) (join ", " $names) (join "=null," $unknown)) }}
{{- end }}
{{- if hasKey $v.labels "severity" }}
{{- fail "monitoring.alerts.labels: every alert has its own severity. To change it, set monitoring.alerts.overrides.ALERT.severity." }}
{{- end }}
{{- $cluster := .Values.monitoring.clusterLabel | default "cluster" }}
{{- if hasKey $v.labels $cluster }}
{{- fail (printf "monitoring.alerts.labels: the rules match alerts with metrics by the label %s, so it can't be added to the alerts alone. Set it in the external labels of Prometheus." $cluster) }}
{{- end }}
{{- range $name, $_ := pick $v.labels "alertname" "namespace" "workload_kind" "workload" "pod" "container" "instance" "job" "reason" }}
{{- fail (printf "monitoring.alerts.labels: the label %s says what an alert is about, so it can't be replaced. Choose another name." $name) }}
{{- end }}
{{- end }}

{{- /* Returns the duration of an alert about harm in minutes. The rules count these minutes within an hour, of which a ruler
may not yet see the last two. Usage: include "kernel-gossip.wait-minutes" (list $alert "5m") */ -}}
{{- define "kernel-gossip.wait-minutes" -}}
{{- $minutes := div (add (include "kernel-gossip.milliseconds" (index . 1) | int64) 59999) 60000 }}
{{- if gt $minutes 60 }}
{{- fail (printf "monitoring.alerts.overrides.%s.for: this alert counts the minutes of harm within an hour, so the value can be at most 1h." (index . 0)) }}
{{- end }}
{{- min $minutes 58 }}
{{- end }}

{{- /* Returns true if KernelGossipCPULimitHarmful may hide KernelGossipCPULimitLow, which must then be less severe.
A custom severity, such as page, hides only info and none, and is never hidden. */ -}}
{{- define "kernel-gossip.hides-low-limit" -}}
{{- $overrides := .overrides | default dict }}
{{- $ranks := dict "none" 0 "info" 1 "warning" 2 "critical" 3 }}
{{- $harmful := get (get $overrides "KernelGossipCPULimitHarmful" | default dict) "severity" | default "warning" }}
{{- $low := get (get $overrides "KernelGossipCPULimitLow" | default dict) "severity" | default "info" }}
{{- and (lt (dig $low 3 $ranks) (dig $harmful 2 $ranks)) (not (get .disabled "KernelGossipCPULimitHarmful")) }}
{{- end }}

{{- /* Applies monitoring.alerts to the groups of a PrometheusRule. Returns the spec as JSON, without
the groups that have become empty.
Usage: include "kernel-gossip.with-alert-values" (list $ $spec) */ -}}
{{- define "kernel-gossip.with-alert-values" -}}
{{- $v := (index . 0).Values.monitoring.alerts }}
{{- $excluded := list }}
{{- range uniq $v.excludeNamespaces }}
{{- $excluded = append $excluded (printf `label_replace(vector(1), "namespace", %q, "", "")` .) }}
{{- end }}
{{- /* These warnings are about the whole installation. An AlertmanagerConfig routes only the alerts of its own namespace.
A rule's labels are added after its expression is evaluated, so excludeNamespaces does not match this namespace. */}}
{{- $aboutInstallation := list "KernelGossipExporterAbsent" "KernelGossipDelaysNotMeasured" "KernelGossipContainersNotMeasured" "KernelGossipCgroupsHidden" "KernelGossipDuplicateSeries" "KernelGossipLabelsOverwritten" "KernelGossipScrapeIntervalTooLong" "KernelGossipFindingsStale" }}
{{- $namespace := (index . 0).Release.Namespace }}
{{- $groups := list }}
{{- range $group := (index . 1).groups }}
{{- $rules := list }}
{{- range $rule := $group.rules }}
{{- $name := get $rule "alert" }}
{{- if eq (get $rule "record") "workload:kernel_gossip_cpu_limit_harmful:bool" }}
{{- if eq (include "kernel-gossip.hides-low-limit" $v) "true" }}{{ $rules = append $rules $rule }}{{ end }}
{{- else if not $name }}
{{- /* The warnings about harm have no field "for". A record with the label alert has their duration. */}}
{{- $alert := dig "labels" "alert" "" $rule }}
{{- with get (get $v.overrides $alert | default dict) "for" }}
{{- $_ := set $rule "expr" (printf "vector(%s)" (include "kernel-gossip.wait-minutes" (list $alert .))) }}
{{- end }}
{{- $rules = append $rules $rule }}
{{- else if not (get $v.disabled $name) }}
{{- $override := get $v.overrides $name | default dict }}
{{- $_ := mergeOverwrite $rule (dict "labels" (merge (pick $override "severity") $rule.labels $v.labels)) }}
{{- /* A workload that changes its team would otherwise have two alerts with the same labels, which fails the rule. */}}
{{- if hasKey $v.labels "team" }}{{ $_ := set $rule "expr" (replace ", team)" ")" $rule.expr) }}{{ end }}
{{- if has $name $aboutInstallation }}{{ $_ := set $rule.labels "namespace" $namespace }}{{ end }}
{{- if and (get $override "for") (hasKey $rule "for") }}{{ $_ := set $rule "for" $override.for }}{{ end }}
{{- if $v.linkExternalCluster }}
{{- $_ := set $rule.annotations "dashboard_url" (replace "var-cluster={{ .Labels" "var-cluster={{ .ExternalLabels" $rule.annotations.dashboard_url) }}
{{- end }}
{{- if $excluded }}
{{- $_ = set $rule "expr" (printf "(\n%s\n) unless on (namespace) (%s)" (trim $rule.expr) (join " or " $excluded)) }}
{{- end }}
{{- $rules = append $rules $rule }}
{{- end }}
{{- end }}
{{- if $rules }}{{ $groups = append $groups (set $group "rules" $rules) }}{{ end }}
{{- end }}
{{- toJson (dict "groups" $groups) }}
{{- end }}
