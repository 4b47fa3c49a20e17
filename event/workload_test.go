package event

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAnInvalidWorkloadIsDroppedFromAReport(t *testing.T) {
	for _, c := range []struct{ kind, name, want string }{
		{"Deployment", "web.v2", "Deployment/web.v2"},
		{"x;touch ran;#", "web", "/"},
		{"-n", "web", "/"},
		{"\u212aind", "web", "/"}, // the Kelvin sign, whose lower case is k
		{strings.Repeat("K", 64), "web", "/"},
		{"Deployment", "$(id)", "/"},
	} {
		body := fmt.Sprintf(`{"type":"container_restart","restarts":1,"namespace":"shop","pod_name":"web-0","container_name":"app","timestamp":"2026-03-01T12:00:00Z","workload_kind":%q,"workload":%q}`, c.kind, c.name)
		signals, err := Decode([]byte(body), SourceEBPF, now, 0)
		require.NoError(t, err, body)
		assert.Equal(t, c.want, signals[0].WorkloadKind+"/"+signals[0].WorkloadName)
	}
}
