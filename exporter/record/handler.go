package record

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// ServeHTTP serves event.PathRecord.
func (r *Recorder) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	q, problem := parseQuery(req.URL.Query())
	if problem != nil {
		w.WriteHeader(http.StatusBadRequest)
		_ = json.NewEncoder(w).Encode(problem) // fails only if the client has disconnected
		return
	}

	record := r.Record(q)
	if namespace, _ := req.Context().Value(onlyKey{}).(string); namespace != "" {
		hideNeighbors(&record, namespace+"/")
	}

	_ = json.NewEncoder(w).Encode(record)
}

type onlyKey struct{}

// Only restricts a request to one namespace. The response then hides the names of neighbors in
// other namespaces.
func Only(req *http.Request, namespace string) *http.Request {
	return req.WithContext(context.WithValue(req.Context(), onlyKey{}, namespace))
}

// hideNeighbors replaces the name of each container or service that lacks the given prefix.
func hideNeighbors(r *event.Record, visiblePrefix string) {
	for _, c := range r.Containers {
		for _, s := range c.Steps {
			for i := range s.WaitedFor {
				n := &s.WaitedFor[i]
				isAnonymous := n.Name == event.NodeThreads || n.Name == sampler.OtherNeighbour
				if !isAnonymous && !strings.HasPrefix(n.Name, visiblePrefix) {
					n.Name = event.HiddenNeighbour
				}
			}
		}
	}
}

func parseQuery(values url.Values) (Query, *event.Problem) {
	q := Query{
		Namespace: values.Get("namespace"),
		Pod:       values.Get("pod"),
		Workload:  values.Get("workload"),
		PodUID:    values.Get("uid"),
		Container: values.Get("container"),
	}

	reject := func(field, message string) (Query, *event.Problem) {
		return Query{}, &event.Problem{Status: "error", Message: message, Field: field}
	}

	hasFilter := cmp.Or(q.Pod, q.Workload, q.PodUID, q.Container) != ""
	switch {
	case q.Namespace == "" && hasFilter:
		return reject("namespace", "namespace is missing")
	case q.Namespace != "" && cmp.Or(q.Pod, q.Workload) == "":
		return reject("pod", "pod is missing")
	}

	if text := values.Get("step"); text != "" {
		seconds, err := strconv.ParseFloat(text, 64)
		if err != nil || !(seconds >= 1 && seconds <= event.RecordKept.Seconds()) {
			return reject("step", fmt.Sprintf("step=%q is not a number of seconds from 1 to %.0f", text, event.RecordKept.Seconds()))
		}
		q.Step = time.Duration(seconds * float64(time.Second))
	}

	for field, at := range map[string]*time.Time{"start": &q.Start, "end": &q.End} {
		text := values.Get(field)
		if text == "" {
			continue
		}

		var err error
		*at, err = parseTime(text)
		if err != nil {
			return reject(field, fmt.Sprintf("%s=%q is neither RFC 3339 nor Unix seconds", field, text))
		}
	}

	if !q.End.IsZero() && q.End.Before(q.Start) {
		return reject("end", "end is before start")
	}

	return q, nil
}

// parseTime parses a time in the formats of Prometheus's API.
func parseTime(text string) (time.Time, error) {
	const maxUnixSeconds = 1e11 // in the year 5138
	if s, err := strconv.ParseFloat(text, 64); err == nil && s >= 0 && s < maxUnixSeconds {
		whole, part := math.Modf(s)
		return time.Unix(int64(whole), int64(part*1e9)), nil
	}
	return time.Parse(time.RFC3339Nano, text)
}
