package live

import (
	"bytes"
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

// A stream that was opened with a token ends after a minute, so that the token is checked again.
func TestStreamEndsWhenPermissionIsRevoked(t *testing.T) {
	for name, c := range map[string]struct {
		token string
		lasts time.Duration
	}{"with a token": {"Bearer x", time.Minute}, "without": {"", time.Hour}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				viewer, cancel := context.WithTimeout(t.Context(), time.Hour)
				defer cancel()
				p := New(t.Context(), Options{Every: time.Second})
				r := httptest.NewRequest(http.MethodGet, "/", nil)
				if c.token != "" {
					r.Header.Set("Authorization", c.token)
				}
				began, updates := time.Now(), 0
				p.streamUpdates(httptest.NewRecorder(), r.WithContext(viewer), func(*bytes.Buffer) error { updates++; return nil })
				assert.Equal(t, c.lasts, time.Since(began))
				assert.GreaterOrEqual(t, updates, 60)
			})
		})
	}
}
