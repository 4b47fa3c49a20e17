package whisper

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v2"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/internal/input"
)

// This file decides which security events are expected from a container. Allowed events are
// counted like all other events, but cause no KernelWhisper and no alert.

// AllowAll is the wildcard that stands for every event.
const AllowAll = "*"

// maxRules limits the number of rules, because every sample checks every rule for each container.
const maxRules = 256

// AllowRule allows certain events for pods. A rule applies to a pod if the pod is in one of the rule's
// namespaces and has all of the rule's labels.
type AllowRule struct {
	// Namespaces lists the names of the namespaces. It is required, because anyone who can create a
	// pod can choose its labels.
	Namespaces []string `yaml:"namespaces"`
	// Labels are the labels that the pod must have. Without labels, the rule matches every pod in the
	// namespaces.
	Labels map[string]string `yaml:"labels,omitempty"`
	// Events lists the allowed events by the names in the metric label "event". "*" allows all
	// events.
	Events []string `yaml:"events"`
}

// AllowFile is one YAML document of --security.allow-file. If the file has several documents, their
// rules are combined.
type AllowFile struct {
	// Defaults sets whether the built-in rules (see the function Defaults) apply too. If the field
	// is nil, they apply.
	Defaults *bool       `yaml:"defaults,omitempty"`
	Rules    []AllowRule `yaml:"rules"`
}

// Allowlist holds the rules in effect. The zero List allows nothing.
type Allowlist struct{ rules []parsedAllowRule }

type parsedAllowRule struct {
	AllowRule
	events [bpf.SecurityEvents]bool
}

// DefaultAllowlist returns the rules for the cluster's own agents. CNI agents, storage agents, GPU drivers and
// kube-proxy need to create and enter namespaces, mount file systems, and load kernel modules and
// BPF programs. The rules don't allow ptrace, gaining privileges, or writing the files from which
// the kernel starts programs (release_agent and core_pattern).
func DefaultAllowlist() []AllowRule {
	agents := []string{
		bpf.SecuritySetns.String(), bpf.SecurityUnshare.String(), bpf.SecurityClone.String(),
		bpf.SecurityMount.String(), bpf.SecurityBPF.String(), bpf.SecurityModuleLoad.String(),
	}
	return []AllowRule{
		{Namespaces: []string{"kube-system", "kube-flannel", "calico-system", "cilium", "longhorn-system", "rook-ceph"}, Events: agents},
		{Namespaces: []string{"gpu-operator", "nvidia-gpu-operator"}, Events: agents},
		{
			Namespaces: []string{
				"openshift-ovn-kubernetes", "openshift-sdn", "openshift-multus", "openshift-network-operator", "openshift-cluster-csi-drivers",
				"openshift-storage", "openshift-machine-config-operator", "openshift-cluster-node-tuning-operator",
			},
			Events: agents,
		},
		// Istio's gateways share this namespace, and are not exempt because they face the internet.
		{Namespaces: []string{"istio-system"}, Labels: map[string]string{"k8s-app": "istio-cni-node"}, Events: agents},
		{Namespaces: []string{"istio-system"}, Labels: map[string]string{"app": "ztunnel"}, Events: []string{bpf.SecuritySetns.String()}},
		{
			Namespaces: []string{"kernel-gossip", "kernel-gossip-node"},
			Labels:     map[string]string{"app.kubernetes.io/name": "kernel-gossip-exporter"},
			Events:     []string{bpf.SecurityBPF.String()},
		},
	}
}

// ReadAllowlist reads the rules from a YAML file. If path is empty, it returns the defaults. If a rule is
// invalid, the error includes the name of the invalid field.
func ReadAllowlist(path string) (*Allowlist, error) {
	if path == "" {
		return ParseAllowlist(nil)
	}
	b, err := input.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("reading the rules: %w", err)
	}
	return ParseAllowlist(b)
}

// UnmarshalYAML implements yaml.Unmarshaler.
func (f *AllowFile) UnmarshalYAML(decode func(any) error) error {
	return fields(decode, map[string]any{"defaults": &f.Defaults, "rules": &f.Rules})
}

// UnmarshalYAML implements yaml.Unmarshaler.
func (r *AllowRule) UnmarshalYAML(decode func(any) error) error {
	return fields(decode, map[string]any{"namespaces": &r.Namespaces, "labels": &r.Labels, "events": &r.Events})
}

