package pods

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"
	"unsafe"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
)

const (
	// keepDeleted is how long a container ID or pod UID can still be looked up after its deletion from
	// the API server. This delay is needed because the cgroup outlives the API object, so the
	// cgroup's last sample arrives later.
	keepDeleted = 5 * time.Minute
	// maxDeletedBytes limits the deleted entries. It is enough for about 500 pods.
	maxDeletedBytes = 1 << 20
	// keepDeletedAtLeast outlasts the naming of a short-lived container and the report of its pod's start.
	keepDeletedAtLeast = 30 * time.Second
	// sweepEvery is the interval between removals of expired entries.
	sweepEvery = 10 * time.Second
	// errorLogInterval is the minimum interval between logs of the same watch error.
	errorLogInterval = 5 * time.Minute
)

// Informer is an Index of the pods bound to one node. It watches the API server for the pods of
// that node only.
type Informer struct {
	node     string
	log      *slog.Logger
	informer cache.SharedIndexInformer
	synced   cache.InformerSynced

	mu sync.RWMutex
	// entries holds containers and pods. A container's key is its ID. A pod's key is the UID of its
	// API object, or the result of staticKey.
	entries map[string]entry

	// Only the informer's goroutine uses these fields.
	lastErrReason string
	loggedAt      time.Time
}

type entry struct {
	Container
	birth     Birth     // set for pods
	deletedAt time.Time // time of deletion; zero while the API server has the object
}

var _ Index = (*Informer)(nil)

// Client lists and watches pods.
type Client interface {
	List(ctx context.Context, o metav1.ListOptions) (*corev1.PodList, error)
	Watch(ctx context.Context, o metav1.ListOptions) (watch.Interface, error)
}

// New returns an Informer for the pods on nodeName. The Informer does nothing until Run is called.
// The service account needs permission to list and watch pods.
func New(client Client, nodeName string, log *slog.Logger) (*Informer, error) {
	if nodeName == "" {
		return nil, errors.New("node name is empty: pass --node-name, or set NODE_NAME from the pod's spec.nodeName")
	}
	if problems := validation.IsDNS1123Subdomain(nodeName); len(problems) > 0 {
		return nil, fmt.Errorf("node name %q is not valid in Kubernetes (%s): pass --node-name as `kubectl get nodes` prints it",
			nodeName, strings.Join(problems, "; "))
	}

	i := &Informer{
		node:    nodeName,
		log:     log.With("component", "pods", "node", nodeName),
		entries: map[string]entry{},
	}

	const noResync = 0
	selector := fields.OneTermEqualSelector("spec.nodeName", nodeName).String()
	i.informer = cache.NewSharedIndexInformer(cache.ToListWatcherWithWatchListSemantics(&cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, o metav1.ListOptions) (runtime.Object, error) {
			o.FieldSelector = selector
			return client.List(ctx, o)
		},
		WatchFuncWithContext: func(ctx context.Context, o metav1.ListOptions) (watch.Interface, error) {
			o.FieldSelector = selector
			return client.Watch(ctx, o)
		},
	}, client), &corev1.Pod{}, noResync, cache.Indexers{})

	err := errors.Join(i.informer.SetTransform(transformPod), i.informer.SetWatchErrorHandlerWithContext(i.logWatchError))
	if err != nil {
		return nil, fmt.Errorf("setting the pod informer's transform and error handler: %w", err)
	}

	reg, err := i.informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(obj any) { i.handleUpdate(nil, obj) },
		UpdateFunc: i.handleUpdate,
		DeleteFunc: i.handleDelete,
	})
	if err != nil {
		return nil, fmt.Errorf("adding the pod informer's handler: %w", err)
	}

	i.synced = reg.HasSynced
	return i, nil
}

// HasSynced reports whether all pods from the initial list request can be looked up.
func (i *Informer) HasSynced() bool { return i.synced() }

// Run watches the API server until ctx ends, and then returns nil. Failures are logged and retried.
// Call it only once.
func (i *Informer) Run(ctx context.Context) error {
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { i.informer.RunWithContext(ctx) })
	wait.UntilWithContext(ctx, func(context.Context) { i.dropExpired() }, sweepEvery)
	return nil
}

// staticKey returns the map key for a static pod's config hash. The hash comes from an annotation,
// which users can set. The prefix prevents such a hash from overwriting the entry of a real pod
// UID.
func staticKey(hash string) string { return "static/" + hash }

// lookUpPod returns the pod whose cgroup path contains uid. A static pod's path has its config hash instead of
// the UID of its API object.
func (i *Informer) lookUpPod(uid string) (entry, bool) {
	i.mu.RLock()
	defer i.mu.RUnlock()
	e, ok := i.entries[uid]
	if !ok {
		e, ok = i.entries[staticKey(uid)]
	}
	return e, ok
}

