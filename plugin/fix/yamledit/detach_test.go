package yamledit

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestSetAfterDetachKeepsAnchors(t *testing.T) {
	const anchor = "x: &x {limits: {memory: 1Gi}, requests: {cpu: 1}}\n"
	for _, c := range []struct{ name, text, want string }{
		{"no alias", "resources: {}\n", "resources:\n  limits:\n    cpu: 750m\n"},
		{"alias", anchor + "resources: *x # same\nb: 1\n", anchor + "resources: # same\n  <<: *x\n  limits:\n    memory: 1Gi\n    cpu: 750m\nb: 1\n"},
		{"merge key", anchor + "resources:\n  <<: *x\n", anchor + "resources:\n  <<: *x\n  limits:\n    memory: 1Gi\n    cpu: 750m\n"},
		{"flow style", "{x: &x {memory: 1Gi}, resources: {limits: *x}}", "{x: &x {memory: 1Gi}, resources: {limits: {<<: *x, cpu: 750m}}}"},
		{"CRLF and a byte-order mark", "\ufeffx: &x {a: 1}\r\nresources: *x", "\ufeffx: &x {a: 1}\r\nresources:\r\n  <<: *x\r\n  limits:\r\n    cpu: 750m"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, err := Set(Detach(c.text, 0, limit), 0, limit, String("750m"))
			require.NoError(t, err)
			assert.Equal(t, c.want, got)
		})
	}
}
