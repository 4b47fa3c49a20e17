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

{{- /* Sets how long the condition of a rule must hold. The warnings about workloads have no "for". They
count the minutes with harm, in a window of at least an hour and twice the duration.
Usage: include "kernel-gossip.set-duration" (list $rule "1h30m") */ -}}
{{- define "kernel-gossip.set-duration" -}}
{{- $rule := index . 0 }}{{ $duration := index . 1 }}
{{- if hasKey $rule "for" }}
{{- $_ := set $rule "for" $duration }}
{{- else }}
{{- $seconds := 0 }}
{{- range $unit, $length := dict "d" 86400 "h" 3600 "m" 60 "s" 1 }}
{{- $seconds = regexFind (print "[0-9]+" $unit) $duration | trimSuffix $unit | atoi | mul $length | add $seconds }}
{{- end }}
{{- $minutes := div (add $seconds 59) 60 }}
{{- $threshold := printf "[%dm])) >= %d # minutes to begin" (max 60 (mul 2 $minutes)) $minutes }}
{{- $_ := set $rule "expr" (regexReplaceAllLiteral `\[1h\]\)\) >= \d+ # minutes to begin` $rule.expr $threshold) }}
{{- end }}
{{- end }}

{{- /* Keeps KernelGossipCPULimitHarmful from hiding KernelGossipCPULimitLow, unless the hidden alert is less
severe. A custom severity, such as page, hides only info and none, and is never hidden.
Usage: include "kernel-gossip.respect-severities" (list $rule $overrides) */ -}}
{{- define "kernel-gossip.respect-severities" -}}
{{- $rule := index . 0 }}{{ $overrides := index . 1 | default dict }}
{{- $ranks := dict "none" 0 "info" 1 "warning" 2 "critical" 3 }}
{{- $harmful := get (get $overrides "KernelGossipCPULimitHarmful" | default dict) "severity" | default "warning" }}
{{- if ge (dig $rule.labels.severity 3 $ranks) (dig $harmful 2 $ranks) }}
{{- $_ := set $rule "expr" (regexReplaceAllLiteral `\s+unless on \(.*\)\s+ALERTS.*` $rule.expr "") }}
{{- end }}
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
{{- if not $name }}
{{- $rules = append $rules $rule }}
{{- else if not (get $v.disabled $name) }}
{{- $override := get $v.overrides $name | default dict }}
{{- $_ := mergeOverwrite $rule (dict "labels" (merge (pick $override "severity") $rule.labels $v.labels)) }}
{{- if has $name $aboutInstallation }}{{ $_ := set $rule.labels "namespace" $namespace }}{{ end }}
{{- with get $override "for" }}{{ include "kernel-gossip.set-duration" (list $rule .) }}{{ end }}
{{- if eq $name "KernelGossipCPULimitLow" }}{{ include "kernel-gossip.respect-severities" (list $rule $v.overrides) }}{{ end }}
{{- if $v.linkExternalCluster }}
{{- $_ := set $rule.annotations "dashboard_url" (regexReplaceAll `(var-cluster=\S+ )\.Labels` $rule.annotations.dashboard_url "${1}.ExternalLabels") }}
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
