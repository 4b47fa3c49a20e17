package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// backend reads and writes objects in an API server or a directory.
type backend interface {
	// lookUpPod looks up the pod that a signal is about.
	lookUpPod(ctx context.Context, s event.Signal) (finding.Pod, error)
	// get reads an object. It returns nil if there is none.
	get(ctx context.Context, kind, namespace, name string) (client.Object, error)
	// knownAbsent reports whether a cache shows that no KernelWhisper has any of the names.
	knownAbsent(ctx context.Context, namespace string, names []string) bool
	// readWorkload returns the cluster's configuration of a workload, as podtemplate.Reader.Read does.
	readWorkload(ctx context.Context, id change.Workload, container string, replicas int64) (podtemplate.Workload, error)
	// readReplica returns the pod of a finding, or the zero value if that pod is gone.
	readReplica(ctx context.Context, c finding.Container, w *v1alpha1.KernelWhisper) (podtemplate.Pod, error)
	// mergeRepeats merges signals into their cached finding. It returns nil if that needs a read.
	mergeRepeats(ctx context.Context, id finding.Key, signals []event.Signal) (old, next *v1alpha1.KernelWhisper)
	// checkAdvice adjusts a finding's recommendations to the pod's actual configuration in the
	// cluster. The argument pod may be nil.
	checkAdvice(ctx context.Context, w *v1alpha1.KernelWhisper, pod *corev1.Pod)
	// put writes the new version of an object (next), and updates that version's metadata from the
	// result. The argument old is nil for a new object. If another writer changed the object first,
	// the error satisfies IsConflict.
	put(ctx context.Context, old, next client.Object) error
	// isOperators reports whether the operator created a listed object.
	isOperators(kind string, m *metav1.ObjectMeta) (bool, error)
	// remove deletes an object, unless it was replaced or changed after m was read.
	remove(ctx context.Context, kind string, m *metav1.ObjectMeta) error
	// list returns the objects of a kind, in a namespace or in all namespaces (""). The argument
	// limit is the maximum number of objects to return, or 0 for all. The result more is the number
	// of objects that were left out.
	list(ctx context.Context, kind, namespace string, limit int) (all []entry, more int, err error)
	// listWhispers lists the cached findings of a kind, in a namespace or in all namespaces (""). The
	// objects must not be changed. The error is ErrNotRead while the cache is incomplete. A backend may ignore the hints.
	listWhispers(ctx context.Context, kind, namespace string, hints ...client.ListOption) ([]runtime.Object, error)
}

// entry is an object in a list.
type entry struct {
	metav1.ObjectMeta
	since time.Time // the creation time, or the time of resolution if a resolved finding is listed for eviction

	unverified bool // its sender was not verified; only set for objects that may be evicted
}

// storage is the common part of both stores. It makes the decisions; the backend reads and writes.
type storage struct {
	backend backend
	opts    Options
	queue   *queue
	quotas  map[string]*quota // by kind
	// exclusive is held while objects are read and written. It is nil if the backend supports
	// concurrent access.
	exclusive       *sync.Mutex
	budgetOf        func(context.Context, owner.Ref) string                              // may be nil
	isSensitive     func(ctx context.Context, workload owner.Ref, container string) bool // may be nil
	inheritedTeam   func(ctx context.Context, workload owner.Ref) string                 // may be nil
	readRecords     atomic.Pointer[verdict.RecordReader]
	weeks           Weeks // nil without Prometheus
	quotaUse        *quotaUseQueries
	representatives *representatives
}

// lockBackend locks the store if its backend does not support concurrent access.
func (s *storage) lockBackend() (release func()) {
	if s.exclusive == nil {
		return func() {}
	}
	s.exclusive.Lock()
	return s.exclusive.Unlock
}

func newStorage(b backend, opts Options) storage {
	opts.Logger = cmp.Or(opts.Logger, slog.New(slog.DiscardHandler))
	opts.Recorder = cmp.Or(opts.Recorder, NewRecorder(opts.Logger, nil))
	if opts.Metrics == nil {
		opts.Metrics = NewMetrics(prometheus.NewRegistry())
	}
	if opts.Now == nil {
		opts.Now = time.Now
	}

	return storage{
		backend:         b,
		opts:            opts,
		quotaUse:        newQuotaUseQueries(),
		representatives: newRepresentatives(opts.Now),
		quotas: map[string]*quota{
			v1alpha1.KernelWhisperKind:       newQuota(opts.Now),
			v1alpha1.PodBirthCertificateKind: newQuota(opts.Now),
			v1alpha1.WorkloadWhisperKind:     newQuota(opts.Now),
		},
	}
}

