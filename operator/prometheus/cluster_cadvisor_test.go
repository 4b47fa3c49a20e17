package prometheus

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestCAdvisorClusterLabelWithAnotherName(t *testing.T) {
	for label, flag := range map[string]string{"k8s_cluster_name": "", "site": "site"} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"status":"success","data":{"resultType":"vector","result":[
				{"metric":{%q:"prod"},"value":[1,"1"]},{"metric":{%[1]q:"test"},"value":[1,"1"]}]}}`, label)
		}))
		t.Cleanup(server.Close)
		c, err := NewClient(server.URL, "")
		require.NoError(t, err)
		require.NoError(t, c.SetClusterOptions(ClusterOptions{Label: flag}))
		_, err = c.CAdvisorMatchers(t.Context(), "periods", "", time.Now())
		require.ErrorIs(t, err, ErrClusters, label)
		matchers, err := c.CAdvisorMatchers(t.Context(), "periods", "prod", time.Now())
		require.NoError(t, err, label)
		assert.Equal(t, label+`="prod"`, matchers)
	}
}
