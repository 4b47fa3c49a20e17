// Package httpconfig builds HTTP clients from files in the format of Prometheus's http_config.
// Unlike Prometheus's own loader, it also reads tokens, passwords, headers and certificates from
// files that were saved on Windows.
package httpconfig

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/prometheus/common/config"

	"github.com/kernel-gossip/kernel-gossip/internal/input"
)

// cloudAuthentication matches the errors about settings that Prometheus accepts only in remote_write.
var cloudAuthentication = regexp.MustCompile(`field (sigv4|azuread|google_iam) not found`)

// NewClient returns a client with the settings from the given file. If the file name is empty, the
// client uses the defaults. The second argument identifies the server in traces. The client does
// not follow redirects, because a redirect could send the credentials to another host.
func NewClient(file, name string) (*http.Client, error) { return newClient(file, name, false) }

// NewProxiedClient is like NewClient. Unless the file sets a proxy, the client honors HTTPS_PROXY,
// HTTP_PROXY and NO_PROXY, as kubectl does.
func NewProxiedClient(file, name string) (*http.Client, error) { return newClient(file, name, true) }

func newClient(file, name string, useEnvironmentProxy bool) (*http.Client, error) {
	settings := &config.HTTPClientConfig{EnableHTTP2: true}
	if file != "" {
		content, err := input.ReadFile(file)
		if err == nil {
			settings, err = config.LoadHTTPConfig(string(input.UTF8(content)))
		}
		if err != nil && cloudAuthentication.MatchString(err.Error()) {
			return nil, fmt.Errorf("the http_config %s uses sigv4, azuread or google_iam, which are not supported; use a token or a signing proxy, as docs/stores.md describes", file)
		}
		if err != nil {
			return nil, fmt.Errorf("reading the http_config %s: %w", file, err)
		}

		settings.SetDirectory(filepath.Dir(file))
	}

	if useEnvironmentProxy && settings.ProxyURL.URL == nil {
		settings.ProxyFromEnvironment = true
	}

	client, err := FromSettings(settings, name)
	if err != nil {
		return nil, fmt.Errorf("using the http_config %s: %w", file, err)
	}

	return client, nil
}

// FromSettings is like NewClient, but takes settings that are already parsed. It modifies those
// settings.
func FromSettings(settings *config.HTTPClientConfig, name string, options ...config.HTTPClientOption) (*http.Client, error) {
	settings.FollowRedirects = false
	referToFiles(settings)
	headers := takeHeaderFiles(settings)
	client, err := config.NewClientFromConfig(*settings, name, append(options, config.WithSecretManager(files{}))...)
	if err == nil && len(headers) > 0 {
		client.Transport = headerFiles{headers, client.Transport}
	}
	return client, err
}

// referToFiles turns the file names in settings into secret references, so that the library reads
// the files through files.Fetch.
func referToFiles(settings *config.HTTPClientConfig) {
	refer := func(file, ref *string) {
		if *file != "" {
			*ref = *file
			*file = ""
		}
	}

	referTLS := func(c *config.TLSConfig) {
		refer(&c.CAFile, &c.CARef)
		refer(&c.CertFile, &c.CertRef)
		refer(&c.KeyFile, &c.KeyRef)
	}

	referTLS(&settings.TLSConfig)
	if a := settings.Authorization; a != nil {
		refer(&a.CredentialsFile, &a.CredentialsRef)
	}
	if a := settings.BasicAuth; a != nil {
		refer(&a.UsernameFile, &a.UsernameRef)
		refer(&a.PasswordFile, &a.PasswordRef)
	}

	if a := settings.OAuth2; a != nil {
		refer(&a.ClientSecretFile, &a.ClientSecretRef)
		refer(&a.ClientCertificateKeyFile, &a.ClientCertificateKeyRef)
		referTLS(&a.TLSConfig)
	}
}

// files is a config.SecretManager whose references are paths. Files are read for each request, so they can be rotated.
type files struct{}

func (files) Fetch(_ context.Context, path string) (string, error) {
	content, err := input.ReadFile(path)
	if err != nil {
		return "", err
	}

	text := string(input.UTF8(content))
	if strings.ContainsRune(text, 0) {
		return "", fmt.Errorf("%s is not plain text; save it with the encoding UTF-8", path)
	}

	return strings.TrimSpace(text), nil
}

// takeHeaderFiles removes the paths of header files from the settings, and returns those paths by
// header name. Header files need separate handling, because the library does not support secret
// references for headers.
func takeHeaderFiles(settings *config.HTTPClientConfig) map[string][]string {
	if settings.HTTPHeaders == nil {
		return nil
	}

	paths := map[string][]string{}
	for name, header := range settings.HTTPHeaders.Headers {
		if len(header.Files) > 0 {
			paths[name] = header.Files
			header.Files = nil
			settings.HTTPHeaders.Headers[name] = header
		}
	}

	return paths
}

// headerFiles adds headers whose values are in files.
type headerFiles struct {
	paths map[string][]string
	next  http.RoundTripper
}

func (h headerFiles) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	for name, paths := range h.paths {
		for _, path := range paths {
			value, err := files{}.Fetch(r.Context(), path)
			if err != nil {
				return nil, fmt.Errorf("reading the header %s: %w", name, err)
			}
			r.Header.Add(name, value)
		}
	}

	return h.next.RoundTrip(r)
}
