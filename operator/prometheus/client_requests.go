package prometheus

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/prometheus/client_golang/api"
)

const (
	// A request is repeated up to maxRetries times. The pause starts at firstPause and doubles,
	// unless the server asks for a longer pause.
	maxRetries = 3
	firstPause = 200 * time.Millisecond
)

// requester adds query parameters to each request, and repeats requests after temporary errors. The
// client library would drop parameters from its base address when it falls back from POST to GET.
type requester struct {
	api.Client
	addressParams url.Values        // the parameters of the configured address
	secrets       *strings.Replacer // removes the keys of the configured address from a text
	pause         time.Duration     // before the first retry
	// omitPartialParams is true once the server has rejected the parameters about partial results, as Google's
	// managed Prometheus does.
	omitPartialParams atomic.Bool
}

// Do implements api.Client. Neither an error nor an error response shows the keys in the address.
func (r *requester) Do(ctx context.Context, request *http.Request) (*http.Response, []byte, error) {
	response, body, err := r.sendWithRetries(ctx, request)
	if err == nil && !isResult(response, body) {
		body = []byte(r.secrets.Replace(string(body)))
	}
	return response, body, printable.RequestError(err)
}

// sendWithRetries returns the result of the last attempt.
func (r *requester) sendWithRetries(ctx context.Context, request *http.Request) (*http.Response, []byte, error) {
	retries := 0
	for {
		omitPartialParams := r.omitPartialParams.Load()
		response, body, err := r.send(ctx, request, omitPartialParams)
		badRequest := err == nil && response.StatusCode == http.StatusBadRequest
		if badRequest && !omitPartialParams && bytes.Contains(body, []byte("partial_response")) {
			// The server rejects the parameters that send adds. Repeat the request without them.
			r.omitPartialParams.Store(true)
			continue
		}
		if retries == maxRetries || !isTemporary(response, err) {
			return response, body, err
		}

		pause := max(r.pause<<retries, retryAfter(response)) // exponential backoff
		if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < pause {
			return response, body, err
		}

		select {
		case <-ctx.Done():
			return response, body, err
		case <-time.After(pause):
			retries++
		}
	}
}

// send sends a copy of the request once.
func (r *requester) send(ctx context.Context, request *http.Request, omitPartialParams bool) (*http.Response, []byte, error) {
	values := url.Values{}
	if !omitPartialParams {
		// Thanos and VictoriaMetrics clusters return partial results unless these parameters forbid
		// it. The client library does not notice a partial result from VictoriaMetrics.
		values = url.Values{"partial_response": {"false"}, "deny_partial_response": {"1"}}
	}
	maps.Copy(values, r.addressParams)

	request = request.Clone(ctx)
	request.URL.RawQuery = strings.Trim(values.Encode()+"&"+request.URL.RawQuery, "&")
	if request.GetBody != nil {
		body, err := request.GetBody()
		if err != nil {
			return nil, nil, err
		}
		request.Body = body
	}

	return r.Client.Do(ctx, request)
}

// isTemporary reports whether the server was overloaded, or the connection broke.
func isTemporary(response *http.Response, err error) bool {
	if err != nil {
		return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET)
	}
	switch response.StatusCode {
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return true
	}
	return false
}

// retryAfter returns the pause that a response asks for, or 0. The response may be nil.
func retryAfter(response *http.Response) time.Duration {
	if response == nil {
		return 0
	}
	value := response.Header.Get("Retry-After")
	if at, err := http.ParseTime(value); err == nil {
		return time.Until(at)
	}
	seconds, _ := strconv.ParseUint(value, 10, 16) // 0 if the header is missing or invalid
	return time.Duration(seconds) * time.Second
}
