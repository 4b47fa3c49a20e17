package prometheus

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestErrorsHideTheKeysInTheAddress(t *testing.T) {
	echo := func(status int, format string) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			_, password, _ := r.BasicAuth()
			assert.Equal(t, "pa55word", password)
			assert.Equal(t, "s3cr3t/key", r.FormValue("authKey"))

			w.WriteHeader(status)
			fmt.Fprintf(w, format, r.FormValue("authKey")+" "+password+" "+r.URL.RawQuery)
		}
	}

	for name, handler := range map[string]http.Handler{
		"the store is down": nil,
		"a rejection":       echo(http.StatusUnauthorized, "wrong key: %s"),
		"an API error":      echo(http.StatusBadRequest, `{"status":"error","errorType":"bad_data","error":%q}`),
		"a login page":      echo(http.StatusOK, "<a>%s</a>"),
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(handler)
			defer server.Close()
			if handler == nil {
				server.Close()
			}

			c, err := NewClientWithOptions(strings.Replace(server.URL, "//", "//me:pa55word@", 1)+"/?authKey=s3cr3t%2Fkey&pin=42", ClientOptions{})
			require.NoError(t, err)
			_, queryErr := c.Query(t.Context(), "up", time.Now())
			_, rulesErr := c.alertsOfRules(t.Context())

			for _, err := range []error{queryErr, rulesErr} {
				require.Error(t, err)
				assert.NotRegexp(t, "s3cr3t|pa55word|pin=42", err.Error())
			}
		})
	}
}

func TestAnInvalidAddressIsNotShown(t *testing.T) {
	for _, address := range []string{"store:8428?authKey=s3cr3t", "http://me:s3cr3t#@store", "http://store?authKey=%s3cr3t", "ftp://me:s3cr3t@store"} {
		_, err := NewClientWithOptions(address, ClientOptions{})
		require.Error(t, err, address)
		assert.NotContains(t, err.Error(), "s3")
	}
}
