// Package httpconfig builds HTTP clients from files in the format of Prometheus's http_config.
package httpconfig

import (
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"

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
			settings, err = config.LoadHTTPConfig(string(content))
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

	settings.FollowRedirects = false

	client, err := config.NewClientFromConfig(*settings, name)
	if err != nil {
		return nil, fmt.Errorf("using the http_config %s: %w", file, err)
	}

	return client, nil
}
