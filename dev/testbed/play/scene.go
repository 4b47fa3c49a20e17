package play

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/prometheus/prometheus/model/histogram"

	"github.com/kernel-gossip/kernel-gossip/dashboards/build"
)

// Scene is a dashboard with the results of all its queries.
type Scene struct {
	Name      string            `json:"name"`
	Dashboard json.RawMessage   `json:"dashboard"`
	Variables map[string]string `json:"variables"`
	From      int64             `json:"from"` // milliseconds
	To        int64             `json:"to"`
	Step      int64             `json:"step"`
	// Answers holds the results by panel ID and by the query's refId.
	Answers map[int]map[string][]Answer `json:"answers"`
	// Marks holds the results of the annotations that are on by default, by name.
	Marks map[string][]Answer `json:"marks"`
}

// Answer is one series of a query result. NaN and infinite values are nil.
type Answer struct {
	Labels     map[string]string `json:"labels"`
	Points     [][2]*float64     `json:"points,omitempty"` // time in milliseconds, value
	Histograms []Distribution    `json:"histograms,omitempty"`
}

// Distribution is a native histogram at one time.
type Distribution struct {
	At      int64        `json:"at"`
	Buckets [][3]float64 `json:"buckets"` // lower bound, upper bound, count
}

type dashboard struct {
	UID         string
	Templating  struct{ List []variable }
	Annotations struct{ List []annotation }
	Panels      []panel
}

type annotation struct {
	Name, Expr string
	Enable     bool
}

type variable struct {
	Name, Type, Query, AllValue string
	IncludeAll                  bool
}

type panel struct {
	ID      int
	Panels  []panel // the panels of a collapsed row
	Targets []struct {
		RefID, Expr string
		Instant     bool
	}
}

// Scene evaluates all queries of a dashboard file. The map chosen sets the dashboard's variables.
// Any other variable gets the default value that Grafana would select.
func (p *Player) Scene(ctx context.Context, name string, file []byte, chosen map[string]string) (Scene, error) {
	var d dashboard
	if err := json.Unmarshal(file, &d); err != nil {
		return Scene{}, fmt.Errorf("reading dashboard %s: %w", name, err)
	}
	s := Scene{Name: name, Dashboard: file, From: p.Start().UnixMilli(), To: p.End().UnixMilli(), Step: p.Interval.Milliseconds(), Answers: map[int]map[string][]Answer{}}
	var err error
	if s.Variables, err = p.open(ctx, d.Templating.List, chosen); err != nil {
		return s, err
	}
	panels := slices.Clone(d.Panels)
	for _, row := range d.Panels {
		panels = append(panels, row.Panels...)
	}
	for _, panel := range panels {
		answers := map[string][]Answer{}
		for _, q := range panel.Targets {
			if answers[q.RefID], err = p.answer(ctx, p.Fill(q.Expr, s.Variables), q.Instant); err != nil {
				return s, fmt.Errorf("%s, panel %d: %w", name, panel.ID, err)
			}
		}
		s.Answers[panel.ID] = answers
	}

	s.Marks = map[string][]Answer{}
	for _, a := range d.Annotations.List {
		if !a.Enable {
			continue
		}
		if s.Marks[a.Name], err = p.answer(ctx, p.Fill(a.Expr, s.Variables), false); err != nil {
			return s, fmt.Errorf("%s, annotation %s: %w", name, a.Name, err)
		}
	}
	return s, nil
}

// Views returns the scenes to draw for a dashboard. Most dashboards are shown with their default
// variables. A dashboard about one container or workload is shown with the variables that a link
// from another dashboard would set.
func (p *Player) Views(ctx context.Context, uid string, file []byte) ([]Scene, error) {
	type view struct {
		suffix string
		chosen map[string]string
	}
	views := []view{{}}
	switch uid {
	case build.UIDContainer:
		views = []view{
			{"", map[string]string{"instance": "guest", "namespace": "guest", "pod": "frontend"}},
			{"-memory", map[string]string{"instance": "guest", "namespace": "guest", "pod": "search"}},
			{"-network", map[string]string{"instance": "bed", "namespace": "shop", "pod": "gateway"}},
		}
	case build.UIDWorkload:
		views = []view{{"", map[string]string{"namespace": "shop", "workload": "storefront"}}}
	}
	var scenes []Scene
	for _, v := range views {
		s, err := p.Scene(ctx, uid+v.suffix, file, v.chosen)
		if err != nil {
			return nil, err
		}
		s.zoom()
		scenes = append(scenes, s)
	}
	return scenes, nil
}

