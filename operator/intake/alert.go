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

// alertRequest holds the alerts of one request, and what differs between the kinds of senders.
type alertRequest struct {
	endpoint string
	field    string // the JSON field that holds the items, for error messages
	items    []json.RawMessage
	// notification identifies the notification that contains the alerts. It may be nil.
	notification *notificationID
	// setDefaults fills in the fields that the sender omits.
	setDefaults func(*alert)
	// isNew reports whether an alert is not a repeat. It runs after the permission check, so that a
	// rejected alert does not affect other senders.
	isNew func(*alert, permission) bool
}

// triagedAlerts holds the alerts of a request that should be stored, and counts the other alerts.
type triagedAlerts struct {
	signals   batch
	workloads []workload.Report

	invalid, ignored, repeated int
}

// acceptAlerts validates and stores each alert separately. It returns the message for the response.
func (in *Intake) acceptAlerts(ctx context.Context, request alertRequest) (string, error) {
	triaged, err := in.triageAlerts(ctx, request)
	if err != nil {
		return "", err
	}

	in.ignoreEarlyResolutions(triaged, request.notification)
	in.metrics.events.WithLabelValues(request.endpoint, resultIgnored).Add(float64(triaged.ignored))
	in.metrics.events.WithLabelValues(request.endpoint, event.ResultInvalid).Add(float64(triaged.invalid))

	results := in.storeRemaining(ctx, request.endpoint, triaged.signals, firingFirst(triaged.workloads))
	for _, err := range []error{results.firstErr[event.ResultInvalid], results.firstErr[event.ResultCapped]} {
		if err != nil {
			in.opts.Logger.Warn("Rejected an alert; the sender must not retry it", "err", err)
		}
	}
	if results.count[event.ResultFailed] > 0 {
		return "", results.retryableError(len(request.items))
	}

	invalid := triaged.invalid + results.count[event.ResultInvalid]
	message := fmt.Sprintf("%d alerts: %d stored, %d invalid, %d over the cap, %d ignored",
		len(request.items), results.count[event.ResultStored], invalid, results.count[event.ResultCapped], triaged.ignored)
	if triaged.repeated > 0 {
		message += fmt.Sprintf(", %d repeated", triaged.repeated)
	}

	return message, nil
}

// triageAlerts decides what to do with each alert of a request, and tracks which alerts are firing.
// It fails only if the sender's permissions can't be checked.
func (in *Intake) triageAlerts(ctx context.Context, request alertRequest) (*triagedAlerts, error) {
	triaged := &triagedAlerts{signals: batch{}}
	skip := func(index int, s event.Signal, err error) {
		if errors.Is(err, errUnwanted) {
			triaged.ignored++
			return
		}

		triaged.invalid++
		err = event.At(fmt.Sprintf("%s[%d]", request.field, index), err)
		in.opts.Logger.Warn("Rejected an alert; the sender must not retry it",
			"err", err, "namespace", s.Namespace, "pod", s.PodName, "container", s.ContainerName, "signal", s.Type)
	}

	for i, item := range request.items {
		var a alert
		if err := event.Unmarshal(item, &a); err != nil {
			skip(i, event.Signal{}, err)
			continue
		}
		if in.opts.IsOfOtherCluster != nil && in.opts.IsOfOtherCluster(ctx, a.Labels) {
			triaged.ignored++
			continue
		}

		request.setDefaults(&a)
		signal, reports, err := in.convertAlert(&a)
		if err == nil {
			signal.Sender, err = in.authorizeAlert(ctx, signal.Namespace, request.notification)
			if isCheckFailure(err) {
				return nil, &Refusal{Status: http.StatusServiceUnavailable, Reason: "token", Retry: 5 * time.Second, Err: err}
			}
		}

		// request.isNew may also remember the alert, in order to recognize its repeats.
		isNew := request.isNew(&a, permission{refused: err != nil, unverified: signal.Unverified})
		switch {
		case !isNew:
			triaged.repeated++
		case err != nil:
			skip(i, signal, err)
		case reports != nil:
			for _, report := range reports {
				report.Sender = signal.Sender
				in.trackFiring(firingAlert{workloadSubject(report), a.labelsHash()}, &a, request.notification)
				triaged.workloads = append(triaged.workloads, report)
			}
		default:
			in.trackFiring(firingAlert{subjectOf(signal), a.labelsHash()}, &a, request.notification)
			triaged.signals.add(signal)
		}
	}

	return triaged, nil
}

