package intake

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// alerts validates and stores each alert separately. The callback complete fills in the fields that
// the sender omits. The callback wanted reports whether an alert is new. It runs after the
// permission check, so that a rejected alert does not affect other senders. The argument by
// identifies the notification that contains the alerts, and may be nil.
func (in *Intake) alerts(ctx context.Context, endpoint, field string, items []json.RawMessage, by *notified, complete func(*alert), wanted func(*alert, standing) bool) (string, error) {
	batch := batch{}
	var invalid, ignored, repeated int
	var workloads []workload.Report
	for i, item := range items {
		var a alert
		var s event.Signal
		var about []workload.Report
		err := event.Unmarshal(item, &a)
		if err == nil && in.opts.IsOfOtherCluster != nil && in.opts.IsOfOtherCluster(ctx, a.Labels) {
			err = errUnwanted
		}
		if err == nil {
			complete(&a)
			if s, about, err = in.read(&a); err == nil {
				s.Sender, err = in.opts.Sender(ctx, s.Namespace)
				if _, invalid := errors.AsType[*event.InvalidError](err); err != nil && !invalid {
					return "", &Refusal{Status: http.StatusServiceUnavailable, Reason: "token", Retry: 5 * time.Second, Err: err}
				}
				if by != nil {
					by.reporter = s.Reporter
				}
				if s.OnlyNode != "" {
					err = &event.InvalidError{Problem: s.Reporter + " may report measurements but not alerts"}
				}
			}
			if !wanted(&a, standing{err != nil, s.Unverified}) {
				repeated++
				continue
			}
		}
		switch {
		case err == nil && about != nil:
			for _, r := range about {
				r.Sender = s.Sender
				in.record(firingAlert{workloadSubject(r), a.labelSet()}, &a, by)
				workloads = append(workloads, r)
			}
		case errors.Is(err, errUnwanted):
			ignored++
		case err != nil:
			invalid++
			err = event.At(fmt.Sprintf("%s[%d]", field, i), err)
			in.opts.Logger.Warn("Rejected an alert; the sender must not retry it", "err", err, "namespace", s.Namespace, "pod", s.PodName, "container", s.ContainerName, "signal", s.Type)
		default:
			in.record(firingAlert{subjectOf(s), a.labelSet()}, &a, by)
			batch.add(s)
		}
	}
	firing := sync.OnceValue(func() map[subjectKey]bool { return in.firingSubjects(by) }) // Compute this lazily, because most requests resolve no alert.
	for subject, m := range batch {
		if m.Resolved && firing()[subject] {
			ignored += m.alerts
			delete(batch, subject)
		}
	}
	reports := len(workloads)
	workloads = slices.DeleteFunc(workloads, func(r workload.Report) bool { return !r.Firing && firing()[workloadSubject(r)] })
	ignored += reports - len(workloads)
	in.metrics.events.WithLabelValues(endpoint, resultIgnored).Add(float64(ignored))
	in.metrics.events.WithLabelValues(endpoint, event.ResultInvalid).Add(float64(invalid))
	t := in.storeRest(ctx, endpoint, batch, firingFirst(workloads))
	for _, err := range []error{t.errs[event.ResultInvalid], t.errs[event.ResultCapped]} {
		if err != nil {
			in.opts.Logger.Warn("Rejected an alert; the sender must not retry it", "err", err)
		}
	}
	if t.n[event.ResultFailed] > 0 {
		return "", t.failure(len(items))
	}
	answer := fmt.Sprintf("%d alerts: %d stored, %d invalid, %d over the cap, %d ignored", len(items), t.n[event.ResultStored], invalid+t.n[event.ResultInvalid], t.n[event.ResultCapped], ignored)
	if repeated > 0 {
		answer += fmt.Sprintf(", %d repeated", repeated)
	}
	return answer, nil
}

