package app

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

type nodeWithPod struct {
	pods.Index
	uid string
}

func (n nodeWithPod) ByPodUID(uid string) (pods.Container, bool) {
	return pods.Container{}, uid == n.uid
}

func TestPodStartsOfOtherNodesAreNotReported(t *testing.T) {
	var reported []string
	report := reportOwnPods(nodeWithPod{uid: "here"}, func(e event.Event) { reported = append(reported, e.About().PodUID) })

	report(event.PodCreation{Head: event.Head{PodUID: "elsewhere"}})
	report(event.PodCreation{Head: event.Head{PodUID: "here"}})
	assert.Equal(t, []string{"here"}, reported)
}
