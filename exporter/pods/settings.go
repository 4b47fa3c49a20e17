package pods

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/setting"
)

const (
	// rereadAfter leaves time for a changed annotation to reach the rules and the findings within five minutes.
	rereadAfter = 2 * time.Minute
	// retryAfter applies after a failed read.
	retryAfter  = 30 * time.Second
	readTimeout = 10 * time.Second
	// After a failure of the API server, all reads pause. The pause doubles with each failure in a row.
	firstPause = time.Second
	maxPause   = 2 * time.Minute
	// forgetAfter keeps the values of a calm workload, whose next incident may begin while the API server is down.
	forgetAfter = 24 * time.Hour
)

// Settings is what the owners of a workload and of its namespace have stated. A field is zero if they have not.
type Settings struct {
	Threshold delay.Threshold
	Budget    string // as setting.ParseBudget returns it
	Team      string

	sensitivity setting.Written
	inherited   setting.SensitiveContainers
}

// IsSensitive reports whether somebody waits for one of a pod's containers. The name "" stands for the whole pod.
func (s Settings) IsSensitive(container string, ofPod setting.Containers) bool {
	return s.sensitivity.Or(s.inherited, ofPod).Covers(container, ofPod)
}

// MetadataReader is the part of APIClient that a SettingsCache needs.
type MetadataReader interface {
	Metadata(ctx context.Context, of owner.Ref) (metav1.ObjectMeta, error)
}

// SettingsCache reads the settings of workloads and namespaces. It polls only the objects that it is asked about,
// because a watch would send all workloads of the cluster to every node.
type SettingsCache struct {
	api       MetadataReader
	teamLabel string
	log       *slog.Logger

	mu sync.Mutex
	// objects also has the namespaces, as references without a kind.
	objects map[owner.Ref]*cachedSettings
	// pause is 0 if the API server has responded to the last read.
	pause       time.Duration
	pausedUntil time.Time
}

type cachedSettings struct {
	Settings
	wasRead, isForbidden bool
	askedAt, dueAt       time.Time
}

// NewSettingsCache returns a cache that reads nothing until Run is called.
func NewSettingsCache(api MetadataReader, teamLabel string, log *slog.Logger) *SettingsCache {
	return &SettingsCache{api: api, teamLabel: teamLabel, log: log, objects: map[owner.Ref]*cachedSettings{}}
}

// Of returns a workload's settings, completed by those of its namespace. It does no I/O, so isKnown is false until Run has
// tried to read those objects.
func (c *SettingsCache) Of(workload owner.Ref) (_ Settings, isKnown bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	namespace := c.askFor(owner.Ref{Namespace: workload.Namespace})
	own := &cachedSettings{wasRead: true}
	if workload.HasOwnBudget() {
		own = c.askFor(workload)
	}

	s := Settings{Threshold: namespace.Threshold, Budget: cmp.Or(own.Budget, namespace.Budget), Team: cmp.Or(own.Team, namespace.Team)}
	if !workload.IsBatch() {
		s.inherited = namespace.sensitivity.SensitiveContainers
	}
	if workload.HasOwnAnnotations() {
		s.Threshold = cmp.Or(own.Threshold, s.Threshold)
		s.sensitivity = own.sensitivity
	}

	return s, own.wasRead && namespace.wasRead
}

// IsForbidden reports whether the API server denies access to an object whose settings are needed.
func (c *SettingsCache) IsForbidden() bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, cached := range c.objects {
		if cached.isForbidden && cached.isNeeded() {
			return true
		}
	}
	return false
}

func (c *cachedSettings) isNeeded() bool { return time.Since(c.askedAt) <= rereadAfter }

func (c *SettingsCache) askFor(object owner.Ref) *cachedSettings {
	cached := c.objects[object]
	if cached == nil {
		cached = &cachedSettings{}
		c.objects[object] = cached
	}

	cached.askedAt = time.Now()
	return cached
}

// Run reads settings until ctx ends, and then returns nil.
func (c *SettingsCache) Run(ctx context.Context) error {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		for _, object := range c.listDue() {
			if responded := c.read(ctx, object); !responded {
				return
			}
		}
	}, time.Second)
	return nil
}

// listDue returns the objects to read now, the most overdue first. It also forgets old objects. A Job never
// returns, so it goes as soon as nobody asks about it.
func (c *SettingsCache) listDue() (due []owner.Ref) {
	c.mu.Lock()
	defer c.mu.Unlock()

	for object, cached := range c.objects {
		mayReturn := object.Kind == "" || object.IsRecurring()
		switch {
		case cached.isNeeded() && !time.Now().Before(cached.dueAt):
			due = append(due, object)
		case !cached.isNeeded() && !mayReturn, time.Since(cached.askedAt) > forgetAfter:
			delete(c.objects, object)
		}
	}

	if c.pause > readTimeout { // No verdict waits for the end of an outage.
		for _, object := range due {
			c.objects[object].wasRead = true
		}
	}
	if time.Now().Before(c.pausedUntil) {
		return nil
	}

	slices.SortFunc(due, func(a, b owner.Ref) int { return c.objects[a].dueAt.Compare(c.objects[b].dueAt) })
	return due
}

// read keeps the last values after an error. It returns false if the API server has failed.
func (c *SettingsCache) read(ctx context.Context, object owner.Ref) (responded bool) {
	limited, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	metadata, err := c.api.Metadata(limited, object)
	hasFailed := err != nil && !apierrors.IsNotFound(err)
	if hasFailed && ctx.Err() == nil {
		message := "Failed to read a workload's team and annotations; the last values or the defaults apply"
		if apierrors.IsForbidden(err) {
			message += ". The exporter needs permission to get workloads and namespaces"
		}
		c.log.WarnContext(ctx, message, "namespace", object.Namespace, "kind", object.Kind, "workload", object.Name, "err", err)
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	cached := c.objects[object]
	cached.wasRead = true
	cached.isForbidden = apierrors.IsForbidden(err)
	cached.dueAt = time.Now().Add(retryAfter)
	if !hasFailed {
		cached.Settings = c.parse(metadata)
		cached.dueAt = time.Now().Add(rereadAfter)
	}

	if !hasFailed || cached.isForbidden {
		c.pause = 0
		return true
	}

	const jitter = 0.5 // The nodes of a cluster must not return all at once.
	c.pause = min(max(2*c.pause, firstPause), maxPause)
	c.pausedUntil = time.Now().Add(wait.Jitter(c.pause, jitter))
	return false
}

// parse ignores invalid values, because the operator reports them.
func (c *SettingsCache) parse(m metav1.ObjectMeta) Settings {
	s := Settings{Team: m.Labels[c.teamLabel], sensitivity: setting.SensitivityIn(m.Annotations)}
	s.Threshold, _ = delay.ParseThreshold(m.Annotations[delay.Annotation])
	s.Budget, _ = setting.ParseBudget(m.Annotations[setting.BudgetName])

	return s
}