// zoom starts the time range at the first data point, because one node was recorded for a shorter
// time.
func (s *Scene) zoom() {
	first := float64(s.To)
	for _, queries := range s.Answers {
		for _, series := range queries {
			for _, one := range series {
				if len(one.Histograms) > 0 {
					first = min(first, float64(one.Histograms[0].At))
				}
				for _, p := range one.Points {
					if p[1] != nil {
						first = min(first, *p[0])
						break
					}
				}
			}
		}
	}
	s.From = int64(first)
}

// open returns the value that each variable has when a dashboard is opened. A value in the map
// chosen takes precedence. Without one, the variable gets "All" if it offers that option, and
// otherwise its first value.
func (p *Player) open(ctx context.Context, variables []variable, chosen map[string]string) (map[string]string, error) {
	out := map[string]string{}
	for _, v := range variables {
		if value, ok := chosen[v.Name]; ok {
			out[v.Name] = value
			continue
		}
		if v.Type != "query" {
			continue
		}
		if v.IncludeAll && v.AllValue != "" {
			out[v.Name] = v.AllValue
			continue
		}
		values, err := p.Choices(ctx, v.Query, out)
		switch {
		case err != nil:
			return nil, err
		case v.IncludeAll:
			for i := range values {
				values[i] = regexp.QuoteMeta(values[i])
			}
			out[v.Name] = "(" + strings.Join(values, "|") + ")"
		case len(values) > 0:
			out[v.Name] = values[0]
		default:
			out[v.Name] = ""
		}
	}
	return out, nil
}

// Choices evaluates a variable's label_values(selector, label) query.
func (p *Player) Choices(ctx context.Context, query string, variables map[string]string) ([]string, error) {
	match := regexp.MustCompile(`^label_values\((.+), (\w+)\)$`).FindStringSubmatch(query)
	if match == nil {
		return nil, fmt.Errorf("%s is not a label_values query", query)
	}
	vector, err := p.Instant(ctx, p.Fill("count by ("+match[2]+") (last_over_time("+match[1]+"[$__range]))", variables))
	if err != nil {
		return nil, err
	}
	values := map[string]bool{}
	for _, sample := range vector {
		if v := sample.Metric.Get(match[2]); v != "" {
			values[v] = true
		}
	}
	return slices.Sorted(maps.Keys(values)), nil
}

func (p *Player) answer(ctx context.Context, expr string, instant bool) ([]Answer, error) {
	from := p.Start()
	if instant {
		from = p.End()
	}
	matrix, err := p.query(ctx, expr, from)
	if err != nil {
		return nil, err
	}
	out := make([]Answer, 0, len(matrix))
	for _, s := range matrix {
		a := Answer{Labels: s.Metric.Map()}
		for _, point := range s.Floats {
			at, value := float64(point.T), &point.F
			if math.IsNaN(point.F) || math.IsInf(point.F, 0) {
				value = nil
			}
			a.Points = append(a.Points, [2]*float64{&at, value})
		}
		for _, point := range s.Histograms {
			a.Histograms = append(a.Histograms, Distribution{At: point.T, Buckets: buckets(point.H)})
		}
		out = append(out, a)
	}
	return out, nil
}

func buckets(h *histogram.FloatHistogram) [][3]float64 {
	out := [][3]float64{}
	for it := h.AllBucketIterator(); it.Next(); {
		if b := it.At(); b.Count > 0 && !math.IsInf(b.Lower, 0) && !math.IsInf(b.Upper, 0) {
			out = append(out, [3]float64{b.Lower, b.Upper, b.Count})
		}
	}
	return out
}
