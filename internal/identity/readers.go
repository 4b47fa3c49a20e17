package identity

import (
	"cmp"
	"context"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
)

// Readers restricts pages about pods to users who have permission to get those pods.
type Readers struct {
	Reviewer *Reviewer // nil outside of a cluster, in which case every request is rejected
	Logger   *slog.Logger
}

// Local reports whether a request comes from the machine itself or from within the pod, as with
// kubectl port-forward. Requests through a service mesh proxy in the pod don't count as local. They
// are recognized by their different loopback address or by the headers that the proxy adds.
func Local(r *http.Request) bool {
	for name := range r.Header {
		if name == "Forwarded" || name == "Via" || strings.HasPrefix(name, "X-Forwarded-") || strings.HasPrefix(name, "X-Envoy-") {
			return false
		}
	}
	from, err := netip.ParseAddrPort(r.RemoteAddr)
	address := from.Addr().Unmap()
	return err == nil && (address == netip.IPv6Loopback() || address == netip.AddrFrom4([4]byte{127, 0, 0, 1}))
}

// Reader is the user who requests a page. The zero value may read everything.
type Reader struct {
	reviewer *Reviewer
	user     *User
}

func permissionToGetPods(namespace string) Right {
	return Right{Verb: "get", Resource: "pods", Namespace: namespace}
}

// Sees reports whether the reader may get the pods of a namespace, or of all namespaces ("").
func (a Reader) Sees(ctx context.Context, namespace string) (bool, error) {
	if a.user == nil { // The reader is unrestricted, as for a local request.
		return true, nil
	}
	return a.reviewer.May(ctx, a.user, permissionToGetPods(namespace))
}

// Identify returns the user who requests a page. If the user can't be authenticated, Identify
// writes an error response and returns nil.
func (a Readers) Identify(w http.ResponseWriter, r *http.Request) *Reader {
	unauthorizedMessage := "this page requires the operator's bearer token"
	if a.Reviewer != nil {
		if Local(r) {
			return &Reader{} // A Reader without a user may read everything.
		}

		token := Token(r.Header.Get("Authorization"))
		user, err := a.Reviewer.Identify(r.Context(), token)
		if err != nil {
			a.respondUnavailable(w, r, err)
			return nil
		}
		if user != nil {
			return &Reader{a.Reviewer, user}
		}

		unauthorizedMessage = cmp.Or(DescribeExpiry(token), "this page needs the bearer token of a user who may get pods; alternatively, use kubectl port-forward")
	}

	w.Header().Set("WWW-Authenticate", "Bearer")
	http.Error(w, unauthorizedMessage, http.StatusUnauthorized)
	return nil
}

func (a Readers) respondUnavailable(w http.ResponseWriter, r *http.Request, err error) {
	a.Logger.WarnContext(r.Context(), "Failed to authorize page request", "err", err)
	w.Header().Set("Retry-After", "5")
	http.Error(w, ErrUnavailable.Error()+"; try again", http.StatusServiceUnavailable)
}

// Allow reports whether the request may read data about the pods of a namespace. An empty namespace
// means all namespaces. If Allow returns false, it has already written an error response.
func (a Readers) Allow(w http.ResponseWriter, r *http.Request, namespace string) bool {
	return a.requirePermission(w, r, permissionToGetPods(namespace))
}

// AllowMetrics is like Allow, for scrapes that require a token. It checks a permission on a
// subresource that does not exist, so granting that permission gives no access to any object.
func (a Readers) AllowMetrics(w http.ResponseWriter, r *http.Request) bool {
	return a.requirePermission(w, r, Right{Verb: "get", Group: "kernel-gossip.dev", Resource: "kernelwhispers", Subresource: "metrics"})
}

// requirePermission reports whether the request's user has a permission. If not, it writes an error
// response.
func (a Readers) requirePermission(w http.ResponseWriter, r *http.Request, right Right) bool {
	reader := a.Identify(w, r)
	if reader == nil {
		return false
	}
	if reader.user == nil {
		return true // the request is local
	}

	allowed, err := a.Reviewer.May(r.Context(), reader.user, right)
	if err != nil {
		a.respondUnavailable(w, r, err)
		return false
	}
	if !allowed {
		http.Error(w, reader.user.Name+" may not "+right.String(), http.StatusForbidden)
	}
	return allowed
}
