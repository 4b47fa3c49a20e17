package advice

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

// Actions on security.
const (
	InvestigateProcess         = "investigate_process"
	DropCapabilities           = "drop_capabilities"
	ApplySeccompProfile        = "apply_seccomp_profile"
	DisallowPrivilegeGain      = "disallow_privilege_escalation"
	ReadOnlyRootFilesystem     = "read_only_root_filesystem"
	RunUnprivileged            = "run_unprivileged"
	AllowExpectedSecurityEvent = "allow_security_event"
)

// securityKind describes one kind of event.
type securityKind struct {
	severity Severity
	text     string
	advise   []Recommendation
}

func seccomp() Recommendation {
	return Recommendation{Action: ApplySeccompProfile, SuggestedValue: "RuntimeDefault", Confidence: High,
		Reason: "Set securityContext.seccompProfile.type. The runtime's default seccomp profile blocks these system calls " +
			"unless the container has the capability for them."}
}

func drop(capability, why string) Recommendation {
	return Recommendation{Action: DropCapabilities, SuggestedValue: capability, Confidence: Medium,
		Reason: why + " Drop the capability in securityContext.capabilities, or drop ALL and add only those that the container " +
			"needs. A privileged container always has every capability."}
}

// securityKinds returns the kinds of events by name. An event is Critical if it modifies the node's
// kernel or makes the kernel start a program. It is a Warning if it reaches outside the container
// or bypasses the image. It is Info if applications commonly cause it when they set up a sandbox.
func securityKinds() map[string]securityKind {
	admin := drop("SYS_ADMIN", "This system call needs CAP_SYS_ADMIN, which allows many kinds of container escape.")
	node := Recommendation{Action: RunUnprivileged, Confidence: High,
		Reason: "This is only possible in a privileged container, or in one with a writable hostPath mount. Remove the " +
			"privileged setting and the hostPath volume, and forbid both with Pod Security Admission."}
	return map[string]securityKind{
		"setns":       {Warning, "entered a namespace", []Recommendation{admin, seccomp()}},
		"unshare":     {Info, "created namespaces", []Recommendation{seccomp()}},
		"clone":       {Info, "started a process in new namespaces", []Recommendation{seccomp()}},
		"mount":       {Warning, "mounted a filesystem", []Recommendation{admin, seccomp()}},
		"ptrace":      {Warning, "traced a process", []Recommendation{drop("SYS_PTRACE", "Tracing another user's process needs CAP_SYS_PTRACE, which gives access to the memory and secrets of that process.")}},
		"module_load": {Critical, "loaded a kernel module", []Recommendation{node, drop("SYS_MODULE", "Loading a kernel module needs CAP_SYS_MODULE, which gives full control of the node.")}},
		"bpf":         {Warning, "used BPF", []Recommendation{drop("BPF", "Most BPF operations need CAP_BPF or CAP_SYS_ADMIN. BPF programs can observe and change what other containers do."), seccomp()}},
		"exec_outside_image": {Warning, "executed a file that is not in its image", []Recommendation{{Action: ReadOnlyRootFilesystem, SuggestedValue: "readOnlyRootFilesystem: true", Confidence: High, Reason: "A read-only root filesystem prevents anyone from adding programs after the container has started. Use " +
			"volumes for files that the application must write."}}},
		"privilege_gain": {Warning, "gained privileges", []Recommendation{{Action: DisallowPrivilegeGain, SuggestedValue: "allowPrivilegeEscalation: false", Confidence: High, Reason: "This setting (no_new_privs) prevents a process from gaining privileges through setuid programs or file " +
			"capabilities. Also run the container as a non-root user."}}},
		"release_agent_write": {Critical, "opened a cgroup's release_agent for writing", []Recommendation{node}},
		"core_pattern_write":  {Critical, "opened core_pattern for writing", []Recommendation{node}},
	}
}

func rank(s Severity) int { return slices.Index([]Severity{Info, Warning, Critical}, s) }

