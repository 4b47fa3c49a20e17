package identity

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
)

// Readers restricts pages and metrics to the users who have permission to read them.
type Readers struct {
	Reviewer *Reviewer // nil outside of a cluster, in which case every request is rejected
	// Logger gets a warning for each rejected request, so it must limit repeated warnings.
	Logger *slog.Logger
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

// Sees reports whether the reader may get the pods of a namespace, or of all namespaces ("").
func (a Reader) Sees(ctx context.Context, namespace string) (bool, error) {
	if a.user == nil { // The reader is unrestricted, as for a local request.
		return true, nil
	}
	return a.reviewer.May(ctx, a.user, ToReadPods(namespace).Right)
}

// Identify returns the user who requests a page. If the user can't be authenticated, Identify
// writes an error response and returns nil.
func (a Readers) Identify(w http.ResponseWriter, r *http.Request) *Reader {
	return a.identifyFor(w, r, ToReadPods(""))
}

func (a Readers) identifyFor(w http.ResponseWriter, r *http.Request, p Permission) *Reader {
	if a.Reviewer == nil {
		a.reject(w, r, http.StatusUnauthorized, NeedsSharedToken)
		return nil
	}
	if Local(r) {
		return &Reader{} // A Reader without a user may read everything.
	}

	token := Token(r.Header.Get("Authorization"))
	user, err := a.Reviewer.Identify(r.Context(), token)
	switch {
	case err != nil:
		a.respondUnavailable(w, r, err)
		return nil
	case user == nil:
		a.reject(w, r, http.StatusUnauthorized, DescribeRejection(token, p)+"; requests through kubectl port-forward need no token")
		return nil
	}

	return &Reader{a.Reviewer, user}
}

// Allow reports whether the request's user has a permission. If not, it has already written an error response.
func (a Readers) Allow(w http.ResponseWriter, r *http.Request, p Permission) bool {
	reader := a.identifyFor(w, r, p)
	if reader == nil {
		return false
	}
	if reader.user == nil {
		return true // the request is local
	}

	allowed, err := a.Reviewer.May(r.Context(), reader.user, p.Right)
	if err == nil && !allowed && p.alternative != nil {
		allowed, err = a.Reviewer.May(r.Context(), reader.user, *p.alternative)
	}
	if err != nil {
		a.respondUnavailable(w, r, err)
		return false
	}
	if !allowed {
		a.reject(w, r, http.StatusForbidden, DescribeDenial(reader.user, p))
	}

	return allowed
}

// reject also logs the reason, because Prometheus shows only the status of a failed scrape.
func (a Readers) reject(w http.ResponseWriter, r *http.Request, status int, reason string) {
	a.Logger.WarnContext(r.Context(), "Rejected a request", "route", r.Pattern, "remote", r.RemoteAddr, "status", status, "err", errors.New(reason))

	if status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", "Bearer")
	}
	http.Error(w, reason, status)
}

func (a Readers) respondUnavailable(w http.ResponseWriter, r *http.Request, err error) {
	a.Logger.WarnContext(r.Context(), "Failed to verify a token; check that this program may create tokenreviews and subjectaccessreviews", "err", err)
	w.Header().Set("Retry-After", "5")
	http.Error(w, ErrUnavailable.Error()+"; try again", http.StatusServiceUnavailable)
}
