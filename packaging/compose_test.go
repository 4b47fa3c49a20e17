package packaging

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestComposeUsesTheRulesOfTheGuide(t *testing.T) {
	read := func(file string) []string {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		return regexp.MustCompile(`rule_files:\s+- \S+`).FindAllString(string(text), -1)
	}

	guide := read("../docs/machine.md")
	require.NotEmpty(t, guide)
	assert.Equal(t, guide, read("compose/prometheus.yml"))
}