// Accept returns nil when the signal is durably stored. If the error wraps *event.InvalidError or
// event.ErrCapacity, a retry will not help. After any other error, a retry may succeed.
func (s *storage) Accept(ctx context.Context, r event.Signal) error {
	err := s.queue.accept(ctx, r)
	isFiringAlert := r.Source == event.SourceAlertmanager && !r.Resolved
	if isFiringAlert {
		return err
	}
	return unlessIgnored(err)
}

func unlessIgnored(err error) error {
	if errors.Is(err, event.ErrIgnored) {
		return nil
	}
	return err
}

// errStaleObject reports that another writer changed the object first, so the object must be read again.
var errStaleObject = errors.New("another writer changed the object first")

// write stores signals about one object.
func (s *storage) write(ctx context.Context, id finding.Key, signals []event.Signal) error {
	return s.retryOnConflict(ctx, len(signals), func(hadConflict bool) (client.Object, error) {
		return s.writeOnce(ctx, id, signals, hadConflict)
	})
}

// retryOnConflict repeats a write for as long as it conflicts with other writers. n is the number of reports
// in the write. The callback try returns the object if users should be notified of the change.
func (s *storage) retryOnConflict(ctx context.Context, n int, try func(hadConflict bool) (client.Object, error)) error {
	defer s.lockBackend()()

	began := time.Now()
	var news client.Object
	var err error
	hadConflict := false
	backoff := wait.Backoff{Duration: 5 * time.Millisecond, Factor: 2, Jitter: 1, Steps: 10, Cap: 500 * time.Millisecond}
	const immediate, sliding = true, true // Try at once, and start each delay after the attempt has ended.
	// Ignore the context's error, because the error of the last write is more useful.
	_ = backoff.DelayFunc().Until(ctx, immediate, sliding, func(context.Context) (done bool, _ error) {
		news, err = try(hadConflict)
		hadConflict = IsConflict(err)
		if hadConflict {
			s.opts.Metrics.conflict.Inc()
		}
		return !hadConflict, nil
	})
	if err == nil {
		s.opts.Recorder.Changed(ctx, news)
	}

	s.opts.Metrics.observeWrite(n, began, err)
	if errors.Is(err, event.ErrIgnored) {
		return err
	}
	return classifyError(err)
}

// writeOnce merges signals into their object. The argument hadConflict is true if the previous attempt had
// a conflict. The result news is the object if users should be notified of its change, and otherwise nil.
func (s *storage) writeOnce(ctx context.Context, id finding.Key, signals []event.Signal, hadConflict bool) (news client.Object, err error) {
	if old, next := s.backend.mergeRepeats(ctx, id, signals); next != nil && !hadConflict {
		return nil, s.writeIfChanged(ctx, old, next, signals[0])
	}

	if s.isRepresented(ctx, signals) {
		return nil, event.ErrIgnored
	}

	p, err := s.podOf(ctx, signals)
	if err != nil {
		return nil, err
	}
	if id.Signal == event.TypePodCreation {
		return s.writeBirth(ctx, id, p, signals)
	}

	signals, err = s.redirectExplainedAlert(ctx, signals)
	if err != nil {
		return nil, err
	}
	old, next, err := s.writeWhisper(ctx, p, p.Complete(signals), hadConflict)
	if err != nil {
		return nil, err
	}

	explainsNewAlert := id.Signal == event.TypeAlert && old != nil && len(next.Status.Alerts) > len(old.Status.Alerts)
	if explainsNewAlert {
		if err := s.discardAlertObject(ctx, id, signals); err != nil {
			return nil, err
		}
	}

	if !finding.News(old, next) {
		return nil, nil
	}
	return next, nil
}

// discardAlertObject deletes the separate object of an alert, if there is one. The object is not
// needed once a finding explains the alert.
func (s *storage) discardAlertObject(ctx context.Context, id finding.Key, signals []event.Signal) error {
	const bypassCache = true
	separate, _, err := s.findWhisper(ctx, id, signals, bypassCache)
	if separate == nil {
		return err
	}
	return s.discardObject(ctx, separate)
}