// firingFirst orders reports so that a finding continues if one alert replaces another.
func firingFirst(reports []workload.Report) []workload.Report {
	var firing, resolved []workload.Report
	for _, r := range reports {
		if r.Firing {
			firing = append(firing, r)
		} else {
			resolved = append(resolved, r)
		}
	}

	return append(firing, resolved...)
}

// read converts an alert to a signal. If the alert is about a workload's limit, read returns
// reports instead, and the signal has only its namespace set.
func (in *Intake) read(a *alert) (event.Signal, []workload.Report, error) {
	if in.opts.Workloads != nil {
		inNamespace := event.Signal{Head: event.Head{Namespace: a.Labels["namespace"]}}
		if a.isAboutLimit() && a.hasTemplate() {
			reports, err := a.limitReports()
			return inNamespace, reports, err
		}
		if r, ours, err := workload.Decode(a.Labels, a.Annotations, a.Status == "firing", a.StartsAt); ours {
			return inNamespace, []workload.Report{r}, err
		}
	}

	s, err := a.signal(in.opts.HostNamespace, in.opts.Now())
	return s, nil, err
}

// standing is the result of a sender's permission check. It is part of the key for detecting
// repeats. A rejected or unverified alert therefore does not suppress the same alert from another
// sender.
type standing struct{ refused, unverified bool }

// batch merges a notification's alerts if they belong to the same finding, such as
// KernelGossipCPUThrottled and KernelGossipMetricsLie for one container. The latest firing alert
// wins. A resolved alert is used only if no alert is firing.
type batch map[subjectKey]*merged

type merged struct {
	event.Signal
	alerts int
}

// subjectKey identifies the finding of an alert. Unverified alerts have a separate key, so that
// they cannot keep the finding of a verified sender Active.
type subjectKey struct {
	event.Subject
	kind, alert string
	unverified  bool
}

func subjectOf(s event.Signal) subjectKey {
	key := subjectKey{Subject: s.Subject(), kind: s.Type, unverified: s.Unverified}
	if s.Alert != nil {
		key.alert = s.Alert.Name
	}
	return key
}

func workloadSubject(r workload.Report) subjectKey {
	if r.Alert != "" { // An alert of the set "workload" ends for all containers at once.
		return subjectKey{Subject: event.Subject{Namespace: r.Namespace, Pod: r.Name}, kind: r.Kind, alert: r.Alert, unverified: r.Unverified}
	}

	return subjectKey{Subject: event.Subject{Namespace: r.Namespace, Pod: r.Name, Container: r.Container}, kind: r.Kind, alert: string(r.Finding), unverified: r.Unverified}
}

func (b batch) add(s event.Signal) {
	old := b[subjectOf(s)]
	if old == nil {
		b[subjectOf(s)] = &merged{s, 1}
		return
	}
	old.alerts++
	if old.Resolved && !s.Resolved || old.Resolved == s.Resolved && s.Timestamp.After(old.Timestamp) {
		old.Signal = s
	}
}

// alert is an alert as sent by Alertmanager, Grafana and Prometheus.
type alert struct {
	Status      string            `json:"status,omitempty"`
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
	StartsAt    time.Time         `json:"startsAt"`
	EndsAt      time.Time         `json:"endsAt"`

	expires time.Time // when the alert ends unless it is repeated; zero if unknown
	polled  bool      // The alert was polled from Prometheus, so its labels only identify the pod.
}

