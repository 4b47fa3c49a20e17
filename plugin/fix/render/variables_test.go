package render

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

func TestSubstitution(t *testing.T) {
	for _, c := range []struct{ line, complete, partial string }{
		{"cpu: ${SET:=1}", "cpu: 2", "cpu: 2"},
		{"cpu: ${UNSET:=1}", "cpu: 1", "cpu: ${UNSET}"},
		{"replicas: ${UNSET:-1}", "replicas: 1", "replicas: 1"},
		{"host: ${UNSET}", "host: ${UNSET}", "host: ${UNSET}"},
		{"script: $${SET} $SET", "script: ${SET} $SET", "script: ${SET} $SET"},
		{"script: ${", "script: ${", "script: ${"},
	} {
		values := map[string]string{"SET": "2\n"}
		assert.Equal(t, c.complete, variables{values: values}.substituteLine(c.line))
		assert.Equal(t, c.partial, variables{values: values, isPartial: true}.substituteLine(c.line))
	}
}

func FuzzSubstitution(f *testing.F) {
	for _, line := range []string{"a: b", "a: ${SET/./-}", "a: ${UNSET:2:3}", "a: ${SET:1:-2}", "a: ${UNSET: -2}"} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		got := variables{values: map[string]string{"SET": "a.b"}}.substituteLine(line)
		if !HasVariable(line) {
			assert.Equal(t, line, got)
		}
	})
}

func TestSubstitutionIsBounded(t *testing.T) {
	v := variables{values: map[string]string{"BIG": strings.Repeat("x", 500_000), "HOST": "shop.example.com"}}
	object := func(data string) string {
		return "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: big}\ndata:\n  text: |\n" + data + "\n"
	}
	for name, c := range map[string]struct {
		text     string
		tooLarge bool
	}{
		"a few uses":          {object("    ${BIG} ${BIG//x/yz} " + strings.Repeat("${HOST//./-}", 50)), false},
		"one line":            {object("    " + strings.Repeat("${BIG}", 4000)), true},
		"many lines":          {object(strings.Repeat("    ${BIG}\n", 4000)), true},
		"many objects":        {strings.Repeat(object("    ${BIG}"), 100), true},
		"defaults":            {object("    " + strings.Repeat("${UNSET:=${BIG}}", 4000)), true},
		"a large replacement": {object("    ${BIG//x/${BIG}}"), true},
	} {
		documents, err := yamledit.Parse(c.text)
		require.NoError(t, err, name)

		_, err = v.substitute(documents)
		if c.tooLarge {
			assert.ErrorContains(t, err, "larger than 32 MiB", name)
		} else {
			assert.NoError(t, err, name)
		}
	}
}