// security interprets the evidence of security_event (see event.SecurityEvent).
// The most severe event determines the severity.
func security(f Finding) Advice {
	kinds := securityKinds()
	seen := evidence.DecodeSecurity(f.Evidence.Values)
	var events []string
	for name, n := range seen.Counts {
		if _, known := kinds[name]; known && n > 0 {
			events = append(events, name)
		}
	}
	if len(events) == 0 {
		return listValues("Security event", f.Evidence.Values)
	}
	// Most severe first.
	slices.SortFunc(events, func(a, b string) int {
		return cmp.Or(rank(kinds[b].severity)-rank(kinds[a].severity), strings.Compare(a, b))
	})
	a := Advice{Severity: kinds[events[0]].severity}
	if period, ok := seen.PeriodSeconds.Positive(); ok {
		a.Insights = append(a.Insights, fmt.Sprintf("Suspicious activity was detected during a window of %.0f s", max(period, 1)))
	}
	var recommendations []Recommendation
	for _, event := range events {
		a.Insights = append(a.Insights, fmt.Sprintf("The container %s, or tried to (%s, %s)", kinds[event].text, event, formatCount(seen.Counts[event], "time", "times")))
		for _, r := range kinds[event].advise {
			if !slices.Contains(recommendations, r) {
				recommendations = append(recommendations, r)
			}
		}
	}
	investigate := Recommendation{Action: InvestigateProcess, Confidence: High,
		Reason: "First find out who started this process. " + f.wording(
			"Keep the pod running, and check the process and its parents, the image, and who has permission to exec into the pod.",
			"Keep the workload running, and check the process, its parents, and who has access to the machine.")}
	isPod := f.Namespace != "" && f.CgroupPath == "" // The allow file applies only to pods.
	if isPod && slices.Contains(events, "module_load") {
		investigate.Reason += " " + howToAllowDriver(f.Namespace)
	}
	if p := f.Evidence.Process; p != nil {
		a.Insights = append(a.Insights, who(p))
		investigate.SuggestedValue = event.Truncate(p.Comm, 64)
	}
	a.Recommendations = append(a.Recommendations, investigate)
	if !f.isInPod() {
		a.Recommendations = append(a.Recommendations, secureService(recommendations)...)
		return a
	}

	a.Recommendations = append(a.Recommendations, recommendations...)
	a.Recommendations = append(a.Recommendations, Recommendation{Action: AllowExpectedSecurityEvent, SuggestedValue: event.Truncate(strings.Join(events, ","), 64), Confidence: Low,
		Reason: "If this activity is expected, add the pod's namespace and labels to the exporter's --security.allow-file. " +
			"Allowed events are still counted, but they create no finding."})
	return a
}

// howToAllowDriver ends with a rule for the allow file.
func howToAllowDriver(namespace string) string {
	return "If the pod is a driver and you trust every pod in its namespace, add this rule to exporter.security.allow in the chart, " +
		fmt.Sprintf("or to the rules of --security.allow-file: {namespaces: [%q], events: [module_load]}", namespace)
}

// who describes the process that caused the event. The process chooses its own name, so the name
// cannot be trusted.
func who(p *v1alpha1.Process) string {
	var b strings.Builder
	fmt.Fprintf(&b, "The last %s event was caused by %s", p.Event, cmp.Or(p.Binary, "a process"))
	var parts []string
	if p.Comm != "" {
		parts = append(parts, p.Comm)
	}
	if p.PID != nil {
		parts = append(parts, fmt.Sprintf("pid %d", *p.PID))
	}
	if p.UID != nil {
		parts = append(parts, fmt.Sprintf("uid %d", *p.UID))
	}
	if len(parts) > 0 {
		fmt.Fprintf(&b, " (%s)", strings.Join(parts, ", "))
	}
	if len(p.Ancestry) > 0 {
		fmt.Fprintf(&b, ", child of %s", strings.Join(p.Ancestry, ", child of "))
	}
	if p.Detail != "" {
		fmt.Fprintf(&b, ": %s", p.Detail)
	}
	return event.Truncate(b.String(), 1024)
}