// authorizeAlert identifies the sender of an alert about a namespace, and records the sender in the
// notification. It returns an *event.InvalidError if the sender has no permission.
func (in *Intake) authorizeAlert(ctx context.Context, namespace string, notification *notificationID) (event.Sender, error) {
	sender, err := in.opts.Sender(ctx, namespace)
	if isCheckFailure(err) {
		return sender, err
	}

	if notification != nil {
		notification.reporter = sender.Reporter
	}
	if sender.OnlyNode != "" { // The sender is an exporter.
		return sender, &event.InvalidError{Problem: sender.Reporter + " may report measurements but not alerts"}
	}
	return sender, err
}

// isCheckFailure reports whether a permission check failed without a decision.
func isCheckFailure(err error) bool {
	_, isDenial := errors.AsType[*event.InvalidError](err)
	return err != nil && !isDenial
}

// ignoreEarlyResolutions drops each resolved alert whose finding has another alert that still fires.
func (in *Intake) ignoreEarlyResolutions(triaged *triagedAlerts, notification *notificationID) {
	// Compute this lazily, because most requests resolve no alert.
	firing := sync.OnceValue(func() map[subjectKey]bool { return in.firingSubjects(notification) })

	for subject, signal := range triaged.signals {
		if signal.Resolved && firing()[subject] {
			triaged.ignored += signal.alertCount
			delete(triaged.signals, subject)
		}
	}

	before := len(triaged.workloads)
	triaged.workloads = slices.DeleteFunc(triaged.workloads, func(r workload.Report) bool {
		return !r.Firing && firing()[workloadSubject(r)]
	})
	triaged.ignored += before - len(triaged.workloads)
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

// convertAlert converts an alert to a signal. If the alert is about a workload's limit, it returns
// reports instead, and the signal has only its namespace set.
func (in *Intake) convertAlert(a *alert) (event.Signal, []workload.Report, error) {
	if in.opts.Workloads != nil {
		inNamespace := event.Signal{Head: event.Head{Namespace: a.Labels["namespace"]}}
		if a.isAboutLimit() && a.hasPodTemplate() {
			reports, err := a.limitReports()
			return inNamespace, reports, err
		}
		if r, isWorkloadAlert, err := workload.Decode(a.Labels, a.Annotations, a.Status == "firing", a.StartsAt); isWorkloadAlert {
			return inNamespace, []workload.Report{r}, err
		}
	}

	s, err := a.toSignal(in.opts.HostNamespace, in.opts.Now())
	return s, nil, err
}

// permission is the result of a sender's permission check. It is part of the key for detecting
// repeats. A rejected or unverified alert therefore does not suppress the same alert from another
// sender.
type permission struct{ refused, unverified bool }

// batch merges a notification's alerts if they belong to the same finding, such as
// KernelGossipCPUThrottled and KernelGossipMetricsLie for one container. The latest firing alert
// wins. A resolved alert is used only if no alert is firing.
type batch map[subjectKey]*mergedSignal

type mergedSignal struct {
	event.Signal
	alertCount int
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

// workloadSubject returns the key under which a workload's alert is tracked. Pod holds the workload's name.
func workloadSubject(r workload.Report) subjectKey {
	if r.Alert != "" { // An alert of the set "workload" ends for all containers at once.
		return subjectKey{
			Subject:    event.Subject{Namespace: r.Namespace, Pod: r.Name},
			kind:       r.Kind,
			alert:      r.Alert,
			unverified: r.Unverified,
		}
	}

	return subjectKey{
		Subject:    event.Subject{Namespace: r.Namespace, Pod: r.Name, Container: r.Container},
		kind:       r.Kind,
		alert:      string(r.Finding),
		unverified: r.Unverified,
	}
}

// add merges s with the other alerts of its finding. A firing alert wins over a resolved alert. If both have the
// same status, the newer alert wins.
func (b batch) add(s event.Signal) {
	old := b[subjectOf(s)]
	if old == nil {
		b[subjectOf(s)] = &mergedSignal{Signal: s, alertCount: 1}
		return
	}

	old.alertCount++
	isFirstFiring := old.Resolved && !s.Resolved
	isNewer := old.Resolved == s.Resolved && s.Timestamp.After(old.Timestamp)
	if isFirstFiring || isNewer {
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

// toSignal returns a valid signal, errUnwanted, or an *event.InvalidError. With an error, the
// signal has the fields that could be read.
func (a *alert) toSignal(hostNamespace string, now time.Time) (event.Signal, error) {
	s := event.Signal{Source: event.SourceAlertmanager, EndsAt: a.expires}
	s.Namespace, s.PodName, s.ContainerName = containerFromLabels(a.Labels)
	isHostCgroup := s.PodName == "" && strings.HasPrefix(s.ContainerName, "/")
	if isHostCgroup {
		s.CgroupPath = s.ContainerName
		s.Namespace = hostNamespace
		s.PodName = event.HostPod(hostNode(a.Labels), s.CgroupPath)
		s.ContainerName = ""
	}

	if !a.polled {
		s.Type = alertType(a.Labels, a.Annotations)
	}

	if s.Type != "" {
		s.PodUID = a.Labels["uid"]
		s.NodeName = a.Labels["node"]
	} else if isExplainable(a.Labels) || a.isOfWorkloadSet() {
		a.markForExplanation(&s) // sets s.Type and s.Alert, and may change s.PodName
	}

	if s.PodName == "" || s.Type == "" {
		return s, errUnwanted
	}

	switch a.Status {
	case "firing":
		s.Timestamp = a.StartsAt
	case "resolved":
		s.Resolved = true
		s.Timestamp = a.EndsAt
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
		s.CPU, err = throttleEvidence(a.Annotations)
		if err != nil {
			return s, err
		}
	default:
		addAnnotatedValues(&s, a.Annotations)
	}

	return s, s.Validate(now)
}

// markForExplanation turns s into a signal that asks the operator to explain the alert.
// If the alert is about a workload, s.PodName becomes the workload's name.
func (a *alert) markForExplanation(s *event.Signal) {
	const maxNameLength = 253

	name := a.Labels["alertname"]
	if strings.ContainsFunc(name, unicode.IsControl) {
		name = printable.Line(name)
	}
	s.Type = event.TypeAlert
	s.Alert = &event.Alert{Name: event.Truncate(name, maxNameLength), Polled: a.polled}

	s.PodName, s.ContainerName, s.Alert.Workload = resolveSubject(a.Labels, s.PodName, s.ContainerName)
	if a.isOfWorkloadSet() && a.Labels["workload_kind"] == "Pod" {
		s.Alert.Workload = false // A pod without an owner is its own workload.
	}
	if s.Alert.Workload {
		s.Namespace = cmp.Or(a.Labels["exported_namespace"], s.Namespace)
	}
}

// addAnnotatedValues copies the evidence from an alert's annotations to its signal.
func addAnnotatedValues(s *event.Signal, annotations map[string]string) {
	s.Values = numericAnnotations(annotations)

	// A security alert lists its events as "mount=3 ptrace=1".
	for _, field := range strings.Fields(annotations["events"]) {
		name, count, _ := strings.Cut(field, "=")
		maps.Copy(s.Values, numericAnnotations(map[string]string{name: count}))
	}

	if percent, ok := s.Values["cpu_taken_by_percent"]; ok {
		delete(s.Values, "cpu_taken_by_percent")
		if name := annotations["cpu_taken_by"]; name != "" {
			s.Contention.CPUTakenBy = []event.Neighbour{{Name: name, WaitPercent: min(percent, 100)}}
		}
	}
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

// isExplainable reports whether an alert may be about the pod that its labels identify. That can be
// true only for alerts from the user's own rules. It is false for kernel-gossip's alerts, and for
// node_exporter's alerts about a node.
func isExplainable(labels map[string]string) bool {
	name := labels["alertname"]
	isUsersAlert := name != "" && !strings.HasPrefix(name, "KernelGossip")
	isAboutNode := labels["job"] == "node-exporter" || labels["container"] == "node-exporter"
	return isUsersAlert && !isAboutNode
}

// containerFromLabels returns the container that the alert is about. If the scrape does not set
// honor_labels, the label "pod" is the exporter's own pod, and "exported_pod" is the container's
// pod.
func containerFromLabels(labels map[string]string) (namespace, pod, container string) {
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

	return signalTypeOfAlert(labels["alertname"])
}

// throttleEvidence reads the evidence from the annotations of a throttling alert. It also reads
// annotations that only the rules of earlier releases send.
func throttleEvidence(annotations map[string]string) (*event.CPU, error) {
	var firstErr error
	get := func(name string) *float64 {
		f, err := workload.Decimal(annotations[name])
		if err != nil && firstErr == nil {
			firstErr = &event.InvalidError{Field: "annotations." + name, Problem: err.Error()}
		}
		return f
	}

	percent := get("throttle_percentage")
	if percent == nil {
		return nil, cmp.Or[error](firstErr, &event.InvalidError{Field: "annotations.throttle_percentage", Problem: "is required and must be a decimal number from 0 to 100"})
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

	return cpu, firstErr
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

// signalTypeOfAlert returns the signal type for the name of an alert in rules/. These alerts need no
// signal_type annotation.
func signalTypeOfAlert(name string) string {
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
