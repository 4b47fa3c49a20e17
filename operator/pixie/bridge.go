package pixie

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/input"
)

// This file sends the output of `px run -o json` to the operator's webhook.
//
// Each line is one row of a table that the script displays. The key "_tableName_" holds the table's
// name (pixie_cli/pkg/components/table_renderer.go), which becomes the event's type. The column
// time_ is the time, the column pod is "namespace/pod", and the other columns are the event's
// fields. If a string looks like a number, such as the container name "1", px prints it as a number
// (pixie_cli/pkg/vizier/stream_adapter.go).

const (
	// MaxLine is the maximum length of a row.
	MaxLine = 1 << 20
	// Batch is the number of rows per request.
	Batch = 100
)

// BridgeConfig of a bridge.
type BridgeConfig struct {
	// URL is the operator's base URL.
	URL string
	// Token is an optional bearer token.
	Token string
	// StateFile is an optional file that records which rows were accepted. The bridge then skips
	// rows that are repeated after a restart or by overlapping time windows.
	StateFile string
	// Patience is how long a batch is retried. 0 means forever.
	Patience time.Duration
	Client   *http.Client
	Logger   *slog.Logger
	// Wait sleeps between retries. By default, it sleeps for the duration d or until ctx ends.
	Wait func(ctx context.Context, d time.Duration) error
}

// BridgeResult counts the rows of a run by outcome.
type BridgeResult struct {
	Sent, Skipped, Invalid, Refused int
}

// Bridge reads rows and sends them.
type Bridge struct {
	config BridgeConfig
	target string
	state  state
}

// state holds the sorted timestamps of the latest accepted rows. Each map key consists of the
// table, the pod, the container and the column names.
type state map[string][]time.Time

// rememberedBatches is the number of timestamps that are kept per key. Consecutive time windows have far
// fewer rows in common.
const rememberedBatches = 64

// maxStateBytes limits the state file. The timestamps of one key take about 2 kB.
const maxStateBytes = 256 << 20

// timesOf omits the times in the future if a row is from the present, because a clock was then set back.
func (s state) timesOf(r bridgeRow) []time.Time {
	times := s[r.key]
	horizon := time.Now().Add(event.MaxSkew)
	if r.time.After(horizon) {
		return times
	}

	future, _ := slices.BinarySearchFunc(times, horizon, time.Time.Compare)
	return times[:future]
}

func (s state) has(r bridgeRow) bool {
	times := s.timesOf(r)
	_, found := slices.BinarySearchFunc(times, r.time, time.Time.Compare)
	return found || len(times) == rememberedBatches && r.time.Before(times[0])
}

func (s state) add(r bridgeRow) {
	times := s.timesOf(r)
	at, found := slices.BinarySearchFunc(times, r.time, time.Time.Compare)
	if found {
		return
	}
	times = slices.Insert(times, at, r.time)
	s[r.key] = times[max(0, len(times)-rememberedBatches):]
}

// NewBridge checks the configuration and reads the state file. A missing file counts as empty.
func NewBridge(c BridgeConfig) (*Bridge, error) {
	u, err := url.Parse(c.URL)
	if err != nil {
		return nil, fmt.Errorf("the operator's URL: %w", err)
	}
	if u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return nil, fmt.Errorf("the operator's URL %q: want http://host:port or https://host:port", u.Redacted())
	}
	c.Client = cmp.Or(c.Client, &http.Client{Timeout: 30 * time.Second})
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.Wait == nil {
		c.Wait = sleep
	}
	b := &Bridge{config: c, target: u.JoinPath("webhook", "pixie").String(), state: state{}}
	content, err := input.ReadFileUpTo(c.StateFile, maxStateBytes)
	if errors.Is(err, os.ErrNotExist) { // An empty StateFile also ends up here.
		return b, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading the state: %w", err)
	}
	if err := json.Unmarshal(content, &b.state); err != nil {
		return nil, fmt.Errorf("reading the state %s: %w: delete it to send everything again", c.StateFile, err)
	}
	return b, nil
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// bridgeRow is one event to be sent.
type bridgeRow struct {
	line  int
	key   string
	time  time.Time
	event map[string]any
}

