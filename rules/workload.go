package rules

import (
	"bytes"
	_ "embed"
	"fmt"
	"strings"
	"text/template"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// workloadRules is generated from a template, so that its arithmetic comes from package limit.
const workloadRules = "kernel-gossip-workload.rules.yml"

//go:embed workload.rules.tmpl
var workloadTemplate string

func generateWorkloadRules() ([]byte, error) {
	t, err := template.New(workloadRules).Delims("<%", "%>").Funcs(template.FuncMap{
		"tooLow":     limit.TooLowPromQL,
		"tooHigh":    limit.TooHighPromQL,
		"withMargin": limit.WithMarginPromQL,
		"indent": func(spaces int, text string) string {
			return strings.ReplaceAll(text, "\n", "\n"+strings.Repeat(" ", spaces))
		},
		"quantile": func(budget float64) string { return fmt.Sprintf("%.6g", 1-budget) },
		// negligibleSeconds is the throttled time that limit.Negligible accepts in a window.
		"negligibleSeconds": func(window string) (string, error) {
			d, err := time.ParseDuration(window)
			return fmt.Sprintf("%.6g", limit.NegligibleThrottledShare*d.Seconds()), err
		},
	}).Parse(workloadTemplate)
	if err != nil {
		return nil, fmt.Errorf("parsing the template of %s: %w", workloadRules, err)
	}
	var out bytes.Buffer
	err = t.Execute(&out, struct {
		Budgets                                                            []float64
		Budget, NegligibleSlowdown, PeriodSeconds, BacklogShare, WeekHours float64
	}{limit.Budgets(), limit.Budget, limit.NegligibleSlowdown, limit.Period.Seconds(), limit.BacklogShare, 156})
	if err != nil {
		return nil, fmt.Errorf("generating %s: %w", workloadRules, err)
	}
	return out.Bytes(), nil
}
