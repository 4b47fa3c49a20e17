package httpconfig

import (
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

// get sends a request with the given settings, and returns the credentials that the server received.
func get(t *testing.T, settings string) (string, error) {
	t.Helper()
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Header.Get("Authorization"), r.Header.Get("X-Scope-OrgID"))
	}))
	t.Cleanup(server.Close)
	dir := t.TempDir()
	write := func(name, text string, saved encoding.Encoding) {
		content, err := saved.NewEncoder().String(strings.ReplaceAll(text+"\n", "\n", "\r\n"))
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	write("ca.crt", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})), unicode.UTF8)
	write("http.yml", settings+"\ntls_config: {ca_file: ca.crt}", unicode.UTF16(unicode.LittleEndian, unicode.UseBOM))
	write("secret", "made-up", unicode.UTF8)
	client, err := NewClient(filepath.Join(dir, "http.yml"), "test")
	require.NoError(t, err)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL, nil)
	require.NoError(t, err)
	response, err := client.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return string(body), err
}

func TestSecretsAreReadFromFiles(t *testing.T) {
	for settings, want := range map[string]string{
		"authorization: {credentials_file: secret}":                  "Bearer made-up",
		"bearer_token_file: secret":                                  "Bearer made-up",
		"basic_auth: {username_file: secret, password_file: secret}": "Basic bWFkZS11cDptYWRlLXVw",
		"http_headers: {X-Scope-OrgID: {files: [secret]}}":           "made-up",
	} {
		got, err := get(t, settings)
		require.NoError(t, err, settings)
		assert.Equal(t, want, got, settings)
	}
}

func TestSigningIsRejectedWithAnAlternative(t *testing.T) {
	file := filepath.Join(t.TempDir(), "http.yml")
	require.NoError(t, os.WriteFile(file, []byte("sigv4: {region: eu-west-1}"), 0o600))
	_, err := NewClient(file, "test")
	require.ErrorContains(t, err, "use a token or a signing proxy")
}