// Run sends rows until r ends. Unreadable rows are counted and logged. It returns an error if
// the operator is unreachable for longer than Patience.
func (b *Bridge) Run(ctx context.Context, r io.Reader) (BridgeResult, error) {
	var result BridgeResult
	lines := bufio.NewReader(input.UTF8Reader(r))
	var batch []bridgeRow
	flush := func() error {
		err := b.send(ctx, batch, &result)
		batch = batch[:0]
		return err
	}
	var readErr error
	for n := 1; readErr == nil; n++ {
		var line []byte
		line, readErr = nextLine(lines)
		rows, err := readRows(line)
		if err != nil {
			result.Invalid++
			b.config.Logger.Warn("Failed to read a row", "line", n, "err", err)
		}
		for _, next := range rows {
			next.line = n
			if b.state.has(next) {
				result.Skipped++
				continue
			}
			if batch = append(batch, next); len(batch) == Batch {
				if err := flush(); err != nil {
					return result, err
				}
			}
		}
	}
	if err := flush(); err != nil {
		return result, err
	}
	if !errors.Is(readErr, io.EOF) {
		return result, fmt.Errorf("reading rows: %w", readErr)
	}
	return result, nil
}

// nextLine returns at most MaxLine+1 bytes of a line and skips the rest. With the last line, it
// also returns io.EOF.
func nextLine(r *bufio.Reader) ([]byte, error) {
	var line []byte
	for {
		part, err := r.ReadSlice('\n')
		line = append(line, part[:min(len(part), MaxLine+1-len(line))]...)
		if !errors.Is(err, bufio.ErrBufferFull) {
			return line, err
		}
	}
}

// readRows returns the rows of a line. A line usually has one row. It has several rows if files
// without a final newline were concatenated. On an error, readRows also returns the rows read so
// far.
func readRows(line []byte) ([]bridgeRow, error) {
	if len(line) > MaxLine {
		return nil, fmt.Errorf("the line is longer than %d bytes", MaxLine)
	}
	var rows []bridgeRow
	decoder := json.NewDecoder(bytes.NewReader(line))
	decoder.UseNumber()
	for {
		var columns map[string]any
		if err := decoder.Decode(&columns); errors.Is(err, io.EOF) {
			return rows, nil
		} else if err != nil {
			return rows, fmt.Errorf("want JSON objects: %w", err)
		}
		next, err := read(columns)
		if err != nil {
			return rows, err
		}
		rows = append(rows, next)
	}
}

// read converts the columns of a row to an event.
func read(columns map[string]any) (bridgeRow, error) {
	if columns == nil {
		return bridgeRow{}, &event.InvalidError{Problem: "want a JSON object, got null"}
	}
	field := func(name string) string {
		switch v := columns[name].(type) {
		case string:
			return v
		case json.Number:
			return v.String()
		}
		return ""
	}
	kind, pod, container := field("_tableName_"), field("pod"), field("container")
	if kind == "" {
		return bridgeRow{}, &event.InvalidError{Field: "_tableName_", Problem: "is required; use px run -o json"}
	}
	at, err := time.Parse(time.RFC3339, field("time_"))
	if err != nil {
		return bridgeRow{}, &event.InvalidError{Field: "time_", Problem: "want a time as px prints it, e.g. 2026-03-01T12:00:00.123Z"}
	}
	namespace, name, slashed := strings.Cut(pod, "/")
	if !slashed {
		return bridgeRow{}, &event.InvalidError{Field: "pod", Problem: fmt.Sprintf("want namespace/pod, got %.80q", pod)}
	}
	fields := map[string]any{
		"type": kind, "namespace": namespace, "pod_name": name, "timestamp": at.UTC().Format(time.RFC3339Nano), "once": true,
	}
	if container != "" {
		fields["container_name"] = container
	}
	if node := field("node"); node != "" {
		fields["node_name"] = node
	}
	// Each remaining column becomes a field of the event if its value is a number.
	maps.DeleteFunc(columns, func(column string, v any) bool {
		_, isNumber := v.(json.Number)
		return !isNumber || slices.Contains([]string{"_tableName_", "time_", "pod", "container", "node"}, column)
	})
	names := slices.Sorted(maps.Keys(columns))
	if kind == event.TypeSecurityEvent && len(names) > 0 { // The first numeric column is named after the event and holds the event's count.
		call, count := names[0], columns[names[0]]
		delete(columns, call)
		columns["count"] = count
		names = append(slices.Sorted(maps.Keys(columns)), call)
		columns["event"] = call
	}
	maps.Copy(fields, columns)
	// The key includes the column names, because several scripts may send rows about the same
	// container.
	return bridgeRow{key: strings.Join([]string{kind, pod, container, strings.Join(names, ",")}, " "), time: at, event: fields}, nil
}

