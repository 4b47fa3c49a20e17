package input

import (
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestResponses(t *testing.T) {
	const limit = 1 << 20
	for name, c := range map[string]struct {
		size                  int
		announced, compressed bool
		query                 string
		want                  error
	}{
		"at the limit": {size: limit, announced: true},
		"announced":    {size: limit + 1, announced: true, want: ErrTooLarge},
		"chunked":      {size: limit + 1, want: ErrTooLarge},
		"compressed":   {size: limit + 1, compressed: true, want: ErrTooLarge},
		"watch":        {size: limit + 1, query: "?watch=true"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			body := io.Writer(w)
			if c.announced {
				w.Header().Set("Content-Length", fmt.Sprint(c.size))
			}
			if c.compressed {
				w.Header().Set("Content-Encoding", "gzip")
				zipped := gzip.NewWriter(w)
				defer zipped.Close()
				body = zipped
			}
			_, _ = body.Write(make([]byte, c.size))
		}))
		t.Cleanup(server.Close)

		limited := http.Client{Transport: transport{next: server.Client().Transport, limit: limit, exemptsWatches: true}}
		response, err := limited.Get(server.URL + c.query)
		if err == nil {
			_, err = io.Copy(io.Discard, response.Body)
			require.NoError(t, response.Body.Close())
		}
		assert.ErrorIs(t, err, c.want, name)
	}
}

func TestFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "allow.yaml")
	require.NoError(t, os.WriteFile(path, make([]byte, MaxFileBytes), 0o600))
	content, err := ReadFile(path)
	require.NoError(t, err)
	assert.Len(t, content, MaxFileBytes)
	assert.NoError(t, CheckFile(path))

	require.NoError(t, os.Truncate(path, MaxFileBytes+1))
	_, err = ReadFile(path)
	assert.EqualError(t, err, path+" is too large; the limit is 16 MiB")
	assert.ErrorIs(t, CheckFile(path), ErrTooLarge)
}
