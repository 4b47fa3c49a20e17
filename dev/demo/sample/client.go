package sample

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	// BurstSize is the number of requests in a burst.
	BurstSize = 20
	// BurstInterval is the time from the start of one burst to the start of the next.
	BurstInterval = 7500 * time.Millisecond

	// requestInterval exceeds RequestCost, so requests queue only if the server lacks CPU time.
	requestInterval = 70 * time.Millisecond
	requestTimeout  = time.Minute
)

// SendBurst sends one burst, and returns the latency of each request. Like independent users, it does
// not wait for a response before it sends the next request.
func SendBurst(ctx context.Context, address string) ([]time.Duration, error) {
	latencies := make([]time.Duration, BurstSize)

	var requests errgroup.Group
	for i := range latencies {
		requests.Go(func() (err error) {
			latencies[i], err = SendRequest(ctx, address)
			return err
		})
		time.Sleep(requestInterval)
	}

	if err := requests.Wait(); err != nil {
		return nil, fmt.Errorf("sending a request to the sample server: %w", err)
	}
	return latencies, nil
}

// SendRequest sends one request, and returns its latency.
func SendRequest(ctx context.Context, address string) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address, http.NoBody)
	if err != nil {
		return 0, err
	}

	sent := time.Now()
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()

	_, err = io.Copy(io.Discard, response.Body)
	return time.Since(sent), err
}