// send sends a batch and records it in the state. If the operator rejects a batch because of one
// row, the rows are sent one by one.
func (b *Bridge) send(ctx context.Context, batch []bridgeRow, result *BridgeResult) error {
	if len(batch) == 0 {
		return nil
	}
	err := b.post(ctx, batch)
	_, refused := errors.AsType[*refusedError](err)
	switch {
	case refused && len(batch) > 1:
		for i := range batch {
			if err := b.send(ctx, batch[i:i+1], result); err != nil {
				return err
			}
		}
		return nil
	case refused:
		result.Refused++
		b.config.Logger.Warn("The operator rejected a row; not retrying", "line", batch[0].line, "err", err)
	case err != nil:
		return err
	default:
		result.Sent += len(batch)
	}
	for _, r := range batch {
		b.state.add(r)
	}
	return b.save()
}

// refusedError reports that the operator rejects a batch permanently because of its rows.
type refusedError struct{ error }

// post sends a batch, and retries after errors that may be temporary.
func (b *Bridge) post(ctx context.Context, batch []bridgeRow) error {
	events := make([]map[string]any, len(batch))
	for i, r := range batch {
		events[i] = r.event
	}
	body, err := json.Marshal(events)
	if err != nil {
		return fmt.Errorf("encoding rows: %w", err)
	}
	began := time.Now()
	for wait := 500 * time.Millisecond; ; wait = min(2*wait, 30*time.Second) {
		again, after, err := b.try(ctx, body)
		if !again {
			return err
		}
		if ctx.Err() != nil {
			return fmt.Errorf("sending to %s: %w", b.target, ctx.Err())
		}
		pause := max(after, wait/2+rand.N(wait))
		if b.config.Patience > 0 && time.Since(began)+pause > b.config.Patience {
			return fmt.Errorf("gave up after %s: %w", b.config.Patience, err)
		}
		b.config.Logger.Info("Retrying", "in", pause.Round(time.Millisecond), "err", err)
		if err := b.config.Wait(ctx, pause); err != nil {
			return fmt.Errorf("waiting for %s: %w", b.target, err)
		}
	}
}

// try sends a batch once. If the result again is true, a retry may succeed. The result after is how
// long to wait before that retry.
func (b *Bridge) try(ctx context.Context, body []byte) (again bool, after time.Duration, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, b.target, bytes.NewReader(body))
	if err != nil {
		return false, 0, fmt.Errorf("creating the request: %w", err)
	}
	req.Header.Set("Content-Type", "application/json")
	if b.config.Token != "" {
		req.Header.Set("Authorization", "Bearer "+b.config.Token)
	}
	resp, err := b.config.Client.Do(req)
	if err != nil {
		return true, 0, fmt.Errorf("sending rows: %w", err)
	}
	defer resp.Body.Close()
	var answer struct{ Message string }
	content, err := io.ReadAll(io.LimitReader(resp.Body, 64<<10))
	if err != nil {
		return true, 0, fmt.Errorf("reading the response: %w", err)
	}
	if json.Unmarshal(content, &answer) != nil {
		answer.Message = fmt.Sprintf("%.200q", content)
	}
	switch code := resp.StatusCode; {
	case code/100 == 2:
		return false, 0, nil
	case code == http.StatusBadRequest, code == http.StatusRequestEntityTooLarge, code == http.StatusUnprocessableEntity, code == http.StatusTooManyRequests:
		return false, 0, &refusedError{fmt.Errorf("%s: %s", resp.Status, answer.Message)}
	default:
		if seconds, err := strconv.Atoi(resp.Header.Get("Retry-After")); err == nil {
			after = min(time.Duration(seconds)*time.Second, time.Minute)
		}
		// Any other 4xx status means that the token or the URL is wrong, so a retry would not help.
		again = code/100 != 4 || code == http.StatusRequestTimeout
		return again, after, fmt.Errorf("%s responded with %s: %s", b.target, resp.Status, answer.Message)
	}
}

// save replaces the state file atomically and syncs it.
func (b *Bridge) save() error {
	path := b.config.StateFile
	if path == "" {
		return nil
	}
	content, err := json.Marshal(b.state)
	if err != nil {
		return fmt.Errorf("encoding the state: %w", err)
	}
	f, err := os.CreateTemp(filepath.Dir(path), "."+filepath.Base(path)+"-")
	if err != nil {
		return fmt.Errorf("writing the state: %w", err)
	}
	defer os.Remove(f.Name()) // After a successful rename, there is nothing to remove.
	_, err = f.Write(content)
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		return fmt.Errorf("writing the state: %w", err)
	}
	return nil
}
