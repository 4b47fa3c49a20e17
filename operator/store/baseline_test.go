package store

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"sigs.k8s.io/yaml"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

// baseline has the objects that the operator of c8c4e12b stored.
const baseline = "testdata/c8c4e12b"

// conclusion matches the fields that an operator decides again from the evidence.
var conclusion = regexp.MustCompile(`insights|severity|recommendations|columns|conditions|patch|[gG]eneration|worstReplica.periodSeconds`)

// fields returns the leaves of a YAML document by path.
func fields(t *testing.T, content []byte) map[string]any {
	t.Helper()
	var root any
	require.NoError(t, yaml.Unmarshal(content, &root))
	leaves := map[string]any{}
	var walk func(at string, v any)
	walk = func(at string, v any) {
		switch v := v.(type) {
		case map[string]any:
			for name, x := range v {
				walk(at+"."+name, x)
			}
		case []any:
			for _, x := range v {
				walk(at+"[]", x)
			}
		default:
			list, _ := leaves[at].([]any)
			leaves[at] = append(list, v)
		}
	}
	walk("", root)
	return leaves
}

// openBaseline returns a store with a copy of the baseline's directory, shortly after its last write.
func openBaseline(t *testing.T) *bed {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(baseline+"/directory")))

	b := open(t, dir)
	b.now = time.Date(2027, 1, 5, 10, 37, 0, 0, time.UTC)
	require.Len(t, b.files(), 21)
	return b
}

func TestBaselineFilesOpenWhole(t *testing.T) {
	b := openBaseline(t)

	for _, kind := range []string{v1alpha1.KernelWhisperKind, v1alpha1.WorkloadWhisperKind, v1alpha1.PodBirthCertificateKind} {
		opened := 0
		require.NoError(t, b.directory.forEachFile(kind, "", func(file string) error {
			stored := b.content(file)
			o, err := b.directory.loadObject(kind, file)
			require.NoError(t, err)
			require.NotNil(t, o, file)

			opened++
			require.NoError(t, b.directory.saveObject(o))
			assert.YAMLEq(t, stored, b.content(file), file)
			return nil
		}))
		assert.Positive(t, opened, kind)
	}
}

func TestBaselineClusterObjectsDecodeWhole(t *testing.T) {
	content, err := os.ReadFile(baseline + "/cluster/objects.json")
	require.NoError(t, err)
	var list struct{ Items []json.RawMessage }
	require.NoError(t, json.Unmarshal(content, &list))
	require.Len(t, list.Items, 28)

	scheme := runtime.NewScheme()
	require.NoError(t, v1alpha1.AddToScheme(scheme))
	decoder := serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDeserializer()

	for _, stored := range list.Items {
		o, _, err := decoder.Decode(stored, nil, nil)
		require.NoError(t, err)

		encoded, err := json.Marshal(o)
		require.NoError(t, err)
		assert.JSONEq(t, string(stored), string(encoded))
	}
}

func TestBaselineFilesKeepTheirEvidence(t *testing.T) {
	b := openBaseline(t)
	before := b.files()
	for range 2 {
		b.reconcile(finding.Retention{TTL: 168 * time.Hour, ResolvedTTL: 24 * time.Hour, Silence: 15 * time.Minute})
	}

	assert.ElementsMatch(t, before, b.files(), "no file is moved aside, deleted or new")
	for _, name := range before {
		old, err := os.ReadFile(filepath.Join(baseline, "directory", name))
		require.NoError(t, err)

		have := fields(t, []byte(b.content(name)))
		for path, value := range fields(t, old) {
			if !conclusion.MatchString(path) || strings.Contains(name, "by-user") && strings.HasPrefix(path, ".spec") {
				assert.Equal(t, value, have[path], "%s: %s", name, path)
			}
		}
	}
}

// The plugin and the page print these summaries.
func TestBaselineFilesHaveTheirRows(t *testing.T) {
	found, err := openBaseline(t).directory.Findings(t.Context())
	require.NoError(t, err)

	rows := map[string]v1alpha1.Columns{}
	for _, s := range summary.All(found.Whispers, found.Workloads) {
		rows[s.Name] = s.Columns()
	}

	for name, want := range map[string]struct{ impact, setTo string }{
		"java":                {"387ms", "1100m"},
		"classic":             {"150ms", "1100m"},
		"encoder":             {"saturated", "1100m"},
		"lossy-syslog":        {"134", "150m"},
		"crash-loop":          {"65", "1100m"},
		"leaky":               {"OOM", "384Mi"},
		"victim":              {"94%", ""},
		"untold":              {"", "1000m"},
		"oversized":           {"", "400m"},
		"probed":              {"", "1900m"},
		"api-7d4b9c5f6-x2x4q": {"300ms", "1100m"},
	} {
		assert.Contains(t, rows[name].Impact, want.impact, name)
		assert.Equal(t, want.setTo, rows[name].SetTo, name)
	}
}

func TestNewEventsUpdateTheBaselineFiles(t *testing.T) {
	b := openBaseline(t)
	before := b.files()
	found, err := b.directory.Findings(t.Context())
	require.NoError(t, err)

	for _, w := range found.Whispers {
		if w.Spec.Source == v1alpha1.SourceManual {
			continue
		}

		s := event.Signal{Source: event.SourceEBPF, Values: w.Spec.Evidence.Values, Head: event.Head{
			Type: string(w.Spec.SignalType), Namespace: w.Namespace, PodName: w.Spec.PodName, ContainerName: w.Spec.ContainerName, PodUID: w.Spec.PodUID, Timestamp: b.now,
		}}
		if share := w.Spec.Evidence.ThrottlePercentage; share != nil {
			s.CPU = &event.CPU{ThrottlePercentage: *share}
		}

		if w.Spec.SignalType == event.TypeContainerRestart { // The same count would be a retry.
			s.Values = maps.Clone(s.Values)
			s.Values["restarts"]++
		}

		again := b.send(s)
		assert.Equal(t, w.Status.FirstSeen, again.Status.FirstSeen, w.Name)
		assert.True(t, b.now.Equal(again.Status.LastSeen.Time), w.Name)
		assert.Equal(t, v1alpha1.Active, again.Status.Phase, w.Name)
	}
	assert.ElementsMatch(t, before, b.files())
}

func TestAQueueTimeOf60IsStoredAsSaturation(t *testing.T) {
	b := inDirectory(t)
	w := b.send(event.Signal{
		Source: event.SourceEBPF,
		Head:   event.Head{Type: event.TypeCPUThrottle, Namespace: "shop", PodName: "web-0", ContainerName: "app", Timestamp: b.now},
		CPU:    &event.CPU{ThrottlePercentage: 99, QueueSeconds: new(60.0)},
	})

	assert.Nil(t, w.Spec.Evidence.QueueSeconds)
	assert.True(t, w.Spec.Evidence.Saturated)
	assert.Equal(t, &v1alpha1.Impact{Type: v1alpha1.ImpactQueuedWork, Saturated: true}, w.Status.Impact)
}