// signal returns a valid signal, errUnwanted, or an *event.InvalidError. With an error, the
// signal has the fields that could be read.
func (a *alert) signal(hostNamespace string, now time.Time) (event.Signal, error) {
	s := event.Signal{Source: event.SourceAlertmanager, EndsAt: a.expires}
	s.Namespace, s.PodName, s.ContainerName = subject(a.Labels)
	if s.PodName == "" && strings.HasPrefix(s.ContainerName, "/") {
		s.CgroupPath = s.ContainerName
		s.Namespace, s.PodName, s.ContainerName = hostNamespace, event.HostPod(hostNode(a.Labels), s.CgroupPath), ""
	}
	if !a.polled {
		s.Type = alertType(a.Labels, a.Annotations)
	}
	if s.Type != "" {
		s.PodUID, s.NodeName = a.Labels["uid"], a.Labels["node"]
	} else if explainable(a.Labels) || a.isOfWorkloadSet() {
		name := a.Labels["alertname"]
		if strings.ContainsFunc(name, unicode.IsControl) {
			name = printable.Line(name)
		}
		s.Type, s.Alert = event.TypeAlert, &event.Alert{Name: event.Truncate(name, 253), Polled: a.polled}
		s.PodName, s.ContainerName, s.Alert.Workload = resolveSubject(a.Labels, s.PodName, s.ContainerName)
		if a.isOfWorkloadSet() && a.Labels["workload_kind"] == "Pod" {
			s.Alert.Workload = false // A pod without an owner is its own workload.
		}
		if s.Alert.Workload {
			s.Namespace = cmp.Or(a.Labels["exported_namespace"], s.Namespace)
		}
	}
	if s.PodName == "" || s.Type == "" {
		return s, errUnwanted
	}
	switch a.Status {
	case "firing":
		s.Timestamp = a.StartsAt
	case "resolved":
		s.Resolved, s.Timestamp = true, a.EndsAt
		if a.EndsAt.IsZero() {
			s.Timestamp = now
		}
	default:
		return s, a.invalidStatus()
	}
	switch {
	case s.Resolved, s.Alert != nil:
		// Ignore the annotations. A resolved alert only repeats old values, and a user's alert has
		// no evidence.
	case s.Type == event.TypeCPUThrottle:
		var err error
		if s.CPU, err = throttleEvidence(a.Annotations); err != nil {
			return s, err
		}
	default:
		s.Values = numericAnnotations(a.Annotations)
		for _, field := range strings.Fields(a.Annotations["events"]) { // A security alert lists its events as "mount=3 ptrace=1".
			name, count, _ := strings.Cut(field, "=")
			maps.Copy(s.Values, numericAnnotations(map[string]string{name: count}))
		}
		if percent, ok := s.Values["cpu_taken_by_percent"]; ok {
			delete(s.Values, "cpu_taken_by_percent")
			if name := a.Annotations["cpu_taken_by"]; name != "" {
				s.Contention.CPUTakenBy = []event.Neighbour{{Name: name, WaitPercent: min(percent, 100)}}
			}
		}
	}
	return s, s.Validate(now)
}

func (a *alert) invalidStatus() error {
	return &event.InvalidError{Field: "status", Problem: fmt.Sprintf("want firing or resolved, got %.40q", a.Status)}
}

// workloadName returns the name of the workload in an alert's labels. It recognizes the labels of
// kube-state-metrics, of common recording rules and of OpenTelemetry. The name of a
// HorizontalPodAutoscaler is the last resort, because it usually equals the name of its workload.
func workloadName(labels map[string]string) string {
	for _, label := range []string{
		"deployment", "statefulset", "daemonset", "job_name", "cronjob", "replicaset", "replicationcontroller", "rollout", "workload", "owner_name", "created_by_name",
		"k8s_deployment_name", "k8s_statefulset_name", "k8s_daemonset_name", "k8s_job_name", "k8s_cronjob_name", "k8s_replicaset_name", "horizontalpodautoscaler",
	} {
		if name := labels[label]; name != "" {
			return name
		}
	}
	return ""
}

// explainable reports whether an alert may be about the pod that its labels identify. That can be
// true only for alerts from the user's own rules. It is false for kernel-gossip's alerts, and for
// node_exporter's alerts about a node.
func explainable(labels map[string]string) bool {
	name := labels["alertname"]
	return name != "" && !strings.HasPrefix(name, "KernelGossip") && labels["job"] != "node-exporter" && labels["container"] != "node-exporter"
}

