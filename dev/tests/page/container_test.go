package page

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

const servicePage = "/container?container=/system.slice/web.service"

// throttleUntil lets a service be throttled in half of its periods until a second, and be idle after it.
func (s *node) throttleUntil(second int) {
	s.edit = func(snap *sampler.Snapshot) {
		web := &snap.Containers[2]
		web.Container = "/system.slice/web.service"
		if s.n > second {
			web.CPU.Periods = uint64(10 * second)
			web.CPU.Throttled = uint64(5 * second)
			web.Throttling = &sampler.Throttling{Window: snap.Window}
		}
	}
}

func TestAServicesPageSaysWhenItWasThrottled(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	s.throttleUntil(41)
	for s.n < 131 {
		s.tick()
	}
	b.open(s.URL + servicePage)

	assert.Contains(t, b.text(), "The container is idle now. The latest throttling lasted from 03:04:01 or earlier to 03:04:41 UTC, and affected 50% of the CPU periods.")
	assert.Positive(t, eval[float64](b, `document.querySelector(".history path.throttled").getBBox().width`))
	assert.Equal(t, []string{"03:05:11", "03:05:41", "03:06:11 UTC", "02:36:11", "02:51:11", "03:06:11 UTC"},
		eval[[]string](b, `[...document.querySelectorAll(".times span")].map(e => e.innerText)`))
	b.assertReadable(s.URL + servicePage)
}

// On a crowded machine, the exporter samples only every fifth second.
func TestTheChartPlacesSamplesAtTheirTime(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	s.throttleUntil(62)
	sampleUntil := func(second int) {
		for s.n < second {
			s.n += 4
			s.tick()
		}
		b.open(s.URL + servicePage)
	}
	const bars = `document.querySelector("figure:not(.history) path.throttled")`

	sampleUntil(92)
	assert.InDeltaSlice(t, []float64{0, 0.5}, eval[[]float64](b, `(box => [box.x / 240, box.width / 240])(`+bars+`.getBBox())`), 0.001)
	assert.Contains(t, eval[string](b, `document.querySelector("figure svg").ariaLabel`), "throttled in 30 seconds")

	sampleUntil(162)
	assert.True(t, eval[bool](b, bars+` === null`), "the throttling ended 100 seconds ago")
}

func TestHarmWithoutARecommendationHasNoDash(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	s.edit = func(snap *sampler.Snapshot) {
		harmAService(snap)
		snap.Containers[2].Needed = nil
	}
	s.tick()
	b.open(s.URL + "/")

	assert.Equal(t, []string{"unknown", "–", "–"}, eval[[]string](b, `[...document.querySelectorAll("td[data-label='Set to']")].map(e => e.textContent)`))
}

func TestAMissingServicesPageSpeaksOfNoPod(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	b.allowOutages() // The status is 404.

	b.open(s.URL + servicePage)
	assert.Contains(t, b.text(), "does not exist on this machine")
	assert.NotContains(t, b.text(), "pod")

	b.open(s.URL + "/container?namespace=shop&pod=gone&container=app")
	assert.Contains(t, b.text(), "when its pod is replaced")
}