// fields decodes a YAML mapping into the named fields. Field names are case-insensitive.
func fields(decode func(any) error, byName map[string]any) error {
	var values map[string]value
	if err := decode(&values); err != nil {
		return err
	}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		field, ok := byName[strings.ToLower(key)]
		if !ok {
			return fmt.Errorf("there is no field %q; want one of %s", key, strings.Join(slices.Sorted(maps.Keys(byName)), ", "))
		}
		if decode := values[key]; decode != nil { // decode is nil for a YAML null
			if err := decode(field); err != nil {
				return err
			}
		}
	}
	return nil
}

// value is a YAML value whose decoding is deferred until its type is known.
type value func(any) error

// UnmarshalYAML implements yaml.Unmarshaler.
func (v *value) UnmarshalYAML(decode func(any) error) error {
	*v = decode
	return nil
}

// ParseAllowlist parses a file's content. See Read.
func ParseAllowlist(b []byte) (*Allowlist, error) {
	var rules []AllowRule
	defaults := true
	// This decoder stores a scalar in a string field exactly as it is written, so the version 1.10
	// does not become 1.1.
	decoder := yaml.NewDecoder(bytes.NewReader(input.UTF8(b)))
	decoder.SetStrict(true)
	for {
		var document AllowFile
		err := decoder.Decode(&document)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, fmt.Errorf("parsing the rules: %w", err)
		}
		rules = append(rules, document.Rules...)
		if document.Defaults != nil {
			defaults = *document.Defaults
		}
	}
	if len(rules) > maxRules {
		return nil, fmt.Errorf("rules: got %d, at most %d are allowed", len(rules), maxRules)
	}
	if defaults {
		rules = append(rules, DefaultAllowlist()...)
	}
	l := &Allowlist{}
	for i, r := range rules {
		compiled, err := r.compile()
		if err != nil {
			return nil, fmt.Errorf("rules[%d].%w", i, err)
		}
		l.rules = append(l.rules, compiled)
	}
	return l, nil
}

func (r AllowRule) compile() (parsedAllowRule, error) {
	out := parsedAllowRule{AllowRule: r}
	if len(r.Namespaces) == 0 {
		return out, fmt.Errorf("namespaces: list at least one")
	}
	for i, n := range r.Namespaces {
		if problems := validation.IsDNS1123Label(n); len(problems) > 0 {
			return out, fmt.Errorf("namespaces[%d]: %q is not a valid namespace name: %s", i, n, problems[0])
		}
	}
	for _, key := range slices.Sorted(maps.Keys(r.Labels)) {
		if problems := validation.IsQualifiedName(key); len(problems) > 0 {
			return out, fmt.Errorf("labels: %q is not a valid label name: %s", key, problems[0])
		}
		if problems := validation.IsValidLabelValue(r.Labels[key]); len(problems) > 0 {
			return out, fmt.Errorf("labels.%s: %q is not a valid label value: %s", key, r.Labels[key], problems[0])
		}
	}
	if len(r.Events) == 0 {
		return out, fmt.Errorf("events: list at least one of %s, or %q for all", strings.Join(names(), ", "), AllowAll)
	}
	for i, name := range r.Events {
		at := slices.Index(names(), name)
		switch {
		case name == AllowAll:
			for e := range out.events {
				out.events[e] = true
			}
		case at < 0:
			return out, fmt.Errorf("events[%d]: there is no event %q; want one of %s, or %q for all", i, name, strings.Join(names(), ", "), AllowAll)
		default:
			out.events[at] = true
		}
	}
	return out, nil
}

func names() []string {
	out := make([]string, bpf.SecurityEvents)
	for e := range bpf.SecurityEvents {
		out[e] = e.String()
	}
	return out
}

// Events returns the events that are allowed for a pod. If the namespace is empty, no events are
// allowed.
func (l *Allowlist) Events(namespace string, labels map[string]string) (allowed [bpf.SecurityEvents]bool) {
	if l == nil || namespace == "" {
		return allowed
	}
	for _, r := range l.rules {
		if !slices.Contains(r.Namespaces, namespace) || !r.matches(labels) {
			continue
		}
		for e, yes := range r.events {
			allowed[e] = allowed[e] || yes
		}
	}
	return allowed
}

func (r parsedAllowRule) matches(labels map[string]string) bool {
	for key, value := range r.Labels {
		if got, ok := labels[key]; !ok || got != value {
			return false
		}
	}
	return true
}
