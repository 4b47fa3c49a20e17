package recorded_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

type thresholdCase struct {
	namespace, name, maxDelay string
	isHarmed                  bool
	row                       string // a pattern; empty for a workload without a finding
}

func TestRecordedWorkloadsWithThresholds(t *testing.T) {
	t.Parallel()
	checkThresholds(t, "tuned", []thresholdCase{
		{"harmed", "java", "1s", false, `^latency \+3\d\dms, tolerated$`},
		{"twins", "slow-route", "1s", false, `^latency >\d{3}ms, harm unknown$`},
		{"harmed", "puma", "200ms", true, `^latency \+6\d\dms$`},
		{"harmed", "mariadb", "20ms", true, `^latency \+\d\dms`},
		{"healthy", "memcached", "20ms", false, ""},
		{"twins", "sensitive-webhook", "5s", false, `^rare requests \+`},
		{"twins", "sensitive-consumer", "20s", false, `^queued ~`},
		{"twins", "lossy-syslog", "20s", true, `^drops \d+ datagrams/s$`},
	})
}

// InfluxDB streams its responses. They lose 84 ms before their first part, and 327 ms in total.
func TestAThresholdDoesNotExcuseALowerBound(t *testing.T) {
	t.Parallel()
	checkThresholds(t, "unseen", []thresholdCase{
		{"slow", "influxdb", "100ms", true, `^latency ~\d{3}ms$`},
		{"slow", "grpc", "200ms", true, `^latency ~\d{3}ms$`},
		{"slow", "starman", "5s", false, `^latency \+\d{3}ms, tolerated$`},
	})
}

// Too few requests lose over 360 ms to make this container a server, but its most delayed 1% lose over 600 ms.
func TestAThresholdAppliesBesideASlowRoute(t *testing.T) {
	t.Parallel()
	checkThresholds(t, "tuned", []thresholdCase{{"twins", "slow-route", "360ms", true, `^latency \+\d{3}ms or more$`}})
}

func checkThresholds(t *testing.T, tapeName string, cases []thresholdCase) {
	tape := readTape(t, tapeName)
	for _, c := range cases {
		find := func(kind string) *metav1.ObjectMeta { return tape.Owners.Find(owner.NewRef(c.namespace, kind, c.name)) }
		metav1.SetMetaDataAnnotation(cmp.Or(find("Deployment"), find("StatefulSet")), delay.Annotation, c.maxDelay)
	}

	synctest.Test(t, func(t *testing.T) {
		p, r := play(t, tape)
		warnings := readWarnings(p)
		list := r.List()

		for _, c := range cases {
			assert.Equal(t, c.isHarmed, len(warnings.Of(c.namespace, c.name)) > 0, "the warning for %s", c.name)

			i := slices.IndexFunc(list, func(s *summary.Summary) bool { return s.Name == c.name && s.Main() != nil })
			if c.row == "" {
				assert.Negative(t, i, c.name)
				continue
			}
			require.GreaterOrEqual(t, i, 0, "%s is not listed", c.name)
			assert.Regexp(t, c.row, list[i].Columns().Impact, c.name)
			assert.Equal(t, c.isHarmed, harm.IsHarm(list[i].Impact), "the finding about %s", c.name)

			impacts := fmt.Sprintf(`last_over_time(workload:kernel_gossip_harm:max{workload=%q}[5m])`, c.name)
			assert.Equal(t, c.isHarmed, len(p.Query(impacts, time.Now())) > 0, "the recorded harm of %s", c.name)
			t.Logf("%s at %s: %s; %s", c.name, c.maxDelay, list[i].Columns().Impact, list[i].Answer().Impact)
		}
	})
}
