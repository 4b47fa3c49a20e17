package page

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/verdict"
)

func TestTheHeadlineSeparatesPastHarm(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	s.judge = &verdict.Judge{}
	s.edit = harmAService
	s.tick()
	b.open(s.URL + "/")

	const headline = `document.querySelector("main p.verdict")`
	assert.Regexp(t, `, 1 harmed$`, eval[string](b, headline+`.innerText`))

	s.throttleUntil(0)
	s.n += 300
	s.tick()
	b.await(`/throttled, 1 harmed earlier$/.test(` + headline + `.innerText)`)
	assert.False(t, eval[bool](b, headline+`.classList.contains("hot")`))
}

func TestTheListHasASearch(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	search := func(words string) {
		b.open(s.URL + "/?namespace=shop")
		eval[string](b, `document.querySelector("input[type=search]").value = "`+words+`"`)
		b.click("form button")
		b.await(`location.search.includes("q=") && ` + live)
	}

	search("WEB app")
	assert.Equal(t, []string{"shop/web-1 app"}, eval[[]string](b, names))

	b.click(`thead a[href*="sort=used"]`)
	b.await(`location.search.includes("sort=used") && ` + live)
	assert.Equal(t, []string{"shop/web-1 app"}, eval[[]string](b, names), "sorting keeps the search")

	search("<img src=x")
	assert.Contains(t, b.text(), "No container or service matches the search.", "only a container outside of the namespace matches")
	assert.Zero(t, eval[int](b, `document.images.length`))
}

func TestTheListExplainsItselfWithoutTooltips(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	b.open(s.URL + "/")

	assert.Regexp(t, `Gap is the time .* ms/s means milliseconds per second`, b.text())
	assert.Regexp(t, `^development build( \(revision \S+\))?$`, eval[string](b, `document.querySelector("footer p").innerText`))
}

func TestANeighborsIDWrapsOnAPhone(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	s.edit = func(snap *sampler.Snapshot) {
		harmAService(snap)
		neighbor := sampler.Neighbour{Container: "/docker/" + strings.Repeat("0123456789abcdef", 4)}
		snap.Containers[2].WaitedFor = []sampler.Culprit{{Neighbour: neighbor, Time: time.Minute}}
	}
	s.tick()

	b.assertReadable(s.URL + servicePage)
	assert.Contains(t, b.text(), "0123456789abcdef0123456789abcdef")
}
