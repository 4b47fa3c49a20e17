package enrich

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/kernel-gossip/kernel-gossip/event"
)

const (
	maxResponse = 4 << 20
	// usualResponse is the size up to which any number of responses are read at a time.
	usualResponse = 512 << 10
	// maxObjects is the most JSON objects in a response. An empty object needs 70 times its size when it is decoded.
	maxObjects = maxResponse / 32
)

// responseReader reads the exporters' responses in bounded memory, however many exporters respond at once.
type responseReader struct{ readingLarge, decoding *semaphore.Weighted }

func newResponseReader() *responseReader {
	return &responseReader{readingLarge: semaphore.NewWeighted(2), decoding: semaphore.NewWeighted(1)}
}

func (rr *responseReader) readRecord(ctx context.Context, response *http.Response) (r event.Record, err error) {
	var body bytes.Buffer
	if _, err := body.ReadFrom(io.LimitReader(response.Body, usualResponse)); err != nil {
		return r, fmt.Errorf("reading the response: %w", err)
	}
	if response.StatusCode != http.StatusOK {
		return r, describeErrorResponse(response, body.Bytes())
	}

	if body.Len() == usualResponse {
		if err := rr.readingLarge.Acquire(ctx, 1); err != nil {
			return r, fmt.Errorf("waiting for other large responses: %w", err)
		}
		defer rr.readingLarge.Release(1)

		if _, err := body.ReadFrom(io.LimitReader(response.Body, maxResponse-usualResponse)); err != nil {
			return r, fmt.Errorf("reading the response: %w", err)
		}
	}

	r, err = rr.decodeRecord(ctx, body.Bytes())
	if err != nil {
		return r, fmt.Errorf("reading the response: %w", err)
	}

	return r, nil
}

func (rr *responseReader) decodeRecord(ctx context.Context, body []byte) (r event.Record, err error) {
	if bytes.Count(body, []byte("{")) > maxObjects {
		return r, fmt.Errorf("the record has more than %d objects", maxObjects)
	}

	if err := rr.decoding.Acquire(ctx, 1); err != nil {
		return r, err
	}
	defer rr.decoding.Release(1)

	if err := event.Unmarshal(body, &r); err != nil {
		return r, err
	}
	return r, event.Validate(r, time.Now())
}

func describeErrorResponse(response *http.Response, body []byte) error {
	var p event.Problem
	if json.Unmarshal(body, &p) != nil {
		p.Message = fmt.Sprintf("%.200q", body)
	}
	return fmt.Errorf("%s: %s", response.Status, p.Message)
}
