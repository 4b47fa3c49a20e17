package source

import (
	"fmt"
	"regexp"
	"strings"
)

// This file finds the Services of Prometheus and compatible stores in a cluster, and queries
// them through the API server's proxy.

// Service locates the HTTP API of a store.
type Service struct {
	Namespace, Name string
	// Port is a number or a name.
	Port string
	// Path precedes /api/v1 in the store's URLs.
	Path string
	TLS  bool

	// podAndPort is set if all queries go to one of the Service's pods.
	podAndPort string
}

// No segment of the path begins with a dot, so that a request can't leave the Service's proxy.
var servicePattern = regexp.MustCompile(`^([a-z0-9-]+)/(https:)?([a-z0-9-]+):([a-z0-9-]+)((?:/\w[\w.:-]*)*)/?$`)

// ParseService reads the format NAMESPACE/[https:]NAME:PORT[/PATH].
func ParseService(text string) (Service, error) {
	parts := servicePattern.FindStringSubmatch(strings.TrimSpace(text))
	if parts == nil {
		return Service{}, fmt.Errorf("%.80q is not of the form NAMESPACE/NAME:PORT[/PATH], such as monitoring/prometheus-operated:9090", text)
	}
	return Service{Namespace: parts[1], TLS: parts[2] != "", Name: parts[3], Port: parts[4], Path: parts[5]}, nil
}

// String returns the format that ParseService reads.
func (s Service) String() string {
	return s.Namespace + "/" + s.scheme() + s.Name + ":" + s.Port + s.Path
}

// proxyTarget returns the resource and the name that the store has in the proxy's path.
func (s Service) proxyTarget() string {
	if s.podAndPort != "" {
		return "pods/" + s.scheme() + s.podAndPort
	}
	return "services/" + s.scheme() + s.Name + ":" + s.Port
}

func (s Service) scheme() string {
	if s.TLS {
		return "https:"
	}
	return ""
}
