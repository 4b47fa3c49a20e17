package controller

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/annotation"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/setting"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
)

// budgetKinds maps each workload kind whose annotation the operator reads to its API version.
// All other kinds have the budget of their namespace.
func budgetKinds() map[string]string {
	return map[string]string{
		"Deployment":  "apps/v1",
		"StatefulSet": "apps/v1",
		"DaemonSet":   "apps/v1",
		"CronJob":     "batch/v1",
		"Job":         "batch/v1",
		"Rollout":     "argoproj.io/v1alpha1",
	}
}

// BatchFilter is a sink that marks a pod's throttling report as resolved if the workload's budget
// is setting.BudgetOff, and marks the reports about latency-sensitive containers. It passes on what an exporter has judged,
// because that exporter has applied the annotations. It reads annotations on demand,
// because all replicas of the operator accept reports, but only the leader lists workloads.
type BatchFilter struct {
	Next intake.Sink
	API  client.Reader
	// Budget is the default budget, as setting.ParseBudget returns it.
	Budget string
	// TeamLabel is as in Options.
	TeamLabel string
	Logger    *slog.Logger
	Now       func() time.Time

	mu     sync.Mutex
	known  map[objectName]knownBudget
	pruned time.Time

	createCache sync.Once
	containers  *cache.LRUExpireCache
}

const (
	// budgetCacheTTL is how long the annotation of an object is cached.
	budgetCacheTTL = time.Minute
	// checkedBudgetTTL applies to events instead, if the periodic checks of a finding keep the annotation fresh.
	checkedBudgetTTL = 7 * time.Minute
)

// budgetReader says what needs a budget.
type budgetReader int

const (
	forEvent budgetReader = iota
	forCheck
)

// objectName identifies a workload, or a namespace if the kind is empty.
type objectName struct{ namespace, kind, name string }

// policy is what the metadata of one object says. A missing or invalid value leaves its field empty.
type policy struct {
	budget      string
	sensitivity setting.Written
	team        string
}

// policyIn ignores invalid annotations, because the leader warns about them.
func (f *BatchFilter) policyIn(m metav1.ObjectMeta) (p policy) {
	p.budget, _ = setting.ParseBudget(m.Annotations[BudgetAnnotation])
	p.sensitivity = setting.SensitivityIn(m.Annotations)
	p.team = m.Labels[f.TeamLabel]
	return p
}

type knownBudget struct {
	policy
	readAt  time.Time
	readFor budgetReader
}

// Accept implements intake.Sink.
func (f *BatchFilter) Accept(ctx context.Context, s event.Signal) error {
	if s.Type == event.TypeCPUThrottle && s.Judgment == nil && !s.Resolved && s.WorkloadName != "" {
		workload := owner.NewRef(s.Namespace, s.WorkloadKind, s.WorkloadName)
		s.Resolved = f.budgetOf(ctx, forEvent, workload) == setting.BudgetOff
		s.LatencySensitive = !s.Resolved && f.isSensitive(ctx, forEvent, workload, s.ContainerName)
	}
	return f.Next.Accept(ctx, s)
}

// BudgetOf returns a workload's budget as setting.ParseBudget does. It falls back to the namespace's budget, and then to
// the default.
func (f *BatchFilter) BudgetOf(ctx context.Context, workload owner.Ref) string {
	return f.budgetOf(ctx, forCheck, workload)
}

func (f *BatchFilter) budgetOf(ctx context.Context, reader budgetReader, workload owner.Ref) string {
	if kind := owner.CanonicalKind(workload.Kind); budgetKinds()[kind] != "" {
		if own := f.policyOf(ctx, reader, objectName{workload.Namespace, kind, workload.Name}).budget; own != "" {
			return own
		}
	}
	return cmp.Or(f.policyOf(ctx, reader, objectName{namespace: workload.Namespace}).budget, f.Budget)
}

// IsLatencySensitive reports whether somebody waits for a container of a workload, according to the annotation of the
// workload or of its namespace. The container "" stands for the whole pod.
func (f *BatchFilter) IsLatencySensitive(ctx context.Context, workload owner.Ref, container string) bool {
	return f.isSensitive(ctx, forCheck, workload, container)
}

