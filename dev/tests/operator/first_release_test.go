package operator

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// keeps checks that every leaf value of the old object is unchanged in the current object.
func keeps(t *testing.T, at string, old, now any) {
	t.Helper()
	switch old := old.(type) {
	case map[string]any:
		fields, _ := now.(map[string]any)
		for name, v := range old {
			keeps(t, at+"."+name, v, fields[name])
		}
	case []any:
		items, _ := now.([]any)
		if assert.Len(t, items, len(old), at) {
			for i := range old {
				keeps(t, at, old[i], items[i])
			}
		}
	default:
		assert.Equal(t, old, now, at)
	}
}

// The test data contains the objects that the first release's operator created for each kind of
// event. They are stored as an API server returned them. The current operator must preserve all
// their fields, and keep updating the objects.
func TestTheFirstReleasesObjects(t *testing.T) {
	t.Parallel()
	b := setUp(t)
	b.namespace(t, "shop")
	content, err := os.ReadFile("testdata/first-release.json")
	require.NoError(t, err)
	text := string(content)
	for _, name := range []string{"web-0", "batch-1", "alerted-0", "pixie-0"} {
		text = strings.ReplaceAll(text, "UID-OF-"+name, string(b.pod(t, "shop", name).UID))
	}
	var list unstructured.UnstructuredList
	require.NoError(t, json.Unmarshal([]byte(text), &list))
	require.Len(t, list.Items, 13)
	read := func(old *unstructured.Unstructured) map[string]any {
		t.Helper()
		now := &unstructured.Unstructured{}
		now.SetGroupVersionKind(old.GroupVersionKind())
		require.NoError(t, b.api.Get(t.Context(), client.ObjectKeyFromObject(old), now), old.GetName())
		return now.Object
	}
	for i := range list.Items {
		made := list.Items[i].DeepCopy()
		require.NoError(t, b.api.Create(t.Context(), made))
		if status, ok := list.Items[i].Object["status"]; ok {
			made.Object["status"] = status
			require.NoError(t, b.api.Status().Update(t.Context(), made))
		}
	}
	o := b.start(t, "--whisper.ttl=0", "--whisper.resolved-ttl=0", "--whisper.silence=0", "--whisper.alert-silence=0")
	// If an object has no status, the controller waits before it analyzes the object, so that the
	// intake has time to write a status. After that delay, the controller has also finished with
	// all older objects.
	last := &v1alpha1.KernelWhisper{Spec: b.whisper(t, "shop", "web-0-kw").Spec}
	last.Namespace, last.Name, last.Spec.PodName, last.Spec.PodUID = b.namespace(t, "later"), "last", "last", ""
	require.NoError(t, b.api.Create(t.Context(), last))
	b.await(t, last.Namespace, last.Name, soon, func(w *v1alpha1.KernelWhisper) bool { return w.Status.Phase != "" })
	for i := range list.Items {
		old, now := &list.Items[i], read(&list.Items[i])
		keeps(t, old.GetName()+".spec", old.Object["spec"], now["spec"])
		keeps(t, old.GetName()+".status", old.Object["status"], now["status"])
		keeps(t, old.GetName()+".labels", old.Object["metadata"].(map[string]any)["labels"], now["metadata"].(map[string]any)["labels"])
	}

	before := b.whisper(t, "shop", "web-0-kw")
	o.send(t, throttledPod("shop", before.Spec.PodName, before.Spec.ContainerName, before.Spec.PodUID))
	after := b.whisper(t, "shop", "web-0-kw")
	assert.Equal(t, before.UID, after.UID)
	assert.Equal(t, before.Status.Occurrences+1, after.Status.Occurrences)
	assert.Equal(t, v1alpha1.Active, after.Status.Phase)
}
