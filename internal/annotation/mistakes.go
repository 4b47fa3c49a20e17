package annotation

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// The operator's Events and the plugin's command show describe mistakes with the texts in this file.

// checkValue describes what is wrong with the annotation's text, or returns "". The containers belong to a kind of object.
func (w Written) checkValue(kind string, containers Containers) string {
	const want = `use container names with commas between them, "true" or "false"`

	var unmatched []string
	for _, entry := range w.entries {
		if !slices.Contains(w.Names, entry) || !containers.mayHave(entry) {
			unmatched = append(unmatched, fmt.Sprintf("%.63q", entry))
		}
	}
	noMatch := "the " + kind + " has no container " + printable.Examples(unmatched)
	if containers.isComplete && len(containers.names) > 0 {
		noMatch += ", only " + printable.Examples(containers.names)
	}

	switch {
	case !w.exists, w.isValid && len(unmatched) == 0:
		return ""
	case len(w.entries) == 0:
		return "the annotation is ignored because it is empty; " + want
	case len(w.entries) > maxNames:
		return fmt.Sprintf("the annotation is ignored because it has more than %d names", maxNames)
	case w.isIgnored(containers):
		return "the annotation is ignored because " + noMatch + "; " + want
	}
	return "a part of the annotation is ignored because " + noMatch
}

// CheckNamespace describes the mistakes on a namespace. The containers are the result of SearchNamespace.
func CheckNamespace(namespace metav1.Object, containers Containers) []string {
	return dropEmpty(
		SensitivityIn(namespace.GetAnnotations()).checkValue("namespace", containers),
		Sensitivity().CheckMetadata(namespace),
	)
}

// Check describes the mistakes on a workload's object and in its templates.
func (w Workload) Check(budgetIsOff bool) []string {
	if w.object == nil {
		return nil
	}

	key := Sensitivity()
	written := SensitivityIn(w.object.GetAnnotations())
	inMetadata := key.CheckMetadata(w.object)
	inTemplates := key.CheckTemplates(w.object)
	isMisplaced := inMetadata != "" || inTemplates != ""
	saysFalse := written.isValid && written.IsEmpty()

	switch {
	case w.Ref.HasOwnAnnotations():
		return dropEmpty(written.checkValue(w.object.GetKind(), w.Containers), inMetadata, inTemplates, written.checkBudget(budgetIsOff))
	case w.Ref.IsBatch() && saysFalse && !isMisplaced:
		return nil
	case written.exists || isMisplaced:
		return []string{w.describeWrongObject(key, w.object.GetKind())}
	}
	return nil
}

func (w Written) checkBudget(isOff bool) string {
	if isOff && !w.IsEmpty() {
		return `the annotation is ignored because the throttle budget is "off"`
	}
	return ""
}

// CheckPod describes a key on one of the workload's pods, or returns "". A key in a template is the workload's mistake.
func (w Workload) CheckPod(key Key, pod metav1.Object) string {
	var applied map[string]string
	if w.object != nil {
		if key.CheckTemplates(w.object) != "" {
			return ""
		}
		applied = w.object.GetAnnotations()
	}

	if !key.IsOn(pod, applied) {
		return ""
	}
	return w.describeWrongObject(key, "pod")
}

// describeWrongObject says that the key has no effect on a kind of object that belongs to the workload.
func (w Workload) describeWrongObject(key Key, kind string) string {
	ignored := "the annotation is ignored on a " + kind

	switch {
	case w.Ref.IsBatch() && key.Name == SensitivityName:
		return ignored + ", because the delay of batch work is not measured"
	case w.Ref.HasOwnAnnotations():
		return ignored + "; annotate the " + owner.CanonicalKind(w.Ref.Kind)
	}
	return ignored + "; annotate the namespace"
}

func dropEmpty(texts ...string) []string {
	return filter(texts, func(text string) bool { return text != "" })
}
