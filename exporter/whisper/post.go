package whisper

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// sendError describes a request that did not end in 2xx.
type sendError struct {
	retryRequest bool
	retryAfter   time.Duration // the response's Retry-After
	status       int           // 0: no response
	field        string        // the invalid field, as named by the operator
	message      string
	fromOperator bool  // the response has the operator's format
	pending      []int // the events of a report that are still to be stored; nil if the operator did not say
}

func (e *sendError) Error() string {
	if e.status == 0 {
		return e.message
	}
	return fmt.Sprintf("%d %s: %s", e.status, http.StatusText(e.status), e.message)
}

// outcomeLabel returns the value of the request's outcome label. A nil e means that the request
// succeeded.
func (e *sendError) outcomeLabel() string {
	switch {
	case e == nil:
		return requestOK
	case e.retryRequest:
		return requestRetry
	}
	return requestRejected
}

// Check sends the operator a request that contains no event. The first result reports whether the
// operator rejects the token.
func (s *Sender) Check(ctx context.Context) (denied bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	resp, err := s.getURL(ctx, s.url)
	if err != nil {
		return false, err
	}
	defer func() { _ = resp.Body.Close() }()

	// The operator checks the token first, and then rejects every method except POST.
	if resp.StatusCode == http.StatusMethodNotAllowed {
		return false, nil
	}

	denied = resp.StatusCode == http.StatusUnauthorized || resp.StatusCode == http.StatusForbidden
	return denied, fmt.Errorf("%s answers %w", s.redactedURL, readError(resp))
}

// Get requests another page of the operator, with the sender's token and TLS settings.
func (s *Sender) Get(ctx context.Context, path string) (*http.Response, error) {
	operator, _, _ := strings.Cut(s.url, "/webhook/")
	return s.getURL(ctx, operator+path)
}

func (s *Sender) getURL(ctx context.Context, address string) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		return nil, fmt.Errorf("creating a request to %s: %w", s.redactedURL, err)
	}

	resp, err := s.client.Do(req)
	if err != nil {
		return nil, fmt.Errorf("querying the operator: %w", printable.RequestError(err))
	}

	return resp, nil
}

// post sends one request, and returns nil on success. retryRequest is set if the failure concerns the request as a
// whole, and not one of its events.
func (s *Sender) post(ctx context.Context, encode func() ([]byte, error)) (failure *sendError) {
	started := time.Now()
	defer func() {
		s.outage.recordRequest(started, failure)
		s.requests.WithLabelValues(failure.outcomeLabel()).Inc()
	}()

	body, err := encode()
	if err != nil { // the event contains a NaN, so it can never be sent
		return &sendError{message: fmt.Sprintf("encoding events: %v", err)}
	}

	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	req, err := http.NewRequestWithContext(ctx, http.MethodPost, s.url, bytes.NewReader(body))
	if err != nil {
		return &sendError{retryRequest: true, message: fmt.Sprintf("creating a request to %s: %v", s.redactedURL, err)}
	}

	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Date", time.Now().UTC().Format(http.TimeFormat)) // lets the operator detect a wrong clock on this node
	resp, err := s.client.Do(req)
	if err != nil {
		return &sendError{retryRequest: true, message: printable.RequestError(err).Error()}
	}
	defer func() { _ = resp.Body.Close() }()

	// Read the body even after a success, so that the connection can be reused.
	e := readError(resp)
	if resp.StatusCode >= 200 && resp.StatusCode < 300 {
		return nil
	}

	e.retryRequest = shouldRetryRequest(e.status, e.retryAfter)
	return e
}

// shouldRetryRequest reports whether a failed request should be retried. It returns false if the
// status means that the operator rejected one of the request's events.
func shouldRetryRequest(status int, retryAfter time.Duration) bool {
	switch status {
	case http.StatusTooManyRequests:
		return retryAfter > 0 // without Retry-After, the status concerns a single event
	case http.StatusUnauthorized, http.StatusNotFound, http.StatusRequestTimeout, http.StatusTooEarly:
		return true
	}

	isClientError := status >= 400 && status < 500
	return !isClientError
}

// readError converts the operator's response to an error, whatever its status.
func readError(resp *http.Response) *sendError {
	text, _ := io.ReadAll(io.LimitReader(resp.Body, maxResponseBytes))
	e := &sendError{
		status:     resp.StatusCode,
		retryAfter: parseRetryAfter(resp.Header.Get("Retry-After"), time.Now()),
		message:    string(text),
	}

	var response struct {
		Message, Field string
		Pending        []int
	}
	if json.Unmarshal(text, &response) == nil && response.Message != "" {
		e.message = response.Message
		e.field = response.Field
		e.fromOperator = true
		e.pending = response.Pending
	}

	return e
}

// parseRetryAfter parses a Retry-After header, which holds seconds or a date (RFC 9110, 10.2.3). It
// returns 0 if the header is absent or invalid.
func parseRetryAfter(v string, now time.Time) time.Duration {
	const maxBits = 31 // keeps the Duration from overflowing
	if n, err := strconv.ParseUint(v, 10, maxBits); err == nil {
		return time.Duration(n) * time.Second
	}
	if at, err := http.ParseTime(v); err == nil {
		return max(at.Sub(now), 0)
	}
	return 0
}
