package rules_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

// errorRatio returns the expression that Sloth records for the guide's objective and a window.
func errorRatio(t *testing.T, window string) string {
	var objective struct {
		SLOs []struct {
			SLI struct {
				Events struct {
					Errors string `json:"error_query"`
					Total  string `json:"total_query"`
				}
			}
		}
	}
	require.NoError(t, yaml.Unmarshal([]byte(readExample(t, queriesPage, "An objective", "yaml")), &objective))
	require.Len(t, objective.SLOs, 1)

	events := objective.SLOs[0].SLI.Events
	return strings.ReplaceAll("("+events.Errors+") / ("+events.Total+")", "{{.window}}", window)
}

// Each case lasts two days. Its incident begins after ten hours, and delays half of one replica's requests for 20 minutes.
// Sloth's ratio for the whole period is the mean of the five-minute ratios. Its alerts also use longer windows, such as a day.
func TestTheGuidesObjective(t *testing.T) {
	const (
		minutes    = 2 * 24 * 60
		period     = "sum_over_time(slo:sli_error:ratio_rate5m[30d]) / count_over_time(slo:sli_error:ratio_rate5m[30d])"
		oneReplica = 0.5 * 20 / minutes
	)
	of := func(metric, pod, labels, values string) inputSeries {
		return inputSeries{fmt.Sprintf(`kernel_gossip_%s{namespace="shop",workload="web",container="app",pod=%q,%s}`, metric, pod, labels), values}
	}
	runs := func(pod string) inputSeries { return of("container_info", pod, "", fmt.Sprint("1x", minutes)) }
	// The histogram stays for five minutes after the throttling.
	incident := func(laterPerMinute int) []inputSeries {
		return []inputSeries{
			runs("web-0"),
			of("harm", "web-0", `kind="delay"`, "_x602 9x19 stale"),
			of("request_throttled_seconds_count", "web-0", "", fmt.Sprintf("_x600 0+600x19 12000+%dx5 stale", laterPerMinute)),
			of("request_throttled_seconds_bucket", "web-0", `le="0.05"`, fmt.Sprintf("_x600 0+300x19 6000+%dx5 stale", laterPerMinute)),
		}
	}

	var tests []testGroup
	for _, c := range []struct {
		series []inputSeries
		want   float64
	}{
		{[]inputSeries{runs("web-0")}, 0},
		{incident(600), oneReplica},
		{incident(0), oneReplica},
		{append(incident(600), runs("web-1")), oneReplica / 2},
		{[]inputSeries{runs("web-0"), of("harm", "web-0", `kind="delay"`, "_x600 9x19 stale")}, 2 * oneReplica},
	} {
		isNear := func(ratio string, want float64, at string) queryTest {
			return queryTest{fmt.Sprintf("abs(sum(%s) - %g) <= bool %g", ratio, want, 0.15*want), at, []expectedSample{{"{}", 1}}}
		}
		tests = append(tests, testGroup{"1m", c.series, []queryTest{isNear(period, c.want, "2d"), isNear(errorRatio(t, "1d"), 2*c.want, "1d")}})
	}

	rules := filepath.Join(t.TempDir(), "sloth.yml")
	text := fmt.Sprintf("groups: [{name: sloth, rules: [{record: 'slo:sli_error:ratio_rate5m', expr: %q}]}]", errorRatio(t, "5m"))
	require.NoError(t, os.WriteFile(rules, []byte(text), 0o600))

	runWithBothPromtools(t, testFile{[]string{rules}, tests})
}
