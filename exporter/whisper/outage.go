package whisper

import (
	"net/http"
	"sync"
	"time"
)

const (
	// minOutage is how long requests must fail before they count as an outage.
	minOutage = 15 * time.Second
	// outageMemory is how long a failure counts if no request follows. It is longer than maxRetryAfter.
	outageMemory = 10 * time.Minute
)

// outage tracks a series of requests of which none got through to the operator.
type outage struct {
	mu sync.Mutex
	// first and last are the start times of the failed requests. They are zero after a success.
	first, last time.Time
}

// recordRequest notes the result of a request. err is nil after a success.
func (o *outage) recordRequest(started time.Time, err *sendError) {
	o.mu.Lock()
	defer o.mu.Unlock()

	if err == nil || !err.affectsAllEvents() {
		o.first = time.Time{}
		o.last = time.Time{}
		return
	}

	if started.Sub(o.last) >= outageMemory {
		o.first = started
	}
	o.last = started
}

func (o *outage) isOngoing(now time.Time) bool {
	o.mu.Lock()
	defer o.mu.Unlock()

	return now.Sub(o.first) >= minOutage && now.Sub(o.last) < outageMemory
}

// affectsAllEvents reports whether a request with any other event would have failed too.
func (e *sendError) affectsAllEvents() bool {
	lacksPermission := e.status == http.StatusForbidden && e.field == "namespace"
	rejectedOnTheWay := e.status != 0 && !e.fromOperator // by a proxy, or by a server that expects TLS

	return e.retryRequest || lacksPermission || rejectedOnTheWay
}