func (f *BatchFilter) isSensitive(ctx context.Context, reader budgetReader, workload owner.Ref, container string) bool {
	if workload.IsBatch() {
		return false
	}

	var own setting.Written
	if workload.HasOwnAnnotations() {
		own = f.policyOf(ctx, reader, objectName{workload.Namespace, owner.CanonicalKind(workload.Kind), workload.Name}).sensitivity
	}
	inherited := f.policyOf(ctx, reader, objectName{namespace: workload.Namespace}).sensitivity.SensitiveContainers

	// The other containers decide about a pod-level limit, and whether the workload's list overrides the namespace.
	var containers setting.Containers
	if names := slices.Concat(own.Names, inherited.Names); len(names) > 0 && (container == "" || !inherited.IsEmpty()) {
		containers = f.findContainers(ctx, workload, names)
	}

	return own.Or(inherited, containers).Covers(container, containers)
}

// findContainers searches a workload for container names, and caches the result.
func (f *BatchFilter) findContainers(ctx context.Context, workload owner.Ref, names []string) setting.Containers {
	const maxCached = 1000
	f.createCache.Do(func() { f.containers = cache.NewLRUExpireCacheWithClock(maxCached, clockFunc(f.Now)) })

	key := containerSearch{workload, strings.Join(names, ",")}
	if known, ok := f.containers.Get(key); ok {
		return known.(setting.Containers)
	}

	found := annotation.ReadWorkload(ctx, f.API, workload, names).Containers
	f.containers.Add(key, found, budgetCacheTTL)
	return found
}

type containerSearch struct {
	workload owner.Ref
	names    string
}

type clockFunc func() time.Time

func (now clockFunc) Now() time.Time { return now() }

// policyOf returns what an object's metadata says. After an error, the last result stays.
func (f *BatchFilter) policyOf(ctx context.Context, reader budgetReader, o objectName) policy {
	now := f.Now()
	f.mu.Lock()
	last := f.known[o]
	f.mu.Unlock()

	ttl := budgetCacheTTL
	if reader == forEvent && last.readFor == forCheck {
		ttl = checkedBudgetTTL
	}
	if now.Sub(last.readAt) < ttl {
		return last.policy
	}

	metadata, err := f.readMetadata(ctx, o)
	current := f.policyIn(metadata)
	if err != nil {
		f.Logger.WarnContext(ctx, "Failed to read a throttle budget",
			"namespace", o.namespace, "kind", o.kind, "workload", o.name, "err", err)
		current = last.policy
	}
	f.cacheBudget(o, knownBudget{current, now, reader})

	return current
}

// cacheBudget caches an object's budget. At most once per budgetCacheTTL, it also drops old entries. Entries
// outlast budgetCacheTTL, because policyOf falls back to them after an error.
func (f *BatchFilter) cacheBudget(o objectName, b knownBudget) {
	f.mu.Lock()
	defer f.mu.Unlock()

	if f.known == nil {
		f.known = map[objectName]knownBudget{}
	}
	if b.readAt.Sub(f.pruned) >= budgetCacheTTL {
		maps.DeleteFunc(f.known, func(_ objectName, old knownBudget) bool { return b.readAt.Sub(old.readAt) > 2*budgetReadInterval })
		f.pruned = b.readAt
	}
	f.known[o] = b
}

func (f *BatchFilter) readMetadata(ctx context.Context, o objectName) (metav1.ObjectMeta, error) {
	if o.kind != "" {
		object := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: budgetKinds()[o.kind], Kind: o.kind}}
		err := f.API.Get(ctx, client.ObjectKey{Namespace: o.namespace, Name: o.name}, object)
		return object.ObjectMeta, client.IgnoreNotFound(err)
	}

	// Use List, because the operator's RBAC rules allow listing namespaces, but not getting them.
	namespaces := &metav1.PartialObjectMetadataList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "NamespaceList"}}
	err := f.API.List(ctx, namespaces, client.MatchingFields{"metadata.name": o.namespace})
	if err != nil || len(namespaces.Items) == 0 {
		return metav1.ObjectMeta{}, err
	}

	return namespaces.Items[0].ObjectMeta, nil
}