// ByContainerID returns the container with the given ID. It finds running containers, and
// containers that ran within the last few minutes.
func (i *Informer) ByContainerID(id string) (Container, bool) {
	i.mu.RLock()
	defer i.mu.RUnlock()
	e, ok := i.entries[id]
	return e.Container, ok
}

// ByPodUID returns the pod whose cgroup path contains uid.
func (i *Informer) ByPodUID(uid string) (Container, bool) {
	e, ok := i.lookUpPod(uid)
	return e.Container, ok
}

// Namespaces returns the namespaces that have a pod on the node, in no particular order.
func (i *Informer) Namespaces() []string {
	i.mu.RLock()
	defer i.mu.RUnlock()

	namespaces := sets.New[string]()
	for _, e := range i.entries {
		if e.deletedAt.IsZero() {
			namespaces.Insert(e.Namespace)
		}
	}

	return namespaces.UnsortedList()
}

func (i *Informer) handleUpdate(old, obj any) {
	pod, ok := obj.(*cachedPod)
	if !ok || pod.node != i.node {
		return
	}

	i.mu.Lock()
	defer i.mu.Unlock()

	// Containers that the pod no longer lists must expire. So mark all of its entries as deleted, and then
	// replace the entries that still exist. If the watch missed a pod's deletion and its recreation, the old
	// pod has a different UID.
	if oldPod, ok := old.(*cachedPod); ok {
		i.markDeleted(oldPod)
	}

	i.entries[pod.podEntry.PodUID] = pod.podEntry
	if pod.staticHash != "" { // the cgroup path of a static pod has this hash instead of the UID
		i.entries[staticKey(pod.staticHash)] = pod.podEntry
	}

	for _, c := range pod.containers {
		i.entries[c.ContainerID] = entry{Container: c}
	}
}

func (i *Informer) handleDelete(obj any) {
	if tombstone, ok := obj.(cache.DeletedFinalStateUnknown); ok {
		obj = tombstone.Obj
	}
	if pod, ok := obj.(*cachedPod); ok {
		i.mu.Lock()
		defer i.mu.Unlock()
		i.markDeleted(pod)
	}
}

// markDeleted marks all entries of the pod as deleted. They expire after keepDeleted.
func (i *Informer) markDeleted(pod *cachedPod) {
	uid := pod.podEntry.PodUID
	keys := []string{uid, staticKey(pod.staticHash)}
	for _, c := range pod.containers {
		keys = append(keys, c.ContainerID)
	}

	now := time.Now()
	for _, key := range keys {
		// A static pod's successor may already have the same hash.
		if e, exists := i.entries[key]; exists && e.PodUID == uid && e.deletedAt.IsZero() {
			e.deletedAt = now
			i.entries[key] = e
		}
	}
}

// dropExpired removes the deleted entries that are too old, or that exceed maxDeletedBytes.
func (i *Informer) dropExpired() {
	i.mu.Lock()
	defer i.mu.Unlock()

	var deleted []string
	for key, e := range i.entries {
		if !e.deletedAt.IsZero() {
			deleted = append(deleted, key)
		}
	}
	slices.SortFunc(deleted, func(a, b string) int { return i.entries[b].deletedAt.Compare(i.entries[a].deletedAt) })

	bytes := 0
	for _, key := range deleted {
		e := i.entries[key]
		age := time.Since(e.deletedAt)
		bytes += e.size()
		if age > keepDeleted || (bytes > maxDeletedBytes && age > keepDeletedAtLeast) {
			delete(i.entries, key)
		}
	}
}

// size estimates the bytes of an entry. The labels count only for the pod, because its containers share them.
func (e *entry) size() int {
	const namesBytes, bytesPerLabel = 384, 64

	size := int(unsafe.Sizeof(*e)) + namesBytes
	if e.ContainerID == "" {
		for key, value := range e.Labels {
			size += bytesPerLabel + len(key) + len(value)
		}
	}
	return size
}

// logWatchError logs a watch failure with its fix. If the same kind of failure repeats, it is logged once per
// errorLogInterval. The informer retries by itself, and an expired watch is routine.
func (i *Informer) logWatchError(_ context.Context, _ *cache.Reflector, err error) {
	if err == nil || errors.Is(err, context.Canceled) || apierrors.IsResourceExpired(err) || apierrors.IsGone(err) {
		return
	}

	message := "Failed to watch this node's pods; retrying. Until then, new containers have no namespace, pod or container name"
	kind := string(apierrors.ReasonForError(err))
	switch {
	case apierrors.IsForbidden(err):
		message = `Not allowed to list and watch pods; retrying. Grant the service account the verbs "list" and "watch" on resource "pods" (API group "") in a ClusterRole`
	case apierrors.IsUnauthorized(err):
		message = "The API server rejected the service account's token; retrying. Check that the token is mounted and has not expired"
	}

	now := time.Now()
	if kind == i.lastErrReason && now.Sub(i.loggedAt) < errorLogInterval {
		return
	}

	i.lastErrReason = kind
	i.loggedAt = now
	i.log.Error(message, "err", err)
}
