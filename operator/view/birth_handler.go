package view

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"html/template"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/semaphore"
	"k8s.io/apimachinery/pkg/util/validation"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/identity"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
)

// BirthsPath is the handler's path.
const BirthsPath = "/birth/"

const (
	// listed is the maximum number of PodBirthCertificates in the list. The newest are shown.
	listed = 500
	// drawnAtOnce is the maximum number of pictures that are drawn concurrently. Each picture takes
	// one read from the store.
	drawnAtOnce = 8
	timeout     = 10 * time.Second
	// policy is the Content-Security-Policy, which allows only inline styles and the empty icon.
	policy = "default-src 'none'; img-src data:; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; sandbox"
)

// BirthSource provides the PodBirthCertificates.
type BirthSource interface {
	// Birth returns a pod's PodBirthCertificate, or nil if the pod has none.
	Birth(ctx context.Context, namespace, pod string) (*v1alpha1.PodBirthCertificate, error)
	// Births lists a limited number of PodBirthCertificates, in any order.
	Births(ctx context.Context) ([]store.BirthEntry, error)
}

//go:embed births.html
var birthPages string

// Authenticate returns a function that reports whether a request's user may see a namespace, or all
// namespaces (""). If the user is not authenticated, it writes an error response and returns nil.
type Authenticate = func(http.ResponseWriter, *http.Request) func(ctx context.Context, namespace string) (bool, error)

// BirthsHandler serves two pages. /birth/ lists the PodBirthCertificates that the user may see, and
// /birth/<namespace>/<pod> shows one pod start. A client that does not ask for HTML gets only the picture.
func BirthsHandler(source BirthSource, visible Authenticate, log *slog.Logger) http.Handler {
	h := &handler{
		source: source, visible: visible, log: log, places: semaphore.NewWeighted(drawnAtOnce),
		pages: template.Must(template.New("").Funcs(template.FuncMap{"text": printable.Text}).Parse(birthPages)),
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+BirthsPath+"{$}", h.list)
	mux.HandleFunc("GET "+BirthsPath+"{namespace}/{pod}", h.picture)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Content-Security-Policy", policy)
		header.Set("X-Content-Type-Options", "nosniff")
		header.Set("Referrer-Policy", "no-referrer")
		header.Set("Cache-Control", "no-store")
		if !h.places.TryAcquire(1) {
			header.Set("Retry-After", "1")
			http.Error(w, "the operator is busy; try again", http.StatusServiceUnavailable)
			return
		}
		defer h.places.Release(1)
		ctx, cancel := context.WithTimeout(r.Context(), timeout)
		defer cancel()
		mux.ServeHTTP(w, r.WithContext(ctx))
	})
}

type handler struct {
	source  BirthSource
	visible Authenticate
	log     *slog.Logger
	places  *semaphore.Weighted
	pages   *template.Template
}

type birthPage struct {
	Name            string
	Summary, Stages []string
	Picture         template.HTML
}

type birthList struct {
	Total int
	Shown []store.BirthEntry
}

func (h *handler) picture(w http.ResponseWriter, r *http.Request) {
	namespace, pod := r.PathValue("namespace"), r.PathValue("pod")
	// A name that is invalid in Kubernetes can't belong to any pod or stored file.
	if len(validation.IsDNS1123Label(namespace)) > 0 || len(validation.IsDNS1123Subdomain(pod)) > 0 {
		http.Error(w, "want "+BirthsPath+"<namespace>/<pod>, with valid Kubernetes names", http.StatusNotFound)
		return
	}
	b, err := h.source.Birth(r.Context(), namespace, pod)
	wantsHTML := strings.Contains(r.Header.Get("Accept"), "text/html")
	switch {
	case err != nil:
		h.fail(w, r, err)
	case b == nil && wantsHTML:
		h.render(w, r, http.StatusNotFound, "missing", namespace+"/"+pod)
	case b == nil:
		http.Error(w, fmt.Sprintf("no birth certificate of pod %s/%s: the pod started before the exporter, or its certificate was deleted. "+
			"%s lists all certificates",
			namespace, pod, BirthsPath), http.StatusNotFound)
	case wantsHTML:
		h.render(w, r, http.StatusOK, "birth", birthPage{
			Name:    namespace + "/" + b.Spec.PodName,
			Summary: summarizeBirth(&b.Spec),
			Stages:  listStages(&b.Spec),
			Picture: template.HTML(BirthSVG(b)), //nolint:gosec // The canvas escapes all text.
		})
	default:
		w.Header().Set("Content-Type", "image/svg+xml")
		_, _ = w.Write(BirthSVG(b)) // the client may have disconnected
	}
}

func (h *handler) list(w http.ResponseWriter, r *http.Request) {
	visible := h.visible(w, r)
	if visible == nil {
		return
	}
	all, err := h.source.Births(r.Context())
	seen := &identity.View{Visible: visible, Now: time.Now}
	all = slices.DeleteFunc(all, func(e store.BirthEntry) bool {
		if err != nil {
			return true
		}
		var may bool
		may, _, err = seen.Sees(r.Context(), e.Namespace)
		return !may
	})
	if err != nil {
		h.fail(w, r, err)
		return
	}
	slices.SortFunc(all, func(a, b store.BirthEntry) int {
		return cmp.Or(b.Created.Compare(a.Created), strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.Pod, b.Pod))
	})
	h.render(w, r, http.StatusOK, "list", birthList{len(all), all[:min(len(all), listed)]})
}

func (h *handler) render(w http.ResponseWriter, r *http.Request, status int, name string, data any) {
	var page bytes.Buffer
	if err := h.pages.ExecuteTemplate(&page, name, data); err != nil {
		h.fail(w, r, err)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_, _ = page.WriteTo(w)
}

func (h *handler) fail(w http.ResponseWriter, r *http.Request, err error) {
	h.log.WarnContext(r.Context(), "Failed to show a PodBirthCertificate", "path", r.URL.Path, "err", err)
	http.Error(w, "the store could not be read; try again, or see the operator's log", http.StatusServiceUnavailable)
}
