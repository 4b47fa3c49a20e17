package input

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
)

const (
	// MaxFileBytes limits configuration files, tokens and certificates. A ConfigMap holds at most 1 MiB.
	MaxFileBytes = 16 << 20
	// maxAPIBytes limits a response of the API server. It allows 26 kB for each of 20,000 objects.
	maxAPIBytes = 512 << 20
)

// ErrTooLarge reports that a file or a response exceeds its limit.
var ErrTooLarge = errors.New("too large")

func tooLarge(what string, limit int64) error {
	return fmt.Errorf("%s is %w; the limit is %d MiB", what, ErrTooLarge, limit>>20)
}

// BoundedReader returns a response's body that fails after limit bytes.
func BoundedReader(body io.ReadCloser, limit int64) io.ReadCloser {
	return reader{http.MaxBytesReader(nil, body, limit), "the response"}
}

// reader replaces the error of http.MaxBytesReader, which speaks of a request.
type reader struct {
	io.ReadCloser
	what string
}

func (r reader) Read(p []byte) (int, error) {
	n, err := r.ReadCloser.Read(p)
	if exceeded, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return n, tooLarge(r.what, exceeded.Limit)
	}
	return n, err
}

// ReadFile is like os.ReadFile, but reads at most MaxFileBytes, even from a pipe or a device.
func ReadFile(path string) ([]byte, error) { return ReadFileUpTo(path, MaxFileBytes) }

// ReadFileUpTo is like ReadFile, with another limit.
func ReadFileUpTo(path string, limit int64) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	return io.ReadAll(reader{http.MaxBytesReader(nil, file, limit), path})
}

// CheckFile checks the size of a file that a library will read. It leaves all other errors to that library.
func CheckFile(path string) error {
	if info, err := os.Stat(path); err == nil && info.Size() > MaxFileBytes {
		return tooLarge(path, MaxFileBytes)
	}
	return nil
}

// BoundedTransport limits each response, after its decompression.
func BoundedTransport(next http.RoundTripper, limit int64) http.RoundTripper {
	return transport{next: next, limit: limit}
}

// BoundAPIServer limits the responses of the API server. It exempts watches, whose single events client-go limits.
func BoundAPIServer(next http.RoundTripper) http.RoundTripper {
	return transport{next: next, limit: maxAPIBytes, exemptsWatches: true}
}

type transport struct {
	next           http.RoundTripper
	limit          int64
	exemptsWatches bool
}

func (t transport) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(request)
	isExempt := t.exemptsWatches && request.URL.Query().Get("watch") == "true"
	if err != nil || isExempt {
		return response, err
	}

	if response.ContentLength > t.limit {
		_ = response.Body.Close()
		return nil, tooLarge("the response", t.limit)
	}

	response.Body = BoundedReader(response.Body, t.limit)
	return response, nil
}

// WrappedRoundTripper lets client-go cancel requests and close idle connections.
func (t transport) WrappedRoundTripper() http.RoundTripper { return t.next }
