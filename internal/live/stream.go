package live

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"
)

// writeTimeout is how long a viewer may take to receive an update before it is
// disconnected.
const writeTimeout = 10 * time.Second

// streamUpdates calls the given render function repeatedly, and sends a server-sent event with the
// output if that has changed. It returns when the viewer disconnects or the server shuts down.
func (p *Pages) streamUpdates(w http.ResponseWriter, r *http.Request, render func(*bytes.Buffer) error) {
	select {
	case p.viewers <- struct{}{}: // a semaphore with one slot per viewer
		defer func() { <-p.viewers }()
	default:
		w.Header().Set("Retry-After", "10")
		http.Error(w, fmt.Sprintf("the limit of %d live viewers is reached; the page polls instead", cap(p.viewers)), http.StatusServiceUnavailable)
		return
	}

	viewerCtx := r.Context()
	if r.Header.Get("Authorization") != "" {
		// The user may lose the permission, or the token may expire. Ending the stream makes the page
		// reconnect, and the new request is authorized again.
		timeoutCtx, cancel := context.WithTimeout(viewerCtx, time.Minute)
		defer cancel()
		viewerCtx = timeoutCtx
	}

	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("X-Accel-Buffering", "no") // otherwise nginx buffers the events
	control := http.NewResponseController(w)
	_ = control.SetReadDeadline(time.Time{}) // the server's ReadTimeout would end the request

	var body, lastSent, event bytes.Buffer
	for {
		// Get the channel before rendering, so that data that arrives in between is not missed.
		var next <-chan struct{}
		if p.Next != nil {
			next = p.Next()
		}

		body.Reset()
		if err := render(&body); err != nil {
			p.Log.Error("Failed to render page", "path", r.URL.Path, "err", err)
			return
		}

		event.Reset()
		if bytes.Equal(body.Bytes(), lastSent.Bytes()) {
			writeEvent(&event, "unchanged", "") // Without events, the page marks its data as old.
		} else {
			writeEvent(&event, "view", body.String())
			body, lastSent = lastSent, body
		}

		// Ignore the error. If deadlines are not supported, a blocked write lasts until the
		// connection closes.
		_ = control.SetWriteDeadline(time.Now().Add(writeTimeout))
		if _, err := w.Write(event.Bytes()); err != nil {
			return // the viewer has disconnected
		}
		if err := control.Flush(); err != nil {
			return
		}
		if !waitForBoth(viewerCtx, p.ctx, time.After(p.Every), next) {
			return
		}
	}
}

// waitForBoth blocks until both channels have fired, and then returns true. It ignores a nil channel. It
// returns false as soon as either context ends.
func waitForBoth(viewer, server context.Context, pause <-chan time.Time, next <-chan struct{}) bool {
	for pause != nil || next != nil {
		select {
		case <-viewer.Done():
			return false
		case <-server.Done():
			return false
		case <-pause:
			pause = nil
		case <-next:
			next = nil
		}
	}

	return true
}

// writeEvent writes one server-sent event. In that format, CR, LF and CRLF all end a line, and each
// line of data needs its own "data:" field. All three must be handled, because a cgroup's name may
// contain any of them.
func writeEvent(out *bytes.Buffer, name, data string) {
	const next = "\ndata: "
	lines := strings.NewReplacer("\r\n", next, "\r", next, "\n", next)
	fmt.Fprintf(out, "event: %s\ndata: %s\n\n", name, lines.Replace(data))
}
