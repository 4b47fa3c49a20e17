package pods

import (
	"context"
	"log/slog"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

const (
	// rereadAfter leaves time for a changed annotation to reach the rules and the findings within five minutes.
	rereadAfter = 2 * time.Minute
	// retryAfter applies after a failed read.
	retryAfter  = 30 * time.Second
	readTimeout = 10 * time.Second
)

// AnnotationReader is the part of APIClient that Thresholds needs.
type AnnotationReader interface {
	Annotations(ctx context.Context, of owner.Ref) (map[string]string, error)
}

// Thresholds reads the delays that workloads and namespaces tolerate. It polls only the objects that it is asked about,
// because a watch would send all workloads of the cluster to every node.
type Thresholds struct {
	api AnnotationReader
	log *slog.Logger

	mu sync.Mutex
	// objects also has the namespaces, as references without a kind.
	objects map[owner.Ref]*statedThreshold
}

type statedThreshold struct {
	value          delay.Threshold // zero without a valid annotation
	wasRead        bool
	askedAt, dueAt time.Time
}

// NewThresholds returns a reader that does nothing until Run is called.
func NewThresholds(api AnnotationReader, log *slog.Logger) *Thresholds {
	return &Thresholds{api: api, log: log, objects: map[owner.Ref]*statedThreshold{}}
}

// Of returns the annotation of a workload, or else of its namespace, or else the zero value. It does no I/O, so isKnown
// is false until Run has read those objects.
func (t *Thresholds) Of(workload owner.Ref) (_ delay.Threshold, isKnown bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	inherited := t.askFor(owner.Ref{Namespace: workload.Namespace})
	if !workload.HasOwnAnnotations() {
		return inherited.value, inherited.wasRead
	}

	own := t.askFor(workload)
	switch {
	case !own.wasRead:
		return delay.Threshold{}, false
	case own.value.IsStated:
		return own.value, true
	}
	return inherited.value, inherited.wasRead
}

func (t *Thresholds) askFor(object owner.Ref) *statedThreshold {
	stated := t.objects[object]
	if stated == nil {
		stated = &statedThreshold{}
		t.objects[object] = stated
	}

	stated.askedAt = time.Now()
	return stated
}

// Run reads annotations until ctx ends, and then returns nil.
func (t *Thresholds) Run(ctx context.Context) error {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		for _, object := range t.listDue() {
			t.read(ctx, object)
		}
	}, time.Second)
	return nil
}

// listDue also forgets the objects that nobody has asked about since their last read.
func (t *Thresholds) listDue() (due []owner.Ref) {
	t.mu.Lock()
	defer t.mu.Unlock()

	for object, stated := range t.objects {
		switch {
		case time.Since(stated.askedAt) > rereadAfter:
			delete(t.objects, object)
		case !time.Now().Before(stated.dueAt):
			due = append(due, object)
		}
	}
	return due
}

// read keeps the last value after an error.
func (t *Thresholds) read(ctx context.Context, object owner.Ref) {
	limited, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	annotations, err := t.api.Annotations(limited, object)
	hasFailed := err != nil && !apierrors.IsNotFound(err)
	if hasFailed && ctx.Err() == nil {
		t.log.WarnContext(ctx, "Failed to read the annotation "+delay.Annotation+"; the last value or the default applies. The exporter needs permission to get workloads and namespaces",
			"namespace", object.Namespace, "kind", object.Kind, "workload", object.Name, "err", err)
	}

	t.mu.Lock()
	defer t.mu.Unlock()

	stated := t.objects[object]
	stated.wasRead = true
	stated.dueAt = time.Now().Add(retryAfter)
	if !hasFailed {
		stated.value, _ = delay.ParseThreshold(annotations[delay.Annotation]) // The operator reports a mistake.
		stated.dueAt = time.Now().Add(rereadAfter)
	}
}
