package intake

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"
)

// These limits apply to all requests together. By default, the chart sets a memory limit of 256 MiB
// and a GOMEMLIMIT of 200 MiB, which leaves room for connections and the controller's cache. Small
// requests have their own pool, so they never wait for large requests.
const (
	maxRequests = 512      // concurrent requests
	maxSmall    = 32 << 20 // bytes for decoding the requests that cost at most smallCost
	maxLarge    = 64 << 20 // bytes for large bodies (smallBody or more) and for decoding all other requests
	maxCost     = 48 << 20 // bytes, for decoding one request

	smallBody     = 64 << 10
	smallCost     = 2 << 20
	maxMemoryWait = time.Second // the longest wait for memory, and also the value of Retry-After
)

// pool is a limited resource that senders share. A sender is a remote address. Each sender may use
// at most half of the pool, except that a single request may use all of it.
type pool struct {
	size int64

	mu           sync.Mutex
	used         int64
	usedBySender map[string]int64
}

func newPool(size int64) *pool { return &pool{size: size, usedBySender: map[string]int64{}} }

// tryReserve reserves n more units for a request, and reports whether the pool had room.
// heldByRequest is what the request has already reserved. A sender may exceed half of the pool only if a single
// request holds all of the sender's units.
func (p *pool) tryReserve(sender string, heldByRequest, n int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	heldBySender := p.usedBySender[sender]
	isFull := p.used+n > p.size
	hasOtherRequests := heldBySender > heldByRequest
	exceedsShare := hasOtherRequests && heldBySender+n > p.size/2
	if isFull || exceedsShare {
		return false
	}

	p.add(sender, n)
	return true
}

func (p *pool) release(sender string, n int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.add(sender, -n)
}

func (p *pool) add(sender string, n int64) {
	p.used += n
	p.usedBySender[sender] += n
	if p.usedBySender[sender] == 0 {
		delete(p.usedBySender, sender)
	}
}

// limits bounds the memory that requests use. All endpoints share one instance.
type limits struct {
	timeout              time.Duration // time allowed for receiving a body
	requests, largeBytes *pool
	smallBytes           *semaphore.Weighted
}

func newLimits(timeout time.Duration) *limits {
	return &limits{
		timeout:    timeout,
		requests:   newPool(maxRequests),
		largeBytes: newPool(maxLarge),
		smallBytes: semaphore.NewWeighted(maxSmall),
	}
}

// countedRequest is a request whose body is being read. Small buffers are not counted, because the limit
// on concurrent requests bounds their total size.
type countedRequest struct {
	*limits
	sender        string
	reservedBytes int64 // bytes reserved from limits.largeBytes
}

func (r *countedRequest) reserveLarge(n int64) error {
	if !r.largeBytes.tryReserve(r.sender, r.reservedBytes, n) {
		return errBusy()
	}
	r.reservedBytes += n
	return nil
}

// readLimited returns the whole input, or errTooLarge if the input exceeds the given limit in bytes.
// Before it reads beyond smallBody, it reserves memory for the whole limit. One extra byte reveals an excess.
func (r *countedRequest) readLimited(from io.Reader, limit int64) ([]byte, error) {
	content, err := io.ReadAll(io.LimitReader(from, min(smallBody, limit+1)))
	mayBeLarge := len(content) == smallBody && limit >= smallBody
	if err == nil && mayBeLarge {
		if err := r.reserveLarge(limit); err != nil {
			return nil, err
		}

		// With MinRead spare bytes, the buffer never grows.
		all := bytes.NewBuffer(make([]byte, 0, limit+1+bytes.MinRead))
		all.Write(content)
		_, err = all.ReadFrom(io.LimitReader(from, limit+1-smallBody))
		content = all.Bytes()
	}

	if err == nil && int64(len(content)) > limit {
		err = errTooLarge(limit)
	}

	return content, err
}

