package servers

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"hash/crc32"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/encoding/protowire"
)

const requestTimeout = time.Minute

// sender sends one request, and reads the whole response.
type sender func(ctx context.Context, request string) error

func connectHTTP(address string) (sender, error) {
	return httpSender("http://"+address, &http.Transport{MaxIdleConnsPerHost: 64}), nil
}

// connectTLS makes a full handshake for each request.
func connectTLS(address string) (sender, error) {
	selfSigned := &tls.Config{InsecureSkipVerify: true, CurvePreferences: []tls.CurveID{tls.X25519}}
	return httpSender("https://"+address, &http.Transport{DisableKeepAlives: true, TLSClientConfig: selfSigned}), nil
}

func httpSender(server string, transport *http.Transport) sender {
	return func(ctx context.Context, path string) error {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, server+path, http.NoBody)
		if err != nil {
			return err
		}
		req.Header.Set("Accept-Encoding", "gzip")
		req.Header.Set("Cookie", "sessionid=benchmark")

		resp, err := transport.RoundTrip(req)
		if err != nil {
			return err
		}
		defer resp.Body.Close()

		if resp.StatusCode != http.StatusOK {
			return fmt.Errorf("%s: %s", path, resp.Status)
		}
		_, err = io.Copy(io.Discard, resp.Body)
		return err
	}
}

// connectEtcd returns a sender for the requests "Put KEY VALUE" and "Range FROM TO".
func connectEtcd(address string) (sender, error) {
	conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy())
	if err != nil {
		return nil, err
	}

	return func(ctx context.Context, request string) error {
		words := strings.Fields(request)
		var message []byte
		for i, field := range words[1:] {
			message = protowire.AppendTag(message, protowire.Number(i+1), protowire.BytesType)
			message = protowire.AppendString(message, field)
		}
		return conn.Invoke(ctx, "/etcdserverpb.KV/"+words[0], message, nil, grpc.ForceCodec(rawCodec{}))
	}, nil
}

// rawCodec sends encoded messages and discards responses, so that the client needs little CPU time.
type rawCodec struct{}

func (rawCodec) Marshal(message any) ([]byte, error) { return message.([]byte), nil }
func (rawCodec) Unmarshal([]byte, any) error         { return nil }
func (rawCodec) Name() string                        { return "proto" }

// call is a scheduled request and its latency.
type call struct {
	request string
	due     time.Duration // since the start of the load
	took    time.Duration
}

// schedule returns requests, or bursts of requests, with Poisson arrival times. A shorter schedule for the same program and
// rate is a prefix of a longer schedule.
func (a app) schedule(perSecond float64, length time.Duration) []call {
	random := rand.New(rand.NewPCG(*seed, uint64(crc32.ChecksumIEEE([]byte(a.name)))))
	burst := max(a.burst, 1)

	var calls []call
	var due time.Duration
	for {
		for _, i := range random.Perm(len(a.requests)) {
			if beginsBurst := burst == 1 || random.IntN(burst) == 0; beginsBurst {
				swing := a.swing * math.Sin(2*math.Pi*due.Seconds()/swingLength.Seconds())
				due += time.Duration(random.ExpFloat64() * float64(burst) / (perSecond * (1 + swing)) * float64(time.Second))
			}
			if due > length {
				return calls
			}
			calls = append(calls, call{request: a.requests[i], due: due})
		}
	}
}

// play sends each request when it is due, without waiting for earlier responses, and sets its
// latency. It returns the first error.
func (send sender) play(ctx context.Context, calls []call) error {
	start := time.Now()
	errs := make([]error, len(calls))

	var pending sync.WaitGroup
	for i := range calls {
		sleep(ctx, calls[i].due-time.Since(start))
		if ctx.Err() != nil { // Otherwise, an interrupt would send all remaining requests at once.
			errs[i] = ctx.Err()
			break
		}

		pending.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, requestTimeout)
			defer cancel()

			sent := time.Now()
			errs[i] = send(ctx, calls[i].request)
			calls[i].took = time.Since(sent)
		})
	}
	pending.Wait()

	return cmp.Or(errs...)
}

// inOrder sends the requests one after the other.
func (send sender) inOrder(ctx context.Context, requests []string) error {
	for _, request := range requests {
		if err := send(ctx, request); err != nil {
			return err
		}
	}
	return nil
}

// latencyOf summarizes the calls that were due within the given time.
func latencyOf(calls []call, within time.Duration) latency {
	var seconds []float64
	for _, c := range calls {
		if c.due <= within {
			seconds = append(seconds, c.took.Seconds())
		}
	}
	if len(seconds) == 0 {
		return latency{}
	}

	slices.Sort(seconds)
	slowest := seconds[len(seconds)*99/100:]
	return latency{Requests: len(seconds), P99: slowest[0], Slowest: mean(slowest)}
}

func sleep(ctx context.Context, length time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(length):
	}
}
