package annotation

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

// The exporter applies the annotation max-delay. This file only describes the mistakes that the exporter ignores.

// CheckMaxDelayIn describes the mistakes in the metadata of a namespace or of a workload.
func CheckMaxDelayIn(object metav1.Object) []string {
	var inValue string
	if text, exists := object.GetAnnotations()[delay.Annotation]; exists {
		if _, err := delay.ParseThreshold(text); err != nil {
			inValue = "the annotation is ignored because " + err.Error()
		}
	}
	return dropEmpty(inValue, MaxDelay().CheckMetadata(object))
}

// CheckMaxDelay describes the mistakes on a workload's object and in its templates.
func (w Workload) CheckMaxDelay() []string {
	if w.object == nil {
		return nil
	}

	key := MaxDelay()
	inTemplates := key.CheckTemplates(w.object)

	switch {
	case w.Ref.HasOwnAnnotations():
		return append(CheckMaxDelayIn(w.object), dropEmpty(inTemplates)...)
	case key.IsOn(w.object, nil) || inTemplates != "":
		return []string{w.describeWrongObject(key, w.object.GetKind())}
	}
	return nil
}
