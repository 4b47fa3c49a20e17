package enrich

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
)

// Why serves the endpoint why.Path, which "kubectl gossip why" queries.
type Why struct {
	Exporters *HTTP
	// Visible returns a function that reports whether the request's user may see a namespace. If
	// the user is not authenticated, Visible writes an error response and returns nil.
	Visible func(w http.ResponseWriter, r *http.Request) func(ctx context.Context, namespace string) (bool, error)
	Now     func() time.Time
}

// ServeHTTP implements http.Handler. The caller must have checked the user's permission.
func (h Why) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	sees := h.Visible(w, r)
	if sees == nil {
		return
	}

	w.Header().Set("Content-Type", "application/json")
	q, problem := parseQuestion(r, h.Now())
	if problem != nil {
		w.WriteHeader(http.StatusBadRequest)
		_ = json.NewEncoder(w).Encode(problem) // fails only if the client has disconnected
		return
	}

	isVisible := func(namespace string) bool {
		ok, err := sees(r.Context(), namespace)
		return ok && err == nil
	}
	_ = json.NewEncoder(w).Encode(h.answerQuestion(r.Context(), q, isVisible))
}

func parseQuestion(r *http.Request, now time.Time) (q why.Question, _ *event.Problem) {
	reject := func(field, format string, args ...any) (why.Question, *event.Problem) {
		return q, &event.Problem{Status: "error", Field: field, Message: fmt.Sprintf(format, args...)}
	}

	switch parts := strings.Split(strings.TrimPrefix(r.URL.Path, why.Path), "/"); len(parts) {
	case 1:
		q.Kind = "node"
		q.Name = parts[0]
	case 3:
		q.Namespace = parts[0]
		q.Kind = parts[1]
		q.Name = parts[2]
	default:
		return reject("", "want %sNAMESPACE/KIND/NAME or %[1]sNODE", why.Path)
	}

	if q.Name == "" {
		return reject("", "the name is missing")
	}

	q.Container = r.FormValue("container")
	if q.Container == limit.WholePod {
		q.Container = ""
	}

	for field, at := range map[string]*time.Time{"start": &q.Start, "end": &q.End} {
		var err error
		*at, err = time.Parse(time.RFC3339, r.FormValue(field))
		if err != nil {
			return reject(field, "%s=%q is not an RFC 3339 timestamp", field, r.FormValue(field))
		}
	}

	if q.End.After(now) {
		q.End = now
	}
	if !q.End.After(q.Start) {
		return reject("end", "end is not after start, or start is in the future")
	}

	return q, nil
}

// answerQuestion queries the exporters twice. It first reads the totals of all pods, and then the
// per-second values of the most delayed container.
func (h Why) answerQuestion(ctx context.Context, q why.Question, visible func(namespace string) bool) why.Answer {
	totalsQuery := Query{
		Namespace: q.Namespace,
		Container: q.Container,
		Start:     q.Start,
		End:       q.End,
		Step:      min(q.End.Sub(q.Start), event.RecordKept), // one step for the whole span
	}

	switch q.Kind {
	case "node":
		totalsQuery.Pod.Node = q.Name
	case "pod":
		totalsQuery.Pod = Pod{Name: q.Name, Node: h.Exporters.nodeSince(ctx, q.Namespace, q.Name, q.Start)}
	default:
		totalsQuery.Workload = q.Kind + "/" + q.Name
	}

	totals, missing := h.Exporters.Records(ctx, &totalsQuery)
	var answer why.Answer
	if q.Kind == "node" {
		if len(totals) > 0 { // A node has one exporter, and therefore one record.
			answer = why.Node(totals[0], q.Span)
		} else {
			// For an empty record, Explain answers that the cause is unknown.
			answer = why.Explain(event.Record{Node: q.Name}, nil, q.Span, visible)
		}
		answer.Missing = missing
		return answer
	}

	detailed := event.Record{}
	workloadTotals := totals
	if worst, node, ok := why.Worst(totals, q.Span); ok {
		perSecond, failed := h.Exporters.Records(ctx, &Query{
			Namespace: q.Namespace,
			Pod:       Pod{Name: worst.PodName, Node: node},
			Container: worst.ContainerName,
			Start:     q.Start.Add(-why.Before),
			End:       q.End,
			Step:      time.Second,
		})

		missing = append(missing, failed...)
		if worst.CPULimitInherited && q.Container != "" { // The other containers of the pod show who used up the limit.
			totalsQuery.Container = ""
			if all, _ := h.Exporters.Records(ctx, &totalsQuery); len(all) > 0 {
				workloadTotals = all
			}
		}

		if len(perSecond) > 0 {
			detailed = perSecond[0]
		} else { // Without per-second values, the totals still show the cause.
			worstNodeIndex := slices.IndexFunc(totals, func(r event.Record) bool { return r.Node == node })
			detailed = totals[worstNodeIndex]
		}
	}

	answer = why.Explain(detailed, workloadTotals, q.Span, visible)
	answer.Missing = missing
	if len(missing) > 0 && len(answer.Causes) == 0 && answer.KnownSeconds > 0 {
		answer.Summary = fmt.Sprintf("The cause is unknown. No delay of %s was found, but some exporters did not respond, so a delay on their nodes is not ruled out.", answer.Pod)
	}

	return answer
}
