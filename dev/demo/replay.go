package main

import (
	"bytes"
	"compress/gzip"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"sync/atomic"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/demo/sample"
	"github.com/kernel-gossip/kernel-gossip/event"
)

// replayName is the name that the recorded cgroup has in a replay. The prefix ensures that nobody
// mistakes a replayed metric, alert or KernelWhisper for live data.
const replayName = "replay-of-" + groupName

//go:embed testdata/recording.json.gz
var shippedRecording []byte

var errEndOfRecording = errors.New("the recording has no more bursts at this limit")

func readRecording() (tape recording, err error) {
	text, err := gzip.NewReader(bytes.NewReader(shippedRecording))
	if err != nil {
		return tape, err
	}
	err = json.NewDecoder(text).Decode(&tape)
	return tape, err
}

// player replays a recording in the place of the exporter, which can't measure requests without eBPF.
// It serves the recorded metrics to Prometheus, and sends the recorded events to the operator.
type player struct {
	tape      recording
	remaining []burst // at the current limit
	servers   *servers
	exporter  *httptest.Server
	scrape    atomic.Pointer[string]
}

func (p *player) cgroup() string { return "/" + replayName }

func (p *player) start(_ context.Context, s *servers) error {
	p.servers = s
	p.scrape.Store(new(string))
	p.exporter = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain; version=0.0.4")
		fmt.Fprint(w, *p.scrape.Load())
	}))

	s.exporter = p.exporter.Listener.Addr().String()
	return nil
}

func (p *player) warmUp(context.Context) (burst, error) { return p.tape.WarmUp, nil }

func (p *player) nextBurst(ctx context.Context) (burst, error) {
	if len(p.remaining) == 0 {
		return burst{}, errEndOfRecording
	}
	b := p.remaining[0]
	p.remaining = p.remaining[1:]

	p.scrape.Store(&b.Scrape)
	for _, e := range b.Events {
		current := shiftTimes(e, time.Since(b.EndedAt))
		if err := p.servers.sendEvents(ctx, []json.RawMessage{current}); err != nil {
			return b, err
		}
	}

	return b, sleep(ctx, sample.BurstInterval)
}

var quotedTime = regexp.MustCompile(`"2\d{3}-\d\d-\d\dT[^"]+"`)

// shiftTimes moves all timestamps of an event, so that the operator treats the event as current.
func shiftTimes(e json.RawMessage, by time.Duration) json.RawMessage {
	return quotedTime.ReplaceAllFunc(e, func(quoted []byte) []byte {
		var at time.Time
		if at.UnmarshalJSON(quoted) != nil {
			return quoted
		}
		return fmt.Appendf(nil, "%q", at.Add(by).Format(time.RFC3339Nano))
	})
}

func (p *player) setLimit(cores float64) error {
	if !event.SameLimit(cores, p.tape.LimitCores) {
		return fmt.Errorf("the recording continues at a limit of %g cores, not %g; make a new recording with -record", p.tape.LimitCores, cores)
	}
	p.remaining = p.tape.After
	return nil
}

func (p *player) close() error {
	if p.exporter != nil {
		p.exporter.Close()
	}
	return nil
}