// subject returns the container that the alert is about. If the scrape does not set honor_labels,
// the label "pod" is the exporter's own pod, and "exported_pod" is the container's pod.
func subject(labels map[string]string) (namespace, pod, container string) {
	get := func(name string) string {
		if exported, ok := labels["exported_"+name]; ok && labels["exported_pod"] != "" {
			return exported
		}
		return labels[name]
	}
	return get("namespace"), get("pod"), get("container")
}

// hostNode returns the node of a cgroup outside of pods. If the label "node" is missing, hostNode
// uses the label "instance", unless that label holds a host:port address.
func hostNode(labels map[string]string) string {
	if node := labels["node"]; node != "" {
		return node
	}
	if instance := labels["instance"]; !strings.Contains(instance, ":") {
		return instance
	}
	return ""
}

// alertType returns the signal type that the alert specifies. If an alert from kernel-gossip's
// rules specifies no type, alertType derives the type from the alert's name. It returns "" for
// other alerts.
func alertType(labels, annotations map[string]string) string {
	if t := annotations["signal_type"]; t != "" {
		return t
	}
	for _, t := range []string{labels["signal"], annotations["signal"]} {
		if slices.Contains(event.Types(), t) {
			return t
		}
	}
	return knownAlert(labels["alertname"])
}

// throttleEvidence reads the evidence from the annotations of a throttling alert. It also reads
// annotations that only the rules of earlier releases send.
func throttleEvidence(annotations map[string]string) (*event.CPU, error) {
	var fault error
	get := func(name string) *float64 {
		f, err := workload.Decimal(annotations[name])
		if err != nil && fault == nil {
			fault = &event.InvalidError{Field: "annotations." + name, Problem: err.Error()}
		}
		return f
	}
	percent := get("throttle_percentage")
	if percent == nil {
		return nil, cmp.Or[error](fault, &event.InvalidError{Field: "annotations.throttle_percentage", Problem: "is required and must be a decimal number from 0 to 100"})
	}
	// The percentage is a quotient of two rates. Each rate() extrapolates separately, so the result
	// may slightly exceed 100%.
	if *percent > 100 && *percent < 101 {
		*percent = 100
	}
	cpu := &event.CPU{
		ThrottlePercentage:     *percent,
		ActualCPUUsage:         get("actual_cores"),
		ReportedCPUUsage:       get("reported_cores"),
		CPULimit:               get("limit_cores"),
		RecommendedCPULimit:    get("recommended_limit_cores"),
		ReportedPercentOfLimit: get("reported_percent_of_limit"),
		RunqueueWaitPercent:    get("runqueue_wait_percent"),
		ThrottledIdlePercent:   get("throttled_idle_percent"),
	}
	if seconds := get("period_seconds"); seconds != nil {
		cpu.PeriodSeconds = *seconds
	}
	return cpu, fault
}

// numericAnnotations returns all numeric annotations.
func numericAnnotations(annotations map[string]string) map[string]float64 {
	values := map[string]float64{}
	for name, text := range annotations {
		if f, err := workload.Decimal(text); err == nil && f != nil && event.IsName(name) {
			values[name] = *f
		}
	}
	return values
}

// knownAlert returns the signal type for the name of an alert in rules/. These alerts need no
// signal_type annotation.
func knownAlert(name string) string {
	switch name {
	case "KernelGossipCPUThrottled", "KernelGossipCPUThrottledNeedlessly", "KernelGossipMetricsLie", "KernelGossipMetricsLieBurn":
		return event.TypeCPUThrottle
	case "KernelGossipMemoryStalled", "KernelGossipOOMKilled":
		return event.TypeMemoryPressure
	case "KernelGossipTCPRetransmits", "KernelGossipAcceptQueueFull", "KernelGossipConnectionsRefused", "KernelGossipPacketsDropped":
		return event.TypeNetworkIssue
	case "KernelGossipSecurityEvent":
		return event.TypeSecurityEvent
	case "KernelGossipCPUStarved":
		return event.TypeCPUStarvation
	}
	return ""
}

// errUnwanted reports an alert that concerns neither a pod nor a cgroup.
var errUnwanted = errors.New("not an alert about a pod")
