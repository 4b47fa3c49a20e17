package limit

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestRuntimeWarning(t *testing.T) {
	for _, c := range []struct {
		from, to float64
		want     string // a regular expression
	}{
		{4, 1.3, `JVM.* from 4 to 2\.$`},
		{2.2, 0.45, `from 3 to 1\. .*serial garbage collector`},
		{1.1, 1, `from 2 to 1`},
		{2, 1.5, `round the limit down.* from 2 to 1\.$`},
		{1, 0.2, `^$`},
		{2.9, 2.1, `^$`},
	} {
		assert.Regexp(t, c.want, RuntimeWarning(c.from, c.to), "%g to %g", c.from, c.to)
	}
}
