package source

import (
	"testing"

	"github.com/stretchr/testify/assert"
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