// redirectExplainedAlert looks for a finding that explains an alert from the user's own rules. If there is such
// a finding, the alert becomes a report about that finding, so that each problem has only one
// object.
func (s *storage) redirectExplainedAlert(ctx context.Context, signals []event.Signal) ([]event.Signal, error) {
	last := signals[len(signals)-1]
	if last.Type != event.TypeAlert {
		return signals, nil
	}

	whispers, err := s.backend.listWhispers(ctx, v1alpha1.KernelWhisperKind, last.Namespace)
	if err != nil && !errors.Is(err, ErrNotRead) {
		return nil, err
	}

	for _, o := range whispers {
		if w, ok := o.(*v1alpha1.KernelWhisper); ok && finding.IsOperators(w) && finding.Explains(w, last) {
			return finding.Explained(w, signals), nil
		}
	}

	return signals, nil
}

// writeWhisper merges signals into their KernelWhisper and writes it. It returns the old and the
// new version.
func (s *storage) writeWhisper(ctx context.Context, p finding.Pod, signals []event.Signal, hadConflict bool) (old, next *v1alpha1.KernelWhisper, err error) {
	current, name, err := s.findWhisper(ctx, finding.KeyOf(signals[0]), signals, hadConflict)
	if err != nil {
		return nil, nil, err
	}

	// If the object is about an earlier pod with the same name, sameSubject deletes it and returns nil.
	current, err = s.sameSubject(ctx, current, p, signals[len(signals)-1])
	if err != nil {
		return nil, nil, err
	}
	if current == nil && (createsNoObject(signals) || s.isAboutDeletedPod(p, signals)) {
		return nil, nil, event.ErrIgnored
	}

	old, _ = current.(*v1alpha1.KernelWhisper)
	next = finding.MergeWhisper(old, name, p, signals, s.opts.Now().UTC())
	// shareLimit and checkAdvice both adjust the recommendations in next.
	if _, err := s.shareLimit(ctx, next); err != nil && !errors.Is(err, ErrNotRead) {
		return nil, nil, err
	}
	if p.Exists {
		s.backend.checkAdvice(ctx, next, p.Spec)
		s.labelWithTeam(ctx, next, p.Team)
	}

	return old, next, s.writeIfChanged(ctx, current, next, signals[0])
}

// writeBirth merges signals into their PodBirthCertificate and writes the object. It returns the
// object only if users should be notified of the change.
func (s *storage) writeBirth(ctx context.Context, id finding.Key, p finding.Pod, signals []event.Signal) (client.Object, error) {
	current, err := s.backend.get(ctx, v1alpha1.PodBirthCertificateKind, id.Namespace, id.BirthName())
	if err != nil {
		return nil, err
	}
	if current != nil && !finding.IsOperators(current) {
		return nil, &event.InvalidError{Field: "pod_name", Problem: "a user created the PodBirthCertificate " + current.GetName() + "; rename that object to record this pod's starts"}
	}
	if current, err = s.sameSubject(ctx, current, p, signals[len(signals)-1]); err != nil {
		return nil, err
	}
	old, _ := current.(*v1alpha1.PodBirthCertificate)
	switch next := finding.MergeBirth(old, id.BirthName(), p, signals, s.opts.Now()); {
	case next == nil:
		return nil, event.ErrIgnored
	case next == old:
		return nil, nil
	case finding.OnlyAddsStages(old, next):
		return nil, s.writeIfChanged(ctx, current, next, signals[0])
	default:
		return next, s.writeIfChanged(ctx, current, next, signals[0])
	}
}

// podOf looks up the pod of the signals. An exporter may not report on a pod of another node.
func (s *storage) podOf(ctx context.Context, signals []event.Signal) (finding.Pod, error) {
	p, err := s.backend.lookUpPod(ctx, signals[0])
	if err != nil {
		return p, err
	}
	for _, r := range signals {
		if r.OnlyNode != "" && p.Exists && p.Node != r.OnlyNode {
			return p, &event.InvalidError{Field: "pod_name", Problem: "is not a pod of node " + r.OnlyNode + ", on which " + r.Reporter + " reports"}
		}
	}
	return p, nil
}

// discardObject deletes an object, even if it has changed since it was read.
func (s *storage) discardObject(ctx context.Context, o client.Object) error {
	return s.backend.remove(ctx, kindOf(o), &metav1.ObjectMeta{Namespace: o.GetNamespace(), Name: o.GetName(), UID: o.GetUID()})
}

// writeIfChanged writes the new version of an object if it differs from the old version. If old == nil, the
// object is new, and writeIfChanged first checks the object limits for the given signal.
func (s *storage) writeIfChanged(ctx context.Context, old, next client.Object, about event.Signal) error {
	if old == nil {
		if err := s.admitObject(ctx, next, about); err != nil {
			return err
		}
	}
	if equality.Semantic.DeepEqual(old, next) {
		return nil
	}
	return s.backend.put(ctx, old, next)
}

