package prometheus

import (
	"bytes"
	"cmp"
	"html"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// minSecretBytes exempts short values such as "1" and "true", which also occur in the text of a message.
const minSecretBytes = len("false") + 1

// newSecretRemover returns a Replacer for the credentials and the query parameters of an address.
func newSecretRemover(user *url.Userinfo, params url.Values) *strings.Replacer {
	password, _ := user.Password()
	values := []string{cmp.Or(password, user.Username())} // A user without a password is a key.

	var secrets []string
	for name, given := range params {
		for _, value := range given {
			secrets = append(secrets, url.Values{name: {value}}.Encode())
			values = append(values, cmp.Or(value, name))
		}
	}
	for _, value := range values {
		if len(value) >= minSecretBytes {
			secrets = append(secrets, value, url.QueryEscape(value), html.EscapeString(value))
		}
	}

	// The longest match must come first, because one secret can begin with another.
	slices.SortFunc(secrets, func(a, b string) int { return cmp.Compare(len(b), len(a)) })

	var pairs []string
	for _, secret := range secrets {
		pairs = append(pairs, secret, "xxxxx")
	}

	return strings.NewReplacer(pairs...)
}

// isResult reports whether a response is a result of the API. Any other response ends up in an error message, and
// can repeat the request's URL, as VictoriaMetrics and login pages do.
func isResult(response *http.Response, body []byte) bool {
	return response.StatusCode == http.StatusOK && bytes.HasPrefix(bytes.TrimSpace(body), []byte("{"))
}
