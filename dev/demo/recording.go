package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"time"
)

// recording is a live run. It is stored as compressed JSON.
type recording struct {
	Platform   string
	Made       time.Time
	LimitCores float64 // the recommended limit
	WarmUp     burst
	// Before and After are the bursts at the first limit and at the recommended limit.
	Before, After []burst
}

// recorder is a live run that also keeps the exporter's events, on their way to the operator.
type recorder struct {
	*live
	proxy *httptest.Server

	mu     sync.Mutex
	events []json.RawMessage // since the previous burst
}

func (r *recorder) start(ctx context.Context, s *servers) error {
	r.proxy = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		var events []json.RawMessage
		if err := json.NewDecoder(request.Body).Decode(&events); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if err := s.sendEvents(request.Context(), events); err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		r.keepEvents(events)
	}))
	return r.startReportingTo(ctx, s, r.proxy.URL)
}

// keepEvents leaves out the events about other cgroups of this machine.
func (r *recorder) keepEvents(events []json.RawMessage) {
	r.mu.Lock()
	defer r.mu.Unlock()

	pod := fmt.Appendf(nil, `"pod_name":%q`, podName(r))
	for _, e := range events {
		if bytes.Contains(e, pod) {
			r.events = append(r.events, e)
		}
	}
}

func (r *recorder) nextBurst(ctx context.Context) (burst, error) {
	b, err := r.live.nextBurst(ctx)

	r.mu.Lock()
	defer r.mu.Unlock()
	b.Events = r.events
	r.events = nil

	return b, err
}

func (r *recorder) save(path string, before, after span) error {
	tape := recording{
		Platform:   platform(),
		Made:       time.Now().UTC(),
		LimitCores: after.last().value("cpu_limit_cores").Or(0),
		WarmUp:     before.previous,
		Before:     before.bursts,
		After:      after.bursts,
	}
	text, err := json.Marshal(tape)
	if err != nil {
		return err
	}

	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err = io.WriteString(w, strings.ReplaceAll(string(text), podName(r), replayName))
	if err := errors.Join(err, w.Close()); err != nil {
		return err
	}
	return os.WriteFile(path, compressed.Bytes(), 0o644)
}

func (r *recorder) close() error {
	if r.proxy != nil {
		r.proxy.Close()
	}
	return r.live.close()
}
