package intake

import (
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"golang.org/x/time/rate"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// Refusal is an error response.
type Refusal struct {
	Status int
	Reason string // value of the metric's label "reason"
	Err    error
	Retry  time.Duration // value of the Retry-After header; 0 omits the header
	// Pending is nil except for a report. It then has the indexes of the events that are still to be stored.
	Pending []int
}

func (r *Refusal) Error() string { return r.Err.Error() }

// Refusals counts and logs rejected requests.
type Refusals struct {
	rejected   *prometheus.CounterVec
	log        *slog.Logger
	logLimiter *rate.Limiter
}

// NewRefusals returns a Refusals and registers its metric. After a burst of 100, it logs at most
// two warnings per second. All endpoints of a program share one Refusals.
func NewRefusals(log *slog.Logger, registerer prometheus.Registerer) *Refusals {
	return &Refusals{
		log:        log,
		logLimiter: rate.NewLimiter(2, 100),
		rejected: promauto.With(registerer).NewCounterVec(prometheus.CounterOpts{
			Name: "kernel_gossip_operator_intake_rejected_total",
			Help: "Rejected requests, by endpoint and reason.",
		}, []string{"door", "reason"}),
	}
}

// Note counts and logs a request that failed with err, and returns the response. The status is 400
// unless err is a *Refusal.
func (s *Refusals) Note(r *http.Request, endpoint string, err error) *Refusal {
	refusal := &Refusal{Status: http.StatusBadRequest, Reason: "invalid", Err: err}
	errors.As(err, &refusal) // replaces the default if err is a *Refusal
	s.rejected.WithLabelValues(endpoint, refusal.Reason).Inc()

	level := slog.LevelWarn
	isCheck := r.Method == http.MethodGet && refusal.Status == http.StatusMethodNotAllowed // This is how doctor tests its token.
	if isCheck || !s.logLimiter.Allow() {                                                  // The metric still counts every rejected request.
		level = slog.LevelDebug
	}

	s.log.Log(r.Context(), level, "Rejected a request", "endpoint", endpoint, "remote", r.RemoteAddr, "status", refusal.Status,
		"reason", refusal.Reason, "field", refusal.invalidField(), "err", refusal.Err)
	return refusal
}

// invalidField returns the name of the invalid field, or "" if the error is not about a field.
func (r *Refusal) invalidField() string {
	if invalid, ok := errors.AsType[*event.InvalidError](r.Err); ok {
		return invalid.Field
	}
	return ""
}

// Write writes the response.
func (r *Refusal) Write(w http.ResponseWriter) {
	switch r.Status {
	case http.StatusMethodNotAllowed:
		w.Header().Set("Allow", http.MethodPost)
	case http.StatusUnauthorized:
		w.Header().Set("WWW-Authenticate", "Bearer")
	}

	if r.Retry > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(int(r.Retry.Seconds())))
	}

	writeReply(w, r.Status, reply{Status: "error", Message: r.Error(), Field: r.invalidField(), Pending: r.Pending})
}

// reply is the body of every response.
type reply struct {
	Status  string `json:"status"` // accepted or error
	Message string `json:"message"`
	Field   string `json:"field,omitempty"`
	Pending []int  `json:"pending,omitzero"`
}

func writeReply(w http.ResponseWriter, status int, body reply) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(status)
	// The sender may have disconnected.
	_ = json.NewEncoder(w).Encode(body)
}
