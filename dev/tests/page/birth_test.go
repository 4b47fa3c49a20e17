package page

import (
	"context"
	"log/slog"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
	"github.com/kernel-gossip/kernel-gossip/operator/view"
)

// oneBirth is a store with a single PodBirthCertificate.
type oneBirth struct{ *v1alpha1.PodBirthCertificate }

func (o oneBirth) Birth(context.Context, string, string) (*v1alpha1.PodBirthCertificate, error) {
	return o.PodBirthCertificate, nil
}

func (o oneBirth) Births(context.Context) ([]store.BirthEntry, error) {
	return []store.BirthEntry{{Namespace: "monitoring", Pod: "checkout-7d4b9c5f6-x2x4q", Created: time.Now()}}, nil
}

func serveBirths(t *testing.T, source view.BirthSource) *server {
	allowAll := func(http.ResponseWriter, *http.Request) view.Visible {
		return func(context.Context, string) (bool, error) { return true, nil }
	}
	return newServer(t, view.BirthsHandler(source, allowAll, slog.New(slog.DiscardHandler)), func() {})
}

func TestAStartIsReadableOnAPhone(t *testing.T) {
	file, err := os.ReadFile("../../../operator/view/testdata/sidecars.yaml")
	require.NoError(t, err)
	var birth v1alpha1.PodBirthCertificate
	require.NoError(t, yaml.Unmarshal(file, &birth))
	birth.Spec.Insights = append(birth.Spec.Insights, hostileText)
	birth.Spec.Stages[0].Action = hostileText

	list := serveBirths(t, oneBirth{&birth}).URL + view.BirthsPath
	b := newBrowser(t)
	b.assertReadable(list, list+"monitoring/checkout")

	b.resize(390, 800)
	b.open(list)
	assert.Equal(t, 1, eval[int](b, `document.querySelector(".starts b").getClientRects().length`), "the pod's name is on one line")
	assert.Equal(t, view.FindingsPath, eval[string](b, `document.querySelector("nav a").pathname`))

	b.click(".starts a")
	b.await(`document.querySelector("figure svg") !== null`)
	lowest := eval[float64](b, `Math.min(...[...document.querySelectorAll("svg text")].map(e => e.getBoundingClientRect().height))`)
	assert.GreaterOrEqual(t, lowest, 11.0)
	assert.Contains(t, eval[string](b, `document.querySelector(".narrow").innerText`), birth.Spec.Insights[0])
	assert.Zero(t, eval[int](b, `document.querySelectorAll("img, script").length`))

	b.click("nav a")
	b.await(`document.querySelector(".starts") !== null`)
}

func TestTheLongestStageAgreesWithTheBars(t *testing.T) {
	directory, err := store.OpenDirectory(t.Context(), t.TempDir(), store.Options{Now: time.Now})
	require.NoError(t, err)
	start := podStart("shop", "web-0")
	require.NoError(t, directory.Accept(t.Context(), event.Signal{Head: start.Head, Source: event.SourceEBPF, Birth: &start.Birth}))

	b := newBrowser(t)
	b.open(serveBirths(t, directory).URL + view.BirthsPath + "shop/web-0")

	assert.Contains(t, b.text(), "runc run 440 ms")
	assert.Contains(t, b.text(), "It took 100ms of 450ms (22%), as a part of runc run (440ms)")
}

func podStart(namespace, pod string) event.PodCreation {
	return event.PodCreation{
		Head: event.Head{Type: event.TypePodCreation, Namespace: namespace, PodName: pod, Timestamp: time.Now()},
		Birth: event.Birth{TotalSyscalls: 1000, DurationNs: 450e6, Timeline: []event.Step{
			{TimestampMs: 0, DurationMs: new(440.0), Actor: "runtime", Action: "runc run"},
			{TimestampMs: 200, DurationMs: new(100.0), Actor: "runtime", Action: "runc init"},
		}},
	}
}

func TestAMissingStartLinksToAllStarts(t *testing.T) {
	b := newBrowser(t)
	b.allowOutages() // The status is 404.
	b.open(serveBirths(t, oneBirth{}).URL + view.BirthsPath + "shop/web-0")
	assert.Contains(t, b.text(), "No start of shop/web-0")

	b.click("nav a")
	b.await(`document.querySelector(".starts") !== null`)
	assert.Contains(t, b.text(), "1 certificate. It shows")
}
