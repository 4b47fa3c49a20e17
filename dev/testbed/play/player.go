package play

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/histogram"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/value"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/prometheus/prometheus/rules"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/tsdb"
	"github.com/prometheus/prometheus/util/teststorage"
)

// Player is an embedded Prometheus engine and storage that holds a recording.
type Player struct {
	Recording
	storage *teststorage.TestStorage
	engine  *promql.Engine
}

// Open stores a recording and evaluates the rules in the named files at each scrape.
func Open(ctx context.Context, r Recording, ruleFiles []string) (*Player, error) {
	return OpenAtIntervals(ctx, r, ruleFiles, 0)
}

// OpenAtIntervals is like Open, but evaluates each rule group at the group's own interval. The
// argument interval applies to groups that have none. If that argument is 0, all groups are
// evaluated at each scrape.
func OpenAtIntervals(ctx context.Context, r Recording, ruleFiles []string, interval time.Duration) (*Player, error) {
	store, err := teststorage.NewWithError(func(o *tsdb.Options) {
		// Rules write samples that are older than the last loaded sample, so the head block must
		// span the whole recording.
		o.MinBlockDuration = (30 * 24 * time.Hour).Milliseconds()
		o.MaxBlockDuration = o.MinBlockDuration
	})
	if err != nil {
		return nil, err
	}
	p := &Player{Recording: r, storage: store, engine: promql.NewEngine(promql.EngineOpts{
		MaxSamples: 1e6, Timeout: time.Minute, LookbackDelta: 5 * time.Minute, EnableAtModifier: true, EnableNegativeOffset: true,
		Parser: parser.NewParser(parser.Options{}),
	})}
	if err := errors.Join(p.load(ctx), p.evaluate(ctx, ruleFiles, interval)); err != nil {
		return nil, errors.Join(err, p.Close())
	}
	return p, nil
}

// Close deletes the stored data.
func (p *Player) Close() error { return errors.Join(p.engine.Close(), p.storage.Close()) }

func (p *Player) load(ctx context.Context) error {
	app := p.storage.AppenderV2(ctx)
	for _, s := range p.Series {
		var ref storage.SeriesRef
		there := false
		for i := range p.Scrapes {
			v := parser.SequenceValue{Omitted: true}
			if i < len(s.Values) {
				v = s.Values[i]
			}
			if v.Omitted && !there {
				continue
			}
			// Like Prometheus, write a staleness marker when a series disappears from the scrape.
			there = !v.Omitted
			if v.Omitted {
				v = parser.SequenceValue{Value: math.Float64frombits(value.StaleNaN)}
				if s.Histogram() {
					v.Histogram = &histogram.FloatHistogram{Sum: v.Value}
				}
			}
			at := p.Start().Add(time.Duration(i) * p.Interval).UnixMilli()
			var err error
			if ref, err = app.Append(ref, s.Labels, 0, at, v.Value, nil, v.Histogram, storage.AppendV2Options{}); err != nil {
				return errors.Join(fmt.Errorf("storing %s: %w", s.Labels, err), app.Rollback())
			}
		}
	}
	return app.Commit()
}

func (p *Player) evaluate(ctx context.Context, files []string, interval time.Duration) error {
	manager := rules.NewManager(&rules.ManagerOptions{
		ExternalURL:  &url.URL{Scheme: "http", Host: "prometheus"},
		QueryFunc:    rules.EngineQueryFunc(p.engine, p.storage),
		AppendableV2: p.storage,
		Queryable:    p.storage,
		Context:      ctx,
		Logger:       slog.New(slog.DiscardHandler),
		Parser:       parser.NewParser(parser.Options{}),
		NotifyFunc:   func(context.Context, string, ...*rules.Alert) {},
	})
	groups, errs := manager.LoadGroups(cmp.Or(interval, p.Interval), labels.EmptyLabels(), "", nil, false, files...)
	if len(errs) > 0 {
		return errors.Join(errs...)
	}
	for _, group := range groups {
		for _, rule := range group.AlertingRules() {
			rule.SetRestored(true) // A rule writes ALERTS only after it is marked as restored.
		}
	}
	names := slices.Sorted(maps.Keys(groups)) // The order is fixed, because a group may read series that another group records.
	for at := p.Start().Add(p.History); !at.After(p.End()); at = at.Add(p.Interval) {
		for _, name := range names {
			if interval == 0 || at.Sub(p.Start())%groups[name].Interval() == 0 {
				groups[name].Eval(ctx, at)
			}
		}
	}
	return nil
}

// Instant evaluates a query at the end of the recording.
func (p *Player) Instant(ctx context.Context, expr string) (promql.Vector, error) {
	matrix, err := p.query(ctx, expr, p.End())
	var vector promql.Vector
	for _, s := range matrix {
		one := promql.Sample{Metric: s.Metric, T: p.End().UnixMilli()}
		if len(s.Histograms) > 0 {
			one.H = s.Histograms[0].H
		} else {
			one.F = s.Floats[0].F
		}
		vector = append(vector, one)
	}
	return vector, err
}

// InstantAt evaluates a query at the given time. The result is never nil.
func (p *Player) InstantAt(ctx context.Context, expr string, at time.Time) (promql.Vector, error) {
	found, err := rules.EngineQueryFunc(p.engine, p.storage)(ctx, expr, at)
	return append(promql.Vector{}, found...), err
}

// Range evaluates a query over the whole recording, with one step per scrape.
func (p *Player) Range(ctx context.Context, expr string) (promql.Matrix, error) {
	return p.query(ctx, expr, p.Start())
}

func (p *Player) query(ctx context.Context, expr string, from time.Time) (promql.Matrix, error) {
	query, err := p.engine.NewRangeQuery(ctx, p.storage, nil, expr, from, p.End(), p.Interval)
	if err != nil {
		return nil, fmt.Errorf("%w in %s", err, expr)
	}
	defer query.Close()
	result := query.Exec(ctx)
	matrix, err := result.Matrix()
	if err != nil {
		return nil, fmt.Errorf("%w in %s", err, expr)
	}
	// Treat warnings as errors, but ignore info annotations. They are common, for example for the
	// rate of a metric that is not named like a counter.
	if warnings, _ := result.Warnings.AsStrings(expr, 0, 0); len(warnings) > 0 {
		return nil, errors.New(strings.Join(warnings, "; "))
	}
	out := make(promql.Matrix, 0, len(matrix))
	for _, s := range matrix { // Copy the points, because Close returns them to a pool.
		out = append(out, promql.Series{Metric: s.Metric, Floats: slices.Clone(s.Floats), Histograms: slices.Clone(s.Histograms)})
	}
	return out, nil
}

// Fill substitutes values for a dashboard's variables in a query, as Grafana does.
func (r Recording) Fill(expr string, variables map[string]string) string {
	return regexp.MustCompile(`\$\w+`).ReplaceAllStringFunc(expr, func(name string) string {
		switch name {
		case "$__rate_interval":
			return model.Duration(4 * r.Interval).String()
		case "$__interval":
			return model.Duration(r.Interval).String()
		case "$__range":
			return model.Duration(r.End().Sub(r.Start())).String()
		}
		if value, ok := variables[name[1:]]; ok {
			return value
		}
		return name
	})
}