// findWhisper returns the key's KernelWhisper, or nil and the first free name. It trusts the cache only
// for reports from the exporter. A stale cache could cause the evidence of an existing object to be
// overwritten, but the exporter's reports replace any other evidence anyway.
func (s *storage) findWhisper(ctx context.Context, id finding.Key, signals []event.Signal, bypassCache bool) (client.Object, string, error) {
	names := id.WhisperNames()
	needsStoredObject := func(r event.Signal) bool { return r.Source != event.SourceEBPF || r.Resolved }
	trustsCache := !bypassCache && !slices.ContainsFunc(signals, needsStoredObject)
	if trustsCache && s.backend.knownAbsent(ctx, id.Namespace, names) {
		return nil, names[0], nil
	}

	free := ""
	for _, name := range names {
		o, err := s.backend.get(ctx, v1alpha1.KernelWhisperKind, id.Namespace, name)
		w, found := o.(*v1alpha1.KernelWhisper)
		switch {
		case err != nil:
			return nil, "", err
		case found && id.Is(w):
			return w, name, nil
		case !found && free == "":
			free = name
		}
	}
	if free == "" {
		return nil, "", fmt.Errorf("naming the KernelWhisper of pod %s/%s: all candidate names are taken: %s", id.Namespace, id.Pod, strings.Join(names, ", "))
	}

	return nil, free, nil
}

// sameSubject returns o if it is about the same pod as the signal. If o is about an earlier pod
// with the same name, sameSubject deletes o. If the signal is about an earlier pod, it returns
// event.ErrIgnored.
func (s *storage) sameSubject(ctx context.Context, o client.Object, p finding.Pod, r event.Signal) (client.Object, error) {
	var uid string
	var detected *metav1.Time
	switch o := o.(type) {
	case *v1alpha1.KernelWhisper:
		uid = o.Spec.PodUID
		detected = o.Spec.DetectedAt
	case *v1alpha1.PodBirthCertificate:
		uid = o.Spec.PodUID
		detected = o.Spec.DetectedAt
	}

	signalIsAboutOtherPod := p.Exists && r.PodUID != "" && r.PodUID != p.UID && r.PodUID != p.Hash
	objectMatchesPod := o == nil || uid == "" || p.UID == "" || uid == p.UID // an unknown UID matches any
	signalIsOlder := finding.Predates(r, detected, s.opts.Now())
	if !signalIsAboutOtherPod {
		if objectMatchesPod {
			return o, nil
		}
		// The UIDs differ. If the cluster can't show which pod is current, the newer evidence wins.
		if p.Exists || !signalIsOlder {
			return nil, s.discardObject(ctx, o)
		}
	}

	s.opts.Logger.InfoContext(ctx, "Ignored a signal about a pod that does not exist",
		"namespace", r.Namespace, "pod", r.PodName, "container", r.ContainerName, "uid", r.PodUID)
	return nil, event.ErrIgnored
}

// createsNoObject reports whether none of the signals would create an object, because they only resolve
// a problem or report CPU usage.
func createsNoObject(signals []event.Signal) bool {
	return !slices.ContainsFunc(signals, func(r event.Signal) bool { return !r.Resolved && r.Type != event.TypeCPUReported })
}

// isAboutDeletedPod reports whether the signals are about a deleted pod. An object about such a pod would
// have no owner. Such signals occur because an alert keeps firing for minutes after its pod was
// deleted, and because the exporter's reports can be delayed.
func (s *storage) isAboutDeletedPod(p finding.Pod, signals []event.Signal) bool {
	podIsMissing := p.Sought && !p.Exists
	// HostNamespace holds the findings about cgroups outside of pods, which never have a pod.
	if !podIsMissing || signals[0].Namespace == s.opts.HostNamespace {
		return false
	}

	for _, r := range signals {
		isAlert := r.Source == event.SourceAlertmanager
		isExporterReportOnPod := r.Source == event.SourceEBPF && (r.PodUID != "" || r.OnlyNode != "")
		if !isAlert && !isExporterReportOnPod {
			return false
		}
	}

	s.opts.Logger.Info("Ignored a signal about a deleted pod",
		"namespace", signals[0].Namespace, "pod", signals[0].PodName, "container", signals[0].ContainerName)
	return true
}
