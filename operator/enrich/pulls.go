package enrich

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
)

// This file adds image pulls to PodBirthCertificates. Only the kubelet's Events report the
// time, the duration and the image size of a pull.

const (
	reason = "Pulled" // The kubelet defines this reason in pkg/kubelet/events/event.go.
	byPod  = "pod"
	// sandbox is the name of a pod's sandbox in a report. The sandbox has no Event.
	sandbox = "sandbox"
	// The kubelet sends its Events one at a time, so on a busy node they can arrive after the
	// exporter's report. The cache is therefore checked again, maxChecks times at recheckInterval.
	maxChecks, pullRecheckInterval = 30, 2 * time.Second
	// maxPendingStarts is the number of reports that can wait for Events. Further reports keep the pulls
	// that were known when they arrived.
	maxPendingStarts = 250
)

// Pulls adds image pulls and passes all signals on to the next sink.
type Pulls struct {
	next    intake.Sink
	events  cache.Indexer
	run     func(ctx context.Context)
	pending chan pending
	log     *slog.Logger
}

// pending is a stored report whose Events may still arrive.
type pending struct {
	report event.Signal // as the exporter sent it
	stored int          // the number of stages that were stored
	checks int          // the number of remaining checks
}

// NewPulls returns a Pulls that passes signals on to the next sink. It caches the Events about pulls for
// as long as the API server keeps them, which is an hour by default.
func NewPulls(next intake.Sink, core rest.Interface, log *slog.Logger) *Pulls {
	list := cache.NewListWatchFromClient(core, "events", corev1.NamespaceAll,
		fields.AndSelectors(fields.OneTermEqualSelector("reason", reason), fields.OneTermEqualSelector("involvedObject.kind", "Pod")))
	kept, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ListerWatcher: list, ObjectType: &corev1.Event{}, Handler: cache.ResourceEventHandlerFuncs{}, Transform: trim,
		Indexers: cache.Indexers{byPod: func(o any) ([]string, error) { return []string{string(o.(*corev1.Event).InvolvedObject.UID)}, nil }},
	})
	return &Pulls{next: next, events: kept.(cache.Indexer), run: informer.RunWithContext, pending: make(chan pending, maxPendingStarts), log: log}
}

// trim removes the fields of an Event that this package does not use, to save memory.
func trim(o any) (any, error) {
	e, ok := o.(*corev1.Event)
	if !ok {
		return o, nil
	}
	return &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: e.Namespace, Name: e.Name, ResourceVersion: e.ResourceVersion},
		InvolvedObject: corev1.ObjectReference{UID: e.InvolvedObject.UID, FieldPath: e.InvolvedObject.FieldPath},
		Message:        e.Message, LastTimestamp: e.LastTimestamp, EventTime: e.EventTime,
	}, nil
}

// Run watches the Events, and adds those that arrive after a report, until ctx ends.
func (s *Pulls) Run(ctx context.Context) {
	var watching sync.WaitGroup
	defer watching.Wait()
	watching.Go(func() { s.run(ctx) })
	wait.UntilWithContext(ctx, s.recheck, pullRecheckInterval)
}

// Accept adds the known image pulls of a pod to the report of its start. Other signals are passed
// on unchanged. Accept never waits for a missing Event, because a timeout would make the exporter
// pause all reports from its node.
func (s *Pulls) Accept(ctx context.Context, signal event.Signal) error {
	if signal.Type != event.TypePodCreation || signal.Birth == nil || signal.PodUID == "" {
		return s.next.Accept(ctx, signal)
	}
	events := s.eventsOf(ctx, signal)
	completed := withPulls(signal, events)
	if err := s.next.Accept(ctx, completed); err != nil {
		return err
	}
	s.await(ctx, pending{report: signal, stored: len(completed.Birth.Timeline), checks: maxChecks}, events)
	return nil
}

// await queues a report for another check, unless each of its containers has an Event.
func (s *Pulls) await(ctx context.Context, p pending, events []*corev1.Event) {
	missing := slices.ContainsFunc(p.report.Birth.Containers, func(c event.BirthContainer) bool {
		return c.Name != sandbox && !slices.ContainsFunc(events, func(e *corev1.Event) bool { return containerOf(e) == c.Name })
	})
	if missing && p.checks > 0 {
		select {
		case s.pending <- p:
		default:
			s.log.InfoContext(ctx, "Too many pod starts are waiting for Events; a PodBirthCertificate may lack its image pulls",
				"namespace", p.report.Namespace, "pod", p.report.PodName, "limit", maxPendingStarts)
		}
	}
}

// recheck stores each pending report again if it has gained an image pull.
func (s *Pulls) recheck(ctx context.Context) {
	for range len(s.pending) {
		p := <-s.pending
		p.checks--
		events := s.eventsOf(ctx, p.report)
		if completed := withPulls(p.report, events); len(completed.Birth.Timeline) > p.stored {
			if err := s.next.Accept(ctx, completed); err != nil {
				s.warn(ctx, p.report, err)
				events = nil // so that the next check tries again
			} else {
				p.stored = len(completed.Birth.Timeline)
			}
		}
		s.await(ctx, p, events)
	}
}

// eventsOf returns the cached Events of a report's pod, sorted by name.
func (s *Pulls) eventsOf(ctx context.Context, signal event.Signal) (events []*corev1.Event) {
	cached, err := s.events.ByIndex(byPod, signal.PodUID)
	if err != nil {
		s.warn(ctx, signal, err)
	}
	for _, o := range cached {
		events = append(events, o.(*corev1.Event))
	}
	slices.SortFunc(events, func(a, b *corev1.Event) int { return strings.Compare(a.Name, b.Name) })
	return events
}

func (s *Pulls) warn(ctx context.Context, signal event.Signal, err error) {
	s.log.WarnContext(ctx, "Failed to add image pulls to a PodBirthCertificate", "namespace", signal.Namespace, "pod", signal.PodName, "err", err)
}

// withPulls returns a copy of a report that includes the image pulls among the Events.
func withPulls(signal event.Signal, events []*corev1.Event) event.Signal {
	creation := *signal.Birth
	creation.Timeline = slices.Clone(creation.Timeline)
	began := signal.Timestamp.Add(-creation.Duration())
	for _, e := range events {
		step, ok := stepOf(e, began)
		// A pull that began after the start had ended belongs to a restart.
		if ok && event.Duration(step.TimestampMs) <= creation.Duration() && len(creation.Timeline) < event.MaxTimeline {
			creation.Timeline = append(creation.Timeline, step)
		}
	}
	signal.Birth = &creation
	return signal
}