// receiveBody returns the request's body, decompressed.
func (r *countedRequest) receiveBody(w http.ResponseWriter, from *http.Request, limit int64) ([]byte, error) {
	if from.ContentLength > limit {
		return nil, errTooLarge(limit)
	}

	// Not every ResponseWriter supports deadlines. The server's ReadTimeout still applies.
	control := http.NewResponseController(w)
	_ = control.SetReadDeadline(time.Now().Add(r.timeout))
	// If ContentLength is known (not -1 or 0), use it as the limit, so that less memory is reserved.
	readLimit := limit
	if from.ContentLength > 0 {
		readLimit = from.ContentLength
	}

	content, err := r.readLimited(from.Body, readLimit)
	refusal, refused := errors.AsType[*Refusal](err)
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return nil, &Refusal{
			Status: http.StatusRequestTimeout,
			Reason: "timeout",
			Err:    fmt.Errorf("the body did not arrive within %s", r.timeout),
		}
	case refused:
		return nil, refusal
	case err != nil:
		return nil, &Refusal{
			Status: http.StatusBadRequest,
			Reason: "unreadable",
			Err:    fmt.Errorf("reading the body: %w", err),
		}
	}

	// Clear the deadline, because it would otherwise cancel the request's context later.
	_ = control.SetReadDeadline(time.Time{})
	if isGRPC(from) {
		return r.decompressGRPC(from, content, limit)
	}
	if strings.EqualFold(from.Header.Get("Content-Encoding"), "gzip") {
		from.Header.Del("Content-Encoding")
		return r.decompress(content, limit)
	}

	return content, nil
}

// decompress unpacks gzip data of at most limit uncompressed bytes. Every error is an *Refusal.
func (r *countedRequest) decompress(content []byte, limit int64) ([]byte, error) {
	from, err := gzip.NewReader(bytes.NewReader(content))
	if err == nil {
		content, err = r.readLimited(from, limit)
	}

	if _, refused := errors.AsType[*Refusal](err); err != nil && !refused {
		return nil, &Refusal{
			Status: http.StatusBadRequest,
			Reason: "unreadable",
			Err:    fmt.Errorf("decompressing the body: %w", err),
		}
	}

	return content, err
}

// reserveForDecoding reserves the memory for decoding, and returns a function that releases the
// memory. Only small requests wait for memory to become available.
func (r *countedRequest) reserveForDecoding(ctx context.Context, cost int64) (func(), error) {
	switch {
	case cost > maxCost:
		return nil, errTooMany()
	case cost > smallCost:
		return func() {}, r.reserveLarge(cost) // serveLimited releases this memory together with the body.
	}

	ctx, cancel := context.WithTimeout(ctx, maxMemoryWait)
	defer cancel()

	if r.smallBytes.Acquire(ctx, cost) != nil {
		return nil, errBusy()
	}

	return func() { r.smallBytes.Release(cost) }, nil
}

// serveLimited reads and decompresses the whole body, and then passes the request to the next
// handler. If it rejects the request, for example because the body is too large, it returns an
// error instead.
func (m *limits) serveLimited(w http.ResponseWriter, r *http.Request, limit int64, next http.Handler) error {
	if r.Body == nil || r.Body == http.NoBody {
		next.ServeHTTP(w, r)
		return nil
	}

	incoming := &countedRequest{limits: m, sender: hostOf(r.RemoteAddr)}
	const alreadyHeld, slots = 0, 1
	if !m.requests.tryReserve(incoming.sender, alreadyHeld, slots) {
		return errBusy()
	}
	defer m.requests.release(incoming.sender, slots)
	defer func() { m.largeBytes.release(incoming.sender, incoming.reservedBytes) }() // The next two calls can reserve memory.

	content, err := incoming.receiveBody(w, r, limit)
	if err != nil {
		return err
	}

	release, err := incoming.reserveForDecoding(r.Context(), decodingCost(r, content))
	if err != nil {
		return err
	}
	defer release()

	r = r.Clone(r.Context())
	r.Body = io.NopCloser(bytes.NewReader(content))
	r.ContentLength = int64(len(content))
	r.Header.Set("Content-Length", strconv.Itoa(len(content)))
	next.ServeHTTP(w, r)

	return nil
}
