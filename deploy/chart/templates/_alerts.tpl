{{- /* Returns monitoring.alerts as JSON, with all of its fields. Fields are missing after
helm upgrade --reuse-values from a chart that did not have them. */ -}}
{{- define "kernel-gossip.alerts" -}}
{{- $defaults := dict "set" "classic" "disabled" dict "overrides" dict "labels" dict "excludeNamespaces" list "linkExternalCluster" false }}
{{- range $key, $value := .Values.monitoring.alerts }}{{ $_ := set $defaults $key $value }}{{ end }}
{{- toJson $defaults }}
{{- end }}

{{- /* Returns the names of a set's alerts, separated by spaces.
Usage: include "kernel-gossip.alert-names" (list $ "classic") */ -}}
{{- define "kernel-gossip.alert-names" -}}
{{- $root := index . 0 }}{{ $names := list }}
{{- with get (dict "classic" "files/rules/*.yaml" "workload" "files/rules/*.yaml") (index . 1) }}
{{- range $path, $_ := $root.Files.Glob . }}
{{- range regexFindAll "- alert: \\w+" ($root.Files.Get $path) -1 }}{{ $names = append $names (trimPrefix "- alert: " .) }}{{ end }}
{{- end }}
{{- end }}
{{- uniq $names | sortAlpha | join " " }}
{{- end }}

{{- /* Fails if monitoring.alerts refers to an alert that no set has, or replaces a label that tells
alerts apart. */ -}}
{{- define "kernel-gossip.check-alerts" -}}
{{- $v := include "kernel-gossip.alerts" . | fromJson }}
{{- range $field := list "disabled" "overrides" }}
{{- range $name, $_ := get $v $field }}
{{- $workload := include "kernel-gossip.alert-names" (list $ "workload") | splitList " " }}
{{- $classic := include "kernel-gossip.alert-names" (list $ "classic") | splitList " " }}
{{- if not (has $name (concat $workload $classic)) }}
{{- fail (printf "monitoring.alerts.%s: there is no alert %q. The set workload has %s. The set classic has %s." $field $name (join ", " $workload) (join ", " $classic)) }}
{{- end }}
{{- end }}
{{- end }}
{{- if hasKey $v.labels "severity" }}
{{- fail "monitoring.alerts.labels: every alert has its own severity. To change it, set monitoring.alerts.overrides.ALERT.severity." }}
{{- end }}
{{- $cluster := .Values.monitoring.clusterLabel | default "cluster" }}
{{- if and (eq $v.set "workload") (hasKey $v.labels $cluster) }}
{{- fail (printf "monitoring.alerts.labels: the rules match alerts with metrics by the label %s, so it can't be added to the alerts alone. Set it in the external labels of Prometheus." $cluster) }}
{{- end }}
{{- range $name, $_ := pick $v.labels "alertname" "namespace" "workload_kind" "workload" "pod" "container" "instance" "job" "reason" }}
{{- fail (printf "monitoring.alerts.labels: the label %s says what an alert is about, so it can't be replaced. Choose another name." $name) }}
{{- end }}
{{- end }}

{{- /* Sets how long the condition of a rule must hold. The warnings of the set workload have no "for". They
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
{{- $v := include "kernel-gossip.alerts" (index . 0) | fromJson }}
{{- $excluded := list }}
{{- range uniq $v.excludeNamespaces }}
{{- $excluded = append $excluded (printf `label_replace(vector(1), "namespace", %q, "", "")` .) }}
{{- end }}
{{- /* These warnings are about the whole installation. An AlertmanagerConfig routes only the alerts of its own namespace.
A rule's labels are added after its expression is evaluated, so excludeNamespaces does not match this namespace. */}}
{{- $aboutInstallation := list "KernelGossipExporterAbsent" "KernelGossipDelaysNotMeasured" "KernelGossipContainersNotMeasured" "KernelGossipCgroupsHidden" "KernelGossipDuplicateSeries" "KernelGossipLabelsOverwritten" "KernelGossipScrapeIntervalTooLong" "KernelGossipFindingsStale" }}
{{- $namespace := (index . 0).Release.Namespace }}
{{- $groups := list }}{{ $seen := list }}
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
{{- $identity := toJson (list $name $rule.labels) }}
{{- if has $identity $seen }}
{{- fail (printf "monitoring.alerts.overrides.%s.severity: this alert has several rules that differ only in their severity. Remove the override, and route the severities in Alertmanager." $name) }}
{{- end }}
{{- $seen = append $seen $identity }}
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
