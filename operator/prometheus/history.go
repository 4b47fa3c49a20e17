package prometheus

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// neededRetention is how far back the rules read.
const neededRetention = 8 * 24 * time.Hour

// observedHours returns the query for the hours of data that the server which evaluates the rules has.
func (s selection) observedHours() string {
	return "max by (" + byContainer + ") (" + s.record("observed_hours:count7d") + ")"
}

// storedHours returns the query for the hours of data that the queried server has.
func (s selection) storedHours() string {
	return s.overWeek("count_over_time", "cpu_usage_cores:max1h")
}

// coveredWeek returns the query for the containers whose history reaches back a week and has no long gap.
func (s selection) coveredWeek() string {
	return fmt.Sprintf("max by (%s) (%s) and %s >= %d", byContainer, s.record("week_covered:bool"), s.observedHours(), limit.WeekHours)
}

// CheckRetention returns a problem if the server that evaluates the rules is known to keep less than
// a week of data. Nothing is lowered in that case, but everything else works. A young installation
// is not a problem, and Check reports failed queries.
func (p *Poller) CheckRetention(ctx context.Context) *Problem {
	const fix = "set the retention of the Prometheus that evaluates kernel-gossip's rules to at least 8d (spec.retention, or --storage.tsdb.retention.time)"
	p.checking.Lock()
	defer p.checking.Unlock()

	now := p.Now()
	of, err := p.Client.locateCluster(ctx, p.identity(), now)
	if err != nil {
		return nil
	}

	s := selectSeries(of, "")
	if covered, err := p.Client.Query(ctx, "count("+s.coveredWeek()+")", now); err != nil || len(covered) > 0 {
		return nil
	}
	if retention, ok := p.Client.readRetention(ctx); ok && time.Duration(retention) < neededRetention {
		return &Problem{fmt.Sprintf("Prometheus has a retention of %s, but a lower limit or request needs a week of history", retention), fix}
	}

	// With remote write, the queried server has more hours than the rules could see.
	fewerHours := s.observedHours() + " < " + s.storedHours() + " - 12"
	if short, err := p.Client.Query(ctx, "max("+fewerHours+")", now); err == nil && len(short) > 0 {
		return &Problem{fmt.Sprintf("the rules are evaluated with a retention of about %.0f hours, but a lower limit or request needs a week of history", float64(short[0].Value)), fix}
	}

	return nil
}

// readRetention returns the server's retention time. Only Prometheus itself reports it, in a form such
// as "1d" or "15d or 10GiB".
func (c *Client) readRetention(ctx context.Context) (model.Duration, bool) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	info, err := c.api.Runtimeinfo(ctx)
	if err != nil {
		return 0, false
	}
	text, _, _ := strings.Cut(info.StorageRetention, " ")
	retention, err := model.ParseDuration(text)
	return retention, err == nil && retention > 0
}
