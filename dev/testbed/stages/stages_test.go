package stages

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestLogListsEndedStages(t *testing.T) {
	var said strings.Builder
	l := New(&said, time.Now().Add(-90*time.Second))
	long := l.Begin("boots | and more")
	l.Begin("fails")
	l.Begin("short")()
	long()

	assert.Regexp(t, `^ +9\d\.\ds boots \| and more\n`, said.String())

	var text strings.Builder
	require.NoError(t, l.Text(&text))
	assert.Contains(t, text.String(), "s  short\n")
	assert.Contains(t, text.String(), "    -     fails: not ended\n")
	assert.Regexp(t, `(?s)boots .*short\n +9\d\.\ds  all\n$`, text.String(), "stages are listed in the order in which they began")
}
