package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

const (
	// With one of these as its only argument, this program runs as the ordinary service or as its client.
	serviceCommand, clientCommand = "service", "client"

	workPerRequest    = time.Millisecond
	requestsPerSecond = 250
)

type orderItem struct {
	Product  string  `json:"product"`
	Quantity int     `json:"quantity"`
	Price    float64 `json:"price"`
}

// runService serves HTTP requests that encode and decode JSON, so that the garbage collector runs as in a real service.
func runService(ctx context.Context) error {
	orders, err := countOrdersPerRequest()
	if err != nil {
		return err
	}

	handle := func(w http.ResponseWriter, _ *http.Request) {
		if err := convertOrders(orders); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}
	server := &http.Server{Addr: ":8080", Handler: http.HandlerFunc(handle)}
	context.AfterFunc(ctx, func() { _ = server.Close() })

	if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// countOrdersPerRequest returns how many orders this machine converts in workPerRequest. The amount of work
// must then stay fixed, because a request that works until a deadline would hide the probes' cost.
func countOrdersPerRequest() (int, error) {
	const orders = 10_000

	var before, after unix.Timespec
	beforeErr := unix.ClockGettime(unix.CLOCK_PROCESS_CPUTIME_ID, &before)
	convertErr := convertOrders(orders)
	afterErr := unix.ClockGettime(unix.CLOCK_PROCESS_CPUTIME_ID, &after)
	if err := errors.Join(beforeErr, convertErr, afterErr); err != nil {
		return 0, fmt.Errorf("timing the service's work: %w", err)
	}

	took := time.Duration(after.Nano() - before.Nano())
	return int(orders * workPerRequest / took), nil
}

func convertOrders(count int) error {
	for range count {
		order := make([]orderItem, 20)
		for i := range order {
			order[i] = orderItem{Product: fmt.Sprint("product-", i), Quantity: i, Price: 9.99}
		}

		text, err := json.Marshal(order)
		if err != nil {
			return err
		}
		if err := json.Unmarshal(text, new([]orderItem)); err != nil {
			return err
		}
	}
	return nil
}

// runClient sends requests to the service at a steady rate, for up to a day.
func runClient(ctx context.Context) error {
	ticker := time.NewTicker(time.Second / requestsPerSecond)
	defer ticker.Stop()

	for end := time.Now().Add(24 * time.Hour); time.Now().Before(end); <-ticker.C {
		if _, err := program.Get(ctx, "http://"+serverAddress+":8080/"); err != nil {
			return err
		}
	}
	return nil
}
