package identity_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/identity"
	"github.com/kernel-gossip/kernel-gossip/internal/identity/identitytest"
)

const scrapeInterval = 15 * time.Second

// scrapeBed has a program's check of scrapes, on a fake clock.
type scrapeBed struct {
	*identitytest.Server
	t       *testing.T
	readers identity.Readers
	log     sharedLog
}

// sharedLog can be read while a timer writes to it.
type sharedLog struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *sharedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *sharedLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

func runScrapes(t *testing.T, name string, test func(*testing.T, *scrapeBed)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			server, reviewer := identitytest.New(t, map[string][]string{
				"monitor":    {"get kernelwhispers/metrics *"},
				"prometheus": {"get nodes/metrics *"},
				viewer:       {"get pods *"},
			})
			b := &scrapeBed{Server: server, t: t}
			b.readers = identity.Readers{Reviewer: reviewer, Logger: slog.New(slog.NewTextHandler(&b.log, nil))}
			test(t, b)
		})
	})
}

func tokenOf(user string) string { return identitytest.Token(user, identity.Audience) }

func requestWith(token string) *http.Request {
	r := httptest.NewRequest(http.MethodGet, "/metrics", nil)
	r.Header.Set("Authorization", "Bearer "+token)
	return r
}

func (b *scrapeBed) scrape(token string) int {
	w := httptest.NewRecorder()
	allowed := b.readers.AllowScrape(w, requestWith(token))
	require.Equal(b.t, w.Code == http.StatusOK, allowed)
	return w.Code
}

// keepScraping requires that each scrape succeeds at once.
func (b *scrapeBed) keepScraping(token string, d time.Duration) {
	for range d / scrapeInterval {
		pause(scrapeInterval)
		began := time.Now()
		require.Equal(b.t, http.StatusOK, b.scrape(token))
		require.Zero(b.t, time.Since(began), "the scrape waited")
	}
}

func pause(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func TestScrapesSurviveAnOutageForAnHour(t *testing.T) {
	for status, cause := range map[int]string{
		identitytest.Hang:              "unreachable or overloaded",
		http.StatusInternalServerError: "unreachable or overloaded",
		http.StatusTooManyRequests:     "unreachable or overloaded",
		http.StatusForbidden:           "may not create tokenreviews",
		http.StatusUnauthorized:        "own token",
	} {
		for name, token := range map[string]string{"role": tokenOf("monitor"), "nodes": tokenOf("prometheus"), "opaque": identitytest.OpaqueToken("monitor")} {
			runScrapes(t, fmt.Sprint(status, " ", name), func(t *testing.T, b *scrapeBed) {
				require.Equal(t, http.StatusOK, b.scrape(token))
				b.keepScraping(token, 2*time.Hour)

				b.FailWith(status)
				b.keepScraping(token, 59*time.Minute)
				assert.Contains(t, b.log.String(), cause)
				assert.NotContains(t, b.log.String(), token)

				pause(time.Minute)
				assert.Equal(t, http.StatusServiceUnavailable, b.scrape(token))

				b.FailWith(0)
				assert.Equal(t, http.StatusOK, b.scrape(token))
			})
		}
	}
}

func TestAnOutageAdmitsNobodyElse(t *testing.T) {
	runScrapes(t, "outage", func(t *testing.T, b *scrapeBed) {
		expiring := identitytest.ExpiringToken("monitor", time.Now().Add(10*time.Minute))
		revoked := tokenOf("prometheus")
		for _, token := range []string{tokenOf("monitor"), expiring, revoked} {
			require.Equal(t, http.StatusOK, b.scrape(token))
		}
		require.Equal(t, http.StatusForbidden, b.scrape(tokenOf(viewer)))
		b.Remove("prometheus")
		pause(time.Minute)

		b.FailWith(http.StatusInternalServerError)
		b.keepScraping(expiring, 9*time.Minute-scrapeInterval)
		pause(scrapeInterval)

		for name, token := range map[string]string{
			"expired": expiring, "revoked": revoked, "denied": tokenOf(viewer), "unknown": "guess",
			"another token of a scraper": identitytest.Token("monitor", "api"),
		} {
			assert.Equal(t, http.StatusServiceUnavailable, b.scrape(token), name)
		}
		assert.Equal(t, http.StatusUnauthorized, b.scrape(""))
		assert.Equal(t, http.StatusOK, b.scrape(tokenOf("monitor")))
		assert.False(t, b.readers.Allow(httptest.NewRecorder(), requestWith(tokenOf("monitor")), identity.ToReport("")), "only scrapes go on")
	})
}

func TestARevokedTokenStopsAfterTheOutage(t *testing.T) {
	for name, c := range map[string]struct {
		revoke func(*identitytest.Server)
		status int
	}{
		"deleted account": {func(s *identitytest.Server) { s.Remove("monitor") }, http.StatusUnauthorized},
		"deleted binding": {func(s *identitytest.Server) { s.Grant("monitor") }, http.StatusForbidden},
	} {
		runScrapes(t, name, func(t *testing.T, b *scrapeBed) {
			require.Equal(t, http.StatusOK, b.scrape(tokenOf("monitor")))
			b.FailWith(identitytest.Hang)
			b.keepScraping(tokenOf("monitor"), 5*time.Minute)

			c.revoke(b.Server)
			b.FailWith(0)
			pause(70 * time.Second)
			assert.Equal(t, c.status, b.scrape(tokenOf("monitor")), "even the first scrape fails")
		})
	}
}

func TestAScrapeCostsNoReview(t *testing.T) {
	runScrapes(t, "nodes", func(t *testing.T, b *scrapeBed) {
		const reviewsPerMinute = 3 // the token, our permission, and nodes/metrics
		require.Equal(t, http.StatusOK, b.scrape(tokenOf("prometheus")))
		b.keepScraping(tokenOf("prometheus"), 45*time.Second)
		assert.Equal(t, reviewsPerMinute, b.Asked())

		pause(time.Hour)
		assert.Equal(t, 12*reviewsPerMinute, b.Asked(), "the reviews end ten minutes after the last scrape")
	})
}

func TestAPermissionIsCachedForOneExtra(t *testing.T) {
	server, reviewer := identitytest.New(t, map[string][]string{viewer: {"get pods *"}})
	for _, pod := range []string{"a", "b", "a"} {
		user, err := reviewer.Identify(t.Context(), identitytest.PodToken(viewer, pod, ""))
		require.NoError(t, err)
		_, err = reviewer.May(t.Context(), user, identity.ToReadPods("").Right)
		require.NoError(t, err)
	}
	assert.Equal(t, 4, server.Asked())
}

func TestARejectionSaysWhichCharacterIsStray(t *testing.T) {
	const token = "eyJhbGciOiJub25lIn0.e30.c2ln-_"
	for sent, want := range map[string]string{
		token:             "is not valid",
		"sha256~a+b/c=":   "is not valid",
		"\ufeff" + token:  "contains a byte-order mark",
		"Bearer " + token: "contains a space",
		`"` + token + `"`: "contains a quotation mark",
		token + "\u200b":  "contains an invisible or non-ASCII character",
		token + "%":       "contains a stray punctuation mark",
		token + `\n`:      "contains a stray punctuation mark",
		"<secret>":        "Target Allocator",
	} {
		message := identity.DescribeRejection(sent, identity.ToReport(""))
		assert.Contains(t, message, want, "%q", sent)
		assert.NotContains(t, message, "eyJ")
	}
}
